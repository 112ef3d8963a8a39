/* Encodes requests for etcd's gRPC API. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/codec.h"

#include "core/wire/auth.h"
#include "sim/servers/etcd/protobuf.h"

#define METHOD(name) "/etcdserverpb." name

enum { ALARM_GET, ALARM_ACTIVATE, ALARM_DEACTIVATE, FILTER_NO_PUT = 0, FILTER_NO_DELETE = 1 };

static ProtobufCBinaryData encode_op(const struct kv_op *op, struct base_arena *arena);

static ProtobufCBinaryData encode_scalars(uint64_t first, uint64_t second, uint64_t third,
                                          struct base_arena *arena)
{
    Pb__Scalars message = PB__SCALARS__INIT;
    message.first = first;
    message.second = second;
    message.third = third;
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode_range(const struct kv_op *op, struct base_arena *arena)
{
    Pb__Range message = PB__RANGE__INIT;
    message.key = etcd_binary(op->key);
    message.range_end = etcd_binary(op->range_end);
    message.limit = op->limit;
    message.revision = op->revision;
    message.sort_order = op->sort_order;
    message.sort_target = op->sort_target;
    message.serializable = (op->flags & KV_SERIALIZABLE) != 0;
    message.keys_only = (op->flags & KV_KEYS_ONLY) != 0;
    message.count_only = (op->flags & KV_COUNT_ONLY) != 0;
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode_put(const struct kv_op *op, struct base_arena *arena)
{
    Pb__Put message = PB__PUT__INIT;
    message.key = etcd_binary(op->key);
    message.value = etcd_binary(op->value);
    message.lease = op->lease;
    message.previous = (op->flags & KV_PREV_KV) != 0;
    message.ignore_value = (op->flags & KV_IGNORE_VALUE) != 0;
    message.ignore_lease = (op->flags & KV_IGNORE_LEASE) != 0;
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode_delete(const struct kv_op *op, struct base_arena *arena)
{
    Pb__Delete message = PB__DELETE__INIT;
    message.key = etcd_binary(op->key);
    message.range_end = etcd_binary(op->range_end);
    message.previous = (op->flags & KV_PREV_KV) != 0;
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode_compare(const struct kv_compare *compare, struct base_arena *arena)
{
    static const uint32_t relations[] = {[KV_EQUAL] = 0, [KV_GREATER] = 1, [KV_LESS] = 2, [KV_NOT_EQUAL] = 3};
    Pb__Compare message = PB__COMPARE__INIT;
    message.relation = relations[compare->relation];
    message.target = compare->target;
    message.key = etcd_binary(compare->key);
    message.range_end = etcd_binary(compare->range_end);
    /* The operands are numbered in the order of the targets, and the integers share their storage. */
    message.operand_case = (Pb__Compare__OperandCase)(PB__COMPARE__OPERAND_VERSION + message.target);
    if (compare->target == KV_COMPARE_VALUE) {
        message.value = etcd_binary(compare->value);
    } else {
        message.version = compare->number;
    }
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData *encode_branch(const struct kv_op *ops, uint32_t count, struct base_arena *arena)
{
    ProtobufCBinaryData *branch = etcd_array(arena, count, sizeof *branch);
    for (uint32_t i = 0; i < count; i++) {
        Pb__Operation message = PB__OPERATION__INIT;
        message.kind_case = (Pb__Operation__KindCase)(PB__OPERATION__KIND_RANGE + (uint32_t)ops[i].kind);
        message.range = encode_op(&ops[i], arena);
        branch[i] = etcd_pack(arena, &message.base);
    }
    return branch;
}

static ProtobufCBinaryData encode_txn(const struct kv_op *op, struct base_arena *arena)
{
    const struct kv_txn *txn = op->txn;
    Pb__Txn message = PB__TXN__INIT;
    message.n_compares = txn->compare_count;
    message.compares = etcd_array(arena, txn->compare_count, sizeof *message.compares);
    for (uint32_t i = 0; i < txn->compare_count; i++) {
        message.compares[i] = encode_compare(&txn->compares[i], arena);
    }
    message.n_success = txn->success_count;
    message.success = encode_branch(txn->success, txn->success_count, arena);
    message.n_failure = txn->failure_count;
    message.failure = encode_branch(txn->failure, txn->failure_count, arena);
    return etcd_pack(arena, &message.base);
}

static const struct {
    const char *path;
    ProtobufCBinaryData (*encode)(const struct kv_op *op, struct base_arena *arena);
} operations[] = {
    [KV_RANGE] = {METHOD("KV/Range"), encode_range},
    [KV_PUT] = {METHOD("KV/Put"), encode_put},
    [KV_DELETE_RANGE] = {METHOD("KV/DeleteRange"), encode_delete},
    [KV_TXN] = {METHOD("KV/Txn"), encode_txn},
};

static ProtobufCBinaryData encode_op(const struct kv_op *op, struct base_arena *arena)
{
    return operations[op->kind].encode(op, arena);
}

static ProtobufCBinaryData encode_watch(const struct wire_request *request, struct base_arena *arena)
{
    Pb__Watch message = PB__WATCH__INIT;
    Pb__WatchCreate create = PB__WATCH_CREATE__INIT;
    Pb__Scalars empty = PB__SCALARS__INIT;
    uint32_t filters[2];
    uint32_t flags = request->op.flags;
    create.key = etcd_binary(request->op.key);
    create.range_end = etcd_binary(request->op.range_end);
    create.revision = request->revision;
    create.progress = (flags & KV_WATCH_PROGRESS) != 0;
    create.previous = (flags & KV_WATCH_PREV_KV) != 0;
    create.fragment = (flags & KV_WATCH_FRAGMENT) != 0;
    create.filters = filters;
    if (flags & KV_WATCH_NO_PUT) {
        filters[create.n_filters++] = FILTER_NO_PUT;
    }
    if (flags & KV_WATCH_NO_DELETE) {
        filters[create.n_filters++] = FILTER_NO_DELETE;
    }
    message.create = request->kind == WIRE_WATCH_CREATE ? &create : NULL;
    message.progress = request->kind == WIRE_WATCH_PROGRESS ? &empty : NULL;
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode_member(const struct wire_request *request, struct base_arena *arena)
{
    ProtobufCBinaryData url = etcd_binary(request->member.peer_url);
    Pb__MemberAdd add = PB__MEMBER_ADD__INIT;
    Pb__MemberUpdate update = PB__MEMBER_UPDATE__INIT;
    add.n_urls = update.n_urls = 1;
    add.urls = update.urls = &url;
    add.is_learner = request->member.is_learner;
    update.id = request->member.id;
    return etcd_pack(arena, request->kind == WIRE_MEMBER_ADD ? &add.base : &update.base);
}

static ProtobufCBinaryData encode_permission(const struct wire_auth_change *change, struct base_arena *arena)
{
    Pb__Permission permission = PB__PERMISSION__INIT;
    Pb__RoleGrant grant = PB__ROLE_GRANT__INIT;
    Pb__RoleRevoke revoke = PB__ROLE_REVOKE__INIT;
    grant.role = revoke.role = etcd_binary(change->role);
    permission.key = revoke.key = etcd_binary(change->key);
    permission.range_end = revoke.range_end = etcd_binary(change->range_end);
    permission.access = change->access - WIRE_ACCESS_READ;
    grant.permission = &permission;
    return etcd_pack(arena, change->action == WIRE_AUTH_GRANT_PERMISSION ? &grant.base : &revoke.base);
}

/* The names that are set follow each other: user, then role or password. */
static ProtobufCBinaryData encode_auth(const struct wire_auth_change *change, struct base_arena *arena)
{
    Pb__Names message = PB__NAMES__INIT;
    if (change->action >= WIRE_AUTH_GRANT_PERMISSION) {
        return encode_permission(change, arena);
    }
    message.first = etcd_binary(change->user.size > 0 ? change->user : change->role);
    message.second =
        etcd_binary(change->user.size > 0 && change->role.size > 0 ? change->role : change->password);
    return etcd_pack(arena, &message.base);
}

static ProtobufCBinaryData encode(const struct wire_request *request, struct base_arena *arena)
{
    switch (request->kind) {
    case WIRE_KV:
        return encode_op(&request->op, arena);
    case WIRE_COMPACT:
    case WIRE_HASH_KV:
        return encode_scalars((uint64_t)request->revision, request->physical, 0, arena);
    case WIRE_LEASE_GRANT:
        return encode_scalars((uint64_t)request->ttl_s, (uint64_t)request->lease, 0, arena);
    case WIRE_LEASE_REVOKE:
    case WIRE_LEASE_KEEPALIVE:
    case WIRE_LEASE_TIME_TO_LIVE:
        return encode_scalars((uint64_t)request->lease, request->keys, 0, arena);
    case WIRE_WATCH_CREATE:
    case WIRE_WATCH_PROGRESS:
        return encode_watch(request, arena);
    case WIRE_MEMBER_LIST:
        return encode_scalars((request->op.flags & KV_SERIALIZABLE) == 0, 0, 0, arena);
    case WIRE_MEMBER_ADD:
    case WIRE_MEMBER_UPDATE:
        return encode_member(request, arena);
    case WIRE_MEMBER_REMOVE:
    case WIRE_MEMBER_PROMOTE:
    case WIRE_MOVE_LEADER:
        return encode_scalars(request->member.id, 0, 0, arena);
    case WIRE_ALARM:
        if (request->alarm == WIRE_ALARM_NO_SPACE || request->alarm == WIRE_ALARM_CORRUPT) {
            return encode_scalars(ALARM_ACTIVATE, request->member.id, request->alarm, arena);
        }
        return encode_scalars(ALARM_GET, 0, 0, arena);
    case WIRE_OPERATION:
    case WIRE_LEASE_LEASES:
    case WIRE_STATUS:
    case WIRE_BACKUP:
    case WIRE_DEFRAGMENT:
    case WIRE_LEASE_CHECKPOINT:
    case WIRE_WATCH_CANCEL:
    case WIRE_MEMBER_PUBLISH:
    case WIRE_MEMBER_CHANGE:
    case WIRE_REQUEST_KIND_COUNT:
        break;
    }
    return (ProtobufCBinaryData){0};
}

static const char *const paths[WIRE_REQUEST_KIND_COUNT] = {
    [WIRE_COMPACT] = METHOD("KV/Compact"),
    [WIRE_LEASE_GRANT] = METHOD("Lease/LeaseGrant"),
    [WIRE_LEASE_REVOKE] = METHOD("Lease/LeaseRevoke"),
    [WIRE_LEASE_KEEPALIVE] = METHOD("Lease/LeaseKeepAlive"),
    [WIRE_LEASE_TIME_TO_LIVE] = METHOD("Lease/LeaseTimeToLive"),
    [WIRE_LEASE_LEASES] = METHOD("Lease/LeaseLeases"),
    [WIRE_WATCH_CREATE] = METHOD("Watch/Watch"),
    [WIRE_MEMBER_LIST] = METHOD("Cluster/MemberList"),
    [WIRE_MEMBER_ADD] = METHOD("Cluster/MemberAdd"),
    [WIRE_MEMBER_REMOVE] = METHOD("Cluster/MemberRemove"),
    [WIRE_MEMBER_UPDATE] = METHOD("Cluster/MemberUpdate"),
    [WIRE_MEMBER_PROMOTE] = METHOD("Cluster/MemberPromote"),
    [WIRE_MOVE_LEADER] = METHOD("Maintenance/MoveLeader"),
    [WIRE_STATUS] = METHOD("Maintenance/Status"),
    [WIRE_ALARM] = METHOD("Maintenance/Alarm"),
    [WIRE_HASH_KV] = METHOD("Maintenance/HashKV"),
    [WIRE_BACKUP] = METHOD("Maintenance/Snapshot"),
    [WIRE_DEFRAGMENT] = METHOD("Maintenance/Defragment"),
};

static const char *const auth_paths[WIRE_AUTH_COUNT] = {
    [WIRE_AUTH_ADD_USER] = METHOD("Auth/UserAdd"),
    [WIRE_AUTH_REMOVE_USER] = METHOD("Auth/UserDelete"),
    [WIRE_AUTH_SET_PASSWORD] = METHOD("Auth/UserChangePassword"),
    [WIRE_AUTH_ADD_ROLE] = METHOD("Auth/RoleAdd"),
    [WIRE_AUTH_REMOVE_ROLE] = METHOD("Auth/RoleDelete"),
    [WIRE_AUTH_GRANT_ROLE] = METHOD("Auth/UserGrantRole"),
    [WIRE_AUTH_REVOKE_ROLE] = METHOD("Auth/UserRevokeRole"),
    [WIRE_AUTH_GRANT_PERMISSION] = METHOD("Auth/RoleGrantPermission"),
    [WIRE_AUTH_REVOKE_PERMISSION] = METHOD("Auth/RoleRevokePermission"),
};

const char *etcd_encode(const struct wire_request *request, struct base_arena *arena, struct base_bytes *out)
{
    const char *path = request->kind == WIRE_KV ? operations[request->op.kind].path : paths[request->kind];
    struct wire_auth_change change;
    if (wire_auth_read(request, &change)) {
        *out = etcd_bytes(encode_auth(&change, arena));
        return auth_paths[change.action];
    }
    *out = etcd_bytes(encode(request, arena));
    return path;
}

const char *etcd_encode_disarm(const struct wire_member *alarm, struct base_arena *arena,
                               struct base_bytes *out)
{
    bool is_corrupt = base_bytes_equal(alarm->name, base_bytes_of("corrupt"));
    uint64_t type = is_corrupt ? WIRE_ALARM_CORRUPT : WIRE_ALARM_NO_SPACE;
    *out = etcd_bytes(encode_scalars(ALARM_DEACTIVATE, alarm->id, type, arena));
    return paths[WIRE_ALARM];
}
