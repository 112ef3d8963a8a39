# SPDX-License-Identifier: Apache-2.0
faultline_test_script(models_published "check" models/published.sh $<TARGET_FILE:faultline>
    ${test_data}/histories/transactions)
