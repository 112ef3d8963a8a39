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

# The verdicts that follow from them, through the command line.
faultline_test(ending evidence SOURCES test_evidence.c test_members.c test_unobserved.c test_verdict.c ../../check/client_rig.c
    NEEDS faultline_server PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_SQLITE)
target_compile_definitions(test_ending_evidence PRIVATE OLD_RESULTS="${CMAKE_CURRENT_SOURCE_DIR}/reports/old")
faultline_test_script(verdicts_drivers "server" ending/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_faults "server;unsanitized" ending/faults.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_plants "server" ending/plants.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_probes "server" ending/probes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_endings "server;unsanitized" ending/evidence/endings.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_inputs "server" ending/evidence/inputs.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_served "server;unsanitized" ending/evidence/served.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_evidence "server;unsanitized" ending/evidence/evidence.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_recovery "server" ending/recovery/drivers.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_progress "server;unsanitized" ending/recovery/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_recorded "server;unsanitized" ending/recorded.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_diagram "sim" ending/diagram.sh ${PROJECT_SOURCE_DIR})
foreach(name etcd restore_by_hand runtimes)
    faultline_test_script(verdicts_${name} "server;unsanitized" ending/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
endforeach()
add_test(NAME verdicts_company COMMAND ${limited} 600 python3 ${CMAKE_CURRENT_LIST_DIR}/company.py $<TARGET_FILE:faultline>)
set_tests_properties(verdicts_company PROPERTIES LABELS "campaign;unsanitized" TIMEOUT ${hang_timeout})
