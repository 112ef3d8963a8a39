/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

TestSuite(verdicts_allowances, .init = box_open, .fini = box_close);

static void grant(int64_t lease, int64_t ttl_s)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = ttl_s}),
              (struct wire_response){.lease = lease, .ttl_s = ttl_s});
}

static void deny(int64_t lease)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_KEEPALIVE, .lease = lease}),
              (struct wire_response){.status = BASE_LEASE_NOT_FOUND});
}

Test(verdicts_allowances, a_prefix_excuses_only_its_own_keys)
{
    for (int64_t step = 0; step <= 1; step++) { /* Without and with revisions. */
        box_open();
        box_put("app/a", "1", 0, 2 * step);
        box_put("app0", "1", 0, 3 * step);
        check_unobserved_prefix(box.check, box.now, base_bytes_of("app/"));
        box_get(1, "app/a", "other", 0, 9 * step, 9 * step);
        box_get(1, "app/new", "other", 0, 8 * step, 9 * step);
        box_expect_silence();
        box_get(1, "app0", NULL, 0, 0, 9 * step);
        check_end(box.check, box.now);
        cr_assert_not_null(check_first(box.check));
    }
}

Test(verdicts_allowances, a_lease_excuses_only_itself_and_is_reported)
{
    grant(7, 60);
    grant(8, 60);
    check_unobserved_lease(box.check, box.now, 7);
    deny(7);
    box_expect_silence();
    uint32_t count = 0;
    const struct check_limit *limits = check_limits(box.check, &count);
    cr_assert(count == 1 && limits[0].checkers == CHECK_BIT(LEASE));
    deny(8);
    box_expect(CHECK_LEASE, "lease ended early");
}

Test(verdicts_allowances, a_stale_store_has_time_to_show_a_leased_key)
{
    for (int seconds = 1; seconds <= 31; seconds += 30) {
        box_open_with((struct check_options){.guarantees = CHECK_BIT(LEASE)});
        grant(7, 600);
        box_put("a", "1", 7, 0);
        (void)box_final_round();
        box.now += (uint64_t)seconds * SECOND;
        box_get(1, "a", NULL, 0, 0, 0);
        cr_assert_eq(check_first(box.check) != NULL, seconds > 30);
        cr_assert_eq(box_final_round(), seconds < 30);
    }
}

Test(verdicts_allowances, a_refused_final_read_is_no_evidence)
{
    box_put("a", "1", 0, 2);
    cr_assert(box_final_round());
    box_reply(box.request_count, (struct wire_response){.status = BASE_INVALID});
    cr_assert(box_final_round());
    box.now += 300 * SECOND;
    cr_assert_not(box_final_round());
    cr_assert_not_null(check_inconclusive(box.check));
}

Test(verdicts_allowances, a_blinded_checker_is_listed_only_if_it_saw_something)
{
    check_blind(box.check, CHECK_BIT(VOTE) | CHECK_BIT(ASSERTION), "encrypted");
    struct check_plan plan = check_plan_of(box.check);
    cr_assert((plan.unsupported & CHECK_BIT(VOTE)) && !(plan.running & CHECK_BIT(VOTE)));
    cr_assert(plan.running & CHECK_BIT(ASSERTION));
}

Test(verdicts_allowances, long_values_show_their_first_difference)
{
    box_put("a", "xxxxxxxxxxxxxxxxxxxxAx", 0, 2);
    box_get(2, "a", "xxxxxxxxxxxxxxxxxxxxBx", 0, 2, 2);
    box_expect(CHECK_HISTORY, "first differ at byte 20: \"Bx\" and \"Ax\"");
}
