/* Decides when Faultline itself reads a lease's keys. The rules in lease_expiry.c need replies, and a script that never
 * looks at a key would otherwise leave its lease unchecked. This file only sends reads; it reports no finding.
 *
 * A lease may end anywhere between two times, so two kinds of read matter:
 *
 *     last renewal          earliest end            latest end
 *     --|-------------------------r-|---r--r----r--------|r-------> time
 *              the key must exist   | it may be gone     | it must be gone
 *
 * - One read is sent shortly before the earliest end. The lead is three times the latency of the last read, since only a
 *   reply that arrives before that end can prove an early expiry.
 * - From the time at which a sound server has deleted the keys, reads follow with pauses that double, until the key is
 *   gone or a read has been answered after the latest end.
 * - A key that a put has detached from its lease is read once after that lease has ended, and must still exist.
 * - A fault postpones the latest end until the cluster serves again. An idle cluster shows that only by a reply, so one
 *   read is sent every SERVICE_LOOK_NS until then.
 *
 * The reads add load, so a token bucket limits them to one per READ_COST_NS, in bursts of 32.
 *
 * Limits: beyond that budget, the reads cover only a sample of the leases. Of a lease's keys, they cover the first few
 * and the newest. A lease without keys is not read, and an expiry that is early by less than the lead can be missed. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_reads.h"

#include "sim/check/client/lease_expiry.h"
#include "sim/check/evidence.h"

#include <assert.h>

#define NEVER UINT64_MAX
#define MS (CHECK_SECOND_NS / 1000)

/* How long before the earliest end a read is sent. The first also has to connect, and to log in. */
#define FIRST_LEAD_NS (400 * MS)
#define LEAD_MIN_NS (20 * MS)
#define NEAR_END_NS CHECK_SECOND_NS /* A read in this time before the earliest end has covered it. */

/* The pause between the reads of a lease that is due doubles from the first to the longest. */
#define FIRST_PAUSE_NS CHECK_SECOND_NS
#define LONGEST_PAUSE_NS (16 * CHECK_SECOND_NS)
#define SERVICE_LOOK_NS (4 * CHECK_SECOND_NS)

/* With more leases than this budget allows, the reads cover a sample. */
#define READ_COST_NS (250 * MS)
#define BURST_NS (32 * READ_COST_NS)

enum purpose { FOR_NOTHING, FOR_EARLIEST_END, FOR_LATEST_END, FOR_DETACHED_KEY };

struct next_read {
    enum purpose purpose;
    uint64_t time_ns;
};

static uint64_t later(uint64_t a_ns, uint64_t b_ns)
{
    return a_ns > b_ns ? a_ns : b_ns;
}

static uint64_t sooner(uint64_t a_ns, uint64_t b_ns)
{
    return a_ns < b_ns ? a_ns : b_ns;
}

static bool is_enabled(const struct check_clients *clients)
{
    return (clients->check->plan.black_box & CHECK_BIT(LEASE)) != 0;
}

/* --- the queue, a binary heap by time; an entry is stale unless its lease has the same time --- */

static void push_turn(struct seen_lease_reads *reads, struct seen_lease_turn turn)
{
    uint32_t slot = reads->turns.count;
    (void)CHECK_PUSH(reads->turns);
    while (slot > 0 && reads->turns.at[(slot - 1) / 2].time_ns > turn.time_ns) {
        reads->turns.at[slot] = reads->turns.at[(slot - 1) / 2];
        slot = (slot - 1) / 2;
    }
    reads->turns.at[slot] = turn;
}

static struct seen_lease_turn pop_turn(struct seen_lease_reads *reads)
{
    struct seen_lease_turn *turns = reads->turns.at;
    const struct seen_lease_turn first = turns[0];
    const struct seen_lease_turn last = turns[--reads->turns.count];
    uint32_t slot = 0;
    for (uint32_t child = 1; child < reads->turns.count; child = 2 * slot + 1) {
        child += child + 1 < reads->turns.count && turns[child + 1].time_ns < turns[child].time_ns;
        if (turns[child].time_ns >= last.time_ns) {
            break;
        }
        turns[slot] = turns[child];
        slot = child;
    }
    turns[slot] = last;
    return first;
}

static void ask_to_be_woken(struct check_clients *clients)
{
    const struct seen_lease_reads *reads = &clients->lease_reads;
    if (reads->turns.count > 0) {
        uint64_t time_ns = sooner(reads->turns.at[0].time_ns, reads->service_look_ns);
        clients->lease_host.wake_at(clients->lease_host.context, later(time_ns, clients->now));
    }
}

/* --- when a lease needs a read --- */

static uint64_t lead_ns(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t lead_ns = FIRST_LEAD_NS;
    if (clients->lease_reads.latency_ns != 0) {
        lead_ns = later(3 * clients->lease_reads.latency_ns, LEAD_MIN_NS);
    }
    return sooner(lead_ns, lease->promise.ttl_ns / 2);
}

/* A reply must arrive before this time to prove an early end. */
static uint64_t proven_until_ns(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t end_ns = check_lease_earliest_end(clients, lease->promise);
    return end_ns - sooner(end_ns, check_lease_allowance_ns(clients->check, lease->requested_s));
}

static uint64_t time_for_earliest_end(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t end_ns = proven_until_ns(clients, lease);
    uint64_t lead = lead_ns(clients, lease);
    uint64_t time_ns = end_ns - sooner(end_ns, lead);
    bool is_covered = later(lease->watch.asked_ns, lease->watch.found_ns) + lead >= time_ns;
    if (lease->revocations > 0 || clients->now >= end_ns || is_covered) {
        return NEVER;
    }
    return time_ns;
}

/* The first read follows `end_ns` closely, which is when a sound server has deleted the keys. */
static uint64_t time_after(const struct seen_lease *lease, uint64_t end_ns)
{
    uint64_t asked_ns = lease->watch.asked_ns;
    if (asked_ns < end_ns) {
        return end_ns;
    }
    return asked_ns + sooner(FIRST_PAUSE_NS + asked_ns - end_ns, LONGEST_PAUSE_NS);
}

static struct seen_calm calm_of(const struct check_clients *clients, const struct seen_lease *lease)
{
    struct check_disturbance_query query = {.has_open_renewal =
                                                lease->open_renewals > lease->denied_renewals};
    return check_undisturbed_since(clients, lease->cluster, lease->refreshed_ns, query);
}

static uint64_t usual_end_ns(const struct check_clients *clients, const struct seen_lease *lease,
                             uint64_t from_ns)
{
    uint64_t end_ns = from_ns + check_lease_longest_ttl_ns(clients, lease) + FIRST_PAUSE_NS;
    if (from_ns > lease->refreshed_ns) {
        end_ns += clients->check->extremes.election_ns;
    }
    return end_ns;
}

static uint64_t time_for_latest_end(const struct check_clients *clients, const struct seen_lease *lease)
{
    uint64_t end_ns = usual_end_ns(clients, lease, lease->refreshed_ns);
    if (lease->revoked_stamp != 0) {
        end_ns = lease->revocation.returned_ns;
    } else if (clients->now < end_ns) {
        return end_ns;
    }

    struct seen_calm calm = calm_of(clients, lease);
    if (calm.state != SEEN_CALM) {
        return time_after(lease, end_ns);
    }

    uint64_t latest_ns = check_lease_latest_end(clients, lease, calm.from_ns);
    if (lease->watch.answered_ns > latest_ns) { /* The rules have judged that reply, or cannot. */
        return NEVER;
    }

    uint64_t time_ns = time_after(lease, end_ns);
    if (lease->watch.asked_ns <= latest_ns) {
        time_ns = sooner(time_ns, latest_ns + MS);
    }
    return time_ns;
}

static uint64_t time_for_detached_key(const struct check_clients *clients, const struct seen_lease *lease)
{
    if (lease->revoked_stamp != 0 || lease->watch.is_seen_gone) {
        return time_after(lease, later(lease->revocation.returned_ns, lease->watch.concluded_ns) + MS);
    }

    uint64_t from_ns = lease->refreshed_ns;
    struct seen_calm calm = calm_of(clients, lease);
    if (calm.state == SEEN_CALM) {
        from_ns = calm.from_ns;
    }
    return time_after(lease, usual_end_ns(clients, lease, from_ns) + FIRST_PAUSE_NS);
}

static struct next_read next_read_of(const struct check_clients *clients, const struct seen_lease *lease)
{
    const struct seen_lease_watch *watch = &lease->watch;
    bool is_checked = lease->cluster && lease->promise.ttl_ns > 0 && !watch->is_left_out &&
                      lease->cluster->generation == clients->check->generations->newest &&
                      lease->cluster->generation >= clients->check->generations->intact_from &&
                      check_lease_is_tracked(clients, lease->cluster, lease);
    if (!is_checked || (watch->key_count == 0 && !watch->detached)) {
        return (struct next_read){FOR_NOTHING, NEVER};
    }
    if (watch->key_count == 0) {
        return (struct next_read){FOR_DETACHED_KEY, time_for_detached_key(clients, lease)};
    }

    uint64_t time_ns = time_for_earliest_end(clients, lease);
    if (time_ns != NEVER) {
        return (struct next_read){FOR_EARLIEST_END, time_ns};
    }
    return (struct next_read){FOR_LATEST_END, time_for_latest_end(clients, lease)};
}

static void schedule(struct check_clients *clients, struct seen_lease *lease, uint64_t time_ns)
{
    bool is_sooner = lease->watch.turn_ns == 0 || time_ns < lease->watch.turn_ns;
    if (time_ns != NEVER && is_sooner) {
        lease->watch.turn_ns = later(time_ns, 1);
        push_turn(&clients->lease_reads, (struct seen_lease_turn){lease->watch.turn_ns, lease->id});
    }
}

void check_lease_reads_plan(struct check_clients *clients, struct seen_lease *lease)
{
    if (is_enabled(clients) && clients->lease_host.wake_at && lease->watch.in_flight == 0) {
        schedule(clients, lease, next_read_of(clients, lease).time_ns);
        ask_to_be_woken(clients);
    }
}

/* --- sending --- */

static bool take_budget(struct check_clients *clients)
{
    struct seen_lease_reads *reads = &clients->lease_reads;
    if (reads->spent_until_ns >= clients->now + BURST_NS) {
        return false;
    }

    reads->spent_until_ns = later(reads->spent_until_ns, clients->now) + READ_COST_NS;
    return true;
}

/* The host reports a reply only in a later step, but it may add a lease, and so move the others. */
static void read_keys(struct check_clients *clients, int64_t id, struct seen_key *const *keys, uint32_t count)
{
    const struct check_lease_host *host = &clients->lease_host;
    check_lease_of(clients, id)->watch.in_flight += count;
    for (uint32_t slot = 0; slot < count; slot++) {
        if (!host->read(host->context, id, keys[slot]->name)) {
            check_lease_of(clients, id)->watch.in_flight--;
        }
    }
}

static void send_read(struct check_clients *clients, struct seen_lease *lease, enum purpose purpose)
{
    struct seen_lease_watch *watch = &lease->watch;
    watch->asked_ns = clients->now;
    if (!take_budget(clients)) {
        watch->is_left_out = purpose != FOR_EARLIEST_END && !watch->is_in_sample;
        return;
    }

    /* With revisions, all keys of a lease go in one. */
    struct seen_lease_watch copy = *watch;
    watch->is_in_sample = true;
    watch->is_reading_detached = purpose == FOR_DETACHED_KEY;
    if (purpose == FOR_DETACHED_KEY) {
        read_keys(clients, lease->id, &copy.detached, 1);
    } else if (clients->has_revisions) {
        read_keys(clients, lease->id, &copy.keys[copy.key_count - 1], 1);
    } else {
        read_keys(clients, lease->id, copy.keys, copy.key_count);
    }
}

static void take_turn(struct check_clients *clients, struct seen_lease_turn turn)
{
    struct seen_lease *lease = check_lease_of(clients, turn.lease);
    if (lease->watch.turn_ns != turn.time_ns) {
        return;
    }

    lease->watch.turn_ns = 0;
    if (lease->watch.in_flight > 0) {
        return;
    }
    struct next_read next = next_read_of(clients, lease);
    if (next.time_ns <= clients->now) {
        send_read(clients, lease, next.purpose);
    }

    lease = check_lease_of(clients, turn.lease);
    if (lease->watch.in_flight == 0) {
        schedule(clients, lease, later(next_read_of(clients, lease).time_ns, clients->now + MS));
    }
}

/* After a fault, the latest end of each lease counts from the first reply. In an idle cluster, that is this one. */
static void maybe_show_service(struct check_clients *clients)
{
    struct seen_lease_reads *reads = &clients->lease_reads;
    if (clients->now < reads->service_look_ns || reads->turns.count == 0) {
        return;
    }

    reads->service_look_ns = clients->now + SERVICE_LOOK_NS;
    struct seen_lease *lease = check_lease_of(clients, reads->turns.at[0].lease);
    enum purpose purpose = next_read_of(clients, lease).purpose;
    bool has_keys = purpose == FOR_EARLIEST_END || purpose == FOR_LATEST_END;
    if (has_keys && lease->watch.in_flight == 0 && calm_of(clients, lease).state == SEEN_UNSERVED) {
        struct seen_key *key = lease->watch.keys[0];
        lease->watch.is_reading_detached = false;
        read_keys(clients, lease->id, &key, 1);
    }
}

void check_lease_reads_send(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients) {
        return;
    }

    struct seen_lease_reads *reads = &clients->lease_reads;
    while (reads->turns.count > 0 && reads->turns.at[0].time_ns <= now) {
        take_turn(clients, pop_turn(reads));
    }
    maybe_show_service(clients);
    ask_to_be_woken(clients);
}

void check_lease_reads_returned(struct check *check, uint64_t now, int64_t id, uint64_t took_ns,
                                bool is_served)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients) {
        return;
    }

    struct seen_lease *lease = check_lease_of(clients, id);
    assert(lease->watch.in_flight > 0);
    lease->watch.in_flight--;
    if (is_served) {
        clients->lease_reads.latency_ns = later(took_ns, 1);
        lease->watch.answered_ns = now - took_ns;
    }
    if (is_served && lease->watch.is_reading_detached) {
        lease->watch.detached = NULL;
    }
    check_lease_reads_plan(clients, lease);
}

bool check_lease_reads_are_awaited(const struct check *check, uint64_t since_ns)
{
    const struct check_clients *clients = check->clients;
    if (!clients || check->is_violated || check->inconclusive) {
        return false;
    }

    for (uint32_t slot = 0; slot < clients->leases.count; slot++) {
        const struct seen_lease *lease = &clients->leases.at[slot];
        bool is_watched = lease->watch.turn_ns != 0 || lease->watch.in_flight > 0;
        bool is_due = lease->revoked_stamp != 0 && lease->revocation.returned_ns <= since_ns;
        if (is_watched && (is_due || check_lease_is_awaited(clients, lease, since_ns)) &&
            next_read_of(clients, lease).time_ns != NEVER) {
            return true;
        }
    }
    return false;
}

/* --- keys and their leases --- */

static void count_lease(struct check_clients *clients, enum check_evidence_kind kind, bool *is_counted)
{
    if (!*is_counted && is_enabled(clients)) {
        check_evidence_add(clients->check, (struct check_evidence){.kind = kind, .count = 1});
    }
    *is_counted = true;
}

void check_lease_reads_conclude(struct check_clients *clients, struct seen_lease *lease)
{
    lease->watch.key_count = 0;
    if (lease->watch.has_had_key && !lease->watch.is_seen_gone) {
        lease->watch.concluded_ns = clients->now;
        count_lease(clients, CHECK_EVIDENCE_LEASES_SEEN_GONE, &lease->watch.is_seen_gone);
    }
}

/* Returns whether the lease had that key among those to read. */
static bool forget_key(struct seen_lease *lease, const struct seen_key *key)
{
    struct seen_lease_watch *watch = &lease->watch;
    for (uint32_t slot = 0; slot < watch->key_count; slot++) {
        if (watch->keys[slot] == key) {
            watch->keys[slot] = watch->keys[--watch->key_count];
            return true;
        }
    }
    return false;
}

static void see_write(struct check_clients *clients, struct seen_key *key, const struct kv_op *op)
{
    int64_t id = op->kind == KV_PUT ? op->lease : 0;
    if (key->tie.lease != 0) {
        struct seen_lease *former = check_lease_of(clients, key->tie.lease);
        (void)forget_key(former, key);
        if (op->kind == KV_PUT && id == 0 && !former->watch.is_seen_gone) {
            former->watch.detached = key;
            check_lease_reads_plan(clients, former);
        }
    }

    key->tie.stamp = clients->stamp;
    if (id == 0) {
        return;
    }

    /* The first keys stay among those to read, and so does the newest. */
    struct seen_lease *lease = check_lease_of(clients, id);
    key->tie.lease = id;
    lease->watch.key_count -= lease->watch.key_count == SEEN_WATCHED_KEYS;
    lease->watch.keys[lease->watch.key_count++] = key;
    count_lease(clients, CHECK_EVIDENCE_LEASES_WITH_KEYS, &lease->watch.has_had_key);
    check_lease_reads_plan(clients, lease);
}

static void see_found(struct check_clients *clients, const struct seen_request *request,
                      const struct seen_key *key)
{
    struct seen_lease *lease = check_lease_of(clients, key->tie.lease);
    for (uint32_t slot = 0; slot < lease->watch.key_count; slot++) {
        if (lease->watch.keys[slot] != key) {
            continue;
        }

        lease->watch.found_ns = later(lease->watch.found_ns, request->sent_ns);
        uint64_t near_ns = later(NEAR_END_NS, lead_ns(clients, lease));
        if (request->sent_ns + near_ns >= proven_until_ns(clients, lease)) {
            count_lease(clients, CHECK_EVIDENCE_LEASES_SEEN_ALIVE, &lease->watch.is_seen_alive);
        }
    }
}

/* Before the lease can have ended, the read was stale or is a finding. */
static void see_absent(struct check_clients *clients, const struct seen_key *key)
{
    struct seen_lease *lease = check_lease_of(clients, key->tie.lease);
    bool may_be_over = lease->revocations > 0 || clients->now >= proven_until_ns(clients, lease);
    if (may_be_over && forget_key(lease, key) && (lease->watch.key_count == 0 || clients->has_revisions)) {
        check_lease_reads_conclude(clients, lease);
        check_lease_reads_plan(clients, lease);
    }
}

static void see_read(struct check_clients *clients, const struct seen_request *request,
                     const struct kv_op *op, const struct kv_result *result)
{
    if (op->revision > 0 || op->flags & (KV_SERIALIZABLE | KV_COUNT_ONLY)) {
        return;
    }

    bool is_single = op->range_end.size == 0;
    for (uint32_t slot = 0; slot < result->record_count; slot++) {
        const struct seen_key *key = check_seen_key(clients, is_single ? op->key : result->records[slot].key);
        if (key->tie.lease != 0 && key->tie.stamp < request->stamp) {
            see_found(clients, request, key);
        }
    }
    if (is_single && result->record_count == 0) {
        const struct seen_key *key = check_seen_key(clients, op->key);
        if (key->tie.lease != 0 && key->tie.stamp < request->stamp) {
            see_absent(clients, key);
        }
    }
}

static void see_operation(struct check_clients *clients, const struct seen_request *request,
                          const struct kv_op *op, const struct kv_result *result)
{
    if (op->kind == KV_TXN && result) {
        const struct kv_op *ops = result->succeeded ? op->txn->success : op->txn->failure;
        uint32_t count = result->succeeded ? op->txn->success_count : op->txn->failure_count;
        for (uint32_t slot = 0; slot < count; slot++) {
            see_operation(clients, request, &ops[slot],
                          slot < result->result_count ? &result->results[slot] : NULL);
        }
    } else if (op->kind == KV_RANGE && result) {
        see_read(clients, request, op, result);
    } else if ((op->kind == KV_PUT && !(op->flags & KV_IGNORE_LEASE)) || op->kind == KV_DELETE_RANGE) {
        struct seen_range range = check_seen_range(clients, op->key, op->range_end);
        for (struct seen_key *key; (key = check_seen_next(&range));) {
            see_write(clients, key, op);
        }
    }
}

void check_lease_reads_see(struct check_clients *clients, const struct seen_request *request,
                           const struct kv_result *result)
{
    if (clients->leases.count > 0 && is_enabled(clients) && !request->is_proxied) {
        see_operation(clients, request, &request->message->request.op, result);
    }
}
