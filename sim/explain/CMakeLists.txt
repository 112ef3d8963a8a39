# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        branches.c
        explain.c
        necessity.c
        probability.c
        sample.c
)
