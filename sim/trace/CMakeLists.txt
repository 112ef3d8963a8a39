# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        call_text.c
        details.c
        trail.c
        diff.c
        event_text.c
        read.c
        record.c
        write.c
    HEADERS
        call_text.h
        event_text.h
        format.h
        record.h
        trace.h
)
