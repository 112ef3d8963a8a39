# SPDX-License-Identifier: Apache-2.0
# FAULTLINE_QUICK_BUILD optimises only where runs spend their time, so that the first result comes sooner.
# The lists come from `perf record` of the fuzzers and of `faultline bench`; any other file gets -Og.

# Only the core is optimised across files. For the simulator, that would gain 4 %, and compile it twice, because the
# tests link its objects.
set(hot "^core/")
# The simulation of cores, and what takes long on large inputs, or runs at each step.
string(JOIN "|" warm "^sim/(base|disk|trace|target|check(/liveness|/observe|/raft|/service)?)/[^/]*$"
    "^sim/world(/client|/ending|/faults|/memory|/network)?/[^/]*$"
    "^sim/(bench|check/(histories|models)|guest/(effects|library|storage))/|^sim/guest/[^/]*$|^sim/script/run/(life|tasks).c")
# What runs once per command or failure.
string(JOIN "|" cold "^reports/(ci|html|plot)/" "^sim/(cmd|debug|deployment|etcd/config|explain|image|shrink|suites|world/plant)/"
    "^sim/script/(catalogue|deployment|experiment|kubernetes)/" "^sim/server/(apps|containers|host|kubernetes|members)/")

set(warm_level -O2)
set(other_level -Og)
if(FAULTLINE_SANITIZE) # Instrumented code is slow to optimise, and clang's -Og is -O1.
    set(warm_level -O1)
    set(other_level -O0)
    target_compile_options(faultline_core PRIVATE -O1)
endif()

foreach(target faultline faultline_sim faultline_server faultline_reports faultline_compose faultline_image
        faultline_deployment faultline_kubernetes faultline_symbols)
    get_target_property(sources ${target} SOURCES)
    get_target_property(folder ${target} SOURCE_DIR)
    foreach(source ${sources})
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder} NORMALIZE)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE name)
        if(name MATCHES "${hot}")
            continue()
        elseif(name MATCHES "${warm}")
            set(level ${warm_level})
        elseif(name MATCHES "${cold}")
            set(level -O0)
        else()
            set(level ${other_level})
        endif()
        set_property(SOURCE ${source} TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS ${level} -fno-lto)
    endforeach()
    # Users skip the analyses behind the warnings, which take time. The tests' builds check for them.
    target_compile_options(${target} PRIVATE -pipe $<$<NOT:$<BOOL:${FAULTLINE_EDIT_BUILD}>>:-w>)
endforeach()
set_property(GLOBAL PROPERTY TARGET_MESSAGES OFF)
