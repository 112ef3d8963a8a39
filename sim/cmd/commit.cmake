# SPDX-License-Identifier: Apache-2.0
# cmake -D SOURCE=… -D PROGRAM=… -D OBJCOPY=… -D FILE=… [-D IF_CHANGED=ON] -P commit.cmake: record in
# the program its source commit and whether the tree was modified. FILE holds the last recorded text.
# Outside git, only a git archive knows its commit.
#
# The program also gets the changes themselves, for bundles: a heading, then a line "KIND SHA256 PATH" for each row of
# reports/db/db_used_files.h, and after the line of the patch its text.
cmake_minimum_required(VERSION 4.4)
set(changes_size 131072) # REPORT_CHANGES_SIZE
set(rows "changes of this build\n")

function(add_rows kind)
    foreach(path ${ARGN})
        set(hash deleted)
        if(EXISTS ${SOURCE}/${path})
            file(SHA256 ${SOURCE}/${path} hash)
        endif()
        string(APPEND rows "${kind} ${hash} ${path}\n")
    endforeach()
    set(rows "${rows}" PARENT_SCOPE)
endfunction()

macro(git variable)
    execute_process(COMMAND git -C ${SOURCE} -c core.quotePath=false ${ARGN} OUTPUT_VARIABLE ${variable} ERROR_QUIET)
endmacro()

# Nobody else has a clone's own commits, so they count as changes too.
function(add_changes commit)
    git(base merge-base HEAD origin/HEAD)
    string(STRIP "${base}" base)
    if(base STREQUAL "")
        set(base ${commit})
    endif()

    set(code -- CMakeLists.txt core sim reports :!*.md)
    set(diff diff --no-color --no-ext-diff --no-renames --src-prefix=a/ --dst-prefix=b/)
    git(patch ${diff} ${base} ${code})
    git(edited ${diff} --name-only ${base} ${code})
    git(new ls-files --others --exclude-standard ${code})
    string(REPLACE "\n" ";" edited "${edited}")
    string(REPLACE "\n" ";" new "${new}")
    list(FILTER new INCLUDE REGEX "\\.(c|h|def|lua|cmake)$|CMakeLists.txt$")
    foreach(path ${new})
        git(addition ${diff} --no-index /dev/null ${path})
        string(APPEND patch "${addition}")
    endforeach()
    add_rows(changed ${edited} ${new})

    string(SHA256 hash "${patch}")
    set(whole "${rows}patch ${hash} faultline-${base}.patch\n${patch}")
    string(LENGTH "${whole}" size)
    if(NOT patch STREQUAL "" AND size LESS changes_size)
        set(rows "${whole}")
    endif()
    set(rows "${rows}" PARENT_SCOPE)
endfunction()

set(text "unknown")
execute_process(COMMAND git -C ${SOURCE} rev-parse --show-toplevel HEAD
    OUTPUT_VARIABLE output ERROR_QUIET RESULT_VARIABLE status OUTPUT_STRIP_TRAILING_WHITESPACE)
file(REAL_PATH ${SOURCE} source)
file(STRINGS ${SOURCE}/sim/cmd/archived archived)
if(status EQUAL 0 AND output MATCHES "^(.*)\n([0-9a-f]+)$" AND CMAKE_MATCH_1 STREQUAL source)
    set(commit ${CMAKE_MATCH_2})
    execute_process(COMMAND git -C ${SOURCE} status --porcelain --untracked-files=no
        OUTPUT_VARIABLE changes ERROR_QUIET)
    if(changes STREQUAL "")
        set(text "${commit} clean")
    else()
        set(text "${commit} changed")
    endif()
    add_changes(${commit})
else()
    if(archived MATCHES "^[0-9a-f]+$")
        set(text "${archived} archive")
    endif()
    file(GLOB_RECURSE core RELATIVE ${SOURCE} ${SOURCE}/core/*.[ch])
    add_rows(core ${core})
endif()
string(LENGTH "${text}" size)
if(size GREATER 79)
    set(text "unknown")
    set(size 7)
endif()
# Pad to the size of the section, with at least one terminating byte.
math(EXPR rest "80 - ${size}")
string(REPEAT "\n" ${rest} filling)
set(text "${text}${filling}")
string(REPEAT "\n" ${changes_size} filling)
string(SUBSTRING "${rows}${filling}" 0 ${changes_size} rows)

set(before "")
set(rows_before "")
if(IF_CHANGED AND EXISTS ${FILE} AND EXISTS ${FILE}.changes)
    file(READ ${FILE} before)
    file(READ ${FILE}.changes rows_before)
endif()
if(NOT before STREQUAL text OR NOT rows_before STREQUAL rows)
    file(WRITE ${FILE} "${text}")
    file(WRITE ${FILE}.changes "${rows}")
    # Write a copy and rename it, because the program may be running.
    execute_process(COMMAND ${OBJCOPY} --update-section .faultline_commit=${FILE}
        --update-section .faultline_changes=${FILE}.changes ${PROGRAM} ${PROGRAM}.new
        COMMAND_ERROR_IS_FATAL ANY)
    file(RENAME ${PROGRAM}.new ${PROGRAM})
endif()
