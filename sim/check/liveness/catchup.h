/* `catch-up`: a reachable follower applies what its leader has committed, even under continuous writes
 * (core/member/README.md §2.3). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_CATCHUP_H
#define SIM_CHECK_LIVENESS_CATCHUP_H

#include "core/raft/types.h"

struct check;
struct check_member;

/* One member's current window. */
struct check_catchup {
    bool is_open;
    uint32_t leader; /* Its machine number. */
    raft_term term;
    uint64_t since_ns;
    uint64_t work_ns;   /* check_way.work_ns when the window opened. */
    raft_index target;  /* The index to apply from the log. */
    uint32_t snapshots; /* Installed in this window; each moves the target. */
};

/* A member's run of rejected appends at decreasing indexes. */
struct check_refusals {
    raft_id to;
    raft_term term;
    raft_index index; /* The entry that was missing or conflicting. */
    uint64_t count;
};

/* The member rejected an append. With its hints, the leader needs at most one probe per term to find the
 * common prefix. */
void check_catchup_refused(struct check *check, uint64_t now, struct check_member *member,
                           const struct raft_message *message);
/* The member installed a snapshot, and must continue from the log. */
void check_catchup_installed(struct check *check, struct check_member *member);

#endif
