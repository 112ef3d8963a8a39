# SPDX-License-Identifier: Apache-2.0
# From a finished run to something a person or a CI reads.

# The page of a run has its style, its skeleton and its script in files of their own,
# which get into the program as arrays of bytes.
set(report_page_parts ${CMAKE_CURRENT_BINARY_DIR}/page_parts.c)
function(faultline_page_bytes variable)
    set(hex "")
    foreach(part ${ARGN})
        set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page/${part})
        file(READ page/${part} part_hex HEX)
        string(APPEND hex "${part_hex}")
    endforeach()
    string(REGEX REPLACE "(..)" "0x\\1," bytes "${hex}")
    set(${variable} "${bytes}" PARENT_SCOPE)
endfunction()
faultline_page_bytes(page_style style.css activity.css)
faultline_page_bytes(page_body body.html)
faultline_page_bytes(page_script data.js spans.js state.js scene.js activity.js leases.js causes.js timeline.js pick.js map.js panel.js moment.js main.js)
faultline_page_bytes(campaign_style campaign.css activity.css)
faultline_page_bytes(activity_style activity.css)
faultline_page_bytes(campaign_script campaign.js)
file(CONFIGURE OUTPUT ${report_page_parts} @ONLY CONTENT [=[
#include "reports/activity/plot.h"
#include "reports/html/page_text.h"
const unsigned char report_page_style[] = {@page_style@};
const size_t report_page_style_size = sizeof report_page_style;
const unsigned char report_page_body[] = {@page_body@};
const size_t report_page_body_size = sizeof report_page_body;
const unsigned char report_page_script[] = {@page_script@};
const size_t report_page_script_size = sizeof report_page_script;
const unsigned char report_campaign_style[] = {@campaign_style@};
const size_t report_campaign_style_size = sizeof report_campaign_style;
const unsigned char report_campaign_script[] = {@campaign_script@};
const size_t report_campaign_script_size = sizeof report_campaign_script;
const unsigned char report_activity_style[] = {@activity_style@};
const size_t report_activity_style_size = sizeof report_activity_style;
]=])

faultline_library(reports
    SOURCES ${report_page_parts}
    NEEDS faultline::sim
    USES PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_SQLITE)
faultline_sources(reports
    SOURCES
        bundle.c
        bundle_match.c
        explanation.c
        explanation_json.c
        flight.c
        functions.c
        functions_write.c
        json.c
        json_modes.c
        json_values.c
        markdown.c
        origin.c
        regressions.c
        report.c
        run.c
        scripts.c
        steps.c
        text.c
        trend.c
        trend_write.c
        version.c
        write_error.c
        xml.c
    HEADERS
        bundle.h
        flight.h
        markdown.h
        origin.h
        report.h
        run.h
        scripts.h
        text.h
        trend.h
        xml.h
)
add_subdirectory(activity)
add_subdirectory(ci)
add_subdirectory(db)
add_subdirectory(export)
add_subdirectory(html)
add_subdirectory(plot)
add_subdirectory(systems)

# How it is built, for who asks what made a result.
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
set(build_options ${CMAKE_BUILD_TYPE} ${CMAKE_C_FLAGS} ${CMAKE_C_FLAGS_${build_type}})
if(FAULTLINE_SANITIZE)
    list(APPEND build_options -fsanitize=${FAULTLINE_SANITIZE})
elseif(CMAKE_INTERPROCEDURAL_OPTIMIZATION_${build_type})
    list(APPEND build_options -flto)
endif()
string(REGEX REPLACE "[; ]+" " " build_options "${build_options}")
string(REGEX REPLACE "[\"\\\\]" "" build_options "${build_options}")
target_compile_definitions(faultline_reports PRIVATE
    FAULTLINE_VERSION="${PROJECT_VERSION}"
    FAULTLINE_BUILD="${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}"
    FAULTLINE_OPTIONS="${build_options}")
