# SPDX-License-Identifier: Apache-2.0
faultline_test_script(kubernetes_pods "server" kubernetes/pods.sh $<TARGET_FILE:faultline>)
faultline_test_script(kubernetes_services "server" kubernetes/services.sh $<TARGET_FILE:faultline>)
foreach(name access cases starts)
    faultline_test_script(kubernetes_${name} "server;unsanitized" kubernetes/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
add_test(NAME kubernetes_controllers COMMAND ${limited} 3600 python3 ${CMAKE_CURRENT_LIST_DIR}/controllers.py $<TARGET_FILE:faultline>
    $<TARGET_FILE:kubernetes_dump>)
set_tests_properties(kubernetes_controllers PROPERTIES LABELS server TIMEOUT ${hang_timeout} SKIP_RETURN_CODE 77)
