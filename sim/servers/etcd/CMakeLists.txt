# SPDX-License-Identifier: Apache-2.0
find_program(PROTOC_C NAMES protoc-c protoc NAMES_PER_DIR REQUIRED)

# Generated at configure time, because linters need the header without a build.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/messages.pb-c.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS messages.proto)
if(${CMAKE_CURRENT_SOURCE_DIR}/messages.proto IS_NEWER_THAN ${generated})
    execute_process(COMMAND ${PROTOC_C} --c_out=${CMAKE_CURRENT_BINARY_DIR} messages.proto
        WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} COMMAND_ERROR_IS_FATAL ANY)
endif()
set_source_files_properties(${generated} TARGET_DIRECTORY faultline_server PROPERTIES COMPILE_OPTIONS -w)
target_include_directories(faultline_server SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})

target_sources(faultline_server PRIVATE
    ${generated}
    backup.c
    command.c
    config/config.c
    config/distribution.c
    config/document.c
    config/file.c
    config/probe.c
    config/settings.c
    config/script.c
    config/shell.c
    config/unit.c
    config/yaml.c
    discovery.c
    etcd.c
    exit_messages.c
    flags.c
    initial_data.c
    initial_log.c
    log.c
    log_line.c
    login.c
    monitor.c
    observed_calls.c
    observed_watches.c
    observer.c
    protobuf.c
    rafthttp.c
    recognise.c
    release.c
    renewals.c
    reply.c
    request.c
    request_decoder.c
    restore.c
    retention.c
    rules.c
    security.c
    session.c
    storage.c
    traffic.c
    version.c
    wal_file.c
    watches.c
)
