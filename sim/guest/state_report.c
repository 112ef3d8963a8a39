/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/guest/state_report.h"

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

/* What others see; and what a leader never does, so that whoever does it has stepped down before. */
static bool is_visible(const struct guest_effect *effect)
{
    return effect->kind == GUEST_SEND || effect->kind == GUEST_APPLY || effect->kind == GUEST_ANSWER ||
           effect->kind == GUEST_TRUNCATE;
}

/* How far the log is, at this place, what it will be after the step: entries that the step is yet
 * to replace or to add are not committed before. */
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

/* What others can know of at `place`, before the rest of the step is done. */
static void tell_early(struct guest *guest, uint32_t place, const struct fl_state *state)
{
    struct guest_effect told = {.kind = GUEST_STATE, .state = *state};
    uint64_t until = settled_until(&guest->effects, place);
    if (state->commit != UNKNOWN && state->commit > until) {
        told.state.commit = until;
        if (guest->told.commit != UNKNOWN && guest->told.commit > until) {
            told.state.commit = guest->told.commit; /* It is taken back only where the core says so. */
        }
    }
    guest_effects_insert(&guest->effects, place, &told);
}

/* Not one that only keeps how far the log is committed. */
static bool is_new_vote(const struct guest *guest, const struct guest_effect *effect)
{
    return effect->kind == GUEST_VOTE &&
           (effect->term != guest->told.term || effect->vote != guest->told.vote);
}

/* A vote that is written first is one that others hear of later. */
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
        place = is_visible(effect) ? i - 1 : place;
    }
    if (place < effects->count) {
        tell_early(guest, place, state);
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

/* Whom the member asks for what only a leader can do: where the core does not know, the core. */
static uint64_t leader_of(const struct guest *guest, const struct fl_state *state)
{
    return state->role == FL_LEADER || state->leader == UNKNOWN ? guest->id : state->leader;
}

static void tell_role(struct guest *guest, const struct fl_state *state)
{
    const struct fl_state *told = &guest->told;
    const struct raft_observer *judges = &guest->observer.raft;
    uint64_t leader = leader_of(guest, state);
    if (state->term != UNKNOWN && state->vote != UNKNOWN && state->vote != 0 &&
        (state->vote != told->vote || state->term != told->term)) {
        judges->vote(judges->context, state->term, state->vote);
    }
    if (!guest->has_told || state->role != told->role || state->term != told->term ||
        state->leader != told->leader) {
        guest->has_told = true;
        if (state->term != UNKNOWN) {
            judges->role(judges->context, role_of(state->role), state->term, leader);
        }
        member_engine_role(guest->member, guest->now_ns, role_of(state->role),
                           state->term == UNKNOWN ? 0 : state->term, leader);
    }
}

void guest_told_own(struct guest *guest, uint64_t index)
{
    const struct guest_kept *kept = guest_store_kept(guest->store);
    while (guest->applied < index) {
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

void guest_told_tell(struct guest *guest, const struct fl_state *state)
{
    const struct raft_observer *judges = &guest->observer.raft;
    uint64_t last = guest_kept_last(guest_store_kept(guest->store));
    struct fl_state now = *state;
    if (now.commit != UNKNOWN && last != 0 && now.commit > last) {
        now.commit = guest->told.commit; /* Its entries come behind in this step: it is told with them. */
    }
    tell_role(guest, &now);
    if (now.commit != UNKNOWN && now.commit != guest->told.commit &&
        (now.commit != 0 || guest->told.commit != UNKNOWN)) {
        judges->commit(judges->context, now.commit);
    }
    guest->told = now;
    if (now.commit != UNKNOWN) {
        guest_told_own(guest, now.commit);
    }
    if (now.role == FL_REMOVED) {
        guest_stop(guest, "removed");
    }
}
