# SPDX-License-Identifier: Apache-2.0
faultline_test_script(script_size "script" sim/data/core.sh $<TARGET_FILE:faultline>)
faultline_test_script(server_size "server" sim/data/servers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(server_load "server;unsanitized" sim/data/load.sh $<TARGET_FILE:faultline>)
faultline_test(sim data SOURCES test_snapshot_file.c)
set_tests_properties(server_size server_load PROPERTIES SKIP_RETURN_CODE 77)
