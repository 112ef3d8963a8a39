/* Revisions must respect real time: an operation sees every revision that was observed before it was sent,
 * and each write creates a revision of its own. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include "sim/check/consistency.h"
#include "sim/check/finding/harmless.h"

#include <inttypes.h>

bool check_is_linearizable(const struct wire_request *request)
{
    return request->kind == WIRE_COMPACT ||
           (request->kind == WIRE_KV && !check_is_serializable(&request->op));
}

static struct check_finding *revision_finding(struct check_clients *clients, enum check_judge checker,
                                              const struct seen_request *request, const char *rule,
                                              int64_t revision)
{
    struct check_finding *finding =
        check_request_finding(clients, checker, request, rule,
                              check_text(clients, "ok, revision %" PRId64, revision));
    check_finding_number(finding, "revision", CHECK_OPERAND_REVISION, revision);
    return finding;
}

/* Adds the replies in which clients saw what the request's write did. */
static void add_effect(struct check_clients *clients, struct check_finding *finding,
                       const struct seen_write *write)
{
    const struct seen_revision *entry = check_revision_at(write->cluster, write->revision);
    for (uint32_t slot = 0; entry && slot < entry->keys.count; slot++) {
        struct seen_key *key = entry->keys.at[slot];
        struct seen_version version = check_version_at(clients, write->cluster, key, write->revision).version;
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, version.witness.member);
        check_add_origin(clients, finding, write->cluster, key, &version);
    }
    check_finding_number(finding, "other_revision", CHECK_OPERAND_REVISION, write->revision);
}

/* The request ran on revision `found`, below `floor`. Clients cannot see the cause, so the circumstances
 * choose among the properties that this violates. */
static void report_regression(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_request *request, int64_t found, int64_t floor,
                              bool is_writer)
{
    const struct seen_revision *newest =
        floor == cluster->base ? &cluster->start : check_revision_at(cluster, floor);
    int64_t missed_write = 0; /* The newest that was acknowledged. */
    bool has_restarted = false;
    for (int64_t revision = floor; revision > found && revision > cluster->base; revision--) {
        const struct seen_revision *missed = check_revision_at(cluster, revision);
        if (missed_write == 0 && missed->author.member != 0) {
            missed_write = revision;
        }
        has_restarted |= missed->time_ns <= check_member(clients->check, request->member)->started_ns;
    }
    bool misses_write = missed_write != 0;
    enum check_judge checker = CHECK_HISTORY;
    const char *symptom = "stale read";
    const struct wire_request *sent = &request->message->request;
    if (sent->kind == WIRE_KV && check_only_compares(&sent->op)) {
        symptom = CHECK_STALE_COMPARISON;
        misses_write = false;
    } else if (has_restarted || request->write || is_writer || sent->kind == WIRE_COMPACT) {
        /* A compaction of deletes can lower the revision without losing data. */
        bool is_lost = misses_write && clients->compaction_requested <= found;
        checker = is_lost ? CHECK_DURABILITY : CHECK_MONOTONE;
        symptom = is_lost ? "acknowledged write lost" : "revision decreased";
    } else if (request->stamp < clients->final_stamp) {
        misses_write = false; /* The write may still be there. */
    }
    struct check_finding *finding = revision_finding(clients, checker, request, symptom, found + is_writer);
    check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, floor);
    check_add_revision(clients, finding, cluster, floor);
    if (misses_write && check_revision_at(cluster, missed_write)->author.returned_ns != newest->time_ns) {
        check_add_reply(clients, finding, check_revision_at(cluster, missed_write)->author,
                        check_text(clients, "write creates revision %" PRId64, missed_write));
    }
    check_finding_describe(finding,
                           "returned revision %" PRId64 ", expected %s revision %" PRId64 ", which m%" PRIu32
                           " had reported at %s",
                           found + is_writer, is_writer ? "more than" : "at least", floor,
                           newest->first.member, check_seconds(clients->check, newest->time_ns));
    check_clients_submit(clients, finding,
                         CHECK_BIT(HISTORY) | CHECK_BIT(MONOTONE) |
                             (misses_write ? CHECK_BIT(DURABILITY) : 0));
}

/* Even serializable reads never go back on one process. After a restart they may, while it replays its log. */
void check_member_order(struct check_clients *clients, const struct seen_request *request, int64_t revision)
{
    struct seen_member *member = &clients->members[request->member];
    if (member->incarnation != request->incarnation) {
        return;
    }
    if (revision > member->revision) {
        member->revision = revision;
        member->stamp = clients->stamp;
        member->reply = check_witness_of(request, SEEN_IN_READ);
    } else if (revision < member->revision && member->stamp < request->stamp) {
        struct check_finding *finding =
            revision_finding(clients, CHECK_MONOTONE, request, "revision decreased", revision);
        check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, member->revision);
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, request->member);
        check_finding_time(finding, "seen_at", member->reply.returned_ns);
        check_add_reply(clients, finding, member->reply,
                        check_text(clients, "reply shows revision %" PRId64, member->revision));
        check_finding_describe(finding,
                               "returned revision %" PRId64
                               ", but the same process had already reported revision %" PRId64,
                               revision, member->revision);
        check_clients_submit(clients, finding, 0);
    }
}

static void claim(struct check_clients *clients, struct seen_cluster *cluster,
                  const struct seen_request *request, int64_t revision)
{
    struct seen_revision *entry = check_revision_at(cluster, revision);
    if (entry && !request->write->cluster && check_revision_gap(cluster, revision) != revision) {
        bool has_author = entry->author.member != 0;
        uint64_t others = has_author && entry->author.member != request->member ? CHECK_BIT(STORE) : 0;
        struct check_finding *finding =
            revision_finding(clients, CHECK_HISTORY, request, "revision reused", revision);
        if (has_author) {
            check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, entry->author.member);
            check_add_reply(clients, finding, entry->author,
                            check_text(clients, "write creates revision %" PRId64, revision));
        } else {
            check_add_revision(clients, finding, cluster, revision);
        }
        check_finding_describe(finding, "created revision %" PRId64 ", which belongs to %s", revision,
                               has_author ? check_text_witness(clients, entry->author) : "another write");
        check_clients_submit(clients, finding, others);
    }
    if (entry) {
        entry->author = check_witness_of(request, SEEN_IN_ACK);
    }
    check_revision_assign(cluster, revision, request->write);
    cluster->acknowledged = revision > cluster->acknowledged ? revision : cluster->acknowledged;
}

void check_not_compacted(struct check_clients *clients, const struct seen_cluster *cluster,
                         const struct seen_request *request, int64_t revision)
{
    if (revision <= 0 || revision >= cluster->compacted || cluster->compacted_stamp > request->stamp ||
        !check_is_linearizable(&request->message->request)) {
        return;
    }
    struct check_finding *finding =
        revision_finding(clients, CHECK_HISTORY, request, "compacted revision served", revision);
    check_finding_number(finding, "compacted_revision", CHECK_OPERAND_REVISION, cluster->compacted);
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, cluster->compaction.member);
    check_add_reply(clients, finding, cluster->compaction,
                    check_text(clients, "compact up to revision %" PRId64 " ← ok", cluster->compacted));
    check_finding_describe(finding,
                           "succeeded at revision %" PRId64 ", after a compaction at revision %" PRId64
                           " was acknowledged",
                           revision, cluster->compacted);
    check_clients_submit(clients, finding, 0);
}

static void check_compaction(struct check_clients *clients, struct seen_cluster *cluster,
                             const struct seen_request *request, int64_t revision)
{
    int64_t wanted = request->message->request.revision;
    if (wanted > revision) {
        struct check_finding *finding =
            revision_finding(clients, CHECK_HISTORY, request, "future revision compacted", revision);
        check_finding_describe(finding,
                               "compacted up to revision %" PRId64
                               ", but the store had only revision %" PRId64,
                               wanted, revision);
        check_clients_submit(clients, finding, 0);
    }
    if (wanted > cluster->compacted) {
        cluster->compacted = wanted;
        cluster->compacted_stamp = clients->stamp;
        cluster->compaction = check_witness_of(request, SEEN_IN_ACK);
    }
}

void check_order_reply(struct check_clients *clients, struct seen_cluster *cluster,
                       const struct seen_request *request, int64_t revision, bool is_writer)
{
    check_clients_arm(clients, CHECK_MONOTONE);
    if (check_is_linearizable(&request->message->request)) {
        int64_t found = revision - is_writer;
        int64_t floor = check_revision_before(cluster, request->stamp);
        if (floor > 0 && found < floor) {
            report_regression(clients, cluster, request, found, floor, is_writer);
        }
        if (floor == 0 && found < cluster->least) {
            struct check_finding *finding =
                revision_finding(clients, CHECK_DURABILITY, request, "inherited revision lost", revision);
            check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, cluster->least);
            check_finding_describe(finding,
                                   "ran on revision %" PRId64
                                   ", but the new cluster began with revision %" PRId64,
                                   found, cluster->least);
            check_clients_submit(clients, finding, CHECK_BIT(HISTORY) | CHECK_BIT(MONOTONE));
        }
        if (cluster->acknowledged > 0) {
            check_clients_arm(clients, CHECK_DURABILITY);
        }
        cluster->first = cluster->first == 0 || found < cluster->first ? found : cluster->first;
    }
    if (request->message->request.kind == WIRE_COMPACT) {
        check_compaction(clients, cluster, request, revision);
    }
    if (!request->is_proxied) {
        check_member_order(clients, request, revision);
    } else if (request->message->request.kind == WIRE_KV) {
        check_proxy_cache(clients, cluster, request, revision);
    }
    check_revision_seen(clients, cluster, revision, check_witness_of(request, SEEN_IN_READ));
    if (!request->write) {
        return;
    }
    if (request->write->cluster && (!is_writer || request->write->revision != revision)) {
        struct check_finding *finding =
            revision_finding(clients, CHECK_HISTORY, request, "write applied at another revision", revision);
        add_effect(clients, finding, request->write);
        check_finding_describe(finding,
                               "reported %s at revision %" PRId64
                               ", but clients saw its effect at revision %" PRId64,
                               is_writer ? "its change" : "no change", revision, request->write->revision);
        check_clients_submit(clients, finding, 0);
    }
    if (is_writer) {
        claim(clients, cluster, request, revision);
    }
}

void check_order_rejection(struct check_clients *clients, struct seen_cluster *cluster,
                           const struct seen_request *request, enum base_status status)
{
    if (request->write && request->write->cluster) {
        struct check_finding *finding =
            check_request_finding(clients, CHECK_HISTORY, request, "rejected write applied",
                                  base_status_text(status));
        check_finding_bytes(finding, "error", CHECK_OPERAND_TEXT, base_bytes_of(base_status_text(status)));
        add_effect(clients, finding, request->write);
        check_finding_describe(finding, "failed with \"%s\", but took effect at revision %" PRId64,
                               base_status_text(status), request->write->revision);
        check_clients_submit(clients, finding, 0);
    }
    check_error(clients, cluster, request, status);
}
