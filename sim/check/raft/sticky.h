/* Who hears its leader in time votes for nobody else, nor promises to, and neither does a leader
 * that hears a majority, unless leadership is being handed over (§6, thesis §4.2.3): so members
 * that were cut off, or removed, depose nobody. A member counts ticks of its own, so no more is
 * demanded than half of the shortest election timeout. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_STICKY_H
#define SIM_CHECK_RAFT_STICKY_H

#include "core/raft/raft.h"

struct check;
struct check_member;

/* What a member has heard since it began, or stood for election itself. */
struct check_heard {
    uint64_t leader_ns; /* When, from the leader of `term`; 0: not. */
    raft_term term;
    /* The first later term that it moved on to, and when; there it knows of no leader. */
    raft_term next_term;
    uint64_t next_ns;
    uint64_t voted_ns;   /* When it last gave somebody else its vote; 0: not. */
    bool is_settled;     /* It heard that leader when its first seconds were over. */
    raft_term told_term; /* The last later term that it heard of otherwise than by being asked for a vote. */
};

void check_sticky_received(uint64_t now, struct check_member *member, const struct raft_message *message);
/* Is there a leader that it is to keep to, itself perhaps? */
bool check_sticky_is_bound(const struct check *check, uint64_t now, const struct check_member *member);
/* `vote`: RAFT_NONE as it moves on to `term`. */
void check_sticky_voted(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                        raft_id vote);
/* It is about to stand for election in `term`, or to ask whether it could win that. Whoever has just heard a leader,
 * or given its vote, waits for an election timeout first (§5.2). */
void check_sticky_stands(struct check *check, uint64_t now, const struct check_member *member,
                         raft_term term);

#endif
