/* Changes of the membership: asked of anybody, decided by the leader, in force once
 * they are applied (core/member/README.md §2.6, §2.9, §4.3; etcd: server.go, cluster.go).
 *
 *   asked ──(we lead)──▶ checked ──▶ proposed ──▶ applied ──(not joint)──▶ answered
 *     └─(another leads)─▶ passed on ──▶ its answer               └─(left)─▶ answered
 *
 * What is asked once is proposed once: whoever passed a change on to a leader that
 * is gone does not know what became of it, and says so when the time is over. A
 * change that meets an unapplied one at the leader becomes an empty entry there
 * (raft/leader.c), and its proposer hears nothing, as with etcd. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/changes.h"

#include "core/member/answers.h"
#include "core/member/change_check.h"
#include "core/member/conf_change.h"
#include "core/member/contacts.h"
#include "core/member/proposals.h"
#include "core/member/self.h"

/* An id that nobody has and nobody ever had: of the address and a number that is
 * never the same twice, as time would be. */
static raft_id new_id(const struct member *member, struct base_bytes peer_url)
{
    const struct member_engine *engine = member->config.engine;
    raft_id id = RAFT_NONE;
    if (engine) {
        uint32_t earlier = 0;
        do {
            id = engine->id_of(engine->context, peer_url, earlier++);
        } while (member_cluster_is_removed(&member->cluster, id));
        return id;
    }
    uint64_t number = member->proposals.first + member->proposals.count;
    while (id == RAFT_NONE || id >= RAFT_APPLY_THREAD || member_cluster_find(&member->cluster, id) ||
           member_cluster_is_removed(&member->cluster, id)) {
        id = member_id_of(peer_url, base_bytes_of(""), number++);
    }
    return id;
}

/* The request with ids for those who come. */
static struct wire_request with_ids(struct member *member, const struct wire_request *request)
{
    struct wire_request out = *request;
    if (request->kind == WIRE_MEMBER_ADD) {
        out.member.id = new_id(member, request->member.peer_url);
        out.member.name = (struct base_bytes){0};
    }
    if (request->change_count > 0) {
        size_t size = request->change_count * sizeof *request->changes;
        struct wire_change *changes = base_arena_alloc(&member->arena, size);
        memcpy(changes, request->changes, size);
        for (uint32_t i = 0; i < request->change_count; i++) {
            if (changes[i].kind == WIRE_CHANGE_ADD) {
                changes[i].member.id = new_id(member, changes[i].member.peer_url);
                changes[i].member.name = (struct base_bytes){0};
            }
        }
        out.changes = changes;
    }
    return out;
}

static void decide(struct member *member, uint64_t connection, bool is_forwarded,
                   const struct wire_request *request)
{
    struct wire_request complete = with_ids(member, request);
    enum base_status status = member_check_change(member, &complete);
    if (status == BASE_OK) {
        (void)member_propose_change(member, connection, is_forwarded, &complete);
    } else {
        member_change_answer(member, connection, is_forwarded, request->id, status);
    }
}

static void asked_free(struct member *member, uint32_t slot)
{
    struct member_changes *changes = &member->changes;
    base_free(member->allocator, changes->asked[slot].request, changes->asked[slot].request_bytes);
    changes->asked_count--;
    memmove(&changes->asked[slot], &changes->asked[slot + 1],
            (changes->asked_count - slot) * sizeof changes->asked[0]);
}

/* Hand what has not been handed to anybody to the leader, if there is one. */
static void pass_on(struct member *member)
{
    struct member_changes *changes = &member->changes;
    for (uint32_t slot = 0; slot < changes->asked_count && member->leader != RAFT_NONE;) {
        struct member_asked *asked = &changes->asked[slot];
        if (asked->to != RAFT_NONE) {
            slot++;
            continue;
        }
        if (member_is_leader(member)) {
            struct wire_request request = asked->request->request;
            request.id = asked->request_id;
            decide(member, asked->connection, false, &request);
            asked_free(member, slot);
            continue;
        }
        asked->to = member->leader;
        struct wire_message out = {.kind = WIRE_CHANGE_FORWARD, .request = asked->request->request};
        out.request.id = asked->number;
        member_send(member, asked->to, &out);
        slot++;
    }
}

void member_change_request(struct member *member, uint64_t connection, const struct wire_request *request)
{
    struct member_changes *changes = &member->changes;
    if (member_is_leader(member)) {
        decide(member, connection, false, request);
        return;
    }
    if (changes->asked_count == MEMBER_ASKED_MAX) {
        member_respond(member, connection, request->id, BASE_TOO_MANY_REQUESTS, NULL);
        return;
    }
    struct wire_message message = {.kind = WIRE_CHANGE_FORWARD, .request = *request};
    size_t size = wire_flat_size(&message);
    changes->asked[changes->asked_count++] = (struct member_asked){
        .number = ++changes->asked_number,
        .connection = connection,
        .request_id = request->id,
        .began_ns = member->now_ns,
        .deadline_ns = member->now_ns + member_change_timeout(member),
        .request = wire_flatten(&message, base_alloc(member->allocator, size)),
        .request_bytes = size,
    };
    pass_on(member);
}

void member_change_forwarded(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (!member_is_change(request->kind)) {
        return;
    }
    if (member_is_leader(member)) {
        decide(member, connection, true, request);
    } else {
        member_change_answer(member, connection, true, request->id, BASE_NOT_LEADER);
    }
}

void member_change_answered(struct member *member, const struct wire_response *response)
{
    struct member_changes *changes = &member->changes;
    for (uint32_t slot = 0; slot < changes->asked_count; slot++) {
        struct member_asked *asked = &changes->asked[slot];
        if (asked->number != response->id) {
            continue;
        }
        if (response->status == BASE_NOT_LEADER) {
            asked->to = RAFT_NONE; /* Nothing has happened: the next leader is asked. */
            return;
        }
        struct wire_response out = *response;
        uint64_t connection = asked->connection;
        uint64_t request_id = asked->request_id;
        asked_free(member, slot);
        member_respond(member, connection, request_id, response->status, &out);
        return;
    }
}

void member_changes_leader(struct member *member)
{
    pass_on(member);
}

void member_changes_due(struct member *member)
{
    struct member_changes *changes = &member->changes;
    for (uint32_t slot = 0; slot < changes->asked_count;) {
        const struct member_asked *asked = &changes->asked[slot];
        if (asked->deadline_ns > member->now_ns) {
            slot++;
            continue;
        }
        enum base_status status =
            asked->to == RAFT_NONE ? BASE_NO_LEADER : member_timeout_status(member, asked->began_ns);
        uint64_t connection = asked->connection;
        uint64_t request_id = asked->request_id;
        asked_free(member, slot);
        member_respond(member, connection, request_id, status, NULL);
    }
}

uint64_t member_changes_due_ns(const struct member *member)
{
    const struct member_changes *changes = &member->changes;
    uint64_t due = HOST_NEVER;
    for (uint32_t slot = 0; slot < changes->asked_count; slot++) {
        due = changes->asked[slot].deadline_ns < due ? changes->asked[slot].deadline_ns : due;
    }
    return due;
}

void member_changes_release(struct member *member)
{
    while (member->changes.asked_count > 0) {
        asked_free(member, member->changes.asked_count - 1);
    }
}
