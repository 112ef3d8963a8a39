/* The latest end of a lease, as clients can tell. Its time counts from the last renewal, election or fault that hindered
 * the cluster. After a fault, it counts from the first reply which shows that the cluster serves again, because a
 * restart or a retransmission may take any time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_LEASE_EXPIRY_H
#define SIM_CHECK_CLIENT_LEASE_EXPIRY_H

#include "sim/check/client/leases.h"

/* A run waits at its end for a lease whose TTL ends this soon, unless an election could extend it for longer than
 * CHECK_AWAITED_TTL_NS. */
#define CHECK_AWAITED_NS (30 * CHECK_SECOND_NS)
#define CHECK_AWAITED_TTL_NS (120 * CHECK_SECOND_NS)

enum seen_calm_state {
    SEEN_CALM,
    SEEN_HINDERED, /* A fault is in force. */
    SEEN_UNSERVED  /* It has ended, but no reply has followed. */
};

/* The period in which nothing has kept the cluster from counting a duration. */
struct seen_calm {
    enum seen_calm_state state;
    uint64_t from_ns; /* If it is SEEN_CALM. */
    enum { SEEN_AFTER_START, SEEN_AFTER_ELECTION, SEEN_AFTER_FAULT } origin;
    struct check_disturbance fault;
};

/* A linearizable request has succeeded. */
void check_see_service(struct check_clients *clients, const struct seen_request *request);
/* Call it for each request that a client sends. */
void check_see_transfer(struct check_clients *clients, const struct seen_request *request);
/* The calm period that has begun at `start_ns` or later. `cluster` may be NULL. */
struct seen_calm check_undisturbed_since(const struct check_clients *clients,
                                         const struct seen_cluster *cluster, uint64_t start_ns,
                                         struct check_disturbance_query query);
/* Whether even a member that may lag had what was acknowledged at `written_ns`, when this read was sent. */
bool check_read_has_caught_up(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_request *read, uint64_t written_ns);

/* The longest TTL that a member may have given it. */
uint64_t check_lease_longest_ttl_ns(const struct check_clients *clients, const struct seen_lease *lease);
/* That TTL, an election timeout and the grace period. */
uint64_t check_lease_lifetime_ns(const struct check_clients *clients, const struct seen_lease *lease);
/* In true time, if the calm period that began at `from_ns` goes on. Once that time has come, other leases that are due may
 * move it (lease_queue.h). */
uint64_t check_lease_latest_end(const struct check_clients *clients, const struct seen_lease *lease,
                                uint64_t from_ns);
bool check_lease_is_awaited(const struct check_clients *clients, const struct seen_lease *lease,
                            uint64_t since_ns);

/* The reply to `request` shows that the lease, or one of its keys, still exists. If `may_lag`, its member answered from
 * its own state. */
void check_lease_not_late(struct check_clients *clients, const struct seen_cluster *cluster,
                          const struct seen_request *request, const struct seen_lease *lease, bool may_lag);

#endif
