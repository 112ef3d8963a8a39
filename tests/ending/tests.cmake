# SPDX-License-Identifier: Apache-2.0
# The decisions at the end of a run, and at the end of a campaign, against models that know the truth.
faultline_test(ending . SOURCES campaign_rig.c law.c test_conclusion.c test_convergence.c test_expect.c test_fate.c test_inputs.c
    test_observers.c test_recovery.c test_served.c test_split.c test_stall_notes.c test_streak.c test_usage.c test_waiting.c)

# The code that gathers their facts.
faultline_test_script(ending_cores "sim" ending/cores.sh $<TARGET_FILE:faultline>)
faultline_test_script(ending_exits "sim" ending/exits.sh $<TARGET_FILE:faultline> core)
faultline_test_script(ending_exits_etcd "server;unsanitized" ending/exits.sh $<TARGET_FILE:faultline> etcd)
foreach(part deadlines hindrances leaders probes refusals)
    faultline_test_script(ending_server_${part} "server" ending/servers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER} ${part})
endforeach()
