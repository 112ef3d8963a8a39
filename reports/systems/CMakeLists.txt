# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    columns.c
    html.c
    markdown.c
    rows.c
    sweep_rows.c
    sweeps.c
)
