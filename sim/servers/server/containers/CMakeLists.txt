# SPDX-License-Identifier: Apache-2.0
# stop_faults runs inside containers, which exist only on x86-64.
set(program ${CMAKE_CURRENT_BINARY_DIR}/stop_faults)
if(FAULTLINE_HAS_SUPERVISOR)
    set(make_program ${CMAKE_C_COMPILER} -std=c23 -O2 -Wall -Wextra -static -no-pie -nostdlib -s -ffreestanding
        -fno-stack-protector -fcf-protection=none -Wl,--build-id=none -o ${program} stop_faults.c)
else()
    set(make_program ${CMAKE_COMMAND} -E copy stop_faults.c ${program})
endif()
add_custom_command(OUTPUT ${program}_bytes.c
    COMMAND ${make_program}
    COMMAND ${CMAKE_COMMAND} -D NAME=server_stop_faults -D INPUT=${program} -D OUTPUT=${program}_bytes.c
        -P ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    DEPENDS stop_faults.c ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)
add_custom_target(faultline_stop_faults DEPENDS ${program}_bytes.c)
add_dependencies(faultline_server faultline_stop_faults)

target_sources(faultline_server PRIVATE
    ${program}_bytes.c commands.c container.c networks.c project.c recovery.c settings.c
    templates.c volumes.c)
target_link_libraries(faultline_server PRIVATE faultline_deployment)
