# SPDX-License-Identifier: Apache-2.0
include(CheckSymbolExists)
check_symbol_exists(__x86_64__ "" FAULTLINE_HAS_SUPERVISOR)
if(NOT FAULTLINE_HAS_SUPERVISOR)
    target_sources(faultline_linux PRIVATE other_architecture.c)
    return()
endif()

# The stub runs inside supervised programs: no C library, sanitizer, profiling or vector register.
set(stub_sources stub/entry.c stub/predict.c stub/sockets.c stub/vdso.c)
set(stub ${CMAKE_CURRENT_BINARY_DIR}/stub)
add_custom_command(OUTPUT ${stub}.c
    COMMAND ${CMAKE_C_COMPILER} -std=c23 -O2 -Wall -Wextra -I${PROJECT_SOURCE_DIR} -fPIC -shared -nostdlib -s
        -ffreestanding -fno-stack-protector -fcf-protection=none -mgeneral-regs-only
        -Wl,-T,stub/stub.lds,--hash-style=both,--build-id=none,--no-undefined,-soname,linux-vdso.so.1
        -o ${stub}.so ${stub_sources}
    COMMAND ${CMAKE_COMMAND} -D NAME=linux_stub -D INPUT=${stub}.so -D OUTPUT=${stub}.c
        -P ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    DEPENDS ${stub_sources} stub/page.h stub/predict.h stub/stub.lds ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)
add_custom_target(faultline_stub DEPENDS ${stub}.c)
add_dependencies(faultline_linux faultline_stub)

set(sources
    backend.c
    contacts.c
    control.c
    dispatch.c
    files/aio.c
    files/attributes.c
    files/container.c
    files/kept_volumes.c
    files/directory.c
    files/handle.c
    files/image.c
    files/inotify.c
    files/lock.c
    files/mirror.c
    files/name.c
    files/observer.c
    files/overlay.c
    files/path.c
    files/permissions.c
    files/root_volume.c
    files/share.c
    files/times.c
    files/volume.c
    host/access.c
    host/breakpoint.c
    host/checkpoint.c
    host/cpuid_trap.c
    host/elf_file.c
    host/launch.c
    host/loop.c
    host/pages.c
    host/patch.c
    host/preflight.c
    host/processor.c
    host/resident.c
    host/run.c
    host/sanitizers.c
    host/spin.c
    host/symbols.c
    host/tracee.c
    host/vectors.c
    io/descriptor.c
    io/device.c
    io/epoll.c
    io/eventfd.c
    io/pipe.c
    io/poll.c
    io/queue.c
    io/signalfd.c
    io/terminal.c
    io/transfer.c
    ipc/object.c
    ipc/segment.c
    ipc/semaphore.c
    kernel.c
    native/connections.c
    native/device.c
    native/files.c
    native/flows.c
    native/launch.c
    native/machine.c
    native/mounts.c
    native/namespaces.c
    native/network.c
    native/process_table.c
    native/processes.c
    native/run.c
    native/syncs.c
    net/address.c
    net/binding.c
    net/connection.c
    net/control.c
    net/datagram.c
    net/echo.c
    net/interface.c
    net/message.c
    net/multicast.c
    net/name_server.c
    net/netlink.c
    net/network.c
    net/options.c
    net/redirect.c
    net/rights.c
    net/socket.c
    net/tcp.c
        net/tcp_deadlines.c
    net/tcp_input.c
    net/tcp_output.c
        net/tcp_sender.c
    net/udp.c
    net/unix.c
    proc/machine.c
    proc/maps.c
    proc/missing.c
    proc/mounts.c
    proc/network.c
    proc/process.c
    proc/tree.c
    process/backtrace.c
    process/busy.c
    process/clock.c
    process/computation.c
    process/copy.c
    process/credentials.c
    process/environment.c
    process/exec.c
    process/functions.c
    process/call_sites.c
    process/go_parking.c
    process/hold_rules.c
    process/lock_sites.c
    process/futex.c
    process/go_monitor.c
    process/hints.c
    process/identity.c
    process/instructions.c
    process/layout.c
    process/loader.c
    process/memory.c
    process/memory_limit.c
    process/origin.c
    process/pacing.c
    process/polling.c
    process/process.c
    process/scheduler.c
    process/script_commands.c
    process/settings.c
    process/signal.c
    process/signal_frame.c
    process/timer.c
    simplifications.c
)
target_sources(faultline_linux PRIVATE ${sources} ${stub}.c)
set_source_files_properties(${sources} TARGET_DIRECTORY faultline_linux PROPERTIES COMPILE_DEFINITIONS _GNU_SOURCE)
