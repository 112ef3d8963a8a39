/* Decides whether a run may end with a cluster that no longer serves, or with a member that has refused to start.
 *
 * A scenario may mean either. It declares that or, unless it is strict, makes an assertion once the members are lost.
 * An earlier one says nothing about this outcome. A member that the final healing restarts is not lost, and neither
 * is one that has only just begun to start. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"
#include "sim/world/ending/evidence/state.h"
#include "sim/world/steps/steps.h"

enum { START_ELECTIONS = 2 };

static bool is_lost(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    if (!machine->is_alive) {
        return !sim_member_comes_back(machine);
    }
    uint64_t age_ns = world->now_ns - world->served->members[machine->number].started_ns;
    return machine->as_member.is_booting && age_ns > START_ELECTIONS * world->options.cluster.election_ns;
}

uint64_t sim_served_lost_members(const struct sim_world *world)
{
    uint64_t lost = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        lost |= (uint64_t)is_lost(world->machines[number]) << (number - 1);
    }
    return lost;
}

void sim_served_observed(struct sim_world *world, uint64_t lost)
{
    struct sim_served *served = world->served;
    served->assertion_count++;
    served->asserted_lost = (served->asserted_lost | lost) & sim_served_lost_members(world);
}

static bool is_outage_asserted(const struct sim_world *world)
{
    const struct sim_served *served = world->served;
    bool has_lost_since = (sim_served_lost_members(world) & ~served->asserted_lost) != 0;
    bool had_lost_half = 2 * (uint32_t)__builtin_popcountll(served->asserted_lost) >= world->member_count;
    return served->assertion_count > 0 && (!has_lost_since || had_lost_half);
}

void served_check_outage(struct sim_world *world)
{
    const struct sim_served *served = world->served;
    bool is_stalled = served->has_stalled &&
                      (check_plan_of(world->check).unsupported & CHECK_BIT(PROGRESS)) &&
                      served_guarantees_service(world);
    /* A trial of --exhaust has its own rule: see steps/service.c. */
    if (!(served->lacks_quorum || is_stalled) || world->has_probed_write || sim_steps_have_fault(world)) {
        return;
    }
    const char *what =
        is_stalled ? "the cluster did not serve after healing" : "no quorum was alive after healing";
    if (world->options.tolerance_lossy) {
        check_fact_waived(world->check, CHECK_FACT_SERVED, "%s, which the scenario's tolerance permits",
                          what);
    } else if (!served_maybe_waive(world, SIM_INTENT_NO_QUORUM, is_outage_asserted(world), what)) {
        check_fact_missing(world->check, CHECK_FACT_SERVED,
                           "%s, so recovery and the final state are unchecked. If that is intended, declare "
                           "intends = { \"no_quorum\" }",
                           what);
    }
}

/* A scenario that configures a member itself may mean it to have wrong options. */
static bool is_scripted(const struct sim_machine *machine)
{
    const struct sim_boot *boot = &machine->as_member.boot;
    return machine->world->options.cluster.start_none || boot->has_peers || boot->token || boot->discovery ||
           boot->srv || boot->name || boot->url;
}

/* Returns what the scenario has done to keep a starting member waiting, or NULL. */
static const char *find_start_hindrance(const struct sim_machine *member)
{
    const struct sim_world *world = member->world;
    const struct sim_boot *boot = &member->as_member.boot;
    bool is_first_start = member->as_member.member_id == RAFT_NONE;
    if (sim_intends(world, SIM_INTENT_REFUSED_START)) {
        return "which the scenario intends";
    }
    if (is_first_start && (boot->has_peers || boot->discovery || boot->srv || boot->name || boot->url)) {
        return "with bootstrap settings from the scenario";
    }
    if (member->held_until_ns > world->now_ns) {
        return "while the scenario was delaying one of its threads";
    }
    return NULL;
}

void sim_served_never_started(const struct sim_machine *member)
{
    struct sim_world *world = member->world;
    const char *hindrance = find_start_hindrance(member);
    if (hindrance) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                    "a member never finished its start, %s", hindrance);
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
    if (world->options.tolerance_exceeded || sim_steps_have_fault(world)) {
        return;
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        bool has_refused = machine->has_started && !machine->is_alive && !machine->is_wiped &&
                           (machine->end == MEMBER_END_BOOTSTRAP || machine->end == MEMBER_END_OPTIONS);
        if (!has_refused || !is_lost(machine)) {
            continue;
        }

        bool seems_intended = is_scripted(machine) || (world->served->asserted_lost >> (number - 1) & 1);
        if (sim_intends(world, SIM_INTENT_REFUSED_START)) {
            check_fact_waived(world->check, CHECK_FACT_PROCESSES,
                              "a member refused to start, which the scenario intends");
        } else if (!seems_intended || !sim_intent_is_inferred(world)) {
            check_evidence_count(world->check, CHECK_EVIDENCE_GAVE_UP_START, "", 1);
            check_fact_missing(world->check, CHECK_FACT_PROCESSES,
                               "%s refused to start and stays down (%s). If that is intended, declare "
                               "intends = { \"refused_start\" }",
                               machine->name, machine->exit);
        }
    }
}
