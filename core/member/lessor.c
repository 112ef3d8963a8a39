/* The lessor stage and the way of lease calls to the primary (core/lease/README.md
 * §3.4, §3.7). With fencing, a renewal or an expiry counts only after this leader was
 * confirmed in one term, and a revocation carries that term; without, it is etcd's:
 * whoever believes itself primary acts, and its revocations wait for Raft's turn. Where
 * that comes late, Raft has heard of another leader first and passes them on to it.
 *
 *   call ──▶ leader here? ── yes ──▶ confirm ──▶ renew ──▶ answer
 *     ▲          └── no ──▶ forward to the leader ──▶ its answer
 *     └──── again after a pause: not primary (any more), no leader, a reset
 *
 * A forwarded call waits for its answer until it times out, even if another member leads by then (etcd: LeaseRenew).
 *
 * A renewal first waits for a store commit that is in progress. etcd reads the revision for its reply before it renews
 * (leaseKeepAlive), and a commit locks out all reads (batchTxBuffered.commit).
 *
 * Between "confirm" and "renew", a renewal of a checkpointed lease waits for a checkpoint of 0 (§3.6).
 */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/lessor.h"

#include "core/lease/checkpoint_schedule.h"
#include "core/member/answers.h"
#include "core/member/contacts.h"
#include "core/member/database.h"
#include "core/member/proposals.h"
#include "core/member/reads.h"
#include "core/member/renewal_streams.h"
#include "core/member/self.h"

#include <assert.h>

/* A lease call that has reached the member that is to answer it. */
struct call {
    const struct wire_request *request;
    uint64_t connection;
    uint64_t deadline_ns;
    bool is_forwarded; /* The caller is a peer, which repeats the call itself. */
};

/* Put a call aside, to be tried again. */
static struct member_forward *put_aside(struct member *member, uint64_t connection,
                                        const struct wire_request *request, uint64_t deadline_ns)
{
    struct member_lessor *lessor = &member->lessor;
    lessor->forwards = base_grow(member->allocator, lessor->forwards, &lessor->forward_capacity,
                                 lessor->forward_count, sizeof *lessor->forwards);
    struct member_forward *forward = &lessor->forwards[lessor->forward_count++];
    *forward = (struct member_forward){
        .connection = connection,
        .request_id = request->id,
        .deadline_ns = deadline_ns,
        .retry_ns = member->now_ns + MEMBER_RENEW_RETRY_NS,
        .request = {.kind = request->kind,
                    .require_leader = request->require_leader,
                    .keys = request->keys,
                    .is_streamed = request->is_streamed,
                    .lease = request->lease},
    };
    return forward;
}

static void take_out(struct member_lessor *lessor, uint32_t slot)
{
    lessor->forward_count--;
    memmove(&lessor->forwards[slot], &lessor->forwards[slot + 1],
            (lessor->forward_count - slot) * sizeof *lessor->forwards);
}

/* Returns false if Raft dropped the proposal. */
static bool propose_checkpoints(struct member *member, const int64_t *leases, const int64_t *remaining_s,
                                uint32_t count)
{
    struct wire_request checkpoint = {
        .kind = WIRE_LEASE_CHECKPOINT,
        .checkpoint_count = count,
        .checkpoint_leases = leases,
        .checkpoint_remaining_s = remaining_s,
    };
    if (member_propose(member, 0, &checkpoint, member->config.lease_fencing)) {
        return true;
    }

    for (uint32_t i = 0; i < count; i++) {
        lease_checkpoint_dropped(member->lessor.lessor, leases[i], member->now_ns + MEMBER_REVOKE_RETRY_NS);
    }
    return false;
}

/* A renewal's confirmation came after its request, so it holds while this member leads in that term. */
static bool is_still_confirmed(const struct member *member, const struct member_forward *waiting)
{
    return member_is_leader(member) && member->term == waiting->confirmed_term;
}

static bool is_checkpoint_in_flight(const struct member *member, const struct member_forward *waiting)
{
    return waiting->awaits_checkpoint && is_still_confirmed(member, waiting) &&
           member_is_pending(member, waiting->checkpoint_proposal);
}

/* All renewals of a lease share one checkpoint of 0, since their repeats would flood a slow log.
 * Returns false if Raft dropped the proposal. */
static bool find_or_propose_reset(struct member *member, int64_t lease, uint64_t *proposal)
{
    for (uint32_t slot = 0; slot < member->lessor.forward_count; slot++) {
        const struct member_forward *waiting = &member->lessor.forwards[slot];
        if (waiting->request.lease == lease && is_checkpoint_in_flight(member, waiting)) {
            *proposal = waiting->checkpoint_proposal;
            return true;
        }
    }

    const int64_t remaining_s = 0;
    *proposal = member->proposals.first + member->proposals.count;
    if (!propose_checkpoints(member, &lease, &remaining_s, 1)) {
        return false;
    }

    lease_checkpoint_reset_proposed(member->lessor.lessor, lease);
    return true;
}

/* The remaining TTL in the log must not outlive a renewal, so the primary first resets it to 0.
 * Returns whether the call now waits for that checkpoint. */
static bool await_checkpoint(struct member *member, const struct call *call)
{
    const int64_t lease = call->request->lease;
    uint64_t proposal = 0;
    struct lease_info info;
    bool needs_checkpoint =
        lease_info(member->lessor.lessor, lease, &info) == BASE_OK && info.checkpoint_first;
    if (!needs_checkpoint || !find_or_propose_reset(member, lease, &proposal)) {
        return false;
    }

    struct member_forward *waiting = put_aside(member, call->connection, call->request, call->deadline_ns);
    waiting->awaits_checkpoint = true;
    waiting->is_from_peer = call->is_forwarded;
    waiting->confirmed_term = member->term;
    waiting->checkpoint_proposal = proposal;
    return true;
}

void member_lease_checkpoint_cleared(struct member *member, int64_t lease)
{
    struct member_lessor *lessor = &member->lessor;
    lease_checkpoints_resume(lessor->lessor, lease, member->now_ns);

    for (uint32_t slot = 0; slot < lessor->forward_count; slot++) {
        struct member_forward *waiting = &lessor->forwards[slot];
        if (waiting->awaits_checkpoint && waiting->request.lease == lease) {
            waiting->retry_ns = member->now_ns;
        }
    }
}

/* What the primary answers. false: not primary, or the lease is just being
 * revoked or needs a checkpoint: ask again later. */
static bool answer(struct member *member, const struct wire_request *request, enum base_status *status,
                   struct wire_response *response)
{
    struct lease_lessor *lessor = member->lessor.lessor;
    struct lease_info info;
    response->lease = request->lease;
    if (!lease_is_primary(lessor)) {
        *status = BASE_NOT_PRIMARY;
        return false;
    }
    if (request->kind == WIRE_LEASE_KEEPALIVE) {
        *status = lease_renew(lessor, request->lease, member->now_ns, &response->ttl_s);
        if (*status == BASE_OK && member->observer.renew) {
            member->observer.renew(member->observer.context, request->lease, response->ttl_s);
        }
        return *status != BASE_UNAVAILABLE && *status != BASE_NOT_PRIMARY;
    }
    *status = BASE_OK;
    if (lease_info(lessor, request->lease, &info) != BASE_OK) {
        response->ttl_s = -1;
        return true;
    }
    uint64_t left = info.expiry_ns > member->now_ns ? info.expiry_ns - member->now_ns : 0;
    response->ttl_s = (int64_t)(left / UINT64_C(1000000000));
    response->granted_s = info.granted_s;
    if (request->keys) {
        response->key_count = lease_keys(lessor, request->lease, &response->keys);
    }
    return true;
}

static void reply_forwarded(struct member *member, uint64_t connection, uint64_t number,
                            enum base_status status, const struct wire_response *response)
{
    struct wire_message out = {
        .kind = WIRE_LEASE_ANSWER,
        .cluster_id = member->cluster_id,
        .from = member->id,
        .response = *response,
    };
    out.response.id = number;
    out.response.status = status;
    out.response.revision = kv_revision(member->kv);
    member->host->reply(member->host->context, connection, &out);
}

/* Answers a call, or arranges its next attempt. */
static void serve_call(struct member *member, const struct call *call, bool may_answer)
{
    enum base_status status = BASE_NOT_PRIMARY;
    struct wire_response response = {0};
    bool is_final = may_answer && answer(member, call->request, &status, &response);
    if (status == BASE_UNAVAILABLE && await_checkpoint(member, call)) {
        return;
    }

    if (call->is_forwarded) {
        reply_forwarded(member, call->connection, call->request->id, status, &response);
    } else if (is_final) {
        member_respond(member, call->connection, call->request->id, status, &response);
    } else if (call->deadline_ns > member->now_ns) {
        (void)put_aside(member, call->connection, call->request, call->deadline_ns);
    } else {
        member_respond(member, call->connection, call->request->id, BASE_TIMEOUT, NULL);
    }
}

static void block_stream(struct member *member, struct member_forward *forward)
{
    if (forward->request.is_streamed) {
        forward->blocks_stream = true;
        member_stream_block(member, forward->connection);
    }
}

/* Pass a call on to the leader. */
static void attempt(struct member *member, struct member_forward *forward)
{
    block_stream(member, forward);
    /* etcd's waitLeader looks once in each election timeout, and does not accept a leader that has been removed. */
    if (member->leader == RAFT_NONE || member_cluster_is_removed(&member->cluster, member->leader)) {
        forward->retry_ns = member->now_ns + member->config.election_ticks * member->config.tick_ns;
        return;
    }
    forward->number = ++member->boot.call;
    forward->to = member->leader;
    forward->retry_ns = HOST_NEVER;
    struct wire_message out = {.kind = WIRE_LEASE_FORWARD, .request = forward->request};
    out.request.id = forward->number;
    out.request.require_leader = false;
    out.request.is_streamed = false;
    member_send(member, forward->to, &out);
}

static void attempt_later(const struct member *member, struct member_forward *forward)
{
    forward->to = RAFT_NONE;
    forward->retry_ns = member->now_ns + MEMBER_RENEW_RETRY_NS;
}

static enum member_read_kind read_kind(const struct wire_request *request)
{
    return request->kind == WIRE_LEASE_KEEPALIVE ? MEMBER_READ_RENEW : MEMBER_READ_TTL;
}

static void serve_here(struct member *member, uint64_t connection, const struct wire_request *request,
                       uint64_t deadline_ns)
{
    if (member->config.lease_fencing) {
        member_read_add(member, read_kind(request), connection, false, request, request->lease);
        member_read_until(member, deadline_ns);
    } else {
        const struct call call = {.request = request, .connection = connection, .deadline_ns = deadline_ns};
        serve_call(member, &call, true);
    }
}

/* Returns whether the call is waiting here or being forwarded. */
static bool begin_call(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (request->kind == WIRE_LEASE_KEEPALIVE && member_database_is_committing(member)) {
        struct member_forward *waiting = put_aside(member, connection, request, HOST_NEVER);
        waiting->awaits_commit = true;
        waiting->retry_ns = HOST_NEVER;
        block_stream(member, waiting);
        return true;
    }

    uint64_t deadline_ns = member->now_ns + member_request_timeout(member);
    if (member_is_leader(member)) {
        serve_here(member, connection, request, deadline_ns);
        return false;
    }
    attempt(member, put_aside(member, connection, request, deadline_ns));
    return true;
}

void member_lease_request(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (!request->is_streamed || !member_stream_holds(member, connection, request)) {
        (void)begin_call(member, connection, request);
    }
}

/* The call is no longer forwarded, so the renewals behind it have their turn. */
static void resume_stream(struct member *member, const struct member_forward *ended)
{
    struct wire_request next;
    bool is_blocked = !ended->blocks_stream;
    while (!is_blocked && member_stream_take(member, ended->connection, &next)) {
        is_blocked = begin_call(member, ended->connection, &next);
    }
}

static void fail_stream(struct member *member, const struct member_forward *failed)
{
    struct wire_request next;
    while (failed->blocks_stream && member_stream_take(member, failed->connection, &next)) {
        member_respond(member, failed->connection, next.id, BASE_UNAVAILABLE, NULL);
    }
}

void member_lease_forwarded(struct member *member, uint64_t connection, const struct wire_request *request)
{
    if (member_is_leader(member) && member->config.lease_fencing) {
        member_read_add(member, read_kind(request), connection, true, request, request->lease);
        return;
    }

    const struct call call = {
        .request = request,
        .connection = connection,
        .deadline_ns = member->now_ns + member_request_timeout(member),
        .is_forwarded = true,
    };
    serve_call(member, &call, member_is_leader(member) || !member->config.lease_fencing);
}

/* What finds no room is found again after the retry interval. */
static void revoke_later(struct member *member, int64_t lease)
{
    struct member_lessor *lessor = &member->lessor;
    if (lessor->expired_term != member->term) {
        lessor->expired_count = 0;
        lessor->expired_term = member->term;
    }
    if (!lessor->expired) {
        lessor->expired = base_alloc(member->allocator, MEMBER_EXPIRED_QUEUE * sizeof *lessor->expired);
    }
    if (lessor->expired_count < MEMBER_EXPIRED_QUEUE) {
        lessor->expired[lessor->expired_count++] = lease;
    }
    member->host->wake(member->host->context, HOST_RAFT);
}

void member_lease_confirmed(struct member *member, const struct member_read *read)
{
    bool is_confirmed = member_is_leader(member) && member->term + 1 == read->term;
    if (read->kind == MEMBER_READ_EXPIRE) {
        struct lease_info info;
        if (is_confirmed && lease_info(member->lessor.lessor, read->lease, &info) == BASE_OK &&
            info.is_expiring) {
            revoke_later(member, read->lease);
        }
        return;
    }
    const struct call call = {
        .request = &read->request->request,
        .connection = read->connection,
        .deadline_ns = read->end_ns,
        .is_forwarded = read->is_forwarded,
    };
    serve_call(member, &call, is_confirmed);
}

void member_lease_answered(struct member *member, const struct wire_response *response)
{
    struct member_lessor *lessor = &member->lessor;
    for (uint32_t slot = 0; slot < lessor->forward_count; slot++) {
        struct member_forward *forward = &lessor->forwards[slot];
        if (forward->to == RAFT_NONE || forward->number != response->id) {
            continue;
        }
        if (response->status == BASE_NOT_PRIMARY || response->status == BASE_UNAVAILABLE) {
            attempt_later(member, forward);
            return;
        }
        struct wire_response out = *response;
        const struct member_forward answered = *forward;
        take_out(lessor, slot);
        member_respond(member, answered.connection, answered.request_id, response->status, &out);
        resume_stream(member, &answered);
        return;
    }
}

void member_lease_unanswered(struct member *member, uint64_t number)
{
    for (uint32_t slot = 0; slot < member->lessor.forward_count; slot++) {
        struct member_forward *forward = &member->lessor.forwards[slot];
        if (forward->to != RAFT_NONE && forward->number == number) {
            attempt_later(member, forward);
        }
    }
}

void member_lessor_unreachable(struct member *member, raft_id peer)
{
    for (uint32_t slot = 0; slot < member->lessor.forward_count; slot++) {
        if (member->lessor.forwards[slot].to == peer) {
            attempt_later(member, &member->lessor.forwards[slot]);
        }
    }
}

/* A renewal waits as long as its stream would stand (etcd: monitorLeader). */
static uint64_t end_of(const struct member *member, const struct member_forward *forward)
{
    bool needs_leader = forward->request.is_streamed || forward->request.require_leader;
    uint64_t stream_ns = needs_leader ? member_streams_end_ns(member) : HOST_NEVER;
    return stream_ns < forward->deadline_ns ? stream_ns : forward->deadline_ns;
}

static void resume_renewal(struct member *member, const struct member_forward *waiting)
{
    assert(waiting->request.kind == WIRE_LEASE_KEEPALIVE);
    const struct call call = {
        .request = &waiting->request,
        .connection = waiting->connection,
        .deadline_ns = waiting->deadline_ns,
        .is_forwarded = waiting->is_from_peer,
    };
    serve_call(member, &call, is_still_confirmed(member, waiting));
}

static void retry_calls(struct member *member)
{
    struct member_lessor *lessor = &member->lessor;
    for (uint32_t slot = 0; slot < lessor->forward_count;) {
        struct member_forward forward = lessor->forwards[slot];
        forward.request.id = forward.request_id;
        if (end_of(member, &forward) <= member->now_ns) {
            take_out(lessor, slot);
            enum base_status status = member->leader == RAFT_NONE ? BASE_NO_LEADER : BASE_TIMEOUT;
            if (!forward.is_from_peer) {
                member_respond(member, forward.connection, forward.request_id, status, NULL);
            }
            fail_stream(member, &forward);
        } else if (forward.retry_ns > member->now_ns) {
            slot++;
        } else if (is_checkpoint_in_flight(member, &forward)) {
            /* The lessor polls, since it is not notified if the proposal times out or is refused. */
            lessor->forwards[slot].retry_ns = member->now_ns + MEMBER_READ_RETRY_NS;
            slot++;
        } else if (forward.awaits_checkpoint) {
            take_out(lessor, slot);
            resume_renewal(member, &forward);
        } else if (member_is_leader(member)) {
            take_out(lessor, slot);
            serve_here(member, forward.connection, &forward.request, forward.deadline_ns);
            resume_stream(member, &forward);
        } else {
            attempt(member, &lessor->forwards[slot]);
            slot++;
        }
    }
}

void member_lessor_follow_commit(struct member *member)
{
    if (member_database_is_committing(member)) {
        return;
    }

    for (uint32_t slot = 0; slot < member->lessor.forward_count; slot++) {
        struct member_forward *waiting = &member->lessor.forwards[slot];
        if (waiting->awaits_commit) {
            waiting->awaits_commit = false;
            waiting->retry_ns = member->now_ns;
            waiting->deadline_ns = member->now_ns + member_request_timeout(member);
        }
    }
}

void member_lessor_leader_changed(struct member *member)
{
    for (uint32_t slot = 0; slot < member->lessor.forward_count; slot++) {
        if (member->lessor.forwards[slot].awaits_checkpoint) {
            member->lessor.forwards[slot].retry_ns = member->now_ns;
        }
    }
}

/* A few at a time; the next when one of them is over (member_proposals). */
void member_lessor_revoke(struct member *member)
{
    struct member_lessor *lessor = &member->lessor;
    bool is_fenced = member->config.lease_fencing;
    if (is_fenced && (!member_is_leader(member) || member->term != lessor->expired_term)) {
        lessor->expired_count = 0;
        return;
    }
    uint32_t done = 0;
    lessor->again_ns = 0;
    while (done < lessor->expired_count && lessor->revoking < MEMBER_REVOKING_MAX) {
        struct wire_request revoke = {.kind = WIRE_LEASE_REVOKE, .lease = lessor->expired[done]};
        bool exists = lease_exists(lessor->lessor, revoke.lease); /* Else it was found twice. */
        if (exists && !member_propose(member, 0, &revoke, is_fenced)) {
            lessor->again_ns = member->now_ns + MEMBER_REVOKE_RETRY_NS;
            break;
        }
        lessor->revoking += exists;
        done++;
    }
    if (done > 0) {
        lessor->expired_count -= done;
        memmove(lessor->expired, lessor->expired + done, lessor->expired_count * sizeof *lessor->expired);
    }
}

void member_lessor_run(struct member *member)
{
    struct member_lessor *lessor = &member->lessor;
    lessor->is_scan_due = false;
    int64_t ids[MEMBER_EXPIRED_MAX];
    uint32_t count = lease_expired(lessor->lessor, member->now_ns, ids, MEMBER_EXPIRED_MAX);
    for (uint32_t i = 0; i < count; i++) {
        if (member->observer.expire) {
            member->observer.expire(member->observer.context, ids[i]);
        }
        if (member->config.lease_fencing) {
            member_read_add(member, MEMBER_READ_EXPIRE, 0, false, NULL, ids[i]);
        } else {
            revoke_later(member, ids[i]);
        }
    }
    if (member->config.lease_checkpoint) {
        int64_t remaining_s[MEMBER_CHECKPOINTS_MAX];
        count =
            lease_checkpoints_due(lessor->lessor, member->now_ns, ids, remaining_s, MEMBER_CHECKPOINTS_MAX);
        if (count > 0) {
            propose_checkpoints(member, ids, remaining_s, count);
        }
    }
    retry_calls(member);
    if (lessor->again_ns != 0 && lessor->again_ns <= member->now_ns) {
        lessor->again_ns = 0;
        member->host->wake(member->host->context, HOST_RAFT);
    }
}

void member_lessor_due(struct member *member)
{
    if (member_lessor_due_ns(member) <= member->now_ns) {
        member->host->wake(member->host->context, HOST_LESSOR);
        member->lessor.is_scan_due = true;
    }
}

uint64_t member_lessor_due_ns(const struct member *member)
{
    if (member->lessor.is_scan_due) {
        return HOST_NEVER; /* Woken already; it looks again when it has run. */
    }
    const struct member_lessor *lessor = &member->lessor;
    uint64_t due = lease_due_ns(lessor->lessor);
    due = lessor->again_ns != 0 && lessor->again_ns < due ? lessor->again_ns : due;
    for (uint32_t slot = 0; slot < lessor->forward_count; slot++) {
        const struct member_forward *forward = &lessor->forwards[slot];
        due = forward->retry_ns < due ? forward->retry_ns : due;
        uint64_t end_ns = end_of(member, forward);
        due = end_ns < due ? end_ns : due;
    }
    return due;
}

void member_lessor_release(struct member *member)
{
    struct member_lessor *lessor = &member->lessor;
    member_streams_release(member);
    base_free(member->allocator, lessor->forwards, lessor->forward_capacity * sizeof *lessor->forwards);
    base_free(member->allocator, lessor->expired,
              lessor->expired ? MEMBER_EXPIRED_QUEUE * sizeof *lessor->expired : 0);
    if (lessor->lessor) {
        lease_free(lessor->lessor);
    }
}
