/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_expiry.h"

#include "sim/check/client/lease_queue.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/clocks.h"
#include "sim/check/evidence.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

/* Of the replies within this time, only the first is kept. */
#define SERVICE_INTERVAL_NS (CHECK_SECOND_NS / 4)
#define ETCD_EXPIRY_INTERVAL_NS (CHECK_SECOND_NS / 2)
#define ETCD_REQUEST_TIMEOUT_NS (5 * CHECK_SECOND_NS) /* Plus two election timeouts. */
#define RETIREMENT_INTERVAL_NS (10 * CHECK_SECOND_NS)
/* The final reads repeat for a lease whose TTL ends this soon. It may have no key, or be outside the sample. */
#define FINAL_AWAITED_NS (10 * CHECK_SECOND_NS)

void check_leases_attach(struct check *check, struct check_lease_host host)
{
    if (check->clients) {
        check->clients->lease_host = host;
    }
}

bool check_leases_take_held_up(struct check *check)
{
    bool is_held_up = check->clients && check->clients->is_lease_held_up;
    if (is_held_up) {
        check->clients->is_lease_held_up = false;
    }
    return is_held_up;
}

/* --- calm periods --- */

void check_see_service(struct check_clients *clients, const struct seen_request *request)
{
    uint32_t count = clients->services.count;
    bool is_new =
        count == 0 || request->sent_ns >= clients->services.at[count - 1].sent_ns + SERVICE_INTERVAL_NS;
    if (clients->grant_count == 0 || !is_new) {
        return;
    }
    *CHECK_PUSH(clients->services) = (struct seen_service){request->sent_ns, clients->now};

    if (clients->now >= clients->leases_retired_ns + RETIREMENT_INTERVAL_NS) {
        clients->leases_retired_ns = clients->now;
        struct seen_calm calm =
            check_undisturbed_since(clients, NULL, 0, (struct check_disturbance_query){0});
        if (calm.state == SEEN_CALM) {
            check_leases_retire(clients, calm.from_ns);
        }
    }
}

/* Returns NULL if no request that was sent since then has succeeded. */
static const struct seen_service *first_service_since(const struct check_clients *clients, uint64_t since_ns)
{
    uint32_t low = 0;
    uint32_t high = clients->services.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (clients->services.at[middle].sent_ns < since_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    if (low == clients->services.count) {
        return NULL;
    }
    return &clients->services.at[low];
}

static void apply_fault(const struct check_clients *clients, struct check_disturbance_query query,
                        struct seen_calm *calm)
{
    const struct check_lease_host *host = &clients->lease_host;
    uint64_t resumed_ns = clients->final_ns;
    if (!host->find_disturbance) {
        calm->fault = (struct check_disturbance){.name = "the faults"};
        if (clients->final_stamp == UINT64_MAX) {
            calm->state = SEEN_HINDERED;
            return;
        }
    } else {
        calm->fault = host->find_disturbance(host->context, query);
        if (calm->fault.until_ns == 0) {
            return;
        }
        if (calm->fault.until_ns > clients->now) {
            calm->state = SEEN_HINDERED;
            return;
        }

        const struct seen_service *service = first_service_since(clients, calm->fault.until_ns);
        if (!service) {
            calm->state = SEEN_UNSERVED;
            return;
        }
        resumed_ns = service->returned_ns;
    }

    if (resumed_ns > calm->from_ns) {
        calm->from_ns = resumed_ns;
        calm->origin = SEEN_AFTER_FAULT;
    }
}

struct seen_calm check_undisturbed_since(const struct check_clients *clients,
                                         const struct seen_cluster *cluster, uint64_t start_ns,
                                         struct check_disturbance_query query)
{
    struct seen_calm calm = {.state = SEEN_CALM, .from_ns = start_ns, .origin = SEEN_AFTER_START};
    uint64_t elected_ns = clients->elected_ns;
    if (cluster && cluster->term_ns > elected_ns) {
        elected_ns = cluster->term_ns;
    }
    if (elected_ns > start_ns) {
        calm.from_ns = elected_ns;
        calm.origin = SEEN_AFTER_ELECTION;
    }

    apply_fault(clients, query, &calm);
    assert(calm.from_ns >= start_ns);
    return calm;
}

bool check_read_has_caught_up(struct check_clients *clients, const struct seen_cluster *cluster,
                              const struct seen_request *read, uint64_t written_ns)
{
    if (read->sent_ns <= written_ns + CHECK_GRACE_NS) {
        return false;
    }

    struct check_disturbance_query query = {.lagging_member = read->member};
    struct seen_calm calm = check_undisturbed_since(clients, cluster, written_ns, query);
    clients->is_lease_held_up |= calm.state == SEEN_HINDERED;
    return calm.state == SEEN_CALM && read->sent_ns > calm.from_ns + CHECK_GRACE_NS;
}

/* --- the bounds --- */

uint64_t check_lease_longest_ttl_ns(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t ttl_ns = lease->promise.ttl_ns;
    if (clients->lease_host.ttl_factor > 1) {
        ttl_ns = (uint64_t)((double)ttl_ns * clients->lease_host.ttl_factor);
    }
    return ttl_ns + check_ttl_spread_ns(clients->check, lease->requested_s);
}

uint64_t check_lease_lifetime_ns(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t grace_ns = clients->lease_host.grace_ns;
    if (clients->lease_host.has_etcds_timers) {
        /* etcd looks for expired leases every 500 ms, and may have just missed a round while it revoked others. A leader
         * that needs an election timeout to commit the revocation, and another to apply it, would not stay in office. */
        grace_ns = 2 * ETCD_EXPIRY_INTERVAL_NS + 2 * clients->check->extremes.election_ns;
    } else if (grace_ns == 0) {
        grace_ns = CHECK_GRACE_NS;
    }
    return check_lease_longest_ttl_ns(clients, lease) + clients->check->extremes.election_ns + grace_ns;
}

void check_see_transfer(struct check_clients *clients, const struct seen_request *request)
{
    if (request->message->request.kind == WIRE_MOVE_LEADER) {
        *CHECK_PUSH(clients->transfers_ns) = clients->now;
    }
}

void check_observed_transfer(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        *CHECK_PUSH(clients->transfers_ns) = now;
    }
}

/* A leader drops all proposals for an election timeout while it tries a transfer. If the transfer fails, etcd repeats a
 * dropped revocation only after its request timeout. Returns how much later than `end_ns` the lease may then end. */
static uint64_t retry_wait_ns(const struct check_clients *clients, const struct seen_lease *lease,
                              uint64_t end_ns)
{
    uint64_t election_ns = clients->check->extremes.election_ns;
    uint64_t due_ns = lease->refreshed_ns + lease->promise.ttl_ns;
    uint64_t wait_ns = 0;
    for (uint32_t slot = 0; clients->lease_host.has_etcds_timers && slot < clients->transfers_ns.count;
         slot++) {
        uint64_t sent_ns = clients->transfers_ns.at[slot];
        bool has_failed = sent_ns >= clients->elected_ns;
        if (has_failed && sent_ns + election_ns >= due_ns && sent_ns <= end_ns + wait_ns) {
            wait_ns += ETCD_REQUEST_TIMEOUT_NS + 2 * election_ns;
        }
    }
    return wait_ns;
}

/* Each new leader restarts the TTL, and may add an election timeout. Its clock also times the grace period. The other
 * leases matter only once the lease is late without them. */
static struct check_countdown lifetime_from(const struct check_clients *clients,
                                            const struct seen_lease *lease, uint64_t from_ns)
{
    uint64_t duration_ns = check_lease_lifetime_ns(clients, lease);
    if (clients->now >
        check_countdown_earliest_end(clients->check,
                                     check_leaders_countdown(clients->check, from_ns, duration_ns))) {
        struct seen_calm calm =
            check_undisturbed_since(clients, lease->cluster, 0, (struct check_disturbance_query){0});
        uint64_t restarted_ns = calm.state == SEEN_CALM ? calm.from_ns : from_ns;
        duration_ns += check_lease_queue_ns(clients, lease, from_ns + lease->promise.ttl_ns, restarted_ns);
    }
    duration_ns += retry_wait_ns(clients, lease, from_ns + duration_ns);
    return check_leaders_countdown(clients->check, from_ns, duration_ns);
}

uint64_t check_lease_latest_end(const struct check_clients *clients, const struct seen_lease *lease,
                                uint64_t from_ns)
{
    return check_countdown_latest_end(clients->check, lifetime_from(clients, lease, from_ns));
}

bool check_lease_is_awaited(const struct check_clients *clients, const struct seen_lease *lease,
                            uint64_t since_ns)
{
    uint64_t ttl_ns = check_lease_longest_ttl_ns(clients, lease);
    return ttl_ns <= CHECK_AWAITED_TTL_NS && lease->refreshed_ns <= since_ns &&
           lease->refreshed_ns + ttl_ns <= since_ns + CHECK_AWAITED_NS;
}

/* --- the verdict --- */

/* The grace period lets a late expiry pass, so the report says how late it was. Whole seconds keep the counts few. */
static void count_lateness(struct check *check, uint64_t from_ns, uint64_t ttl_ns, uint64_t alive_ns)
{
    uint64_t late_ns = 0;
    if (alive_ns > from_ns + ttl_ns) {
        late_ns = alive_ns - from_ns - ttl_ns;
    }

    char late[24];
    char ttl[24];
    (void)snprintf(late, sizeof late, "%" PRIu64, late_ns / CHECK_SECOND_NS);
    (void)snprintf(ttl, sizeof ttl, "%" PRIu64, ttl_ns / CHECK_SECOND_NS);
    check_evidence_add(check, (struct check_evidence){.kind = CHECK_EVIDENCE_LATE_EXPIRY,
                                                      .subject = late,
                                                      .detail = ttl,
                                                      .count = 1});
}

static void report_late(struct check_clients *clients, const struct seen_request *request,
                        const struct seen_lease *lease, uint64_t refreshed_ns, uint64_t from_ns)
{
    struct check *check = clients->check;
    uint64_t due_ns = check_lease_latest_end(clients, lease, from_ns);
    struct check_finding *finding =
        check_clients_finding(clients, CHECK_LEASE, request->member, "lease did not expire");
    check_add_request(clients, finding, request,
                      check_text(clients, "lease %" PRIx64 " exists", (uint64_t)lease->id));
    (void)check_add_renewal(clients, finding, lease, lease->promise, lease->renewal);
    check_finding_time(finding, "renewed_at", refreshed_ns);
    check_finding_time(finding, "due_at", due_ns);
    check_finding_describe(finding,
                           "m%" PRIu32 " still has lease %" PRIx64
                           " or its keys at %s, expected them gone by %s (TTL %" PRIu64
                           " s, last renewed at %s, counted from %s)",
                           request->member, (uint64_t)lease->id, check_seconds(check, request->sent_ns),
                           check_seconds(check, due_ns),
                           check_lease_longest_ttl_ns(clients, lease) / CHECK_SECOND_NS,
                           check_seconds(check, refreshed_ns), check_seconds(check, from_ns));
    check_clients_submit(clients, finding, 0);
}

/* Without that fault or election, the reply would have been a finding. */
static void exempt_late(struct check_clients *clients, const struct seen_calm *calm)
{
    static const char late[] = "a lease ended late, which is allowed because its countdown restarts after";
    if (calm->state == SEEN_CALM && calm->origin == SEEN_AFTER_ELECTION) {
        check_limit(clients->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LEASE), "%s an election", late);
    } else if (clients->lease_host.find_disturbance) {
        check_limit(clients->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LEASE), "%s a fault: %s", late,
                    calm->fault.name);
    }
    clients->is_lease_held_up |= calm->state == SEEN_HINDERED;
}

void check_lease_not_late(struct check_clients *clients, const struct seen_cluster *cluster,
                          const struct seen_request *request, const struct seen_lease *lease, bool may_lag)
{
    struct check *check = clients->check;
    bool is_checked = (check->plan.black_box & CHECK_BIT(LEASE)) && lease->promise.ttl_ns > 0;
    if (!is_checked || !check_lease_is_tracked(clients, cluster, lease)) {
        return;
    }

    bool is_final = request->stamp >= clients->final_stamp;
    bool is_awaited = is_final &&
                      lease->refreshed_ns + check_lease_longest_ttl_ns(clients, lease) <=
                          clients->final_ns + FINAL_AWAITED_NS &&
                      check_lease_is_awaited(clients, lease, clients->final_ns);
    clients->needs_final_round |= is_awaited;

    /* A renewal cannot excuse itself. */
    bool is_renewal = request->message->request.kind == WIRE_LEASE_KEEPALIVE;
    uint64_t refreshed_ns = is_renewal ? request->refreshed_ns : lease->refreshed_ns;
    if (!is_awaited && request->sent_ns <= refreshed_ns + lease->promise.ttl_ns) {
        return;
    }

    struct check_disturbance_query query = {.has_open_renewal =
                                                lease->open_renewals > lease->denied_renewals + is_renewal};
    if (may_lag) {
        query.lagging_member = request->member;
    }
    struct seen_calm calm = check_undisturbed_since(clients, cluster, refreshed_ns, query);
    if (calm.state == SEEN_CALM) {
        check_clients_arm(clients, CHECK_LEASE);
        count_lateness(check, calm.from_ns, lease->promise.ttl_ns, request->sent_ns);
        if (check_countdown_must_be_over(check, CHECK_BIT(LEASE), CHECK_TIMED_LEASE,
                                         lifetime_from(clients, lease, calm.from_ns), request->sent_ns)) {
            report_late(clients, request, lease, refreshed_ns, calm.from_ns);
            return;
        }

        uint64_t usual_end_ns = calm.from_ns + check_lease_lifetime_ns(clients, lease);
        if (request->sent_ns > usual_end_ns && retry_wait_ns(clients, lease, usual_end_ns) > 0) {
            check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(LEASE),
                        "a lease ended late, which is allowed because it fell due during a failed transfer");
        }
    }

    if (request->sent_ns > check_lease_latest_end(clients, lease, refreshed_ns)) {
        exempt_late(clients, &calm);
    }
}
