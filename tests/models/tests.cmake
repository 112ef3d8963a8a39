# SPDX-License-Identifier: Apache-2.0
faultline_test(models . SOURCES store.c test_stores.c test_reference.c ../check/reference/orders.c)
faultline_test_program(txn_brute_force check SOURCES models/brute_force.c ARGUMENTS 10000)
faultline_test_program(txn_fuzz check SOURCES models/fuzz.c models/store.c ARGUMENTS 6000)
add_executable(txn_generate models/generate.c models/store.c)
target_link_libraries(txn_generate PRIVATE faultline_flags faultline::reports)
target_include_directories(txn_generate PRIVATE ${PROJECT_SOURCE_DIR})
faultline_test_script(models_cli "check" models/cli.sh $<TARGET_FILE:faultline> $<TARGET_FILE:txn_generate>)
faultline_test_script(models_published "check" models/published.sh $<TARGET_FILE:faultline>
    ${test_data}/histories/transactions)
faultline_test(check reference SOURCES orders.c play.c test_lease.c test_members.c test_store.c ../client_rig.c)
