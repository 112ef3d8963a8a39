# SPDX-License-Identifier: Apache-2.0
# How much each file is optimised.
# FAULTLINE_QUICK_BUILD optimises only where runs spend their time, so that the first result comes sooner.
# The lists come from `perf record` of the fuzzers and of `faultline bench`; any other file gets -Og.

# Only the core is optimised across files. For the simulator, that would gain 4 %, and compile it twice, because the
# tests link its objects.
set(hot "^core/")
# The simulation of cores, and what runs at each step.
string(JOIN "|" warm "^sim/(base|check(/liveness|/observe|/raft|/service)?)/[^/]*$"
    "^sim/world(/client|/disk|/ending|/faults|/guest|/memory|/network|/target|/trace)?/[^/]*$"
    "^sim/(cmd/bench|world/guest/(effects|library|storage))/"
    "^sim/script/(bindings/point|heap|run/life|run/polled|run/tasks|state).c"
    "^sim/script/(diagnostics/source|syntax/parser|syntax/tree).c")
# Files of those folders that have no samples in the profiles.
string(JOIN "|" seldom
    "^sim/base/(affinity|budget|child_wait|console|csv|duration|error_line|file_|nearest|read_file|spelling|used_files)"
    "^sim/check/(deferred|markup|rule_names|settings|verdict)"
    "^sim/world/disk/(chosen_files|export|torn_write)"
    "^sim/world/guest/(label|load|membership|library/asan|library/mappings|library/source_location|library/statics)"
    "^sim/world/trace/(details|diff|event_text)"
    "^sim/world/(bootstrap|deployment|disaster|export|options|registry|client/open_requests|ending/heal|ending/stall)"
    "^sim/world/faults/(disturbance|faults|settings|text|turns)")
# What takes long only on large inputs.
set(mild "^sim/check/(histories|models)/")
# What runs at each system call, packet or request of a real server.
set(busy "^sim/(check/client|servers/(drivers|linux|server/machine)|world)/")
# What runs for each run of a campaign, in the process that collects the results.
set(tallying "^sim/campaign/(campaign|counts|evidence|plan|result|turns)\\.c")
# What runs once per command or failure.
string(JOIN "|" cold "^reports/([^/]*$|activity/|ci/|html/|plot/|systems/)" "^sim/campaign/([^/]*$|exhaust/|modes/|timeline/|verdicts/)"
    "^sim/(cmd|explain|servers/(cluster|debug|deployment|image))/"
    "^sim/(check/finding|servers/etcd/config|servers/linux/(inspect|ipc|native|proc)|world/(diagnosis|plant))/"
    "^sim/script/(audit|catalogue|cluster|comparison|deployment|experiment|kubernetes|lock_check|prompt|regression)/"
    "^sim/servers/server/(apps|containers|host|kubernetes|members)/")

set(targets faultline faultline_core faultline_sim faultline_server faultline_reports faultline_compose faultline_image
    faultline_deployment faultline_kubernetes faultline_linux faultline_symbols)

if(FAULTLINE_QUICK_BUILD OR FAULTLINE_EDIT_BUILD)
    set(warm_options -O2 -fno-lto)
    set(mild_options -O1 -fno-lto)
    set(busy_options -Og -fno-lto)
    set(other_options -Og -fno-lto)
    set(cold_options -O0 -fno-lto)
    if(FAULTLINE_SANITIZE) # Instrumented code is slow to optimise, and clang's -Og is -O1.
        if(CMAKE_C_COMPILER_ID STREQUAL "Clang" AND FAULTLINE_SANITIZE MATCHES "address")
            list(APPEND cold_options -fsanitize-address-outline-instrumentation) # The same checks compile faster as calls.
        endif()
        set(warm_options -O1 -fno-lto)
        set(busy_options ${cold_options})
        set(other_options ${cold_options})
        target_compile_options(faultline_core PRIVATE -O1)
    elseif(CMAKE_C_COMPILER_ID STREQUAL "GNU")
        # Scheduling takes a twelfth of gcc's time at -O2, and the processor reorders instructions anyway.
        list(APPEND warm_options -fno-schedule-insns2)
        target_compile_options(faultline_core PRIVATE -fno-schedule-insns2)
    endif()

    # Users skip the analyses behind the warnings, which take time. The tests' builds check for them.
    foreach(target ${targets})
        target_compile_options(${target} PRIVATE -pipe $<$<NOT:$<BOOL:${FAULTLINE_EDIT_BUILD}>>:-w>)
    endforeach()
    set_property(GLOBAL PROPERTY TARGET_MESSAGES OFF)
else()
    # Link-time optimisation compiles a file a second time, which only frequent calls repay.
    set(warm_options "")
    set(mild_options "")
    set(busy_options "")
    set(other_options -fno-lto)
    set(cold_options -fno-lto)
endif()

foreach(target ${targets})
    get_target_property(sources ${target} SOURCES)
    get_target_property(folder ${target} SOURCE_DIR)
    foreach(source ${sources})
        cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${folder} NORMALIZE)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY ${PROJECT_SOURCE_DIR} OUTPUT_VARIABLE name)
        if(name MATCHES "${hot}")
            continue()
        elseif(name MATCHES "${warm}" AND NOT name MATCHES "${seldom}")
            set(heat warm)
        elseif(name MATCHES "${mild}")
            set(heat mild)
        elseif(name MATCHES "${cold}" AND NOT name MATCHES "${tallying}")
            set(heat cold)
        elseif(name MATCHES "${busy}")
            set(heat busy)
        else()
            set(heat other)
        endif()
        set_property(SOURCE ${source} TARGET_DIRECTORY ${target} PROPERTY FAULTLINE_HEAT ${heat})
        set_property(SOURCE ${source} TARGET_DIRECTORY ${target} APPEND PROPERTY COMPILE_OPTIONS ${${heat}_options})
    endforeach()
endforeach()

# The mutation tests compile single files of the core again and again, and another test wraps its functions.
if(NOT FAULTLINE_SLIM_LTO AND NOT FAULTLINE_SANITIZE)
    list(REMOVE_ITEM targets faultline_core)
endif()
foreach(target ${targets})
    faultline_unity(${target})
endforeach()
