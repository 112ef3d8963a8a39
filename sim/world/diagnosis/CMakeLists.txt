# SPDX-License-Identifier: Apache-2.0
target_sources(faultline_sim PRIVATE
    calls.c
    disks.c
    faults.c
    journal.c
    keys.c
    leaders.c
    leases.c
    locks.c
    members.c
    questions.c
    quorums.c
    refusals.c
    requests.c
    restores.c
    serving.c
    text.c
)
