/* Replies to TimeToLive: a lease's granted TTL, remaining time and keys. The leader answers from its own state,
 * so a reply from an older term than clients have seen may be out of date, which is reported as a limit. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_queue.h"
#include "sim/check/client/leases.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/roles.h"
#include "sim/check/clocks.h"

#include <inttypes.h>

/* A simulated program's clock runs a little ahead while it computes. */
#define READING_ERROR_NS (CHECK_SECOND_NS / 1000)

struct lookup {
    struct check_clients *clients;
    struct seen_cluster *cluster;
    const struct seen_request *request;
    const struct wire_response *response;
    struct seen_lease *lease;
};

static struct check_finding *lookup_finding(const struct lookup *lookup, const char *rule)
{
    const struct wire_response *response = lookup->response;
    struct check_finding *finding =
        check_request_finding(lookup->clients, CHECK_LEASE, lookup->request, rule,
                              check_text(lookup->clients, "ok, %" PRId64 " s of %" PRId64 " s left",
                                         response->ttl_s, response->granted_s));
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, lookup->lease->id);
    check_finding_number(finding, "remaining", CHECK_OPERAND_NUMBER, response->ttl_s);
    check_finding_number(finding, "ttl", CHECK_OPERAND_NUMBER, lookup->lease->granted_s);
    check_finding_describe(finding, "for lease %" PRIx64 " ", (uint64_t)lookup->lease->id);
    return finding;
}

static void submit_unless_deposed(const struct lookup *lookup, struct check_finding *take_finding)
{
    if (lookup->response->term != 0 && lookup->response->term < lookup->cluster->term) {
        check_clients_limit(lookup->clients, CHECK_BIT(LEASE), CHECK_OUTDATED_LOOKUP);
        check_finding_free(take_finding);
    } else {
        check_clients_submit(lookup->clients, take_finding, 0);
    }
}

static void report_key(const struct lookup *lookup, const struct seen_key *key,
                       const struct seen_version *version, bool is_listed)
{
    struct check_clients *clients = lookup->clients;
    struct check_finding *finding =
        lookup_finding(lookup, is_listed ? "lease lists a wrong key" : "lease omits a key");
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    check_add_version(clients, finding, "other_", lookup->cluster, key, version);
    check_finding_describe(finding, "%s %s, which is %s", is_listed ? "listed" : "did not list",
                           check_text_key(clients, key->name), check_text_version(clients, version));
    submit_unless_deposed(lookup, finding);
}

static uint64_t seconds_ns(int64_t seconds)
{
    return (uint64_t)(seconds < CHECK_TTL_MAX_S ? seconds : CHECK_TTL_MAX_S) * CHECK_SECOND_NS;
}

/* The reply rounds down to whole seconds. */
static void check_not_too_short(const struct lookup *lookup)
{
    struct check_clients *clients = lookup->clients;
    const struct check_promise promise = lookup->request->promise;
    uint64_t left_ns = seconds_ns(lookup->response->ttl_s) + CHECK_SECOND_NS;
    if (left_ns >= promise.ttl_ns) {
        return;
    }

    const struct check_promise used = {promise.from_ns, promise.ttl_ns - left_ns};
    if (check_lease_must_last(clients, CHECK_BIT(LEASE), lookup->lease, used, clients->now)) {
        uint64_t end_ns = check_lease_earliest_end(clients, promise);
        struct check_finding *finding = lookup_finding(lookup, "remaining time too short");
        const char *renewal =
            check_add_renewal(clients, finding, lookup->lease, promise, lookup->request->renewal);
        check_finding_time(finding, "due_at", end_ns);
        check_finding_describe(finding, "returned %" PRId64 " s at %s, but it must last until %s (%s)",
                               lookup->response->ttl_s, check_seconds(clients->check, clients->now),
                               check_seconds(clients->check, end_ns), renewal);
        submit_unless_deposed(lookup, finding);
    }
}

void check_clients_role(struct check *check, uint64_t now, enum raft_role role, raft_term term)
{
    struct check_clients *clients = check->clients;
    if (clients) {
        clients->role_changed_ns = now;
    }
    if (clients && role == RAFT_LEADER) {
        clients->leader_term = term;
        clients->elected_ns = now;
    }
}

/* A follower puts its own term into a reply that it has forwarded, so equal terms do not show that one leader gave
 * two replies. The members' roles do. */
bool check_has_kept_leader(const struct check_clients *clients, const struct seen_countdown *since)
{
    return clients->role_changed_ns <= since->reply.sent_ns && clients->leader_term <= since->term;
}

/* Whether more time has passed on the leader's clock than the lease has lost since the earlier reply. */
static bool has_counted_too_little(const struct lookup *lookup, const struct seen_countdown *earlier)
{
    struct check *check = lookup->clients->check;
    uint64_t earlier_ns = seconds_ns(earlier->ttl_s) + CHECK_SECOND_NS;
    uint64_t left_ns = seconds_ns(lookup->response->ttl_s);
    if (left_ns == 0) {
        return false; /* An expired lease waits for its revocation. */
    }
    if (left_ns > earlier_ns) {
        return true;
    }

    const struct check_countdown counted =
        check_leaders_countdown(check, earlier->reply.returned_ns, earlier_ns - left_ns + READING_ERROR_NS);
    return check_countdown_must_be_over(check, CHECK_BIT(LEASE) & check->plan.black_box, CHECK_TIMED_LEASE,
                                        counted, lookup->request->sent_ns);
}

/* Each new leader restarts the TTL and adds an election timeout, and spreads out the expiries of many leases.
 * Under one leader, only a renewal stops the countdown. */
static void check_not_too_long(const struct lookup *lookup)
{
    struct check_clients *clients = lookup->clients;
    const struct check *check = clients->check;
    const struct seen_countdown *last = &lookup->lease->countdown;
    uint64_t most_ns = seconds_ns(lookup->lease->granted_s) + check->extremes.election_ns +
                       check_ttl_spread_ns(check, lookup->lease->requested_s);
    bool is_counting = last->stamp != 0 && last->stamp < lookup->request->stamp &&
                       last->term == lookup->response->term && last->term == lookup->cluster->term &&
                       check_has_kept_leader(clients, last);
    uint64_t left_ns = seconds_ns(lookup->response->ttl_s);
    bool is_too_long =
        left_ns > most_ns && !check_lease_may_be_spread(clients, lookup->lease, left_ns - most_ns);
    if (is_counting) {
        is_too_long = has_counted_too_little(lookup, last);
    }
    if (!is_too_long) {
        return;
    }
    struct check_finding *finding = lookup_finding(lookup, "remaining time too long");
    check_finding_describe(finding, "returned %" PRId64 " s, but ", lookup->response->ttl_s);
    if (is_counting) {
        check_finding_number(finding, "earlier_remaining", CHECK_OPERAND_NUMBER, last->ttl_s);
        check_finding_time(finding, "earlier_at", last->reply.returned_ns);
        check_add_reply(clients, finding, last->reply,
                        check_text(clients, "lease %" PRIx64 " has %" PRId64 " s left",
                                   (uint64_t)lookup->lease->id, last->ttl_s));
        check_finding_describe(finding,
                               "%" PRId64 " s were left at %s, and no renewal or election came between",
                               last->ttl_s, check_seconds(clients->check, last->reply.returned_ns));
    } else {
        (void)check_add_renewal(clients, finding, lookup->lease, lookup->lease->promise,
                                lookup->lease->renewal);
        check_finding_describe(finding, "its TTL is %" PRId64 " s", lookup->lease->granted_s);
    }
    check_clients_submit(clients, finding, 0);
}

/* The key's version, if it was the same for the whole request; otherwise one without `has_lease`. */
static struct seen_version steady_version(const struct lookup *lookup, struct seen_key *key)
{
    const struct check_clients *clients = lookup->clients;
    struct seen_state state = check_version_at(clients, lookup->cluster, key, lookup->cluster->newest);
    int64_t floor = check_revision_before(lookup->cluster, lookup->request->stamp);
    uint32_t slot = 0;
    /* The lease's own expiry is excluded by the caller. */
    state.version.has_lease &=
        !state.may_be_put && !state.may_be_deleted && state.version.revision <= (floor > 1 ? floor : 1) &&
        !check_intent_next(clients, key, &slot) && check_unobserved_from(clients, key) == UINT64_MAX;
    return state.version;
}

static void check_keys(const struct lookup *lookup)
{
    struct check_clients *clients = lookup->clients;
    const struct seen_lease *lease = lookup->lease;
    struct check_table listed = {0};
    for (uint32_t slot = 0; slot < lookup->response->key_count; slot++) {
        struct seen_key *key = check_seen_key(clients, lookup->response->keys[slot]);
        struct seen_version version = steady_version(lookup, key);
        if (check_table_find(&listed, key->number) == CHECK_TABLE_NONE) {
            check_table_add(&listed, key->number, slot);
        } else {
            struct check_finding *finding = lookup_finding(lookup, "lease lists a wrong key");
            check_finding_describe(finding, "listed %s twice", check_text_key(clients, key->name));
            check_clients_submit(clients, finding, 0);
        }
        if (version.has_lease && (version.lease != lease->id || version.revision <= lease->reused_revision)) {
            report_key(lookup, key, &version, true);
        }
    }
    /* A revocation deletes the keys before the lease. */
    bool may_be_revoked = lease->revocations > 0 || lease->gone_ns != 0;
    bool has_time_left = clients->now < lookup->request->promise.from_ns + lookup->request->promise.ttl_ns;
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; !may_be_revoked && has_time_left && (key = check_seen_next(&all));) {
        struct seen_version version = steady_version(lookup, key);
        if (version.has_lease && version.lease == lease->id && version.revision > lease->reused_revision &&
            check_table_find(&listed, key->number) == CHECK_TABLE_NONE &&
            check_lease_must_last(clients, CHECK_BIT(LEASE), lease, lookup->request->promise, clients->now)) {
            report_key(lookup, key, &version, false);
        }
    }
    check_table_release(&listed);
}

void check_lease_lookup(struct check_clients *clients, struct seen_cluster *cluster,
                        const struct seen_request *request, const struct wire_response *response,
                        struct seen_lease *lease)
{
    const struct lookup lookup = {clients, cluster, request, response, lease};
    check_clients_arm(clients, CHECK_LEASE);
    uint64_t spread_ns = check_ttl_spread_ns(clients->check, lease->requested_s);
    if (seconds_ns(response->granted_s) > seconds_ns(lease->granted_s) + spread_ns ||
        seconds_ns(response->granted_s) + spread_ns < seconds_ns(lease->granted_s)) {
        struct check_finding *finding = lookup_finding(&lookup, "wrong granted TTL");
        (void)check_add_renewal(clients, finding, lease, lease->promise, lease->renewal);
        check_finding_describe(finding, "returned %" PRId64 " s, but %" PRId64 " s were granted",
                               response->granted_s, lease->granted_s);
        check_clients_submit(clients, finding, 0);
    }
    check_not_too_short(&lookup);
    check_not_too_long(&lookup);
    if (request->message->request.keys && clients->has_revisions) {
        check_keys(&lookup);
    }
}
