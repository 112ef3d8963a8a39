/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/configuration.h"

#include "sim/check/quorums.h"
#include "sim/check/state.h"

#include <inttypes.h>
#include <stdlib.h>

void check_epochs_release(struct check_epochs *epochs)
{
    free(epochs->list);
    *epochs = (struct check_epochs){0};
}

void check_epochs_reset(struct check_epochs *epochs)
{
    epochs->count = 0;
}

void check_configuration_state(struct check_member *member, const struct raft_conf_state *state)
{
    struct check_standing *standing = &member->standing;
    standing->before = standing->state;
    standing->state = *state;
    standing->has_state = true;
    standing->is_told = true;
}

static bool is_same(const struct raft_conf_state *a, const struct raft_conf_state *b)
{
    return check_is_same_set(&a->voters, &b->voters) && check_is_same_set(&a->learners, &b->learners) &&
           check_is_same_set(&a->voters_outgoing, &b->voters_outgoing) &&
           check_is_same_set(&a->learners_next, &b->learners_next);
}

/* The slot of the last epoch at or before `index`, plus one; 0: there is none. */
static uint32_t slot_after(const struct check_epochs *epochs, raft_index index)
{
    uint32_t slot = epochs->count;
    while (slot > 0 && epochs->list[slot - 1].index > index) {
        slot--;
    }
    return slot;
}

raft_index check_configuration_last(const struct check_epochs *epochs, raft_index index)
{
    uint32_t slot = slot_after(epochs, index);
    return slot == 0 ? 0 : epochs->list[slot - 1].index;
}

static void insert(struct check_epochs *epochs, uint32_t slot, const struct check_epoch *epoch)
{
    epochs->list = check_reserve(epochs->list, &epochs->capacity, epochs->count + 1, sizeof epochs->list[0]);
    memmove(&epochs->list[slot + 1], &epochs->list[slot], (epochs->count - slot) * sizeof epochs->list[0]);
    epochs->list[slot] = *epoch;
    epochs->count++;
}

static void differ(struct check *check, uint64_t now, struct check_member *member, raft_index index,
                   const struct check_epoch *known)
{
    const struct raft_conf_state *own = &member->standing.state;
    check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                "configurations differ: m%" PRIu32 " has %" PRIu32 " voters (%" PRIu32
                " outgoing) and %" PRIu32 " learners after entry %" PRIu64 ", but m%" PRIu32
                " has a different set of %" PRIu32 " voters (%" PRIu32 " outgoing) and %" PRIu32
                " learners there, since entry %" PRIu64,
                member->number, own->voters.count, own->voters_outgoing.count, own->learners.count, index,
                known->machine, known->state.voters.count, known->state.voters_outgoing.count,
                known->state.learners.count, known->index);
}

/* Whoever comes in must not have been in, and out, before. */
static void judge_return(struct check *check, uint64_t now, struct check_member *member,
                         const struct raft_conf_state *before, uint32_t slot)
{
    const struct check_epochs *epochs = &member->cluster->epochs;
    const struct check_epoch *new = &epochs->list[slot];
    const struct raft_id_set *const sets[] = {&new->state.voters, &new->state.learners};
    for (uint32_t set = 0; set < 2 && slot > 0; set++) {
        for (uint32_t i = 0; i < sets[set]->count; i++) {
            raft_id id = sets[set]->ids[i];
            if (check_is_configured(before, id) || check_is_configured(&epochs->list[slot - 1].state, id)) {
                continue;
            }
            for (uint32_t earlier = 0; earlier < slot; earlier++) {
                if (check_is_configured(&epochs->list[earlier].state, id)) {
                    check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                                "member id reused: the removed member %" PRIx64
                                " is added again by entry %" PRIu64,
                                id, new->index);
                    return;
                }
            }
        }
    }
}

void check_configuration_applied(struct check *check, uint64_t now, struct check_member *member,
                                 const struct raft_entry *entry, enum base_status status)
{
    struct check_epochs *epochs = &member->cluster->epochs;
    struct check_standing *standing = &member->standing;
    /* A change that is refused leaves all as it was, whatever the one before it did. */
    const struct raft_conf_state before = standing->is_told ? standing->before : standing->state;
    standing->is_told = false;
    if (entry->index > member->identity->applied_change) {
        member->identity->applied_change = entry->index;
    }
    if (standing->has_state && slot_after(epochs, entry->index) == epochs->count &&
        entry->index > member->cluster->inherited) {
        bool is_known = epochs->count > 0 && epochs->list[epochs->count - 1].index == entry->index;
        if (!is_known) {
            check_membership_applied(check, now, member, entry, status, &before, &standing->state);
        }
    }
    /* The founding entries are in force all at once where they are written, and one by
     * one where they are read again. */
    if (!standing->has_state || entry->term <= 1) {
        return;
    }
    check_arm(check, CHECK_CONFIGURATION);
    uint32_t slot = slot_after(epochs, entry->index);
    if (slot > 0 && epochs->list[slot - 1].index == entry->index) {
        if (!is_same(&epochs->list[slot - 1].state, &standing->state)) {
            differ(check, now, member, entry->index, &epochs->list[slot - 1]);
        }
        return;
    }
    if (epochs->count == 0) {
        /* What it follows on counts for all that come after. */
        const struct check_epoch founding = {.machine = member->number, .state = before};
        insert(epochs, 0, &founding);
        slot = 1;
    }
    const struct check_epoch epoch = {.index = entry->index,
                                      .machine = member->number,
                                      .time_ns = now,
                                      .state = standing->state,
                                      .term = entry->term};
    insert(epochs, slot, &epoch);
    bool is_change = before.voters.count > 0 && !is_same(&before, &standing->state);
    if (is_change && !check_quorums_overlap(check->quorums, &before, &standing->state)) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "quorums do not overlap: entry %" PRIu64 " changes a configuration of %" PRIu32
                    " voters into one of %" PRIu32 ", and their quorums can be disjoint",
                    entry->index, before.voters.count, standing->state.voters.count);
    }
    judge_return(check, now, member, &before, slot);
}

void check_configuration_snapshot(struct check *check, uint64_t now, struct check_member *member,
                                  raft_index index)
{
    struct check_epochs *epochs = &member->cluster->epochs;
    uint32_t slot = slot_after(epochs, index);
    if (!member->standing.has_state || slot == 0) {
        return;
    }
    check_arm(check, CHECK_CONFIGURATION);
    if (!is_same(&epochs->list[slot - 1].state, &member->standing.state)) {
        differ(check, now, member, index, &epochs->list[slot - 1]);
    }
}

void check_configuration_append(struct check *check, uint64_t now, struct check_member *member,
                                const struct raft_entry *entry)
{
    struct check_standing *standing = &member->standing;
    if (entry->index <= standing->appended) {
        standing->appended = 0;
    }
    if (entry->type == RAFT_ENTRY_NORMAL) {
        return;
    }
    if (member->role == RAFT_LEADER) {
        check_arm(check, CHECK_CONFIGURATION);
        if (standing->appended > member->applied) {
            check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                        "concurrent membership changes: m%" PRIu32 ", leader of term %" PRIu64
                        ", appended a change at index %" PRIu64 " before applying the one at index %" PRIu64,
                        member->number, member->term, entry->index, standing->appended);
        }
    }
    standing->appended = entry->index;
}

void check_configuration_truncate(struct check_member *member, raft_index index)
{
    if (index <= member->standing.appended) {
        member->standing.appended = 0;
    }
}

void check_configuration_stands(struct check *check, uint64_t now, struct check_member *member)
{
    const struct check_standing *standing = &member->standing;
    check_arm(check, CHECK_CONFIGURATION);
    if (standing->appended > member->applied && standing->appended <= member->commit) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "campaign with a stale configuration: m%" PRIu32
                    " started an election after term %" PRIu64
                    " before applying the committed change at index %" PRIu64,
                    member->number, member->term, standing->appended);
    } else if (standing->restored > member->applied) {
        check_found(check, member->cluster, CHECK_CONFIGURATION, now, member->number,
                    "campaign with a stale configuration: m%" PRIu32
                    " started an election after term %" PRIu64
                    " before installing the snapshot at index %" PRIu64,
                    member->number, member->term, standing->restored);
    }
}

/* Has somebody been up since before `member` was started who has applied `index`? */
static bool is_known(const struct check *check, const struct check_member *member, raft_index index)
{
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        const struct check_member *other = check->members[number];
        if (other && other != member && other->cluster == member->cluster && other->is_up &&
            other->started_ns < member->started_ns && other->applied >= index) {
            return true;
        }
    }
    return false;
}

void check_configuration_joined(struct check *check, uint64_t now, struct check_member *member)
{
    const struct check_epochs *epochs = &member->cluster->epochs;
    raft_id id = member->identity->id;
    check_arm(check, CHECK_REMOVED);
    bool was_in = false;
    for (uint32_t slot = 0; slot < epochs->count; slot++) {
        const struct check_epoch *epoch = &epochs->list[slot];
        bool is_in = check_is_configured(&epoch->state, id);
        if (was_in && !is_in && epoch->time_ns < member->started_ns &&
            is_known(check, member, epoch->index)) {
            check_found(check, member->cluster, CHECK_REMOVED, now, member->number,
                        "removed member rejoined: m%" PRIu32 " joined as member %" PRIx64
                        ", which entry %" PRIu64 " had removed %s before m%" PRIu32 " started",
                        member->number, id, epoch->index,
                        check_seconds(check, member->started_ns - epoch->time_ns), member->number);
            return;
        }
        was_in |= is_in;
    }
}

bool check_configuration_is_out(const struct check *check, const struct check_member *member)
{
    raft_id id = member->identity->id;
    for (uint32_t slot = 0; slot < check->cluster_count; slot++) {
        const struct check_cluster *cluster = check->clusters[slot];
        const struct check_epochs *epochs = &cluster->epochs;
        if (cluster->id != member->cluster->id) {
            continue;
        }
        /* A cluster that was forced begins without the others, and says so to them. */
        if ((epochs->count > 0 && !check_is_configured(&epochs->list[epochs->count - 1].state, id)) ||
            (cluster->parent && cluster != member->cluster)) {
            return true;
        }
    }
    return false;
}
