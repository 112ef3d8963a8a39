/* `restraint`: clients limit the rate of keepalives and watch retries, and leaders limit the rate of
 * retransmissions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_RETRY_RATE_H
#define SIM_CHECK_LIVENESS_RETRY_RATE_H

#include "core/wire/wire.h"
#include "sim/check/table.h"

struct check;
struct check_member;

/* Counts one client's requests for one lease or watch. */
struct check_habit {
    uint64_t since_ns;
    uint64_t count;
    bool is_told; /* The scenario also renews it, and its calls retry at their own rate. */
};

struct check_restraint {
    struct check_table table; /* (Client, kind, lease or watch) to slot. */
    struct check_habit *habits;
    uint32_t count;
    uint32_t capacity;
};

/* A leader's consecutive transmissions of the same entries to one follower. */
struct check_repetition {
    raft_id to;
    raft_term term;
    raft_index index; /* The entries follow this index. */
    uint64_t since_ns;
    uint64_t count;
    uint64_t under_way; /* Messages to the follower that are in flight. */
    uint64_t held_up;   /* Those in flight at the first transmission. */
};

/* The leader sent an append. */
void check_restraint_sent(struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_message *message);
/* The leader received an append response from `from`. */
void check_restraint_answered(struct check_member *member, raft_id from);
void check_restraint_release(struct check_restraint *restraint);
void check_restraint_reset(struct check_restraint *restraint);
/* The scenario made a call through this client. */
void check_restraint_invoke(struct check *check, uint64_t now, uint32_t client,
                            const struct wire_request *request);
/* A member received a keepalive or a watch creation. */
void check_restraint_request(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                             const struct wire_request *request);

#endif
