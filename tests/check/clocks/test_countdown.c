/* The countdowns of sim/check/clocks.h, against the simulation's own clocks. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/clocks.h"

#include "sim/world/clock.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>

#define MS UINT64_C(1000000)

enum { MEMBERS = 3, STEPS = 400, ROUNDS = 300, ROUNDING_NS = 10 * STEPS };

/* Each clock's reading at every millisecond. Faults begin and end only at those. */
struct history {
    struct check *check;
    uint64_t local_ns[MEMBERS + 1][STEPS + 1];
};

static uint32_t draw(uint64_t *state, uint32_t count)
{
    *state = *state * 6364136223846793005U + 1442695040888963407U;
    return (uint32_t)(*state >> 33) % count;
}

static struct check *new_check(uint32_t observations, bool is_unfenced)
{
    const struct check_options options = {.members = MEMBERS,
                                          .election_ns = 10 * MS,
                                          .heartbeat_ns = MS,
                                          .observations = observations,
                                          .is_lease_unfenced = is_unfenced};
    struct check *check = check_new();
    check_reset(check, &options);
    return check;
}

/* All faults have ended by the step `true_from`. */
static void draw_history(struct history *history, uint64_t *state, uint32_t true_from)
{
    struct sim_clock clocks[MEMBERS + 1] = {0};
    history->check = new_check(0, false);
    for (uint32_t step = 0; step <= STEPS; step++) {
        uint64_t now = step * MS;
        for (uint32_t member = 1; member <= MEMBERS; member++) {
            struct sim_clock *clock = &clocks[member];
            history->local_ns[member][step] = sim_clock_local(clock, now);

            uint32_t fault = draw(state, 40);
            if (step == true_from) {
                sim_clock_set_drift(clock, now, 0);
                clock->frozen_until_ns = now;
            } else if (step < true_from && fault == 0) {
                sim_clock_set_drift(clock, now, (int64_t)draw(state, 2900000) - 900000);
            } else if (step < true_from && fault == 1) {
                sim_clock_freeze(clock, now, draw(state, 30) * MS);
            } else {
                continue;
            }
            check_clocks_set(history->check, now, member, clock->drift_ppm, clock->frozen_until_ns);
        }
    }
}

static uint64_t advance(const struct history *history, uint32_t member, uint32_t step)
{
    return history->local_ns[member][step + 1] - history->local_ns[member][step];
}

Test(check_clocks, bounds_are_those_of_the_fastest_and_slowest_handover)
{
    uint64_t state = law_seed();
    for (int round = 0; round < ROUNDS; round++) {
        struct history history;
        draw_history(&history, &state, STEPS);
        uint32_t from = draw(&state, STEPS / 2);
        uint32_t to = from + 1 + draw(&state, STEPS / 2);
        uint64_t members = 1 + draw(&state, (1 << MEMBERS) - 1);

        uint64_t most_ns = 0;
        uint64_t least_ns = 0;
        for (uint32_t step = from; step < to; step++) {
            uint64_t most = MS;
            uint64_t least = MS;
            for (uint32_t member = 1; member <= MEMBERS; member++) {
                uint64_t passed = advance(&history, member, step);
                if (members >> (member - 1) & 1) {
                    most = passed > most ? passed : most;
                    least = passed < least ? passed : least;
                }
            }
            most_ns += most;
            least_ns += least;
        }

        /* A little less than has passed is over by then, and a little more is not. */
        struct check_countdown countdown = {.from_ns = from * MS,
                                            .duration_ns = most_ns - ROUNDING_NS,
                                            .members = members};
        cr_assert_leq(check_countdown_earliest_end(history.check, countdown), to * MS, "round %d", round);
        countdown.duration_ns = most_ns + ROUNDING_NS;
        cr_assert_gt(check_countdown_earliest_end(history.check, countdown), to * MS, "round %d", round);
        countdown.duration_ns = least_ns + ROUNDING_NS;
        cr_assert_gt(check_countdown_latest_end(history.check, countdown), to * MS, "round %d", round);
        if (least_ns > ROUNDING_NS) {
            countdown.duration_ns = least_ns - ROUNDING_NS;
            cr_assert_leq(check_countdown_latest_end(history.check, countdown), to * MS, "round %d", round);
        }
        check_free(history.check);
    }
}

Test(check_clocks, a_fault_that_has_ended_leaves_no_margin)
{
    uint64_t state = law_seed();
    for (int round = 0; round < ROUNDS; round++) {
        struct history history;
        uint32_t true_from = draw(&state, STEPS);
        draw_history(&history, &state, true_from);

        uint64_t from_ns = true_from * MS + draw(&state, 2);
        const struct check_countdown countdown = {.from_ns = from_ns,
                                                  .duration_ns = draw(&state, 1000) * MS,
                                                  .members = UINT64_MAX};
        uint64_t end_ns = countdown.from_ns + countdown.duration_ns;
        cr_assert_eq(check_countdown_earliest_end(history.check, countdown), end_ns, "round %d", round);
        cr_assert_eq(check_countdown_latest_end(history.check, countdown), end_ns, "round %d", round);
        check_free(history.check);
    }
}

static uint32_t count_exemptions(const struct check *check)
{
    uint32_t count = 0;
    (void)check_limits(check, &count);
    return count;
}

Test(check_clocks, only_a_margin_that_decides_is_an_exemption)
{
    struct check *check = new_check(0, false);
    const uint64_t lease = CHECK_BIT(LEASE);
    const struct check_countdown fast = {.duration_ns = 100 * MS, .members = 1};
    const struct check_countdown slow = {.duration_ns = 100 * MS, .members = 2};
    check_clocks_set(check, 0, 1, 1000000, 0);
    check_clocks_set(check, 0, 2, -500000, 0);

    cr_assert(check_countdown_must_run(check, lease, CHECK_TIMED_LEASE, fast, 50 * MS - 1));
    cr_assert(!check_countdown_must_run(check, lease, CHECK_TIMED_LEASE, fast, 100 * MS));
    cr_assert(check_countdown_must_run(check, lease, CHECK_TIMED_LEASE, slow, 100 * MS - 1));
    cr_assert(check_countdown_must_be_over(check, lease, CHECK_TIMED_LEASE, fast, 100 * MS + 1));
    cr_assert(!check_countdown_must_be_over(check, lease, CHECK_TIMED_LEASE, slow, 100 * MS));
    cr_assert(check_countdown_must_be_over(check, lease, CHECK_TIMED_LEASE, slow, 200 * MS + 1));
    cr_assert_eq(count_exemptions(check), 0);

    cr_assert(!check_countdown_must_run(check, lease, CHECK_TIMED_LEASE, fast, 50 * MS));
    cr_assert_eq(count_exemptions(check), 1);
    cr_assert(!check_countdown_must_be_over(check, lease, CHECK_TIMED_LEASE, slow, 200 * MS));
    cr_assert_eq(count_exemptions(check), 2);
    check_free(check);
}

Test(check_clocks, only_leaders_count)
{
    struct check *check = new_check(0, false);
    check_clocks_see_role(check, 0, 1, true);
    check_clocks_see_role(check, 10 * MS, 1, false);
    check_clocks_see_role(check, 20 * MS, 2, true);
    check_clocks_see_role(check, 30 * MS, 1, false);

    cr_assert_eq(check_leaders_countdown(check, 10 * MS, MS).members, 3);
    cr_assert_eq(check_leaders_countdown(check, 10 * MS + 1, MS).members, 2);
    check_free(check);
}

Test(check_clocks, a_deposed_leader_counts_only_until_it_steps_down)
{
    struct check *check = new_check(0, false);
    check_clocks_see_role(check, 0, 1, true);
    check_clocks_set(check, 0, 1, 1000000, 0);
    check_clocks_see_role(check, 10 * MS, 1, false);

    struct check_countdown countdown = check_leaders_countdown(check, 0, 100 * MS);
    cr_assert_eq(check_countdown_earliest_end(check, countdown), 90 * MS);
    check_countdown_include(&countdown, 1);
    cr_assert_eq(check_countdown_earliest_end(check, countdown), 50 * MS);
    check_free(check);
}

Test(check_clocks, a_slow_leader_shortens_only_a_lease_that_it_renews_beside_its_successor)
{
    enum { BESIDE, BEFORE_SUCCESSOR, SLOW_LONG_AGO, FENCED, STORIES };
    for (int story = 0; story < STORIES; story++) {
        struct check *check = new_check(0, story != FENCED);
        check_clocks_see_role(check, 0, 1, true);
        check_clocks_set(check, 0, 1, -500000, 0);
        if (story == SLOW_LONG_AGO) {
            check_clocks_set(check, 80 * MS, 1, 0, 0);
        }
        check_clocks_see_role(check, 100 * MS + (story == BEFORE_SUCCESSOR), 2, true);
        check_clocks_see_role(check, 110 * MS, 1, false);

        /* Two election timeouts of 10 ms took 40 ms. */
        uint64_t end_ns = 150 * MS;
        if (story == BESIDE) {
            end_ns -= 20 * MS;
        }
        const struct check_countdown lease = check_lease_countdown(check, 100 * MS, 50 * MS);
        cr_assert(check_countdown_must_run(check, CHECK_BIT(LEASE), CHECK_TIMED_LEASE, lease, end_ns - 1));
        cr_assert(!check_countdown_must_run(check, CHECK_BIT(LEASE), CHECK_TIMED_LEASE, lease, end_ns));
        cr_assert_eq(count_exemptions(check), story == BESIDE, "story %d", story);
        check_free(check);
    }
}

Test(check_clocks, a_server_may_lead_until_it_shows_another_role)
{
    struct check *check = new_check(CHECK_SEES_SERVER, false);
    for (uint32_t member = 1; member <= MEMBERS; member++) {
        check_clocks_see_start(check, member);
    }
    check_clocks_see_role(check, MS, 1, false);
    cr_assert_eq(check_leaders_countdown(check, 2 * MS, MS).members, UINT64_MAX);

    check_clocks_see_role(check, MS, 2, true);
    cr_assert_eq(check_leaders_countdown(check, 2 * MS, MS).members, 6);
    check_free(check);
}

Test(check_clocks, an_unfenced_successor_counts_from_before_the_renewal)
{
    for (int is_unfenced = 0; is_unfenced <= 1; is_unfenced++) {
        struct check *check = new_check(0, is_unfenced);
        check_clocks_see_role(check, 0, 1, true);
        check_clocks_set(check, 0, 1, 1000000, 0);
        check_clocks_set(check, 100 * MS, 1, 0, 0);
        cr_assert_eq(check_countdown_earliest_end(check, check_lease_countdown(check, 100 * MS, 50 * MS)),
                     150 * MS);

        check_clocks_see_role(check, 100 * MS, 2, true);
        cr_assert_eq(check_countdown_earliest_end(check, check_lease_countdown(check, 100 * MS, 50 * MS)),
                     (is_unfenced ? 130 : 150) * MS);
        check_free(check);
    }
}
