/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/removals.h"

#include "core/base/arena.h"
#include "core/base/map.h"
#include "core/wire/wire.h"
#include "sim/base/memory.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/names.h"
#include "sim/trace/call_text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    ENTRIES_MAX = 1 << 18
}; /* This counts keys, leases, removals and reads together. Later ones are not kept. */

struct removal {
    uint64_t time_ns, number;
    uint32_t machine;
    const char *text;
};

struct lease {
    int64_t id;
    const struct removal *end;
};

/* A key since its last put. */
struct key {
    struct base_bytes name;
    const struct lease *lease;
    const struct removal *deletion;
};

struct missed_read {
    uint64_t number;
    const struct removal *removal;
};

struct campaign_removals {
    struct base_arena arena;
    struct base_map keys, leases;
    struct missed_read *reads; /* By number. */
    uint32_t read_count, read_capacity;
    uint32_t entry_count;
};

/* A reply that is being taken apart. */
struct call {
    const struct sim_recorder *recorder;
    const struct sim_event *reply;
    const struct removal *removal; /* NULL until a key needs it. */
};

struct campaign_removals *campaign_removals_new(void)
{
    struct campaign_removals *removals = campaign_alloc(sizeof *removals);
    base_arena_init(&removals->arena, &campaign_memory);
    base_map_init(&removals->keys, &campaign_memory);
    base_map_init(&removals->leases, &campaign_memory);
    return removals;
}

void campaign_removals_free(struct campaign_removals *removals)
{
    if (removals) {
        base_map_release(&removals->keys);
        base_map_release(&removals->leases);
        base_arena_release(&removals->arena);
        free(removals->reads);
        free(removals);
    }
}

static void *add_entry(struct campaign_removals *removals, const void *entry, size_t size)
{
    removals->entry_count++;
    return memcpy(base_arena_alloc(&removals->arena, size), entry, size);
}

static const struct removal *add_removal(struct campaign_removals *removals, const struct sim_event *event,
                                         const char *text)
{
    size_t size = strlen(text) + 1;
    const struct removal removal = {event->time_ns, event->number, event->machine,
                                    memcpy(base_arena_alloc(&removals->arena, size), text, size)};
    return add_entry(removals, &removal, sizeof removal);
}

static const struct removal *removal_of_call(struct campaign_removals *removals, struct call *call)
{
    if (!call->removal) {
        const struct sim_recorder *recorder = call->recorder;
        char request[SIM_CALL_TEXT];
        char answer[SIM_CALL_TEXT];
        char text[2 * SIM_CALL_TEXT + 8];
        sim_call_text(recorder->asked, request);
        sim_answer_text(recorder->asked, recorder->answer, call->reply->fields[2] != 0, recorder->took_ns,
                        answer);
        (void)snprintf(text, sizeof text, "%s ← %s", request, answer);
        call->removal = add_removal(removals, call->reply, text);
    }
    return call->removal;
}

static struct lease *lease_of(struct campaign_removals *removals, int64_t id)
{
    struct lease *lease =
        base_map_get(&removals->leases, (struct base_bytes){(const uint8_t *)&id, sizeof id});
    if (!lease) {
        lease = add_entry(removals, &(struct lease){.id = id}, sizeof *lease);
        base_map_insert(&removals->leases, (struct base_bytes){(const uint8_t *)&lease->id, sizeof id},
                        lease);
    }
    return lease;
}

/* --- operations --- */

static void learn_put(struct campaign_removals *removals, const struct kv_op *put)
{
    struct key *key = base_map_get(&removals->keys, put->key);
    if (!key) {
        key = add_entry(removals, &(struct key){.name = base_arena_copy(&removals->arena, put->key)},
                        sizeof *key);
        base_map_insert(&removals->keys, key->name, key);
    }

    key->deletion = NULL;
    if (put->lease != 0) {
        key->lease = lease_of(removals, put->lease);
    } else if (!(put->flags & KV_IGNORE_LEASE)) {
        key->lease = NULL;
    }
}

/* Returns the next key in the operation's range, or NULL. */
static struct key *next_key(struct base_map_cursor *cursor, const struct kv_op *op)
{
    struct key *key = base_map_next(cursor);
    if (!key || op->range_end.size == 0) {
        return key && base_bytes_equal(key->name, op->key) ? key : NULL;
    }

    bool is_endless = op->range_end.size == 1 && op->range_end.data[0] == 0;
    return is_endless || base_bytes_compare(key->name, op->range_end) < 0 ? key : NULL;
}

static const struct removal *removal_of(const struct key *key)
{
    const struct removal *end = key->lease ? key->lease->end : NULL;
    if (!key->deletion || (end && end->number < key->deletion->number)) {
        return end;
    }
    return key->deletion;
}

static void learn_delete(struct campaign_removals *removals, const struct kv_op *op, struct call *call)
{
    struct base_map_cursor cursor = base_map_seek(&removals->keys, op->key);
    for (struct key *key = next_key(&cursor, op); key; key = next_key(&cursor, op)) {
        if (!key->deletion) {
            key->deletion = removal_of_call(removals, call);
        }
    }
}

/* A read of a range shows what removed the last of its keys. */
static void learn_missed_read(struct campaign_removals *removals, const struct kv_op *op, uint64_t number)
{
    const struct removal *latest = NULL;
    struct base_map_cursor cursor = base_map_seek(&removals->keys, op->key);
    for (const struct key *key = next_key(&cursor, op); key; key = next_key(&cursor, op)) {
        const struct removal *removal = removal_of(key);
        if (removal && (!latest || removal->number > latest->number)) {
            latest = removal;
        }
    }

    if (latest) {
        removals->reads = sim_grow(removals->reads, &removals->read_capacity, removals->read_count + 1,
                                   sizeof *removals->reads);
        removals->reads[removals->read_count++] = (struct missed_read){number, latest};
        removals->entry_count++;
    }
}

/* `result` is NULL if the outcome is unknown. The operation then counts as done, and a transaction as successful. */
static void learn_operation(struct campaign_removals *removals, const struct kv_op *op,
                            const struct kv_result *result, struct call *call)
{
    if (op->kind == KV_PUT) {
        learn_put(removals, op);
    } else if (op->kind == KV_DELETE_RANGE) {
        learn_delete(removals, op, call);
    } else if (op->kind == KV_RANGE) {
        if (result && result->count == 0 && result->record_count == 0) {
            learn_missed_read(removals, op, call->reply->number);
        }
    } else {
        bool has_succeeded = !result || result->succeeded;
        const struct kv_op *branch = has_succeeded ? op->txn->success : op->txn->failure;
        uint32_t count = has_succeeded ? op->txn->success_count : op->txn->failure_count;
        for (uint32_t slot = 0; slot < count; slot++) {
            bool has_result = result && slot < result->result_count;
            learn_operation(removals, &branch[slot], has_result ? &result->results[slot] : NULL, call);
        }
    }
}

void campaign_removals_learn_call(struct campaign_removals *removals, const struct sim_recorder *recorder,
                                  const struct sim_event *reply)
{
    const struct wire_request *request = recorder->asked;
    bool is_ok = recorder->answer->status == BASE_OK;
    if ((!is_ok && reply->fields[2] == 0) || removals->entry_count >= ENTRIES_MAX) {
        return;
    }

    struct call call = {.recorder = recorder, .reply = reply};
    if (request->kind == WIRE_KV) {
        learn_operation(removals, &request->op, is_ok ? &recorder->answer->result : NULL, &call);
    } else if (request->kind == WIRE_LEASE_REVOKE) {
        struct lease *lease = lease_of(removals, request->lease);
        if (!lease->end || is_ok) { /* The request says more than the server's proposal. */
            lease->end = removal_of_call(removals, &call);
        }
    }
}

void campaign_removals_learn_lease_end(struct campaign_removals *removals, const struct sim_event *event,
                                       const char *text)
{
    if (removals->entry_count <
        ENTRIES_MAX) { /* A leader may have to propose it again, so the last one counts. */
        lease_of(removals, (int64_t)event->fields[0])->end = add_removal(removals, event, text);
    }
}

/* --- rows --- */

static int compare_reads(const void *number, const void *read)
{
    uint64_t left = *(const uint64_t *)number;
    uint64_t right = ((const struct missed_read *)read)->number;
    return (left > right) - (left < right);
}

static bool has_row(const struct campaign_event *rows, size_t count, const struct removal *removal)
{
    for (size_t slot = 0; slot < count; slot++) {
        if (rows[slot].number == removal->number && rows[slot].machine == removal->machine) {
            return true;
        }
    }
    return false;
}

size_t campaign_removals_find(const struct campaign_removals *removals, const struct campaign_event *rows,
                              size_t count, struct campaign_event out[CAMPAIGN_REMOVAL_ROWS])
{
    size_t found_count = 0;
    if (removals->read_count == 0 || removals->entry_count >= ENTRIES_MAX) { /* A later put may be missing. */
        return 0;
    }

    for (size_t slot = count; slot-- > 0 && found_count < CAMPAIGN_REMOVAL_ROWS;) {
        const struct missed_read *read = bsearch(&rows[slot].number, removals->reads, removals->read_count,
                                                 sizeof *removals->reads, compare_reads);
        bool is_reply = rows[slot].machine > SIM_MEMBERS_MAX;
        if (!read || !is_reply || has_row(rows, count, read->removal) ||
            has_row(out, found_count, read->removal)) {
            continue;
        }

        struct campaign_event *row = &out[found_count++];
        *row = (struct campaign_event){.time_ns = read->removal->time_ns,
                                       .number = read->removal->number,
                                       .machine = read->removal->machine,
                                       .text = campaign_text_copy(read->removal->text),
                                       .kind = CAMPAIGN_ROW_EVENT};
        campaign_names_machine(row->machine, row->member);
    }
    return found_count;
}
