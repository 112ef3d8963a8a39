/* Each function reads all leases of the run, so callers ask only about a lease that is late without the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_queue.h"

#include "sim/base/compare.h"
#include "sim/check/client/lease_expiry.h"

#include <stdlib.h>

#define REVOCATION_NS (CHECK_SECOND_NS / 20)
/* Clients know a due time only to this. */
#define SAME_TIME_NS CHECK_SECOND_NS

/* The time by which the lease was seen to have ended, or UINT64_MAX. */
static uint64_t ended_ns(const struct seen_lease *lease)
{
    if (lease->revoked_stamp != 0) {
        return lease->revocation.returned_ns;
    }
    if (lease->gone_ns != 0) {
        return lease->gone_ns;
    }
    return lease->retired_ns != 0 && lease->retired_ns >= lease->refreshed_ns ? lease->retired_ns
                                                                              : UINT64_MAX;
}

static uint64_t due_time_ns(const struct seen_lease *lease, uint64_t restarted_ns)
{
    uint64_t from_ns = lease->refreshed_ns > restarted_ns ? lease->refreshed_ns : restarted_ns;
    return from_ns + lease->promise.ttl_ns;
}

static uint64_t count_undescribed(const struct check_clients *clients)
{
    uint64_t count = clients->unnamed_grant_count + clients->initial_lease_count;
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        count += lease->grant_count > 0 && lease->promise.ttl_ns == 0 && ended_ns(lease) == UINT64_MAX;
    }
    return count;
}

uint64_t check_lease_queue_ns(const struct check_clients *clients, const struct seen_lease *lease,
                              uint64_t due_ns, uint64_t restarted_ns)
{
    uint64_t *times_ns = check_resize(NULL, clients->leases.count + 1, sizeof *times_ns);
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *other = &clients->leases.at[slot];
        uint64_t other_ns = due_time_ns(other, restarted_ns);
        bool may_wait = ended_ns(other) > other_ns && ended_ns(other) > due_ns;
        if (other == lease || other->promise.ttl_ns == 0 || !may_wait || other_ns > due_ns + CHECK_GRACE_NS) {
            continue;
        }
        times_ns[count++] = other_ns > due_ns && other_ns <= due_ns + SAME_TIME_NS ? due_ns : other_ns;
    }
    qsort(times_ns, count, sizeof *times_ns, sim_compare_u64);

    /* Once the server is idle after `due_ns`, it has taken the lease. */
    uint64_t idle_ns = 0;
    for (uint32_t slot = 0; slot < count && (times_ns[slot] <= due_ns || times_ns[slot] <= idle_ns); slot++) {
        idle_ns = (times_ns[slot] > idle_ns ? times_ns[slot] : idle_ns) + REVOCATION_NS;
    }
    free(times_ns);

    uint64_t delay_ns = idle_ns > due_ns ? idle_ns - due_ns : 0;
    return delay_ns + count_undescribed(clients) * REVOCATION_NS;
}

void check_leases_retire(struct check_clients *clients, uint64_t restarted_ns)
{
    uint64_t due_count = count_undescribed(clients);
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        due_count += ended_ns(lease) == UINT64_MAX && due_time_ns(lease, restarted_ns) <= clients->now;
    }

    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        struct seen_lease *lease = &clients->leases.at[slot];
        bool is_abandoned = lease->open_renewals == lease->denied_renewals && !lease->is_shared;
        if (ended_ns(lease) != UINT64_MAX || lease->promise.ttl_ns == 0 || !is_abandoned) {
            continue;
        }

        uint64_t end_ns = due_time_ns(lease, restarted_ns) - lease->promise.ttl_ns +
                          check_lease_lifetime_ns(clients, lease) + due_count * REVOCATION_NS;
        if (clients->now > end_ns) {
            lease->retired_ns = clients->now;
        }
    }
}

bool check_lease_may_be_spread(const struct check_clients *clients, const struct seen_lease *lease,
                               uint64_t by_ns)
{
    if (by_ns <= REVOCATION_NS || by_ns > clients->grant_count * REVOCATION_NS) {
        return by_ns <= REVOCATION_NS;
    }

    uint64_t count = count_undescribed(clients);
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *other = &clients->leases.at[slot];
        count += other->promise.ttl_ns > 0 && ended_ns(other) > lease->grant.sent_ns;
    }
    return by_ns <= count * REVOCATION_NS;
}
