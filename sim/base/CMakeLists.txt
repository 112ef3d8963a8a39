# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        affinity.c
        dist.c
        memory.c
        nearest.c
        pcg.cpp
        random.c
    HEADERS
        affinity.h
        dist.h
        dist_table.h
        memory.h
        nearest.h
        pcg.h
        random.h
)
