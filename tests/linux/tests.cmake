# SPDX-License-Identifier: Apache-2.0
if(NOT FAULTLINE_HAS_SUPERVISOR)
    return()
endif()

# The guest stands for a released program, so it has no sanitizers.
set(guest_sources busy.c events.c files.c fuzz.c go_monitor.c ipc.c jobs.c machine.c main.c metadata.c networks.c options.c polling.c predicted.c processes.c simulated.c sockets.c system.c traffic.c)
list(TRANSFORM guest_sources PREPEND linux/guest/)
add_executable(linux_guest ${guest_sources})
target_include_directories(linux_guest PRIVATE ${PROJECT_SOURCE_DIR})
target_compile_definitions(linux_guest PRIVATE _GNU_SOURCE)
target_compile_options(linux_guest PRIVATE -Wall -Wextra -U_FORTIFY_SOURCE)
target_link_libraries(linux_guest PRIVATE m)
add_executable(linux_guest_random_device linux/guest/random_device.cpp)

faultline_test(linux . SECONDS 120 NEEDS faultline_linux SOURCES rig.c support.c test_calls.c test_fast_path.c test_go_monitor.c test_journal.c test_polling.c test_preemption.c test_host.c test_storage.c test_strict.c test_supervisor.c test_tcp.c
    NEEDS PkgConfig::FAULTLINE_SECCOMP)
target_compile_definitions(test_linux PRIVATE _GNU_SOURCE GUEST="$<TARGET_FILE:linux_guest>")
add_dependencies(test_linux linux_guest linux_guest_random_device)
set_tests_properties(linux_calls linux_fast_path linux_journal linux_polling linux_preemption linux_host linux_storage linux_supervisor linux_tcp PROPERTIES SKIP_RETURN_CODE 77)
faultline_test_script(linux_call_table "linux" linux/call_table.sh)
faultline_test_script(linux_go_retry "linux;unsanitized" linux/go_retry.sh $<TARGET_FILE:faultline>)
faultline_test_script(linux_mistakes "linux;unsanitized" linux/mistakes.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(linux_marks "linux;unsanitized" linux/preemption.sh $<TARGET_FILE:faultline> $<TARGET_FILE:linux_guest>)
faultline_test_script(linux_budget "linux;unsanitized" linux/budget.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(linux_endless "linux;unsanitized" linux/endless.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(linux_machine "linux;unsanitized" linux/machine.sh $<TARGET_FILE:faultline>)
faultline_test_script(linux_memory "linux;unsanitized" linux/memory.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
# It takes minutes.
add_test(NAME linux_cpython COMMAND ${limited} 3600 sh ${CMAKE_CURRENT_SOURCE_DIR}/linux/cpython.sh $<TARGET_FILE:faultline>)
set_tests_properties(linux_cpython PROPERTIES LABELS "linux;unsanitized" TIMEOUT 3600)
faultline_test_script(linux_newer_library "server" linux/newer_library.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(cores_addresses "sim;script;unsanitized" cores/addresses.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
