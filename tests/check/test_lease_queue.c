/* The queue of due leases, against a server that takes one every 50 ms in a random order. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/check/client/lease_queue.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>

#define MS UINT64_C(1000000)
#define SECOND (1000 * MS)
#define DUE_NS (1000 * SECOND)

enum { LEASES = 200, CASES = 200 };

static struct seen_lease leases[LEASES];
static struct check_clients clients;

/* The first lease is the one under test. */
static void begin(void)
{
    clients.leases.at = leases;
    clients.leases.count = 0;
    clients.grant_count = LEASES;
}

static struct seen_lease *add(uint64_t due_ns)
{
    struct seen_lease *lease = &leases[clients.leases.count++];
    *lease = (struct seen_lease){.grant_count = 1,
                                 .refreshed_ns = due_ns - 2 * SECOND,
                                 .promise.ttl_ns = 2 * SECOND};
    return lease;
}

static uint64_t due_of(const struct seen_lease *lease)
{
    return lease->refreshed_ns + lease->promise.ttl_ns;
}

/* When that server begins with the first lease. */
static uint64_t serve(struct sim_random *random)
{
    bool is_taken[LEASES] = {false};
    for (uint64_t now_ns = DUE_NS - 20 * SECOND;;) {
        uint32_t due[LEASES];
        uint32_t count = 0;
        uint64_t next_ns = UINT64_MAX;
        for (uint32_t slot = 0; slot < LEASES; slot++) {
            if (!is_taken[slot] && due_of(&leases[slot]) <= now_ns) {
                due[count++] = slot;
            } else if (!is_taken[slot] && due_of(&leases[slot]) < next_ns) {
                next_ns = due_of(&leases[slot]);
            }
        }
        if (count == 0) {
            now_ns = next_ns;
            continue;
        }

        uint32_t slot = due[sim_random_below(random, count)];
        if (slot == 0) {
            return now_ns;
        }
        is_taken[slot] = true;
        now_ns += 50 * MS;
    }
}

Test(check_lease_queue, a_server_that_is_never_idle_is_never_late)
{
    struct sim_random random;
    sim_random_init(&random, law_seed(), 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < CASES; round++) {
        uint64_t span_ns = 1 + sim_random_below(&random, 20 * SECOND);
        begin();
        (void)add(DUE_NS);
        while (clients.leases.count < LEASES) {
            (void)add(DUE_NS - span_ns / 2 + sim_random_below(&random, span_ns));
        }

        uint64_t allowed_ns = check_lease_queue_ns(&clients, leases, DUE_NS, 0);
        cr_assert_leq(serve(&random), DUE_NS + allowed_ns, "round %d", round);
        cr_assert_leq(allowed_ns, LEASES * 50 * MS);
    }
}

Test(check_lease_queue, only_leases_that_may_be_waiting_count)
{
    enum { TOGETHER, RESTARTED, REVOKED_LATER, REVOKED, SEEN_GONE, RETIRED, LONG_BEFORE, LATER, STORIES };
    for (int story = 0; story < STORIES; story++) {
        begin();
        (void)add(DUE_NS);
        while (clients.leases.count <= 100) {
            bool is_old = story == RESTARTED || story == RETIRED || story == LONG_BEFORE;
            struct seen_lease *lease =
                add(is_old ? DUE_NS - 5 * SECOND : DUE_NS + (story == LATER) * 2 * SECOND);
            lease->revoked_stamp = story == REVOKED || story == REVOKED_LATER;
            lease->revocation.returned_ns = DUE_NS + (story == REVOKED_LATER);
            lease->gone_ns = story == SEEN_GONE ? DUE_NS : 0;
            lease->retired_ns = story == RETIRED ? DUE_NS - 3 * SECOND : 0;
        }

        uint64_t restarted_ns = story == RESTARTED || story == RETIRED ? DUE_NS - 2 * SECOND : 0;
        uint64_t expected_ns = story <= REVOKED_LATER ? 5 * SECOND : 0;
        cr_assert_eq(check_lease_queue_ns(&clients, leases, DUE_NS, restarted_ns), expected_ns, "story %d",
                     story);
    }
}
