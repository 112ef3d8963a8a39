# SPDX-License-Identifier: Apache-2.0
faultline_test_script(speed_cases "server;unsanitized" linux/stub/cases.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
foreach(part bursts debugger java static)
    faultline_test_script(speed_stub_${part} "server;unsanitized" linux/stub/stub.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER} ${part})
endforeach()
faultline_test_script(speed_stub_containers "server;unsanitized" linux/stub/containers.sh $<TARGET_FILE:faultline>)
