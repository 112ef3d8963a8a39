# SPDX-License-Identifier: Apache-2.0
# Embeds each NAME.lua of the current folder as script_PREFIX_NAME_text, with a terminating zero.
function(faultline_embed_lua prefix)
    foreach(name ${ARGN})
        set(embedded ${CMAKE_CURRENT_BINARY_DIR}/${name}_text.c)
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${name}.lua)
        file(READ ${name}.lua hex HEX)
        string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
        file(CONFIGURE OUTPUT ${embedded} @ONLY CONTENT [=[
extern const unsigned char script_@prefix@_@name@_text[];
const unsigned char script_@prefix@_@name@_text[] = {@bytes@ 0};
]=])
        target_sources(faultline_sim PRIVATE ${embedded})
    endforeach()
endfunction()

target_sources(faultline_sim PRIVATE compose.c deployment.c)
faultline_embed_lua(compose services)
