# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_reports PRIVATE
    draw.c
    figures.c
    figures_origin.c
    omissions.c
    plot.c
    plot_axis.c
    plot_page.c
    plot_units.c
    readings.c
)
