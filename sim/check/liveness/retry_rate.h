/* What a client does by itself, again and again, it does with pauses: it renews a lease every
 * third of its TTL, and tries a watch anew after a while. So does a leader with entries. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_RETRY_RATE_H
#define SIM_CHECK_LIVENESS_RETRY_RATE_H

#include "core/wire/wire.h"
#include "sim/check/table.h"

struct check;
struct check_member;

/* How often a client has asked for one thing since it first did. */
struct check_habit {
    uint64_t since_ns;
    uint64_t count;
    bool is_told; /* The scenario renews it as well: such a call is tried again and again. */
};

struct check_restraint {
    struct check_table table; /* (Client, kind, lease or watch) to slot. */
    struct check_habit *habits;
    uint32_t count;
    uint32_t capacity;
};

/* The last entries that a leader has sent to somebody, and how often one after the other. */
struct check_repetition {
    raft_id to;
    raft_term term;
    raft_index index; /* They are behind this one. */
    uint64_t since_ns;
    uint64_t count;
    uint64_t under_way; /* Messages to it that are not answered yet, */
    uint64_t held_up;   /* and how many of them there were as these went out first. */
};

/* Entries are on their way: the same ones go out again after a heartbeat, not sooner. */
void check_restraint_sent(struct check *check, uint64_t now, struct check_member *member,
                          const struct raft_message *message);
/* `from` has answered one of them. */
void check_restraint_answered(struct check_member *member, raft_id from);
void check_restraint_release(struct check_restraint *restraint);
void check_restraint_reset(struct check_restraint *restraint);
/* The scenario has a client do something. */
void check_restraint_invoke(struct check *check, uint64_t now, uint32_t client,
                            const struct wire_request *request);
/* A member hears a client renew a lease, or create a watch. */
void check_restraint_request(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                             const struct wire_request *request);

#endif
