/* Whoever leads and hears a quorum in time leads on, whatever fails meanwhile (thesis §6.2; etcd:
 * checkQuorum): a part of the judge `steady`. A leader counts ticks of its own, so only an answer that
 * came within half of an election timeout counts as one in time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_LEADER_STABILITY_H
#define SIM_CHECK_LIVENESS_LEADER_STABILITY_H

#include "core/raft/raft.h"

struct check;
struct check_member;

/* The last answer that a leader had from somebody in the term that it leads. */
struct check_answered {
    raft_id id;
    uint64_t time_ns;
};

void check_leading_heard(uint64_t now, struct check_member *member, const struct raft_message *message);
/* Who belongs to the cluster has changed: a newcomer has had no time to speak, and counts as one that has. */
void check_leading_joined(uint64_t now, struct check_member *member);
/* Does it lead, and have so many answered since then that it is to lead on? */
bool check_leading_is_backed(const struct check_member *member, uint64_t since_ns);
/* Its role is about to change. */
void check_leading_role(struct check *check, uint64_t now, const struct check_member *member,
                        enum raft_role role, raft_term term);

#endif
