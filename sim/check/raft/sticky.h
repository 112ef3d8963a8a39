/* Leader stickiness (Raft §6, thesis §4.2.3): a follower in contact with its leader, or a leader in
 * contact with a quorum, grants no vote or pre-vote except in a leadership transfer. Members count time in
 * their own ticks, so "in contact" means within half the shortest election timeout. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_STICKY_H
#define SIM_CHECK_RAFT_STICKY_H

#include "core/raft/raft.h"

struct check;
struct check_member;

/* A member's contact with leaders since it started or last campaigned. */
struct check_heard {
    uint64_t leader_ns; /* The last message from the leader of `term`; 0 if none. */
    raft_term term;
    /* The first later term that it entered, and when. It knows no leader of that term. */
    raft_term next_term;
    uint64_t next_ns;
    uint64_t voted_ns;   /* Its last vote for another member; 0 if none. */
    bool is_settled;     /* That message came after its shortened first timeout. */
    raft_term told_term; /* The last higher term seen outside a vote request. */
};

void check_sticky_received(uint64_t now, struct check_member *member, const struct raft_message *message);
/* Whether the member must reject votes because it has, or is, an active leader. */
bool check_sticky_is_bound(const struct check *check, uint64_t now, const struct check_member *member);
/* `vote` is RAFT_NONE when the member merely enters `term`. */
void check_sticky_voted(struct check *check, uint64_t now, struct check_member *member, raft_term term,
                        raft_id vote);
/* The member is about to request votes or pre-votes for `term`. It must first have waited an election
 * timeout since the last heartbeat or vote (Raft §5.2). */
void check_sticky_stands(struct check *check, uint64_t now, const struct check_member *member,
                         raft_term term);

#endif
