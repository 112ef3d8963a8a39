# SPDX-License-Identifier: Apache-2.0
# From a finished run to something a person or a CI reads.

faultline_library(reports
    NEEDS faultline::sim
    USES PkgConfig::FAULTLINE_JANSSON PkgConfig::FAULTLINE_SQLITE)

# The pages have their style, their skeleton and their script in files of their own.
set(scripts data spans state axis scene labels activity leases causes timeline pick map panel source moment copy main)
list(TRANSFORM scripts REPLACE ".+" "page/\\0.js")
faultline_embed(faultline_reports report_page_script ${scripts})
faultline_embed(faultline_reports report_page_style page/style.css page/activity.css)
faultline_embed(faultline_reports report_page_body page/body.html)
faultline_embed(faultline_reports report_campaign_style page/campaign.css page/activity.css)
faultline_embed(faultline_reports report_campaign_script page/campaign.js page/copy.js page/readings.js)
faultline_embed(faultline_reports report_activity_style page/activity.css)

target_sources(faultline_reports PRIVATE
    bundle.c
    bundle_files.c
    bundle_match.c
    commands.c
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
    spreadsheet.c
    text.c
    stored_gates.c
    trend.c
    trend_write.c
    version.c
    write_error.c
    xml.c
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
string(STRIP "${build_options}" build_options)
string(REGEX REPLACE "[\"\\\\]" "" build_options "${build_options}")
target_compile_definitions(faultline_reports PRIVATE
    FAULTLINE_VERSION="${PROJECT_VERSION}"
    FAULTLINE_BUILD="${CMAKE_C_COMPILER_ID} ${CMAKE_C_COMPILER_VERSION}"
    FAULTLINE_OPTIONS="${build_options}")
