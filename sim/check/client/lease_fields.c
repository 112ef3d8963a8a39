/* What etcd's replies about leases say besides their remaining time: the id, the granted TTL, and a member's list. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/leases.h"
#include "sim/check/client/operands.h"

#include <assert.h>
#include <inttypes.h>

/* etcd raises a TTL to one and a half election timeouts, which a flag can set to at most 50 s. */
enum { RAISED_TTL_MAX_S = 75 };

struct reply {
    struct check_clients *clients;
    const struct seen_cluster *cluster;
    const struct seen_request *request;
    const struct wire_response *response;
};

static const struct seen_lease *find(const struct reply *reply, int64_t id)
{
    uint32_t slot = check_table_find(&reply->clients->lease_table, (uint64_t)id);
    return slot == CHECK_TABLE_NONE ? NULL : &reply->clients->leases.at[slot];
}

/* A member that lags may still have the former lease of a reused id. */
static bool is_known(const struct reply *reply, const struct seen_lease *lease)
{
    return lease && lease->grant.member != 0 && lease->reused_stamp == 0 &&
           check_lease_is_tracked(reply->clients, reply->cluster, lease);
}

static void report(const struct reply *reply, const char *rule, int64_t id, const char *detail)
{
    const struct seen_lease *lease = find(reply, id);
    struct check_finding *finding =
        check_request_finding(reply->clients, CHECK_LEASE, reply->request, rule, "ok");
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, id);
    check_finding_describe(finding, "is wrong about lease %" PRIx64 ": %s", (uint64_t)id, detail);
    if (lease) {
        check_add_reply(reply->clients, finding, lease->grant, "grant ← ok");
        check_add_reply(reply->clients, finding, lease->revocation, "revoke ← ok");
    }
    check_clients_submit(reply->clients, finding, 0);
}

static void check_ttl(const struct reply *reply, int64_t requested_s)
{
    int64_t ttl_s = reply->response->ttl_s;
    bool may_be_raised =
        ttl_s <= RAISED_TTL_MAX_S || ttl_s <= reply->clients->check->extremes.minimum_ttl_high_s;
    if (ttl_s < requested_s || (ttl_s > requested_s && !may_be_raised)) {
        report(reply, "wrong granted TTL", reply->response->lease,
               check_text(reply->clients, "it has %" PRId64 " s, but %" PRId64 " s were requested", ttl_s,
                          requested_s));
    }
}

/* Whether the process had applied a request before this one was sent: it acknowledged that, or showed a later revision. */
static bool has_applied(const struct reply *reply, struct seen_witness acknowledgement, int64_t revision)
{
    const struct seen_request *request = reply->request;
    const struct seen_member *member = &reply->clients->members[request->member];
    if (member->incarnation != request->incarnation || acknowledgement.returned_ns > request->sent_ns) {
        return false;
    }
    bool is_same_process =
        acknowledgement.member == request->member &&
        check_proxy_port(reply->clients, acknowledgement.client, acknowledgement.member) == 0 &&
        acknowledgement.sent_ns > check_member(reply->clients->check, request->member)->started_ns;
    return is_same_process || (revision > 0 && member->revision > revision && member->stamp < request->stamp);
}

/* The TTL of the grant alone: a lost renewal is the subject of "lease ended early". */
static bool must_be_listed(const struct reply *reply, const struct seen_lease *lease)
{
    const struct check_clients *clients = reply->clients;
    int64_t ttl_s = lease->granted_s < CHECK_TTL_MAX_S ? lease->granted_s : CHECK_TTL_MAX_S;
    const struct check_promise granted = {lease->grant.sent_ns, (uint64_t)ttl_s * CHECK_SECOND_NS};
    return is_known(reply, lease) && lease->revocations == 0 &&
           has_applied(reply, lease->grant, lease->grant_revision) &&
           check_lease_must_last(clients, CHECK_BIT(LEASE), lease, granted, clients->now);
}

static void check_list(const struct reply *reply)
{
    static const char rule[] = "wrong list of leases";
    const struct check_clients *clients = reply->clients;
    /* An unobserved client that declares no keys may still compact, and grant leases of its own. */
    bool knows_all = clients->unnamed_grant_count == 0 && check_clients_see_all(clients) &&
                     !clients->has_unobserved_revisions && !clients->has_unobserved_compactions;
    struct check_table listed = {0};
    for (uint32_t slot = 0; slot < reply->response->lease_count; slot++) {
        int64_t id = reply->response->leases[slot];
        const struct seen_lease *lease = find(reply, id);
        if (check_table_find(&listed, (uint64_t)id) != CHECK_TABLE_NONE) {
            report(reply, rule, id, "it is listed twice");
            continue;
        }
        check_table_add(&listed, (uint64_t)id, slot);
        if (!lease && knows_all) {
            report(reply, rule, id, "it is listed, but was never granted");
        } else if (is_known(reply, lease) && lease->revoked_stamp != 0 &&
                   has_applied(reply, lease->revocation, lease->gone_revision)) {
            report(reply, rule, id, "it is listed, but the member had applied its revocation");
        }
    }
    assert(clients->leases.at || clients->leases.count == 0);
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        if (check_table_find(&listed, (uint64_t)lease->id) == CHECK_TABLE_NONE &&
            must_be_listed(reply, lease)) {
            report(reply, rule, lease->id,
                   "it is missing within its TTL, but the member had applied its grant");
        }
    }
    check_table_release(&listed);
}

void check_lease_fields(struct check_clients *clients, const struct seen_cluster *cluster,
                        const struct seen_request *request, const struct wire_response *response)
{
    const struct reply reply = {clients, cluster, request, response};
    const struct wire_request *sent = &request->message->request;
    if (response->revision <= 0 || response->member_id == RAFT_NONE || request->is_proxied) {
        return; /* Without etcd's header, it need not follow etcd's API. */
    }
    bool has_id = sent->kind == WIRE_LEASE_GRANT || sent->kind == WIRE_LEASE_KEEPALIVE ||
                  sent->kind == WIRE_LEASE_TIME_TO_LIVE;
    bool is_chosen_by_server = sent->kind == WIRE_LEASE_GRANT && sent->lease == 0;
    const struct seen_lease *lease = has_id ? find(&reply, sent->lease) : NULL;
    if (has_id && (is_chosen_by_server ? response->lease == 0 : response->lease != sent->lease)) {
        report(&reply, "wrong lease id", sent->lease,
               check_text(clients, "the reply names lease %" PRIx64, (uint64_t)response->lease));
    } else if (sent->kind == WIRE_LEASE_GRANT) {
        check_ttl(&reply, sent->ttl_s);
    } else if (sent->kind == WIRE_LEASE_KEEPALIVE && response->ttl_s > 0 && is_known(&reply, lease)) {
        check_ttl(&reply, lease->requested_s);
    } else if (sent->kind == WIRE_LEASE_LEASES) {
        check_list(&reply);
    }
}
