/* Pairs each request that a client sends with its reply, and passes both to the client-side checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "core/kv/kv.h"
#include "sim/check/client/lease_expiry.h"
#include "sim/check/client/lease_reads.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/permissions.h"
#include "sim/check/client/state.h"
#include "sim/check/consistency.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

/* A later reply is ignored, and the request's outcome stays unknown. */
#define PENDING_NS (300 * CHECK_SECOND_NS)

struct check_clients *check_clients_new(struct check *check)
{
    struct check_clients *clients = check_resize(NULL, 1, sizeof *clients);
    *clients = (struct check_clients){.check = check,
                                      .unobserved_from = UINT64_MAX,
                                      .final_stamp = UINT64_MAX,
                                      .lease_margin_ns = INT64_MAX};
    base_map_init(&clients->keys, &sim_memory);
    return clients;
}

void check_clients_free(struct check_clients *clients)
{
    if (!clients) {
        return;
    }
    for (uint32_t slot = 0; slot < clients->requests.count; slot++) {
        free(clients->requests.at[slot].message);
    }
    while (clients->writes.count > 0) {
        check_write_free(clients, clients->writes.at[clients->writes.count - 1]);
    }
    check_rechecks_release(clients);
    check_members_release(clients);
    check_permissions_free(clients->permissions);
    check_values_free(clients);
    free(clients->scopes.at);
    free(clients->initial.at);
    free(clients->observed.at);
    free(clients->proxies.at);
    free(clients->service_calls.at);
    check_seen_keys_release(clients);
    check_seen_clusters_release(clients);
    check_table_release(&clients->pending);
    check_table_release(&clients->expired);
    check_table_release(&clients->dropped_renewals);
    check_table_release(&clients->lease_table);
    check_table_release(&clients->watch_table);
    check_table_release(&clients->transient_events);
    free(clients->requests.at);
    free(clients->writes.at);
    free(clients->range_deletes.list.at);
    free(clients->leases.at);
    free(clients->lease_reads.turns.at);
    free(clients->services.at);
    free(clients->transfers_ns.at);
    free(clients->watches.at);
    free(clients->accesses.at);
    free(clients->backups.at);
    free(clients);
}

struct check_clients *check_clients_enter(struct check *check, uint64_t now)
{
    struct check_clients *clients = check->clients;
    if (!clients || check->is_violated || check->inconclusive) {
        return NULL;
    }
    clients->now = now;
    clients->stamp++;
    check_inheritance_review(clients);
    return clients;
}

struct wire_message *check_message_copy(const struct wire_message *message)
{
    return wire_flatten(message, check_resize(NULL, 1, wire_flat_size(message)));
}

static uint64_t request_key(uint32_t client, uint64_t id)
{
    return base_hash_u64(base_hash_u64(0, client), id);
}

static struct seen_request take_request(struct check_clients *clients, uint32_t slot)
{
    struct seen_request request = clients->requests.at[slot];
    const struct seen_request *last = &clients->requests.at[--clients->requests.count];
    check_table_remove(&clients->pending, request.key);
    if (slot < clients->requests.count) {
        check_table_remove(&clients->pending, last->key);
        check_table_add(&clients->pending, last->key, slot);
        clients->requests.at[slot] = *last;
    }
    return request;
}

static void drop_old_requests(struct check_clients *clients)
{
    clients->sweep_ns = clients->now + PENDING_NS / 10;
    for (uint32_t slot = clients->requests.count; slot-- > 0;) {
        if (clients->requests.at[slot].sent_ns + PENDING_NS < clients->now) {
            struct seen_request request = take_request(clients, slot);
            if (request.message->request.kind == WIRE_KV) {
                check_table_add(&clients->expired, request.key, 0);
            } else if (request.message->request.kind == WIRE_LEASE_KEEPALIVE) {
                check_leases_renewal_dropped(clients, &request);
            }
            free(request.message);
        }
    }
}

void check_client_sent(struct check *check, uint64_t now, uint32_t client, uint32_t member,
                       uint64_t connection, const struct wire_message *message)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (message->kind == WIRE_GOODBYE) {
        check_client_disconnected(check, now, client, connection);
    }
    if (!clients || message->kind != WIRE_REQUEST || member > RAFT_MEMBERS_MAX) {
        return;
    }
    if (now >= clients->sweep_ns) {
        drop_old_requests(clients);
    }
    if (check_client_is_observed(client)) {
        clients->observed.at[client - CHECK_FIRST_OBSERVED_CLIENT].members |= UINT64_C(1) << (member - 1);
    }
    const struct wire_request *sent = &message->request;
    bool is_proxied = check_proxy_port(clients, client, member) != 0;
    struct seen_request *request = CHECK_PUSH(clients->requests);
    *request = (struct seen_request){
        .key = request_key(client, sent->id),
        .stamp = clients->stamp,
        .sent_ns = now,
        .connection = connection,
        .client = client,
        .member = member,
        .incarnation = check_member(check, member)->incarnation,
        .generation = check->generations->of[member],
        .is_proxied = is_proxied,
        .write = sent->kind == WIRE_KV && !is_proxied ? check_write_new(clients, &sent->op) : NULL,
        .message = check_message_copy(message),
    };
    check_table_add(&clients->pending, request->key, clients->requests.count - 1);
    if (sent->kind == WIRE_COMPACT) {
        check_compaction_requested(clients, sent->revision);
    }
    if (request->write) {
        request->write->request = check_witness_of(request, SEEN_IN_ACK);
        clients->write_count++;
    }
    if (check_client_is_observed(client) && sent->kind == WIRE_KV && sent->op.kind == KV_RANGE) {
        check_seen_key(clients, sent->op.key)->forwarded_stamp = clients->stamp;
    }
    if (!is_proxied) {
        check_members_sent(clients, request);
    }
    check_see_transfer(clients, request);
    check_inheritance_sent(clients, request);
    check_permissions_sent(clients, request);
    check_leases_sent(clients, request);
    check_watches_sent(clients, request);
}

/* The checkers keep their own list, so that a mistake in the client library's cannot hide a violation. */
bool check_outcome_is_unknown(enum base_status status)
{
    static const bool unknown[BASE_STATUS_COUNT] = {
        [BASE_TIMEOUT] = true,
        [BASE_TIMEOUT_LEADER_FAIL] = true,
        [BASE_TIMEOUT_CONNECTION_LOST] = true,
        [BASE_TIMEOUT_LEADER_TRANSFER] = true,
        [BASE_LEADER_CHANGED] = true,
        [BASE_STOPPED] = true,
        [BASE_UNAVAILABLE] = true,
        [BASE_CANCELED] = true,
        [BASE_NO_SPACE] = true, /* etcd applies the write that exceeds its quota. */
    };
    assert(status < BASE_STATUS_COUNT);
    return unknown[status];
}

/* NULL if unknown. gRPC errors have no header, so they count for the member's last cluster. */
static struct seen_cluster *cluster_of(struct check_clients *clients, const struct seen_request *request,
                                       const struct wire_response *response)
{
    struct seen_member *member = &clients->members[request->member];
    struct seen_cluster *last = member->incarnation == request->incarnation ? member->cluster : NULL;
    if (response->cluster_id == 0 && (last || response->status != BASE_OK)) {
        return last;
    }
    struct seen_cluster *cluster = check_seen_cluster(clients, response->cluster_id, request->generation);
    assert(cluster);
    if (cluster != last && request->incarnation >= member->incarnation && !request->is_proxied) {
        *member = (struct seen_member){.cluster = cluster, .incarnation = request->incarnation};
    }
    if (response->term > cluster->term) {
        cluster->term = response->term;
        cluster->term_ns = clients->now;
    }
    return cluster;
}

void check_clients_settle(struct check_clients *clients)
{
    struct check *check = clients->check;
    bool is_heard = check->plan.black_box & ~check->muted & CHECK_BIT(HISTORY);
    check_ledger_settle(check, CHECK_ACCOUNT_TRAFFIC, is_heard ? CHECK_EXEMPT_NONE : CHECK_EXEMPT_DISABLED,
                        1);
}

/* A driver follows redirects, and names the member that performed the request by its number. An external core's
 * ids are no such numbers. */
static uint32_t performer_of(const struct check_clients *clients, const struct seen_request *request,
                             const struct wire_response *response)
{
    bool is_external_core = (clients->check->plan.unsupported & CHECK_BIT(ADAPTER)) == 0;
    if (is_external_core || response->member_id == RAFT_NONE ||
        response->member_id >= sizeof clients->members / sizeof clients->members[0]) {
        return request->member;
    }
    return (uint32_t)response->member_id;
}

static void on_key_value(struct check_clients *clients, struct seen_cluster *cluster,
                         struct seen_request *request, const struct wire_message *reply)
{
    const struct wire_response *response = &reply->response;
    check_clients_arm(clients, CHECK_HISTORY);
    if (response->revision <= 0 && !clients->has_revisions) {
        struct seen_request performed = *request;
        performed.member = performer_of(clients, request, response);
        performed.asked_member = request->member;
        check_registers_reply(clients, cluster, &performed, &response->result);
        check_write_free(clients, request->write);
        check_registers_search(clients, false);
        return;
    }
    clients->has_revisions = true;
    int64_t changes = check_reply_changes(&request->message->request.op, &response->result);
    if (changes < 0) {
        struct check_finding *finding =
            check_request_finding(clients, CHECK_HISTORY, request, "malformed reply", "a malformed result");
        check_finding_describe(finding, "did not return one valid result for each operation");
        check_clients_submit(clients, finding, 0);
        check_clients_settle(clients);
        return;
    }
    check_order_reply(clients, cluster, request, response->revision, changes > 0);
    if (check_reply_contents(clients, cluster, request, response)) {
        check_clients_settle(clients);
    } else {
        check_recheck_reply(clients, cluster, request, reply);
    }
}

/* A process may reject a request before any reply has named its cluster. Then that is the one in which the write was
 * seen, or else the only one of its generation. NULL if there is none. */
static struct seen_cluster *likely_cluster(const struct check_clients *clients,
                                           const struct seen_request *request)
{
    if (request->write && request->write->cluster) {
        return request->write->cluster;
    }
    struct seen_cluster *only = NULL;
    for (uint32_t slot = 0; slot < clients->clusters.count; slot++) {
        if (clients->clusters.at[slot]->generation == request->generation) {
            if (only) {
                return NULL;
            }
            only = clients->clusters.at[slot];
        }
    }
    return only;
}

/* Without a cluster, only later replies can contradict it, by showing the write. */
static void on_rejection(struct check_clients *clients, struct seen_cluster *cluster,
                         struct seen_request *request, enum base_status status)
{
    if (cluster) {
        check_order_rejection(clients, cluster, request, status);
    }
    check_write_free(clients, request->write);
    if (request->message->request.kind == WIRE_KV) {
        check_clients_settle(clients);
    }
}

/* For a call about a lease or the membership, once its checker has seen the reply. */
static void settle_other(struct check_clients *clients, enum wire_request_kind kind)
{
    if (check_ledger_checker(kind) != CHECK_COUNT) {
        check_ledger_settle_by(clients->check, CHECK_ACCOUNT_TRAFFIC, check_ledger_checker(kind));
    }
}

static bool is_counted(enum wire_request_kind kind)
{
    return kind == WIRE_KV || check_ledger_checker(kind) != CHECK_COUNT;
}

static void on_reply(struct check_clients *clients, struct seen_request *request,
                     const struct wire_message *reply)
{
    const struct wire_response *response = &reply->response;
    enum wire_request_kind kind = request->message->request.kind;
    struct seen_cluster *cluster = cluster_of(clients, request, response);
    bool is_intact = cluster && cluster->generation >= clients->check->generations->intact_from;
    if (kind == WIRE_KV && request->stamp > clients->final_stamp && !request->is_proxied &&
        !check_client_is_observed(request->client)) {
        uint64_t bit = UINT64_C(1) << (request->member - 1);
        clients->final_members |= response->status == BASE_OK ? bit : 0;
        if (response->status == BASE_OK && (clients->final_sampled & bit) &&
            performer_of(clients, request, response) == request->member) {
            clients->final_performers |= bit;
        }
        if (response->status == BASE_NOT_SUPPORTED_FOR_LEARNER) {
            clients->final_learners |= bit;
            /* Learners serve serializable reads, so it was the login that failed. */
            clients->final_refusers |= request->message->request.op.flags & KV_SERIALIZABLE ? bit : 0;
        }
    }
    if (kind == WIRE_WATCH_CREATE && response->status == BASE_NOT_SUPPORTED_FOR_LEARNER) {
        check_watches_refused_by_learner(clients, request);
    }
    clients->acknowledged_count += request->write && response->status == BASE_OK;
    if (!request->is_proxied) {
        check_members_replied(clients, is_intact ? cluster : NULL, request, response);
    }
    check_permissions_replied(clients, request, response->status);
    if (!cluster && request->generation >= clients->check->generations->intact_from) {
        on_rejection(clients, likely_cluster(clients, request), request, response->status);
        settle_other(clients, kind);
        return;
    }
    if (!is_intact) {
        check_clients_limit(
            clients, CHECK_STORE_CHECKERS | CHECK_BIT(MONOTONE) | CHECK_BIT(CONFIGURATION),
            "the scenario permits data loss, so replies after a restart or wipe are unchecked");
        check_ledger_settle(clients->check, CHECK_ACCOUNT_TRAFFIC, CHECK_EXEMPT_DATA_LOSS, is_counted(kind));
        if (cluster && cluster == clients->register_cluster) {
            check_registers_forget(clients);
        }
        check_inheritance_unchecked(clients, cluster, request, response);
        /* Only counted, for the figure of lost writes. */
        if (cluster && request->write && response->status == BASE_OK &&
            response->revision > cluster->acknowledged) {
            cluster->acknowledged = response->revision;
        }
        check_write_free(clients, request->write);
        return;
    }
    check_inheritance_replied(clients, cluster, request, response);
    check_header(clients, cluster, request, response);
    if (request->write) {
        check_services_see_reply(clients, request, response);
    }
    check_leases_replied(clients, cluster, request, response);
    check_watches_replied(clients, cluster, request, response);
    settle_other(clients, kind);
    if (response->status != BASE_OK) {
        on_rejection(clients, cluster, request, response->status);
    } else if (kind == WIRE_KV) {
        if (!check_is_serializable(&request->message->request.op) && !request->is_proxied) {
            check_see_service(clients, request);
        }
        check_lease_reads_see(clients, request, &response->result);
        on_key_value(clients, cluster, request, reply); /* It may take the request's message. */
    } else if ((kind == WIRE_COMPACT || kind == WIRE_STATUS) && response->revision > 0 &&
               clients->has_revisions) {
        check_order_reply(clients, cluster, request, response->revision, false);
    }
}

void check_client_received(struct check *check, uint64_t now, uint32_t client,
                           const struct wire_message *message)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients || message->kind != WIRE_RESPONSE) {
        return;
    }
    uint64_t key = request_key(client, message->response.id);
    bool is_known = !check_outcome_is_unknown(message->response.status);
    if (is_known && check_table_find(&clients->expired, key) != CHECK_TABLE_NONE) {
        check_ledger_record(check, CHECK_ACCOUNT_TRAFFIC);
        check_ledger_settle(check, CHECK_ACCOUNT_TRAFFIC, CHECK_EXEMPT_CAPACITY, 1);
        check_clients_limit(clients, CHECK_STORE_CHECKERS, "a reply that took over 300 s is unchecked");
    }
    uint32_t slot = check_table_find(&clients->pending, key);
    if (slot == CHECK_TABLE_NONE) {
        check_leases_late_reply(clients, key, &message->response);
        /* The end of a whole stream has no header. */
        if (message->response.status == BASE_CANCELED && message->response.revision > 0) {
            check_watches_canceled(clients, key);
        }
        return;
    }
    struct seen_request request = take_request(clients, slot);
    request.returned_ns = now;
    request.is_rejected = message->response.status != BASE_OK;
    if (request.stamp > clients->final_stamp && message->response.status != BASE_OK) {
        clients->members[request.member].final_error = message->response.status;
    }
    if (is_known && is_counted(request.message->request.kind)) {
        check_ledger_record(check, CHECK_ACCOUNT_TRAFFIC);
    }
    check_refusal_has_reason(clients, &request, message->response.status);
    if (is_known) {
        on_reply(clients, &request, message);
    }
    free(request.message);
    check_rechecks_run(clients, false);
}

uint64_t check_write_counts(const struct check *check, uint64_t *acknowledged)
{
    *acknowledged = check->clients ? check->clients->acknowledged_count : 0;
    return check->clients ? check->clients->write_count : 0;
}

/* If the run is inconclusive, recording has stopped, but what was recorded until then can still be checked. */
void check_clients_last_pass(struct check *check)
{
    if (check->clients && !check->is_violated) {
        check_rechecks_hasten(check->clients);
        check_gaps_audit(check->clients);
        check_registers_last_pass(check->clients);
    }
}

void check_clients_end(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        check_rechecks_run(clients, true);
        check_registers_search(clients, true);
    }
}
