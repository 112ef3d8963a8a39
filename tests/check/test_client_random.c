/* A correct store behind a network that delays, reorders and loses traffic raises no alarm. The same store
 * does once it applies requests twice. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/kv/kv.h"
#include "sim/base/random.h"
#include "sim/check/table.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>
#include <stdlib.h>

enum { CALLS = 5, STEPS = 400 };

struct call {
    uint64_t id; /* 0: idle. */
    struct kv_op op;
    struct wire_message *reply;
};

static struct sim_random dice;
static struct base_arena arena;

TestSuite(check_client_random, .init = box_open, .fini = box_close);

static uint32_t below(uint32_t bound)
{
    return (uint32_t)sim_random_below(&dice, bound);
}

/* Few keys and values, so that writes collide and repeat. */
static struct base_bytes letter(void)
{
    return (struct base_bytes){.data = (const uint8_t *)&"abcde"[below(5)], .size = 1};
}

static struct base_bytes range_end(void)
{
    uint32_t shape = below(6);
    return (struct base_bytes){(const uint8_t *)(shape == 0 ? "e" : ""), shape < 3};
}

static struct kv_op draw_op(uint32_t depth);

static const struct kv_txn *draw_txn(uint32_t depth)
{
    struct kv_compare *compare = base_arena_alloc(&arena, sizeof *compare);
    struct kv_op *ops = base_arena_alloc(&arena, 4 * sizeof *ops);
    struct kv_txn *txn = base_arena_alloc(&arena, sizeof *txn);
    compare->key = letter();
    compare->range_end = range_end();
    compare->target = (enum kv_compare_target)below(5);
    compare->relation = (enum kv_relation)below(4);
    compare->number = below(3);
    compare->value = letter();
    for (int i = 0; i < 4; i++) {
        ops[i] = draw_op(depth + 1);
    }
    *txn = (struct kv_txn){1, 3, 1, compare, ops, ops + 3};
    return txn;
}

static struct kv_op draw_op(uint32_t depth)
{
    if (depth < 2 && below(depth == 0 ? 4 : 100) == 0) {
        return (struct kv_op){.kind = KV_TXN, .txn = draw_txn(depth)};
    }
    struct kv_op op = {.kind = (enum kv_op_kind)(below(5) / 2)};
    op.key = letter();
    op.flags = below(3) > 0 ? 0 : op.kind != KV_RANGE ? KV_PREV_KV : (uint32_t)KV_KEYS_ONLY << below(3);
    if (op.kind == KV_PUT) {
        op.value = letter();
        return op;
    }
    op.range_end = range_end();
    if (op.kind == KV_RANGE) {
        op.limit = below(3);
        op.sort_target = (enum kv_sort_target)below(5);
        op.sort_order = (enum kv_sort_order)below(3);
    }
    return op;
}

static uint32_t count_puts(const struct kv_op *op, uint8_t key)
{
    uint32_t count = op->kind == KV_PUT && op->key.data[0] == key;
    for (uint32_t i = 0; op->kind == KV_TXN && i < op->txn->success_count + op->txn->failure_count; i++) {
        count += count_puts(&op->txn->success[i], key); /* The failure branch follows it. */
    }
    return count;
}

/* Like etcd, the store overlooks that a transaction puts and deletes one key. */
static enum base_status admit(const struct kv_op *op)
{
    enum base_status status = kv_check(op, 128);
    bool puts_twice = false;
    for (int key = 'a'; key <= 'e'; key++) {
        puts_twice |= count_puts(op, (uint8_t)key) > 1;
    }
    return status == BASE_DUPLICATE_KEY && !puts_twice ? BASE_OK : status;
}

static void apply(struct kv *kv, struct call *call, bool has_revisions)
{
    struct wire_message reply = {.kind = WIRE_RESPONSE, .response.status = admit(&call->op)};
    if (reply.response.status == BASE_OK) {
        reply.response.status = kv_apply(kv, &call->op, &arena, &reply.response.result);
    }
    reply.response.revision = has_revisions ? kv_revision(kv) : 0;
    call->reply = wire_flatten(&reply, base_arena_alloc(&arena, wire_flat_size(&reply)));
}

/* Delivers the next revision to the watch, which may be ahead of the replies or behind them. */
static void deliver(const struct kv *kv, uint32_t flags, int64_t *next)
{
    const struct kv_event *events = NULL;
    struct wire_watch batch = {.revision = *next};
    uint32_t count = 0;
    cr_assert_eq(kv_history(kv, *next, *next, 1, flags & KV_WATCH_PREV_KV, &arena, &events, &count, next),
                 BASE_OK);
    struct kv_event *wanted = base_arena_alloc(&arena, (count + 1) * sizeof *wanted);
    for (uint32_t i = 0; i < count; i++) {
        if (!(flags & (events[i].is_delete ? KV_WATCH_NO_DELETE : KV_WATCH_NO_PUT))) {
            wanted[batch.event_count++] = events[i];
        }
    }
    batch.events = wanted;
    check_watched(box.check, ++box.now, CLIENT, 1, &batch);
}

static const struct check_violation *run(uint64_t seed, bool repeats)
{
    struct call calls[CALLS] = {0};
    struct kv *kv = kv_new(&sim_memory, &(struct kv_lease_hooks){0}, &(struct kv_observer){0});
    sim_random_init(&dice, seed, 0, 0, SIM_FOR_WORLD);
    base_arena_init(&arena, &sim_memory);
    box_open_with((struct check_options){.sees_compactions = true});
    const struct kv_op watched = {.key = base_bytes_of("a"),
                                  .range_end = base_bytes_of("z"),
                                  .flags = below(6)};
    int64_t next = seed % 4 == 1 || seed % 4 == 2 ? 2 : INT64_MAX;
    if (next == 2) {
        box_reply(box_send(1, (struct wire_request){.kind = WIRE_WATCH_CREATE, .watch = 1, .op = watched}),
                  (struct wire_response){.revision = 1});
    }
    for (int step = 0; step < STEPS; step++, box.now += SECOND / 10) {
        if (next <= kv_revision(kv) && below(3) == 0) {
            deliver(kv, watched.flags, &next);
        }
        struct call *call = &calls[below(CALLS)];
        if (call->id == 0 || below(30) == 0) {
            *call = (struct call){.op = draw_op(0)};
            call->id = box_send(1 + below(3), (struct wire_request){.kind = WIRE_KV, .op = call->op});
        } else if (!call->reply || (repeats && below(4) == 0)) {
            apply(kv, call, seed % 4 != 0);
        } else {
            box_reply(call->id, call->reply->response);
            call->id = 0;
        }
    }
    check_end(box.check, box.now);
    cr_assert_null(box_why_unchecked(), "seed %u", (unsigned)seed);
    base_arena_release(&arena);
    kv_free(kv);
    return check_first(box.check);
}

Test(check_client_random, correct_store_passes)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    for (unsigned seed = 1; seed <= (deep && deep[0] == '1' ? 10000U : 400U); seed++) {
        const struct check_violation *violation = run(seed, false);
        cr_assert_null(violation, "seed %u: %s", seed, violation ? violation->sentence : "");
        cr_assert_null(check_inconclusive(box.check), "seed %u", seed);
    }
}

Test(check_client_random, repeated_requests_are_found)
{
    for (unsigned seed = 1; seed < 40; seed += 2) {
        cr_assert_not_null(run(seed, true), "seed %u", seed);
    }
}
