# SPDX-License-Identifier: Apache-2.0
faultline_test(verdicts . SOURCES facts/test_verdict.c sdk/test_lenient_json.c test_crash.c test_members.c test_unobserved.c ../check/client_rig.c
    NEEDS faultline_server PkgConfig::FAULTLINE_JANSSON)
faultline_test_script(verdicts_known "campaign" verdicts/known.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_drivers "server" verdicts/drivers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_table "server" verdicts/exits/table.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_matrix "server;unsanitized" verdicts/exits/matrix.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_messages "server" verdicts/exits/messages.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_assertions "server" verdicts/sdk/assertions.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_faults "server;unsanitized" verdicts/faults.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_plants "server" verdicts/plants.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_probes "server" verdicts/probes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_endings "server;unsanitized" verdicts/facts/endings.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_inputs "server" verdicts/facts/inputs.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_served "server;unsanitized" verdicts/facts/served.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_evidence "server;unsanitized" verdicts/facts/evidence.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_recovery "server" verdicts/recovery/drivers.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_progress "server;unsanitized" verdicts/recovery/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_removal "server;unsanitized" verdicts/exits/removal.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_damage "server;unsanitized" verdicts/exits/damage.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_restore "server;unsanitized" verdicts/exits/restore.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
foreach(name brief etcd first_run limits restore_by_hand runtimes)
    faultline_test_script(verdicts_${name} "server;unsanitized" verdicts/${name}.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
endforeach()
faultline_test_script(verdicts_strict_scenarios "campaign" verdicts/strict/scenarios.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_commands "campaign;unsanitized" verdicts/strict/commands.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_shipped "scenarios;unsanitized" verdicts/strict/shipped.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_strict_servers "server;unsanitized" verdicts/strict/servers.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_recorded "server;unsanitized" verdicts/recorded.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_diagram "sim" verdicts/diagram.sh ${PROJECT_SOURCE_DIR})
