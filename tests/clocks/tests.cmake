# SPDX-License-Identifier: Apache-2.0
faultline_test(clocks . SOURCES test_countdown.c)
faultline_test_script(clocks_cases "script" clocks/cases.sh $<TARGET_FILE:faultline> core)
faultline_test_script(clocks_cases_etcd "server;unsanitized" clocks/cases.sh $<TARGET_FILE:faultline> etcd)
faultline_test_script(clocks_ended_faults "script;unsanitized" clocks/ended_faults.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER} core)
faultline_test_script(clocks_ended_faults_programs "server;unsanitized" clocks/ended_faults.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER} programs)
