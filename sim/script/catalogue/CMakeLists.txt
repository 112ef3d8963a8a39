# SPDX-License-Identifier: Apache-2.0
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS matching.lua)
file(READ matching.lua hex HEX)
string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
file(CONFIGURE OUTPUT matching_text.c @ONLY CONTENT [=[
#include "sim/script/catalogue/catalogue.h"
const unsigned char script_catalogue_matching[] = {@bytes@ 0};
]=])
faultline_sources(sim SOURCES bugs.c catalogue.c continuation.c observations.c fields.c reliance.c unmask.c
    ${CMAKE_CURRENT_BINARY_DIR}/matching_text.c)
