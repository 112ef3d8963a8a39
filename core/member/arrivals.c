/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/arrivals.h"

#include "core/member/answers.h"
#include "core/member/bootstrap.h"
#include "core/member/changes.h"
#include "core/member/cluster.h"
#include "core/member/commit_index.h"
#include "core/member/comparison.h"
#include "core/member/contacts.h"
#include "core/member/greeting.h"
#include "core/member/leave.h"
#include "core/member/lessor.h"
#include "core/member/member.h"
#include "core/member/reads.h"
#include "core/member/requests.h"
#include "core/member/self.h"
#include "core/member/snapshots.h"
#include "core/raft/quorum.h"

#include <assert.h>

static void welcome(struct member *member, uint64_t connection)
{
    struct wire_message out = {.kind = WIRE_WELCOME, .cluster_id = member->cluster_id, .from = member->id};
    member->host->reply(member->host->context, connection, &out);
}

void member_hellos_answer(struct member *member)
{
    if (!member->is_published || member->hello_count == 0) {
        return;
    }
    for (uint32_t i = 0; i < member->hello_count; i++) {
        welcome(member, member->hellos[i]);
    }
    member->hello_count = 0;
}

static void hello(struct member *member, uint64_t connection)
{
    if (!member_leave_admit(member, connection)) {
        return;
    }
    if (member->is_published) {
        welcome(member, connection);
        return;
    }
    if (!member->hellos) {
        member->hellos = base_alloc(member->allocator, MEMBER_HELLOS_MAX * sizeof *member->hellos);
    }
    for (uint32_t i = 0; i < member->hello_count; i++) {
        if (member->hellos[i] == connection) {
            return; /* It has asked before. */
        }
    }
    if (member->hello_count < MEMBER_HELLOS_MAX) {
        member->hellos[member->hello_count++] = connection;
    }
}

static enum raft_status step(struct member *member, const struct raft_message *message)
{
    if (!member_commit_may_split_founders(member, message)) {
        return raft_step(member->raft, message);
    }

    struct raft_message without_commit = *message;
    without_commit.commit = 0;
    return raft_step(member->raft, &without_commit);
}

static void receive_raft(struct member *member, const struct wire_message *message)
{
    member->work.messages++;
    if (message->raft.to != member->id || message->raft.from != message->from) {
        return;
    }
    if (message->raft.type == RAFT_MSG_SNAP) {
        member_snapshot_announced(member, &message->raft);
        return;
    }
    if (message->raft.type == RAFT_MSG_APP_RESP && message->raft.reject &&
        message->raft.term == member->term) {
        member_snapshot_refused(member, message->from, message->raft.index);
    }
    switch (step(member, &message->raft)) {
    case RAFT_BEYOND_LOG:
        member_stop(member, MEMBER_END_LOG,
                    "the leader's commit is out of range: this disk has forgotten entries");
        return;
    case RAFT_OK:
    case RAFT_DROPPED:
    case RAFT_LOCAL_MESSAGE:
    case RAFT_PEER_NOT_FOUND:
    case RAFT_COMPACTED:
    case RAFT_UNAVAILABLE:
    case RAFT_INVALID:
        return; /* Refused: the node is as it was. */
    }
}

/* `intended`: whom it was for. */
static void refuse_peer(struct member *member, uint64_t connection, const struct wire_message *message,
                        enum base_status status, raft_id intended)
{
    struct wire_message out = {
        .kind = WIRE_REFUSAL,
        .cluster_id = member->cluster_id,
        .from = member->id,
        .to = message->from,
        .refusal = {.status = status, .refused = message->from, .intended = intended},
    };
    member->host->reply(member->host->context, connection, &out);
}

/* Peers are believed only within one cluster. */
static bool is_ours(struct member *member, uint64_t connection, const struct wire_message *message)
{
    enum base_status status = BASE_OK;
    if (message->cluster_id != member->cluster_id) {
        status = BASE_CLUSTER_ID_MISMATCH;
    } else if (member_cluster_is_removed(&member->cluster, message->from)) {
        status = BASE_MEMBER_REMOVED;
    } else if (message->to != member->id) {
        status = BASE_MEMBER_NOT_FOUND;
    }
    if (status == BASE_OK) {
        return true;
    }
    refuse_peer(member, connection, message, status, message->to);
    return false;
}

/* A stopping leader may be about to apply its own removal, and a client waits for that reply. */
static bool is_leader_with_backlog(const struct member *member)
{
    if (member->config.engine || member->role != RAFT_LEADER) {
        return false;
    }

    struct raft_status_report status;
    raft_get_status(member->raft, &status);
    return status.hard_state.commit > member->apply.applied;
}

/* Told that we are out by a peer that knows: whoever lags learns of its removal so. That
 * a message was misdelivered says nothing about us, and neither does another cluster. */
static void receive_refusal(struct member *member, const struct wire_message *message)
{
    if (is_leader_with_backlog(member)) {
        return; /* The peer will refuse its next message too. */
    }

    const struct wire_refusal *refusal = &message->refusal;
    bool is_ours = message->cluster_id == member->cluster_id && refusal->refused == member->id &&
                   refusal->intended == message->from;
    if (is_ours && refusal->status == BASE_MEMBER_REMOVED) {
        member_stop(member, MEMBER_END_REMOVED, "");
    }
}

static void receive_peer(struct member *member, uint64_t connection, const struct wire_message *message)
{
    if (!is_ours(member, connection, message)) {
        return;
    }
    member_greeted(member, message->from);
    member_heard(member, message->from, connection);
    if (member->config.engine && (message->kind == WIRE_RAFT || message->kind == WIRE_SNAPSHOT_CHUNK)) {
        return; /* Those are the engine's, which its host gives them to. */
    }
    if (message->kind == WIRE_RAFT) {
        receive_raft(member, message);
    } else if (message->kind == WIRE_SNAPSHOT_CHUNK) {
        member_snapshot_chunk(member, message->from, &message->chunk);
    } else if (message->kind == WIRE_CHANGE_FORWARD) {
        member_change_forwarded(member, connection, &message->request);
    } else {
        assert(message->kind == WIRE_LEASE_FORWARD);
        member_lease_forwarded(member, connection, &message->request);
    }
}

static bool has_unapplied_change(const struct member *member)
{
    struct raft_entry entry;
    for (raft_index index = member->apply.applied + 1; raft_entry_at(member->raft, index, &entry) == RAFT_OK;
         index++) {
        if (entry.type != RAFT_ENTRY_NORMAL) {
            return true;
        }
    }
    return false;
}

/* Whether this member is one of two voters, and can answer a joiner without a confirmation, which the joiner might have
 * to give. That is so if the other is still to begin. It is also so if every change needs this member, and its log has
 * none that is pending, since its list is then the newest. */
static bool is_second_needed(const struct member *member)
{
    const struct wire_member *self = member_cluster_find(&member->cluster, member->id);
    if (!self || self->is_learner) {
        return false;
    }
    uint32_t voters = 0;
    uint32_t unnamed = 0;
    for (uint32_t i = 0; i < member->cluster.count; i++) {
        const struct wire_member *peer = &member->cluster.members[i];
        voters += !peer->is_learner;
        unnamed += !peer->is_learner && peer->name.size == 0;
    }
    if (voters != 2) {
        return false;
    }
    bool needs_both = raft_quorum_needed(member->config.quorums.commit, voters) == voters;
    return unnamed > 0 || (needs_both && !has_unapplied_change(member));
}

/* A founder's log ends in term 1 until its cluster has had a leader. */
static bool is_unled_founder(const struct member *member)
{
    struct raft_status_report status;
    raft_get_status(member->raft, &status);
    return status.last_term == 1 && status.leader == RAFT_NONE;
}

static bool is_of_joiner(const struct wire_request *request)
{
    return request->require_leader || (request->op.flags & KV_SERIALIZABLE) != 0;
}

static void decline_joiner(struct member *member, uint64_t connection, const struct wire_request *request,
                           enum base_status status)
{
    struct wire_message out = {.kind = WIRE_PEER_ANSWER, .response = {.id = request->id, .status = status}};
    member->host->reply(member->host->context, connection, &out);
}

/* Who belongs to us, to whom it may concern: it need not be one of us. */
static void receive_query(struct member *member, uint64_t connection, const struct wire_message *message)
{
    if (message->cluster_id == member->cluster_id &&
        member_cluster_is_removed(&member->cluster, message->from)) {
        refuse_peer(member, connection, message, BASE_MEMBER_REMOVED, member->id);
        return;
    }
    if (message->request.kind == WIRE_HASH_KV) {
        member_tell_hash(member, connection, message);
        return;
    }
    if (is_of_joiner(&message->request) && is_unled_founder(member)) {
        decline_joiner(member, connection, &message->request, BASE_NO_LEADER);
        return;
    }
    if (message->request.require_leader && !is_second_needed(member)) {
        member_read_add(member, MEMBER_READ_PEERS, connection, false, &message->request, 0);
        return;
    }
    member_tell_members(member, connection, message->from, message->request.id);
    if (message->cluster_id == member->cluster_id) {
        member_greeted(member, message->from);
    }
}

void member_arrived_early(struct member *member, uint64_t connection, const struct wire_message *message)
{
    if (message->kind == WIRE_HELLO) {
        hello(member, connection);
    } else if (message->kind == WIRE_GOODBYE) {
        member_disconnected(member, connection);
    } else if (message->kind == WIRE_PEER_ANSWER || message->kind == WIRE_RESPONSE) {
        member_boot_answered(member, message);
    } else if (message->kind == WIRE_PEER_QUERY && is_of_joiner(&message->request)) {
        /* This member does not know its cluster yet, so a joiner need not wait for it. */
        decline_joiner(member, connection, &message->request, BASE_UNAVAILABLE);
    }
}

void member_arrived(struct member *member, uint64_t connection, const struct wire_message *message)
{
    switch (message->kind) {
    case WIRE_RAFT:
    case WIRE_SNAPSHOT_CHUNK:
    case WIRE_LEASE_FORWARD:
    case WIRE_CHANGE_FORWARD:
        receive_peer(member, connection, message);
        break;
    case WIRE_LEASE_ANSWER:
        member_lease_answered(member, &message->response);
        break;
    case WIRE_CHANGE_ANSWER:
        member_change_answered(member, &message->response);
        break;
    case WIRE_REFUSAL:
        receive_refusal(member, message);
        break;
    case WIRE_HELLO:
        hello(member, connection);
        break;
    case WIRE_PING: {
        struct wire_message out = {.kind = WIRE_PONG, .cluster_id = member->cluster_id, .from = member->id};
        member->host->reply(member->host->context, connection, &out);
        break;
    }
    case WIRE_REQUEST:
        member_request(member, connection, &message->request);
        break;
    case WIRE_GOODBYE:
        member_disconnected(member, connection);
        break;
    case WIRE_PEER_QUERY:
        receive_query(member, connection, message);
        break;
    case WIRE_PEER_ANSWER:
        if (message->cluster_id == member->cluster_id) {
            member_greeted(member, message->from);
            member_comparison_answered(member, &message->response);
        }
        break;
    case WIRE_WELCOME:
    case WIRE_PONG:
    case WIRE_RESPONSE:
    case WIRE_WATCH:
    case WIRE_KIND_COUNT:
        break; /* Nothing a member of this version takes to heart. */
    }
}
