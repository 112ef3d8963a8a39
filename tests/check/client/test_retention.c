/* Automatic compaction may take only what its retention permits. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/other_clients.h"
#include "sim/check/clocks.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

/* Revisions 2 to 5 are 40, 30, 20 and 10 s old. */
static void open_with_history(void)
{
    box_open_with((struct check_options){.sees_compactions = true});
    for (int64_t revision = 2; revision <= 5; revision++) {
        box_put("a", "1", 0, revision);
        box.now += 10 * SECOND;
    }
}

TestSuite(clients_retention, .init = open_with_history, .fini = box_close);

static void refuse(int64_t revision)
{
    const struct kv_op read = {.key = base_bytes_of("a"), .revision = revision};
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV, .op = read}),
              (struct wire_response){.status = BASE_COMPACTED});
}

static void expect_oldest_kept(int64_t revision)
{
    refuse(revision - 1);
    box_expect_silence();
    cr_assert_eq(box_is_exempt(""), box_is_exempt("ran on a fast clock"));
    refuse(revision);
    box_expect(CHECK_HISTORY, "automatic compaction must still retain it");
}

Test(clients_retention, a_revision_stays_for_the_period_after_it_was_replaced)
{
    check_retention(box.check, 21 * SECOND, 0);
    expect_oldest_kept(3);
    cr_assert_not(box_is_exempt(""));
}

Test(clients_retention, a_fast_clock_shortens_the_period)
{
    check_retention(box.check, 21 * SECOND, 0);
    check_clocks_set(box.check, 0, 1, 100000, 0);
    expect_oldest_kept(4);
    cr_assert(box_is_exempt("the retention of a revision ran on a fast clock"));
}

Test(clients_retention, the_shortest_retention_of_any_member_applies)
{
    check_retention(box.check, 0, 2);
    check_retention(box.check, 0, 100);
    check_retention(box.check, 0, 0);
    expect_oldest_kept(3);
}

Test(clients_retention, a_write_in_flight_may_have_added_a_revision)
{
    check_retention(box.check, 0, 2);
    (void)box_send_op(1, KV_PUT, "b", "1", 0);
    expect_oldest_kept(4);
}

static void compact(int64_t revision, struct wire_response reply)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_COMPACT, .revision = revision}), reply);
}

Test(clients_retention, only_another_compaction_explains_a_refused_one)
{
    compact(3, (struct wire_response){.status = BASE_TIMEOUT});
    compact(3, (struct wire_response){.status = BASE_COMPACTED});
    box_expect_silence();
    compact(4, (struct wire_response){.status = BASE_COMPACTED});
    box_expect(CHECK_HISTORY, "unfounded error");
}

Test(clients_retention, a_future_revision_cannot_be_compacted)
{
    compact(6, (struct wire_response){.revision = 5});
    box_expect(CHECK_HISTORY, "future revision compacted");
}

Test(clients_retention, a_transaction_reads_no_compacted_revision)
{
    const struct kv_op read = {.key = base_bytes_of("b"), .revision = 2};
    const struct kv_txn txn = {.success_count = 1, .success = &read};
    const struct kv_result result = {.succeeded = true, .result_count = 1, .results = &(struct kv_result){0}};
    compact(3, (struct wire_response){.revision = 5});
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV, .op = {.kind = KV_TXN, .txn = &txn}}),
              (struct wire_response){.revision = 5, .result = result});
    box_expect(CHECK_HISTORY, "compacted revision served");
}
