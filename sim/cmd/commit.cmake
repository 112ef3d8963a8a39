# SPDX-License-Identifier: Apache-2.0
# cmake -D SOURCE=… -D PROGRAM=… -D OBJCOPY=… -D FILE=… [-D IF_CHANGED=ON] -P commit.cmake: record in
# the program its source commit and whether the tree was modified. FILE holds the last recorded text.
# Outside git, only a git archive knows its commit.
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
elseif(archived MATCHES "^[0-9a-f]+$")
    set(text "${archived} archive")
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

set(before "")
if(IF_CHANGED AND EXISTS ${FILE})
    file(READ ${FILE} before)
endif()
if(NOT before STREQUAL text)
    file(WRITE ${FILE} "${text}")
    # Write a copy and rename it, because the program may be running.
    execute_process(COMMAND ${OBJCOPY} --update-section .faultline_commit=${FILE} ${PROGRAM} ${PROGRAM}.new
        COMMAND_ERROR_IS_FATAL ANY)
    file(RENAME ${PROGRAM}.new ${PROGRAM})
endif()
