# SPDX-License-Identifier: Apache-2.0
faultline_test_script(speed_cases "server;unsanitized" speed/cases.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
foreach(part bursts debugger java static)
    faultline_test_script(speed_stub_${part} "server;unsanitized" speed/stub.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER} ${part})
endforeach()
faultline_test_script(speed_stub_containers "server;unsanitized" speed/containers.sh $<TARGET_FILE:faultline>)
