# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        host.c
        identity.c
        shrink.c
    HEADERS
        pins.h
        reduce.h
        schedule.h
        setup.h
        shrink.h
        trial.h
)
