# SPDX-License-Identifier: Apache-2.0
faultline_test_script(results_unjudged "server" results/unjudged.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(results_kept "server" results/kept.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(results_hashes "server" results/hashes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(results_timelines "server" results/timelines.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(results_etcd "server;unsanitized" results/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(results_signatures "server" results/signatures.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(results_outputs "campaign" results/outputs.sh $<TARGET_FILE:faultline>)
faultline_test_script(results_causes "server" results/causes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
