/* A streak is a series of failed requests of one kind, through one member or through several, without a success between
 * them. It is a finding once it has lasted for 30 election timeouts, and at least 30 s, in which no fault was in force,
 * all voters ran, and the leader stayed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_STREAK_H
#define SIM_WORLD_ENDING_RULES_STREAK_H

#include "core/base/status.h"
#include "core/raft/types.h"

struct ending_streak {
    uint64_t since_ns;
    raft_term term;
    uint32_t count;
    bool has_succeeded; /* Before the streak. */
};

/* The times from which no fault explains a failure, which may lie in the future. */
struct ending_fault_free {
    uint64_t since_ns;
    uint64_t connected_ns; /* The backoff of connections has ended too. */
};

/* A cluster with a leader, as one client reaches it. */
struct ending_access_path {
    uint32_t leader;
    uint64_t running_voters;
    uint32_t voter_count;
    uint64_t endpoints;
    bool does_each_forward;
};

struct ending_failed_call {
    enum base_status status;
    uint64_t began_ns;
    bool was_client_served;
    bool has_opaque_errors; /* A driver's errors may mean that the request is invalid. */
    uint64_t unit_ns;       /* See recovery.h. */
    uint64_t data_allowance_ns;
};

/* Accounts for a fault that was in force until `to_ns`, and whose backoff lasts until `effect_end_ns`. */
void ending_fault_free_add(struct ending_fault_free *fault_free, uint64_t to_ns, uint64_t effect_end_ns,
                           uint64_t now_ns);
/* Whether all voters run, and the client's endpoints must serve it. */
bool ending_must_serve(struct ending_access_path path);
/* Whether the failure says something about the cluster. The others leave a streak as it is. */
bool ending_streak_counts(struct ending_failed_call call, uint64_t now_ns);
/* Returns true if the streak is a finding. `term` is the leader's, or 0 unless the cluster must serve. */
bool ending_streak_extend(struct ending_streak *streak, struct ending_failed_call call, raft_term term,
                          struct ending_fault_free fault_free, uint64_t now_ns);

#endif
