/* Errors that state a fact about the store: a revision is compacted or lies in the future, or a key or lease is missing.
 * The request must ask for such a thing, and the fact must be possible. An error does not say which branch of a
 * transaction ran, so any operation may explain it. leases.c decides whether a lease can have ended. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"
#include "sim/check/client/state.h"

#include <inttypes.h>

static void add_needs(struct seen_needs *needs, const struct kv_op *op)
{
    if (op->kind == KV_TXN) {
        for (uint32_t slot = 0; slot < op->txn->success_count; slot++) {
            add_needs(needs, &op->txn->success[slot]);
        }
        for (uint32_t slot = 0; slot < op->txn->failure_count; slot++) {
            add_needs(needs, &op->txn->failure[slot]);
        }
    } else if (op->kind == KV_RANGE && op->revision != 0) {
        needs->oldest = needs->oldest == 0 || op->revision < needs->oldest ? op->revision : needs->oldest;
        needs->newest = op->revision > needs->newest ? op->revision : needs->newest;
    } else if (op->kind == KV_PUT) {
        needs->has_key |= (op->flags & (KV_IGNORE_VALUE | KV_IGNORE_LEASE)) != 0;
        needs->has_several_leases |= op->lease != 0 && needs->lease != 0 && op->lease != needs->lease;
        needs->lease = op->lease != 0 ? op->lease : needs->lease;
    }
}

struct seen_needs check_needs_of(const struct kv_op *op)
{
    struct seen_needs needs = {0};
    add_needs(&needs, op);
    return needs;
}

void check_report_unfounded(struct check_clients *clients, const struct seen_request *request,
                            enum base_status status, const char *why)
{
    const char *error = base_status_text(status);
    struct check_finding *finding =
        check_request_finding(clients, CHECK_HISTORY, request, "unfounded error", error);
    check_finding_bytes(finding, "error", CHECK_OPERAND_TEXT, base_bytes_of(error));
    check_finding_describe(finding, "failed with \"%s\", but %s", error, why);
    check_clients_submit(clients, finding, 0);
}

static void check_compacted(struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_request *request, int64_t wanted)
{
    if (!check_revision_is_kept(clients, cluster, wanted)) {
        return;
    }
    struct check_finding *finding =
        check_request_finding(clients, CHECK_HISTORY, request, "revision compacted early",
                              base_status_text(BASE_COMPACTED));
    check_finding_number(finding, "requested_revision", CHECK_OPERAND_REVISION, wanted);
    check_finding_number(finding, "compacted_revision", CHECK_OPERAND_REVISION,
                         clients->compaction_requested);
    check_finding_describe(finding,
                           "was refused revision %" PRId64 ", although no compaction beyond revision %" PRId64
                           " was requested",
                           wanted, clients->compaction_requested);
    if (clients->retained_ns != 0 || clients->retained_revisions != 0) {
        check_finding_describe(finding, ", and automatic compaction must still retain it");
    }
    check_clients_submit(clients, finding, 0);
}

static void check_future(struct check_clients *clients, const struct seen_cluster *cluster,
                         const struct seen_request *request, int64_t wanted)
{
    int64_t floor = check_revision_before(cluster, request->stamp);
    if (wanted <= 0 || wanted > floor || !check_is_linearizable(&request->message->request)) {
        return;
    }
    struct check_finding *finding = check_request_finding(clients, CHECK_HISTORY, request, "stale read",
                                                          base_status_text(BASE_FUTURE_REVISION));
    check_finding_number(finding, "requested_revision", CHECK_OPERAND_REVISION, wanted);
    check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, floor);
    check_add_revision(clients, finding, cluster, floor);
    check_finding_describe(finding,
                           "rejected revision %" PRId64
                           " as a future revision, but clients had already seen revision %" PRId64,
                           wanted, floor);
    check_clients_submit(clients, finding, CHECK_BIT(MONOTONE));
}

/* Whether the put's key existed before the request, and nothing else can have changed it since. */
static bool has_steady_key(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_request *request)
{
    struct seen_key *key = check_seen_key(clients, request->message->request.op.key);
    struct seen_state state = check_version_at(clients, cluster, key, cluster->newest);
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, key, &slot));) {
        if (intent->write != request->write) {
            return false;
        }
    }
    return check_state_is_certain(&state) && !state.version.is_absent && state.version.has_lease &&
           state.version.lease == 0 &&
           state.version.revision <= check_revision_before(cluster, request->stamp) &&
           check_unobserved_from(clients, key) == UINT64_MAX;
}

void check_error(struct check_clients *clients, const struct seen_cluster *cluster,
                 const struct seen_request *request, enum base_status status)
{
    const struct wire_request *sent = &request->message->request;
    if (sent->kind == WIRE_COMPACT && status == BASE_FUTURE_REVISION) {
        check_future(clients, cluster, request, sent->revision);
    } else if (sent->kind == WIRE_COMPACT && status == BASE_COMPACTED &&
               check_compaction_is_new(clients, cluster, sent->revision)) {
        check_report_unfounded(clients, request, status,
                               "no other compaction can have reached that revision");
    }
    if (sent->kind != WIRE_KV || !clients->has_revisions) {
        return;
    }
    struct seen_needs needs = check_needs_of(&sent->op);
    if ((status == BASE_COMPACTED || status == BASE_FUTURE_REVISION) && needs.oldest == 0) {
        check_report_unfounded(clients, request, status, "it names no revision");
    } else if (status == BASE_COMPACTED) {
        check_compacted(clients, cluster, request, needs.oldest);
    } else if (status == BASE_FUTURE_REVISION) {
        check_future(clients, cluster, request, needs.newest);
    } else if (status == BASE_LEASE_NOT_FOUND && needs.lease == 0) {
        check_report_unfounded(clients, request, status, "it names no lease");
    } else if (status == BASE_KEY_NOT_FOUND && !needs.has_key) {
        check_report_unfounded(clients, request, status, "it keeps no key's value or lease");
    } else if (status == BASE_KEY_NOT_FOUND && sent->op.kind == KV_PUT &&
               has_steady_key(clients, cluster, request)) {
        check_report_unfounded(clients, request, status, "the key exists");
    }
}
