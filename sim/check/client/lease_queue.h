/* How long other leases can keep a due one waiting.
 *
 * A server limits its rate of expiries, so leases that are due together form a queue. The model is a server that needs
 * 50 ms for each; etcd's lessor needs 1 ms. It takes the leases in any order, but is never idle while one is due. A lease is
 * in no queue before its TTL has run out, or after it was seen to end. A lease that no reply has described may be in any. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_LEASE_QUEUE_H
#define SIM_CHECK_CLIENT_LEASE_QUEUE_H

#include "sim/check/client/leases.h"

/* The delay of `lease`, if it is due at `due_ns`. The TTLs of all leases have started again at `restarted_ns`. */
uint64_t check_lease_queue_ns(const struct check_clients *clients, const struct seen_lease *lease,
                              uint64_t due_ns, uint64_t restarted_ns);
/* Takes the leases out of later queues that must have expired in the calm period since `restarted_ns`. Otherwise the next
 * election would start their TTLs again. */
void check_leases_retire(struct check_clients *clients, uint64_t restarted_ns);
/* Whether a new leader may have extended `lease` by so much, to spread out the expiries of the leases that it found. */
bool check_lease_may_be_spread(const struct check_clients *clients, const struct seen_lease *lease,
                               uint64_t by_ns);

#endif
