/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/engine.h"
#include "core/member/engine_work.h"

#include "core/member/apply.h"
#include "core/member/boot.h"
#include "core/member/compactor.h"
#include "core/member/image.h"
#include "core/member/proposals.h"
#include "core/member/reads.h"
#include "core/member/self.h"
#include "core/member/watches.h"

/* Changes nothing, and shows by being applied that all before it is. */
static const struct wire_request nothing = {.kind = WIRE_LEASE_CHECKPOINT};

/* --- the beginning --- */

static bool add_founders(struct member *member)
{
    const struct member_engine *engine = member->config.engine;
    for (uint32_t i = 0; i < member->config.peer_count; i++) {
        const struct member_peer *peer = &member->config.peers[i];
        const struct wire_member founder = {
            .id = engine->id_of(engine->context, base_bytes_of(peer->url), 0),
            .name = base_bytes_of(peer->name),
            .peer_url = base_bytes_of(peer->url),
            .is_learner = peer->is_learner,
        };
        if (member_cluster_add(&member->cluster, &founder) != BASE_OK) {
            member_stop(member, MEMBER_END_BOOTSTRAP,
                        "two members of the initial cluster live at one address");
            return false;
        }
        if (founder.id != member->id) {
            member->host->add_peer(member->host->context, founder.id, founder.peer_url);
        }
    }
    return true;
}

const struct member_config *member_engine_config(const struct member *member)
{
    return &member->config;
}

void member_engine_begin(struct member *member)
{
    const struct member_engine *engine = member->config.engine;
    member->id = engine->id;
    /* Who comes later is told of the same founders: the token alone names the cluster. */
    member->cluster_id = member_id_of(base_bytes_of(""), base_bytes_of(member->config.token), 0);
    if (!add_founders(member)) {
        return;
    }
    member_cluster_state(&member->cluster, &member->configuration);
    uint64_t random = member->host->random(member->host->context);
    member->proposals.first = (member->id & UINT64_C(0xffff)) << 48 | (random & UINT64_C(0xffffffffff)) << 8;
    member->reads.number = random >> 1;
    member->changes.asked_number = random >> 1;
    member->greeting.is_over = true;
    member->is_published =
        member_cluster_find(&member->cluster, member->id) != NULL; /* Founders are known. */
    member->comparison.state = MEMBER_COMPARISON_IDLE;
    member->boot.is_over = true;
    member_compactor_begin(member);
    member_identify(member);
    member_boot_step(member, "raft");
    struct raft_status_report report;
    engine->get_status(engine->context, &report);
    if (member->observer.started) {
        member->observer.started(member->observer.context, &report);
    }
}

/* --- what the engine tells its member --- */

static void demote(struct member *member)
{
    if (lease_is_primary(member->lessor.lessor)) {
        lease_demote(member->lessor.lessor);
        if (member->observer.demote) {
            member->observer.demote(member->observer.context, member->term);
        }
    }
}

void member_engine_role(struct member *member, uint64_t now_ns, enum raft_role role, raft_term term,
                        raft_id leader)
{
    if (!member_enter(member, now_ns)) {
        return;
    }
    bool is_elected = role == RAFT_LEADER && (member->role != RAFT_LEADER || term != member->term);
    if (role != RAFT_LEADER || is_elected) {
        demote(member);
    }
    member->term = term;
    member->role = role;
    if (leader != member->leader) {
        member_leader_changed(member, leader);
    }
    if (is_elected) {
        member->lessor.promoted_term = UINT64_MAX; /* None: an engine's sole voter may lead in term 0. */
        (void)member_propose(member, 0, &nothing, false); /* A leader commits nothing older alone. */
    }
    member_settle(member);
}

/* Reads that went through the log: whatever is applied after they were asked for will do. */
static void confirm_reads(struct member *member, const struct raft_entry *entry)
{
    struct wire_proposal proposal;
    struct base_bytes data = {.data = entry->data, .size = entry->size};
    if (member->reads.logged == 0 || !member->reads.is_round_open ||
        wire_proposal_decode(data, &member->arena, &proposal) != BASE_OK) {
        return;
    }
    /* Asked since the round was opened, and by this life: another one's numbers are elsewhere. */
    uint64_t logged = member->reads.logged;
    uint64_t next = member->proposals.first + member->proposals.count;
    if (proposal.proposer == member->id && proposal.id - logged < next - logged &&
        proposal.request.kind == WIRE_LEASE_CHECKPOINT && proposal.request.checkpoint_count == 0) {
        uint8_t context[8];
        base_store_u64(context, member->reads.number);
        member_reads_state(member, &(struct raft_read_state){.index = entry->index,
                                                             .context = {.data = context, .size = 8}});
    }
}

void member_engine_count_message(struct member *member)
{
    member->work.messages++;
}

void member_engine_apply(struct member *member, uint64_t now_ns, const struct raft_entry *entry, bool is_own)
{
    if (!member_enter(member, now_ns)) {
        return;
    }
    member->apply.applied = entry->index;
    member->apply.handed_to = entry->index;
    member->work.entries++;
    member_apply_entry(member, entry, is_own);
    if (!is_own && !member->is_stopped) {
        confirm_reads(member, entry);
    }
    if (!member->is_stopped) {
        member_reads_applied(member);
        member_watches_pump(member);
        if (kv_is_compacting(member->kv)) {
            member_apply_wake(member);
        }
    }
    member_settle(member);
}

void member_engine_read(struct member *member, uint64_t now_ns, uint64_t number, raft_index index)
{
    if (member_enter(member, now_ns)) {
        uint8_t context[8];
        base_store_u64(context, number);
        member_reads_state(member, &(struct raft_read_state){.index = index,
                                                             .context = {.data = context, .size = 8}});
        member_settle(member);
    }
}

void member_engine_read_refused(struct member *member, uint64_t now_ns, uint64_t number)
{
    if (member_enter(member, now_ns)) {
        member_reads_log(member, number);
        member_settle(member);
    }
}

void member_engine_answer_change(struct member *member, uint64_t now_ns, uint64_t number,
                                 const struct wire_member *members, uint32_t count)
{
    if (member_enter(member, now_ns)) {
        struct wire_response response = {.members = members, .member_count = count};
        member_pending_done(member, number, BASE_OK, &response);
        member_settle(member);
    }
}

void member_engine_refused(struct member *member, uint64_t now_ns, uint64_t number, bool is_unknown)
{
    if (member_enter(member, now_ns)) {
        struct wire_response response = {0};
        member_pending_done(member, number, is_unknown ? BASE_UNAVAILABLE : BASE_NO_LEADER, &response);
        member_settle(member);
    }
}

/* --- snapshots --- */

void member_engine_save(const struct member *member, struct base_buffer *out)
{
    member_snapshot_head(member, out);
    struct kv_snapshot *stream = kv_snapshot_begin(member->kv);
    while (kv_snapshot_slice(stream, MEMBER_SLICE_BYTES, out)) {
    }
    kv_snapshot_end(stream);
}

bool member_engine_load(struct member *member, uint64_t now_ns, const struct raft_snapshot *snapshot,
                        struct base_bytes state)
{
    if (!member_enter(member, now_ns) || !member_snapshot_load(member, state, snapshot, NULL, 0)) {
        return false;
    }
    member_cluster_state(&member->cluster, &member->configuration);
    member_snapshot_loaded(member, snapshot);
    member_reads_applied(member);
    member_watches_pump(member);
    member_settle(member);
    return true;
}
