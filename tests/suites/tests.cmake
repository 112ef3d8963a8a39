# SPDX-License-Identifier: Apache-2.0
faultline_test_script(suites_command "server" suites/command.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(suites_go "server" suites/go.sh $<TARGET_FILE:faultline>)
foreach(runner pytest ctest cargo)
    faultline_test_script(suites_${runner} "server" suites/runners.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER} ${runner})
endforeach()
faultline_test_script(suites_tutorial "server;unsanitized" suites/tutorial.sh ${PROJECT_BINARY_DIR})
