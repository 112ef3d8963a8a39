/* A cluster comes into being (core/member/README.md §4.2).
 *
 *   probe: peer after peer is asked who the members are
 *     │        └─(one lists us, and we have served)──▶ stops
 *     ▼
 *   found: ids, a log that holds the first configuration, Raft
 *
 * A peer that is not there refuses at once; one that listens and does not answer
 * (as we do not, while we are here) costs its second. In a large cluster those
 * seconds would add up only because simulated members start at the same instant, which
 * real processes never do, so all peers are asked at once. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/founding.h"

#include "core/member/boot.h"
#include "core/member/self.h"

#include <assert.h>

enum { PROBED_IN_TURN_MAX = 7 }; /* Members: the most that etcd recommends. */

/* The payload of the entry that brings a founding member in. Every member writes
 * the same ones: nothing of ourselves is in them, and nobody has a name before it
 * has published it. */
static struct base_bytes founding_context(struct member *member, const struct wire_member *peer)
{
    struct wire_proposal proposal = {
        .proposer = RAFT_NONE,
        .request = {.kind = WIRE_MEMBER_ADD, .member = *peer},
    };
    base_buffer_reset(&member->scratch);
    wire_proposal_encode(&proposal, &member->scratch);
    return base_arena_copy(&member->arena, base_buffer_view(&member->scratch));
}

/* A log that holds the first configuration comes into being whole or not at all. */
static void create_log(struct member *member, uint32_t count)
{
    struct raft_entry *entries = base_arena_alloc(&member->arena, count * sizeof *entries);
    for (uint32_t i = 0; i < count; i++) {
        enum raft_status status = raft_entry_at(member->raft, i + 1, &entries[i]);
        assert(status == RAFT_OK);
    }
    const struct wal_metadata metadata = {.member_id = member->id, .cluster_id = member->cluster_id};
    const struct raft_hard_state state = {.term = 1, .commit = count};
    struct member_storage *storage = &member->storage;
    storage->ticket_written = wal_create_with(storage->wal, &metadata, entries, count, &state);
    storage->ticket_needed = storage->ticket_written;
    storage->ticket_created = storage->ticket_written;
    storage->founded_to = count;
}

/* Learners behind the voters, each by id: whoever applies the changes one by one after
 * a restart has a voter from the first on. */
static void put_voters_first(struct wire_member *members, uint32_t count)
{
    uint32_t voters = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (!members[i].is_learner) {
            struct wire_member voter = members[i];
            memmove(&members[voters + 1], &members[voters], (i - voters) * sizeof members[0]);
            members[voters++] = voter;
        }
    }
}

static void found_cluster(struct member *member)
{
    struct wire_member members[RAFT_MEMBERS_MAX];
    raft_id ids[RAFT_MEMBERS_MAX];
    struct base_bytes contexts[RAFT_MEMBERS_MAX];
    bool learners[RAFT_MEMBERS_MAX];
    uint32_t count = member->boot.peer_count;
    if (!member_boot_ids(member, members)) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        ids[i] = members[i].id;
    }
    member->cluster_id = member_cluster_id_of(ids, count);
    put_voters_first(members, count);
    for (uint32_t i = 0; i < count; i++) {
        ids[i] = members[i].id;
        contexts[i] = founding_context(member, &members[i]);
        learners[i] = members[i].is_learner;
    }
    member_identify(member);
    member_boot_step(member, "ids");
    if (!member_raft_make(member, member->id)) {
        return;
    }
    enum raft_status status = raft_bootstrap(member->raft, ids, contexts, learners, count);
    assert(status == RAFT_OK); /* Unique, and the node is empty. */
    create_log(member, count);
    member_boot_step(member, "log");
    for (uint32_t i = 0; i < count; i++) {
        if (ids[i] != member->id) {
            member->host->add_peer(member->host->context, ids[i], members[i].peer_url);
        }
    }
    member_boot_done(member);
}

void member_probe_next(struct member *member)
{
    struct member_boot *boot = &member->boot;
    const struct member_peer *peer = member_boot_next_peer(member, boot->asked);
    if (!peer) {
        boot->state = MEMBER_BOOT_IDLE;
        member_boot_step(member, "probed");
        found_cluster(member);
        return;
    }
    boot->state = MEMBER_BOOT_PROBE;
    boot->due_ns = member->now_ns + MEMBER_PROBE_NS;
    boot->probing = 0;
    while (peer) {
        const struct wire_message query = {
            .kind = WIRE_PEER_QUERY,
            .request = {.id = ++boot->call, .kind = WIRE_MEMBER_LIST},
        };
        boot->probing = boot->probing << 1 | 1;
        boot->asked = base_bytes_of(peer->url);
        member->host->ask(member->host->context, boot->asked, boot->call, &query);
        peer = boot->peer_count > PROBED_IN_TURN_MAX ? member_boot_next_peer(member, boot->asked) : NULL;
    }
}

/* The first peer that answers is believed. */
void member_probe_answered(struct member *member, const struct wire_response *response)
{
    const struct member_boot *boot = &member->boot;
    raft_id own = RAFT_NONE;
    for (uint32_t i = 0; i < boot->peer_count; i++) {
        if (base_bytes_equal(base_bytes_of(boot->peers[i].name), base_bytes_of(member->config.name))) {
            own = member_id_of(base_bytes_of(boot->peers[i].url), base_bytes_of(boot->token), 0);
        }
    }
    for (uint32_t i = 0; i < response->member_count; i++) {
        if (response->members[i].id == own && response->members[i].name.size > 0) {
            struct wal_text text = {0};
            wal_text_put(&text, "member ");
            wal_text_put_hex(&text, own);
            wal_text_put(&text, " has already been bootstrapped");
            member_stop(member, MEMBER_END_BOOTSTRAP, text.bytes);
            return;
        }
    }
    member->boot.state = MEMBER_BOOT_IDLE;
    member_boot_step(member, "probed");
    found_cluster(member);
}

void member_boot_peers(struct member *member)
{
    struct wire_member members[RAFT_MEMBERS_MAX];
    if (!member_boot_check_list(member) || !member_boot_ids(member, members)) {
        return;
    }
    member->boot.asked = (struct base_bytes){0};
    member_probe_next(member);
}
