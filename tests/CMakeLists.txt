# SPDX-License-Identifier: Apache-2.0
# faultline_test(layer folder SOURCES …): one Criterion program for tests/layer/folder
# (folder "." for the layer's own), and one test for each suite found in its sources.
# Labels: the layer, and unit, script, layering, determinism or mutant; labels.cmake adds those by source folder.
pkg_check_modules(CRITERION IMPORTED_TARGET criterion)
pkg_check_modules(FAULTLINE_XML IMPORTED_TARGET libxml-2.0)

# A leak, or a filter that matches nothing, does not fail a Criterion run by itself.
set(failure_text "ERROR: LeakSanitizer" "Tested: (.\\[[0-9;]*m)*0 ")

# What is optimised while linking is the program: these would each do it once more.
if(CMAKE_C_COMPILER_ID STREQUAL "GNU")
    set(CMAKE_INTERPROCEDURAL_OPTIMIZATION_RELEASE OFF)
    add_link_options(-fno-lto)
endif()

# A test may take so many seconds of a processor, in a build without sanitizers: how long
# that lasts is the machine's affair. Who waits for something that never comes is ended
# after a quarter of an hour.
set(slowness 1)
if(FAULTLINE_SANITIZE)
    set(slowness 6)
endif()

# Third-party data stays outside the repository (README.md).
set(test_data ${PROJECT_SOURCE_DIR}/../shared)
if(DEFINED ENV{FAULTLINE_TEST_DATA})
    file(REAL_PATH "$ENV{FAULTLINE_TEST_DATA}" test_data BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
endif()

set(limited sh ${CMAKE_CURRENT_SOURCE_DIR}/harness/limited.sh)
set(skipped sh -c [[echo "skipped: $0" && exit 77]]) # The reason follows.
set(hang_timeout 900)
if("$ENV{FAULTLINE_DEEP}" STREQUAL "1") # tests/run.sh configures on every run.
    set(hang_timeout 7200)
endif()

# Any test may print "skipped: REASON" and exit with status 77. harness/limited.sh records its CPU time.
function(faultline_finish_tests)
    get_directory_property(tests TESTS)
    set_tests_properties(${tests} PROPERTIES SKIP_RETURN_CODE 77)
    file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/cpu)
    foreach(test ${tests})
        set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT FAULTLINE_CPU_FILE=${PROJECT_BINARY_DIR}/cpu/${test})
    endforeach()
endfunction()
cmake_language(DEFER CALL faultline_finish_tests)

function(faultline_test layer folder)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "SECONDS" "SOURCES;NEEDS" )
    if(NOT arg_SECONDS)
        set(arg_SECONDS 60)
    endif()
    math(EXPR arg_SECONDS "${arg_SECONDS} * ${slowness}")
    string(REPLACE "_." "" program "test_${layer}_${folder}")
    list(TRANSFORM arg_SOURCES PREPEND "${layer}/${folder}/")
    if(CRITERION_FOUND AND FAULTLINE_XML_FOUND)
        add_executable(${program} ${arg_SOURCES})
        target_link_libraries(${program} PRIVATE faultline_flags faultline::reports PkgConfig::CRITERION ${arg_NEEDS})
        set(command $<TARGET_FILE:${program}>)
    else()
        add_executable(${program} EXCLUDE_FROM_ALL ${arg_SOURCES})
        set(command ${skipped} "needs Criterion and libxml2")
    endif()
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
    set(suites "")
    foreach(source ${arg_SOURCES})
        cmake_path(ABSOLUTE_PATH source NORMALIZE OUTPUT_VARIABLE path) # Ninja takes one name for a file.
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
        file(STRINGS ${source} lines REGEX "^Test\\([a-z0-9_]+,")
        if(lines AND NOT FAULTLINE_SANITIZE) # Optimising Criterion's macros takes longer than running them.
            set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -O0)
        endif()
        foreach(line ${lines})
            string(REGEX REPLACE "^Test\\(([a-z0-9_]+),.*" "\\1" suite "${line}")
            list(APPEND suites ${suite})
        endforeach()
    endforeach()
    list(REMOVE_DUPLICATES suites)
    foreach(suite ${suites})
        add_test(NAME ${suite} COMMAND ${limited} ${arg_SECONDS} ${command} --filter ${suite}/*)
        set_tests_properties(${suite} PROPERTIES LABELS "${layer};unit" TIMEOUT ${hang_timeout}
            FAIL_REGULAR_EXPRESSION "${failure_text}")
    endforeach()
endfunction()

# faultline_test_program(name layer SOURCES … [ARGUMENTS …]): a program of its own,
# for loops over thousands of seeds or cases; it fails by its exit status.
function(faultline_test_program name layer)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "SECONDS" "SOURCES;ARGUMENTS")
    if(NOT arg_SECONDS)
        set(arg_SECONDS 120)
    endif()
    math(EXPR arg_SECONDS "${arg_SECONDS} * ${slowness}")
    add_executable(${name} ${arg_SOURCES})
    target_link_libraries(${name} PRIVATE faultline_flags faultline::reports)
    target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
    add_test(NAME ${name} COMMAND ${limited} ${arg_SECONDS} $<TARGET_FILE:${name}> ${arg_ARGUMENTS})
    set_tests_properties(${name} PROPERTIES LABELS "${layer};unit" TIMEOUT ${hang_timeout}
        FAIL_REGULAR_EXPRESSION "ERROR: LeakSanitizer")
endfunction()

# faultline_test_script(name labels SCRIPT [argument …]): a shell script of ours.
function(faultline_test_script name labels script)
    math(EXPR seconds "120 * ${slowness}")
    add_test(NAME ${name} COMMAND ${limited} ${seconds} sh ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
    set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT ${hang_timeout})
endfunction()

faultline_test(core backup SOURCES test_backup.c)
faultline_test(core base SOURCES test_bytes.c test_crc32c.c test_map.c test_sha1.c test_sha256.c)
faultline_test(core client SOURCES fake_host.c test_call.c test_connection.c test_keeper.c test_lock.c test_random.c
    test_watcher.c)
faultline_test(core kv SOURCES test_compact.c test_kv.c test_snapshot.c test_watch.c)
faultline_test_program(kv_random core SOURCES core/kv/kv_model.c core/kv/kv_random.c ARGUMENTS 1000 1000)
faultline_test(core lease SOURCES test_lease.c)
faultline_test(core member SOURCES ../raft/flight.c ../raft/network.c ../wal/model_disk.c boot_rig.c
    test_bootstrap.c test_check.c test_cluster.c test_discovery.c test_laggards.c)
faultline_test_program(lease_random core SOURCES core/lease/lease_random.c)
faultline_test(core raft SOURCES flight.c network.c test_check.c test_conf_change.c test_log.c test_paper.c
    test_quorum.c test_tick.c)
faultline_test_program(raft_random core SOURCES core/raft/cluster_host.c core/raft/flight.c core/raft/raft_random.c
    core/raft/random_cluster.c)
# etcd's own Raft scripts, when they have been put there; they are not ours to keep.
faultline_test_program(raft_conformance core SOURCES conformance/changer.c conformance/cluster.c
    conformance/interact.c conformance/main.c conformance/quorum.c conformance/script.c conformance/store.c
    ARGUMENTS ${test_data}/conformance ${test_data}/outside/conformance)
set_property(TARGET raft_conformance PROPERTY LINK_LIBRARIES faultline_flags faultline_core) # The test has names of sim/script.
faultline_test(core wal SOURCES log_twin.c model_disk.c test_crash.c test_create.c test_damage.c test_failure.c test_snapshot.c
    test_wal.c)
faultline_test(core wire SOURCES equal.c messages.c test_wire.c)

faultline_test(campaign . SOURCES fake_script.c fixture.c test_campaign.c test_cpu_count.c test_interval.c test_pool.c test_rank_test.c test_story.c test_text.c test_time_left.c)
faultline_test(reports . SOURCES ../campaign/fake_script.c ../campaign/fixture.c page_read.c test_agreement.c test_db.c
    test_flight.c test_page.c test_perfetto.c test_reports.c tiny.c NEEDS PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_XML)
# A group of the unity build brings the real functions along. Those of fake_script.c come first, and so are used.
target_link_options(test_campaign PRIVATE LINKER:--allow-multiple-definition)
target_link_options(test_reports PRIVATE LINKER:--allow-multiple-definition)
target_compile_definitions(test_reports PRIVATE GOLDEN_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}/reports")
faultline_test_program(view reports SOURCES reports/page_read.c reports/view.c ARGUMENTS ${PROJECT_SOURCE_DIR})
target_link_libraries(view PRIVATE PkgConfig::FAULTLINE_JANSSON)

include(clocks/tests.cmake)
include(script/lines/tests.cmake)
include(quorums/tests.cmake)
include(linux/tests.cmake)
faultline_test(sim . SOURCES disk_rig.c test_clock.c test_disk.c test_disk_random.c test_disk_wal.c test_dist.c
    test_bulk_hash.c test_fault_spans.c test_memory.c test_queue.c test_random.c test_record.c test_spelling.c test_text.c test_text_file.c test_trace.c test_world.c)
include(CheckIncludeFileCXX)
check_include_file_cxx(pcg_random.hpp FAULTLINE_HAS_PCG)
if(FAULTLINE_HAS_PCG)
    faultline_test_program(sim_pcg sim SOURCES sim/pcg.cpp)
else()
    add_test(NAME sim_pcg COMMAND ${skipped} "needs the PCG library")
endif()
faultline_test_program(sim_affinity sim SOURCES sim/affinity.c)
target_link_options(sim_affinity PRIVATE
    LINKER:--wrap=sched_getcpu,--wrap=sched_getaffinity,--wrap=sched_setaffinity,--wrap=clock_gettime,--wrap=fopen)

faultline_test(check . SOURCES rig.c test_bootstrap.c test_calm.c test_catchup.c test_configuration.c test_election.c test_forms.c test_history.c
    test_import.c test_leading.c test_lease.c test_lease_queue.c test_linear.c test_log.c test_persisted.c test_reply.c test_restraint.c test_service.c test_sheet.c test_signature.c test_sticky.c test_store.c test_thrift.c
    test_electability.c test_finding.c test_survival.c test_unpack.c test_watch.c
    client_rig.c test_client.c test_permission.c test_client_random.c test_peer_traffic.c
    NEEDS PkgConfig::FAULTLINE_ZLIB PkgConfig::FAULTLINE_ZSTD)

# Histories that others judged, when they have been put there; they are not ours to keep.
faultline_test_program(published check SOURCES check/published.c ARGUMENTS ${test_data})
faultline_test_program(history_fuzz check SOURCES check/history_fuzz.c ARGUMENTS 20000)
target_link_libraries(history_fuzz PRIVATE PkgConfig::FAULTLINE_JANSSON)
add_test(NAME check_fuzz COMMAND ${limited} 3600 $<TARGET_FILE:history_fuzz> 200 1000000 $<TARGET_FILE:faultline>)
set_tests_properties(check_fuzz PROPERTIES LABELS "check" TIMEOUT ${hang_timeout})

faultline_test(script . SOURCES golden.c test_golden.c test_modules.c test_tape.c SECONDS 120)
faultline_test_program(script_fuzz script SOURCES script/script_fuzz.c
    ARGUMENTS ${CMAKE_CURRENT_SOURCE_DIR}/script 500)
faultline_test_program(script_syntax_fuzz script SOURCES script/syntax_fuzz.c ARGUMENTS ${PROJECT_SOURCE_DIR} 10000)
add_test(NAME program_fuzz COMMAND ${limited} 3600 $<TARGET_FILE:script_fuzz> ${CMAKE_CURRENT_SOURCE_DIR}/script 100 1000 $<TARGET_FILE:faultline>)
set_tests_properties(program_fuzz PROPERTIES LABELS "script" TIMEOUT ${hang_timeout})
target_compile_definitions(test_script PRIVATE GOLDEN_FOLDER="${CMAKE_CURRENT_SOURCE_DIR}/script")

faultline_test_program(calibrate scenarios SOURCES calibration/calibrate.c calibration/figure.c
    calibration/samples.c ARGUMENTS ${CMAKE_CURRENT_SOURCE_DIR}/calibration/etcd-3.4.23 -o ${CMAKE_CURRENT_BINARY_DIR}/figures)
file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/figures)
target_compile_definitions(calibrate PRIVATE LIVE_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}/calibration/live.lua")
target_link_libraries(calibrate PRIVATE faultline_server m)
faultline_test_script(calibration_core "scenarios;unsanitized" calibration/failures.sh $<TARGET_FILE:faultline> core)
faultline_test_script(calibration_etcd "server;unsanitized" calibration/failures.sh $<TARGET_FILE:faultline> etcd)

faultline_test_program(csv_fuzz script SOURCES experiments/csv_fuzz.c)
foreach(script experiments/curves check/histories commands/limits commands/warnings)
    cmake_path(GET script FILENAME name)
    faultline_test_script(input_${name} "script" ${script}.sh $<TARGET_FILE:faultline> ${FAULTLINE_SANITIZE})
endforeach()
add_test(NAME input_fields COMMAND ${limited} 3600 python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/check/fields.py $<TARGET_FILE:faultline>
    ${PROJECT_SOURCE_DIR}/scenarios/manual/histories.md)
set_tests_properties(input_fields PROPERTIES LABELS "check;unsanitized" TIMEOUT ${hang_timeout})
include(native/tests.cmake)
include(server/tests.cmake)
include(etcd/tests.cmake)
include(drivers/tests.cmake)
include(script/strict/tests.cmake)
include(ending/tests.cmake)
include(faults/tests.cmake)
include(script/bindings/tests.cmake)
include(campaign/timeline/tests.cmake)
include(reports/laws/tests.cmake)
include(commands/tests.cmake)
include(findings/tests.cmake)
include(diagnosis/tests.cmake)
include(trail/tests.cmake)
include(raft_rules/tests.cmake)
include(shrink/tests.cmake)
include(comparison/tests.cmake)
include(campaign/verdicts/tests.cmake)
include(catalogue/tests.cmake)
include(swarm/tests.cmake)
include(inventory/tests.cmake)
include(sim/data/tests.cmake)
include(cluster/tests.cmake)
include(check/client/tests.cmake)
include(compose/tests.cmake)
include(kubernetes/reader.cmake)
include(kubernetes/pods.cmake)
include(debugger/tests.cmake)
include(exhaust/tests.cmake)
include(models/tests.cmake)
include(workloads/tests.cmake)
include(suites/tests.cmake)
include(lock_check/tests.cmake)
include(audit/tests.cmake)
include(linux/stub/tests.cmake)

faultline_test_script(cli "campaign;script" campaign/cli.sh $<TARGET_FILE:faultline>)
faultline_test_script(help "campaign" campaign/help.sh $<TARGET_FILE:faultline>)
faultline_test_script(campaign_layout "campaign" campaign/layout.sh $<TARGET_FILE:faultline>)
add_test(NAME campaign_reasons COMMAND ${limited} 600 python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/campaign/reasons.py $<TARGET_FILE:faultline>)
set_tests_properties(campaign_reasons PROPERTIES LABELS "campaign;reports" TIMEOUT ${hang_timeout})
faultline_test_script(campaign_bounds "campaign;script" campaign/bounds.sh $<TARGET_FILE:faultline>)
faultline_test_script(campaign_warnings "campaign;reports" campaign/warnings.sh $<TARGET_FILE:faultline>)
faultline_test_script(script_awaited "script" script/awaited.sh $<TARGET_FILE:faultline>)
faultline_test_script(check_leases "check;server;unsanitized" check/leases.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(campaign_guesses "campaign" campaign/guesses.sh $<TARGET_FILE:faultline>)
faultline_test_script(four_jobs "server;unsanitized" server/four_jobs.sh ${PROJECT_BINARY_DIR})
faultline_test_script(check_selection "check;campaign" check/selection.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(asked "campaign;scenarios" campaign/asked.sh $<TARGET_FILE:faultline>)
faultline_test_script(sweep "campaign;reports" campaign/sweep.sh $<TARGET_FILE:faultline>)
faultline_test_script(origin "campaign;reports" campaign/origin.sh $<TARGET_FILE:faultline>)
faultline_test_script(bundle "campaign;reports" campaign/bundle.sh $<TARGET_FILE:faultline>)
faultline_test_script(figures "campaign;reports" campaign/figures.sh $<TARGET_FILE:faultline>)
foreach(name defaults identity incomplete names series storage)
    faultline_test_script(campaign_${name} "campaign;reports" campaign/${name}.sh $<TARGET_FILE:faultline>)
endforeach()
faultline_test_script(sure "campaign" campaign/sure.sh $<TARGET_FILE:faultline>)
faultline_test_script(resume "campaign;reports" campaign/resume.sh $<TARGET_FILE:faultline>)
faultline_test_script(results "campaign;reports" campaign/results.sh $<TARGET_FILE:faultline>)
faultline_test_script(findings "campaign;reports" campaign/findings.sh $<TARGET_FILE:faultline>)
faultline_test_script(shards "campaign;reports" campaign/shards.sh $<TARGET_FILE:faultline>)
faultline_test_script(trace "campaign;sim" campaign/trace.sh $<TARGET_FILE:faultline>)
faultline_test_script(consumers "reports" reports/consumers.sh $<TARGET_FILE:faultline>)
faultline_test_script(trend "reports" reports/trend.sh $<TARGET_FILE:faultline>)
faultline_test_script(systems "reports" reports/systems.sh $<TARGET_FILE:faultline>)
faultline_test_script(activity "reports" reports/activity.sh $<TARGET_FILE:faultline>)
faultline_test_script(activity_servers "reports;unsanitized" reports/activity_servers.sh $<TARGET_FILE:faultline>)
faultline_test_script(rendering "reports;unsanitized" reports/rendering.sh $<TARGET_FILE:faultline>)
faultline_test_script(failure_modes "reports" reports/failure_modes.sh $<TARGET_FILE:faultline>)
faultline_test_script(regressions "reports" reports/regressions.sh $<TARGET_FILE:faultline>)
faultline_test_script(exports "reports" reports/exports.sh $<TARGET_FILE:faultline>)
faultline_test_script(tla "reports" reports/tla.sh $<TARGET_FILE:faultline>)
faultline_test_script(browser "reports" reports/browser.sh $<TARGET_FILE:faultline> ${CMAKE_CURRENT_BINARY_DIR}/pages)
faultline_test_script(explain "campaign;script" explain/explain.sh $<TARGET_FILE:faultline>)
faultline_test_script(shrink "campaign;script" campaign/shrink.sh $<TARGET_FILE:faultline>)
faultline_test_script(editor "script" script/editor.sh $<TARGET_FILE:faultline>)
faultline_test_script(teaching "scenarios;script" teaching.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(claims "scenarios;script" claims.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(client_mutants "check;mutant" check/client_mutants.sh ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR})
faultline_test_script(claim_mutants "scenarios;mutant" mutants/claims.sh ${PROJECT_BINARY_DIR})
faultline_test_script(mutant_catalogue "core;mutant" mutants/catalogue.sh)
faultline_test_script(readme "scenarios;script" readme.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>
    ${PROJECT_SOURCE_DIR}/README.md)
# Each page is a test, so that CI can sample them, beginning with those that have changed.
file(GLOB pages CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/scenarios/manual/[a-z]*.md)
foreach(page ${pages})
    cmake_path(GET page STEM name)
    faultline_test_script(manual_${name} "scenarios/manual;scenarios/manual/${name}.md;unsanitized" readme.sh ${PROJECT_SOURCE_DIR}
        $<TARGET_FILE:faultline> ${page})
endforeach()
faultline_test_script(manual_opening "scenarios/manual;unsanitized" readme.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline> --opening)
faultline_test_script(layering "core;layering" layering.sh ${PROJECT_SOURCE_DIR})
set(five_failures follower leader majority partition bootstrap)
list(TRANSFORM five_failures REPLACE ".+" "${PROJECT_SOURCE_DIR}/scenarios/failures/\\0.lua")
faultline_test_program(without_servers sim SOURCES without_servers.c ARGUMENTS ${five_failures})
add_test(NAME dead_functions COMMAND ${limited} 60 python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/dead_functions.py ${PROJECT_SOURCE_DIR})
set_tests_properties(dead_functions PROPERTIES LABELS "core;layering" TIMEOUT ${hang_timeout})
faultline_test_script(installed "core;layering" install/installed.sh ${PROJECT_BINARY_DIR} ${CMAKE_C_COMPILER})
faultline_test_script(cores_adapters "sim;script" cores/adapters.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(selection "scenarios;unsanitized" selection/test.sh ${PROJECT_BINARY_DIR})
faultline_test_script(mutant_samples "scenarios;unsanitized" mutants/samples_test.sh $<TARGET_FILE:faultline>)
faultline_test_script(mutant_switches "scenarios;unsanitized" mutants/switches_test.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER}
    ${FAULTLINE_LUA_CFLAGS} ${FAULTLINE_LUA_LDFLAGS})
faultline_test_script(stored "reports;unsanitized" reports/stored.sh $<TARGET_FILE:faultline>)
faultline_test_script(tally "scenarios;unsanitized" harness/tally_test.sh)
faultline_test_script(cores_libraft "sim;script" cores/libraft.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(unity "unsanitized" install/unity.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(setup "scenarios" install/setup.sh ${PROJECT_SOURCE_DIR})
faultline_test_script(outside "scenarios;script" install/outside.sh ${PROJECT_BINARY_DIR})
faultline_test_script(archive "unsanitized" install/archive.sh ${PROJECT_BINARY_DIR})
faultline_test_script(ci "scenarios;script" ci/ci.sh $<TARGET_FILE:faultline>)
faultline_test_script(ci_cases "campaign;script" ci/cases.sh $<TARGET_FILE:faultline>)
faultline_test_script(ci_nights "campaign;unsanitized" ci/nights.sh $<TARGET_FILE:faultline>)
faultline_test_script(ci_targets "server;unsanitized" ci/targets.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
if(NOT FAULTLINE_SANITIZE)
    faultline_test_script(library "core" install/library.sh ${PROJECT_BINARY_DIR})
endif()
# Sanitizers have functions of their own where the program watches what a core calls.
if(NOT FAULTLINE_SANITIZE)
    foreach(name basics bugs legal_raft runtime rust tools)
        faultline_test_script(cores_${name} "sim;script" cores/${name}.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER}
            ${CMAKE_CXX_COMPILER})
    endforeach()
    faultline_test_script(cores_checked "sim;script" cores/checked.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
else()
    faultline_test_script(cores_unwatched "sim;script" cores/unwatched.sh $<TARGET_FILE:faultline>
        ${CMAKE_C_COMPILER})
endif()
faultline_test_script(cores_wrong "sim;script" cores/wrong.sh $<TARGET_FILE:faultline> ${CMAKE_C_COMPILER})
faultline_test_script(cores_etcd "sim;script" cores/etcd.sh ${PROJECT_SOURCE_DIR} $<TARGET_FILE:faultline>)
faultline_test_script(cores_installed "sim;script" cores/installed.sh ${PROJECT_BINARY_DIR} ${CMAKE_C_COMPILER}
    ${CMAKE_CXX_COMPILER})
faultline_test_script(links "core;sim;scenarios;reports" docs/links.sh ${PROJECT_SOURCE_DIR})
faultline_test_script(code_map "layering;unsanitized" docs/code_map.sh $<TARGET_FILE:faultline>)
faultline_test_script(site "scenarios;unsanitized" docs/site.sh ${PROJECT_SOURCE_DIR})
faultline_test_script(from_git "core;unsanitized" install/from_git.sh ${PROJECT_SOURCE_DIR})
faultline_test_script(harness "layering" harness/harness_test.sh ${CMAKE_CURRENT_SOURCE_DIR})
faultline_test_script(labels "layering" harness/labels.sh ${CMAKE_CURRENT_BINARY_DIR}/labels.txt)

# The core once more without link-time optimisation, so that nm tells the truth.
get_target_property(core_sources faultline_core SOURCES)
list(TRANSFORM core_sources PREPEND ${PROJECT_SOURCE_DIR}/core/)
if(NOT FAULTLINE_SANITIZE)
    add_library(core_plain STATIC ${core_sources})
    target_include_directories(core_plain PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(core_plain PRIVATE faultline_strict)
    set_target_properties(core_plain PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    # An optimising compiler turns loops into calls of strlen, which nobody wrote.
    target_compile_options(core_plain PRIVATE -O0)
    faultline_test_script(purity "core;layering" purity.sh $<TARGET_FILE:core_plain> ${CMAKE_NM})
endif()

# Arbitrary bytes at the two doors that take them, on a core built for it: run for a
# short while by tests/run.sh, for as long as one likes by hand.
if(CMAKE_C_COMPILER_ID STREQUAL "Clang")
    set(fuzz_flags -O1 -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all -g1)
    add_library(core_fuzz STATIC EXCLUDE_FROM_ALL ${core_sources})
    faultline_unity(core_fuzz)
    add_executable(raft_fuzz EXCLUDE_FROM_ALL core/raft/flight.c core/raft/raft_fuzz.c)
    add_executable(wire_fuzz EXCLUDE_FROM_ALL core/wire/equal.c core/wire/messages.c core/wire/wire_fuzz.c)
    foreach(fuzz core_fuzz raft_fuzz wire_fuzz)
        target_include_directories(${fuzz} PRIVATE ${PROJECT_SOURCE_DIR})
        target_compile_options(${fuzz} PRIVATE ${fuzz_flags})
        target_link_libraries(${fuzz} PRIVATE faultline_flags)
        set_target_properties(${fuzz} PROPERTIES INTERPROCEDURAL_OPTIMIZATION OFF)
    endforeach()
    foreach(fuzz raft_fuzz wire_fuzz)
        target_link_libraries(${fuzz} PRIVATE core_fuzz -fsanitize=fuzzer,address,undefined)
    endforeach()
    add_custom_target(fuzz DEPENDS raft_fuzz wire_fuzz)
endif()

include(labels.cmake)
include(selection/selection.cmake)
