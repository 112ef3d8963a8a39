/* Observes the members that are down or still starting, and reports what rules/fate.h decides. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/evidence/state.h"

struct ending_fate served_observe_fate(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    return (struct ending_fate){.has_started = member->has_started,
                                .is_alive = member->is_alive,
                                .is_wiped = member->is_wiped,
                                .was_killed = member->killed_by != SIM_DOOM_NONE,
                                .has_own_peers = member->as_member.boot.has_peers,
                                .end = member->end,
                                .is_removed = served_removal_of(member) == SIM_REMOVED ||
                                              member->as_member.is_left_behind,
                                .runs_servers = sim_world_can(world, SIM_CAN_PROCESSES),
                                .has_driver = world->target->hooks != NULL,
                                .survives_crashes = sim_world_can(world, SIM_CAN_CRASH)};
}

bool sim_member_comes_back(const struct sim_machine *machine)
{
    struct ending_fate fate = served_observe_fate(machine);
    return ending_comes_back(&fate);
}

static struct ending_start observe_start(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    const struct sim_boot *boot = &member->as_member.boot;
    return (struct ending_start){
        .is_first = member->as_member.member_id == RAFT_NONE,
        .has_own_peers = boot->has_peers,
        .has_own_discovery = boot->discovery != NULL,
        .has_own_srv = boot->srv != NULL,
        .has_own_name = boot->name != NULL,
        .has_own_url = boot->url != NULL,
        .is_held = member->held_until_ns > world->now_ns,
    };
}

void sim_served_never_started(const struct sim_machine *member)
{
    static const char *const clauses[] = {
        [ENDING_DELAY_INTENDED] = "which the scenario intends",
        [ENDING_DELAY_BY_SETTINGS] = "with bootstrap settings from the scenario",
        [ENDING_DELAY_BY_HOLD] = "while the scenario was delaying one of its threads",
    };
    struct sim_world *world = member->world;
    enum ending_delay delay = ending_rule_on_delay(observe_start(member), served_observe_scenario(world));
    if (delay != ENDING_DELAY_UNEXPLAINED) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a member never finished its start, %s", clauses[delay]);
        return;
    }

    struct check_finding *finding =
        check_finding_new(CHECK_PROGRESS, world->now_ns, member->number, "never finished its start");
    finding->subject = check_finding_text(finding, "%s", member->name);
    finding->is_hang = true;
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member->number);
    check_finding_describe(finding, "it has run for %.0f s, and its cluster serves without it",
                           (double)(world->now_ns - world->served->members[member->number].started_ns) / 1e9);
    check_report(world->check, finding);
}

void served_check_refusals(struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        struct ending_fate fate = served_observe_fate(machine);
        enum ending_refusal refusal = ending_rule_on_refusal(&fate, served_observe_scenario(world));

        if (refusal == ENDING_REFUSAL_INTENDED) {
            check_fact_waived(world->check, CHECK_FACT_PROCESSES,
                              "a member refused to start, which the scenario intends");
        } else if (refusal == ENDING_REFUSAL_UNEXPLAINED) {
            check_evidence_count(world->check, CHECK_EVIDENCE_GAVE_UP_START, "", 1);
            check_fact_missing(world->check, CHECK_FACT_PROCESSES,
                               "%s refused to start and stays down (%s). If that is intended, declare "
                               "intends = { \"refused_start\" }",
                               machine->name, machine->exit);
        } else {
            served_check_exit(world, number);
        }
    }
}
