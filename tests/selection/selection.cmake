# SPDX-License-Identifier: Apache-2.0
# Gives the label `extended` to the tests that places.csv keeps out of the README's command.

set(places ${CMAKE_CURRENT_LIST_DIR}/places.csv)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${places})

file(STRINGS ${places} extended_tests REGEX "^[^,]*,(ci|sampled),")
list(TRANSFORM extended_tests REPLACE ",.*" "")
foreach(test ${extended_tests})
    if(TEST ${test})
        set_property(TEST ${test} APPEND PROPERTY LABELS extended)
    endif()
endforeach()
