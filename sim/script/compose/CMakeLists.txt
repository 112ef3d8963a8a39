# SPDX-License-Identifier: Apache-2.0
set(embedded ${CMAKE_CURRENT_BINARY_DIR}/services_text.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS services.lua)
file(READ services.lua hex HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
file(CONFIGURE OUTPUT ${embedded} @ONLY CONTENT [=[
#include "sim/script/compose/compose.h"
const unsigned char script_compose_services_text[] = {@bytes@ 0};
]=])
target_sources(faultline_sim PRIVATE compose.c deployment.c ${embedded})
