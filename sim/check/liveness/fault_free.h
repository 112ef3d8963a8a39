/* A cluster at rest: nothing fails, as far as whoever made the world can see. Two judges
 * demand more of it than of any other.
 *
 * `steady`: a leader that hears a quorum in time stays one, and nobody stands for election
 * without a cause (core/raft/README.md §1.3, §1.5). What an operator asks for is a cause.
 *
 * `prompt`: a request is answered within the messages and syncs that it takes, and not with
 * the next heartbeat, and what is committed is applied everywhere a heartbeat later. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_FAULT_FREE_H
#define SIM_CHECK_LIVENESS_FAULT_FREE_H

#include "sim/check/check.h"
#include "sim/check/liveness/pending_requests.h"

struct check_member;

struct check_calm {
    bool is_at_rest;
    struct check_rest rest; /* While it is; */
    uint64_t since_ns;      /* since then. */
    uint64_t moved_ns;      /* The last change of roles, or of the membership. */
    uint64_t crowded_ns; /* When so many waited last that a processor had to take them in turn; 0: never. */
    uint64_t asked_ns;   /* The last time that an operator asked for one; 0 never. */
    uint64_t look_ns;    /* The leader had committed so much then. */
    uint32_t leader;
    raft_index committed;
    struct check_questions questions;
};

void check_calm_release(struct check_calm *calm);
void check_calm_reset(struct check_calm *calm);
/* Has everybody followed one leader, undisturbed, since `from_ns` at the latest, and for as
 * long before as an election takes? */
bool check_calm_since(const struct check *check, uint64_t from_ns);
/* Its role is about to change. */
void check_calm_role(struct check *check, uint64_t now, const struct check_member *member,
                     enum raft_role role, raft_term term);
/* The membership changes. */
void check_calm_moved(struct check *check, uint64_t now);
void check_calm_request(struct check *check, uint64_t now, const struct check_member *member, uint32_t client,
                        const struct wire_request *request);
void check_calm_response(struct check *check, uint64_t now, const struct check_member *member,
                         uint32_t client, const struct wire_response *response);
/* The member begins anew, or `client` (0: anybody) has hung up: nobody waits any more. */
void check_calm_forget(struct check *check, uint32_t member, uint32_t client);

#endif
