/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/verdict.h"

#include <criterion/criterion.h>

enum { STATE_BITS = 2, STATE_MASK = 3 };

/* Reports the state, and then each better one, which must not replace it. */
static void report(struct check *check, enum check_fact fact, enum check_fact_state state)
{
    if (state >= CHECK_FACT_MISSING) {
        check_fact_missing(check, fact, "it is missing");
    }
    if (state >= CHECK_FACT_WAIVED) {
        check_fact_waived(check, fact, "it is waived");
    }
    if (state >= CHECK_FACT_SHOWN) {
        check_fact_shown(check, fact);
    }
}

Test(verdicts_facts, a_run_holds_only_if_each_fact_is_shown_or_waived)
{
    struct check *check = check_new();
    for (unsigned states = 0; states < 1U << (STATE_BITS * CHECK_FACT_COUNT); states++) {
        enum check_fact_state expected[CHECK_FACT_COUNT];
        bool must_hold = true;
        check_reset(check, &(struct check_options){.members = 1, .election_ns = 1000000000});
        for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
            enum check_fact_state state = (enum check_fact_state)(states >> (STATE_BITS * fact) & STATE_MASK);
            report(check, fact, state);
            expected[fact] = state == CHECK_FACT_UNKNOWN ? CHECK_FACT_MISSING : state;
            must_hold &= expected[fact] != CHECK_FACT_MISSING;
        }
        cr_assert_eq(check_verdict_give(check).why_not_judged == NULL, must_hold, "states %x", states);
        uint32_t count = 0;
        const struct check_limit *limits = check_limits(check, &count);
        for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
            cr_assert_eq(check_fact_state_in(limits, count, fact), expected[fact], "states %x", states);
        }
    }
    check_free(check);
}
