# SPDX-License-Identifier: Apache-2.0
add_executable(kubernetes_dump kubernetes/dump.c)
target_link_libraries(kubernetes_dump PRIVATE faultline_flags faultline_kubernetes)
add_executable(kubernetes_reader_fuzz kubernetes/reader_fuzz.c)
target_link_libraries(kubernetes_reader_fuzz PRIVATE faultline_flags faultline_kubernetes)
add_test(NAME kubernetes_reader_fuzz COMMAND ${limited} 3600 $<TARGET_FILE:kubernetes_reader_fuzz> ${CMAKE_CURRENT_LIST_DIR}/reader.yaml
    ${CMAKE_CURRENT_LIST_DIR}/cases/sound.yaml)
add_test(NAME kubernetes_reader COMMAND ${limited} 3600 python3 ${CMAKE_CURRENT_LIST_DIR}/reader.py $<TARGET_FILE:kubernetes_dump>)
set_tests_properties(kubernetes_reader kubernetes_reader_fuzz PROPERTIES LABELS server TIMEOUT ${hang_timeout})
faultline_test_script(kubernetes_reader_public "server" kubernetes/reader_public.sh $<TARGET_FILE:faultline>)
faultline_test_script(kubernetes_reader_commands "server" kubernetes/reader_commands.sh $<TARGET_FILE:faultline>)
faultline_test_script(kubernetes_drivers "server;unsanitized" kubernetes/drivers.sh $<TARGET_FILE:faultline>)
