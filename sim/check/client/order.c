/* Revisions must respect real time: an operation sees every revision that was observed before it was sent,
 * and each write creates a revision of its own. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"

#include <inttypes.h>

/* As in etcd, a transaction is serializable if it consists of serializable reads. */
static bool is_serializable(const struct kv_op *op)
{
    if (op->kind != KV_TXN) {
        return op->kind == KV_RANGE && (op->flags & KV_SERIALIZABLE);
    }
    bool is_all = true;
    for (uint32_t slot = 0; slot < op->txn->success_count; slot++) {
        is_all &= is_serializable(&op->txn->success[slot]);
    }
    for (uint32_t slot = 0; slot < op->txn->failure_count; slot++) {
        is_all &= is_serializable(&op->txn->failure[slot]);
    }
    return is_all;
}

static bool is_linearizable(const struct wire_request *request)
{
    return request->kind == WIRE_COMPACT || (request->kind == WIRE_KV && !is_serializable(&request->op));
}

/* The request ran on revision `found`, below `floor`. Clients cannot see the cause, so the circumstances
 * choose among the properties that this violates. */
static void report_regression(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_request *request, int64_t found, int64_t floor,
                              bool is_writer)
{
    const struct seen_revision *newest = check_revision_at(cluster, floor);
    bool misses_write = false;
    bool has_restarted = false;
    for (int64_t revision = floor; revision > found && revision > cluster->base; revision--) {
        const struct seen_revision *missed = check_revision_at(cluster, revision);
        misses_write |= missed->author.member != 0;
        has_restarted |= missed->time_ns <= check_member(clients->check, request->member)->started_ns;
    }
    enum check_judge checker = CHECK_HISTORY;
    const char *symptom = "stale read";
    if (has_restarted || request->write || is_writer || request->message->request.kind == WIRE_COMPACT) {
        /* A compaction of deletes can lower the revision without losing data. */
        bool is_lost = misses_write && clients->compaction_requested <= found;
        checker = is_lost ? CHECK_DURABILITY : CHECK_MONOTONE;
        symptom = is_lost ? "acknowledged write lost" : "revision decreased";
    } else if (request->stamp < clients->final_stamp) {
        misses_write = false; /* The write may still be there. */
    }
    check_clients_report(clients, checker,
                         CHECK_BIT(HISTORY) | CHECK_BIT(MONOTONE) |
                             (misses_write ? CHECK_BIT(DURABILITY) : 0),
                         request->member,
                         "%s: %s returned revision %" PRId64 ", expected %s revision %" PRId64
                         ", which m%" PRIu32 " had reported at %s",
                         symptom, check_text_request(clients, request), found + is_writer,
                         is_writer ? "more than" : "at least", floor, newest->member,
                         check_seconds(clients->check, newest->time_ns));
}

/* Even serializable reads never go back on one process. After a restart they may, while it replays its log. */
static void check_member_order(struct check_clients *clients, const struct seen_request *request,
                               int64_t revision)
{
    struct seen_member *member = &clients->members[request->member];
    if (member->incarnation != request->incarnation) {
        return;
    }
    if (revision > member->revision) {
        member->revision = revision;
        member->stamp = clients->stamp;
    } else if (revision < member->revision && member->stamp < request->stamp) {
        check_clients_report(clients, CHECK_MONOTONE, 0, request->member,
                             "revision decreased: %s returned revision %" PRId64
                             ", but the same process had already reported revision %" PRId64,
                             check_text_request(clients, request), revision, member->revision);
    }
}

static void claim(struct check_clients *clients, struct seen_cluster *cluster,
                  const struct seen_request *request, int64_t revision)
{
    struct seen_revision *entry = check_revision_at(cluster, revision);
    if (entry && !request->write->cluster && check_revision_gap(cluster, revision) != revision) {
        bool has_author = entry->author.member != 0;
        uint64_t others = has_author && entry->author.member != request->member ? CHECK_BIT(STORE) : 0;
        check_clients_report(clients, CHECK_HISTORY, others, request->member,
                             "revision reused: %s created revision %" PRId64 ", which belongs to %s",
                             check_text_request(clients, request), revision,
                             has_author ? check_text_witness(clients, entry->author) : "another write");
    }
    if (entry) {
        entry->author = (struct seen_witness){SEEN_IN_ACK, request->member, request->client};
    }
    check_revision_assign(cluster, revision, request->write);
    cluster->acknowledged = revision > cluster->acknowledged ? revision : cluster->acknowledged;
}

static void check_compaction(struct check_clients *clients, struct seen_cluster *cluster,
                             const struct seen_request *request)
{
    const struct wire_request *sent = &request->message->request;
    if (sent->kind == WIRE_COMPACT && sent->revision > cluster->compacted) {
        cluster->compacted = sent->revision;
        cluster->compacted_stamp = clients->stamp;
    } else if (sent->kind == WIRE_KV && sent->op.kind == KV_RANGE && sent->op.revision > 0 &&
               sent->op.revision < cluster->compacted && cluster->compacted_stamp < request->stamp) {
        check_clients_report(clients, CHECK_HISTORY, 0, request->member,
                             "compacted revision served: %s succeeded at revision %" PRId64
                             ", after a compaction at revision %" PRId64 " was acknowledged",
                             check_text_request(clients, request), sent->op.revision, cluster->compacted);
    }
}

void check_order_reply(struct check_clients *clients, struct seen_cluster *cluster,
                       const struct seen_request *request, int64_t revision, bool is_writer)
{
    check_clients_arm(clients, CHECK_MONOTONE);
    if (is_linearizable(&request->message->request)) {
        int64_t found = revision - is_writer;
        int64_t floor = check_revision_before(cluster, request->stamp);
        if (floor > 0 && found < floor) {
            report_regression(clients, cluster, request, found, floor, is_writer);
        }
        if (cluster->acknowledged > 0) {
            check_clients_arm(clients, CHECK_DURABILITY);
        }
        cluster->first = cluster->first == 0 || found < cluster->first ? found : cluster->first;
        check_compaction(clients, cluster, request);
    }
    if (!request->is_proxied) {
        check_member_order(clients, request, revision);
    } else if (request->message->request.kind == WIRE_KV) {
        check_proxy_cache(clients, cluster, request, revision);
    }
    check_revision_seen(clients, cluster, revision, request->member);
    if (!request->write) {
        return;
    }
    if (request->write->cluster && (!is_writer || request->write->revision != revision)) {
        check_clients_report(clients, CHECK_HISTORY, 0, request->member,
                             "write applied at another revision: %s reported %s at revision %" PRId64
                             ", but clients saw its effect at revision %" PRId64,
                             check_text_request(clients, request), is_writer ? "its change" : "no change",
                             revision, request->write->revision);
    }
    if (is_writer) {
        claim(clients, cluster, request, revision);
    }
}

void check_order_rejection(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, enum base_status status)
{
    const struct wire_request *sent = &request->message->request;
    if (request->write && request->write->cluster) {
        check_clients_report(
            clients, CHECK_HISTORY, 0, request->member,
            "rejected write applied: %s failed with \"%s\", but took effect at revision %" PRId64,
            check_text_request(clients, request), base_status_text(status), request->write->revision);
    }
    int64_t wanted = sent->kind == WIRE_COMPACT ? sent->revision : sent->op.revision;
    if (status == BASE_COMPACTED && sent->kind == WIRE_KV && sent->op.kind == KV_RANGE &&
        check_revision_is_kept(clients, cluster, wanted)) {
        check_clients_report(clients, CHECK_HISTORY, 0, request->member,
                             "revision compacted early: %s was refused revision %" PRId64
                             ", although no compaction beyond revision %" PRId64 " was requested",
                             check_text_request(clients, request), wanted, clients->compaction_requested);
    }
    if (status == BASE_FUTURE_REVISION && is_linearizable(sent) && wanted > 0) {
        int64_t floor = check_revision_before(cluster, request->stamp);
        if (wanted <= floor) {
            check_clients_report(clients, CHECK_HISTORY, CHECK_BIT(MONOTONE), request->member,
                                 "stale read: %s rejected revision %" PRId64
                                 " as a future revision, but clients had already seen revision %" PRId64,
                                 check_text_request(clients, request), wanted, floor);
        }
    }
}
