# SPDX-License-Identifier: Apache-2.0
# measure.sh gives this file to CMake as CMAKE_PROJECT_INCLUDE. It compiles the copies of switches.py in place of their sources.

function(faultline_instrument)
    # Every program links the core, also those that tests build from an installation.
    add_library(faultline_switches OBJECT tests/mutants/switch_map.c tests/mutants/switch_lua.c
        ${PROJECT_BINARY_DIR}/switches/modules.c)
    target_include_directories(faultline_switches PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(faultline_switches PRIVATE PkgConfig::FAULTLINE_LUA)
    target_sources(faultline_core PRIVATE $<TARGET_OBJECTS:faultline_switches>)
    target_compile_definitions(faultline_strict INTERFACE luaL_loadbufferx=switch_load_lua)
endfunction()
if(PROJECT_NAME STREQUAL "faultline")
    list(PREPEND CMAKE_C_COMPILER_LAUNCHER
        sh ${PROJECT_SOURCE_DIR}/tests/mutants/compile_copy.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/switches)
    cmake_language(DEFER CALL faultline_instrument)
endif()
