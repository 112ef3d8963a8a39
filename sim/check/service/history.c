/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/history.h"

#include "sim/check/consistency.h"
#include "sim/check/finding/finding.h"
#include "sim/check/ledger.h"
#include "sim/check/service/answer.h"
#include "sim/check/service/broken_promise.h"
#include "sim/check/state.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

void check_calls_release(struct check_calls *calls)
{
    check_table_release(&calls->table);
    check_table_release(&calls->ask_table);
    free(calls->calls);
    free(calls->asks);
    *calls = (struct check_calls){0};
}

void check_calls_reset(struct check_calls *calls)
{
    check_table_reset(&calls->table);
    check_table_reset(&calls->ask_table);
    calls->count = 0;
    calls->ask_count = 0;
    calls->is_used = false;
}

static struct check_ask *ask_of(struct check_calls *calls, uint64_t digest, bool is_made)
{
    uint32_t slot = check_table_find(&calls->ask_table, digest);
    if (slot != CHECK_TABLE_NONE) {
        return &calls->asks[slot];
    }
    if (!is_made) {
        return NULL;
    }
    calls->asks =
        check_reserve(calls->asks, &calls->ask_capacity, calls->ask_count + 1, sizeof calls->asks[0]);
    slot = calls->ask_count++;
    calls->asks[slot] = (struct check_ask){.digest = digest};
    check_table_add(&calls->ask_table, digest, slot);
    return &calls->asks[slot];
}

static void forget_ask(struct check_calls *calls, struct check_ask *ask)
{
    if (ask->asked > 0) {
        return;
    }
    uint32_t slot = (uint32_t)(ask - calls->asks);
    check_table_remove(&calls->ask_table, ask->digest);
    uint32_t last = --calls->ask_count;
    if (slot != last) {
        check_table_remove(&calls->ask_table, calls->asks[last].digest);
        calls->asks[slot] = calls->asks[last];
        check_table_add(&calls->ask_table, calls->asks[slot].digest, slot);
    }
}

/* The cluster that clients were last answered by. */
static struct check_cluster *serving(const struct check *check)
{
    struct check_cluster *best = NULL;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        struct check_cluster *cluster = check->clusters[slot];
        if (!best || cluster->history.serial_ns > best->history.serial_ns) {
            best = cluster;
        }
    }
    return best;
}

void check_history_invoke(struct check *check, uint64_t now, uint64_t call,
                          const struct wire_request *request)
{
    struct check_calls *calls = &check->calls;
    struct check_cluster *cluster = serving(check);
    calls->is_used = true;
    struct check_call begun = {.number = call, .invoke_ns = now, .cluster = UINT32_MAX};
    if (cluster) {
        begun.cluster = cluster->slot;
        begun.floor = cluster->history.floor;
        begun.floor_reply = cluster->history.floor_reply;
        begun.newest = cluster->store.revision;
        begun.membership = cluster->history.membership;
        begun.lease = check_lease_promise(cluster, request);
    }
    bool is_write = request->kind == WIRE_KV && check_op_writes(&request->op);
    if (is_write) {
        begun.digest = check_op_digest(&request->op);
    } else if (request->kind != WIRE_KV &&
               check_observes(check,
                              CHECK_SEES_MEMBERSHIP)) { /* Another core's changes of members are not told. */
        begun.digest = check_membership_digest(request);
    }
    if (begun.digest != 0) {
        begun.is_write = true;
        ask_of(calls, begun.digest, true)->asked++;
    }
    calls->calls = check_reserve(calls->calls, &calls->capacity, calls->count + 1, sizeof calls->calls[0]);
    check_table_add(&calls->table, call, calls->count);
    calls->calls[calls->count++] = begun;
}

/* Take the call out; false when it was never begun. */
static bool take_call(struct check_calls *calls, uint64_t number, struct check_call *out)
{
    uint32_t slot = check_table_find(&calls->table, number);
    if (slot == CHECK_TABLE_NONE) {
        return false;
    }
    *out = calls->calls[slot];
    check_table_remove(&calls->table, number);
    uint32_t last = --calls->count;
    if (slot != last) {
        check_table_remove(&calls->table, calls->calls[last].number);
        calls->calls[slot] = calls->calls[last];
        check_table_add(&calls->table, calls->calls[slot].number, slot);
    }
    return true;
}

static const char *verb(const struct wire_request *request)
{
    if (request->kind != WIRE_KV) {
        return check_membership_digest(request) != 0 ? "membership change" : "call";
    }
    switch (request->op.kind) {
    case KV_RANGE:
        return check_is_serializable(&request->op) ? "serializable read" : "read";
    case KV_PUT:
        return "put";
    case KV_DELETE_RANGE:
        return "deletion";
    case KV_TXN:
        return "transaction";
    }
    return "call";
}

void check_history_inherit(struct check_member *member, const struct wire_proposal *proposal,
                           enum base_status status)
{
    struct check_store *store = &member->cluster->store;
    if (proposal->request.kind == WIRE_COMPACT && status == BASE_OK &&
        proposal->request.revision > store->compacted) {
        store->compacted = proposal->request.revision;
    }
}

void check_history_apply(struct check *check, uint64_t now, struct check_member *member, raft_index index,
                         const struct wire_proposal *proposal, enum base_status status)
{
    check_history_inherit(member, proposal, status);
    if (proposal->request.kind != WIRE_KV || status != BASE_OK || !check->calls.is_used ||
        !check_op_writes(&proposal->request.op)) {
        return;
    }
    struct check_ask *ask = ask_of(&check->calls, check_op_digest(&proposal->request.op), false);
    check_arm(check, CHECK_HISTORY);
    if (!ask || ask->applied == ask->asked) {
        struct base_bytes key = proposal->request.op.key;
        check_found(check, member->cluster, CHECK_HISTORY, now, member->number,
                    "unrequested write: entry %" PRIu64 " is a %s of \"%.*s\" that took effect %s", index,
                    verb(&proposal->request), (int)(key.size < 64 ? key.size : 64), (const char *)key.data,
                    ask ? "more often than clients requested it" : "although no client requested it");
        return;
    }
    ask->applied++;
}

void check_history_changed(struct check *check, uint64_t now, struct check_member *member, raft_index index,
                           const struct wire_request *request)
{
    struct check_ask *ask =
        check->calls.is_used ? ask_of(&check->calls, check_membership_digest(request), false) : NULL;
    if (ask && ask->applied < ask->asked) {
        ask->applied++;
    } else if (check->calls.is_used) {
        check_found(check, member->cluster, CHECK_HISTORY, now, member->number,
                    "unrequested write: entry %" PRIu64 " is a membership change (%s) that took effect %s",
                    index, wire_request_text(request->kind),
                    ask ? "more often than clients requested it" : "although no client requested it");
    }
}

/* A write's outcome is known: settle what was asked with what was done. */
static struct base_bytes subject_of(const struct wire_request *request)
{
    struct base_bytes subject = request->kind == WIRE_KV ? request->op.key : request->member.peer_url;
    subject.size = subject.size < 64 ? subject.size : 64;
    return subject;
}

static void settle_write(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                         const struct wire_request *request, struct check_cluster *cluster, bool is_ok)
{
    struct check_ask *ask = ask_of(&check->calls, call->digest, false);
    if (!ask || ask->asked == 0) {
        return;
    }
    ask->asked--;
    struct base_bytes key = subject_of(request);
    if (is_ok && ask->applied == 0) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "premature acknowledgement: client %" PRIu32
                    "'s %s of \"%.*s\" was acknowledged, but no member has applied it",
                    check_client_number(client), verb(request), (int)key.size, (const char *)key.data);
    } else if (is_ok) {
        ask->applied--;
    } else if (ask->applied > ask->asked) {
        ask->applied = ask->asked;
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "rejected write applied: client %" PRIu32
                    "'s %s of \"%.*s\" was rejected, but took effect",
                    check_client_number(client), verb(request), (int)key.size, (const char *)key.data);
    }
    forget_ask(&check->calls, ask);
}

/* A serializable read may be old, but one member never goes back. */
static void judge_serial(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                         struct check_cluster *cluster, const struct wire_response *response)
{
    struct check_identity *identity = check_identity_of(cluster, response->member_id);
    uint32_t life = identity->machine ? check_member(check, identity->machine)->incarnation : 0;
    if (identity->serialized_incarnation != life || identity->serialized_revision < response->revision) {
        identity->serialized_incarnation = life;
        identity->serialized_revision = response->revision;
        identity->serialized_ns = now;
        return;
    }
    if (response->revision < identity->serialized_revision && identity->serialized_ns < call->invoke_ns) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "revision decreased: %s served a serializable read at revision %" PRId64
                    ", after serving one at revision %" PRId64,
                    check_name(check, identity), response->revision, identity->serialized_revision);
    }
}

static void add_reply(struct check_finding *finding, struct check_telling reply, int64_t revision)
{
    check_finding_witness(finding,
                          (struct check_witness){.client = reply.client,
                                                 .sent_ns = reply.sent_ns,
                                                 .returned_ns = reply.returned_ns,
                                                 .outcome = CHECK_TXN_OK,
                                                 .text = check_finding_text(finding,
                                                                            "a reply with revision %" PRId64,
                                                                            revision)});
}

static void report_stale(struct check *check, struct check_cluster *cluster, const struct check_call *call,
                         const char *action, struct check_telling reply, int64_t revision)
{
    struct check_finding *finding = check_finding_new(CHECK_HISTORY, reply.returned_ns, reply.client, NULL);
    finding->detail = check_finding_text(finding,
                                         "stale result: client %" PRIu32 "'s %s returned revision %" PRId64
                                         ", but revision %" PRId64 " had been seen before it was called",
                                         check_client_number(reply.client), action, revision, call->floor);
    add_reply(finding, reply, revision);
    add_reply(finding, call->floor_reply, call->floor);
    check_report_broken_promise(check, cluster, finding);
}

/* Bounds of an answer's revision by what happened before its call and until now. */
static bool bounds_hold(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                        const struct wire_request *request, const struct wire_response *response,
                        struct check_cluster *cluster)
{
    int64_t revision = response->revision;
    bool is_serial = request->kind == WIRE_KV && check_is_serializable(&request->op);
    if (revision > cluster->store.revision) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "revision without a write: client %" PRIu32 "'s %s returned revision %" PRId64
                    ", but the newest is %" PRId64,
                    check_client_number(client), verb(request), revision, cluster->store.revision);
        return false;
    }
    if (is_serial) {
        judge_serial(check, now, client, call, cluster, response);
        return true;
    }
    bool is_ordered = request->kind == WIRE_KV || request->kind == WIRE_COMPACT;
    if (is_ordered && call->cluster == cluster->slot && revision < call->floor) {
        report_stale(check, cluster, call, verb(request),
                     (struct check_telling){client, call->invoke_ns, now}, revision);
        return false;
    }
    return true;
}

/* The answer made `revision`: nobody else did, and nobody before the call. */
static void judge_writer(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                         const struct wire_request *request, struct check_cluster *cluster, int64_t revision)
{
    check_arm(check, CHECK_DURABILITY);
    if (cluster->history.acknowledged < revision) {
        cluster->history.acknowledged = revision;
    }
    if (call->cluster == cluster->slot && revision <= call->newest) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "revision reused: client %" PRIu32 "'s %s was acknowledged with revision %" PRId64
                    ", but revision %" PRId64 " existed before it was called",
                    check_client_number(client), verb(request), revision, call->newest);
    }
    if (check_store_claim(&cluster->store, revision)) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "revision reused: client %" PRIu32 "'s %s was acknowledged with revision %" PRId64
                    ", but another write was acknowledged with it",
                    check_client_number(client), verb(request), revision);
    }
}

static void judge_refusal(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                          const struct wire_request *request, const struct wire_response *response,
                          struct check_cluster *cluster)
{
    int64_t revision = request->kind == WIRE_COMPACT ? request->revision : request->op.revision;
    bool is_linear =
        request->kind == WIRE_COMPACT ||
        (request->kind == WIRE_KV && request->op.kind == KV_RANGE && !(request->op.flags & KV_SERIALIZABLE));
    if (!is_linear || call->cluster != cluster->slot) {
        return;
    }
    if (response->status == BASE_FUTURE_REVISION && revision > 0 && revision <= call->floor) {
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "stale result: client %" PRIu32 "'s %s of revision %" PRId64
                    " was rejected as a future revision, but revision %" PRId64 " had been seen before",
                    check_client_number(client), verb(request), revision, call->floor);
    } else if (response->status == BASE_COMPACTED &&
               revision + (request->kind == WIRE_KV) > cluster->store.compacted) {
        /* The revision of a compaction can still be read. */
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "wrong error: client %" PRIu32 "'s %s of revision %" PRId64
                    " was rejected as compacted, but the compacted revision is %" PRId64,
                    check_client_number(client), verb(request), revision, cluster->store.compacted);
    }
}

/* Enters a checked call in the ledger. It is exempt if a violation would not have been reported. */
static void settle_call(struct check *check, const struct wire_request *request,
                        const struct check_cluster *cluster, enum check_exemption exemption)
{
    if (!(check->plan.running & ~check->muted & CHECK_BIT(HISTORY))) {
        exemption = CHECK_EXEMPT_DISABLED;
    } else if (check->options.is_lossy && cluster && cluster->is_damaged) {
        exemption = CHECK_EXEMPT_DATA_LOSS;
    }
    check_ledger_settle(check, CHECK_ACCOUNT_APPLIED, exemption, request->kind == WIRE_KV);
}

/* The same for a call about a lease or the membership, which another checker has examined. */
static void settle_other_call(struct check *check, const struct wire_request *request)
{
    if (check_ledger_checker(request->kind) != CHECK_COUNT) {
        check_ledger_settle_by(check, CHECK_ACCOUNT_APPLIED, check_ledger_checker(request->kind));
    }
}

static void judge_answer(struct check *check, uint64_t now, uint32_t client, const struct check_call *call,
                         const struct wire_request *request, const struct wire_response *response,
                         struct check_cluster *cluster)
{
    struct check_trial trial;
    check_arm(check, CHECK_HISTORY);
    enum check_verdict verdict =
        check_answer(&trial, &cluster->store, &request->op, &response->result, response->revision);
    if (verdict == CHECK_WRONG) {
        struct base_bytes key = request->op.key;
        check_found(check, cluster, CHECK_HISTORY, now, client,
                    "wrong result: client %" PRIu32 "'s %s of \"%.*s\" at revision %" PRId64 " %s",
                    check_client_number(client), verb(request), (int)(key.size < 64 ? key.size : 64),
                    (const char *)key.data, response->revision, trial.reason);
    } else if (call->is_write && trial.is_writer && trial.sub > 0) {
        judge_writer(check, now, client, call, request, cluster, response->revision);
    }
    settle_call(check, request, cluster,
                verdict == CHECK_OPEN ? CHECK_EXEMPT_UNKNOWN_STATE : CHECK_EXEMPT_NONE);
}

/* A forced cluster has the id of the former one, whose other members may still serve. */
static struct check_cluster *cluster_of_reply(struct check *check, const struct wire_response *response)
{
    struct check_cluster *newest = check_cluster(check, response->cluster_id);
    for (struct check_cluster *cluster = newest; newest->parent && cluster && cluster->id == newest->id;
         cluster = cluster->parent) {
        for (uint32_t slot = 0; slot < cluster->identity_count; slot++) {
            const struct check_identity *identity = cluster->identities[slot];
            if (identity->id == response->member_id && identity->machine != 0) {
                return cluster;
            }
        }
        if (cluster->is_restored) {
            break;
        }
    }
    return newest;
}

void check_history_return(struct check *check, uint64_t now, uint32_t client, uint64_t number,
                          const struct wire_request *request, const struct wire_response *response,
                          bool is_unknown)
{
    struct check_call call;
    if (!take_call(&check->calls, number, &call) || is_unknown) {
        return; /* An unknown write stays asked for, for ever. */
    }
    bool is_ok = response->status == BASE_OK;
    struct check_cluster *cluster =
        response->cluster_id || is_ok ? cluster_of_reply(check, response) : serving(check);
    const struct check_cluster *answered = cluster;
    while (cluster && cluster->parent && cluster->parent->id == cluster->id &&
           call.invoke_ns < cluster->begun_ns && response->term <= cluster->forced_term) {
        cluster = cluster->parent; /* Asked before it was forced: of the cluster there was then. */
    }
    if (call.is_write) {
        settle_write(check, now, client, &call, request, cluster, is_ok);
    }
    if (!cluster) {
        settle_call(check, request, NULL, CHECK_EXEMPT_NONE);
        settle_other_call(check, request);
        return;
    }
    check_lease_return(check, now, client, &call, request, response, cluster);
    if (is_ok && request->kind == WIRE_MEMBER_LIST) {
        bool is_ordered = !(request->op.flags & KV_SERIALIZABLE) && call.cluster == cluster->slot;
        check_membership_told(check, now, client, response, cluster, is_ordered ? call.membership : 0);
    } else if (is_ok) {
        check_membership_changed(check, now, client, request, response, cluster);
    }
    settle_other_call(check, request);
    if (is_ok && request->kind == WIRE_MOVE_LEADER) {
        check_election_moved(check, now, client, cluster, request->member.id, call.invoke_ns);
    }
    bool is_change = call.is_write && request->kind != WIRE_KV;
    if (is_ok && (request->kind == WIRE_MEMBER_LIST || is_change)) {
        raft_index last = check_configuration_last(&cluster->epochs, response->applied);
        cluster->history.membership = last > cluster->history.membership ? last : cluster->history.membership;
    }
    if (!is_ok) {
        judge_refusal(check, now, client, &call, request, response, cluster);
        settle_call(check, request, cluster, CHECK_EXEMPT_NONE);
        return;
    }
    if (response->revision <= 0) {
        return;
    }
    if (!bounds_hold(check, now, client, &call, request, response, cluster)) {
        settle_call(check, request, cluster, CHECK_EXEMPT_NONE);
        return;
    }
    if (request->kind == WIRE_KV) {
        judge_answer(check, now, client, &call, request, response, cluster);
    }
    if (request->kind == WIRE_KV && cluster == answered) { /* Else either may have answered. */
        check_bootstrap_served(check, now, client, cluster);
    }
    cluster->history.serial_ns = now;
    if (cluster->history.floor < response->revision) {
        cluster->history.floor = response->revision;
        cluster->history.floor_reply = (struct check_telling){client, call.invoke_ns, now};
    }
}
