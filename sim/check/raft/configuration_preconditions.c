/* What the proofs assume of the configuration with which a member restarts and campaigns. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/preconditions.h"

#include "sim/check/observe/filter.h"
#include "sim/check/quorums.h"

#include <assert.h>
#include <inttypes.h>

static bool has_same_voters(const struct raft_conf_state *a, const struct raft_conf_state *b)
{
    return check_is_same_set(&a->voters, &b->voters) &&
           check_is_same_set(&a->voters_outgoing, &b->voters_outgoing);
}

static bool holds(const struct check_member *member, const struct check_epoch *epoch)
{
    assert(epoch);
    struct check_tip entry = {epoch->index, epoch->term};
    return member->is_log_known && epoch->term != 0 &&
           check_lineage_holds(&member->cluster->lineage, member->log, entry) == CHECK_HOLDS_YES;
}

/* --- restarts of the built-in core --- */

static void require_applied_change(struct check *check, uint64_t now, struct check_member *member)
{
    raft_index applied = member->identity->applied_change;
    if (applied <= member->commit) {
        return;
    }

    member->identity->applied_change = 0;
    if (check_loss_is_unsound(check, member->identity) || check->options.is_lossy) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(CONFIGURATION),
                    "a restart undid a change of membership on a disk that may lose synced data");
        return;
    }
    check_precondition_report(check, now, member, CHECK_CONFIGURATION, "change undone by a restart",
                              "had applied the change in entry %" PRIu64
                              ", but restarted with the commit index %" PRIu64,
                              applied, member->commit);
}

static void require_one_pending_change(struct check *check, uint64_t now, const struct check_member *member)
{
    const struct check_epochs *epochs = &member->cluster->epochs;
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < epochs->count; slot++) {
        const struct check_epoch *epoch = &epochs->list[slot];
        bool is_from_leader = epoch->index > member->cluster->inherited;
        count += is_from_leader && epoch->index > member->commit && holds(member, epoch);
    }

    if (count > 1) {
        check_precondition_report(check, now, member, CHECK_CONFIGURATION, "restart two changes behind",
                                  "restarted with the commit index %" PRIu64 ", but its log has %" PRIu32
                                  " later changes of membership",
                                  member->commit, count);
    }
}

void check_preconditions_restart(struct check *check, uint64_t now, struct check_member *member)
{
    if (sees(check, CHECK_SEES_MESSAGES)) {
        require_applied_change(check, now, member);
        require_one_pending_change(check, now, member);
    }
}

/* --- campaigns --- */

/* An external core's entries are opaque. But a log that has the last entry of the first leader to commit with a configuration
 * also has the entry that set it. */
void check_preconditions_configuration(struct check_member *member)
{
    struct check_epochs *led = &member->cluster->led_epochs;
    bool is_current_leader =
        member->role == RAFT_LEADER && member->commit == member->cluster->committed.index;
    if (!is_current_leader || !member->is_log_known || !member->standing.has_state) {
        return;
    }
    if (led->count > 0 && has_same_voters(&led->list[led->count - 1].state, &member->standing.state)) {
        return;
    }

    led->list = check_reserve(led->list, &led->capacity, led->count + 1, sizeof led->list[0]);
    led->list[led->count++] = (struct check_epoch){.index = member->log.index,
                                                   .term = member->log.term,
                                                   .machine = member->number,
                                                   .state = member->standing.state};
}

/* Returns the newest configuration in the candidate's log, if the candidate uses one that preceded it. */
static const struct check_epoch *find_newer(const struct check_member *candidate)
{
    const struct check_epochs *led = &candidate->cluster->led_epochs;
    const struct check_epoch *newest = NULL;
    for (uint32_t slot = led->count; slot-- > 0;) {
        if (has_same_voters(&led->list[slot].state, &candidate->standing.state)) {
            return newest;
        }
        if (!newest && holds(candidate, &led->list[slot])) {
            newest = &led->list[slot];
        }
    }
    return NULL;
}

static bool has_founders(const struct check_member *member)
{
    const struct check_electorate *founders = &member->cluster->founders;
    const struct raft_id_set *voters = &member->standing.state.voters;
    bool has_all = founders->count == voters->count;
    for (uint32_t slot = 0; slot < founders->count; slot++) {
        has_all &= check_is_listed(voters, founders->voters[slot]->id);
    }
    return has_all;
}

void check_preconditions_campaign(struct check *check, uint64_t now, struct check_member *member)
{
    assert(member->role == RAFT_CANDIDATE || member->role == RAFT_PRE_CANDIDATE);
    const struct raft_conf_state *own = &member->standing.state;
    if (!member->standing.has_state || member->cluster->is_changing) {
        return;
    }

    const struct check_epoch *newer = find_newer(member);
    if (newer && !check_quorums_overlap(check->quorums, own, &newer->state)) {
        check_precondition_report(check, now, member, CHECK_CONFIGURATION, "campaign two changes behind",
                                  "campaigned among %" PRIu32
                                  " voters, but its log has a later configuration of %" PRIu32
                                  ", and their quorums can be disjoint",
                                  own->voters.count, newer->state.voters.count);
    }

    /* configuration.c compares every configuration after the first. */
    bool is_first = check_configuration_last(&member->cluster->epochs, member->applied) == 0;
    if (sees(check, CHECK_SEES_MESSAGES) && is_first && !has_founders(member)) {
        check_precondition_report(check, now, member, CHECK_CONFIGURATION,
                                  "campaign without the initial members",
                                  "campaigned among %" PRIu32 " voters, but the cluster began with %" PRIu32,
                                  own->voters.count, member->cluster->founders.count);
    }
}
