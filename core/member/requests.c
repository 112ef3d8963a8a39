/* Requests of clients: each to whoever serves it (core/member/README.md §2.7). */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/requests.h"

#include "core/member/alarm.h"
#include "core/member/answers.h"
#include "core/member/backups.h"
#include "core/member/changes.h"
#include "core/member/database.h"
#include "core/member/handover.h"
#include "core/member/lessor.h"
#include "core/member/proposals.h"
#include "core/member/reads.h"
#include "core/member/self.h"
#include "core/member/watches.h"

static void serve_status(struct member *member, uint64_t connection, const struct wire_request *request)
{
    struct wire_response response = {
        .member_count = member->cluster.count,
        .members = member->cluster.members,
        .hash = request->kind == WIRE_HASH_KV ? member_store_hash(member) : 0,
    };
    member_respond(member, connection, request->id, BASE_OK, &response);
}

static void serve_leases(struct member *member, uint64_t connection, const struct wire_request *request)
{
    uint64_t count = lease_count(member->lessor.lessor);
    int64_t *ids = base_arena_alloc(&member->arena, (size_t)(count + 1) * sizeof *ids);
    struct wire_response response = {.leases = ids};
    struct lease_info info = {0};
    while (lease_next(member->lessor.lessor, info.id, &info)) {
        ids[response.lease_count++] = info.id;
    }
    member_respond(member, connection, request->id, BASE_OK, &response);
}

static void serve_kv(struct member *member, uint64_t connection, const struct wire_request *request)
{
    const struct kv_op *op = &request->op;
    enum base_status status = kv_check(op, MEMBER_OPS_MAX);
    if (status == BASE_OK && member_quota_maybe_refuse(member, connection, request)) {
        return;
    }
    if (status != BASE_OK) {
        member_respond(member, connection, request->id, status, NULL);
    } else if (!kv_is_read_only(op)) {
        (void)member_propose(member, connection, request, false);
    } else if (kv_is_serializable(op) && member_is_defragmenting(member)) {
        member_read_later(member, connection, request);
    } else if (kv_is_serializable(op)) {
        struct wire_response response = {0};
        status = kv_read(member->kv, op, &member->arena, &response.result);
        member_respond(member, connection, request->id, status, &response);
    } else {
        member_read_add(member, MEMBER_READ_RANGE, connection, false, request, 0);
    }
}

static void serve_members(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (!(request->op.flags & KV_SERIALIZABLE)) {
        member_read_add(member, MEMBER_READ_RANGE, connection, false, request, 0);
        return;
    }
    struct wire_response response = {.members = member->cluster.members,
                                     .member_count = member->cluster.count};
    member_respond(member, connection, request->id, BASE_OK, &response);
}

static bool is_learner(const struct member *member)
{
    const struct wire_member *self = member_cluster_find(&member->cluster, member->id);
    return self && self->is_learner;
}

/* etcd: isRPCSupportedForLearner, and newStreamInterceptor for the backup. */
static bool is_for_learner(const struct wire_request *request)
{
    bool is_serializable = request->kind == WIRE_KV && request->op.kind == KV_RANGE &&
                           (request->op.flags & KV_SERIALIZABLE) != 0;
    return is_serializable || request->kind == WIRE_STATUS || request->kind == WIRE_HASH_KV ||
           request->kind == WIRE_BACKUP || request->kind == WIRE_DEFRAGMENT;
}

/* The quick refusals that come before everything else. */
static enum base_status refusal(const struct member *member, const struct wire_request *request)
{
    if (request->require_leader && member->leader == RAFT_NONE) {
        return BASE_NO_LEADER;
    }
    return is_learner(member) && !is_for_learner(request) ? BASE_NOT_SUPPORTED_FOR_LEARNER : BASE_OK;
}

static void serve_grant(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (request->lease < 0) {
        member_respond(member, connection, request->id, BASE_INVALID, NULL);
    } else if (request->ttl_s > LEASE_TTL_MAX_S) {
        member_respond(member, connection, request->id, BASE_LEASE_TTL_TOO_LARGE, NULL);
    } else if (!member_quota_maybe_refuse(member, connection, request)) {
        (void)member_propose(member, connection, request, false);
    }
}

void member_request(struct member *member, uint64_t connection, const struct wire_request *request)
{
    member->work.requests++;
    if (member->observer.request) {
        member->observer.request(member->observer.context, connection, request);
    }
    enum base_status status = refusal(member, request);
    if (status != BASE_OK) {
        member_respond(member, connection, request->id, status, NULL);
        return;
    }
    switch (request->kind) {
    case WIRE_KV:
        serve_kv(member, connection, request);
        return;
    case WIRE_COMPACT:
    case WIRE_LEASE_REVOKE:
        (void)member_propose(member, connection, request, false);
        return;
    case WIRE_LEASE_GRANT:
        serve_grant(member, connection, request);
        return;
    case WIRE_ALARM:
        member_alarm_request(member, connection, request);
        return;
    case WIRE_LEASE_KEEPALIVE:
    case WIRE_LEASE_TIME_TO_LIVE:
        member_lease_request(member, connection, request);
        return;
    case WIRE_LEASE_LEASES:
        serve_leases(member, connection, request);
        return;
    case WIRE_WATCH_CREATE:
    case WIRE_WATCH_CANCEL:
    case WIRE_WATCH_PROGRESS:
        member_watch_request(member, connection, request);
        return;
    case WIRE_MEMBER_LIST:
        serve_members(member, connection, request);
        return;
    case WIRE_STATUS:
    case WIRE_HASH_KV:
        serve_status(member, connection, request);
        return;
    case WIRE_BACKUP:
        member_backup_request(member, connection, request);
        return;
    case WIRE_DEFRAGMENT:
        member_defragment_request(member, connection, request);
        return;
    case WIRE_MOVE_LEADER:
        member_move_request(member, connection, request);
        return;
    case WIRE_MEMBER_ADD:
    case WIRE_MEMBER_REMOVE:
    case WIRE_MEMBER_UPDATE:
    case WIRE_MEMBER_PROMOTE:
    case WIRE_MEMBER_CHANGE:
        member_change_request(member, connection, request);
        return;
    case WIRE_LEASE_CHECKPOINT:
    case WIRE_MEMBER_PUBLISH:
    case WIRE_OPERATION:
    case WIRE_REQUEST_KIND_COUNT:
        break;
    }
    member_respond(member, connection, request->id, BASE_INVALID, NULL);
}
