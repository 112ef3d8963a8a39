/* Walks over a reply and counts the ways to damage it. Fields have the names of etcd's rpc.proto. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client/fields/damage.h"

#include <assert.h>
#include <string.h>

static struct damage *wanted;
static const char *method;

static bool is_due(const char *field, const char *how)
{
    if (wanted->how || wanted->skipped-- > 0) {
        return false;
    }
    *wanted = (struct damage){.method = method, .field = field, .how = how};
    return true;
}

/* The arrays of a flat copy belong to it. */
static void *writable(const void *items)
{
    return (void *)(uintptr_t)items;
}

static void number(const char *field, int64_t *value)
{
    *value += is_due(field, "one more");
    *value += is_due(field, "far more") ? 1000 : 0;
    *value -= *value != 0 && is_due(field, "one less");
    if (*value != 0 && is_due(field, "zero")) {
        *value = 0;
    }
}

static void flag(const char *field, bool *value)
{
    *value ^= is_due(field, "inverted");
}

static void bytes(const char *field, struct base_bytes *value)
{
    if (is_due(field, "replaced")) {
        *value = base_bytes_of("tour/damaged");
    } else if (value->size > 0 && is_due(field, "cut short")) {
        value->size--;
    }
}

/* Returns the items to use instead. */
static const void *list(const char *field, const void *items, uint32_t *count, size_t size, bool is_ordered)
{
    static _Alignas(16) char copy[1 << 16];
    const char *from = items;
    assert((*count + 1) * size <= sizeof copy);
    for (size_t at = 0, end = *count * size; at < end; at += size) {
        if (is_due(field, "one dropped")) {
            memcpy(copy, from, at);
            memcpy(copy + at, from + at + size, end - at - size);
            --*count;
            return copy;
        }
        if (is_due(field, "one repeated")) {
            memcpy(copy, from, at + size);
            memcpy(copy + at + size, from + at, end - at);
            ++*count;
            return copy;
        }
        if (is_ordered && at > 0 && is_due(field, "two swapped")) {
            memcpy(copy, from, end);
            memcpy(copy + at, from + at - size, size);
            memcpy(copy + at - size, from + at, size);
            return copy;
        }
    }
    return items;
}

static void record(struct kv_record *one)
{
    const char *outer = method;
    method = "KeyValue";
    bytes("key", &one->key);
    bytes("value", &one->value);
    number("create_revision", &one->create_revision);
    number("mod_revision", &one->mod_revision);
    number("version", &one->version);
    number("lease", &one->lease);
    method = outer;
}

static void result(const struct kv_op *op, struct kv_result *one)
{
    static const struct kv_record stranger = {{(const uint8_t *)"tour/a", 6}, {0}, 2, 2, 1, 0};
    static const char *const names[][2] = {[KV_RANGE] = {"Range", "kvs"},
                                           [KV_PUT] = {"Put", "prev_kv"},
                                           [KV_DELETE_RANGE] = {"DeleteRange", "prev_kvs"},
                                           [KV_TXN] = {"Txn", "responses"}};
    const char *items = names[op->kind][1];
    for (uint32_t slot = 0; slot < one->result_count; slot++) {
        result(one->succeeded ? &op->txn->success[slot] : &op->txn->failure[slot],
               writable(&one->results[slot]));
    }
    method = names[op->kind][0];
    if (op->kind == KV_TXN) {
        flag("succeeded", &one->succeeded);
        one->results = list(items, one->results, &one->result_count, sizeof *one, false);
        return;
    }
    if (op->kind == KV_RANGE) {
        flag("more", &one->more);
        number("count", &one->count);
    } else if (op->kind == KV_DELETE_RANGE) {
        number("deleted", &one->count);
    }
    for (uint32_t slot = 0; slot < one->record_count; slot++) {
        record(writable(&one->records[slot]));
    }
    one->records = list(items, one->records, &one->record_count, sizeof stranger, true);
    if (one->record_count == 0 && is_due(items, "one invented")) {
        one->records = &stranger;
        one->record_count = 1;
    }
}

static void events(struct wire_watch *batch)
{
    method = "Watch";
    if (batch->compact_revision != 0) {
        number("compact_revision", &batch->compact_revision);
        return;
    }
    if (is_due("canceled", "by an unrequested compaction")) {
        batch->compact_revision = batch->revision + 1;
    }
    if (batch->fragment) {
        flag("fragment", &batch->fragment);
    } else {
        number("revision", &batch->revision);
    }
    for (uint32_t slot = 0; slot < batch->event_count; slot++) {
        struct kv_event *event = writable(&batch->events[slot]);
        record(&event->record);
        if (event->has_previous) {
            record(&event->previous);
        }
        flag("type", &event->is_delete);
        flag("prev_kv", &event->has_previous);
    }
    batch->events = list("events", batch->events, &batch->event_count, sizeof *batch->events, true);
}

/* An error has no other field. */
static void error(struct wire_response *reply, const char *field, enum base_status status)
{
    const char *outer = method;
    method = "Error";
    if (reply->status != status && is_due(field, "in place of the outcome")) {
        *reply = (struct wire_response){.id = reply->id, .status = status};
    }
    method = outer;
}

static void lease(enum wire_request_kind kind, struct wire_response *reply)
{
    if (kind == WIRE_LEASE_LEASES) {
        for (uint32_t slot = 0; slot < reply->lease_count; slot++) {
            number("leases", writable(&reply->leases[slot]));
        }
        reply->leases = list("leases", reply->leases, &reply->lease_count, sizeof *reply->leases, false);
    } else if (kind != WIRE_LEASE_REVOKE) {
        number("ID", &reply->lease);
        number("TTL", &reply->ttl_s);
    }
    if (kind == WIRE_LEASE_TIME_TO_LIVE) {
        number("grantedTTL", &reply->granted_s);
        for (uint32_t slot = 0; slot < reply->key_count; slot++) {
            bytes("keys", writable(&reply->keys[slot]));
        }
        reply->keys = list("keys", reply->keys, &reply->key_count, sizeof *reply->keys, false);
    }
    method = "Lease";
    number("revision", &reply->revision);
}

static void success(const struct wire_request *request, struct wire_response *reply)
{
    static const char *const leases[WIRE_REQUEST_KIND_COUNT] = {[WIRE_LEASE_GRANT] = "Grant",
                                                                [WIRE_LEASE_KEEPALIVE] = "KeepAlive",
                                                                [WIRE_LEASE_TIME_TO_LIVE] = "TimeToLive",
                                                                [WIRE_LEASE_LEASES] = "Leases",
                                                                [WIRE_LEASE_REVOKE] = "Revoke"};
    if (request->kind == WIRE_KV || request->kind == WIRE_COMPACT) {
        method = "KV";
        number("revision", &reply->revision);
        number("member_id", (int64_t *)&reply->member_id);
        number("cluster_id", (int64_t *)&reply->cluster_id);
        number("raft_term", (int64_t *)&reply->term);
    }
    if (request->kind == WIRE_KV) {
        result(&request->op, &reply->result);
    } else if (request->kind == WIRE_WATCH_CREATE) {
        method = "Watch";
        number("revision", &reply->revision);
    } else if (leases[request->kind]) {
        method = leases[request->kind];
        lease(request->kind, reply);
    }
}

bool damage_apply(struct damage *damage, const struct wire_request *request, struct wire_message *reply)
{
    wanted = damage;
    if (!request) {
        events(&reply->watch);
        return damage->how != NULL;
    }
    if (reply->response.status == BASE_OK) {
        success(request, &reply->response);
    }
    if (request->kind == WIRE_KV || request->kind == WIRE_COMPACT) {
        error(&reply->response, "Compacted", BASE_COMPACTED);
        error(&reply->response, "FutureRev", BASE_FUTURE_REVISION);
    }
    if (request->kind == WIRE_KV) {
        error(&reply->response, "KeyNotFound", BASE_KEY_NOT_FOUND);
    }
    if (request->kind == WIRE_KV || request->kind == WIRE_LEASE_KEEPALIVE ||
        request->kind == WIRE_LEASE_REVOKE) {
        error(&reply->response, "LeaseNotFound", BASE_LEASE_NOT_FOUND);
    }
    return damage->how != NULL;
}
