# SPDX-License-Identifier: Apache-2.0
faultline_sources(reports
    SOURCES
        github.c
        junit.c
        reason.c
        tap.c
    HEADERS
        github.h
)
