# SPDX-License-Identifier: Apache-2.0
# The world, its judges, the scenario language and campaigns. A member's heap is
# mimalloc's; under sanitizers malloc's, so that they see every block.

# What is written in Lua, as arrays of bytes.
set(script_prelude ${CMAKE_CURRENT_BINARY_DIR}/prelude_text.c)
foreach(path bootstrap data faults/injector bindings/prelude tape/tape faults/fuzz workloads measure/probes measure/leases measure/figures
             measure/applications measure/measure description/metrics)
    cmake_path(GET path FILENAME name)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS script/${path}.lua)
    file(READ script/${path}.lua hex HEX)
    string(REGEX REPLACE "(..)" "0x\\1," ${name}_bytes "${hex}")
endforeach()
file(CONFIGURE OUTPUT ${script_prelude} @ONLY CONTENT [=[
#include "sim/script/bindings/operation.h"
#include "sim/script/bindings/server_boot.h"
#include "sim/script/description/description.h"
#include "sim/script/faults/injector.h"
#include "sim/script/measure/measure.h"
#include "sim/script/bindings/prelude.h"
const unsigned char script_injector_text[] = {@injector_bytes@};
const size_t script_injector_text_size = sizeof script_injector_text;
const unsigned char script_bootstrap_text[] = {@bootstrap_bytes@};
const size_t script_bootstrap_text_size = sizeof script_bootstrap_text;
const unsigned char script_data_text[] = {@data_bytes@};
const size_t script_data_text_size = sizeof script_data_text;
const unsigned char script_prelude[] = {@prelude_bytes@};
const size_t script_prelude_size = sizeof script_prelude;
const unsigned char script_tape_text[] = {@tape_bytes@};
const size_t script_tape_text_size = sizeof script_tape_text;
const unsigned char script_fuzz_text[] = {@fuzz_bytes@};
const size_t script_fuzz_text_size = sizeof script_fuzz_text;
const unsigned char script_workloads_text[] = {@workloads_bytes@};
const size_t script_workloads_text_size = sizeof script_workloads_text;
const unsigned char script_measure_text[] = {@measure_bytes@};
const size_t script_measure_text_size = sizeof script_measure_text;
static const unsigned char probes[] = {@probes_bytes@};
static const unsigned char leases[] = {@leases_bytes@};
static const unsigned char figures[] = {@figures_bytes@};
static const unsigned char applications[] = {@applications_bytes@};
static const unsigned char metrics[] = {@metrics_bytes@};
const struct base_bytes script_metrics_module = {metrics, sizeof metrics};
const struct base_bytes script_measure_modules[] = {{probes, sizeof probes}, {leases, sizeof leases},
    {figures, sizeof figures}, {applications, sizeof applications}, {script_measure_text, sizeof script_measure_text}};
]=])

pkg_check_modules(FAULTLINE_SECCOMP REQUIRED IMPORTED_TARGET GLOBAL libseccomp)

faultline_library(sim
    SOURCES ${script_prelude}
    TABLES
        check/judges.def
        script/api.def
        target/capabilities.def
        trace/events.def
        world/coverage.def
        world/options.def
    NEEDS faultline::core PkgConfig::FAULTLINE_LUA
    USES PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_SECCOMP PkgConfig::FAULTLINE_ZLIB
        PkgConfig::FAULTLINE_ZSTD ${CMAKE_DL_LIBS})

add_subdirectory(base)
add_subdirectory(bench)
add_subdirectory(campaign)
add_subdirectory(check)
add_subdirectory(check/workloads)
add_subdirectory(disk)
add_subdirectory(explain)
add_subdirectory(guest)
add_subdirectory(linux)
add_subdirectory(script)
add_subdirectory(script/deployment)
add_subdirectory(script/kubernetes)
add_subdirectory(script/catalogue)
add_subdirectory(shrink)
add_subdirectory(target)
add_subdirectory(trace)
add_subdirectory(world)

if(FAULTLINE_SANITIZE)
    target_sources(faultline_sim PRIVATE world/memory/heap_malloc.c world/memory/pool_malloc.c)
else()
    target_sources(faultline_sim PRIVATE world/memory/heap_mimalloc.c world/memory/pool.c)
    target_link_libraries(faultline_sim PRIVATE mimalloc)
endif()

# In a program made by its own runs (FAULTLINE_PROFILE) gcc 12 inlines here what a script's task waits for, and
# takes has_event (script/bindings/watch.c) to be always true: its digests would not be those of all other builds.
if(FAULTLINE_PROFILE STREQUAL "use")
    set_source_files_properties(script/run/run.c PROPERTIES COMPILE_OPTIONS "-fno-lto")
endif()
