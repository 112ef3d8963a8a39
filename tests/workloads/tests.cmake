# SPDX-License-Identifier: Apache-2.0
faultline_test_script(workloads_guarded "check;script" workloads/guarded.sh $<TARGET_FILE:faultline>)
faultline_test_script(workloads_drivers "server" workloads/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(workloads_programs "server" workloads/programs.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(workloads_shipped "server;unsanitized" workloads/shipped.sh $<TARGET_FILE:faultline>)
faultline_test_script(workloads_ledger "server" workloads/ledger.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
