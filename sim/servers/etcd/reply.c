/* Decodes replies and errors of etcd's gRPC API. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/codec.h"

#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/protocols/grpc.h"

/* Parts of etcd's error messages; the first match counts. */
static const struct {
    const char *text;
    enum base_status status;
} errors[] = {
    {"previous leader failure", BASE_TIMEOUT_LEADER_FAIL},
    {"due to connection lost", BASE_TIMEOUT_CONNECTION_LOST},
    {"leader transfer took too long", BASE_TIMEOUT_LEADER_TRANSFER},
    {"request timed out", BASE_TIMEOUT},
    {"deadline exceeded", BASE_TIMEOUT},
    {"leader changed", BASE_LEADER_CHANGED},
    {"etcdserver: no leader", BASE_NO_LEADER},
    {"etcdserver: not leader", BASE_NOT_LEADER},
    {"server stopped", BASE_STOPPED},
    {"unhealthy cluster", BASE_UNHEALTHY},
    {"too many requests", BASE_TOO_MANY_REQUESTS},
    {"request is too large", BASE_REQUEST_TOO_LARGE},
    {"received message larger than max", BASE_REQUEST_TOO_LARGE},
    {"database space exceeded", BASE_NO_SPACE},
    {"corrupt cluster", BASE_CORRUPT},
    {"has been compacted", BASE_COMPACTED},
    {"is a future revision", BASE_FUTURE_REVISION},
    {"key is not provided", BASE_EMPTY_KEY},
    {"watcher range is empty", BASE_EMPTY_RANGE},
    {"key not found", BASE_KEY_NOT_FOUND},
    {"value is provided", BASE_VALUE_PROVIDED},
    {"lease is provided", BASE_LEASE_PROVIDED},
    {"duplicate key", BASE_DUPLICATE_KEY},
    {"too many operations", BASE_TOO_MANY_OPERATIONS},
    {"lease not found", BASE_LEASE_NOT_FOUND},
    {"lease already exists", BASE_LEASE_EXISTS},
    {"too large lease TTL", BASE_LEASE_TTL_TOO_LARGE},
    {"cluster ID mismatch", BASE_CLUSTER_ID_MISMATCH},
    {"member ID already exist", BASE_MEMBER_EXISTS},
    {"Peer URLs already exists", BASE_PEER_URL_EXISTS},
    {"member not found", BASE_MEMBER_NOT_FOUND},
    {"in sync with leader", BASE_LEARNER_NOT_READY},
    {"can only promote a learner", BASE_MEMBER_NOT_LEARNER},
    {"too many learner", BASE_TOO_MANY_LEARNERS},
    {"not enough started members", BASE_NOT_ENOUGH_STARTED_MEMBERS},
    {"not supported for learner", BASE_NOT_SUPPORTED_FOR_LEARNER},
    {"bad leader transferee", BASE_BAD_LEADER_TRANSFEREE},
    {"raft proposal dropped", BASE_PROPOSAL_DROPPED},
    {"permission denied", BASE_PERMISSION_DENIED},
    {"authentication failed", BASE_AUTH_FAILED},
    {"invalid auth token", BASE_AUTH_TOKEN},
    {"user name is empty", BASE_AUTH_TOKEN},
    {"revision of auth store is old", BASE_AUTH_TOKEN},
    {"revision in header is old", BASE_AUTH_TOKEN},
    {"name already exists", BASE_AUTH_EXISTS},
    {"name not found", BASE_AUTH_NOT_FOUND},
    {"is not granted to the", BASE_AUTH_NOT_FOUND},
};

enum base_status etcd_status(int grpc_code, const char *text)
{
    for (size_t i = 0; i < sizeof errors / sizeof errors[0]; i++) {
        if (strstr(text, errors[i].text)) {
            return errors[i].status;
        }
    }
    if (grpc_code == GRPC_INVALID_ARGUMENT || grpc_code == GRPC_UNIMPLEMENTED) {
        return BASE_INVALID;
    }
    if (grpc_code == GRPC_DEADLINE_EXCEEDED) {
        return BASE_TIMEOUT;
    }
    return grpc_code == GRPC_CANCELLED ? BASE_CANCELED : BASE_UNAVAILABLE;
}

static struct kv_record record_of(const Pb__Record *record)
{
    if (!record) {
        return (struct kv_record){0};
    }
    return (struct kv_record){.key = etcd_bytes(record->key),
                              .value = etcd_bytes(record->value),
                              .create_revision = record->create,
                              .mod_revision = record->mod,
                              .version = record->version,
                              .lease = record->lease};
}

static void take_records(Pb__Record *const *records, size_t count, struct base_arena *arena,
                         struct kv_result *out)
{
    struct kv_record *list = etcd_array(arena, count, sizeof *list);
    for (size_t i = 0; i < count; i++) {
        list[i] = record_of(records[i]);
    }
    out->records = list;
    out->record_count = (uint32_t)count;
}

static bool decode_result(enum kv_op_kind kind, struct base_bytes bytes, uint32_t depth,
                          struct base_arena *arena, struct kv_result *out);

static bool decode_txn(struct base_bytes bytes, uint32_t depth, struct base_arena *arena,
                       struct kv_result *out)
{
    const Pb__TxnReply *reply = etcd_unpack(arena, &pb__txn_reply__descriptor, bytes);
    if (!reply || depth == WIRE_DEPTH_MAX) {
        return false;
    }
    struct kv_result *results = etcd_array(arena, reply->n_results, sizeof *results);
    for (size_t i = 0; i < reply->n_results; i++) {
        const Pb__Operation *result = reply->results[i];
        if (result->kind_case == PB__OPERATION__KIND__NOT_SET ||
            !decode_result((enum kv_op_kind)(result->kind_case - PB__OPERATION__KIND_RANGE),
                           etcd_bytes(result->range), depth + 1, arena, &results[i])) {
            return false;
        }
    }
    out->succeeded = reply->succeeded;
    out->results = results;
    out->result_count = (uint32_t)reply->n_results;
    return true;
}

static bool decode_result(enum kv_op_kind kind, struct base_bytes bytes, uint32_t depth,
                          struct base_arena *arena, struct kv_result *out)
{
    out->kind = kind;
    if (kind == KV_TXN) {
        return decode_txn(bytes, depth, arena, out);
    }
    if (kind == KV_DELETE_RANGE) {
        const Pb__DeleteReply *reply = etcd_unpack(arena, &pb__delete_reply__descriptor, bytes);
        if (reply) {
            out->count = reply->count;
            take_records(reply->records, reply->n_records, arena, out);
        }
        return reply != NULL;
    }
    const Pb__RangeReply *reply = etcd_unpack(arena, &pb__range_reply__descriptor, bytes);
    if (reply) {
        out->count = reply->count;
        out->more = reply->more;
        take_records(reply->records, reply->n_records, arena, out);
    }
    return reply != NULL;
}

static void take_grant(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__PairReply *reply = message;
    (void)arena;
    out->lease = reply->first;
    out->ttl_s = reply->second;
}

static void take_renewal(const void *message, struct base_arena *arena, struct wire_response *out)
{
    take_grant(message, arena, out);
    out->status = out->ttl_s > 0 ? BASE_OK : BASE_LEASE_NOT_FOUND;
}

static void take_hash(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__PairReply *reply = message;
    (void)arena;
    out->hash = (uint64_t)reply->first;
    out->compact_revision = reply->second;
}

static void take_ttl(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__TtlReply *reply = message;
    struct base_bytes *keys = etcd_array(arena, reply->n_keys, sizeof *keys);
    for (size_t i = 0; i < reply->n_keys; i++) {
        keys[i] = etcd_bytes(reply->keys[i]);
    }
    out->lease = reply->lease;
    /* An overdue lease that is not revoked yet has a negative TTL too, but keeps its granted one. */
    out->ttl_s = reply->ttl < 0 && reply->granted > 0 ? 0 : reply->ttl;
    out->granted_s = reply->granted;
    out->keys = keys;
    out->key_count = (uint32_t)reply->n_keys;
}

static void take_leases(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__ListReply *reply = message;
    int64_t *leases = etcd_array(arena, reply->n_items, sizeof *leases);
    for (size_t i = 0; i < reply->n_items; i++) {
        leases[i] = (int64_t)reply->items[i]->first;
    }
    out->leases = leases;
    out->lease_count = (uint32_t)reply->n_items;
}

static void take_alarms(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__ListReply *reply = message;
    struct wire_member *alarms = etcd_array(arena, reply->n_items, sizeof *alarms);
    for (size_t i = 0; i < reply->n_items; i++) {
        alarms[i].id = reply->items[i]->first;
        alarms[i].name =
            base_bytes_of(reply->items[i]->second == WIRE_ALARM_CORRUPT ? "corrupt" : "no space");
    }
    out->members = alarms;
    out->member_count = (uint32_t)reply->n_items;
}

static void take_member_list(Pb__Member *const *members, size_t count, struct base_arena *arena,
                             struct wire_response *out)
{
    struct wire_member *list = etcd_array(arena, count, sizeof *list);
    for (size_t i = 0; i < count; i++) {
        list[i].id = members[i]->id;
        list[i].name = etcd_bytes(members[i]->name);
        list[i].is_learner = members[i]->is_learner;
        if (members[i]->n_urls > 0) {
            list[i].peer_url = etcd_bytes(members[i]->urls[0]);
        }
    }
    out->members = list;
    out->member_count = (uint32_t)count;
}

static void take_members(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__MembersReply *reply = message;
    take_member_list(reply->members, reply->n_members, arena, out);
}

static void take_added(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__MemberAddReply *reply = message;
    take_member_list(reply->members, reply->n_members, arena, out);
}

static void take_status(const void *message, struct base_arena *arena, struct wire_response *out)
{
    const Pb__StatusReply *reply = message;
    (void)arena;
    out->leader = reply->leader;
    out->term = reply->term;
    out->applied = reply->applied != 0 ? reply->applied : reply->commit; /* One index before 3.4. */
    out->result.count = (int64_t)reply->commit;
    out->hash = (uint64_t)reply->database_bytes;
}

static void take_backup(const void *message, struct base_arena *arena, struct wire_response *out)
{
    (void)arena;
    out->data = etcd_bytes(((const Pb__SnapshotReply *)message)->data);
}

/* Other replies consist of their header. */
static const struct {
    const ProtobufCMessageDescriptor *type;
    void (*take)(const void *message, struct base_arena *arena, struct wire_response *out);
} replies[WIRE_REQUEST_KIND_COUNT] = {
    [WIRE_LEASE_GRANT] = {&pb__pair_reply__descriptor, take_grant},
    [WIRE_LEASE_KEEPALIVE] = {&pb__pair_reply__descriptor, take_renewal},
    [WIRE_LEASE_TIME_TO_LIVE] = {&pb__ttl_reply__descriptor, take_ttl},
    [WIRE_LEASE_LEASES] = {&pb__list_reply__descriptor, take_leases},
    [WIRE_MEMBER_LIST] = {&pb__members_reply__descriptor, take_members},
    [WIRE_MEMBER_ADD] = {&pb__member_add_reply__descriptor, take_added},
    [WIRE_MEMBER_REMOVE] = {&pb__members_reply__descriptor, take_members},
    [WIRE_MEMBER_UPDATE] = {&pb__members_reply__descriptor, take_members},
    [WIRE_MEMBER_PROMOTE] = {&pb__members_reply__descriptor, take_members},
    [WIRE_STATUS] = {&pb__status_reply__descriptor, take_status},
    [WIRE_ALARM] = {&pb__list_reply__descriptor, take_alarms},
    [WIRE_HASH_KV] = {&pb__pair_reply__descriptor, take_hash},
    [WIRE_BACKUP] = {&pb__snapshot_reply__descriptor, take_backup},
};

bool etcd_decode(enum wire_request_kind kind, enum kv_op_kind operation, struct base_bytes bytes,
                 struct base_arena *arena, struct wire_response *out)
{
    const Pb__Reply *reply = etcd_unpack(arena, &pb__reply__descriptor, bytes);
    *out = (struct wire_response){.status = BASE_OK};
    if (!reply) {
        return false;
    }
    if (reply->header) {
        out->cluster_id = reply->header->cluster;
        out->member_id = reply->header->member;
        out->revision = reply->header->revision;
        out->term = reply->header->term;
    }
    if (kind == WIRE_KV) {
        return decode_result(operation, bytes, 0, arena, &out->result);
    }
    if (!replies[kind].type) {
        return true;
    }
    const void *body = etcd_unpack(arena, replies[kind].type, bytes);
    if (body) {
        replies[kind].take(body, arena, out);
    }
    return body != NULL;
}

bool etcd_decode_watch(struct base_bytes bytes, struct base_arena *arena, struct wire_message *out)
{
    struct wire_response header;
    const Pb__WatchReply *reply = etcd_unpack(arena, &pb__watch_reply__descriptor, bytes);
    if (!reply || !etcd_decode(WIRE_WATCH_CREATE, KV_RANGE, bytes, arena, &header)) {
        return false;
    }
    *out = (struct wire_message){.cluster_id = header.cluster_id, .from = header.member_id};
    if (reply->created || (reply->canceled && reply->compact_revision == 0)) {
        out->kind = WIRE_RESPONSE;
        out->response = header;
        if (reply->canceled) {
            out->response.status =
                etcd_status(reply->created ? GRPC_INVALID_ARGUMENT : GRPC_CANCELLED, reply->reason);
        }
        return true;
    }
    struct kv_event *events = etcd_array(arena, reply->n_events, sizeof *events);
    for (size_t i = 0; i < reply->n_events; i++) {
        const Pb__Event *event = reply->events[i];
        events[i] = (struct kv_event){.is_delete = event->is_delete,
                                      .record = record_of(event->record),
                                      .has_previous = event->previous != NULL,
                                      .previous = record_of(event->previous)};
    }
    out->kind = WIRE_WATCH;
    out->watch = (struct wire_watch){.revision = header.revision,
                                     .compact_revision = reply->compact_revision,
                                     .fragment = reply->fragment,
                                     .event_count = (uint32_t)reply->n_events,
                                     .events = events};
    return true;
}
