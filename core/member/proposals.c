/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/proposals.h"

#include "core/member/answers.h"
#include "core/member/conf_change.h"
#include "core/member/contacts.h"
#include "core/member/self.h"

#include <assert.h>

static struct member_pending *pending_at(struct member_proposals *proposals, uint64_t number)
{
    return &proposals->ring[number & (proposals->capacity - 1)];
}

/* A revocation of our own is over: the next one may go. */
static void revoked(struct member_lessor *lessor, const struct host *host)
{
    lessor->revoking--;
    if (lessor->expired_count > 0) {
        host->wake(host->context, HOST_RAFT);
    }
}

static void pending_clear(struct member *member, struct member_pending *pending)
{
    if (pending->state != MEMBER_PENDING_DONE && pending->connection == 0 &&
        pending->kind == WIRE_LEASE_REVOKE) {
        revoked(&member->lessor, member->host);
    }
    if (pending->state == MEMBER_PENDING_WAITING) {
        member->proposals.waiting_count--;
        base_free(member->allocator, (void *)(uintptr_t)pending->payload.data, pending->payload.size);
    }
    *pending = (struct member_pending){.state = MEMBER_PENDING_DONE};
}

/* Forget answered proposals at the front. */
static void trim(struct member_proposals *proposals)
{
    while (proposals->count > 0 && pending_at(proposals, proposals->first)->state == MEMBER_PENDING_DONE) {
        proposals->first++;
        proposals->count--;
    }
}

static struct member_pending *pending_new(struct member *member, uint64_t *number)
{
    struct member_proposals *proposals = &member->proposals;
    if (proposals->count == proposals->capacity) {
        uint32_t capacity = proposals->capacity == 0 ? 16 : proposals->capacity * 2;
        struct member_pending *ring = base_zalloc(member->allocator, capacity * sizeof *ring);
        for (uint32_t i = 0; i < proposals->count; i++) {
            uint64_t old = proposals->first + i;
            ring[old & (capacity - 1)] = *pending_at(proposals, old);
        }
        base_free(member->allocator, proposals->ring, proposals->capacity * sizeof *ring);
        proposals->ring = ring;
        proposals->capacity = capacity;
    }
    *number = proposals->first + proposals->count;
    proposals->count++;
    return pending_at(proposals, *number);
}

/* Hand a payload to Raft. false: it was dropped on the spot. */
static bool propose_now(struct member *member, enum wire_request_kind kind, uint64_t number,
                        struct base_bytes payload)
{
    const struct member_engine *engine = member->config.engine;
    if (member_is_change(kind)) {
        return member_propose_conf_change(member, number, payload);
    }
    if (engine) {
        engine->propose(engine->context, number, payload);
        return true;
    }
    return raft_propose(member->raft, payload) == RAFT_OK;
}

static void answer(struct member *member, const struct member_pending *pending, enum base_status status,
                   struct wire_response *response)
{
    if (pending->is_forwarded) {
        member_change_answer(member, pending->connection, true, pending->request_id, status);
    } else if (pending->refusal != BASE_OK) {
        member_respond(member, pending->connection, pending->request_id, pending->refusal, NULL);
    } else {
        member_respond(member, pending->connection, pending->request_id, status, response);
    }
}

/* Too much is committed here and not applied yet: nothing is added, whoever asks, the lessor
 * included (etcd: exceedsRequestLimit). Changes of the membership are exempt. */
static bool is_behind(const struct member *member, const struct raft_status_report *raft,
                      enum wire_request_kind kind)
{
    return !member_is_change(kind) && raft->hard_state.commit > member->apply.applied + MEMBER_APPLY_GAP_MAX;
}

static bool propose(struct member *member, const struct member_pending *asker,
                    const struct wire_request *request, bool is_fenced)
{
    struct member_proposals *proposals = &member->proposals;
    struct raft_status_report raft;
    member_get_report(member, &raft);
    /* Raft may know of one that we have still to hear of. */
    bool has_leader = (member->raft ? raft.leader : member->leader) != RAFT_NONE;
    if (is_behind(member, &raft, request->kind)) {
        answer(member, asker, BASE_TOO_MANY_REQUESTS, NULL);
        return false;
    }
    struct wire_proposal proposal = {
        .id = proposals->first + proposals->count,
        .proposer = member->id,
        .term = member->term,
        .is_fenced = is_fenced,
        .request = *request,
    };
    proposal.request.id = 0; /* The caller's number is nobody else's business. */
    if (request->kind == WIRE_LEASE_GRANT && request->lease == 0) {
        int64_t chosen = (int64_t)(proposal.id & INT64_MAX);
        proposal.request.lease = chosen == 0 ? 1 : chosen;
    }
    base_buffer_reset(&member->scratch);
    wire_proposal_encode(&proposal, &member->scratch);
    struct base_bytes payload = base_buffer_view(&member->scratch);
    if (payload.size > member->config.request_bytes_max) {
        answer(member, asker, BASE_REQUEST_TOO_LARGE, NULL);
        return false;
    }
    /* etcd's ProposeConfChange does not wait for Raft's answer, so nobody learns that a change was dropped. */
    bool is_drop_silent = member_is_change(request->kind) && !member->config.engine;
    if (has_leader && !propose_now(member, request->kind, proposal.id, payload) && !is_drop_silent) {
        answer(member, asker, BASE_PROPOSAL_DROPPED, NULL); /* Leadership is being handed over. */
        return false;
    }
    uint64_t number;
    struct member_pending *pending = pending_new(member, &number);
    assert(number == proposal.id);
    *pending = *asker;
    pending->state = has_leader ? MEMBER_PENDING_PROPOSED : MEMBER_PENDING_WAITING;
    pending->kind = request->kind;
    pending->began_ns = member->now_ns;
    pending->deadline_ns = member->now_ns + member_request_timeout(member);
    if (!has_leader) {
        uint8_t *copy = base_alloc(member->allocator, payload.size);
        memcpy(copy, payload.data, payload.size);
        pending->payload = (struct base_bytes){.data = copy, .size = payload.size};
        proposals->waiting_count++;
    }
    return true;
}

bool member_propose(struct member *member, uint64_t connection, const struct wire_request *request,
                    bool is_fenced)
{
    const struct member_pending asker = {.connection = connection, .request_id = request->id};
    return propose(member, &asker, request, is_fenced);
}

void member_propose_before_refusal(struct member *member, uint64_t connection, uint64_t request_id,
                                   enum base_status refusal, const struct wire_request *own)
{
    const struct member_pending asker = {.connection = connection,
                                         .request_id = request_id,
                                         .refusal = refusal};
    (void)propose(member, &asker, own, false);
}

bool member_propose_change(struct member *member, uint64_t connection, bool is_forwarded,
                           const struct wire_request *request)
{
    const struct member_pending asker = {.connection = connection,
                                         .request_id = request->id,
                                         .is_forwarded = is_forwarded};
    return propose(member, &asker, request, false);
}

void member_proposals_leader(struct member *member)
{
    struct member_proposals *proposals = &member->proposals;
    for (uint32_t i = 0; i < proposals->count && proposals->waiting_count > 0; i++) {
        struct member_pending *pending = pending_at(proposals, proposals->first + i);
        if (pending->state != MEMBER_PENDING_WAITING) {
            continue;
        }
        if (!propose_now(member, pending->kind, proposals->first + i, pending->payload)) {
            return; /* The leader is gone again, or hands over: wait on. */
        }
        base_free(member->allocator, (void *)(uintptr_t)pending->payload.data, pending->payload.size);
        pending->payload = (struct base_bytes){0};
        pending->state = MEMBER_PENDING_PROPOSED;
        proposals->waiting_count--;
    }
}

bool member_is_pending(const struct member *member, uint64_t proposal_id)
{
    const struct member_proposals *proposals = &member->proposals;
    return proposal_id - proposals->first < proposals->count &&
           proposals->ring[proposal_id & (proposals->capacity - 1)].state != MEMBER_PENDING_DONE;
}

static void end_overdue(struct member *member, uint32_t slot, enum base_status status,
                        struct wire_response *response)
{
    struct member_proposals *proposals = &member->proposals;
    const struct member_pending asker = proposals->overdue[slot].pending;
    proposals->overdue_count--;
    memmove(&proposals->overdue[slot], &proposals->overdue[slot + 1],
            (proposals->overdue_count - slot) * sizeof proposals->overdue[0]);
    answer(member, &asker, status, response);
}

void member_pending_done(struct member *member, uint64_t proposal_id, enum base_status status,
                         struct wire_response *response)
{
    struct member_proposals *proposals = &member->proposals;
    for (uint32_t slot = 0; slot < proposals->overdue_count; slot++) {
        if (proposals->overdue[slot].number == proposal_id) {
            end_overdue(member, slot, status, response);
            return;
        }
    }
    if (proposal_id - proposals->first >= proposals->count) {
        return; /* Timed out long ago, or of an earlier life. */
    }
    struct member_pending *pending = pending_at(proposals, proposal_id);
    if (pending->state == MEMBER_PENDING_DONE) {
        return;
    }
    const struct member_pending asker = *pending;
    pending_clear(member, pending);
    trim(proposals);
    answer(member, &asker, status, response);
}

/* etcd: parseProposeCtxErr. */
enum base_status member_timeout_status(const struct member *member, uint64_t began_ns)
{
    uint64_t election_ns = member->config.election_ticks * member->config.tick_ns;
    uint64_t elected_ns = member->elected_ns;
    if (elected_ns != 0 && began_ns < elected_ns && began_ns + 2 * election_ns > elected_ns) {
        return BASE_TIMEOUT_LEADER_FAIL; /* Only who was elected itself knows. */
    }
    if (member->leader == RAFT_NONE) {
        return BASE_TIMEOUT;
    }
    uint64_t for_ns = member->now_ns - began_ns;
    bool was_connected = member_is_leader(member) ? member_has_quorum_since(member, for_ns)
                                                  : member_is_connected(member, member->leader, for_ns);
    return was_connected ? BASE_TIMEOUT : BASE_TIMEOUT_CONNECTION_LOST;
}

/* The oldest proposal of the ring has reached its deadline. */
static void time_out(struct member *member, struct member_pending *pending)
{
    struct member_proposals *proposals = &member->proposals;
    struct member_pending asker = *pending;
    pending_clear(member, pending);

    bool waits_on = member_is_change(asker.kind) && asker.state == MEMBER_PENDING_PROPOSED &&
                    proposals->overdue_count < MEMBER_OVERDUE_MAX;
    if (waits_on) {
        asker.deadline_ns = asker.began_ns + member_change_timeout(member);
        proposals->overdue[proposals->overdue_count++] = (struct member_overdue){proposals->first, asker};
    } else {
        answer(member, &asker, member_timeout_status(member, asker.began_ns), NULL);
    }
}

void member_proposals_due(struct member *member)
{
    struct member_proposals *proposals = &member->proposals;
    while (proposals->overdue_count > 0 && proposals->overdue[0].pending.deadline_ns <= member->now_ns) {
        end_overdue(member, 0, member_timeout_status(member, proposals->overdue[0].pending.began_ns), NULL);
    }
    trim(proposals);
    while (proposals->count > 0) {
        struct member_pending *pending = pending_at(proposals, proposals->first);
        if (pending->state != MEMBER_PENDING_DONE) {
            if (pending->deadline_ns > member->now_ns) {
                return;
            }
            time_out(member, pending);
        }
        proposals->first++;
        proposals->count--;
    }
}

uint64_t member_proposals_due_ns(const struct member *member)
{
    const struct member_proposals *proposals = &member->proposals;
    uint64_t overdue_ns = HOST_NEVER;
    if (proposals->overdue_count > 0) {
        overdue_ns = proposals->overdue[0].pending.deadline_ns;
    }
    for (uint32_t i = 0; i < proposals->count; i++) {
        const struct member_pending *pending =
            &proposals->ring[(proposals->first + i) & (proposals->capacity - 1)];
        if (pending->state != MEMBER_PENDING_DONE) {
            return pending->deadline_ns < overdue_ns ? pending->deadline_ns : overdue_ns;
        }
    }
    return overdue_ns;
}

void member_proposals_release(struct member *member)
{
    struct member_proposals *proposals = &member->proposals;
    member->lessor.expired_count = 0; /* None goes next. */
    for (uint32_t i = 0; i < proposals->count; i++) {
        pending_clear(member, pending_at(proposals, proposals->first + i));
    }
    base_free(member->allocator, proposals->ring, proposals->capacity * sizeof *proposals->ring);
}
