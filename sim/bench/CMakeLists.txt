# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        activity.c
        checkers.c
        history.c
        judged.c
        raft.c
        recovery.c
        world.c
    HEADERS
        checkers.h
        history.h
        judged.h
        raft.h
        recovery.h
        world.h
)
