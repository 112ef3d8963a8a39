# SPDX-License-Identifier: Apache-2.0
# measure.sh gives this file to CMake as CMAKE_PROJECT_INCLUDE. It instruments the product for recorder.c.

function(faultline_instrument)
    # core_plain is the copy of the core in which a test looks for unwanted calls.
    target_compile_options(faultline_strict INTERFACE
        $<$<NOT:$<STREQUAL:$<TARGET_PROPERTY:NAME>,core_plain>>:-fsanitize-coverage=trace-pc -g1>)

    # Every program links the core, also those that tests build from an installation.
    add_library(faultline_recorder OBJECT tests/selection/recorder.c)
    target_sources(faultline_core PRIVATE $<TARGET_OBJECTS:faultline_recorder>)
endfunction()
if(PROJECT_NAME STREQUAL "faultline")
    cmake_language(DEFER CALL faultline_instrument)
endif()
