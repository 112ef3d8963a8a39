/* `lease` and `lock` against a search of all orders.
 *
 * One lease with one key is granted at time 0. An operation takes effect at the earliest time that its order permits,
 * which is when the lease can end soonest. The expiry may come before any operation. As in
 * etcd, a lease whose time has run out may be denied before its key is deleted, and a new leader may revive it.
 * As with many drivers, the revocation of a lease that has ended may succeed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/reference/play.h"

#include <criterion/criterion.h>

enum { LEASE = 9, OPERATIONS = 7, TTL_S = 5, TTL = TTL_S * 2 * SPANS_MAX };
enum kind { GET, RENEW, REVOKE };

struct lease {
    uint32_t now;
    uint32_t renewed;
    bool is_gone;
};

static bool has_revocations;
static struct schedule schedule;
static enum kind kinds[SPANS_MAX];
static bool is_found[SPANS_MAX]; /* The reply. */

TestSuite(reference_lease, .init = box_open, .fini = box_close);

static void wait_until(struct lease *lease, uint32_t time)
{
    if (lease->now < time) {
        lease->now = time;
    }
}

/* With choice 1, the lease expires first. */
static bool apply(void *state, uint32_t slot, uint32_t choice)
{
    struct lease *lease = state;
    const struct span *span = &schedule.at[slot];
    bool is_denial = kinds[slot] != GET && !is_found[slot];
    if (!lease->is_gone && (choice == 1 || (is_denial && span->outcome == CHECK_TXN_OK))) {
        wait_until(lease, lease->renewed + TTL);
        lease->is_gone = choice == 1;
    }
    wait_until(lease, span->invoked);
    if (span->outcome != CHECK_TXN_OK) {
        lease->is_gone |= kinds[slot] == REVOKE;
        return true;
    }
    bool is_right = is_denial || kinds[slot] == REVOKE || is_found[slot] != lease->is_gone;
    if (kinds[slot] == RENEW && is_found[slot] && lease->renewed < span->invoked) {
        lease->renewed = span->invoked;
    }
    lease->is_gone |= kinds[slot] == REVOKE && is_found[slot];
    return is_right && lease->now <= span->returned;
}

static uint64_t send_request(uint32_t slot)
{
    describe("kind %d, found %d\n", (int)kinds[slot], is_found[slot]);
    if (kinds[slot] == GET) {
        return box_send_op(1, KV_RANGE, "k", "", 0);
    }
    return box_send(1, (struct wire_request){.kind = kinds[slot] == RENEW ? WIRE_LEASE_KEEPALIVE
                                                                          : WIRE_LEASE_REVOKE,
                                             .lease = LEASE});
}

static void acknowledge(uint32_t slot, uint64_t id)
{
    const struct kv_record record = {base_bytes_of("k"), base_bytes_of("v"), 2, 2, 1, LEASE};
    struct wire_response response = {.revision = is_found[slot] && kinds[slot] != REVOKE ? 2 : 3};
    if (kinds[slot] == GET) {
        response.result =
            (struct kv_result){.count = is_found[slot], .record_count = is_found[slot], .records = &record};
    } else if (is_found[slot]) {
        response.ttl_s = TTL_S;
    } else {
        response = (struct wire_response){.status = BASE_LEASE_NOT_FOUND};
    }
    box_reply(id, response);
}

static struct comparison run_lease(bool is_damaged)
{
    struct lease lease = {0};
    schedule = schedule_draw(2 + below(OPERATIONS - 1));
    for (uint32_t slot = 0; slot < schedule.count; slot++) {
        kinds[slot] = has_revocations && below(8) == 0 ? REVOKE : (enum kind)below(REVOKE);
        lease.is_gone |= schedule_effect_time(slot) > lease.renewed + TTL && below(2) == 0;
        is_found[slot] = !lease.is_gone;
        if (schedule.at[slot].has_effect && kinds[slot] == RENEW) {
            lease.renewed = schedule_effect_time(slot);
        }
        lease.is_gone |= schedule.at[slot].has_effect && kinds[slot] == REVOKE;
    }
    is_found[below(schedule.count)] ^= is_damaged;
    box_open();
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .lease = LEASE, .ttl_s = TTL_S}),
              (struct wire_response){.lease = LEASE, .ttl_s = TTL_S});
    box_put("k", "v", LEASE, 2);
    play(&schedule, &(struct player){send_request, acknowledge, NULL});
    const struct sequential_model model = {sizeof lease, 2, apply, NULL};
    return (struct comparison){schedule_has_order(&schedule, &model), play_finish()};
}

Test(reference_lease, lease_with_revocations)
{
    has_revocations = true;
    compare_seeds_incomplete(5000, run_lease, 30);
}

Test(reference_lease, lease)
{
    compare_seeds_incomplete(5000, run_lease, 3);
}

/* A client's belief that it holds one of two locks. */
struct hold {
    uint32_t lock;
    uint32_t from, until;
    int64_t token;
};

static struct comparison run_lock(bool is_damaged)
{
    struct hold holds[OPERATIONS];
    uint32_t free_from[2] = {0};
    for (uint32_t slot = 0; slot < OPERATIONS; slot++) {
        struct hold *hold = &holds[slot];
        *hold = (struct hold){.lock = below(2), .token = 2 * (int64_t)slot + 2};
        hold->from = free_from[hold->lock] + below(3);
        hold->until = free_from[hold->lock] = hold->from + 1 + below(3);
    }
    struct hold *damaged = &holds[below(OPERATIONS)];
    if (is_damaged && below(2) == 0) {
        damaged->from = below(damaged->until);
    } else if (is_damaged) {
        damaged->token = 1 + below(2 * OPERATIONS);
    }
    bool is_valid = true;
    for (const struct hold *early = holds; early < holds + OPERATIONS; early++) {
        for (const struct hold *late = holds; late < holds + OPERATIONS; late++) {
            if (early != late && early->lock == late->lock && early->from <= late->from) {
                is_valid &= early->until <= late->from && early->token < late->token;
            }
        }
    }
    box_open();
    for (uint32_t step = 0; step <= 2 * (free_from[0] + free_from[1]); step++) { /* Releases come first. */
        for (uint32_t slot = 0; slot < OPERATIONS; slot++) {
            struct base_bytes name = base_bytes_of(holds[slot].lock == 0 ? "a" : "b");
            if (step == 2 * holds[slot].until) {
                check_lock_released(box.check, ++box.now, CLIENT + slot, name);
            } else if (step == 2 * holds[slot].from + 1) {
                check_lock_acquired(box.check, ++box.now, CLIENT + slot, name, holds[slot].token);
            }
        }
    }
    return (struct comparison){is_valid, play_finish()};
}

Test(reference_lease, lock)
{
    compare_seeds(3000, run_lock);
}
