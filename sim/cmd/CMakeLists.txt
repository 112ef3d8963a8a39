# SPDX-License-Identifier: Apache-2.0
target_sources(faultline PRIVATE
    added_programs.c
    base_build.c
    bench.c
    bench_compare.c
    bench_growth.c
    bench_scale.c
    bench_description.c
    bench_server.c
    boot_progress.c
    branch.c
    bundle.c
    check.c
    claims_table.c
    cluster_files.c
    commit.c
    completion.c
    completion_values.c
    compose.c
    core.c
    core_checks.c
    coverage.c
    debug.c
    explain.c
    explain_functions.c
    file.c
    file_kind.c
    file_roles.c
    faults.c
    find.c
    five_failures.c
    folder.c
    guesses.c
    help.c
    help_api.c
    help_page.c
    help_search.c
    help_terms.c
    manual_pages.c
    init.c
    init_description.c
    init_examples.c
    init_offers.c
    inspect.c
    job.c
    last.c
    left_out.c
    line.c
    list.c
    main.c
    manual.c
    merging.c
    native.c
    night.c
    pack.c
    packaged_files.c
    plan.c
    prompt/editor.c
    prompt/input.c
    prompt/prompt.c
    prompt/transcript.c
    recorded.c
    replay.c
    report.c
    request.c
    run.c
    run_options.c
    run_reports.c
    server.c
    server_checks.c
    server_divergence.c
    server_get.c
    server_hints.c
    shard.c
    shrink.c
    skeleton.c
    start.c
    summary.c
    sweep_changes.c
    sweep_files.c
    target.c
    trace.c
    dry_run.c
    until_sure.c
    usage.c
    verify.c
    verify_command.c
    wal.c
    workflow.c
)
target_link_libraries(faultline PRIVATE PkgConfig::FAULTLINE_LIBEDIT)

# The build writes the completions, and a program outside the source tree would not find these names then.
set(scenarios ${PROJECT_SOURCE_DIR}/scenarios)
file(GLOB_RECURSE page_paths RELATIVE ${scenarios}/manual CONFIGURE_DEPENDS ${scenarios}/manual/[a-z]*.md)
list(TRANSFORM page_paths REPLACE "\\.md$" "")
list(TRANSFORM page_paths REPLACE ".*/" "" OUTPUT_VARIABLE page_names)
list(APPEND page_names ${page_paths})
file(GLOB driver_names RELATIVE ${scenarios}/servers CONFIGURE_DEPENDS ${scenarios}/servers/*/driver.lua)
list(TRANSFORM driver_names REPLACE "/.*" "")
foreach(names page_names driver_names)
    list(REMOVE_DUPLICATES ${names})
    list(JOIN ${names} " " ${names})
endforeach()
set_property(SOURCE completion_values.c TARGET_DIRECTORY faultline PROPERTY
    COMPILE_DEFINITIONS "CMD_PAGE_NAMES=\"${page_names}\"" "CMD_DRIVER_NAMES=\"${driver_names}\"")
