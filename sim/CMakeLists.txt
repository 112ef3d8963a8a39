# SPDX-License-Identifier: Apache-2.0
# The world, its judges, the scenario language and campaigns. A member's heap is
# mimalloc's; under sanitizers malloc's, so that they see every block.

faultline_library(sim
    NEEDS faultline::core PkgConfig::FAULTLINE_LUA
    USES PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_ZLIB PkgConfig::FAULTLINE_ZSTD Iconv::Iconv ${CMAKE_DL_LIBS} m)

add_subdirectory(base)
add_subdirectory(campaign)
add_subdirectory(check)
add_subdirectory(check/workloads)
add_subdirectory(explain)
add_subdirectory(explain/shrink)
add_subdirectory(script)
include(script/modules.cmake)
add_subdirectory(script/deployment)
add_subdirectory(script/kubernetes)
add_subdirectory(script/catalogue)
add_subdirectory(script/lock_check)
add_subdirectory(script/regression)
add_subdirectory(world)
add_subdirectory(world/diagnosis)
add_subdirectory(world/disk)
add_subdirectory(world/guest)
add_subdirectory(world/target)
add_subdirectory(world/trace)
add_subdirectory(servers)

if(FAULTLINE_SANITIZE)
    target_sources(faultline_sim PRIVATE world/memory/heap_malloc.c world/memory/pool_malloc.c)
else()
    target_sources(faultline_sim PRIVATE world/memory/heap_mimalloc.c world/memory/pool.c)
    target_link_libraries(faultline_sim PRIVATE mimalloc)
endif()

# In a program made by its own runs (FAULTLINE_PROFILE) gcc 12 inlines here what a script's task waits for, and
# takes has_event (script/bindings/watch.c) to be always true: its digests would not be those of all other builds.
if(FAULTLINE_PROFILE STREQUAL "use")
    set_source_files_properties(script/run/life.c script/run/run.c script/run/tasks.c PROPERTIES COMPILE_OPTIONS "-fno-lto")
endif()
