# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    db.c
    db_bugs.c
    db_checkers.c
    db_conflicts.c
    db_costs.c
    db_coverage.c
    db_diagnosis.c
    db_earlier.c
    db_figures.c
    db_file.c
    db_functions.c
    db_gaps.c
    db_gates.c
    db_load.c
    db_lock.c
    db_merge.c
    db_origin.c
    db_read.c
    db_request.c
    db_retries.c
    db_scenario.c
    db_settings.c
    db_used_files.c
    db_views.c
)
