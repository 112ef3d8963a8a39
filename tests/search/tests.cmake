# SPDX-License-Identifier: Apache-2.0
faultline_test_script(search_drivers "server" search/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(search_recoveries "server;unsanitized" search/recoveries.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(search_etcd "server;unsanitized" search/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(script_search "script" search/draws.sh $<TARGET_FILE:faultline>)
faultline_test_script(search_requests "server;unsanitized" search/requests.sh $<TARGET_FILE:faultline>)
faultline_test_script(search_lists "script;scenarios" search/lists.sh $<TARGET_FILE:faultline>)
foreach(name audit trials)
    faultline_test_script(search_${name} "server" search/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
endforeach()
faultline_test_script(search_turns "script;unsanitized" search/turns.sh $<TARGET_FILE:faultline>)
faultline_test_script(search_hashicorp "server;unsanitized" search/hashicorp.sh $<TARGET_FILE:faultline>)
faultline_test_script(check_preconditions "scenarios;mutant" check/preconditions.sh ${PROJECT_BINARY_DIR})
