# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    activity.c
    checkers.c
    history.c
    judged.c
    raft.c
    recovery.c
    world.c
)
