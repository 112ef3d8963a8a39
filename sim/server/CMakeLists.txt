# SPDX-License-Identifier: Apache-2.0
# Only the program and its tests link this library, so the installed ones gain no dependency.
pkg_check_modules(FAULTLINE_GRPC REQUIRED IMPORTED_TARGET GLOBAL libnghttp2 libprotobuf-c openssl>=3.0)
find_program(PROTOC_C NAMES protoc-c protoc NAMES_PER_DIR REQUIRED)

# Generated at configure time, because linters need the header without a build.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/messages.pb-c.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS etcd/messages.proto)
if(${CMAKE_CURRENT_SOURCE_DIR}/etcd/messages.proto IS_NEWER_THAN ${generated})
    execute_process(COMMAND ${PROTOC_C} --c_out=${CMAKE_CURRENT_BINARY_DIR} messages.proto
        WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/etcd COMMAND_ERROR_IS_FATAL ANY)
endif()
set_source_files_properties(${generated} PROPERTIES COMPILE_OPTIONS -w)

set(modules ${CMAKE_CURRENT_BINARY_DIR}/driver_modules.c)
set(rows "")
foreach(name check declaration globals leader_evidence maelstrom network operations program replies runtime shapes
        short_form tasks template template_client template_start template_transport trial trial_report trial_requests)
    faultline_c_bytes(bytes lua/${name}.lua)
    string(APPEND rows "    {\"${name}\", (const unsigned char[])${bytes}},\n")
endforeach()
file(CONFIGURE OUTPUT ${modules} @ONLY CONTENT [=[
#include "sim/server/lua/lua_driver.h"
const struct driver_module driver_modules[] = {
@rows@};
]=])

# libvoidstar.so runs inside supervised programs, which exist only on x86-64.
set(voidstar ${CMAKE_CURRENT_BINARY_DIR}/voidstar)
if(FAULTLINE_HAS_SUPERVISOR)
    set(make_voidstar ${CMAKE_C_COMPILER} -std=c17 -O2 -Wall -Wextra -I${PROJECT_SOURCE_DIR} -fPIC -shared -nostdlib -s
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
    ${generated}
    ${modules}
    apps/executions.c
    apps/http.c
    apps/process.c
    apps/programs.c
    apps/test_results.c
    apps/test_runners.c
    apps/workspace.c
    clients.c
    etcd/backup.c
    etcd/command.c
    etcd/discovery.c
    etcd/config/config.c
    etcd/config/distribution.c
    etcd/config/document.c
    etcd/config/file.c
    etcd/config/trial.c
    etcd/config/unit.c
    etcd/config/yaml.c
    etcd/etcd.c
    etcd/exit_messages.c
    etcd/flags.c
    etcd/initial_data.c
    etcd/initial_log.c
    etcd/log.c
    etcd/log_line.c
    etcd/login.c
    etcd/monitor.c
    etcd/observed_calls.c
    etcd/observed_watches.c
    etcd/observer.c
    etcd/operator/differences.c
    etcd/operator/ending.c
    etcd/operator/evidence.c
    etcd/operator/formation.c
    etcd/operator/founders.c
    etcd/operator/incidents.c
    etcd/operator/log_census.c
    etcd/operator/log_entry.c
    etcd/operator/log_event.c
    etcd/operator/log_nodes.c
    etcd/operator/logs.c
    etcd/operator/problems.c
    etcd/operator/slow_requests.c
    etcd/protobuf.c
    etcd/rafthttp.c
    etcd/recognise.c
    etcd/release.c
    etcd/renewals.c
    etcd/reply.c
    etcd/request.c
    etcd/request_decoder.c
    etcd/restore.c
    etcd/retention.c
    etcd/rules.c
    etcd/security.c
    etcd/session.c
    etcd/storage.c
    etcd/traffic.c
    etcd/version.c
    etcd/wal_file.c
    etcd/watches.c
    evidence.c
    exits/crash.c
    exits/damage.c
    exits/final.c
    exits/planted.c
    exits/programs.c
    exits/record.c
    exits/removals.c
    exits/table.c
    host/binaries.c
    host/cache.c
    host/clock.c
    host/file_hash.c
    host/functions.c
    host/identity.c
    host/images.c
    host/inputs.c
    host/lock_sites.c
    host/sites.c
    host/mounts.c
    host/probe.c
    lua/advice.c
    lua/attach.c
    lua/clusters.c
    lua/events.c
    lua/hooks.c
    lua/host_files.c
    lua/http.c
    lua/messages.c
    lua/natives.c
    lua/open.c
    lua/products.c
    lua/requests.c
    lua/sandbox.c
    lua/terms.c
    lua/trial.c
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
    machine/steps.c
    machine/tools.c
    members/attach.c
    members/causes.c
    members/container.c
    members/date.c
    members/login.c
    members/survey.c
    others.c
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
    trail/copies.c
    trail/label.c
    trail/messages.c
    trail/pattern.c
    trail/transfers.c
    trail/writes.c
    tls/certificates.c
    tls/entropy.c
    tls/key_log.c
    tls/stream.c
    tls/tap.c)
target_include_directories(faultline_server SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(faultline_server PUBLIC faultline_image faultline_symbols faultline::sim
    PRIVATE faultline_strict PkgConfig::FAULTLINE_GRPC PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_LUA
    faultline_yaml)
