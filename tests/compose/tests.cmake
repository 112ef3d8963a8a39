# SPDX-License-Identifier: Apache-2.0
faultline_test_script(compose_files "server" compose/files.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_specification "server" compose/specification.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_public "server" compose/public.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_containers "server" compose/containers.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(compose_campaigns "server" compose/campaigns.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_environment "server" compose/environment.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_recovery "server" compose/recovery.sh $<TARGET_FILE:faultline>)
faultline_test_script(compose_server "server;unsanitized" compose/server.sh $<TARGET_FILE:faultline>)
foreach(name orders rules postgres)
    faultline_test_script(compose_${name} "server;unsanitized" compose/acceptance.sh $<TARGET_FILE:faultline> ${name})
endforeach()
set(compose_files ${CMAKE_CURRENT_LIST_DIR}/rules/compose.yaml ${CMAKE_CURRENT_LIST_DIR}/postgres/compose.yaml
    ${CMAKE_CURRENT_LIST_DIR}/containers.yaml ${CMAKE_CURRENT_LIST_DIR}/networks.yaml)
foreach(name dump fuzz)
    add_executable(compose_${name} compose/${name}.c)
    target_link_libraries(compose_${name} PRIVATE faultline_flags faultline_compose)
endforeach()
add_test(NAME compose_fuzz COMMAND compose_fuzz ${CMAKE_CURRENT_LIST_DIR}/joined ${compose_files})
add_test(NAME compose_differential COMMAND python3 ${CMAKE_CURRENT_LIST_DIR}/differential.py
    $<TARGET_FILE:compose_dump> ${compose_files})
set_tests_properties(compose_fuzz compose_differential PROPERTIES LABELS server TIMEOUT ${hang_timeout}
    SKIP_RETURN_CODE 77)
