/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/request_decoder.h"

#include "core/wire/auth.h"
#include "sim/check/client/other_clients.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/protocols/buffer.h"

#define ETCD(name) "etcdserverpb." name
#define NONE WIRE_REQUEST_KIND_COUNT

/* A name that ends with a dot or a slash is a prefix. The first match counts. */
static const struct etcd_method methods[] = {
    {ETCD("KV/Range"), ETCD_READS, WIRE_KV, KV_RANGE},
    {ETCD("KV/RangeStream"), ETCD_READS, NONE, 0},
    {ETCD("KV/Put"), ETCD_WRITES, WIRE_KV, KV_PUT},
    {ETCD("KV/DeleteRange"), ETCD_WRITES, WIRE_KV, KV_DELETE_RANGE},
    {ETCD("KV/Txn"), ETCD_WRITES, WIRE_KV, KV_TXN},
    {ETCD("KV/Compact"), ETCD_COMPACTS, WIRE_COMPACT, 0},
    {ETCD("Watch/Watch"), ETCD_READS, WIRE_WATCH_CREATE, 0},
    {ETCD("Lease/LeaseGrant"), ETCD_CHANGES_ANYTHING, WIRE_LEASE_GRANT, 0},
    {ETCD("Lease/LeaseRevoke"), ETCD_CHANGES_ANYTHING, WIRE_LEASE_REVOKE, 0},
    {ETCD("Lease/LeaseKeepAlive"), ETCD_CHANGES_ANYTHING, WIRE_LEASE_KEEPALIVE, 0},
    {ETCD("Lease/LeaseTimeToLive"), ETCD_READS, WIRE_LEASE_TIME_TO_LIVE, 0},
    {ETCD("Lease/LeaseLeases"), ETCD_READS, WIRE_LEASE_LEASES, 0},
    {ETCD("Cluster/MemberList"), ETCD_READS, WIRE_MEMBER_LIST, 0},
    {ETCD("Cluster/MemberAdd"), ETCD_CHANGES_MEMBERS, WIRE_MEMBER_ADD, 0},
    {ETCD("Cluster/MemberRemove"), ETCD_CHANGES_MEMBERS, WIRE_MEMBER_REMOVE, 0},
    {ETCD("Cluster/MemberUpdate"), ETCD_CHANGES_MEMBERS, WIRE_MEMBER_UPDATE, 0},
    {ETCD("Cluster/MemberPromote"), ETCD_CHANGES_MEMBERS, WIRE_MEMBER_PROMOTE, 0},
    {ETCD("Maintenance/Status"), ETCD_READS, WIRE_STATUS, 0},
    {ETCD("Maintenance/Alarm"), ETCD_CHANGES_ALARMS, NONE, 0},
    {ETCD("Maintenance/MoveLeader"), ETCD_TRANSFERS, NONE, 0},
    {ETCD("Maintenance/"), ETCD_IGNORED, NONE, 0},
    {ETCD("Auth/UserAdd"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_ADD_USER},
    {ETCD("Auth/UserDelete"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_REMOVE_USER},
    {ETCD("Auth/UserChangePassword"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_SET_PASSWORD},
    {ETCD("Auth/RoleAdd"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_ADD_ROLE},
    {ETCD("Auth/RoleDelete"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_REMOVE_ROLE},
    {ETCD("Auth/UserGrantRole"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_GRANT_ROLE},
    {ETCD("Auth/UserRevokeRole"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_REVOKE_ROLE},
    {ETCD("Auth/RoleGrantPermission"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_GRANT_PERMISSION},
    {ETCD("Auth/RoleRevokePermission"), ETCD_CHANGES_USERS, WIRE_OPERATION, WIRE_AUTH_REVOKE_PERMISSION},
    {ETCD("Auth/AuthEnable"), ETCD_CHANGES_USERS, NONE, 0},
    {ETCD("Auth/AuthDisable"), ETCD_CHANGES_USERS, NONE, 0},
    {ETCD("Auth/"), ETCD_IGNORED, NONE, 0},
    {"v3lockpb.Lock/Lock", ETCD_QUEUES, NONE, 0},
    {"v3lockpb.Lock/Unlock", ETCD_UNLOCKS, NONE, 0},
    {"v3electionpb.Election/Campaign", ETCD_QUEUES, NONE, 0},
    {"v3electionpb.Election/Proclaim", ETCD_PROCLAIMS, NONE, 0},
    {"v3electionpb.Election/Resign", ETCD_RESIGNS, NONE, 0},
    {"v3electionpb.Election/Leader", ETCD_IGNORED, NONE, 0},
    {"v3electionpb.Election/Observe", ETCD_IGNORED, NONE, 0},
    {"grpc.", ETCD_IGNORED, NONE, 0}, /* Health and reflection. */
    {ETCD(""), ETCD_CHANGES_ANYTHING, NONE, 0},
    {"v3lockpb.", ETCD_CHANGES_ANYTHING, NONE, 0},
    {"v3electionpb.", ETCD_CHANGES_ANYTHING, NONE, 0},
};

const struct etcd_method *etcd_method_of(const char *path)
{
    path += path[0] == '/';
    for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++) {
        size_t size = strlen(methods[i].name);
        if (strncmp(path, methods[i].name, size) == 0 &&
            (path[size] == '\0' || strchr("./", path[size - 1]))) {
            return &methods[i];
        }
    }
    return NULL;
}

/* A field of a later version could change what the request means. */
static const void *unpack_known(struct base_arena *arena, const ProtobufCMessageDescriptor *type,
                                struct base_bytes bytes)
{
    const ProtobufCMessage *message = etcd_unpack(arena, type, bytes);
    return message && message->n_unknown_fields == 0 ? message : NULL;
}

static bool decode_range(struct base_bytes bytes, struct base_arena *arena, struct kv_op *out)
{
    const Pb__Range *range = unpack_known(arena, &pb__range__descriptor, bytes);
    if (!range || range->sort_order > KV_SORT_DESCEND || range->sort_target > KV_SORT_VALUE) {
        return false;
    }
    const struct check_range_filter filter = {range->modified_min, range->modified_max, range->created_min,
                                              range->created_max};
    *out = (struct kv_op){.kind = KV_RANGE,
                          .key = etcd_bytes(range->key),
                          .range_end = etcd_bytes(range->range_end),
                          .limit = range->limit,
                          .revision = range->revision,
                          .sort_order = (enum kv_sort_order)range->sort_order,
                          .sort_target = (enum kv_sort_target)range->sort_target,
                          .flags = (range->serializable ? KV_SERIALIZABLE : 0u) |
                                   (range->keys_only ? KV_KEYS_ONLY : 0u) |
                                   (range->count_only ? KV_COUNT_ONLY : 0u)};
    if ((filter.modified_min | filter.modified_max | filter.created_min | filter.created_max) != 0) {
        out->flags |= CHECK_RANGE_FILTERED;
        out->value = base_arena_copy(arena, (struct base_bytes){(const uint8_t *)&filter, sizeof filter});
    }
    return true;
}

static bool decode_put(struct base_bytes bytes, struct base_arena *arena, struct kv_op *out)
{
    const Pb__Put *put = unpack_known(arena, &pb__put__descriptor, bytes);
    if (put) {
        *out = (struct kv_op){.kind = KV_PUT,
                              .key = etcd_bytes(put->key),
                              .value = etcd_bytes(put->value),
                              .lease = put->lease,
                              .flags = (put->previous ? KV_PREV_KV : 0u) |
                                       (put->ignore_value ? KV_IGNORE_VALUE : 0u) |
                                       (put->ignore_lease ? KV_IGNORE_LEASE : 0u)};
    }
    return put != NULL;
}

static bool decode_delete(struct base_bytes bytes, struct base_arena *arena, struct kv_op *out)
{
    const Pb__Delete *removal = unpack_known(arena, &pb__delete__descriptor, bytes);
    if (removal) {
        *out = (struct kv_op){.kind = KV_DELETE_RANGE,
                              .key = etcd_bytes(removal->key),
                              .range_end = etcd_bytes(removal->range_end),
                              .flags = removal->previous ? KV_PREV_KV : 0u};
    }
    return removal != NULL;
}

static bool decode_compare(struct base_bytes bytes, struct base_arena *arena, struct kv_compare *out)
{
    static const enum kv_relation relations[] = {KV_EQUAL, KV_GREATER, KV_LESS, KV_NOT_EQUAL};
    const Pb__Compare *compare = unpack_known(arena, &pb__compare__descriptor, bytes);
    if (!compare || compare->relation >= sizeof relations / sizeof relations[0] ||
        compare->target > KV_COMPARE_LEASE) {
        return false;
    }
    *out = (struct kv_compare){.key = etcd_bytes(compare->key),
                               .range_end = etcd_bytes(compare->range_end),
                               .target = (enum kv_compare_target)compare->target,
                               .relation = relations[compare->relation]};
    /* etcd takes an operand that does not fit the target for zero or empty. The integers share their storage. */
    bool fits = compare->operand_case == PB__COMPARE__OPERAND_VERSION + compare->target;
    if (fits && out->target == KV_COMPARE_VALUE) {
        out->value = etcd_bytes(compare->value);
    } else if (fits) {
        out->number = compare->version;
    }
    return true;
}

static bool decode_op(enum kv_op_kind kind, struct base_bytes bytes, uint32_t depth, struct base_arena *arena,
                      struct kv_op *out);

/* NULL if an operation cannot be decoded. */
static const struct kv_op *decode_branch(const ProtobufCBinaryData *branch, size_t count, uint32_t depth,
                                         struct base_arena *arena)
{
    struct kv_op *ops = etcd_array(arena, count, sizeof *ops);
    for (size_t i = 0; i < count; i++) {
        const Pb__Operation *op = unpack_known(arena, &pb__operation__descriptor, etcd_bytes(branch[i]));
        if (!op || op->kind_case == PB__OPERATION__KIND__NOT_SET ||
            !decode_op((enum kv_op_kind)(op->kind_case - PB__OPERATION__KIND_RANGE), etcd_bytes(op->range),
                       depth, arena, &ops[i])) {
            return NULL;
        }
    }
    return ops;
}

static bool decode_txn(struct base_bytes bytes, uint32_t depth, struct base_arena *arena, struct kv_op *out)
{
    const Pb__Txn *message = depth < WIRE_DEPTH_MAX ? unpack_known(arena, &pb__txn__descriptor, bytes) : NULL;
    if (!message) {
        return false;
    }
    struct kv_compare *compares = etcd_array(arena, message->n_compares, sizeof *compares);
    for (size_t i = 0; i < message->n_compares; i++) {
        if (!decode_compare(etcd_bytes(message->compares[i]), arena, &compares[i])) {
            return false;
        }
    }
    struct kv_txn *txn = etcd_array(arena, 1, sizeof *txn);
    txn->compare_count = (uint32_t)message->n_compares;
    txn->success_count = (uint32_t)message->n_success;
    txn->failure_count = (uint32_t)message->n_failure;
    txn->compares = compares;
    txn->success = decode_branch(message->success, message->n_success, depth + 1, arena);
    txn->failure = decode_branch(message->failure, message->n_failure, depth + 1, arena);
    *out = (struct kv_op){.kind = KV_TXN, .txn = txn};
    return txn->success && txn->failure;
}

static bool decode_op(enum kv_op_kind kind, struct base_bytes bytes, uint32_t depth, struct base_arena *arena,
                      struct kv_op *out)
{
    if (kind == KV_TXN) {
        return decode_txn(bytes, depth, arena, out);
    }
    return (kind == KV_RANGE ? decode_range : kind == KV_PUT ? decode_put : decode_delete)(bytes, arena, out);
}

static bool decode_watch(struct base_bytes bytes, struct base_arena *arena, struct wire_request *out)
{
    enum { FILTER_NO_PUT, FILTER_NO_DELETE };
    const Pb__Watch *watch = unpack_known(arena, &pb__watch__descriptor, bytes);
    if (!watch || !!watch->create + !!watch->cancel + !!watch->progress != 1) {
        return false;
    }
    if (!watch->create) {
        out->kind = watch->cancel ? WIRE_WATCH_CANCEL : WIRE_WATCH_PROGRESS;
        out->watch = watch->cancel ? watch->cancel->first : 0;
        return true;
    }
    const Pb__WatchCreate *create = watch->create;
    out->op.key = create->key.len > 0 ? etcd_bytes(create->key) : (struct base_bytes){(const uint8_t *)"", 1};
    out->op.range_end = etcd_bytes(create->range_end);
    out->op.flags = (create->previous ? KV_WATCH_PREV_KV : 0u) | (create->progress ? KV_WATCH_PROGRESS : 0u) |
                    (create->fragment ? KV_WATCH_FRAGMENT : 0u);
    out->revision = create->revision;
    for (size_t i = 0; i < create->n_filters; i++) {
        out->op.flags |= create->filters[i] == FILTER_NO_PUT      ? KV_WATCH_NO_PUT
                         : create->filters[i] == FILTER_NO_DELETE ? KV_WATCH_NO_DELETE
                                                                  : 0u;
    }
    return create->base.n_unknown_fields == 0;
}

/* The checkers know one URL for each member. */
static bool decode_member(struct base_bytes bytes, struct base_arena *arena, struct wire_request *out)
{
    if (out->kind == WIRE_MEMBER_ADD) {
        const Pb__MemberAdd *add = unpack_known(arena, &pb__member_add__descriptor, bytes);
        if (add && add->n_urls == 1) {
            out->member =
                (struct wire_member){.peer_url = etcd_bytes(add->urls[0]), .is_learner = add->is_learner};
        }
        return add && add->n_urls == 1;
    }
    const Pb__MemberUpdate *update = unpack_known(arena, &pb__member_update__descriptor, bytes);
    if (update && update->n_urls == 1) {
        out->member = (struct wire_member){.id = update->id, .peer_url = etcd_bytes(update->urls[0])};
    }
    return update && update->n_urls == 1;
}

/* Passwords are left out: no checker needs them. */
static bool decode_auth_change(struct base_bytes bytes, struct base_arena *arena,
                               struct wire_auth_change *out)
{
    if (out->action == WIRE_AUTH_GRANT_PERMISSION) {
        const Pb__RoleGrant *grant = unpack_known(arena, &pb__role_grant__descriptor, bytes);
        if (!grant || !grant->permission || grant->permission->access >= WIRE_ACCESS_BOTH) {
            return false;
        }
        out->role = etcd_bytes(grant->role);
        out->key = etcd_bytes(grant->permission->key);
        out->range_end = etcd_bytes(grant->permission->range_end);
        out->access = grant->permission->access + WIRE_ACCESS_READ;
        return true;
    }
    const Pb__RoleRevoke *names = etcd_unpack(arena, &pb__role_revoke__descriptor, bytes);
    if (!names) {
        return false;
    }
    if (out->action == WIRE_AUTH_REVOKE_PERMISSION) {
        out->key = etcd_bytes(names->key);
        out->range_end = etcd_bytes(names->range_end);
    } else if (out->action == WIRE_AUTH_GRANT_ROLE || out->action == WIRE_AUTH_REVOKE_ROLE) {
        out->role = etcd_bytes(names->key); /* The second name. */
    }
    bool names_role = out->action == WIRE_AUTH_REVOKE_PERMISSION || out->action == WIRE_AUTH_ADD_ROLE ||
                      out->action == WIRE_AUTH_REMOVE_ROLE;
    *(names_role ? &out->role : &out->user) = etcd_bytes(names->role);
    return true;
}

static bool decode_auth(enum wire_auth action, struct base_bytes bytes, struct base_arena *arena,
                        struct wire_request *out)
{
    struct wire_auth_change change = {.action = action};
    if (!decode_auth_change(bytes, arena, &change)) {
        return false;
    }
    struct base_buffer arguments = {.allocator = &sim_memory};
    const struct wire_message message = {.kind = WIRE_REQUEST,
                                         .request = wire_auth_request(&change, &arguments)};
    *out = wire_flatten(&message, base_arena_alloc(arena, wire_flat_size(&message)))->request;
    base_buffer_release(&arguments);
    return true;
}

static bool decode_scalars(struct base_bytes bytes, struct base_arena *arena, struct wire_request *out)
{
    const Pb__Scalars *scalars = unpack_known(arena, &pb__scalars__descriptor, bytes);
    if (!scalars) {
        return false;
    }
    if (out->kind == WIRE_COMPACT) {
        out->revision = (int64_t)scalars->first;
        out->physical = scalars->second != 0;
    } else if (out->kind == WIRE_LEASE_GRANT) {
        out->ttl_s = (int64_t)scalars->first;
        out->lease = (int64_t)scalars->second;
    } else if (out->kind == WIRE_MEMBER_LIST) {
        out->op.flags = scalars->first != 0 ? 0u : KV_SERIALIZABLE;
    } else if (out->kind == WIRE_MEMBER_REMOVE || out->kind == WIRE_MEMBER_PROMOTE) {
        out->member.id = scalars->first;
    } else if (out->kind != WIRE_STATUS && out->kind != WIRE_LEASE_LEASES) {
        out->lease = (int64_t)scalars->first;
        out->keys = out->kind == WIRE_LEASE_TIME_TO_LIVE && scalars->second != 0;
    }
    return true;
}

bool etcd_decode_request(const struct etcd_method *method, struct base_bytes bytes, struct base_arena *arena,
                         struct wire_request *out)
{
    *out = (struct wire_request){.kind = method->kind};
    if (method->kind == WIRE_KV) {
        return decode_op((enum kv_op_kind)method->variant, bytes, 0, arena, &out->op);
    }
    if (method->kind == WIRE_WATCH_CREATE) {
        return decode_watch(bytes, arena, out);
    }
    if (method->kind == WIRE_MEMBER_ADD || method->kind == WIRE_MEMBER_UPDATE) {
        return decode_member(bytes, arena, out);
    }
    if (method->kind == WIRE_OPERATION) {
        return decode_auth((enum wire_auth)method->variant, bytes, arena, out);
    }
    return method->kind != NONE && decode_scalars(bytes, arena, out);
}
