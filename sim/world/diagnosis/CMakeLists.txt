# SPDX-License-Identifier: Apache-2.0
faultline_sources(sim
    SOURCES
        calls.c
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
        text.c
)
