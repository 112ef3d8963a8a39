# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    anomaly.c
    diagram.c
    divergence.c
    fault_marks.c
    html.c
    html_claims.c
    html_documentation.c
    html_experiments.c
    html_failure.c
    html_limits.c
    html_locks.c
    html_model.c
    html_modes.c
    html_origin.c
    html_pictures.c
    html_runs.c
    html_scenario.c
    html_steps.c
    page.c
    page_source.c
    svg.c
)
