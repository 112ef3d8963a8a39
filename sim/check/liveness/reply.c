/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/reply.h"

#include "sim/check/liveness/renewal_streams.h"
#include "sim/check/state.h"

#include <inttypes.h>

uint32_t check_reply_turns(const struct wire_request *request)
{
    switch (request->kind) {
    case WIRE_KV:
    case WIRE_LEASE_GRANT:
    case WIRE_LEASE_REVOKE:
    case WIRE_LEASE_LEASES:
    case WIRE_MEMBER_LIST:
    case WIRE_MOVE_LEADER:
    case WIRE_ALARM:
    case WIRE_STATUS:
    case WIRE_HASH_KV:
    case WIRE_WATCH_CREATE:
    case WIRE_WATCH_CANCEL:
    case WIRE_WATCH_PROGRESS:
        return 1;
    case WIRE_LEASE_KEEPALIVE: /* These may be forwarded to the leader. */
    case WIRE_LEASE_TIME_TO_LIVE:
    case WIRE_MEMBER_ADD:
    case WIRE_MEMBER_REMOVE:
    case WIRE_MEMBER_UPDATE:
    case WIRE_MEMBER_PROMOTE:
    case WIRE_MEMBER_CHANGE:
        return 2;
    case WIRE_COMPACT:
        return request->physical ? 0 : 1;
    case WIRE_LEASE_CHECKPOINT:
    case WIRE_MEMBER_PUBLISH:
    case WIRE_BACKUP:
    case WIRE_DEFRAGMENT:
    case WIRE_OPERATION:
    case WIRE_REQUEST_KIND_COUNT:
        break;
    }
    return 0;
}

void check_reply_void(struct check *check, uint32_t member, uint32_t client)
{
    for (uint32_t slot = 0; slot < check->open.count; slot++) {
        struct check_question *pending = &check->open.list[slot];
        pending->turns = pending->member == member && pending->client == client ? 0 : pending->turns;
    }
}

static void count_removal(const struct check_member *member, raft_id id)
{
    const struct check_cluster *cluster = member->cluster;
    for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
        cluster->identities[slot]->dismissals += cluster->identities[slot]->id == id;
    }
}

void check_reply_departure(const struct check_member *member, const struct wire_request *request)
{
    if (request->kind == WIRE_MEMBER_REMOVE) {
        count_removal(member, request->member.id);
    }
    for (uint32_t i = 0; i < request->change_count; i++) {
        if (request->kind == WIRE_MEMBER_CHANGE && request->changes[i].kind == WIRE_CHANGE_REMOVE) {
            count_removal(member, request->changes[i].member.id);
        }
    }
}

void check_reply_departed(struct check *check, uint64_t now, const struct check_member *member)
{
    /* A removed member runs for one more second. A follower may get the leader's reply too late, and with
     * several removal requests it is unknown which one took effect. */
    if (member->resigned_ns == 0 || member->identity->dismissals != 1 || member->working_ns == 0) {
        return;
    }
    for (uint32_t slot = 0; slot < check->open.count; slot++) {
        const struct check_question *pending = &check->open.list[slot];
        if (pending->member == member->number && pending->subject == member->identity->id &&
            pending->turns > 0 && pending->since_ns >= member->working_ns &&
            pending->since_ns >= member->resigned_ns) {
            check_found(check, member->cluster, CHECK_REPLY, now, member->number,
                        "missing reply: m%" PRIu32
                        " exited after its removal without replying to client %" PRIu32
                        ", which requested the removal %s earlier",
                        member->number, check_client_number(pending->client),
                        check_seconds(check, now - pending->since_ns));
            return;
        }
    }
}

/* The timeout of a forwarded request restarts with each leader change. */
static uint64_t timeout_start(const struct check_member *member, const struct check_question *pending)
{
    bool is_restarted = pending->turns > 1 && pending->since_ns < member->moved_ns;
    return is_restarted ? member->moved_ns : pending->since_ns;
}

void check_working(struct check *check, uint64_t now, uint32_t number, uint64_t patience_ns)
{
    struct check_member *member = check_member(check, number);
    member->is_hindered = patience_ns == 0;
    if (patience_ns == 0) {
        member->working_ns = 0;
        return;
    }
    if (member->working_ns == 0) {
        member->working_ns = now;
    }
    for (uint32_t slot = 0; slot < check->open.count; slot++) {
        const struct check_question *pending = &check->open.list[slot];
        if (pending->member != number || pending->since_ns < member->working_ns || pending->turns == 0) {
            continue;
        }
        check_arm(check, CHECK_REPLY);
        uint64_t limit_ns = pending->turns * patience_ns;
        if (now - timeout_start(member, pending) > limit_ns &&
            now - check_stream_turn_ns(check, now, pending) > limit_ns) {
            check_found(check, member->cluster, CHECK_REPLY, now, number,
                        "missing reply: m%" PRIu32 " has left a request (%s) of client %" PRIu32
                        " unanswered for %s while healthy, expected a reply within the request timeout",
                        number, wire_request_text(pending->kind), check_client_number(pending->client),
                        check_seconds(check, now - pending->since_ns));
            return;
        }
    }
}

void check_leaving(struct check *check, uint64_t now, uint32_t number, uint64_t patience_ns)
{
    struct check_member *member = check_member(check, number);
    if (patience_ns == 0) {
        member->leaving_ns = 0;
        return;
    }
    if (member->leaving_ns == 0) {
        member->leaving_ns = now;
    }
    check_arm(check, CHECK_REPLY);
    if (now - member->leaving_ns > patience_ns) {
        check_found(check, member->cluster, CHECK_REPLY, now, number,
                    "shutdown stalled: m%" PRIu32 " was asked to stop %s ago and is healthy, but still runs",
                    number, check_seconds(check, now - member->leaving_ns));
    }
}
