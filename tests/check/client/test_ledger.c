/* Every reply is checked or exempt, however checking ends. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"
#include "sim/check/ledger.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>
#include <stdio.h>

TestSuite(clients_ledger, .init = box_open, .fini = box_close);

static uint64_t tally(const char *name)
{
    uint32_t count = 0;
    const struct check_limit *limits = check_limits(box.check, &count);
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(limits[i].text, name) == 0) {
            return limits[i].count;
        }
    }
    return 0;
}

static uint64_t send_swap(const char *expected)
{
    const struct kv_op put = {.kind = KV_PUT, .key = base_bytes_of("k"), .value = base_bytes_of("new")};
    const struct kv_compare compare = {.key = put.key,
                                       .target = KV_COMPARE_VALUE,
                                       .relation = KV_EQUAL,
                                       .value = base_bytes_of(expected)};
    const struct kv_txn swap = {1, 1, 0, &compare, &put, NULL};
    return box_send(1, (struct wire_request){.kind = WIRE_KV, .op = {.kind = KV_TXN, .txn = &swap}});
}

/* On a store without revisions, too late for the periodic search. */
static void read_stale_value(void)
{
    for (int i = 0; i < 200; i++) {
        box_put("k", "v", 0, 0);
    }
    box_get(1, "k", NULL, 0, 0, 0);
    cr_assert_null(check_first(box.check));
}

Test(clients_ledger, an_operation_that_nothing_checks_withholds_the_verdict)
{
    box_put("k", "v", 0, 2);
    check_ledger_record(box.check, CHECK_ACCOUNT_TRAFFIC);
    const char *why = box_why_unchecked();
    cr_assert(why && strcmp(why, "2 operations were recorded, but 1 were checked and 0 are exempt") == 0);
}

Test(clients_ledger, a_run_that_is_cut_short_gets_a_last_pass)
{
    read_stale_value();
    check_ledger_close(box.check);
    box_expect(CHECK_HISTORY, "not linearizable");
}

Test(clients_ledger, a_reply_that_awaits_a_write_is_checked_before_a_lossy_restart)
{
    box_open_with((struct check_options){.is_lossy = true});
    uint64_t put = box_send_op(1, KV_PUT, "k", "v", 0);
    box_reply(send_swap("v"), (struct wire_response){.revision = 2});
    box_reply(put, (struct wire_response){.revision = 2});
    cr_assert_null(check_first(box.check));
    box_restart(1);
    box_expect(CHECK_HISTORY, "took the failure branch");
}

Test(clients_ledger, a_rejection_is_checked_before_its_member_has_named_a_cluster)
{
    uint64_t put = box_send_op(2, KV_PUT, "k", "v", 0);
    box_get(1, "k", "v", 0, 2, 2);
    box_reply(put, (struct wire_response){.status = BASE_NO_LEADER});
    box_expect(CHECK_HISTORY, "rejected write applied");
}

Test(clients_ledger, a_reply_that_is_too_late_is_exempt)
{
    uint64_t put = box_send_op(1, KV_PUT, "k", "v", 0);
    box.now += 301 * SECOND;
    box_get(1, "k", "v", 0, 2, 2);
    box_reply(put, (struct wire_response){.revision = 2});
    cr_assert_null(box_why_unchecked());
    cr_assert_eq(tally("operations recorded"), 2);
    cr_assert_eq(tally("operations checked"), 1);
}

Test(clients_ledger, failed_swaps_among_many_lost_writes_are_decided)
{
    for (int i = 0; i < 500; i++) {
        char value[16];
        (void)snprintf(value, sizeof value, "lost %d", i);
        (void)box_send_op(1, KV_PUT, "k", value, 0);
        box_put("k", "v", 0, 0);
        box_reply(send_swap(i % 2 == 0 ? "v" : "w"), (struct wire_response){0});
    }
    box_expect_silence();
    cr_assert_null(box_why_unchecked());
    cr_assert_eq(tally("operations checked"), 1000);
}

Test(clients_ledger, a_witness_has_the_first_of_three_reads_and_nothing_older)
{
    for (int i = 0; i < 1000; i++) {
        box_put("k", "old", 0, 0);
    }
    (void)box_send_op(1, KV_PUT, "k", "82", 0);
    (void)box_send_op(1, KV_PUT, "k", "103", 0);
    box_get(1, "k", "82", 0, 0, 0);
    box_get(1, "k", "103", 0, 0, 0);
    box_get(1, "k", "82", 0, 0, 0);
    check_end(box.check, box.now);
    box_expect(CHECK_HISTORY, "m1 had returned \"103\"");
    cr_assert_eq(check_finding_of(box.check, check_first(box.check))->witness_count, 5);
}
