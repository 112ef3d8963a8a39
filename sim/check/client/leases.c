/* Leases, as clients see them. A grant or renewal takes effect after it was sent, and a lease ends before
 * a client learns of it, so these two times bound its life from outside. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/leases.h"

#include "sim/check/client/lease_expiry.h"
#include "sim/check/client/lease_queue.h"
#include "sim/check/client/lease_reads.h"
#include "sim/check/client/operands.h"
#include "sim/check/clocks.h"
#include "sim/check/lease_ends.h"

#include <inttypes.h>

struct seen_lease *check_lease_of(struct check_clients *clients, int64_t id)
{
    uint32_t slot = check_table_find(&clients->lease_table, (uint64_t)id);
    if (slot == CHECK_TABLE_NONE) {
        slot = clients->leases.count;
        check_table_add(&clients->lease_table, (uint64_t)id, slot);
        *CHECK_PUSH(clients->leases) = (struct seen_lease){.id = id, .stamp = clients->stamp};
    }
    return &clients->leases.at[slot];
}

uint64_t check_lease_seen_gone_ns(const struct check *check, int64_t id)
{
    const struct check_clients *clients = check->clients;
    uint32_t slot = clients ? check_table_find(&clients->lease_table, (uint64_t)id) : CHECK_TABLE_NONE;
    return slot == CHECK_TABLE_NONE ? 0 : clients->leases.at[slot].gone_ns;
}

bool check_lease_is_tracked(const struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_lease *lease)
{
    bool is_foreign = lease->is_shared || (lease->grant_count == 0 && clients->has_unobserved_revisions);
    if (lease->cluster == cluster && lease->grant_count > 1) {
        check_limit(clients->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LEASE) & clients->check->plan.black_box,
                    "a lease's lifetime and keys are unchecked while it is unknown which grant of its id is "
                    "in effect");
    }
    return lease->cluster == cluster && lease->grant_count <= 1 && !is_foreign &&
           lease->stamp > clients->unobserved_until;
}

void check_leases_untrack(struct check_clients *clients, int64_t id)
{
    check_lease_of(clients, id)->is_shared = true;
}

uint64_t check_lease_earliest_end(const struct check_clients *clients, struct check_promise promise)
{
    const struct check *check = clients->check;
    return check_countdown_earliest_end(check, check_lease_countdown(check, promise.from_ns, promise.ttl_ns));
}

bool check_lease_must_last(const struct check_clients *clients, uint64_t checkers,
                           const struct seen_lease *lease, struct check_promise promise, uint64_t at_ns)
{
    struct check *check = clients->check;
    return check_countdown_must_run(check, checkers & check->plan.black_box, CHECK_TIMED_LEASE,
                                    check_lease_countdown(check, promise.from_ns, promise.ttl_ns),
                                    at_ns + check_lease_allowance_ns(check, lease->requested_s));
}

bool check_leases_outlasts(struct check_clients *clients, int64_t id)
{
    const struct seen_lease *lease = check_lease_of(clients, id);
    return lease->revocations == 0 &&
           check_lease_earliest_end(clients, lease->promise) > clients->final_ns + CHECK_GRACE_NS;
}

static const char ended_early[] = "lease ended early";

const char *check_add_renewal(struct check_clients *clients, struct check_finding *finding,
                              const struct seen_lease *lease, struct check_promise promise,
                              struct seen_witness renewal)
{
    bool is_proxied = check_proxy_port(clients, renewal.client, renewal.member) != 0;
    int64_t ttl_s = (int64_t)(promise.ttl_ns / CHECK_SECOND_NS);
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, lease->id);
    check_finding_number(finding, "ttl", CHECK_OPERAND_NUMBER, ttl_s);
    check_finding_number(finding, "renewal_member", CHECK_OPERAND_MACHINE, is_proxied ? 0 : renewal.member);
    check_finding_number(finding, "renewal_proxied", CHECK_OPERAND_FLAG, is_proxied);
    check_finding_time(finding, "renewal_sent_at", promise.from_ns);
    check_finding_time(finding, "renewal_returned_at", renewal.returned_ns);
    check_add_reply(clients, finding, renewal,
                    check_text(clients, "grant or renewal of lease %" PRIx64 " ← ok, TTL %" PRId64 " s",
                               (uint64_t)lease->id, ttl_s));
    return check_text(clients, "%s acknowledged a TTL of %" PRId64 " s for a request sent at %s",
                      is_proxied ? "a proxy" : check_text(clients, "m%" PRIu32, renewal.member), ttl_s,
                      check_seconds(clients->check, promise.from_ns));
}

/* How a client learned that a lease had ended, and the grant or renewal that this may contradict. */
struct ending {
    enum { ENDING_DENIED, ENDING_UNLISTED, ENDING_KEY_DELETED } evidence;
    uint64_t gone_ns;
    struct seen_witness reply;
    struct seen_key *key; /* The deleted one, if known, */
    int64_t revision;     /* and the revision by which it was deleted. */
    struct check_promise promise;
    struct seen_witness renewal;
};

static const char *ending_text(struct check_clients *clients, const struct ending *ending)
{
    uint32_t member = ending->reply.member;
    if (ending->evidence == ENDING_DENIED) {
        return check_text(clients, "m%" PRIu32 " told %s that it does not exist", member,
                          check_text_client(clients, ending->reply.client));
    }
    if (ending->evidence == ENDING_UNLISTED) {
        return check_text(clients, "m%" PRIu32 " no longer listed it", member);
    }
    if (ending->key) {
        return check_text(clients, "m%" PRIu32 " had deleted its key %s", member,
                          check_text_key(clients, ending->key->name));
    }
    return "its keys were deleted";
}

static void report_early(struct check_clients *clients, const char *rule, const struct seen_lease *lease,
                         const struct ending *ending)
{
    static const char *const names[] = {
        [ENDING_DENIED] = "denied", [ENDING_UNLISTED] = "unlisted", [ENDING_KEY_DELETED] = "key deleted"};
    struct check_finding *finding = check_clients_finding(clients, CHECK_LEASE, ending->reply.member, rule);
    uint64_t end_ns = check_lease_earliest_end(clients, ending->promise);
    const char *evidence = check_finding_text(finding, "%s", ending_text(clients, ending));
    check_add_client(clients, finding, ending->reply.client, ending->reply.member);
    check_finding_bytes(finding, "evidence", CHECK_OPERAND_TEXT, base_bytes_of(names[ending->evidence]));
    check_finding_time(finding, "gone_at", ending->gone_ns);
    check_finding_time(finding, "due_at", end_ns);
    if (ending->reply.sent_ns != 0) {
        check_finding_time(finding, "sent_at", ending->reply.sent_ns);
    }
    check_add_reply(clients, finding, ending->reply,
                    check_text(clients, "lease %" PRIx64 " is gone: %s", (uint64_t)lease->id, evidence));
    if (ending->evidence == ENDING_UNLISTED) {
        check_add_reply(clients, finding, lease->listing,
                        check_text(clients, "list leases ← includes %" PRIx64, (uint64_t)lease->id));
    }
    if (ending->key) {
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, ending->key->name);
    }
    if (ending->key && ending->revision > 0) {
        struct seen_version attached =
            check_version_at(clients, lease->cluster, ending->key, ending->revision - 1).version;
        check_add_origin(clients, finding, lease->cluster, ending->key, &attached);
    }
    if (ending->gone_ns < ending->reply.returned_ns) { /* An earlier reply dates the deletion. */
        check_add_revision(clients, finding, lease->cluster, ending->revision);
    }
    const char *renewal = check_add_renewal(clients, finding, lease, ending->promise, ending->renewal);
    check_finding_describe(finding,
                           "lease %" PRIx64 " was gone by %s (%s), expected it to last until %s (%s)",
                           (uint64_t)lease->id, check_seconds(clients->check, ending->gone_ns), evidence,
                           check_seconds(clients->check, end_ns), renewal);
    check_clients_submit(clients, finding, 0);
}

static void check_not_early(struct check_clients *clients, const char *rule, const struct seen_lease *lease,
                            struct ending ending)
{
    struct check *check = clients->check;
    const struct check_promise promise = ending.promise;
    uint64_t gone_ns = ending.gone_ns;
    /* Without fencing, the model's deposed leader renews leases that its successor has ended, as etcd's does. */
    bool is_modelled = check->options.is_lease_unfenced && check->options.has_model_leases;
    bool is_repeated = check_proxy_port(clients, ending.renewal.client, ending.renewal.member) != 0;
    bool is_revival_expected = (is_modelled || is_repeated) && gone_ns < promise.from_ns;
    if (lease->revocations > 0 || promise.ttl_ns == 0 || is_revival_expected) {
        return;
    }
    uint64_t end_ns = check_lease_earliest_end(clients, promise);
    int64_t margin_ns = (int64_t)gone_ns - (int64_t)end_ns;
    clients->lease_margin_ns = margin_ns < clients->lease_margin_ns ? margin_ns : clients->lease_margin_ns;
    check_clients_arm(clients, CHECK_LEASE);
    if (check_lease_must_last(clients, CHECK_BIT(LEASE), lease, promise, gone_ns)) {
        report_early(clients, rule, lease, &ending);
    }
}

static int64_t named_lease(const struct wire_request *request)
{
    if (request->kind != WIRE_KV) {
        return request->lease;
    }
    struct seen_needs needs = check_needs_of(&request->op);
    return needs.has_several_leases ? 0 : needs.lease;
}

const struct seen_cluster *check_leases_lives_in(struct check_clients *clients, int64_t id, uint64_t stamp)
{
    const struct seen_lease *lease = check_lease_of(clients, id);
    const struct check_generations *generations = clients->check->generations;
    if (!lease->cluster || !check_lease_is_tracked(clients, lease->cluster, lease) ||
        lease->cluster->generation < generations->newest ||
        lease->cluster->generation < generations->intact_from || lease->revocations > 0 ||
        lease->reused_stamp > stamp ||
        !check_lease_must_last(clients, CHECK_BIT(LOCK), lease, lease->promise, clients->now)) {
        return NULL;
    }
    return lease->cluster;
}

void check_leases_renewal_sent(struct check_clients *clients, int64_t id)
{
    struct seen_lease *lease = check_lease_of(clients, id);
    lease->refreshed_ns = clients->now;
    lease->open_renewals++;
    lease->countdown.stamp = 0;
}

void check_leases_renewal_dropped(struct check_clients *clients, const struct seen_request *request)
{
    const struct seen_lease *lease = check_lease_of(clients, request->message->request.lease);
    check_table_add(&clients->dropped_renewals, request->key, (uint32_t)(lease - clients->leases.at));
}

void check_leases_late_reply(struct check_clients *clients, uint64_t key,
                             const struct wire_response *response)
{
    uint32_t slot = check_table_find(&clients->dropped_renewals, key);
    if (slot == CHECK_TABLE_NONE) {
        return;
    }

    check_table_remove(&clients->dropped_renewals, key);
    if (response->status == BASE_OK && response->ttl_s > 0) {
        struct seen_lease *lease = &clients->leases.at[slot];
        check_clients_limit(clients, CHECK_BIT(LEASE), "a reply that took over 300 s is unchecked");
        lease->refreshed_ns = clients->now;
        lease->renewed_stamp = clients->stamp;
        lease->open_renewals--;
    }
}

void check_leases_sent(struct check_clients *clients, struct seen_request *request)
{
    const struct wire_request *sent = &request->message->request;
    bool is_grant = sent->kind == WIRE_LEASE_GRANT && !request->is_proxied;
    clients->grant_count += is_grant;
    clients->unnamed_grant_count += is_grant && sent->lease == 0;
    if (named_lease(sent) == 0) {
        return;
    }
    struct seen_lease *lease = check_lease_of(clients, named_lease(sent));
    request->promise = lease->promise;
    request->renewal = lease->renewal;
    request->refreshed_ns = lease->refreshed_ns;
    lease->grant_count += is_grant;
    lease->revocations += sent->kind == WIRE_LEASE_REVOKE;
    if (sent->kind == WIRE_LEASE_KEEPALIVE) {
        check_leases_renewal_sent(clients, lease->id);
    }
}

/* If a key of the lease was seen deleted, that must not have been before the end of `promise`. */
static void check_deletion(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_lease *lease, struct check_promise promise,
                           struct seen_witness renewal)
{
    if (lease->gone_ns != 0 && check_lease_is_tracked(clients, cluster, lease)) {
        check_not_early(clients, ended_early, lease,
                        (struct ending){.evidence = ENDING_KEY_DELETED,
                                        .gone_ns = lease->gone_ns,
                                        .reply = lease->gone,
                                        .revision = lease->gone_revision,
                                        .promise = promise,
                                        .renewal = renewal});
    }
}

void check_lease_move(struct seen_lease *lease, const struct seen_cluster *cluster)
{
    lease->cluster = cluster;
    lease->promise = (struct check_promise){0};
    lease->gone_ns = 0;
    lease->gone_revision = 0;
    lease->revoked_stamp = 0;
    lease->countdown.stamp = 0;
}

static void acknowledged(struct check_clients *clients, const struct seen_cluster *cluster,
                         const struct seen_request *request, struct seen_lease *lease, int64_t ttl_s)
{
    const struct check_promise promise = {request->sent_ns,
                                          (uint64_t)(ttl_s < CHECK_TTL_MAX_S ? ttl_s : CHECK_TTL_MAX_S) *
                                              CHECK_SECOND_NS};
    if (lease->cluster != cluster) { /* A restore brings leases back. */
        check_lease_move(lease, cluster);
    }
    lease->refreshed_ns = clients->now;
    if (check_lease_earliest_end(clients, promise) > check_lease_earliest_end(clients, lease->promise)) {
        lease->promise = promise;
        lease->renewal = check_witness_of(request, SEEN_IN_ACK);
    }
    check_deletion(clients, cluster, lease, promise, check_witness_of(request, SEEN_IN_ACK));
    if (lease->watch.turn_ns == 0) {
        check_lease_reads_plan(clients, lease);
    }
}

static void ended_by(struct seen_lease *lease, int64_t revision)
{
    if (lease->gone_revision == 0 || revision < lease->gone_revision) {
        lease->gone_revision = revision;
    }
}

/* A member lists its local state, so a missing lease has ended only if the same process listed it before. */
static void check_listing(struct check_clients *clients, const struct seen_cluster *cluster,
                          const struct seen_request *request, const struct wire_response *response)
{
    uint64_t process = (uint64_t)request->member << 32 | request->incarnation;
    for (uint32_t slot = 0; slot < response->lease_count; slot++) {
        struct seen_lease *lease = check_lease_of(clients, response->leases[slot]);
        lease->listed_by = process;
        lease->listed_stamp = clients->stamp;
        lease->listing = check_witness_of(request, SEEN_IN_READ);
        check_lease_not_late(clients, cluster, request, lease, true);
    }
    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        struct seen_lease *lease = &clients->leases.at[slot];
        /* A member that lags may have listed the former lease of a reused id. */
        if (lease->listed_by == process && lease->listed_stamp < request->stamp && lease->reused_stamp == 0 &&
            check_lease_is_tracked(clients, cluster, lease)) {
            lease->listed_by = 0;
            check_not_early(clients, ended_early, lease,
                            (struct ending){.evidence = ENDING_UNLISTED,
                                            .gone_ns = clients->now,
                                            .reply = check_witness_of(request, SEEN_IN_READ),
                                            .promise = lease->promise,
                                            .renewal = lease->renewal});
        }
    }
}

void check_add_revocation(struct check_clients *clients, struct check_finding *finding,
                          const struct seen_lease *lease)
{
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, lease->revocation.member);
    check_finding_time(finding, "revoked_at", lease->revocation.returned_ns);
    check_add_reply(clients, finding, lease->revocation,
                    check_text(clients, "revoke lease %" PRIx64 " ← ok", (uint64_t)lease->id));
}

/* The reply shows that the lease exists. */
static void check_not_revoked(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_request *request, const struct wire_response *response,
                              const struct seen_lease *lease)
{
    const struct check_options *options = &clients->check->options;
    /* Without fencing, the model copies this flaw of etcd on purpose. A proxy repeats replies to renewals. */
    bool is_modelled = options->is_lease_unfenced && options->has_model_leases;
    if (lease->revoked_stamp == 0 || lease->revoked_stamp > request->stamp || is_modelled ||
        request->is_proxied || !check_lease_is_tracked(clients, cluster, lease)) {
        return;
    }
    bool is_renewal = request->message->request.kind == WIRE_LEASE_KEEPALIVE;
    bool is_stale = response->term != 0 && response->term < cluster->term;
    if (is_stale && !is_renewal) {
        check_clients_limit(clients, CHECK_BIT(LEASE), CHECK_OUTDATED_LOOKUP);
        return;
    }
    const char *rule = "lease found after its revocation";
    if (is_stale) {
        rule = "lease renewed after its revocation in an old term";
    } else if (is_renewal) {
        rule = "lease renewed after its revocation";
    }
    struct check_finding *finding =
        check_request_finding(clients, CHECK_LEASE, request, rule,
                              check_text(clients, "ok, TTL %" PRId64 " s", response->ttl_s));
    check_finding_number(finding, "lease", CHECK_OPERAND_LEASE, lease->id);
    check_finding_number(finding, "remaining", CHECK_OPERAND_NUMBER, response->ttl_s);
    check_add_revocation(clients, finding, lease);
    check_finding_describe(finding,
                           "returned a TTL of %" PRId64 " s for lease %" PRIx64 ", whose revocation m%" PRIu32
                           " had acknowledged at %s",
                           response->ttl_s, (uint64_t)lease->id, lease->revocation.member,
                           check_seconds(clients->check, lease->revocation.returned_ns));
    check_clients_submit(clients, finding, 0);
}

/* A reply bounds the remaining time only if no other renewal can take effect after it. */
static void start_countdown(const struct check_clients *clients, const struct seen_request *request,
                            const struct wire_response *response, struct seen_lease *lease)
{
    if (lease->open_renewals == 0 && lease->renewed_stamp < request->stamp && lease->countdown.stamp == 0 &&
        !request->is_proxied) {
        lease->countdown = (struct seen_countdown){clients->stamp, response->ttl_s, response->term,
                                                   check_witness_of(request, SEEN_IN_READ)};
    }
}

/* A new leader extends each lease, and the built-in lessor never shortens one (core/lease/README.md). So a renewal's
 * TTL is no upper bound until that extension has passed. Twice its length allows for a slow clock. */
static bool may_keep_extension(const struct check_clients *clients, struct seen_lease *lease)
{
    const struct check *check = clients->check;
    bool is_inherited = lease->grant.sent_ns <= clients->elected_ns;
    if (!check->options.has_model_leases || !is_inherited) {
        return false;
    }

    if (lease->first_renewed_ns <= clients->elected_ns) {
        lease->first_renewed_ns = clients->now;
    }
    uint64_t extension_ns = (clients->now - lease->first_renewed_ns) / 2;
    return extension_ns <= check->extremes.election_ns ||
           check_lease_may_be_spread(clients, lease, extension_ns - check->extremes.election_ns);
}

static void revoked(struct check_clients *clients, const struct seen_request *request,
                    const struct wire_response *response, struct seen_lease *lease)
{
    ended_by(lease, response->revision);
    if (lease->revoked_stamp == 0) {
        lease->revoked_stamp = clients->stamp;
        lease->revocation = check_witness_of(request, SEEN_IN_ACK);
        check_lease_reads_plan(clients, lease);
    }
}

/* While it was in flight, it may have excused the deletion of a key. */
static void revocation_rejected(struct check_clients *clients, const struct seen_cluster *cluster,
                                struct seen_lease *lease)
{
    lease->revocations--;
    check_deletion(clients, cluster, lease, lease->promise, lease->renewal);
}

/* The reply says that the lease does not exist. */
static void check_denial(struct check_clients *clients, const struct seen_cluster *cluster,
                         const struct seen_request *request, const struct wire_response *response,
                         const struct seen_lease *lease)
{
    struct ending ending = {.evidence = ENDING_DENIED,
                            .gone_ns = clients->now,
                            .reply = check_witness_of(request, SEEN_IN_READ),
                            .promise = request->promise,
                            .renewal = request->renewal};
    /* A signature of its own: accepting stale replies must not also accept early revocations. */
    bool is_stale = response->term != 0 && response->term < cluster->term;
    uint64_t allowance_ns = check_lease_allowance_ns(clients->check, lease->requested_s);
    uint64_t end_ns = check_lease_earliest_end(clients, request->promise);
    /* A concurrent renewal counts too, if it was acknowledged before the lease could have ended. */
    if (lease->renewal.returned_ns + allowance_ns < end_ns && end_ns <= clients->now + allowance_ns) {
        ending.promise = lease->promise;
        ending.renewal = lease->renewal;
    }
    check_not_early(clients, is_stale ? "lease denied in an old term" : ended_early, lease, ending);
}

/* Otherwise a holder that keeps asking would postpone the latest end for ever. */
static void forget_denied_renewal(const struct seen_request *request, struct seen_lease *lease)
{
    if (request->message->request.kind != WIRE_LEASE_KEEPALIVE) {
        return;
    }

    lease->denied_renewals++;
    if (lease->refreshed_ns == request->sent_ns && lease->open_renewals == lease->denied_renewals) {
        lease->refreshed_ns = request->refreshed_ns;
    }
}

/* A second grant of an id succeeds only after the first lease has ended. From here on the record is about the new one.
 * Requests that are still open may reach either. */
static void reuse_id(struct check_clients *clients, const struct seen_cluster *cluster,
                     const struct seen_request *request, const struct wire_response *response,
                     struct seen_lease *lease)
{
    lease->grant_count = 1;
    if (check_lease_is_tracked(clients, cluster, lease)) {
        check_denial(clients, cluster, request, response, lease);
    }
    *lease = (struct seen_lease){.id = lease->id,
                                 .stamp = lease->stamp,
                                 .grant_count = 1,
                                 .reused_stamp = clients->stamp,
                                 .reused_revision = response->revision,
                                 .revocations = lease->revocations - (lease->revoked_stamp != 0),
                                 .is_shared = lease->is_shared,
                                 .open_renewals = lease->open_renewals,
                                 .denied_renewals = lease->denied_renewals,
                                 .watch.in_flight = lease->watch.in_flight};
}

void check_leases_replied(struct check_clients *clients, struct seen_cluster *cluster,
                          const struct seen_request *request, const struct wire_response *response)
{
    const struct wire_request *sent = &request->message->request;
    bool is_ok = response->status == BASE_OK;
    if (is_ok) {
        check_lease_fields(clients, cluster, request, response);
    }
    if (is_ok && sent->kind == WIRE_LEASE_LEASES) {
        check_listing(clients, cluster, request, response);
    }
    int64_t id = sent->kind == WIRE_LEASE_GRANT && response->lease != 0 ? response->lease : named_lease(sent);
    if (id != 0 && !is_ok && sent->kind == WIRE_LEASE_REVOKE) {
        revocation_rejected(clients, cluster, check_lease_of(clients, id));
    }
    bool is_own_grant = sent->kind == WIRE_LEASE_GRANT && sent->lease != 0 && !request->is_proxied;
    if (is_own_grant && response->status == BASE_LEASE_EXISTS) {
        check_lease_of(clients, sent->lease)->grant_count--;
    }
    if (id == 0 || (!is_ok && response->status != BASE_LEASE_NOT_FOUND)) {
        return;
    }
    struct seen_lease *lease = check_lease_of(clients, id);
    if (request->stamp < lease->reused_stamp) {
        return;
    }
    if (is_ok && is_own_grant && lease->grant_count == 2 && request->promise.ttl_ns > 0 &&
        response->revision > 0) {
        reuse_id(clients, cluster, request, response, lease);
    }
    if (is_ok && sent->kind == WIRE_LEASE_GRANT) {
        int64_t ttl_s = response->granted_s > 0 ? response->granted_s : response->ttl_s;
        lease->grant_count += sent->lease != id && !request->is_proxied;
        clients->unnamed_grant_count -= sent->lease == 0 && !request->is_proxied;
        if (!request->is_proxied) {
            lease->grant = check_witness_of(request, SEEN_IN_ACK);
            lease->grant_revision = response->revision;
        }
        lease->granted_s = ttl_s;
        lease->requested_s = sent->ttl_s;
        acknowledged(clients, cluster, request, lease, ttl_s > 0 ? ttl_s : 0);
    } else if (is_ok && sent->kind == WIRE_LEASE_KEEPALIVE && response->ttl_s > 0) {
        check_not_revoked(clients, cluster, request, response, lease);
        if (!request->is_proxied) {
            check_lease_not_late(clients, cluster, request, lease, true);
        }
        acknowledged(clients, cluster, request, lease, response->ttl_s);
        lease->open_renewals--;
        if (!may_keep_extension(clients, lease)) {
            start_countdown(clients, request, response, lease);
        }
        lease->renewed_stamp = clients->stamp;
    } else if (!check_lease_is_tracked(clients, cluster, lease)) {
        return;
    } else if (is_ok && sent->kind == WIRE_LEASE_REVOKE) {
        revoked(clients, request, response, lease);
    } else if (is_ok && sent->kind == WIRE_LEASE_TIME_TO_LIVE && response->ttl_s >= 0 &&
               lease->granted_s > 0) {
        check_not_revoked(clients, cluster, request, response, lease);
        check_lease_lookup(clients, cluster, request, response, lease);
        check_lease_not_late(clients, cluster, request, lease, true);
        if (lease->countdown.term != response->term || !check_has_kept_leader(clients, &lease->countdown)) {
            lease->countdown.stamp = 0;
        }
        start_countdown(clients, request, response, lease);
    } else if (!is_ok || sent->kind == WIRE_LEASE_KEEPALIVE ||
               (sent->kind == WIRE_LEASE_TIME_TO_LIVE && response->ttl_s < 0)) {
        check_denial(clients, cluster, request, response, lease);
        forget_denied_renewal(request, lease);
    } else if (sent->kind == WIRE_KV && sent->op.kind == KV_PUT && !request->is_proxied) {
        check_lease_not_late(clients, cluster, request, lease, false);
    }
}

void check_leases_key_gone(struct check_clients *clients, struct seen_cluster *cluster, int64_t id,
                           struct seen_key *key, int64_t revision, struct seen_witness reply)
{
    struct seen_lease *lease = check_lease_of(clients, id);
    const struct seen_revision *entry = check_revision_at(cluster, revision);
    uint64_t gone_ns = entry ? entry->time_ns : clients->now;
    if (!check_lease_is_tracked(clients, cluster, lease)) {
        return;
    }
    if (lease->reused_stamp != 0 &&
        check_version_at(clients, cluster, key, revision - 1).version.revision <= lease->reused_revision) {
        return;
    }
    ended_by(lease, revision);
    if (clients->has_revisions) {
        check_lease_reads_conclude(clients, lease);
    }
    if (lease->gone_ns == 0 || gone_ns < lease->gone_ns) {
        lease->gone_ns = gone_ns;
        lease->gone = reply;
        check_not_early(clients, ended_early, lease,
                        (struct ending){.evidence = ENDING_KEY_DELETED,
                                        .gone_ns = gone_ns,
                                        .reply = reply,
                                        .key = key,
                                        .revision = revision,
                                        .promise = lease->promise,
                                        .renewal = lease->renewal});
    }
}

void check_leases_key_present(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_key *key, const struct seen_version *version)
{
    const struct seen_lease *lease = version->lease != 0 ? check_lease_of(clients, version->lease) : NULL;
    if (lease && check_lease_is_tracked(clients, cluster, lease) && lease->gone_revision != 0 &&
        version->until >= lease->gone_revision) {
        struct check_finding *finding =
            check_version_finding(clients, CHECK_LEASE, cluster, key, version, "key outlived its lease");
        check_finding_number(finding, "other_revision", CHECK_OPERAND_REVISION, lease->gone_revision);
        check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, lease->gone.member);
        check_add_reply(clients, finding, lease->gone,
                        check_text(clients, "a key of lease %" PRIx64 " is deleted", (uint64_t)lease->id));
        if (lease->revoked_stamp != 0) {
            check_add_revocation(clients, finding, lease);
        }
        check_finding_describe(finding, ", but the lease had ended by revision %" PRId64,
                               lease->gone_revision);
        check_clients_submit(clients, finding, 0);
    }
}
