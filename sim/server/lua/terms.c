/* Checks the terms that a driver's `status` reports. Polls are samples, so they can miss a violation.
 *
 *     election    two members of a cluster never say that they lead the same term
 *     vote        a running member's term never falls, and a restart never takes it below a settled term
 *
 * A server may show a term that it has not yet stored. A term is therefore *settled* only once the member has named
 * a leader in it for an election timeout, and in several polls at which its disk was idle. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/lua/lua_driver.h"

#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"

#include <inttypes.h>

#define TERM_CHECKERS (CHECK_BIT(ELECTION) | CHECK_BIT(VOTE))

enum { SETTLING_POLLS = 3 };

/* NULL if the member must still have what it had stored. */
static const char *why_forgotten(const struct driver_run *run, const struct sim_machine *machine)
{
    if (machine->has_forgotten || machine->is_harmed) {
        return "whose disk was wiped or damaged";
    }
    if (run->members[machine->number].terms.has_lost_power &&
        !sim_world_can(run->world, SIM_CAN_POWER_LOSS)) {
        return "after a power loss, which the driver does not tolerate";
    }
    const uint64_t durable =
        CHECK_BIT(DURABILITY) | CHECK_BIT(HISTORY) | CHECK_BIT(ISOLATION) | CHECK_BIT(LOG);
    return (run->file->table.guarantees & durable) == 0 ? "that is not guaranteed to keep its data" : NULL;
}

void driver_terms_start(struct driver_run *run, const struct sim_machine *machine)
{
    struct driver_terms *terms = &run->members[machine->number].terms;
    const char *cause = why_forgotten(run, machine);
    if (cause && machine->life > 1 && run->has_terms) {
        check_limit(run->world->check, CHECK_LIMIT_EVIDENCE, TERM_CHECKERS,
                    "terms were not compared across the restart of a member %s", cause);
        driver_cluster_of(run, machine->number)->leadership_count = 0;
        terms->settled = 0;
    }
    *terms = (struct driver_terms){.settled = terms->settled};
}

static struct check_finding *new_finding(const struct sim_machine *machine, enum check_judge checker,
                                         const char *rule, raft_term term)
{
    struct check_finding *finding = check_finding_new(checker, machine->world->now_ns, machine->number, rule);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, machine->number);
    check_finding_number(finding, "term", CHECK_OPERAND_TERM, (int64_t)term);
    return finding;
}

static void check_leadership(struct driver_cluster *cluster, const struct sim_machine *machine,
                             raft_term term)
{
    for (uint32_t i = 0; i < cluster->leadership_count; i++) {
        uint32_t other = cluster->leaderships[i].member;
        if (cluster->leaderships[i].term != term) {
            continue;
        }
        if (other != machine->number) {
            struct check_finding *finding = new_finding(machine, CHECK_ELECTION, "two leaders", term);
            check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, other);
            check_finding_describe(finding, "m%" PRIu32 " and %s both reported that they lead term %" PRIu64,
                                   other, machine->name, term);
            check_report(machine->world->check, finding);
        }
        return;
    }
    check_exercised(machine->world->check, CHECK_ELECTION);
    cluster->leaderships = sim_grow(cluster->leaderships, &cluster->leadership_capacity,
                                    cluster->leadership_count + 1, sizeof *cluster->leaderships);
    cluster->leaderships[cluster->leadership_count++] = (struct driver_leadership){term, machine->number};
}

static void check_new_term(struct driver_terms *terms, const struct sim_machine *machine, raft_term term)
{
    bool is_running = term < terms->latest;
    check_exercised(machine->world->check, CHECK_VOTE);
    if (is_running || term < terms->settled) {
        raft_term earlier = is_running ? terms->latest : terms->settled;
        struct check_finding *finding =
            new_finding(machine, CHECK_VOTE, is_running ? "term fell" : "term fell across a restart", term);
        check_finding_number(finding, "earlier_term", CHECK_OPERAND_TERM, (int64_t)earlier);
        check_finding_describe(finding, "%s reported term %" PRIu64 " after term %" PRIu64, machine->name,
                               term, earlier);
        check_report(machine->world->check, finding);
        terms->settled = 0;
    }
    *terms = (struct driver_terms){.latest = term, .settled = terms->settled};
}

void driver_terms_see(struct driver_run *run, const struct sim_machine *machine, raft_term term,
                      raft_id leader)
{
    struct driver_terms *terms = &run->members[machine->number].terms;
    run->has_terms = true;
    if (run->world->target->removal(machine) != SIM_NOT_REMOVED && leader != machine->number) {
        return; /* A server may reset its state as it joins or leaves. */
    }
    if (term != terms->latest || term < terms->settled) {
        check_new_term(terms, machine, term);
    }
    if (leader != RAFT_NONE && !sim_disk_is_busy(machine->disk)) {
        if (terms->poll_count++ == 0) {
            terms->since_ns = run->world->now_ns;
        }
        if (terms->poll_count >= SETTLING_POLLS &&
            run->world->now_ns - terms->since_ns >= machine->options.election_ns) {
            terms->settled = term;
        }
    }
    if (leader == machine->number && !sim_world_can(run->world, SIM_CAN_SEVERAL_LEADERS)) {
        check_leadership(driver_cluster_of(run, machine->number), machine, term);
    }
}

void driver_terms_conclude(const struct driver_run *run)
{
    if (!run->has_terms && sim_world_can(run->world, SIM_CAN_STATUS)) {
        check_blind(run->world->check, TERM_CHECKERS, "the driver's status reported no term");
    }
}
