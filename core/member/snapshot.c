/* How a snapshot is made, sent and taken in (core/member/README.md §2.3).
 *
 *   made:      begin ─▶ slice … slice ─▶ ended ──(durable)──▶ offered, log compacted
 *   sent:      MsgSnap ─▶ chunk … chunk ─▶ news of the peer ─▶ entries behind it (laggards.c);
 *              a chunk waits for room on its way, and the last one is sent again, as a
 *              question, while nothing is heard of the snapshot: who lacks a piece refuses
 *              it, who takes it in says nothing and may need as long as its disk does
 *   received:  MsgSnap held ─▶ chunks ─▶ whole: stepped ─▶ installing ──(durable)──▶
 *              store, leases and membership replaced together
 *
 * The state is a head (membership, leases) and the store's stream of revisions. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/snapshots.h"

#include "core/member/commit_index.h"
#include "core/member/contacts.h"
#include "core/member/image.h"
#include "core/member/laggards.h"
#include "core/member/reads.h"
#include "core/member/self.h"
#include "core/member/snapshot.h"
#include "core/member/watches.h"
#include "core/raft/conf_change.h"

#include <assert.h>

static void wake(struct member *member)
{
    if (!member->snapshots.is_woken) {
        member->snapshots.is_woken = true;
        member->host->wake(member->host->context, HOST_STORAGE);
    }
}

/* --- giving up what comes no more --- */

static void receiving_end(struct member *member)
{
    member->snapshots.is_receiving = false;
    member->snapshots.is_whole = false;
    base_buffer_reset(&member->snapshots.state);
}

static bool is_silent(const struct member *member, raft_id peer)
{
    return member_last_heard(member, peer) + MEMBER_SILENCE_NS <= member->now_ns;
}

/* Its leader is deposed, or silent for too long, or the log has brought what is in it: who
 * waits for the rest would make no snapshot of his own, nor send one, for ever. */
static void receiving_check(struct member *member)
{
    const struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->is_receiving &&
        (snapshots->message.term < member->term || member->apply.applied >= snapshots->incoming.index ||
         is_silent(member, snapshots->message.from))) {
        receiving_end(member);
    }
}

/* --- making --- */

/* A snapshot is the whole state once more. A large one waits until the log has grown with it, so that
 * all of them together cost as much for each entry of a long history as for its first. */
static bool is_log_long(const struct member_snapshots *snapshots)
{
    return snapshots->newest_bytes <= MEMBER_SMALL_BYTES ||
           snapshots->behind_bytes >= snapshots->newest_bytes / MEMBER_GROWTH;
}

/* Enough was applied since the newest one; or somebody needs one who joined later. */
static bool is_due(const struct member *member)
{
    const struct member_snapshots *snapshots = &member->snapshots;
    raft_index last = snapshots->newest.index;
    uint64_t every = member->config.snapshot_entries;
    if (member->apply.applied <= last) {
        return false;
    }
    bool is_enough = every > 0 && member->apply.applied - last > every && is_log_long(snapshots);
    return snapshots->is_wanted || is_enough;
}

void member_snapshot_maybe_begin(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    receiving_check(member);
    bool is_busy =
        snapshots->stream || snapshots->ended != 0 || snapshots->is_installing || snapshots->is_receiving;
    if (is_busy || !is_due(member) || member_is_applying_founders(member)) {
        return;
    }
    snapshots->is_wanted = false;
    snapshots->behind_bytes = 0;
    raft_term term = 0;
    enum raft_status status = raft_term_at(member->raft, member->apply.applied, &term);
    assert(status == RAFT_OK); /* What is applied is not compacted yet. */
    snapshots->making = (struct raft_snapshot){
        .index = member->apply.applied,
        .term = term,
        .configuration = *raft_configuration(member->raft),
    };
    if (member->observer.snapshot) {
        member->observer.snapshot(member->observer.context, member->apply.applied, term,
                                  member_state_hash(member), false);
    }
    wal_snapshot_begin(member->storage.wal, &snapshots->making);
    base_buffer_reset(&member->scratch);
    member_snapshot_head(member, &member->scratch);
    wal_snapshot_piece(member->storage.wal, base_buffer_view(&member->scratch));
    snapshots->making_bytes = member->scratch.size;
    snapshots->stream = kv_snapshot_begin(member->kv);
    wake(member);
}

static void make_slice(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    base_buffer_reset(&member->scratch);
    bool goes_on = kv_snapshot_slice(snapshots->stream, MEMBER_SLICE_BYTES, &member->scratch);
    wal_snapshot_piece(member->storage.wal, base_buffer_view(&member->scratch));
    snapshots->making_bytes += member->scratch.size;
    if (goes_on) {
        wake(member);
        return;
    }
    kv_snapshot_end(snapshots->stream);
    snapshots->stream = NULL;
    wal_snapshot_end(member->storage.wal);
    snapshots->ended = snapshots->making.index;
    member_apply_wake(member); /* A compaction may have waited. */
}

static void give_up_making(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->stream) {
        kv_snapshot_end(snapshots->stream);
        snapshots->stream = NULL;
        wal_snapshot_abandon(member->storage.wal);
    }
}

/* Entries a follower may still ask for stay, and all those behind a snapshot that is being
 * made for somebody or on its way. The disk keeps the log since the snapshot before the
 * newest; in memory it is shorter (etcd: compactRaftLog). */
static void compact(struct member *member)
{
    const struct member_snapshots *snapshots = &member->snapshots;
    raft_index kept = member->config.catchup_entries;
    raft_index index = member->apply.applied;
    member->snapshots.cut_for = index;
    if (index <= kept) {
        return;
    }
    index -= kept;
    if (snapshots->hold_ns > member->now_ns && snapshots->newest.index < index) {
        index = snapshots->newest.index;
    }
    if ((snapshots->stream || snapshots->ended != 0) && snapshots->making.index < index) {
        index = snapshots->making.index;
    }
    index = member_laggards_hold(member, index);
    /* Whoever has started again may have less than that in memory, but not on its disk. */
    if (raft_compact(member->raft, index) != RAFT_UNAVAILABLE) {
        wal_release(member->storage.wal, index < snapshots->newest.index ? index : snapshots->newest.index);
    }
}

void member_snapshot_cut_log(struct member *member)
{
    if (member->apply.applied >= member->snapshots.cut_for + MEMBER_CUT_ENTRIES) {
        compact(member);
    }
}

void member_snapshot_want(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (!snapshots->stream && snapshots->ended == 0) {
        snapshots->is_wanted = true;
        wake(member);
    }
}

void member_snapshot_durable(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->ended == 0 || wal_snapshot_index(member->storage.wal) < snapshots->ended) {
        return;
    }
    snapshots->ended = 0;
    snapshots->newest = snapshots->making;
    snapshots->newest_bytes = snapshots->making_bytes;
    /* Raft sends it at the next answer to a heartbeat. */
    snapshots->hold_ns = member->now_ns + member->config.election_ticks * member->config.tick_ns;
    raft_offer_snapshot(member->raft, &snapshots->newest);
    compact(member);
    member_snapshot_maybe_begin(member);
}

/* --- sending --- */

/* Its file may go. */
static void sending_drop(struct member *member, uint32_t slot)
{
    struct member_snapshots *snapshots = &member->snapshots;
    wal_snapshot_let_go(member->storage.wal, snapshots->sendings[slot].index);
    snapshots->sending_count--;
    memmove(&snapshots->sendings[slot], &snapshots->sendings[slot + 1],
            (snapshots->sending_count - slot) * sizeof snapshots->sendings[0]);
}

static void sending_end(struct member *member, uint32_t slot, bool has_failed)
{
    raft_id to = member->snapshots.sendings[slot].to;
    sending_drop(member, slot);
    raft_report_snapshot(member->raft, to, has_failed);
    compact(member);
}

void member_snapshot_send(struct member *member, const struct raft_message *message)
{
    struct member_snapshots *snapshots = &member->snapshots;
    for (uint32_t slot = 0; slot < snapshots->sending_count; slot++) {
        if (snapshots->sendings[slot].to == message->to) {
            sending_drop(member, slot);
            break;
        }
    }
    /* Nobody takes one from before he joined: it does not name him. One is made that
     * does, and Raft tries again (etcd makes each as it is sent). */
    bool is_strange = !raft_conf_has(&message->snapshot->configuration, message->to);
    bool is_coming = (snapshots->stream || snapshots->ended != 0) &&
                     raft_conf_has(&snapshots->making.configuration, message->to);
    snapshots->is_wanted |= is_strange && !is_coming;
    if (is_strange || snapshots->sending_count == MEMBER_SENDINGS_MAX ||
        !wal_snapshot_hold(member->storage.wal, message->snapshot->index)) {
        if (snapshots->refused_count < MEMBER_SENDINGS_MAX) {
            snapshots->refused[snapshots->refused_count++] = message->to;
        }
        wake(member);
        return;
    }
    snapshots->sendings[snapshots->sending_count++] = (struct member_sending){
        .to = message->to,
        .index = message->snapshot->index,
        .term = message->snapshot->term,
        .deadline_ns = member->now_ns + MEMBER_SENDING_NS,
    };
    member_laggards_add(member, message->to, message->snapshot->index);
    member_send_raft(member, message);
    wake(member);
}

/* The next chunk; true while more is left. */
static bool send_chunk(struct member *member, struct member_sending *sending)
{
    uint8_t *bytes = base_arena_alloc(&member->arena, MEMBER_SLICE_BYTES);
    size_t got = 0;
    enum wal_status status = wal_snapshot_read(member->storage.wal, sending->index, sending->offset, bytes,
                                               MEMBER_SLICE_BYTES, &got);
    if (status == WAL_FAILED || status == WAL_CORRUPT) {
        member_stop(member, MEMBER_END_DISK, wal_error(member->storage.wal));
        return false;
    }
    assert(status == WAL_OK); /* It is held. */
    bool is_last = got == 0;
    struct wire_message out = {
        .kind = WIRE_SNAPSHOT_CHUNK,
        .chunk = {.index = sending->index,
                  .file_bytes = member->database.bytes,
                  .term = sending->term,
                  .offset = sending->offset,
                  .last = is_last,
                  .data = {.data = bytes, .size = got}},
    };
    sending->offset += got;
    sending->is_sent = is_last;
    /* An answer that got lost must not cost more than an election would. */
    uint64_t election_ns = member->config.election_ticks * member->config.tick_ns;
    bool is_short = is_last && election_ns < MEMBER_SENDING_NS;
    sending->deadline_ns = member->now_ns + (is_short ? election_ns : MEMBER_SENDING_NS);
    member_send(member, sending->to, &out);
    return !is_last;
}

static bool is_way_full(struct member *member, raft_id to)
{
    uint64_t way_back = member_way_back(member, to);
    return way_back != 0 ? member->host->is_full(member->host->context, way_back)
                         : member->host->is_way_full(member->host->context, to);
}

/* Does the peer still need it? Not when it has answered, or we lead no more. Where the log
 * does not go on behind it any more, Raft must be told, to send the next one. */
static bool is_awaited(const struct member *member, const struct member_sending *sending)
{
    struct raft_progress_status progress;
    return raft_get_progress(member->raft, sending->to, &progress) && progress.state == RAFT_SNAPSHOT &&
           progress.pending_snapshot == sending->index && progress.match < sending->index;
}

static void send_chunks(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    bool goes_on = false;
    for (uint32_t slot = 0; slot < snapshots->sending_count && !member->is_stopped; slot++) {
        if (snapshots->sendings[slot].is_sent || !is_awaited(member, &snapshots->sendings[slot])) {
            continue;
        }
        if (is_way_full(member, snapshots->sendings[slot].to)) {
            snapshots->room_ns = member->now_ns + MEMBER_ROOM_NS;
        } else {
            goes_on |= send_chunk(member, &snapshots->sendings[slot]);
        }
    }
    if (goes_on) {
        wake(member);
    }
}

void member_snapshot_due(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    for (uint32_t slot = 0; slot < snapshots->sending_count;) {
        struct member_sending *sending = &snapshots->sendings[slot];
        if (!is_awaited(member, sending)) {
            sending_end(member, slot, false);
        } else if (sending->deadline_ns > member->now_ns) {
            slot++;
        } else if (is_silent(member, sending->to)) {
            sending_end(member, slot, true);
        } else {
            sending->deadline_ns = member->now_ns + MEMBER_SENDING_NS;
            sending->is_sent = false; /* The end once more: is it being taken in? */
            wake(member);
            slot++;
        }
    }
    if (member_laggards_due(member)) {
        compact(member);
    }
    if (snapshots->room_ns != 0 && snapshots->room_ns <= member->now_ns) {
        snapshots->room_ns = 0;
        wake(member);
    }
    if (snapshots->is_receiving) {
        member_snapshot_maybe_begin(member);
    }
}

uint64_t member_snapshot_due_ns(const struct member *member)
{
    const struct member_snapshots *snapshots = &member->snapshots;
    uint64_t due = HOST_NEVER;
    if (snapshots->is_receiving) {
        due = member_last_heard(member, snapshots->message.from) + MEMBER_SILENCE_NS;
    }
    for (uint32_t slot = 0; slot < snapshots->sending_count; slot++) {
        uint64_t deadline = snapshots->sendings[slot].deadline_ns;
        due = deadline < due ? deadline : due;
    }
    uint64_t look = member_laggards_due_ns(member);
    due = look < due ? look : due;
    if (snapshots->room_ns != 0 && snapshots->room_ns < due) {
        due = snapshots->room_ns;
    }
    return due;
}

void member_snapshot_unreachable(struct member *member, raft_id peer)
{
    struct member_snapshots *snapshots = &member->snapshots;
    for (uint32_t slot = 0; slot < snapshots->sending_count; slot++) {
        if (snapshots->sendings[slot].to == peer) {
            sending_end(member, slot, true);
            return;
        }
    }
}

void member_snapshot_refused(struct member *member, raft_id peer, raft_index index)
{
    struct member_snapshots *snapshots = &member->snapshots;
    for (uint32_t slot = 0; slot < snapshots->sending_count; slot++) {
        if (snapshots->sendings[slot].to == peer && snapshots->sendings[slot].index == index) {
            sending_end(member, slot, true);
            return;
        }
    }
}

/* --- receiving --- */

void member_snapshot_announced(struct member *member, const struct raft_message *message)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (!message->snapshot || snapshots->is_installing || message->term < member->term) {
        return; /* One at a time, and none of the past: the sender tries again. */
    }
    snapshots->message = *message;
    snapshots->incoming = *message->snapshot;
    snapshots->incoming.data = (struct base_bytes){0};
    snapshots->message.snapshot = &snapshots->incoming;
    snapshots->is_receiving = true;
    snapshots->is_whole = false;
    base_buffer_reset(&snapshots->state);
}

/* A piece of a snapshot that we do not wait for, or that comes after a gap. Our leader
 * learns what we have, as if it had asked whether the log goes on behind the snapshot. */
static void refuse(struct member *member, raft_id from, const struct wire_chunk *chunk)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->is_installing || from != member->leader) {
        return; /* What is being taken in, or who leads, is known soon; it asks again. */
    }
    if (snapshots->is_receiving && snapshots->message.from == from) {
        receiving_end(member);
    }
    struct raft_message question = {.type = RAFT_MSG_APP,
                                    .to = member->id,
                                    .from = from,
                                    .term = member->term};
    (void)raft_step(member->raft, &question); /* How far is the commit here? */
    question.index = chunk->index;
    question.log_term = chunk->term;
    (void)raft_step(member->raft, &question);
}

void member_snapshot_chunk(struct member *member, raft_id from, const struct wire_chunk *chunk)
{
    struct member_snapshots *snapshots = &member->snapshots;
    bool fits = snapshots->is_receiving && snapshots->message.from == from &&
                snapshots->incoming.index == chunk->index && snapshots->incoming.term == chunk->term &&
                snapshots->state.size == chunk->offset;
    if (!fits || snapshots->state.size + chunk->data.size > MEMBER_STATE_BYTES_MAX) {
        refuse(member, from, chunk);
        return;
    }
    if (chunk->data.size > 0) {
        memcpy(base_buffer_extend(&snapshots->state, chunk->data.size), chunk->data.data, chunk->data.size);
    }
    snapshots->is_whole = chunk->last;
    member->database.received_bytes = chunk->file_bytes;
}

void member_snapshot_take(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->is_receiving && snapshots->is_whole) {
        snapshots->is_receiving = false;
        snapshots->is_whole = false;
        (void)raft_step(member->raft, &snapshots->message);
        /* If Raft takes it, its next Ready asks for it to be stored. */
    }
}

void member_snapshot_store(struct member *member, const struct raft_snapshot *snapshot)
{
    struct member_snapshots *snapshots = &member->snapshots;
    assert(snapshot->index == snapshots->incoming.index && !snapshots->is_installing);
    give_up_making(member);
    snapshots->is_installing = true;
    member->apply.handed_to = member->apply.applied; /* Raft's log begins after the snapshot now. */
    wal_snapshot_begin(member->storage.wal, &snapshots->incoming);
    wal_snapshot_piece(member->storage.wal, base_buffer_view(&snapshots->state));
    wal_snapshot_end(member->storage.wal);
}

void member_snapshot_stored(struct member *member, struct raft_message *response)
{
    struct member_snapshots *snapshots = &member->snapshots;
    assert(snapshots->is_installing);
    snapshots->is_installing = false;
    if (!member_snapshot_load(member, base_buffer_view(&snapshots->state), &snapshots->incoming, NULL, 0)) {
        member_stop(member, MEMBER_END_SNAPSHOT, "the state a leader sent cannot be read");
        return;
    }
    member_snapshot_loaded(member, &snapshots->incoming);
    snapshots->newest = snapshots->incoming;
    snapshots->newest_bytes = snapshots->state.size;
    snapshots->behind_bytes = 0;
    response->snapshot = &snapshots->newest;
    raft_offer_snapshot(member->raft, &snapshots->newest);
    receiving_end(member);
    member_watches_pump(member);
    member_reads_applied(member);
}

/* --- recovery --- */

void member_snapshot_recovering(struct member *member, const struct raft_snapshot *snapshot)
{
    member->snapshots.incoming = *snapshot;
    base_buffer_reset(&member->snapshots.state);
}

void member_snapshot_recovering_piece(struct member *member, struct base_bytes piece)
{
    uint8_t *at = base_buffer_extend(&member->snapshots.state, piece.size);
    if (piece.size > 0) {
        memcpy(at, piece.data, piece.size);
    }
}

bool member_snapshot_recovered(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    if (snapshots->incoming.index == 0) {
        return true;
    }
    bool is_good =
        member_snapshot_load(member, base_buffer_view(&snapshots->state), &snapshots->incoming, NULL, 0);
    if (is_good) {
        member_snapshot_loaded(member, &snapshots->incoming);
        snapshots->newest = snapshots->incoming;
        snapshots->newest_bytes = snapshots->state.size;
        raft_offer_snapshot(member->raft, &snapshots->newest);
    }
    base_buffer_release(&snapshots->state);
    return is_good;
}

/* --- the storage stage's turn --- */

void member_snapshot_run(struct member *member)
{
    struct member_snapshots *snapshots = &member->snapshots;
    snapshots->is_woken = false;
    member_snapshot_maybe_begin(member);
    if (snapshots->stream) {
        make_slice(member);
    }
    while (snapshots->refused_count > 0) {
        raft_report_snapshot(member->raft, snapshots->refused[--snapshots->refused_count], true);
    }
    send_chunks(member);
}

void member_snapshots_release(struct member *member)
{
    if (member->snapshots.stream) {
        kv_snapshot_end(member->snapshots.stream);
    }
    base_buffer_release(&member->snapshots.state);
}
