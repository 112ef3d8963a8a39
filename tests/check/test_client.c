/* The client-side checkers on short histories. Numbers refer to etcd's issues with the same symptom. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/clocks.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

enum { LEASE = 9 };

TestSuite(check_client, .init = box_open, .fini = box_close);

static void lease_call(enum wire_request_kind kind, int64_t ttl_s)
{
    box_reply(box_send(1, (struct wire_request){.kind = kind, .lease = LEASE}),
              (struct wire_response){.ttl_s = ttl_s});
}

static void put_leased(int64_t revision)
{
    lease_call(WIRE_LEASE_GRANT, 5);
    box_put("a", "1", LEASE, revision);
}

static void compact(int64_t revision)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_COMPACT, .revision = revision}),
              (struct wire_response){.revision = revision});
}

static void watch_from(int64_t revision)
{
    const struct kv_op range = {.key = base_bytes_of("a"), .range_end = base_bytes_of("z")};
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_WATCH_CREATE,
                                                .watch = 1,
                                                .op = range,
                                                .revision = revision}),
              (struct wire_response){.revision = 1});
}

/* A put of "1", or without a key a progress notification. */
static void deliver(const char *key, int64_t revision)
{
    const struct kv_event event = {.record = {.key = base_bytes_of(key ? key : ""),
                                              .value = base_bytes_of("1"),
                                              .mod_revision = revision}};
    check_watched(box.check, ++box.now, CLIENT, 1,
                  &(struct wire_watch){.revision = revision, .event_count = key != NULL, .events = &event});
}

Test(check_client, stale_read_20418)
{
    box_put("a", "1", 0, 2);
    box_put("a", "2", 0, 3);
    box_get(2, "a", "1", 0, 2, 2);
    box_expect(CHECK_HISTORY, "on m2 (sent at 1.000 s) returned revision 2, expected at least revision 3");
}

Test(check_client, lost_write_14370)
{
    box_put("a", "1", 0, 2);
    box_restart(1);
    box_get(1, "a", NULL, 0, 0, 1);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(check_client, revision_decreases_after_compaction_17780)
{
    box_put("a", "1", 0, 2);
    box_delete("a", 3);
    compact(3);
    box_restart(1);
    box_get(1, "a", NULL, 0, 0, 2);
    box_expect(CHECK_MONOTONE, "revision decreased");
}

Test(check_client, members_disagree)
{
    box_put("a", "1", 0, 2);
    box_get(2, "a", "1", 0, 2, 2);
    box_get(3, "a", NULL, 0, 0, 2);
    box_expect(CHECK_STORE, "members disagree");
}

Test(check_client, unknown_write_applies_at_most_once)
{
    box_reply(box_send_op(1, KV_PUT, "a", "1", 0), (struct wire_response){.status = BASE_TIMEOUT});
    (void)box_send_op(1, KV_PUT, "b", "1", 0);
    box_put("a", "2", 0, 2);
    box_get(2, "a", "1", 0, 3, 3);
    box_expect_silence();
    box_get(2, "a", "1", 0, 4, 4);
    box_expect(CHECK_HISTORY, "no request can have made that change");
}

Test(check_client, rejected_write_has_no_effect)
{
    uint64_t put = box_send_op(1, KV_PUT, "a", "1", 0);
    box_get(1, "a", "1", 0, 2, 2);
    box_reply(put, (struct wire_response){.status = BASE_NO_LEADER});
    box_expect(CHECK_HISTORY, "rejected write applied");
}

Test(check_client, two_swaps_from_one_value_are_found_in_either_order)
{
    const struct kv_compare absent = {.key = base_bytes_of("a"), .target = KV_COMPARE_CREATE};
    const struct kv_op put = {.kind = KV_PUT, .key = absent.key};
    const struct kv_txn txn = {.compare_count = 1, .compares = &absent, .success_count = 1, .success = &put};
    const struct wire_request request = {.kind = WIRE_KV, .op = {.kind = KV_TXN, .txn = &txn}};
    const struct kv_result won = {.kind = KV_TXN,
                                  .succeeded = true,
                                  .result_count = 1,
                                  .results = &(struct kv_result){.kind = KV_PUT}};
    const int64_t revisions[][2] = {{2, 3}, {3, 2}, {0, 0}};
    for (int i = 0; i < 3; i++) {
        box_open();
        uint64_t first = box_send(1, request);
        box_reply(box_send(2, request), (struct wire_response){.revision = revisions[i][0], .result = won});
        box_reply(first, (struct wire_response){.revision = revisions[i][1], .result = won});
        check_end(box.check, box.now);
        box_expect(CHECK_HISTORY, i < 2 ? "guard on key \"a\" was false" : "compare-and-swap");
    }
}

Test(check_client, unobserved_client_may_write_but_reads_stay_ordered)
{
    for (int64_t step = 0; step <= 1; step++) { /* Without and with revisions. */
        box_open();
        put_leased(2 * step);
        check_unobserved_client(box.check, box.now, true);
        check_unobserved_client(box.check, box.now, false);
        box_get(1, "a", NULL, 0, 0, 4 * step);
        box_get(1, "b", "x", 0, 4 * step, 4 * step);
        box_put("b", "y", 0, 5 * step);
        box_expect_silence();
        box_get(2, "b", "x", 0, 4 * step, 4 * step);
        box_expect(CHECK_HISTORY, "read of \"b\"");
    }
}

Test(check_client, restore_under_the_same_id_starts_a_new_history)
{
    box_open_with((struct check_options){.is_lossy = true});
    box_put("a", "1", 0, 2);
    box_put("a", "2", 0, 3);
    for (uint32_t member = 1; member <= 2; member++) {
        check_wipe(box.check, box.now, member);
        box_restart(member);
        check_restoring(box.check, member);
    }
    box_get(2, "a", "1", 0, 2, 2);
    box_put("a", "3", 0, 3);
    box_expect_silence();
    cr_assert_eq(check_lost(box.check), 1);
    box_get(2, "a", "1", 0, 2, 2);
    box_expect(CHECK_HISTORY, "stale read");
}

Test(check_client, clusters_are_independent)
{
    box_put("a", "1", 0, 2);
    box.cluster_id++;
    box_get(2, "a", NULL, 0, 0, 1);
    box_expect_silence();
}

Test(check_client, loss_is_found_beyond_the_window_of_revisions)
{
    enum { LAST = 140000 };
    box_put("a", "1", 0, 2);
    for (int64_t revision = 3; revision <= LAST; revision++) {
        box_put("b", "1", 0, revision);
    }
    box_get(1, "b", "1", 0, LAST, LAST);
    box_get(1, "c", NULL, 0, 0, LAST);
    box_expect_silence();
    box_get(1, "a", NULL, 0, 0, LAST);
    box_expect(CHECK_DURABILITY, "key \"a\" is absent");
}

Test(check_client, live_lease_revoked_15247)
{
    for (int64_t step = 0; step <= 1; step++) {
        box_open();
        put_leased(2 * step);
        box.now += 4 * SECOND;
        lease_call(WIRE_LEASE_KEEPALIVE, 5);
        box.now += 4 * SECOND;
        box_get(2, "a", NULL, 0, 0, 3 * step);
        box_expect(CHECK_LEASE, "expected it to last until 10.000 s");
    }
}

Test(check_client, renewal_of_a_live_lease_is_denied)
{
    put_leased(2);
    lease_call(WIRE_LEASE_KEEPALIVE, 0);
    box_expect(CHECK_LEASE, "does not exist");
}

Test(check_client, denial_by_a_deposed_leader_has_its_own_symptom)
{
    for (raft_term term = 2; term <= 3; term++) {
        box_open();
        box_reply(box_send(2, (struct wire_request){.kind = WIRE_LEASE_GRANT, .lease = LEASE}),
                  (struct wire_response){.ttl_s = 5, .term = 3});
        box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_KEEPALIVE, .lease = LEASE}),
                  (struct wire_response){.term = term});
        box_expect(CHECK_LEASE, term == 2 ? "lease denied in an old term" : "lease ended early");
    }
}

Test(check_client, binary_keys_are_escaped)
{
    lease_call(WIRE_LEASE_GRANT, 5);
    box_put("é\x01", "1", LEASE, 2);
    box_get(2, "é\x01", NULL, 0, 0, 3);
    box_expect(CHECK_LEASE, "\"é\\x01\"");
}

Test(check_client, fast_clock_shortens_a_lease)
{
    put_leased(2);
    check_clocks_set(box.check, 0, 1, 250000, 0);
    box.now += 4 * SECOND;
    box_get(2, "a", NULL, 0, 0, 3);
    box_expect_silence();
    cr_assert_gt(check_armed(box.check, CHECK_LEASE), 0);
}

Test(check_client, lease_never_expires)
{
    for (put_leased(2); box_final_round(); box.now += SECOND) {
        box_get(1, "a", "1", LEASE, 2, 2);
    }
    box_expect(CHECK_LEASE, "lease did not expire");
}

Test(check_client, progress_overtakes_an_event_15220)
{
    watch_from(0);
    uint64_t put = box_send_op(2, KV_PUT, "a", "1", 0);
    deliver(NULL, 2);
    box_expect_silence();
    box_reply(put, (struct wire_response){.revision = 2});
    box_expect(CHECK_WATCH, "progress notification overtook an event");
}

Test(check_client, delete_at_the_compacted_revision_is_missed_18089)
{
    box_put("a", "1", 0, 2);
    box_delete("a", 3);
    compact(3);
    box_put("b", "1", 0, 4);
    watch_from(3);
    deliver("b", 4);
    box_expect(CHECK_WATCH, "without the delete of \"a\" at revision 3");
}

Test(check_client, missed_expiry_is_found_by_a_later_read)
{
    put_leased(2);
    watch_from(3);
    box.now += 6 * SECOND;
    box_put("b", "1", 0, 4);
    deliver("b", 4);
    box_get(1, "a", NULL, 0, 0, 4);
    box_expect(CHECK_WATCH, "without the delete of \"a\" at revision 3");
}

Test(check_client, event_is_repeated)
{
    watch_from(0);
    box_put("a", "1", 0, 2);
    deliver("a", 2);
    deliver("a", 2);
    box_expect(CHECK_WATCH, "repeated");
}

Test(check_client, watch_stalls)
{
    watch_from(0);
    for (box_put("a", "1", 0, 2); box_final_round(); box.now += SECOND) {
        box_get(1, "a", "1", 0, 2, 2);
    }
    box_expect(CHECK_WATCH, "watch stalled");
}

/* Revisions 3 and 4 have no known author, so either may be the expiry. */
static void expire_unseen(int64_t watched_from, int64_t delivered_at)
{
    const struct kv_event event = {.is_delete = true,
                                   .record = {.key = base_bytes_of("a"), .mod_revision = delivered_at}};
    put_leased(2);
    (void)box_send_op(2, KV_PUT, "~", "1", 0);
    watch_from(watched_from);
    box.now += 6 * SECOND;
    if (delivered_at != 0) {
        check_watched(box.check, box.now, CLIENT, 1,
                      &(struct wire_watch){.revision = delivered_at, .event_count = 1, .events = &event});
    }
    box_get(1, "a", NULL, 0, 0, 4);
    for (int round = 0; round < 40 && box_final_round(); round++, box.now += SECOND) {
        box_get(1, "a", NULL, 0, 0, 4);
    }
}

Test(check_client, watch_misses_an_expiry_of_unknown_revision)
{
    expire_unseen(3, 0);
    box_expect(CHECK_WATCH, "has not delivered the delete of \"a\" between revisions 3 and 4");
}

Test(check_client, watch_delivers_an_expiry_of_unknown_revision)
{
    expire_unseen(3, 3);
    box_expect_silence();
}

Test(check_client, watch_may_have_started_after_an_expiry)
{
    expire_unseen(4, 0);
    box_expect_silence();
}

Test(check_client, unanswered_final_reads_are_no_pass)
{
    box_put("a", "1", 0, 2);
    while (box_final_round()) {
        box.now += SECOND;
    }
    cr_assert_not_null(check_inconclusive(box.check));
}

Test(check_client, durability_alone_permits_stale_reads)
{
    box_open_with((struct check_options){.guarantees = CHECK_BIT(DURABILITY)});
    box_put("a", "1", 0, 0);
    box_put("a", "2", 0, 0);
    box_get(2, "a", "1", 0, 0, 0);
    box_expect_silence();
    cr_assert(box_final_round());
    box_get(1, "a", "1", 0, 0, 0);
    check_end(box.check, box.now);
    box_expect(CHECK_DURABILITY, "acknowledged a write of \"2\"");
}

Test(check_client, a_write_that_all_final_reads_miss_has_time_to_appear)
{
    for (uint64_t lag_s = 20; lag_s <= 40; lag_s += 20) {
        box_open_with((struct check_options){.guarantees = CHECK_BIT(DURABILITY)});
        for (box_put("a", "1", 0, 0); box_final_round(); box.now += SECOND) {
            const char *value = box.now < lag_s * SECOND ? NULL : "1";
            box_get(1, "a", value, 0, 0, 0);
            box_get(2, "a", value, 0, 0, 0);
        }
        if (lag_s == 20) {
            box_expect_silence();
        } else {
            check_end(box.check, box.now);
            box_expect(CHECK_DURABILITY, "acknowledged write lost");
        }
    }
}

Test(check_client, agreement_by_chance_does_not_end_the_final_reads)
{
    box_open_with((struct check_options){.guarantees = CHECK_BIT(STORE)});
    box_put("a", "1", 0, 0);
    for (int round = 0; box_final_round(); round++, box.now += SECOND) {
        box_get(1, "a", round % 3 == 0 ? NULL : "1", 0, 0, 0);
        box_get(2, "a", "1", 0, 0, 0);
    }
    box_expect(CHECK_STORE, "members disagree");
}

Test(check_client, replicas_without_revisions_must_converge)
{
    box_open_with((struct check_options){.guarantees = CHECK_BIT(STORE)});
    for (box_put("a", "1", 0, 0); box_final_round(); box.now += SECOND) {
        box_get(1, "a", "1", 0, 0, 0);
        box_get(2, "a", NULL, 0, 0, 0);
    }
    cr_assert_gt(box.now, 30 * SECOND);
    box_expect(CHECK_STORE, "members disagree");
}

static void refuse_as_compacted(int64_t revision)
{
    const struct kv_op read = {.kind = KV_RANGE, .key = base_bytes_of("a"), .revision = revision};
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV, .op = read}),
              (struct wire_response){.status = BASE_COMPACTED});
}

static void open_and_compact(void)
{
    box_open_with((struct check_options){.sees_compactions = true});
    box_put("a", "1", 0, 2);
    box_put("a", "2", 0, 3);
    compact(3);
}

Test(check_client, the_compaction_revision_stays_readable)
{
    open_and_compact();
    refuse_as_compacted(2);
    box_expect_silence();
    refuse_as_compacted(3);
    box_expect(CHECK_HISTORY, "revision compacted early");
}

Test(check_client, a_store_that_compacts_itself_may_refuse_any_revision)
{
    open_and_compact();
    check_unobserved_compactions(box.check, box.now);
    refuse_as_compacted(3);
    box_expect_silence();
}

Test(check_client, a_watch_may_start_at_the_compaction_revision)
{
    open_and_compact();
    watch_from(3);
    check_watched(box.check, ++box.now, CLIENT, 1, &(struct wire_watch){.compact_revision = 3});
    box_expect(CHECK_WATCH, "watch canceled early");
}
