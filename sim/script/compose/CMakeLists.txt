# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE compose.c deployment.c pods.c)
foreach(name services controller kubelet findings pods)
    set(embedded ${CMAKE_CURRENT_BINARY_DIR}/${name}_text.c)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${name}.lua)
    file(READ ${name}.lua hex HEX)
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
    file(CONFIGURE OUTPUT ${embedded} @ONLY CONTENT [=[
extern const unsigned char script_compose_@name@_text[];
const unsigned char script_compose_@name@_text[] = {@bytes@ 0};
]=])
    target_sources(faultline_sim PRIVATE ${embedded})
endforeach()
