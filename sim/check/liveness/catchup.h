/* The judge of catching up: a member that can be reached comes to hold what the others
 * have committed, however busily they go on writing (core/member/README.md §2.3). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_CATCHUP_H
#define SIM_CHECK_LIVENESS_CATCHUP_H

#include "core/raft/types.h"

struct check;
struct check_member;

/* Of one member: since when it has been trying, undisturbed. */
struct check_catchup {
    bool is_open;
    uint32_t leader; /* A machine. */
    raft_term term;
    uint64_t since_ns;
    uint64_t work_ns;   /* What it was worth to the one who looks, then. */
    raft_index target;  /* To be applied from the log, */
    uint32_t snapshots; /* which these have moved. */
};

/* What a member has refused last, and how often it has refused something older each time. */
struct check_refusals {
    raft_id to;
    raft_term term;
    raft_index index; /* It lacked this entry, or had another one. */
    uint64_t count;
};

/* Entries do not fit to its log. Its answer helps to find where they do: that takes a message for each term, at
 * most, and not for each entry. */
void check_catchup_refused(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_message *message);
/* A snapshot came in: from there on it must go on by the log. */
void check_catchup_installed(struct check *check, struct check_member *member);

#endif
