# SPDX-License-Identifier: Apache-2.0
faultline_test(reports laws SOURCES ../../sim/host_files.c test_activity_ranges.c test_bundle_files.c test_writers.c
    NEEDS PkgConfig::FAULTLINE_JANSSON)
foreach(name campaign_formats console event_exports figure_data job_summary raft_trace stored_results)
    add_test(NAME reports_${name} COMMAND ${limited} 120 python3 ${CMAKE_CURRENT_LIST_DIR}/${name}.py $<TARGET_FILE:faultline>)
    set_tests_properties(reports_${name} PROPERTIES LABELS "reports" TIMEOUT ${hang_timeout})
endforeach()
