# SPDX-License-Identifier: Apache-2.0
faultline_sources(reports
    SOURCES
        draw.c
        figures.c
        figures_origin.c
        plot.c
        plot_axis.c
        plot_page.c
    HEADERS
        draw.h
        figures.h
        figures_origin.h
        plot.h
        plot_axis.h
        plot_page.h
)
