# SPDX-License-Identifier: Apache-2.0
faultline_test_script(raft_rules_cases "server" raft_rules/cases.sh $<TARGET_FILE:faultline>)
faultline_test_script(raft_rules_benchmark "server" raft_rules/benchmark.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
