# SPDX-License-Identifier: Apache-2.0
# libvoidstar.so runs inside supervised programs, which exist only on x86-64.
set(voidstar ${CMAKE_CURRENT_BINARY_DIR}/voidstar)
if(FAULTLINE_HAS_SUPERVISOR)
    set(make_voidstar ${CMAKE_C_COMPILER} -std=c23 -O2 -Wall -Wextra -I${PROJECT_SOURCE_DIR} -fPIC -shared -nostdlib -s
        -ffreestanding -fno-stack-protector -fcf-protection=none
        -Wl,--hash-style=both,--build-id=none,--no-undefined,-soname,libvoidstar.so -o ${voidstar}.so sdk/voidstar.c)
else()
    set(make_voidstar ${CMAKE_COMMAND} -E copy sdk/voidstar.h ${voidstar}.so)
endif()
add_custom_command(OUTPUT ${voidstar}.c
    COMMAND ${make_voidstar}
    COMMAND ${CMAKE_COMMAND} -D NAME=server_voidstar -D INPUT=${voidstar}.so -D OUTPUT=${voidstar}.c
        -P ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    DEPENDS sdk/voidstar.c sdk/voidstar.h ${PROJECT_SOURCE_DIR}/sim/base/embed.cmake
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)

add_library(faultline_server STATIC
    ${voidstar}.c
    apps/executions.c
    apps/http.c
    apps/process.c
    apps/programs.c
    apps/test_results.c
    apps/test_runners.c
    apps/workspace.c
    clients.c
    evidence.c
    exits/crash.c
    exits/damage.c
    exits/final.c
    exits/planted.c
    exits/programs.c
    exits/record.c
    exits/removals.c
    exits/stack_trace.c
    exits/table.c
    host/binaries.c
    host/cache.c
    host/clock.c
    host/dependencies.c
    host/file_hash.c
    host/functions.c
    host/held_stacks.c
    host/identity.c
    host/images.c
    host/inputs.c
    host/active_holds.c
    host/lock_sites.c
    host/site_points.c
    host/sites.c
    host/mounts.c
    host/probe.c
    machine/addresses.c
    machine/arguments.c
    machine/emulation.c
    machine/lost_names.c
    machine/lifecycle.c
    machine/names.c
    machine/native.c
    machine/node.c
    machine/points.c
    machine/processes.c
    machine/processor.c
    machine/resources.c
    machine/spawn.c
    machine/connection_log.c
    machine/requests.c
    machine/steps.c
    machine/tools.c
    members/attach.c
    members/causes.c
    members/container.c
    members/date.c
    members/login.c
    members/survey.c
    others.c
    peers/connection.c
    peers/gob.c
    peers/json.c
    peers/msgpack.c
    peers/protobuf.c
    peers/traffic.c
    peers/value.c
    peers/words.c
    protocols/buffer.c
    protocols/grpc.c
    protocols/grpc_tap.c
    protocols/http_parser.c
    sdk/assertions.c
    sdk/lenient_json.c
    sdk/outputs.c
    server.c
    status.c
    syncs/files.c
    syncs/writes.c
    trail/baseline.c
    trail/copies.c
    trail/exchanges.c
    trail/label.c
    trail/line_forms.c
    trail/log_lines.c
    trail/messages.c
    trail/pattern.c
    trail/pieces.c
    trail/transfers.c
    trail/writes.c
    tls/certificates.c
    tls/entropy.c
    tls/key_log.c
    tls/stream.c
    tls/tap.c)

target_link_libraries(faultline_server PUBLIC faultline_image faultline_linux faultline_symbols faultline::sim
    PRIVATE faultline_strict PkgConfig::FAULTLINE_GRPC PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_LUA
    faultline_yaml)
