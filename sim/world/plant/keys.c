/* Lost writes and stale reads. Both hide a put from a linearizable read that was sent after the put had been
 * acknowledged. The read then returns a value that a client had seen before the put was sent, or, if nothing
 * can have deleted the key, no value. A lost write stays hidden; a stale read happens once, and its reply has
 * the revision before the put. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/state.h"

#include "core/base/hash.h"
#include "sim/base/private_values.h"
#include "sim/base/utf8.h"
#include "sim/world/ending/evidence/served.h"

#include <assert.h>

enum { KEPT_VALUE_BYTES_MAX = 4096, SEARCHED_PUTS_MAX = 256, SHOWN_BYTES = 40 };

struct plant_put {
    struct plant_put *earlier;
    struct plant_key *key;
    uint64_t value_hash;
    uint32_t send_count; /* A value that was sent twice may legally return. */
    uint64_t sent;       /* Stamps; 0 if it has not happened. */
    uint64_t acknowledged;
    uint64_t read;
    int64_t revision;
    int64_t lease;
    struct kv_record record; /* As it was first read. */
};

struct plant_key {
    struct base_bytes name;
    struct plant_put *latest;
    bool may_be_deleted;
    bool had_lease;
};

struct plant_range {
    struct plant_range *next;
    struct base_bytes start;
    struct base_bytes end;
};

static struct base_bytes keep(struct plant *plant, struct base_bytes bytes)
{
    uint8_t *copy = base_arena_alloc(&plant->memory, bytes.size + 1);
    return (struct base_bytes){bytes.size > 0 ? memcpy(copy, bytes.data, bytes.size) : copy, bytes.size};
}

static struct plant_key *find_key(const struct plant *plant, struct base_bytes name)
{
    for (uint32_t slot = 0; slot < plant->now.key_count; slot++) {
        if (base_bytes_equal(plant->now.keys[slot]->name, name)) {
            return plant->now.keys[slot];
        }
    }
    return NULL;
}

static struct plant_key *add_key(struct plant *plant, struct base_bytes name)
{
    struct plant_key *key = find_key(plant, name);
    if (!key && plant->now.key_count < PLANT_KEYS_MAX) {
        key = plant->now.keys[plant->now.key_count++] = base_arena_alloc(&plant->memory, sizeof *key);
        *key = (struct plant_key){.name = keep(plant, name)};
    }
    return key;
}

static struct plant_put *find_put(const struct plant_key *key, struct base_bytes value)
{
    uint64_t hash = base_hash_bytes(0, value);
    struct plant_put *put = key ? key->latest : NULL;
    while (put && put->value_hash != hash) {
        put = put->earlier;
    }
    return put;
}

static struct plant_put *note_put(struct plant *plant, const struct kv_op *op)
{
    struct plant_key *key = add_key(plant, op->key);
    struct plant_put *put = find_put(key, op->value);
    if (!key) {
        return NULL;
    }
    if (!put) {
        put = base_arena_alloc(&plant->memory, sizeof *put);
        *put = (struct plant_put){.earlier = key->latest,
                                  .key = key,
                                  .value_hash = base_hash_bytes(0, op->value),
                                  .sent = plant->now.stamp,
                                  .lease = op->lease};
        key->latest = put;
    }
    put->send_count++;
    key->had_lease |= op->lease != 0;
    return put;
}

static void note_writes(struct plant *plant, const struct kv_op *op)
{
    if (op->kind == KV_PUT) {
        (void)note_put(plant, op);
    } else if (op->kind == KV_DELETE_RANGE && op->range_end.size > 0) {
        struct plant_range *range = base_arena_alloc(&plant->memory, sizeof *range);
        *range = (struct plant_range){plant->now.deletes, keep(plant, op->key), keep(plant, op->range_end)};
        plant->now.deletes = range;
    } else if (op->kind == KV_DELETE_RANGE) {
        struct plant_key *key = add_key(plant, op->key);
        if (key) {
            key->may_be_deleted = true;
        }
    }
    for (uint32_t i = 0; op->kind == KV_TXN && i < op->txn->success_count; i++) {
        note_writes(plant, &op->txn->success[i]);
    }
    for (uint32_t i = 0; op->kind == KV_TXN && i < op->txn->failure_count; i++) {
        note_writes(plant, &op->txn->failure[i]);
    }
}

void plant_keys_sent(struct plant *plant, struct plant_request *request, const struct kv_op *op)
{
    request->is_current_read = op->kind == KV_RANGE && op->revision <= 0 &&
                               !(op->flags & (KV_SERIALIZABLE | KV_KEYS_ONLY | KV_COUNT_ONLY));
    request->is_single_key = op->range_end.size == 0;
    if (op->kind == KV_PUT) {
        request->put = note_put(plant, op);
    } else {
        note_writes(plant, op);
    }
}

static bool may_be_deleted(const struct plant *plant, const struct plant_key *key)
{
    for (const struct plant_range *range = plant->now.deletes; range; range = range->next) {
        bool is_open = range->end.size == 1 && range->end.data[0] == 0;
        if (base_bytes_compare(key->name, range->start) >= 0 &&
            (is_open || base_bytes_compare(key->name, range->end) < 0)) {
            return true;
        }
    }
    return key->may_be_deleted;
}

/* Finds a state that the put has certainly replaced. */
static bool find_older(const struct plant *plant, const struct plant_put *put, struct kv_record *out)
{
    uint32_t count = 0;
    for (const struct plant_put *old = put->earlier; old && count++ < SEARCHED_PUTS_MAX; old = old->earlier) {
        if (old->send_count == 1 && old->read != 0 && old->read < put->sent) {
            *out = old->record;
            return true;
        }
    }
    *out = (struct kv_record){0};
    return !put->key->had_lease && !may_be_deleted(plant, put->key);
}

static void describe(struct plant *plant, const struct plant_request *request, const struct kv_record *record,
                     const char *what)
{
    char key[4 * SHOWN_BYTES];
    char value[4 * SHOWN_BYTES];
    (void)check_utf8_print(key, SHOWN_BYTES, record->key.data, record->key.size);
    struct base_bytes shown = sim_value_shown(record->value);
    (void)check_utf8_print(value, SHOWN_BYTES, shown.data, shown.size);
    plant_describe(plant, request->member, "%s the acknowledged put of \"%s\" = \"%s\"", what, key, value);
}

/* Is it a read of the scenario's own, on a target that guarantees linearizable reads? */
static bool must_be_fresh(const struct plant *plant, const struct plant_request *request)
{
    uint64_t guarantees = plant->world->target->guarantees;
    return request->is_single_key && !sim_client_is_probe(plant->world, request->client) &&
           (guarantees == 0 || (guarantees & CHECK_BIT(HISTORY)) != 0);
}

/* Returns whether the record is to be replaced by `instead`. */
static bool maybe_hide(struct plant *plant, const struct plant_request *request,
                       const struct kv_record *record, struct wire_response *reply, struct kv_record *instead)
{
    struct plant_put *put = find_put(find_key(plant, record->key), record->value);
    *instead = (struct kv_record){0};
    if (!put) {
        return false;
    }
    if (put == plant->now.lost_put) {
        *instead = plant->now.instead;
        return true;
    }
    if (put->lease != 0 && put->lease == plant->now.ended_lease) {
        return true;
    }
    if (put->read == 0 && record->value.size <= KEPT_VALUE_BYTES_MAX) {
        put->read = plant->now.stamp;
        put->record = *record;
        put->record.key = put->key->name;
        put->record.value = keep(plant, record->value);
    }
    if (!request->is_current_read || put->send_count != 1 || put->acknowledged == 0 ||
        put->acknowledged > request->stamp) {
        return false;
    }
    if (put->lease != 0 && put->key->latest == put && !put->earlier && !may_be_deleted(plant, put->key) &&
        plant_lease_is_gone(plant, request, put->lease)) {
        return true;
    }
    if (!find_older(plant, put, instead)) {
        return false;
    }
    if (plant_is_due(plant, PLANT_LOST_WRITE)) {
        plant->now.lost_put = put;
        plant->now.instead = *instead;
        describe(plant, request, record, "from now on, every read lacks");
        return true;
    }
    if (must_be_fresh(plant, request) && plant_is_due(plant, PLANT_STALE_READ)) {
        reply->revision = put->revision > 1 ? put->revision - 1 : reply->revision;
        describe(plant, request, record, "one read returns the state before");
        return true;
    }
    return false;
}

void plant_keys_replied(struct plant *plant, const struct plant_request *request, struct wire_response *reply)
{
    struct kv_result *result = &reply->result;
    if (request->put) {
        request->put->acknowledged = plant->now.stamp;
        request->put->revision = reply->revision;
    }
    if (result->kind != KV_RANGE || result->record_count == 0) {
        return;
    }
    struct kv_record *records = base_arena_alloc(&plant->reply, result->record_count * sizeof *records);
    uint32_t count = 0;
    for (uint32_t i = 0; i < result->record_count; i++) {
        struct kv_record instead;
        if (!maybe_hide(plant, request, &result->records[i], reply, &instead)) {
            records[count++] = result->records[i];
        } else if (instead.key.data) {
            records[count++] = instead;
        }
    }
    assert(count == result->record_count || plant->now.is_planted);
    result->count -= result->record_count - count;
    result->record_count = count;
    result->records = records;
}
