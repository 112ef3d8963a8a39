# SPDX-License-Identifier: Apache-2.0
foreach(name refusals runs host)
    faultline_test_script(native_${name} "server;unsanitized" native/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
endforeach()
foreach(name replay bugs differential)
    faultline_test_script(native_${name} "server;unsanitized" native/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
