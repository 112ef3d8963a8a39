# SPDX-License-Identifier: Apache-2.0
faultline_test(server . SOURCES exits/test_crash.c rules/test_observed.c sdk/test_lenient_json.c test_http.c test_tls.c
    NEEDS faultline_server PkgConfig::FAULTLINE_GRPC PkgConfig::FAULTLINE_JANSSON)
faultline_test_script(server_replay "server" server/replay.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(server_digests "server;unsanitized" server/digests.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
add_test(NAME server_image_archives COMMAND ${limited} 3600 python3 ${CMAKE_CURRENT_SOURCE_DIR}/server/image_archives.py
    $<TARGET_FILE:faultline>)
set_tests_properties(server_image_archives PROPERTIES LABELS server TIMEOUT ${hang_timeout})
foreach(name accounting hosts images commands containers determinism errors examples init)
    faultline_test_script(server_${name} "server;unsanitized" server/${name}.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
endforeach()
faultline_test_script(server_installed "server;unsanitized" server/installed.sh $<TARGET_FILE:faultline>
    ${CMAKE_BINARY_DIR})
faultline_test_script(server_functions "server" server/functions.sh $<TARGET_FILE:faultline> ${CMAKE_CXX_COMPILER})
faultline_test_script(server_lock_sites "server" server/lock_sites.sh $<TARGET_FILE:faultline>)
faultline_test_script(server_application_points "server" server/application_points.sh $<TARGET_FILE:faultline>)
faultline_test_script(server_applications "server" server/applications.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
add_executable(checkpoints server/checkpoints.c)
target_link_libraries(checkpoints PRIVATE faultline_flags faultline::reports faultline_server)
target_include_directories(checkpoints PRIVATE ${PROJECT_SOURCE_DIR})
faultline_test_script(server_checkpoints "server" server/checkpoints.sh $<TARGET_FILE:faultline>
    $<TARGET_FILE:checkpoints> ${CMAKE_C_COMPILER})
add_executable(copies server/copies.c)
target_link_libraries(copies PRIVATE faultline_flags faultline::reports faultline_server)
target_include_directories(copies PRIVATE ${PROJECT_SOURCE_DIR})
faultline_test_script(server_shared_boots "server;unsanitized" server/shared_boots.sh $<TARGET_FILE:faultline>
    $<TARGET_FILE:copies> ${CMAKE_C_COMPILER})
faultline_test_script(server_processes "server" server/processes/members.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(server_processes_etcd "server;unsanitized" server/processes/etcd.sh $<TARGET_FILE:faultline>)
faultline_test_script(server_syncs "server" server/rules/syncs.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(server_raft_law "server" server/raft/law.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_table "server" server/exits/table.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_matrix "server;unsanitized" server/exits/matrix.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_exit_messages "server" server/exits/messages.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_assertions "server" server/sdk/assertions.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(verdicts_removal "server;unsanitized" server/exits/removal.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_damage "server;unsanitized" server/exits/damage.sh $<TARGET_FILE:faultline>)
faultline_test_script(verdicts_restore "server;unsanitized" server/exits/restore.sh $<TARGET_FILE:faultline>
    ${CMAKE_C_COMPILER})
