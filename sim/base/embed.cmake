# SPDX-License-Identifier: Apache-2.0
# Turns files into C arrays. A terminating zero follows the bytes, and is not counted in their size.
#
# For a file that the build makes, run this as a script: cmake -D NAME=… -D INPUT=… -D OUTPUT=… -P embed.cmake

# faultline_c_bytes(variable file…): sets `variable` to an initialiser with the files' bytes, one after the
# other, and `variable_size` to their number.
function(faultline_c_bytes variable)
    set(hex "")
    foreach(path ${ARGN})
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
        file(READ ${path} part HEX)
        string(APPEND hex "${part}")
    endforeach()
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
    string(LENGTH "${hex}" digits)
    math(EXPR size "${digits} / 2")
    set(${variable} "{${bytes}0}" PARENT_SCOPE)
    set(${variable}_size ${size} PARENT_SCOPE)
endfunction()

function(faultline_c_array variable name)
    faultline_c_bytes(bytes ${ARGN})
    set(${variable} "#include <stddef.h>
const unsigned char ${name}[] = ${bytes};
const size_t ${name}_size = ${bytes_size};
" PARENT_SCOPE)
endfunction()

# faultline_embed(target name file…): gives the target `const unsigned char name[]` and `const size_t name_size`.
function(faultline_embed target name)
    faultline_c_array(source ${name} ${ARGN})
    file(CONFIGURE OUTPUT ${name}.c @ONLY CONTENT "@source@")
    target_sources(${target} PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/${name}.c)
endfunction()

if(CMAKE_SCRIPT_MODE_FILE)
    faultline_c_array(source ${NAME} ${INPUT})
    file(WRITE ${OUTPUT} "${source}")
endif()
