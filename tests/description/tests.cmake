# SPDX-License-Identifier: Apache-2.0
faultline_test_script(description_core "campaign" description/core.sh $<TARGET_FILE:faultline>)
