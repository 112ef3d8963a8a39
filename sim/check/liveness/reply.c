/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/reply.h"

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
    case WIRE_LEASE_KEEPALIVE: /* They may have to be passed on. */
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
    case WIRE_REQUEST_KIND_COUNT:
        break;
    }
    return 0;
}

void check_reply_void(struct check *check, uint32_t member, uint32_t client)
{
    for (uint32_t slot = 0; slot < check->open.count; slot++) {
        struct check_question *question = &check->open.list[slot];
        question->turns = question->member == member && question->client == client ? 0 : question->turns;
    }
}

static void dismiss(const struct check_member *member, raft_id id)
{
    const struct check_cluster *cluster = member->cluster;
    for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
        cluster->identities[slot]->dismissals += cluster->identities[slot]->id == id;
    }
}

void check_reply_departure(const struct check_member *member, const struct wire_request *request)
{
    if (request->kind == WIRE_MEMBER_REMOVE) {
        dismiss(member, request->member.id);
    }
    for (uint32_t i = 0; i < request->change_count; i++) {
        if (request->kind == WIRE_MEMBER_CHANGE && request->changes[i].kind == WIRE_CHANGE_REMOVE) {
            dismiss(member, request->changes[i].member.id);
        }
    }
}

void check_reply_departed(struct check *check, uint64_t now, const struct check_member *member)
{
    /* It runs on for a second once it knows. Whoever does not lead waits for the leader's answer, which may come too
     * late; and of several requests the one that counts may be another. */
    if (member->resigned_ns == 0 || member->identity->dismissals != 1 || member->working_ns == 0) {
        return;
    }
    for (uint32_t slot = 0; slot < check->open.count; slot++) {
        const struct check_question *question = &check->open.list[slot];
        if (question->member == member->number && question->subject == member->identity->id &&
            question->turns > 0 && question->since_ns >= member->working_ns &&
            question->since_ns >= member->resigned_ns) {
            check_found(check, member->cluster, CHECK_REPLY, now, member->number,
                        "m%" PRIu32 " was taken out and has ended, but has not told client %" PRIu32
                        ", which asked it for that %s before",
                        member->number, check_client_number(question->client),
                        check_seconds(check, now - question->since_ns));
            return;
        }
    }
}

/* Since when does it wait for what its member owes it? */
static uint64_t owed_since(const struct check_member *member, const struct check_question *question)
{
    bool is_anew = question->turns > 1 && question->since_ns < member->moved_ns;
    return is_anew ? member->moved_ns : question->since_ns;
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
        const struct check_question *question = &check->open.list[slot];
        if (question->member != number || question->since_ns < member->working_ns || question->turns == 0) {
            continue;
        }
        check_arm(check, CHECK_REPLY);
        if (now - owed_since(member, question) > question->turns * patience_ns) {
            check_found(check, member->cluster, CHECK_REPLY, now, number,
                        "m%" PRIu32 " has had a request (%s) of client %" PRIu32
                        " for %s and has not said a word, but has worked all the while",
                        number, wire_request_text(question->kind), check_client_number(question->client),
                        check_seconds(check, now - question->since_ns));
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
                    "m%" PRIu32 " was told to stop %s ago and has worked all the while, but still runs",
                    number, check_seconds(check, now - member->leaving_ns));
    }
}
