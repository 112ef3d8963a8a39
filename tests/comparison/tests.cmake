# SPDX-License-Identifier: Apache-2.0
faultline_test_script(comparison_engine "server" comparison/engine.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(comparison_workloads "server" comparison/workloads.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(comparison_etcd "server;unsanitized" comparison/etcd.sh $<TARGET_FILE:faultline>)
