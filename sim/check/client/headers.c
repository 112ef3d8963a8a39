/* The headers of one process's replies: its id stays, and its term and revision never decrease. order.c has the stricter
 * rules for the revisions of key-value replies. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>

static void check_identity_and_term(struct check_clients *clients, const struct seen_request *request,
                                    const struct wire_response *response)
{
    struct seen_member *member = &clients->members[request->member];
    bool has_other_id = member->id != RAFT_NONE && member->id != response->member_id;
    if (has_other_id || (response->term < member->term && member->term_stamp < request->stamp)) {
        struct check_finding *finding =
            check_request_finding(clients, CHECK_MONOTONE, request, "wrong header", "ok");
        check_finding_describe(finding,
                               "was answered as member %" PRIx64 " in term %" PRIu64
                               ", but the same process had answered as member %" PRIx64 " in term %" PRIu64,
                               response->member_id, response->term, member->id, member->term);
        check_clients_submit(clients, finding, 0);
    }
    member->id = response->member_id;
    if (response->term > member->term) {
        member->term = response->term;
        member->term_stamp = clients->stamp;
    }
}

void check_header(struct check_clients *clients, const struct seen_cluster *cluster,
                  const struct seen_request *request, const struct wire_response *response)
{
    const struct seen_member *member = &clients->members[request->member];
    enum wire_request_kind kind = request->message->request.kind;
    if (response->status != BASE_OK || response->revision <= 0 || request->is_proxied ||
        member->cluster != cluster || member->incarnation != request->incarnation) {
        return;
    }
    if (kind == WIRE_KV || kind == WIRE_COMPACT) {
        check_identity_and_term(clients, request, response);
    }
    /* A follower forwards renewals and lookups, so their headers need not be its own. */
    bool is_local = kind == WIRE_LEASE_GRANT || kind == WIRE_LEASE_REVOKE || kind == WIRE_LEASE_LEASES ||
                    kind == WIRE_WATCH_CREATE;
    if (is_local && response->member_id != RAFT_NONE) {
        check_member_order(clients, request, response->revision);
    }
}
