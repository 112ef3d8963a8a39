/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/effects/effect_apply.h"

#include "sim/world/guest/label.h"
#include "sim/world/guest/membership.h"
#include "sim/world/guest/state_report.h"

#include <inttypes.h>

/* --- messages and exits --- */

static void do_send(struct guest *guest, const struct guest_effect *effect)
{
    uint64_t peer = UINT64_C(1) << (effect->to % 64);
    bool is_reached = (guest->unreachable & peer) == 0;
    if (is_reached) {
        struct member_status status;
        member_get_status(guest->member, &status);
        const struct wire_message message = {
            .kind = WIRE_RAFT,
            .cluster_id = status.cluster_id,
            .from = guest->id,
            .to = effect->to,
            .raft = {.type = guest_label_type(effect->label),
                     .from = guest->id,
                     .to = effect->to,
                     .term = effect->term,
                     .index = effect->index,
                     .reject_hint = guest_label_is_known(effect->label) ? 0 : GUEST_UNKNOWN_LABEL_HINT,
                     .context = {.data = effect->message.data, .size = effect->message.size}},
        };
        guest_membership_connect(guest, effect->to);
        guest->machine.send(guest->machine.context, effect->to, &message);
    }
    guest->unreachable &= ~peer; /* The next send reconnects. */
    if (effect->waiter.done) {
        guest_ready_add(guest, &effect->waiter, is_reached ? FL_OK : FL_UNREACHABLE);
    }
}

static void do_stop(struct guest *guest, const struct guest_effect *effect)
{
    const char *reason = effect->message.data;
    if (!guest->is_leaving && !guest->has_io_error) {
        guest->report.gave_up(guest->report.context, reason);
    }
    guest_stop(guest, guest->is_leaving ? "stopped" : reason);
}

/* --- the store --- */

/* A write without a `done` blocks the member until it is durable. */
static void *waiter_for(struct guest *guest, const struct guest_effect *effect)
{
    if (!effect->waiter.done) {
        guest->is_standing = true;
        return NULL;
    }
    struct guest_waiter *waiter = base_alloc(guest->allocator, sizeof *waiter);
    *waiter = effect->waiter;
    return waiter;
}

static void do_append(struct guest *guest, const struct guest_effect *effect)
{
    const struct fl_entry *entries = effect->message.data;
    size_t count = effect->message.size / sizeof *entries;
    for (size_t i = 0; i < count && guest->is_raft; i++) {
        const struct raft_entry entry = {.index = entries[i].index,
                                         .term = entries[i].term,
                                         .data = entries[i].bytes.data,
                                         .size = (uint32_t)entries[i].bytes.size};
        guest->observer.raft.append(guest->observer.raft.context, &entry);
    }
    guest_store_append(guest->store, entries, count, waiter_for(guest, effect));
}

static void do_truncate(struct guest *guest, const struct guest_effect *effect)
{
    if (guest->is_raft && effect->to <= guest_kept_last(guest_store_kept(guest->store))) {
        guest->observer.raft.truncate(guest->observer.raft.context, effect->to);
    }
    guest_store_truncate(guest->store, effect->to, waiter_for(guest, effect));
}

static void do_save(struct guest *guest, const struct guest_effect *effect)
{
    const struct fl_snapshot *snapshot = &effect->snapshot;
    if (!guest->is_raft) {
        guest_store_save(guest->store, snapshot, effect->to, waiter_for(guest, effect));
        return;
    }
    if (effect->to != UINT64_MAX && snapshot->index > guest_store_durable(guest->store)) {
        guest_breach(guest,
                     "`save` was given a snapshot up to entry %" PRIu64
                     ", but entries are durable up to %" PRIu64 " only",
                     snapshot->index, guest_store_durable(guest->store));
        return;
    }
    if (effect->to == UINT64_MAX) {
        const struct raft_snapshot installed = {.index = snapshot->index, .term = snapshot->term};
        guest->observer.raft.restore(guest->observer.raft.context, &installed);
        guest->unrestored = snapshot->index > guest->applied ? snapshot->index : 0;
    } else {
        guest_told_own(guest, snapshot->index); /* Before compaction drops them. */
    }
    guest_store_save(guest->store, snapshot, effect->to, waiter_for(guest, effect));
}

/* --- the state machine --- */

/* Reports a contract violation and returns true if the entry may not be applied now. */
static bool is_out_of_order(struct guest *guest, uint64_t index)
{
    const struct guest_kept *kept = guest_store_kept(guest->store);
    const struct fl_entry *next = guest->is_raft ? guest_kept_entry(kept, guest->applied + 1) : NULL;
    if (index <= guest->applied) {
        guest_breach(guest, "`apply` was given entry %" PRIu64 ", but entry %" PRIu64 " was already applied",
                     index, guest->applied);
    } else if (guest->unrestored != 0) {
        guest_breach(guest,
                     "`apply` was given entry %" PRIu64 ", but the snapshot up to entry %" PRIu64
                     " was not restored first: each incarnation starts with an empty state machine",
                     index, guest->unrestored);
    } else if (next && next->kind == 0 && next->index < index) {
        guest_breach(guest,
                     "`apply` was given entry %" PRIu64 ", but entry %" PRIu64 ", a command, was not applied",
                     index, next->index);
    } else {
        return false;
    }
    return true;
}

/* A leader must stop serving leases before it applies anything from a later epoch (neutral_log.h). */
static void enter_epoch(struct guest *guest, uint64_t epoch)
{
    if (!guest->is_raft && epoch != guest->neutral.applied_epoch) {
        guest->neutral.applied_epoch = epoch;
        guest_told_tell(guest, &guest->told);
    }
}

static void do_apply(struct guest *guest, const struct guest_effect *effect)
{
    const struct fl_entry *entry = &effect->entry;
    struct wire_proposal proposal;
    base_arena_reset(&guest->arena);
    const struct base_bytes payload = {.data = entry->bytes.data, .size = entry->bytes.size};
    bool is_valid = wire_proposal_decode(payload, &guest->arena, &proposal) == BASE_OK;
    if (is_valid && proposal.proposer == guest->id) {
        guest_asks_applied(&guest->asks, proposal.id);
    }
    guest_told_own(guest, entry->index - 1);
    if (!is_valid) {
        guest_breach(guest, "`apply` was given entry %" PRIu64 " with a command that was never proposed",
                     entry->index);
    } else if (!is_out_of_order(guest, entry->index)) {
        const struct raft_entry own = {.index = entry->index,
                                       .term = entry->term,
                                       .data = entry->bytes.data,
                                       .size = (uint32_t)entry->bytes.size};
        guest_membership_applied(guest, &proposal.request);
        enter_epoch(guest, entry->term);
        guest->applied = entry->index;
        member_engine_apply(guest->member, guest->now_ns, &own, false);
    }
}

static void do_restore(struct guest *guest, const struct guest_effect *effect)
{
    const struct raft_snapshot snapshot = {.index = effect->snapshot.index, .term = effect->snapshot.term};
    const struct base_bytes state = {.data = effect->snapshot.state.data,
                                     .size = effect->snapshot.state.size};
    enter_epoch(guest, snapshot.term);
    if (!member_engine_load(guest->member, guest->now_ns, &snapshot, state)) {
        guest_breach(guest, "`restore` was given a state that `take` never returned");
        return;
    }
    guest->applied = snapshot.index;
    guest->unrestored = 0;
}

/* --- answers --- */

/* For a core that reports no leader: tries the voters in turn, with backoff after each round. Returns 0
 * to give up. */
static uint64_t next_voter(const struct guest *guest, const struct guest_ask *ask, uint64_t *pause_ns)
{
    enum { ROUNDS = 50, PAUSES = 10 };
    const struct raft_id_set *voters = &member_configuration(guest->member)->voters;
    uint32_t place = 0;
    while (place < voters->count && voters->ids[place] <= guest->id) {
        place++;
    }
    if (voters->count < 2 || ask->refusals >= ROUNDS * voters->count) {
        return 0;
    }
    uint64_t election_ns = guest->config.election_ticks * guest->config.tick_ns;
    *pause_ns = (ask->refusals + 1) % voters->count == 0 ? election_ns / PAUSES : 0;
    return voters->ids[place % voters->count];
}

/* Forwards a refused proposal to the leader. */
static void forward(struct guest *guest, const struct guest_ask *ask)
{
    uint64_t leader = guest->told.leader;
    uint64_t pause_ns = 0;
    if (leader == UINT64_MAX) {
        leader = next_voter(guest, ask, &pause_ns);
    }
    if (leader == 0 || leader == guest->id) {
        if (!ask->is_forwarded) {
            member_engine_refused(guest->member, guest->now_ns, ask->number, false);
        }
        return;
    }
    struct member_status status;
    member_get_status(guest->member, &status);
    const struct raft_entry entry = {.data = ask->payload.data, .size = (uint32_t)ask->payload.size};
    const struct wire_message message = {
        .kind = WIRE_RAFT,
        .cluster_id = status.cluster_id,
        .from = guest->id,
        .to = leader,
        .raft = {.type = RAFT_MSG_PROP,
                 .from = guest->id,
                 .to = leader,
                 .index = ask->refusals + 1,
                 .commit = pause_ns,
                 .entry_count = 1,
                 .entries = &entry},
    };
    guest->machine.send(guest->machine.context, leader, &message);
}

static void answer_proposal(struct guest *guest, const struct guest_ask *ask, enum fl_status status)
{
    if (ask->is_forwarded && !(status == FL_REFUSED && guest->told.leader == UINT64_MAX)) {
        return; /* The originating member responds when it applies the entry. */
    }
    if (status == FL_OK && !ask->is_applied) {
        guest_breach(guest, "`answer` reported success for proposal %" PRIu64 " before it was applied",
                     ask->request);
    } else if (status == FL_REFUSED && !ask->is_applied) {
        forward(guest, ask);
    } else if (status != FL_OK) {
        member_engine_refused(guest->member, guest->now_ns, ask->number, true);
    }
}

static void do_answer(struct guest *guest, const struct guest_effect *effect)
{
    struct guest_ask *ask = guest_asks_find(&guest->asks, effect->to);
    if (!ask) {
        guest_breach(guest, "`answer` was given request %" PRIu64 ", which is unknown or already answered",
                     effect->to);
        return;
    }
    bool is_done = effect->status == FL_OK;
    switch (ask->kind) {
    case GUEST_ASK_PROPOSE:
        answer_proposal(guest, ask, effect->status);
        break;
    case GUEST_ASK_READ:
        if (is_done) {
            member_engine_read(guest->member, guest->now_ns, ask->number, guest->applied);
        } else {
            member_engine_read_refused(guest->member, guest->now_ns, ask->number);
        }
        break;
    case GUEST_ASK_CHANGE:
        guest_membership_answered(guest, *ask, effect->status);
        break;
    case GUEST_ASK_TRANSFER:
        break; /* The server watches for the new leader instead. */
    }
    ask = guest_asks_find(&guest->asks, effect->to); /* New requests may have moved the ring. */
    if (ask) {
        guest_asks_end(&guest->asks, ask);
    }
}

void guest_deed(struct guest *guest)
{
    struct guest_effect effect = guest_effects_take(&guest->effects);
    guest->step_first = 0;
    switch (effect.kind) {
    case GUEST_SEND:
        do_send(guest, &effect);
        break;
    case GUEST_AFTER:
        guest_timer_add(guest, guest->now_ns + effect.delay_ns, &effect.waiter);
        break;
    case GUEST_VOTE:
        guest_store_vote(guest->store, effect.term, effect.vote, effect.index, waiter_for(guest, &effect));
        break;
    case GUEST_APPEND:
        do_append(guest, &effect);
        break;
    case GUEST_TRUNCATE:
        do_truncate(guest, &effect);
        break;
    case GUEST_SAVE:
        do_save(guest, &effect);
        break;
    case GUEST_APPLY:
        do_apply(guest, &effect);
        break;
    case GUEST_RESTORE:
        do_restore(guest, &effect);
        break;
    case GUEST_ANSWER:
        do_answer(guest, &effect);
        break;
    case GUEST_LOG:
        guest->report.log(guest->report.context, effect.message.data);
        break;
    case GUEST_STOP:
        do_stop(guest, &effect);
        break;
    case GUEST_EARLY_STATE:
    case GUEST_STATE:
        guest_state_report(guest, &effect);
        break;
    }
    guest_effect_drop(&guest->effects, &effect);
}
