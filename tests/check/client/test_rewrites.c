/* Transactions that put and delete one key. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

#define TEXT(text)                                                                                           \
    {                                                                                                        \
        (const uint8_t *)(text), sizeof(text) - 1                                                            \
    }

static const struct kv_op removal = {.kind = KV_DELETE_RANGE, .key = TEXT("k"), .range_end = TEXT("\0")};
static const struct kv_op put = {.kind = KV_PUT, .key = TEXT("k"), .value = TEXT("new")};
static const struct kv_op get = {.kind = KV_RANGE, .key = TEXT("k")};
static const struct kv_record old = {TEXT("k"), TEXT("old"), 2, 2, 1, 0};
static const struct kv_event deleted = {.is_delete = true, .record = {.key = TEXT("k"), .mod_revision = 3}};
static const struct kv_event created = {.record = {TEXT("k"), TEXT("new"), 3, 3, 1, 0}};

static void open_with_key(void)
{
    box_open();
    box_put("k", "old", 0, 2);
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_WATCH_CREATE, .watch = 1, .op = get}),
              (struct wire_response){.revision = 2});
}

TestSuite(clients_rewrites, .init = open_with_key, .fini = box_close);

/* Without results, the outcome stays unknown. */
static void transact(uint32_t count, const struct kv_op *ops, const struct kv_result *results)
{
    const struct kv_txn txn = {.success_count = count, .success = ops};
    uint64_t id = box_send(1, (struct wire_request){.kind = WIRE_KV, .op = {.kind = KV_TXN, .txn = &txn}});
    if (results) {
        box_reply(id, (struct wire_response){
                          .revision = 3,
                          .result = {.succeeded = true, .result_count = count, .results = results}});
    }
}

static void recreate(void)
{
    transact(2, (struct kv_op[]){removal, put}, (struct kv_result[]){{.count = 1}, {0}});
}

static void deliver(uint32_t count, const struct kv_event *events)
{
    check_watched(box.check, ++box.now, CLIENT, 1,
                  &(struct wire_watch){.revision = 3, .event_count = count, .events = events});
}

Test(clients_rewrites, a_recreated_key_must_not_be_lost)
{
    recreate();
    deliver(2, (struct kv_event[]){deleted, created});
    box_get(1, "k", "new", 0, 3, 3);
    box_expect_silence();
    box_get(1, "k", NULL, 0, 0, 3);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_rewrites, a_key_that_was_put_and_deleted_must_not_survive)
{
    transact(2, (struct kv_op[]){put, removal}, (struct kv_result[]){{0}, {.count = 1}});
    box_get(1, "k", NULL, 0, 0, 3);
    box_expect_silence();
    box_get(1, "k", "new", 0, 3, 3);
    box_expect(CHECK_HISTORY, "inconsistent replies");
}

Test(clients_rewrites, a_read_between_the_writes_sees_the_first)
{
    transact(3, (struct kv_op[]){removal, get, put},
             (struct kv_result[]){{.count = 1}, {.count = 1, .record_count = 1, .records = &old}, {0}});
    box_expect(CHECK_HISTORY, "but had itself left it deleted");
}

Test(clients_rewrites, a_watch_must_deliver_both_events)
{
    recreate();
    deliver(1, &created);
    box_expect(CHECK_WATCH, "without the delete of \"k\" at revision 3");
}

Test(clients_rewrites, a_watch_must_keep_their_order)
{
    recreate();
    deliver(2, (struct kv_event[]){created, deleted});
    box_expect(CHECK_WATCH, "wrong watch event");
}

Test(clients_rewrites, a_transaction_of_unknown_outcome_explains_both_events)
{
    transact(2, (struct kv_op[]){removal, put}, NULL);
    deliver(2, (struct kv_event[]){deleted, created});
    box_expect_silence();
}

Test(clients_rewrites, a_plain_put_does_not_restart_the_version)
{
    (void)box_send_op(1, KV_PUT, "k", "new", 0);
    deliver(1, &created);
    box_expect(CHECK_WATCH, "expected created 2, version 2");
}
