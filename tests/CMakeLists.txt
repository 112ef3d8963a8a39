# SPDX-License-Identifier: Apache-2.0
# Builds the test programs. CTest finds the tests themselves when it starts: see harness/register.cmake.
pkg_check_modules(CRITERION IMPORTED_TARGET criterion)
pkg_check_modules(FAULTLINE_XML IMPORTED_TARGET libxml-2.0)

# Link-time optimisation would repeat the program's longest step for each test program.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
    set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
    add_link_options(-fno-lto)
endif()
include_directories(${PROJECT_SOURCE_DIR})

# unavailable(NAME REASON): a stand-in for a program that this machine cannot build, so that its tests report a skip.
function(unavailable name reason)
    set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON OUTPUT_NAME ${name}.unavailable)
    file(GENERATE OUTPUT ${name} CONTENT "#!/bin/sh\necho 'skipped: ${reason}'\nexit 77\n"
        FILE_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE WORLD_READ WORLD_EXECUTE)
endfunction()

# program(NAME SOURCE…): a program that can call any part of Faultline.
function(program name)
    add_executable(${name} ${ARGN})
    target_link_libraries(${name} PRIVATE faultline_flags faultline::reports faultline_server m
        PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_LUA)
    target_compile_definitions(${name} PRIVATE TESTS_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}")
endfunction()

# --- unit tests: the files test_*.c of a folder make one Criterion program, such as unit_core_raft ---

file(GLOB_RECURSE unit_sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS test_*.c)
foreach(source ${unit_sources})
    cmake_path(GET source PARENT_PATH folder)
    string(REPLACE "/" "_" name "unit_${folder}")
    if(NOT TARGET ${name})
        program(${name})
        if(NOT CRITERION_FOUND OR NOT FAULTLINE_XML_FOUND)
            unavailable(${name} "needs Criterion and libxml2")
        elseif(name STREQUAL "unit_servers_linux" AND NOT FAULTLINE_HAS_SUPERVISOR)
            unavailable(${name} "needs x86-64")
        else()
            target_link_libraries(${name} PRIVATE PkgConfig::CRITERION PkgConfig::FAULTLINE_XML)
        endif()
    endif()
    target_sources(${name} PRIVATE ${source})
    if(NOT FAULTLINE_SANITIZE) # Optimising Criterion's macros takes longer than running them.
        set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -O0)
    endif()
endforeach()

# unit_support(FOLDER SOURCE… [NEEDS LIBRARY…]): what a folder's unit tests need besides their own files.
function(unit_support folder)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "" "NEEDS")
    string(REPLACE "/" "_" name "unit_${folder}")
    list(TRANSFORM arg_UNPARSED_ARGUMENTS PREPEND ${folder}/)
    target_sources(${name} PRIVATE ${arg_UNPARSED_ARGUMENTS})
    target_link_libraries(${name} PRIVATE ${arg_NEEDS})
endfunction()

unit_support(campaign fake_script.c fixture.c)
unit_support(check client_rig.c rig.c NEEDS PkgConfig::FAULTLINE_ZLIB PkgConfig::FAULTLINE_ZSTD)
unit_support(check/client ../client_rig.c NEEDS PkgConfig::FAULTLINE_GRPC)
unit_support(check/models store.c ../reference/orders.c)
unit_support(check/reference orders.c play.c ../client_rig.c)
unit_support(core/client fake_host.c)
unit_support(core/member boot_rig.c ../raft/flight.c ../raft/network.c ../wal/model_disk.c)
unit_support(core/raft flight.c network.c)
unit_support(core/wal log_twin.c model_disk.c)
unit_support(core/wire equal.c messages.c)
unit_support(reports page_read.c tiny.c ../campaign/fake_script.c ../campaign/fixture.c)
unit_support(reports/laws ../../world/host_files.c)
unit_support(script golden.c)
unit_support(servers/etcd NEEDS PkgConfig::FAULTLINE_GRPC)
unit_support(servers/linux rig.c support.c)
unit_support(servers/raft_rules encoders.c)
unit_support(servers/server NEEDS PkgConfig::FAULTLINE_GRPC)
unit_support(world disk_rig.c)
unit_support(world/ending campaign_rig.c law.c)
unit_support(world/ending/evidence ../../../check/client_rig.c NEEDS PkgConfig::FAULTLINE_SQLITE)
unit_support(world/faults/disk ../../disk_rig.c ../../host_files.c)

# A group of the unity build brings the real functions along. Those of fake_script.c come first, and so are used.
target_link_options(unit_campaign PRIVATE LINKER:--allow-multiple-definition)
target_link_options(unit_reports PRIVATE LINKER:--allow-multiple-definition)

# --- programs that are tests, or that a test runs ---

program(broken_client check/finding/runs/broken_client.c)
program(calibrate world/calibration/calibrate.c world/calibration/figure.c world/calibration/samples.c)
program(checkpoints servers/server/checkpoints.c)
program(commands_parser cmd/parser.c ${PROJECT_SOURCE_DIR}/sim/cmd/line.c)
program(compose_dump servers/compose/dump.c)
program(compose_fuzz servers/compose/fuzz.c)
program(copies servers/server/copies.c)
program(csv_fuzz script/experiment/csv_fuzz.c)
program(damage_fields check/client/fields/damage.c check/client/fields/main.c)
program(etcd_config_fuzz servers/etcd/config/fuzz.c)
program(exhaust_parsers campaign/exhaust/parsers.c)
program(finding_rig check/finding/rig/layouts.c check/finding/rig/main.c check/finding/rig/shown.c check/finding/rig/values.c)
program(history_fuzz check/history_fuzz.c)
program(kubernetes_dump servers/kubernetes/dump.c)
program(kubernetes_reader_fuzz servers/kubernetes/reader_fuzz.c)
program(kv_random core/kv/kv_model.c core/kv/kv_random.c)
program(lease_random core/lease/lease_random.c)
program(published check/published.c)
program(raft_random core/raft/cluster_host.c core/raft/flight.c core/raft/raft_random.c core/raft/random_cluster.c)
program(script_fuzz script/script_fuzz.c)
program(script_syntax_fuzz script/syntax_fuzz.c)
program(sim_affinity base/affinity.c)
program(sim_pcg base/pcg.cpp)
program(txn_brute_force check/models/brute_force.c)
program(txn_fuzz check/models/fuzz.c check/models/store.c)
program(txn_generate check/models/generate.c check/models/store.c)
program(view reports/page_read.c reports/view.c)

target_link_options(broken_client PRIVATE LINKER:--wrap=client_due,--wrap=client_watch_cancel,--wrap=client_watchers_reset)
target_link_options(sim_affinity PRIVATE
    LINKER:--wrap=sched_getcpu,--wrap=sched_getaffinity,--wrap=sched_setaffinity,--wrap=clock_gettime,--wrap=fopen)
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/figures) # For calibrate.

include(CheckIncludeFileCXX)
check_include_file_cxx(pcg_random.hpp FAULTLINE_HAS_PCG)
if(NOT FAULTLINE_HAS_PCG)
    unavailable(sim_pcg "needs the PCG library")
endif()

# The five failures must link without sim/servers.
add_executable(without_servers structure/without_servers.c)
target_link_libraries(without_servers PRIVATE faultline_flags faultline::reports)

# The runner of etcd's Raft scripts shares names with sim/script, so it links only the core.
file(GLOB conformance_sources CONFIGURE_DEPENDS core/conformance/*.c)
add_executable(raft_conformance ${conformance_sources})
target_link_libraries(raft_conformance PRIVATE faultline_flags faultline_core)

# The guest stands for a released program, so it has no sanitizers.
if(FAULTLINE_HAS_SUPERVISOR)
    set(guest_sources busy.c events.c files.c fuzz.c go_monitor.c ipc.c jobs.c machine.c main.c metadata.c networks.c
        options.c polling.c predicted.c processes.c simulated.c sockets.c system.c traffic.c)
    list(TRANSFORM guest_sources PREPEND servers/linux/guest/)
    add_executable(linux_guest ${guest_sources})
    target_compile_definitions(linux_guest PRIVATE _GNU_SOURCE)
    target_compile_options(linux_guest PRIVATE -Wall -Wextra -U_FORTIFY_SOURCE)
    target_link_libraries(linux_guest PRIVATE m)
    add_executable(linux_guest_random_device servers/linux/guest/random_device.cpp)

    target_link_libraries(unit_servers_linux PRIVATE PkgConfig::FAULTLINE_SECCOMP)
    target_compile_definitions(unit_servers_linux PRIVATE _GNU_SOURCE GUEST="$<TARGET_FILE:linux_guest>")
    add_dependencies(unit_servers_linux linux_guest linux_guest_random_device)
endif()

# The core once more without link-time optimisation, so that nm tells the truth.
get_target_property(core_sources faultline_core SOURCES)
list(TRANSFORM core_sources PREPEND ${PROJECT_SOURCE_DIR}/core/)
if(NOT FAULTLINE_SANITIZE)
    add_library(core_plain STATIC ${core_sources})
    target_link_libraries(core_plain PRIVATE faultline_strict)
    set_target_properties(core_plain PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    # An optimising compiler turns loops into calls of strlen, which nobody wrote.
    target_compile_options(core_plain PRIVATE -O0)
endif()

# libFuzzer feeds arbitrary bytes to the two interfaces that take them, on a core that is built for it.
if(CMAKE_C_COMPILER_ID STREQUAL "Clang")
    set(fuzz_flags -O1 -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -g1)
    add_library(core_fuzz STATIC EXCLUDE_FROM_ALL ${core_sources})
    faultline_unity(core_fuzz)
    add_executable(raft_fuzz EXCLUDE_FROM_ALL core/raft/flight.c core/raft/raft_fuzz.c)
    add_executable(wire_fuzz EXCLUDE_FROM_ALL core/wire/equal.c core/wire/messages.c core/wire/wire_fuzz.c)
    foreach(fuzz core_fuzz raft_fuzz wire_fuzz)
        target_compile_options(${fuzz} PRIVATE ${fuzz_flags})
        target_link_libraries(${fuzz} PRIVATE faultline_flags)
        set_target_properties(${fuzz} PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    endforeach()
    foreach(fuzz raft_fuzz wire_fuzz)
        target_link_libraries(${fuzz} PRIVATE core_fuzz -fsanitize=fuzzer,address,undefined)
    endforeach()
    add_custom_target(fuzz DEPENDS raft_fuzz wire_fuzz)
endif()

# --- what CTest needs to know about this build ---

# Third-party data stays outside the repository (README.md).
set(test_data ${PROJECT_SOURCE_DIR}/../shared)
if(DEFINED ENV{FAULTLINE_TEST_DATA})
    file(REAL_PATH "$ENV{FAULTLINE_TEST_DATA}" test_data BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
endif()
file(GENERATE OUTPUT register.cmake CONTENT "
set(ROOT [[${PROJECT_SOURCE_DIR}]])
set(BUILD [[${PROJECT_BINARY_DIR}]])
set(PROGRAM [[$<TARGET_FILE:faultline>]])
set(DATA [[${test_data}]])
set(CC [[${CMAKE_C_COMPILER}]])
set(CXX [[${CMAKE_CXX_COMPILER}]])
set(NM [[${CMAKE_NM}]])
set(SANITIZERS [[${FAULTLINE_SANITIZE}]])
set(LUA_FLAGS [[${FAULTLINE_LUA_CFLAGS};${FAULTLINE_LUA_LDFLAGS}]])
include([[${CMAKE_CURRENT_SOURCE_DIR}/harness/register.cmake]])
")
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_BINARY_DIR}/register.cmake)
