/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/final_reads.h"

#include "sim/check/client/operands.h"

#include <inttypes.h>
#include <stdio.h>

/* One reply with a large store would be held several times over, by the server and by its client. */
enum { PAGE_BYTES = 2 << 20, RECORD_OVERHEAD_BYTES = 32 };

/* Pages are ranges between known keys. With a limit instead, server and checker would count all later keys for each. */
static void read_page(struct check_clients *clients, const struct check_final_reader *reader, uint32_t member)
{
    const struct base_bytes unbounded = {.data = (const uint8_t *)"", .size = 1};
    struct seen_page *page = &clients->final_pages[member];
    struct wire_request read = {.kind = WIRE_KV,
                                .op = {.kind = KV_RANGE, .key = page->first ? page->first->name : unbounded}};

    struct seen_range rest = check_seen_range(clients, read.op.key, unbounded);
    page->end = check_seen_next(&rest);
    for (size_t size = 0; page->end && size < PAGE_BYTES; page->end = check_seen_next(&rest)) {
        size += RECORD_OVERHEAD_BYTES + page->end->name.size + page->end->value_bytes;
    }
    read.op.range_end = page->end ? page->end->name : unbounded;

    bool is_learner = clients->final_learners >> (member - 1) & 1; /* It serves only serializable reads. */
    read.op.flags = (page->is_keys_only ? KV_KEYS_ONLY : 0) | (is_learner ? KV_SERIALIZABLE : 0);
    clients->final_paging |= (uint64_t)(page->end != NULL) << (member - 1);
    reader->send(reader->context, 0, member, &read);
}

/* After a failure, the next round asks for the same page again. */
void check_final_next_pages(struct check_clients *clients, const struct check_final_reader *reader)
{
    uint64_t answered = clients->final_asked & clients->final_paging & ~reader->failed;
    clients->final_asked = answered;
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        uint64_t bit = UINT64_C(1) << (member - 1);
        struct seen_page *page = &clients->final_pages[member];
        if (!(answered & bit)) {
            continue;
        }

        page->first = page->end;
        if (page->first) {
            read_page(clients, reader, member);
        } else {
            clients->final_paging &= ~bit;
        }
    }
}

/* Where followers pass reads on, all reads end at the leader, and one key shows that a follower serves. A member that
 * answers that read itself may have other values, so it is then asked for every key. */
static bool needs_only_one_key(const struct check_clients *clients, const struct check_final_reader *reader,
                               uint32_t member)
{
    bool compares_members = (clients->check->plan.black_box & CHECK_BIT(STORE)) || clients->needs_final_round;
    bool is_performer = clients->final_performers >> (member - 1) & 1;
    return reader->main_member != 0 && member != reader->main_member && !compares_members && !is_performer;
}

/* Returns the members that have answered their one key, but must be asked for all. */
static uint64_t insufficient_samples(const struct check_clients *clients,
                                     const struct check_final_reader *reader)
{
    uint64_t members = clients->final_sampled & clients->final_performers;
    bool has_read_all = (clients->final_members & ~clients->final_sampled) != 0;
    if (!has_read_all && reader->main_member != 0) { /* The former main member has failed, or has left. */
        members |= UINT64_C(1) << (reader->main_member - 1);
    }
    return members;
}

/* A member that has failed a round must first answer for one key, so that a dead one costs little. */
static void read_registers(struct check_clients *clients, const struct check_final_reader *reader,
                           uint32_t member)
{
    uint64_t bit = UINT64_C(1) << (member - 1);
    bool is_first = true;
    clients->final_paging &= ~bit;
    clients->final_sampled &= ~bit;

    struct seen_range all = check_seen_all(clients);
    for (const struct seen_key *key; (key = check_seen_next(&all));) {
        if (!key->is_written) {
            continue;
        }
        if (!is_first && needs_only_one_key(clients, reader, member)) {
            clients->final_sampled |= bit;
            return;
        }
        if (!is_first && (reader->failed & bit)) {
            clients->final_paging |= bit;
            return;
        }
        reader->send(reader->context, 0, member,
                     &(struct wire_request){.kind = WIRE_KV, .op = {.kind = KV_RANGE, .key = key->name}});
        is_first = false;
    }
}

static void read_member(struct check_clients *clients, const struct check_final_reader *reader,
                        uint32_t member)
{
    if (!clients->has_revisions) { /* Such stores rarely have range reads. */
        read_registers(clients, reader, member);
        return;
    }
    bool is_learner = clients->final_learners >> (member - 1) & 1;
    clients->final_pages[member].is_keys_only = clients->final_members >> (member - 1) & 1;
    clients->final_asked |= UINT64_C(1) << (member - 1);
    read_page(clients, reader, member);
    if (clients->grant_count > 0 && !is_learner) {
        reader->send(reader->context, 0, member, &(struct wire_request){.kind = WIRE_LEASE_LEASES});
    }
    if (check_members_are_changed(clients) && !is_learner) {
        reader->send(reader->context, 0, member, &(struct wire_request){.kind = WIRE_MEMBER_LIST});
    }
}

/* Without the final reads, a lost write that no client happened to read would pass. */
static void lack_final_reads(struct check_clients *clients)
{
    struct check *check = clients->check;
    if (check->options.is_lossy || !(check->plan.black_box & (CHECK_BIT(DURABILITY) | CHECK_BIT(STORE)))) {
        check_clients_limit(clients, CHECK_STORE_CHECKERS, "no member could serve the final reads");
        return;
    }
    check_clients_end(check, clients->now);
    check->inconclusive =
        "no member could serve the final reads, so durability and agreement are unchecked; set "
        "tolerance = \"exceeded\" if the cluster is meant to stay down";
}

static void report_unread(struct check_clients *clients, uint32_t member)
{
    enum base_status error = clients->members[member].final_error;
    (void)snprintf(clients->final_reason, sizeof clients->final_reason,
                   "m%" PRIu32
                   " did not answer the final reads (%s), so durability and agreement are unchecked",
                   member, error != BASE_OK ? base_status_text(error) : "no reply");
    clients->check->inconclusive = clients->final_reason;
}

static bool has_final_reader(const struct check_clients *clients, const struct seen_cluster *cluster)
{
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        if ((clients->final_members >> (member - 1) & 1) && clients->members[member].cluster == cluster) {
            return true;
        }
    }
    return false;
}

/* A cluster with another id has another history, so no read of it contradicts the writes that were lost. Only a restore
 * or a forced restart may replace a cluster, and those begin a new generation. */
static void report_vanished_cluster(struct check_clients *clients)
{
    const struct check *check = clients->check;
    for (uint32_t slot = 0; slot < clients->clusters.count && !check->options.is_lossy; slot++) {
        const struct seen_cluster *cluster = clients->clusters.at[slot];
        bool has_writes = cluster->has_revisions && cluster->acknowledged > 0;
        if (!has_writes || cluster->generation != check->generations->newest ||
            has_final_reader(clients, cluster)) {
            continue;
        }

        struct check_finding *finding =
            check_finding_new(CHECK_DURABILITY, clients->now, 0, "acknowledged write lost");
        check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, cluster->acknowledged);
        check_add_revision(clients, finding, cluster, cluster->acknowledged);
        check_finding_describe(finding, "cluster %" PRIx64 " is gone, but had acknowledged revision %" PRId64,
                               cluster->id, cluster->acknowledged);
        check_clients_submit(clients, finding, 0);
    }
}

bool check_final_round(struct check *check, uint64_t now, const struct check_final_reader *reader,
                       bool may_send)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients || (!clients->has_revisions && clients->accesses.count == 0)) {
        return false;
    }
    if (clients->final_stamp == UINT64_MAX) {
        clients->final_stamp = clients->stamp;
        clients->final_ns = now;
    }
    if (reader->members == 0 && clients->final_members == 0 && clients->acknowledged_count > 0) {
        lack_final_reads(clients);
        return false;
    }
    clients->final_members &= ~(reader->failed | clients->final_paging);
    clients->final_members &= ~insufficient_samples(clients, reader);
    uint64_t unread = reader->members & ~clients->final_members;
    if (unread & clients->final_refusers) {
        check_clients_limit(
            clients, CHECK_BIT(DURABILITY) | CHECK_BIT(STORE),
            "the final reads left out a learner, which refused the token of a voter and cannot issue one");
    }
    unread &= ~clients->final_refusers;
    if (now - clients->final_ns > reader->limit_ns) {
        if (check->plan.black_box & CHECK_BIT(WATCH)) {
            (void)check_watches_probe(clients, reader, false);
        }
        check_replicas_report(clients, check_replicas_unread(clients, reader));
        check_clients_end(check, now);
        if (unread != 0) {
            report_unread(clients, (uint32_t)__builtin_ctzll(unread) + 1);
        } else if (clients->needs_final_round) {
            check_clients_limit(clients, CHECK_BIT(LEASE) | CHECK_BIT(STORE) | CHECK_BIT(CONFIGURATION),
                                "the final reads ran out of time while a lease was due or members differed");
        }
        return false;
    }
    if (unread == 0 && !clients->needs_final_round) {
        clients->needs_final_round = check_registers_may_lag(clients, now) ||
                                     check_replicas_may_join(clients, check_replicas_unread(clients, reader));
    }
    uint64_t wanted = clients->needs_final_round ? reader->members : unread;
    for (uint32_t member = 1; may_send && member <= RAFT_MEMBERS_MAX; member++) {
        if (wanted >> (member - 1) & 1) {
            read_member(clients, reader, member);
        }
    }
    clients->needs_final_round &= !may_send;
    bool is_lagging =
        check->plan.black_box & CHECK_BIT(WATCH) && check_watches_probe(clients, reader, may_send);
    if (wanted == 0 && !is_lagging) {
        check_replicas_report(clients, check_replicas_unread(clients, reader));
        report_vanished_cluster(clients);
    }
    return wanted != 0 || is_lagging;
}
