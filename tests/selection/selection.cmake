# SPDX-License-Identifier: Apache-2.0
# Gives the label `extended` to the tests that places.csv keeps out of the README's command, and each test its cost.
# CTest starts the costly tests first, so that no core waits for one of them at the end.

set(places ${CMAKE_CURRENT_LIST_DIR}/places.csv)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${places})

file(STRINGS ${places} rows)
foreach(row ${rows})
    string(REPLACE "," ";" cells "${row}")
    list(POP_FRONT cells test place sanitized cost)
    if(NOT TEST ${test})
        continue()
    endif()

    set_property(TEST ${test} PROPERTY COST ${cost})
    if(NOT place STREQUAL "quick")
        set_property(TEST ${test} APPEND PROPERTY LABELS extended)
    endif()
endforeach()
