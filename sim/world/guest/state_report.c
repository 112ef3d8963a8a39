/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/state_report.h"

#include "core/raft/id_set.h"
#include "sim/world/guest/membership.h"
#include "sim/world/guest/neutral_log.h"

#include <inttypes.h>

#define UNKNOWN UINT64_MAX

struct fl_state guest_told_nothing(void)
{
    return (struct fl_state){.role = FL_FOLLOWER,
                             .term = UNKNOWN,
                             .vote = UNKNOWN,
                             .leader = UNKNOWN,
                             .last = UNKNOWN,
                             .stored = UNKNOWN,
                             .commit = UNKNOWN,
                             .applied = UNKNOWN};
}

/* The last index that is durable once the step reaches `place`, since a blocking append completes before that. */
static uint64_t durable_at(const struct guest *guest, uint32_t place)
{
    uint64_t durable = guest_store_durable(guest->store);
    for (uint32_t i = guest->step_first; i < place; i++) {
        const struct guest_effect *effect = guest_effects_at(&guest->effects, i);
        if (effect->kind == GUEST_APPEND && !effect->waiter.done && effect->message.size > 0) {
            const struct fl_entry *entries = effect->message.data;
            durable = entries[effect->message.size / sizeof *entries - 1].index;
        }
    }
    return durable;
}

/* A member's own snapshot applies the entries without a command that it covers, so their commit must be seen first.
 * One that covers entries which are not durable is left to the check of the contract. */
static bool is_applying_snapshot(const struct guest *guest, uint32_t place)
{
    const struct guest_effect *effect = guest_effects_at(&guest->effects, place);
    return effect->kind == GUEST_SAVE && effect->to != UINT64_MAX &&
           effect->snapshot.index <= durable_at(guest, place);
}

/* Truncation counts too: a leader never truncates, so it must be seen to step down first. */
static bool is_visible(const struct guest *guest, uint32_t place)
{
    const struct guest_effect *effect = guest_effects_at(&guest->effects, place);
    return effect->kind == GUEST_SEND || effect->kind == GUEST_APPLY || effect->kind == GUEST_ANSWER ||
           effect->kind == GUEST_TRUNCATE || is_applying_snapshot(guest, place);
}

/* The last log index that the effects from `place` on leave unchanged. */
static uint64_t settled_until(const struct guest_effects *effects, uint32_t place)
{
    uint64_t until = UNKNOWN;
    for (; place < effects->count; place++) {
        const struct guest_effect *effect = guest_effects_at(effects, place);
        const struct fl_entry *entries = effect->message.data;
        uint64_t from = UNKNOWN;
        if (effect->kind == GUEST_TRUNCATE) {
            from = effect->to;
        } else if (effect->kind == GUEST_SAVE && effect->to == UINT64_MAX) {
            from = 1; /* A leader's snapshot takes the whole log's place. */
        } else if (effect->kind == GUEST_APPEND && effect->message.size > 0) {
            from = entries[0].index;
        }
        until = from != UNKNOWN && from - 1 < until ? from - 1 : until;
    }
    return until;
}

/* Queues a report at `place`. Entries that the step has yet to write do not count as committed. */
static void queue_early_report(struct guest *guest, uint32_t place, const struct fl_state *state)
{
    struct guest_effect told = {.kind = GUEST_EARLY_STATE, .state = *state};
    uint64_t until = settled_until(&guest->effects, place);
    if (state->commit != UNKNOWN && state->commit > until) {
        told.state.commit = until;
        if (guest->told.commit != UNKNOWN && guest->told.commit > until) {
            told.state.commit = guest->told.commit; /* The cap must not lower it. */
        }
    }
    guest_effects_insert(&guest->effects, place, &told);
}

/* False for a write that changes only the commit index. */
static bool is_new_vote(const struct guest *guest, const struct guest_effect *effect)
{
    return effect->kind == GUEST_VOTE &&
           (effect->term != guest->told.term || effect->vote != guest->told.vote);
}

/* The report follows the last write of a vote, because a crash before that write undoes the vote. */
void guest_told_put(struct guest *guest, const struct fl_state *state)
{
    struct guest_effects *effects = &guest->effects;
    const struct guest_effect told = {.kind = GUEST_STATE, .state = *state};
    uint32_t place = effects->count;
    for (uint32_t i = effects->count; i > guest->step_first; i--) {
        const struct guest_effect *effect = guest_effects_at(effects, i - 1);
        if (is_new_vote(guest, effect)) {
            break;
        }
        place = is_visible(guest, i - 1) ? i - 1 : place;
    }
    if (place < effects->count) {
        queue_early_report(guest, place, state);
    }
    guest_effects_push(effects, &told);
}

static enum raft_role role_of(enum fl_role role)
{
    switch (role) {
    case FL_LEADER:
        return RAFT_LEADER;
    case FL_CANDIDATE:
        return RAFT_CANDIDATE;
    case FL_FOLLOWER:
    case FL_LEARNER:
    case FL_REMOVED:
        break;
    }
    return RAFT_FOLLOWER;
}

/* If the core reports no leader, the server submits every request locally. */
static uint64_t leader_of(const struct guest *guest, const struct fl_state *state)
{
    return state->role == FL_LEADER || state->leader == UNKNOWN ? guest->id : state->leader;
}

static void report_role(struct guest *guest, const struct fl_state *state)
{
    const struct fl_state *told = &guest->told;
    const struct raft_observer *observer = &guest->observer.raft;
    uint64_t leader = leader_of(guest, state);
    bool had_voted = state->term == told->term && told->vote != UNKNOWN;
    if (state->term != UNKNOWN && state->vote != UNKNOWN && (state->vote != 0 || had_voted) &&
        (state->vote != told->vote || state->term != told->term)) {
        observer->vote(observer->context, state->term, state->vote);
    }
    if (!guest->has_told || state->role != told->role || state->term != told->term ||
        state->leader != told->leader) {
        guest->has_told = true;
        if (state->term != UNKNOWN) {
            observer->role(observer->context, role_of(state->role), state->term, leader);
        }
        member_engine_role(guest->member, guest->now_ns, role_of(state->role),
                           state->term == UNKNOWN ? 0 : state->term, leader);
    }
}

void guest_told_own(struct guest *guest, uint64_t index)
{
    const struct guest_kept *kept = guest_store_kept(guest->store);
    while (guest->is_raft && guest->applied < index) {
        const struct fl_entry *entry = guest_kept_entry(kept, guest->applied + 1);
        if (!entry || entry->kind == 0) {
            return;
        }
        const struct raft_entry own = {.index = entry->index,
                                       .term = entry->term,
                                       .data = entry->bytes.data,
                                       .size = (uint32_t)entry->bytes.size};
        guest->applied++;
        member_engine_apply(guest->member, guest->now_ns, &own, true);
    }
}

static bool read_voters(struct guest *guest, const uint64_t *ids, size_t count, struct raft_id_set *out)
{
    if (count > FL_MEMBERS_MAX) {
        guest_breach(guest, "`configuration` reported %zu voters, expected at most %d", count,
                     FL_MEMBERS_MAX);
        return false;
    }
    for (size_t i = 0; i < count; i++) {
        bool is_known = guest_is_known(guest->core, ids[i]);
        if (!is_known || raft_id_set_has(out, ids[i])) {
            guest_breach(guest, "`configuration` reported voter %" PRIu64 "%s", ids[i],
                         is_known ? " twice" : ", which is not a member");
            return false;
        }
        (void)raft_id_set_add(out, ids[i]);
    }
    return true;
}

static void report_configuration(struct guest *guest)
{
    const struct fl_configuration *reported = &guest->configuration;
    struct raft_conf_state state = {0};
    if (!guest->is_configuration_new) {
        return;
    }
    guest->is_configuration_new = false;
    if (reported->voter_count > 0 &&
        read_voters(guest, reported->voters, reported->voter_count, &state.voters) &&
        read_voters(guest, reported->outgoing, reported->outgoing_count, &state.voters_outgoing)) {
        guest->observer.raft.configuration(guest->observer.raft.context, &state);
        guest->is_reconfiguring = true;
    }
}

static void report_commit(struct guest *guest, uint64_t commit)
{
    if (commit != UNKNOWN && commit != guest->told.commit && (commit != 0 || guest->told.commit != UNKNOWN)) {
        guest->observer.raft.commit(guest->observer.raft.context, commit);
    }
    guest->told.commit = commit;
}

/* One step can change several things. They are reported in the order in which Raft allows them. */
void guest_told_tell(struct guest *guest, const struct fl_state *state)
{
    uint64_t last = guest_kept_last(guest_store_kept(guest->store));
    struct fl_state now = guest->is_raft ? *state : guest_neutral_state(guest, state);
    if (now.commit != UNKNOWN && last != 0 && now.commit > last) {
        now.commit = guest->told.commit; /* Wait until the entries are appended. */
    }
    if (guest->told.role != FL_CANDIDATE) { /* A candidate wins under its old configuration. */
        report_configuration(guest);
    }
    if (guest->told.role == FL_LEADER && now.term == guest->told.term) {
        report_commit(guest, now.commit); /* It may commit its own removal and then step down. */
    }
    report_role(guest, &now);
    report_configuration(guest);
    report_commit(guest, now.commit);
    guest->told = now;
    if (now.commit != UNKNOWN) {
        guest_told_own(guest, now.commit);
    }
}

void guest_state_report(struct guest *guest, const struct guest_effect *effect)
{
    guest_told_tell(guest, &effect->state);
    if (effect->kind == GUEST_EARLY_STATE) {
        return;
    }
    if (guest->is_reconfiguring && guest->report.reconfigured) {
        guest->report.reconfigured(guest->report.context, guest->configuration.index);
    }
    guest->is_reconfiguring = false;
    if (guest->told.role == FL_LEADER) {
        guest_membership_retry(guest);
    } else if (guest->told.role == FL_REMOVED) {
        guest_stop(guest, "removed");
    }
}
