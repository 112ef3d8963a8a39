/* Each error is accepted for a request that deserves it, and reported for its nearest valid neighbour. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

static void open_with_revisions(void)
{
    box_open();
    box_put("a", "1", 0, 2);
}

TestSuite(clients_refusals, .init = open_with_revisions, .fini = box_close);

static struct kv_op op(enum kv_op_kind kind, const char *key, const char *range_end)
{
    return (struct kv_op){.kind = kind, .key = base_bytes_of(key), .range_end = base_bytes_of(range_end)};
}

static struct wire_request single(struct kv_op one)
{
    return (struct wire_request){.kind = WIRE_KV, .op = one};
}

static struct wire_request transaction(const struct kv_txn *txn)
{
    return single((struct kv_op){.kind = KV_TXN, .txn = txn});
}

static void expect_only_first(enum base_status status, struct wire_request deserving,
                              struct wire_request valid, const char *words)
{
    box_reply(box_send(1, deserving), (struct wire_response){.status = status});
    box_expect_silence();
    box_reply(box_send(1, valid), (struct wire_response){.status = status});
    box_expect(CHECK_HISTORY, words);
}

Test(clients_refusals, a_full_store_refuses_only_growth)
{
    const struct kv_op ops[] = {op(KV_RANGE, "a", ""), op(KV_DELETE_RANGE, "a", ""), op(KV_PUT, "b", "")};
    expect_only_first(BASE_NO_SPACE, transaction(&(struct kv_txn){.failure = ops, .failure_count = 3}),
                      transaction(&(struct kv_txn){.failure = ops, .failure_count = 2}), "adds nothing");
}

Test(clients_refusals, the_end_of_a_deleted_range_is_no_duplicate)
{
    const struct kv_op ops[] = {op(KV_PUT, "b", ""), op(KV_DELETE_RANGE, "a", "c"), op(KV_PUT, "c", "")};
    expect_only_first(BASE_DUPLICATE_KEY, transaction(&(struct kv_txn){.success = ops, .success_count = 2}),
                      transaction(&(struct kv_txn){.success = ops + 1, .success_count = 2}), "twice");
}

Test(clients_refusals, both_branches_may_put_one_key)
{
    const struct kv_op put = op(KV_PUT, "b", "");
    const struct kv_txn both = {.success = &put, .success_count = 1, .failure = &put, .failure_count = 1};
    const struct kv_op ops[] = {transaction(&both).op, put};
    expect_only_first(BASE_DUPLICATE_KEY, transaction(&(struct kv_txn){.success = ops, .success_count = 2}),
                      transaction(&(struct kv_txn){.success = ops, .success_count = 1}), "twice");
}

Test(clients_refusals, a_guard_needs_a_key_but_a_transaction_does_not)
{
    const struct kv_compare guard = {0};
    expect_only_first(BASE_EMPTY_KEY, transaction(&(struct kv_txn){.compares = &guard, .compare_count = 1}),
                      transaction(&(struct kv_txn){0}), "none of its keys");
}

Test(clients_refusals, a_put_may_keep_its_lease_and_set_its_value)
{
    struct kv_op keeps_value = op(KV_PUT, "a", "");
    keeps_value.value = base_bytes_of("2");
    struct kv_op keeps_lease = keeps_value;
    keeps_value.flags = KV_IGNORE_VALUE;
    keeps_lease.flags = KV_IGNORE_LEASE;
    expect_only_first(BASE_VALUE_PROVIDED, single(keeps_value), single(keeps_lease),
                      "keeps and sets a value");
}

Test(clients_refusals, the_largest_ttl_is_valid)
{
    expect_only_first(BASE_LEASE_TTL_TOO_LARGE,
                      (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 9000000001},
                      (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 9000000000},
                      "within the limit");
}

Test(clients_refusals, a_watch_of_one_key_has_no_empty_range)
{
    expect_only_first(
        BASE_EMPTY_RANGE,
        (struct wire_request){.kind = WIRE_WATCH_CREATE, .watch = 1, .op = op(KV_RANGE, "a", "a")},
        (struct wire_request){.kind = WIRE_WATCH_CREATE, .watch = 2, .op = op(KV_RANGE, "a", "")},
        "not empty");
}

Test(clients_refusals, an_error_belongs_to_its_calls)
{
    expect_only_first(BASE_LEARNER_NOT_READY, (struct wire_request){.kind = WIRE_MEMBER_PROMOTE},
                      (struct wire_request){.kind = WIRE_MEMBER_REMOVE}, "no error of this call");
}
