/* Part of `steady`: a leader in contact with a quorum does not step down, even during faults (thesis §6.2;
 * etcd: checkQuorum). Leaders count time in their own ticks, so only responses within half an election
 * timeout count. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_LEADER_STABILITY_H
#define SIM_CHECK_LIVENESS_LEADER_STABILITY_H

#include "core/raft/raft.h"

struct check;
struct check_member;

/* A follower's last response in the leader's current term. */
struct check_answered {
    raft_id id;
    uint64_t time_ns;
};

void check_leading_heard(uint64_t now, struct check_member *member, const struct raft_message *message);
/* The membership changed. New members have had no time to respond, so they count as active. */
void check_leading_joined(uint64_t now, struct check_member *member);
/* Whether the member is leader and a quorum has responded since `since_ns`. */
bool check_leading_is_backed(const struct check_member *member, uint64_t since_ns);
/* Call before the member's role changes. */
void check_leading_role(struct check *check, uint64_t now, const struct check_member *member,
                        enum raft_role role, raft_term term);

#endif
