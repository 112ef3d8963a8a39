# SPDX-License-Identifier: Apache-2.0
faultline_test_script(findings_signatures "server" findings/signatures.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_timelines "server" findings/timelines.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_programs "server" findings/programs.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(findings_observed "campaign;script" findings/observed.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_five_failures "campaign;script" findings/five_failures.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_moved_lines "campaign" findings/moved_lines.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings_causes "server" findings/causes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})

# README.md explains the pairs of cases, and their guard.
add_executable(finding_rig findings/rig/layouts.c findings/rig/main.c findings/rig/shown.c findings/rig/values.c)
target_link_libraries(finding_rig PRIVATE faultline_flags faultline::reports PkgConfig::FAULTLINE_LUA)
target_include_directories(finding_rig PRIVATE ${PROJECT_SOURCE_DIR})
file(GLOB pair_files CONFIGURE_DEPENDS findings/pairs/*.lua)
add_test(NAME check_pairs COMMAND ${limited} 120 $<TARGET_FILE:finding_rig> ${CMAKE_CURRENT_SOURCE_DIR}/findings/rig/run.lua ${pair_files})
set_tests_properties(check_pairs PROPERTIES LABELS "check;unit" TIMEOUT ${hang_timeout})
faultline_test_script(findings_kinds "check;unsanitized" findings/kinds/kinds.sh $<TARGET_FILE:finding_rig>)

add_executable(broken_client findings/runs/broken_client.c)
target_link_libraries(broken_client PRIVATE faultline_flags faultline::reports)
target_include_directories(broken_client PRIVATE ${PROJECT_SOURCE_DIR})
target_link_options(broken_client PRIVATE LINKER:--wrap=client_due,--wrap=client_watch_cancel,--wrap=client_watchers_reset)
faultline_test_script(findings_runs_cores "sim;script;unsanitized" findings/runs/cores.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER}
    $<TARGET_FILE:broken_client>)
foreach(name deployments servers)
    faultline_test_script(findings_runs_${name} "server;unsanitized" findings/runs/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
endforeach()
