# SPDX-License-Identifier: Apache-2.0
faultline_test(debugger . SOURCES test_protocol.c test_stack_list.c test_wal_file.c NEEDS faultline_server)
foreach(name bytes gdb inspect)
    faultline_test_script(debugger_${name} "server;unsanitized" debugger/${name}.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
endforeach()
faultline_test_script(debugger_walks_subject "server" debugger/walks.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER} subject)
foreach(server etcd redis postgres zookeeper)
    faultline_test_script(debugger_walks_${server} "server;unsanitized" debugger/walks.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER} ${server})
endforeach()
