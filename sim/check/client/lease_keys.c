/* What a read of a key shows about its lease. A store with revisions names the lease in its reply. In a store without
 * them, it is that of the last write. The rules are the same. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_expiry.h"

#include "sim/check/client/operands.h"

#include <inttypes.h>

static void report_revoked(struct check_clients *clients, const struct seen_request *request,
                           const struct seen_lease *lease, struct base_bytes key)
{
    struct check_finding *finding =
        check_request_finding(clients, CHECK_LEASE, request, "key read after its revocation", "ok, found");
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, lease->id);
    check_add_revocation(clients, finding, lease);
    check_finding_describe(finding,
                           "returned key %s of lease %" PRIx64 ", whose revocation m%" PRIu32
                           " had acknowledged at %s",
                           check_text_key(clients, key), (uint64_t)lease->id, lease->revocation.member,
                           check_seconds(clients->check, lease->revocation.returned_ns));
    check_clients_submit(clients, finding, CHECK_BIT(HISTORY));
}

void check_leases_key_found(struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_request *request, struct seen_leased_key found)
{
    if (found.lease == 0) {
        return;
    }

    const struct seen_lease *lease = check_lease_of(clients, found.lease);
    bool is_revoked = lease->revoked_stamp != 0 && lease->revoked_stamp < request->stamp &&
                      check_lease_is_tracked(clients, cluster, lease);
    if (is_revoked && (!found.may_lag ||
                       check_read_has_caught_up(clients, cluster, request, lease->revocation.returned_ns))) {
        report_revoked(clients, request, lease, found.key);
    }

    /* Without its renewals, the lease could have ended by now, which would have been a finding. */
    uint64_t first_end_ns = lease->grant.returned_ns + lease->promise.ttl_ns;
    bool is_renewed = lease->renewed_stamp != 0 && lease->granted_s > 0;
    if (is_renewed && request->sent_ns > first_end_ns && check_lease_is_tracked(clients, cluster, lease)) {
        check_clients_arm(clients, CHECK_LEASE);
    }
    check_lease_not_late(clients, cluster, request, lease, found.may_lag);
}

void check_leases_detached_key_gone(struct check_clients *clients, const struct seen_cluster *cluster,
                                    const struct seen_request *request, const struct seen_key *key)
{
    const struct seen_lease *lease = check_lease_of(clients, key->plain.left_lease);
    bool may_have_ended = lease->revocations > 0 || lease->gone_ns != 0 ||
                          clients->now >= check_lease_earliest_end(clients, lease->promise);
    if (!may_have_ended || !check_lease_is_tracked(clients, cluster, lease)) {
        return; /* Then the write was lost, which is a matter for the other checkers. */
    }

    struct check_finding *finding =
        check_request_finding(clients, CHECK_LEASE, request, "key deleted after it left its lease",
                              "ok, not found");
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, lease->id);
    check_finding_time(finding, "detached_at", key->plain.write.returned_ns);
    check_add_reply(clients, finding, key->plain.write,
                    check_text(clients, "put %s without a lease ← ok", check_text_key(clients, key->name)));
    check_finding_describe(finding,
                           "did not find key %s, which had left lease %" PRIx64
                           " with a put without a lease at %s",
                           check_text_key(clients, key->name), (uint64_t)lease->id,
                           check_seconds(clients->check, key->plain.write.returned_ns));
    check_clients_submit(clients, finding, 0);
}
