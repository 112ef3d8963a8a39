# SPDX-License-Identifier: Apache-2.0
set(modules ${CMAKE_CURRENT_BINARY_DIR}/modules.c)
set(rows "")
foreach(name services faults test)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${name}.lua)
    file(READ ${name}.lua hex HEX)
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
    string(APPEND rows "    {\"=compose/${name}\", (const char *)(const unsigned char[]){${bytes} 0}},\n")
endforeach()
file(CONFIGURE OUTPUT ${modules} @ONLY CONTENT [=[
#include "sim/script/compose/compose.h"
const char *const script_compose_modules[SCRIPT_COMPOSE_MODULE_COUNT][2] = {
@rows@};
]=])
target_sources(faultline_sim PRIVATE compose.c ${modules})
