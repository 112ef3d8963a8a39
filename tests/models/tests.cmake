# SPDX-License-Identifier: Apache-2.0
faultline_test_script(models_published "check" models/published.sh $<TARGET_FILE:faultline>
    ${test_data}/histories/transactions)
faultline_test_program(txn_brute_force check SOURCES models/brute_force.c ARGUMENTS 5000)
faultline_test_program(txn_fuzz check SOURCES models/fuzz.c models/store.c ARGUMENTS 3000)
faultline_test_program(txn_generate check SOURCES models/generate.c models/store.c ARGUMENTS 3)
faultline_test(models . SOURCES store.c test_stores.c)
faultline_test_script(models_cli "check" models/cli.sh $<TARGET_FILE:faultline>)
