# SPDX-License-Identifier: Apache-2.0
target_sources(faultline PRIVATE
    activity.c
    checkers.c
    history.c
    judged.c
    raft.c
    recovery.c
    world.c
)
