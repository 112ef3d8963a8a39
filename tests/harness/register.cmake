# SPDX-License-Identifier: Apache-2.0
# CTest reads this file when it starts, so a new test needs no new configuration. ../README.md states the rule.
cmake_policy(VERSION 4.4)
set(tests_folder ${ROOT}/tests)
file(MAKE_DIRECTORY ${BUILD}/cpu)

# listed(FILE VARIABLE): the lines of a list in this folder, without comments.
macro(listed file variable)
    file(STRINGS ${tests_folder}/harness/${file} ${variable} REGEX "^[a-z]")
endmacro()

listed(deep.txt deep_tests)
list(TRANSFORM deep_tests REPLACE " .*" "")
listed(law_seeds.txt law_seeds)

set(hang_seconds 900)
if("$ENV{FAULTLINE_DEEP}" STREQUAL "1")
    set(hang_seconds 7200)
endif()

# add_one(NAME LABELS COMMAND…)
function(add_one name labels)
    string(REPLACE "/" "." cpu_file "${name}")
    add_test(${name} sh ${tests_folder}/harness/limited.sh ${ARGN})
    # A leak, or a filter that matches nothing, does not fail a Criterion run by itself.
    set(failure_texts "")
    if("unit" IN_LIST labels)
        set(failure_texts "ERROR: LeakSanitizer" "Tested: (.\\[[0-9;]*m)*0 ")
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${labels}" TIMEOUT ${hang_seconds} SKIP_RETURN_CODE 77
        FAIL_REGULAR_EXPRESSION "${failure_texts}" ENVIRONMENT FAULTLINE_CPU_FILE=${BUILD}/cpu/${cpu_file})
endfunction()

# register(NAME LABELS COMMAND…): the test, and one copy for each seed on which it once failed.
function(register name labels)
    if((SANITIZERS AND "unsanitized" IN_LIST labels) OR (NOT SANITIZERS AND "only_sanitized" IN_LIST labels))
        return()
    endif()
    if(name IN_LIST deep_tests)
        list(APPEND labels deep)
    endif()
    add_one(${name} "${labels}" ${ARGN})

    foreach(row IN LISTS law_seeds)
        if(row MATCHES "^${name} +([0-9]+)")
            add_one(${name}@${CMAKE_MATCH_1} "${labels}" env FAULTLINE_LAW_SEED=${CMAKE_MATCH_1} ${ARGN})
        endif()
    endforeach()
endfunction()

# search(VARIABLE GREP-ARGUMENT…): the sorted output lines of grep, run in the folder of the tests.
function(search variable)
    execute_process(COMMAND grep -E ${ARGN} WORKING_DIRECTORY ${tests_folder} OUTPUT_VARIABLE found
        OUTPUT_STRIP_TRAILING_WHITESPACE)
    string(REPLACE "\n" ";" found "${found}")
    list(SORT found)
    set(${variable} "${found}" PARENT_SCOPE)
endfunction()

# --- each suite of Criterion ---

search(suites -ro "--include=test_*.c" "^Test\\([a-z0-9_]+")
list(TRANSFORM suites REPLACE "/[^/]*:Test\\(" "/")
list(REMOVE_DUPLICATES suites)
foreach(name IN LISTS suites)
    cmake_path(GET name PARENT_PATH folder)
    cmake_path(GET name FILENAME suite)
    string(REPLACE "/" "_" program "unit_${folder}")
    register(${folder}:${suite} "criterion;unit" ${BUILD}/tests/${program} --filter ${suite}/*)
endforeach()

# --- each line `test [NAME] [(LABEL, …)]: ARGUMENT…` ---

set(placeholders "ROOT|BUILD|PROGRAM|DATA|CC|CXX|NM|SANITIZERS|LUA_FLAGS|HERE|FILE")
search(lines -r "--include=*.sh" "--include=*.py" "--include=*.lua" "--include=*.c" "--include=*.cpp"
    "^(#|--|/\\*) test( [a-z0-9_]+)?( \\([a-z_, ]+\\))?:")
foreach(line IN LISTS lines)
    string(REGEX REPLACE " \\*/$" "" line "${line}")
    string(REGEX MATCH "^([^:]*)\\.([a-z]+):[^ ]* test ?([a-z0-9_]*) ?\\(?([a-z_, ]*)\\)?:(.*)" line "${line}")
    set(name ${CMAKE_MATCH_1})
    set(language ${CMAKE_MATCH_2})
    set(FILE ${tests_folder}/${name}.${language})
    cmake_path(GET FILE PARENT_PATH HERE)
    if(CMAKE_MATCH_3)
        string(APPEND name :${CMAKE_MATCH_3})
    endif()
    string(REPLACE ", " ";" labels "${CMAKE_MATCH_4}")
    separate_arguments(words UNIX_COMMAND "${CMAKE_MATCH_5}")

    set(command "")
    if(language STREQUAL "sh")
        set(command sh ${FILE})
    elseif(language STREQUAL "py")
        set(command python3 -B ${FILE})
    elseif(NOT language STREQUAL "lua")
        list(APPEND labels unit)
    endif()

    foreach(word IN LISTS words)
        if(word MATCHES "^(${placeholders})(/.*)?$")
            set(word "${${CMAKE_MATCH_1}}${CMAKE_MATCH_2}")
        endif()
        if(word MATCHES "\\*")
            file(GLOB word ${word})
        endif()
        list(APPEND command ${word})
    endforeach()
    register(${name} "${labels}" ${command})
endforeach()

# --- each page of the manual that has an example to run ---

search(pages -rl "--include=*.md" "^ *```(sh|lua|.* (run|from)=)" ${ROOT}/scenarios/manual)
foreach(page IN LISTS pages)
    string(REGEX REPLACE ".*/scenarios/manual/(.*)\\.md$" "\\1" name ${page})
    register(manual:${name} "slow;unsanitized" python3 -B ${tests_folder}/manual/manual.py ${PROGRAM} ${page})
endforeach()
