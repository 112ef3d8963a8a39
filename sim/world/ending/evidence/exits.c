/* A wait keeps what it has met, so that a later restart or replacement of the member does not hide it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/evidence/exits.h"

#include "core/raft/id_set.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/evidence.h"
#include "sim/check/limits.h"
#include "sim/check/signature.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/ending/evidence/state.h"

#include <stdio.h>
#include <string.h>

static struct served_member *record_of(const struct sim_machine *member)
{
    return &member->world->served->members[member->number];
}

void sim_exits_explained_by_disk(const struct sim_machine *member)
{
    record_of(member)->is_exit_from_disk = true;
}

/* An earlier error may have left the files incomplete. But if they were also corrupted, only a new error explains it. */
static bool follows_disk_error(const struct sim_machine *member)
{
    const struct sim_disk_damage *damage = sim_disk_damage(member->disk);
    bool is_new = damage->error_ns >= record_of(member)->started_ns;
    bool has_error =
        damage->error_count + damage->failed_sync_count > 0 && (is_new || !damage->has_corruption);
    return record_of(member)->is_exit_from_disk || (member->end == MEMBER_END_DISK && has_error);
}

static const char *cause_of(const struct sim_machine *member)
{
    if (follows_disk_error(member)) {
        return "its disk returned an error";
    }
    if (member->end == MEMBER_END_OPTIONS || member->end == MEMBER_END_BOOTSTRAP ||
        member->end == MEMBER_END_RESTORE) {
        return "it refused to start as configured";
    }
    if (!(check_plan_of(member->world->check).running & CHECK_BIT(SURVIVAL)) ||
        member->end == MEMBER_END_OTHER) {
        return "it ended by itself";
    }
    return "a member's data was damaged, lost or restored"; /* `survival` accepts no other cause. */
}

void sim_exits_list(const struct sim_machine *member)
{
    struct check *check = member->world->check;
    if (member->end == MEMBER_END_STOPPED || member->end == MEMBER_END_REMOVED || check_first(check)) {
        return;
    }

    char signature[CHECK_SIGNATURE_MAX];
    check_signature(CHECK_SURVIVAL, member->exit, signature);
    check_limit_on(check, member->name, CHECK_LIMIT_EXIT, CHECK_BIT(SURVIVAL), "%s: %s", cause_of(member),
                   strchr(signature, ' ') + 1);
}

/* A member that is down learns nothing of its removal, so the others' configuration decides. */
bool sim_member_has_left(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    if (!sim_member_is_current(world, member->number) ||
        check_generations_has_left(world->check, member->number)) {
        return true;
    }

    const struct raft_conf_state *configuration = sim_configuration_of_cluster(world);
    raft_id id = member->as_member.member_id;
    return configuration && id != RAFT_NONE && !raft_id_set_has(&configuration->voters, id) &&
           !raft_id_set_has(&configuration->learners, id);
}

uint64_t sim_exits_members(const struct sim_world *world)
{
    uint64_t members = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        if (member->is_alive) {
            continue;
        }

        struct ending_fate fate = served_observe_fate(member);
        if (ending_has_ended_itself(&fate) && !sim_member_has_left(member)) {
            members |= ending_bit(number);
        }
    }
    return members;
}

/* Whether the member is still down from the exit that a wait has met. */
static bool is_still_down(const struct sim_machine *member, const struct served_exit *met)
{
    return met->is_met && met->life == member->life && !member->is_alive;
}

void sim_exits_awaited(struct sim_world *world, uint64_t members, bool is_asserted)
{
    members &= sim_exits_members(world); /* The script may have restarted one since it looked. */
    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct served_exit *met = &world->served->exits[number];
        if (members & ending_bit(number)) {
            world->served->members[number].is_exit_awaited = true;
            met->facts.is_awaited |= is_asserted && is_still_down(world->machines[number], met);
        }
    }
}

static enum ending_refusal rule_on(const struct sim_world *world, uint32_t number)
{
    const struct served_exit *met = &world->served->exits[number];
    if (!met->is_met) {
        return ENDING_NO_OBJECTION;
    }

    struct ending_exit facts = met->facts;
    facts.has_supervisor_restarted = world->target->deployment && world->machines[number]->life != met->life;
    facts.has_left = sim_member_has_left(world->machines[number]);
    return ending_rule_on_exit(facts, served_observe_scenario(world));
}

void sim_exits_meet_wait(struct sim_world *world)
{
    uint64_t members = sim_exits_members(world);
    for (uint32_t number = 1; members != 0 && number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        struct served_exit *met = &world->served->exits[number];
        if (!(members & ending_bit(number)) || rule_on(world, number) == ENDING_REFUSAL_UNEXPLAINED) {
            continue;
        }

        *met =
            (struct served_exit){.is_met = true,
                                 .life = member->life,
                                 .facts = {.has_own_peers = member->as_member.boot.has_peers,
                                           .is_awaited = record_of(member)->is_exit_awaited,
                                           .follows_disk_error = follows_disk_error(member),
                                           .follows_damage = sim_disk_damage(member->disk)->has_corruption}};
        (void)snprintf(met->words, sizeof met->words, "%s", member->exit);
    }
}

void served_check_exit(struct sim_world *world, uint32_t number)
{
    enum ending_refusal ruling = rule_on(world, number);
    if (ruling == ENDING_REFUSAL_INTENDED) {
        check_fact_waived(world->check, CHECK_FACT_PROCESSES,
                          "a member ended by itself, which the scenario intends");
    } else if (ruling == ENDING_REFUSAL_UNEXPLAINED) {
        check_evidence_count(world->check, CHECK_EVIDENCE_GAVE_UP_EXIT, "", 1);
        check_fact_missing(
            world->check, CHECK_FACT_PROCESSES,
            "a wait for all members left out %s, which had ended by itself (%s). If that is intended, await "
            "the exit, or declare intends = { \"refused_start\" }",
            world->machines[number]->name, world->served->exits[number].words);
    }
}
