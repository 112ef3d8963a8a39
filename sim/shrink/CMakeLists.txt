# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        family.c
        pins.c
        reduce.c
        schedule.c
        setup.c
        shrink.c
        trial.c
    HEADERS
        pins.h
        reduce.h
        schedule.h
        setup.h
        shrink.h
        trial.h
)
