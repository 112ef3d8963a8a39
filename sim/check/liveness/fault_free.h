/* Timing heuristics for fault-free periods, which sim/world/health/fault_free.c detects.
 *
 * `steady`: no leader steps down and no member campaigns, unless an administrative request causes it
 * (core/raft/README.md §1.3, §1.5).
 *
 * `prompt`: a reply waits only for its messages, its syncs and other requests, never for the next heartbeat,
 * and all members apply a committed entry within a heartbeat. The wait for other requests is bounded by a
 * single queue that serves each in the worst-case time that the configuration allows. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LIVENESS_FAULT_FREE_H
#define SIM_CHECK_LIVENESS_FAULT_FREE_H

#include "sim/check/check.h"
#include "sim/check/liveness/pending_requests.h"

struct check_member;

struct check_calm {
    bool is_at_rest;
    struct check_rest rest; /* The bounds of the current period. */
    uint64_t since_ns;      /* Its start. */
    uint64_t moved_ns;      /* The last change of a role or of the membership. */
    uint64_t work_ns;       /* The service time of all requests so far. */
    uint64_t drained_ns;    /* When the queue will be empty. */
    uint64_t overloaded_ns; /* The same, as of the last overload. */
    uint64_t asked_ns;      /* The last administrative request; 0 if none. */
    uint64_t look_ns;       /* When `leader` and `committed` were sampled. */
    uint32_t leader;
    raft_index committed;
    uint64_t work_done_ns;
    struct check_questions questions;
    struct check_questions overtaken; /* Requests that were pending when their member installed a snapshot. */
    struct check_questions renewals;  /* See renewal_streams.c. */
};

void check_calm_release(struct check_calm *calm);
void check_calm_reset(struct check_calm *calm);
/* Whether the cluster has been fault-free, with one leader, since an election's duration before `from_ns`. */
bool check_calm_since(const struct check *check, uint64_t from_ns);
/* Whether, in addition, latency has had a fixed bound since then. */
bool check_calm_is_prompt(const struct check *check, uint64_t from_ns);
/* Queues the work of `count` requests. */
void check_calm_add_work(struct check *check, uint64_t now, uint64_t count);
/* Call before the member's role changes. */
void check_calm_role(struct check *check, uint64_t now, const struct check_member *member,
                     enum raft_role role, raft_term term);
/* The membership changes. */
void check_calm_moved(struct check *check, uint64_t now);
void check_calm_request(struct check *check, uint64_t now, const struct check_member *member, uint32_t client,
                        const struct wire_request *request);
void check_calm_response(struct check *check, uint64_t now, const struct check_member *member,
                         uint32_t client, const struct wire_response *response);
/* Drops the pending requests of `client` (0: all clients) after a restart or disconnection. */
void check_calm_forget(struct check *check, uint32_t member, uint32_t client);

#endif
