/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/member.h"

#include "core/member/alarm.h"
#include "core/member/apply.h"
#include "core/member/arrivals.h"
#include "core/member/backups.h"
#include "core/member/bootstrap.h"
#include "core/member/changes.h"
#include "core/member/check.h"
#include "core/member/commit_index.h"
#include "core/member/compactor.h"
#include "core/member/comparison.h"
#include "core/member/contacts.h"
#include "core/member/database.h"
#include "core/member/handover.h"
#include "core/member/image.h"
#include "core/member/leave.h"
#include "core/member/lessor.h"
#include "core/member/membership.h"
#include "core/member/proposals.h"
#include "core/member/reads.h"
#include "core/member/renewal_streams.h"
#include "core/member/self.h"
#include "core/member/snapshots.h"
#include "core/member/state.h"
#include "core/member/storage.h"
#include "core/member/stores.h"
#include "core/member/watches.h"

#include <assert.h>

static const char *text_keep(struct member *member, const char *text)
{
    struct base_bytes bytes = base_bytes_of(text ? text : "");
    char *copy = base_arena_alloc(&member->texts, bytes.size + 1);
    memcpy(copy, bytes.data, bytes.size);
    copy[bytes.size] = '\0';
    return copy;
}

static void config_keep(struct member *member, const struct member_config *config)
{
    member->config = *config;
    member->config.name = text_keep(member, config->name);
    member->config.url = text_keep(member, config->url);
    member->config.state = text_keep(member, config->state);
    member->config.token = text_keep(member, config->token);
    member->config.discovery = text_keep(member, config->discovery);
    member->config.discovery_url = text_keep(member, config->discovery_url);
    struct member_peer *peers = base_arena_alloc(&member->texts, (config->peer_count + 1) * sizeof *peers);
    for (uint32_t i = 0; i < config->peer_count; i++) {
        peers[i].name = text_keep(member, config->peers[i].name);
        peers[i].url = text_keep(member, config->peers[i].url);
        peers[i].is_learner = config->peers[i].is_learner;
    }
    member->config.peers = peers;
    if (config->batch_entries == 0) {
        member->config.batch_entries = MEMBER_BATCH_DEFAULT;
    }
    if (config->progress_notify_ns == 0) {
        member->config.progress_notify_ns = MEMBER_NOTICE_NS;
    }
    if (config->request_bytes_max == 0) {
        member->config.request_bytes_max = MEMBER_REQUEST_BYTES_MAX;
    }
}

struct member *member_new(const struct member_config *config, const struct base_allocator *allocator,
                          const struct host *host, const struct disk *disk,
                          const struct host_observer *observer)
{
    struct member *member = base_zalloc(allocator, sizeof *member);
    member->allocator = allocator;
    member->host = host;
    member->disk = disk;
    if (observer) {
        member->observer = *observer;
    }
    base_arena_init(&member->texts, allocator);
    base_arena_init(&member->arena, allocator);
    base_buffer_init(&member->scratch, allocator);
    base_buffer_init(&member->snapshots.state, allocator);
    config_keep(member, config);
    member_cluster_init(&member->cluster, allocator);
    member->due_ns = HOST_NEVER;
    return member;
}

void member_free(struct member *member)
{
    const struct base_allocator *allocator = member->allocator;
    member_snapshots_release(member);
    member_backups_drop(member);
    member_watches_release(member);
    member_reads_release(member);
    member_proposals_release(member);
    member_changes_release(member);
    member_lessor_release(member);
    member_leave_release(member);
    member_compactor_release(member);
    member_storage_free(member);
    if (member->raft) {
        raft_free(member->raft);
    }
    if (member->kv) {
        kv_free(member->kv);
    }
    member_cluster_release(&member->cluster);
    base_free(allocator, member->hellos, MEMBER_HELLOS_MAX * sizeof *member->hellos);
    base_buffer_release(&member->scratch);
    base_arena_release(&member->arena);
    base_arena_release(&member->texts);
    base_free(allocator, member, sizeof *member);
}

static void publish(struct member *member)
{
    struct wire_request request = {
        .kind = WIRE_MEMBER_PUBLISH,
        .member = {.id = member->id, .name = base_bytes_of(member->config.name)},
    };
    member->publish_ns = member->now_ns + member_request_timeout(member);
    (void)member_propose(member, 0, &request, false);
}

/* The others refuse whoever starts anew under a name that is published: before its log
 * is there to come back to, nobody has a name. */
static void maybe_publish(struct member *member)
{
    const struct member_storage *storage = &member->storage;
    if (!member->is_stopped && !member->is_published && member->publish_ns == 0 &&
        member->leader != RAFT_NONE && !member_comparison_is_first(member) &&
        (member->config.engine || wal_durable(storage->wal) >= storage->ticket_created)) {
        publish(member);
    }
}

/* The bootstrap's entries have term 1, so any later one shows that a leader has served. */
static bool has_applied_only_bootstrap(const struct member *member)
{
    raft_term term = 0;
    return !member->config.engine && raft_term_at(member->raft, member->apply.applied, &term) == RAFT_OK &&
           term == 1;
}

/* A new leader, another, or none (etcd: raftNode.start, step 1). */
void member_leader_changed(struct member *member, raft_id leader)
{
    if (member->leader != RAFT_NONE && leader == RAFT_NONE) {
        member->leader_lost_ns = member->now_ns;
    }
    member->leader = leader;
    member_handover_leader(member);
    member_changes_leader(member);
    if (leader == RAFT_NONE) {
        return;
    }
    if (leader == member->id) {
        member->elected_ns = member->now_ns;
    }
    member_reads_leader_changed(member);
    member_lessor_leader_changed(member);

    /* If the first leader is lost with this member's announcement, etcd waits for the request's timeout. */
    if (!member->config.has_etcd_waits && !member->is_published && has_applied_only_bootstrap(member)) {
        member->publish_ns = 0;
    }
    maybe_publish(member);
}

static void soft_state(struct member *member, const struct raft_ready *ready)
{
    if (ready->role == RAFT_LEADER && member->role != RAFT_LEADER) {
        member->contacts.lead_since_ns = member->now_ns;
    }
    member->role = ready->role;
    if (ready->role != RAFT_LEADER && lease_is_primary(member->lessor.lessor)) {
        lease_demote(member->lessor.lessor);
        if (member->observer.demote) {
            member->observer.demote(member->observer.context, member->term);
        }
    }
}

/* Everything in a Ready that does not step Raft. */
static void carry_out(struct member *member, const struct raft_ready *ready)
{
    if (ready->has_hard_state) {
        member->term = ready->hard_state.term;
    }
    if (ready->has_soft_state) {
        soft_state(member, ready);
    }
    for (uint32_t i = 0; i < ready->read_state_count; i++) {
        member_reads_state(member, &ready->read_states[i]);
    }
    bool asks_for_votes = false;
    for (uint32_t i = 0; i < ready->message_count; i++) {
        const struct raft_message *message = &ready->messages[i];
        if (message->type == RAFT_MSG_VOTE) {
            asks_for_votes = true;
        } else if (message->to == RAFT_APPEND_THREAD) {
            member_storage_append(member, message, ready->must_sync);
        } else if (message->to == RAFT_APPLY_THREAD) {
            member_apply_handed(member, message);
        } else if (message->type == RAFT_MSG_SNAP) {
            member_snapshot_send(member, message);
        } else {
            member_send_raft(member, message);
        }
    }
    /* Whoever stands in a term must not forget it: it would be elected there once more, by the same
     * votes, and write other entries in place of those that it has sent before. */
    for (uint32_t i = 0; asks_for_votes && i < ready->message_count; i++) {
        if (ready->messages[i].type == RAFT_MSG_VOTE) {
            member_storage_hold(member, &ready->messages[i]);
        }
    }
}

static uint64_t earlier(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* After every call: a loop over them all costs three times as much. */
static uint64_t due_of(const struct member *member)
{
    if (!member->boot.is_over) {
        return member->boot.state == MEMBER_BOOT_IDLE ? HOST_NEVER : member->boot.due_ns;
    }
    if (member->leave.phase == MEMBER_CLOSING) {
        return member_leave_due_ns(member);
    }
    uint64_t due = HOST_NEVER;
    due = earlier(due, member_proposals_due_ns(member));
    due = earlier(due, member_reads_due_ns(member));
    due = earlier(due, member_lessor_due_ns(member));
    due = earlier(due, member_snapshot_due_ns(member));
    due = earlier(due, member_hash_check_due_ns(member));
    due = earlier(due, member_comparison_due_ns(member));
    due = earlier(due, member_compactor_due_ns(member));
    due = earlier(due, member_database_due_ns(member));
    due = earlier(due, member_commit_due_ns(member));
    due = earlier(due, member_changes_due_ns(member));
    due = earlier(due, member_handover_due_ns(member));
    due = earlier(due, member_membership_due_ns(member));
    due = earlier(due, member_backups_due_ns(member));
    due = earlier(due, member_watches_due_ns(member));
    due = earlier(due, member->is_published || member->publish_ns == 0 ? HOST_NEVER : member->publish_ns);
    due = earlier(due, member_leave_due_ns(member));
    return due;
}

/* What Raft has come up with waits for the disk, unless storage is a stage of its own. */
static bool has_ready(const struct member *member)
{
    return !member->is_stopped && raft_has_ready(member->raft) && !member_storage_is_syncing(member);
}

static void settle_raft(struct member *member)
{
    if (!member_storage_is_syncing(member)) {
        member_snapshot_take(member);
    }
    do {
        while (has_ready(member)) {
            struct raft_ready ready;
            raft_ready(member->raft, &ready);
            raft_id leader = ready.has_soft_state ? ready.leader : member->leader;
            carry_out(member, &ready);
            if (leader != member->leader) {
                member_leader_changed(member, leader);
            }
            if (member->leader != RAFT_NONE && member->proposals.waiting_count > 0) {
                member_proposals_leader(member);
            }
        }
    } while (!member->is_stopped && member_storage_release(member));
    if (member->is_stopped) {
        return;
    }
    if (raft_lacks_snapshot(member->raft)) {
        member_snapshot_want(member);
    }
    member_hellos_answer(member);
    member->host->set_tick(member->host->context, raft_due_ticks(member->raft));
}

static void settle_engine(struct member *member)
{
    if (member->leader != RAFT_NONE && member->proposals.waiting_count > 0) {
        member_proposals_leader(member);
    }
    member_hellos_answer(member);
}

/* After anything that stepped Raft: carry out its Ready, set the timers. */
void member_settle(struct member *member)
{
    enum member_phase phase = MEMBER_SERVING;
    do {
        phase = member->leave.phase;
        if (member->config.engine) {
            settle_engine(member);
        } else if (member->boot.is_over && phase != MEMBER_CLOSING) {
            settle_raft(member);
        }
        member_leave_advance(member);
    } while (member->leave.phase != phase);
    if (member->is_stopped) {
        return;
    }
    uint64_t due = due_of(member);
    if (due != member->due_ns) {
        member->due_ns = due;
        member->host->set_due(member->host->context, due);
    }
#ifdef MEMBER_CHECKED
    if (!member->config.engine) {
        member_check(member);
    }
#endif
}

/* The beginning of every call. false: this member is over, or only waits for its end. */
bool member_enter(struct member *member, uint64_t now_ns)
{
    if (member->is_stopped) {
        return false;
    }
    assert(now_ns >= member->now_ns); /* The monotonic clock never goes back. */
    member->now_ns = now_ns;
    base_arena_reset(&member->arena);
    return member->leave.phase != MEMBER_CLOSING;
}

static void begin_stores(struct member *member)
{
    member->kv = member_new_kv(member);
    member->watches.watchers = kv_watchers_new(member->allocator, member->kv);
    member->lessor.lessor = member_new_lessor(member);
}

void member_start(struct member *member, uint64_t now_ns)
{
    member->now_ns = now_ns;
    member->contacts.began_ns = now_ns;
    if (member->config.engine) {
        begin_stores(member);
        member_engine_begin(member);
        member_settle(member);
        return;
    }
    const struct wal_options wal_options = {.segment_bytes = member->config.segment_bytes,
                                            .allocate_bytes = member->config.allocate_bytes};
    begin_stores(member);
    member->storage.wal = wal_new(&wal_options, member->allocator, member->disk);
    member_database_open(member);
    member_bootstrap(member);
    if (!member->is_stopped) {
        member_settle(member);
    }
}

void member_leave(struct member *member, uint64_t now_ns)
{
    if (!member_enter(member, now_ns)) {
        return;
    }
    if (!member->boot.is_over) {
        member_stop(member, MEMBER_END_STOPPED, "");
        return;
    }
    if (member->leave.phase != MEMBER_SERVING) {
        return; /* Whoever says it again does not make it wait longer. */
    }
    member_leave_begin(member);
    member_settle(member);
}

void member_tick(struct member *member, uint64_t now_ns, uint64_t ticks)
{
    if (!member_enter(member, now_ns) || !member->raft || !member->boot.is_over) {
        return;
    }
    if (member_storage_is_syncing(member)) {
        member->storage.is_tick_kept |= ticks > 0; /* One is kept, the others are lost. */
    } else {
        raft_tick(member->raft, ticks);
    }
    if (has_ready(member)) {
        member_settle(member);
    } else { /* Most ticks: only Raft's own time has gone on. */
        member->host->set_tick(member->host->context, raft_due_ticks(member->raft));
    }
}

/* The disk is done: the tick that came meanwhile counts. */
static void tick_late(struct member *member)
{
    if (member->storage.is_tick_kept && !member_storage_is_syncing(member)) {
        member->storage.is_tick_kept = false;
        raft_tick(member->raft, 1);
    }
}

void member_receive(struct member *member, uint64_t now_ns, uint64_t connection,
                    const struct wire_message *message)
{
    if (!member_enter(member, now_ns)) {
        if (!member->is_stopped && message->kind == WIRE_HELLO) {
            (void)member_leave_admit(member, connection);
        }
        return;
    }
    if (member->boot.is_over) {
        member_arrived(member, connection, message);
        maybe_publish(member); /* The last peer may have compared its store with ours. */
    } else {
        member_arrived_early(member, connection, message);
    }
    member_settle(member);
}

void member_disconnected(struct member *member, uint64_t connection)
{
    if (member->is_stopped) {
        return;
    }
    member_watches_closed(member, connection);
    member_backups_closed(member, connection);
    member_stream_close(member, connection);
    member_leave_forget(member, connection);
    for (uint32_t i = 0; i < member->hello_count; i++) {
        if (member->hellos[i] == connection) {
            member->hello_count--;
            memmove(&member->hellos[i], &member->hellos[i + 1],
                    (member->hello_count - i) * sizeof *member->hellos);
            break;
        }
    }
}

void member_unanswered(struct member *member, uint64_t now_ns, uint64_t number)
{
    if (!member_enter(member, now_ns)) {
        return;
    }
    if (member->boot.is_over) {
        member_lease_unanswered(member, number);
        member_comparison_unanswered(member, number);
        maybe_publish(member);
    } else {
        member_boot_unanswered(member, number);
    }
    member_settle(member);
}

void member_unreachable(struct member *member, uint64_t now_ns, raft_id peer)
{
    if (!member_enter(member, now_ns) || !member->boot.is_over) {
        return;
    }
    if (member->raft) {
        raft_report_unreachable(member->raft, peer);
        member_unheard(member, peer);
        member_snapshot_unreachable(member, peer);
    }
    member_lessor_unreachable(member, peer);
    member_settle(member);
}

void member_disk_done(struct member *member, uint64_t now_ns, uint64_t token, enum disk_status status)
{
    if (member_enter(member, now_ns)) {
        if ((token & WAL_TOKEN) != 0) {
            member_storage_done(member, token, status);
        } else {
            member_database_done(member, token, status);
            member_lessor_follow_commit(member);
        }
        if (!member->is_stopped && member->boot.is_over) {
            tick_late(member);
            maybe_publish(member);
        }
        member_settle(member);
    }
}

void member_due(struct member *member, uint64_t now_ns)
{
    member->due_ns = HOST_NEVER; /* Told: the host has nothing set any more. */
    if (!member_enter(member, now_ns)) {
        if (!member->is_stopped) {
            member_settle(member); /* It is closing. */
        }
        return;
    }
    if (!member->boot.is_over) {
        member_boot_due(member);
        member_settle(member);
        return;
    }
    member_proposals_due(member);
    member_reads_due(member);
    member_lessor_due(member);
    member_snapshot_due(member);
    member_hash_check_due(member);
    member_comparison_due(member);
    maybe_publish(member);
    member_compactor_due(member);
    member_database_due(member);
    member_commit_due(member);
    member_changes_due(member);
    member_handover_due(member);
    member_membership_due(member);
    member_backups_due(member);
    member_watches_due(member);
    if (!member->is_published && member->publish_ns != 0 && member->publish_ns <= now_ns) {
        publish(member);
    }
    member_settle(member);
}

void member_run(struct member *member, uint64_t now_ns, enum host_stage stage)
{
    if (!member_enter(member, now_ns) || !member->boot.is_over) {
        return;
    }
    switch (stage) {
    case HOST_APPLY:
        member_apply_run(member);
        break;
    case HOST_LESSOR:
        member_lessor_run(member);
        break;
    case HOST_READS:
        member_reads_run(member);
        break;
    case HOST_STORAGE:
        member_snapshot_run(member);
        break;
    case HOST_RAFT:
        member_lessor_revoke(member);
        break;
    case HOST_STAGE_COUNT:
        break;
    }
    member_settle(member);
}

const struct member_work *member_get_work(const struct member *member)
{
    return &member->work;
}

void member_get_status(const struct member *member, struct member_status *out)
{
    *out = (struct member_status){
        .cluster_id = member->cluster_id,
        .member_id = member->id,
        .applied = member->apply.applied,
        .revision = member->kv ? kv_revision(member->kv) : 0,
        .state_bytes = member_store_bytes(member),
        .database_bytes = member->database.bytes,
        .leases = member->lessor.lessor ? lease_count(member->lessor.lessor) : 0,
        .is_lease_primary = member->lessor.lessor && lease_is_primary(member->lessor.lessor),
        .is_ready = member->is_published,
        .work = member->work,
    };
    member_get_report(member, &out->raft);
    const struct wire_member *self = member_cluster_find(&member->cluster, member->id);
    out->is_learner = member->config.engine && self && self->is_learner;
    if (member->raft) {
        out->log_bytes = raft_compact_bytes(member->raft, out->raft.last_index);
        const struct raft_id_set *learners = &raft_configuration(member->raft)->learners;
        for (uint32_t i = 0; i < learners->count; i++) {
            out->is_learner |= learners->ids[i] == member->id;
        }
    }
}

raft_index member_applied(const struct member *member)
{
    return member->apply.applied;
}

uint64_t member_store_bytes(const struct member *member)
{
    return member->kv ? kv_size_bytes(member->kv) : 0;
}

void member_get_report(const struct member *member, struct raft_status_report *out)
{
    if (member->config.engine) {
        member->config.engine->get_status(member->config.engine->context, out);
    } else if (member->raft) {
        raft_get_status(member->raft, out);
    } else {
        *out = (struct raft_status_report){0}; /* It is still finding out who it is. */
    }
}

bool member_is_published(const struct member *member)
{
    return member->is_published;
}

const struct raft_conf_state *member_configuration(const struct member *member)
{
    if (member->config.engine) {
        return &member->configuration;
    }
    return member->raft ? raft_configuration(member->raft) : NULL;
}

const struct wire_member *member_list(const struct member *member, uint32_t *count)
{
    *count = member->cluster.count;
    return member->cluster.members;
}

enum raft_status member_term_at(const struct member *member, raft_index index, raft_term *out)
{
    const struct member_engine *engine = member->config.engine;
    if (engine) {
        return engine->term_at(engine->context, index, out);
    }
    return member->raft ? raft_term_at(member->raft, index, out) : RAFT_UNAVAILABLE;
}
