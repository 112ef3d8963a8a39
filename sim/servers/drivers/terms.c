/* Checks the terms and commit indexes that a driver's `status` and `log_status` report. Polls are samples, so they can
 * miss a violation.
 *
 *     election    two members of a cluster never say that they lead the same term
 *     vote        a running member's term never falls, and a restart never takes it below a settled term
 *     monotone    a running member's commit index never falls
 *
 * A server may show a term that it has not yet stored. A term is therefore *settled* only once the member has named
 * a leader in it for an election timeout, and in several polls at which its disk was idle. No term settles after a
 * failed write of that incarnation, but a failed write does not excuse the loss of a term that had settled. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"
#include "sim/check/verdict.h"

#include <inttypes.h>

#define TERM_CHECKERS (CHECK_BIT(ELECTION) | CHECK_BIT(VOTE))

enum { SETTLING_POLLS = 3 };

/* NULL if the member must still have what it had stored. */
static const char *why_forgotten(const struct driver_run *run, const struct sim_machine *machine)
{
    if (machine->has_forgotten) {
        return "whose files were wiped, truncated or rolled back";
    }
    if (run->members[machine->number].terms.has_lost_power &&
        !sim_world_can(run->world, SIM_CAN_POWER_LOSS)) {
        return "after a power loss, which the driver does not tolerate";
    }
    const uint64_t durable =
        CHECK_BIT(DURABILITY) | CHECK_BIT(HISTORY) | CHECK_BIT(ISOLATION) | CHECK_BIT(LOG);
    return (run->file->table.guarantees & durable) == 0 ? "that is not guaranteed to keep its data" : NULL;
}

static void excuse_restart(struct driver_run *run, const struct sim_machine *machine, const char *cause)
{
    check_limit(run->world->check, CHECK_LIMIT_EVIDENCE, TERM_CHECKERS,
                "terms were not compared across the restart of a member %s", cause);
    driver_cluster_of(run, machine->number)->leadership_count = 0;
    run->members[machine->number].terms.settled = 0;
}

void driver_terms_start(struct driver_run *run, const struct sim_machine *machine)
{
    struct driver_terms *terms = &run->members[machine->number].terms;
    const char *cause = why_forgotten(run, machine);
    if (cause && machine->life > 1 && run->has_terms) {
        excuse_restart(run, machine, cause);
    }
    *terms =
        (struct driver_terms){.settled = terms->settled,
                              .earlier_failed_writes = sim_disk_damage(machine->disk)->failed_write_count};
}

/* A disk delivers corrupted data and read errors only when the server reads, which is after its start. */
static void excuse_damaged_members(struct driver_run *run)
{
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        const struct sim_machine *machine = run->world->machines[member];
        struct driver_terms *terms = &run->members[member].terms;
        if (machine->life <= 1 || !machine->is_harmed || terms->is_damage_excused) {
            continue;
        }

        const struct sim_disk_damage *damage = sim_disk_damage(machine->disk);
        bool has_failed_read = damage->error_count > damage->failed_write_count + damage->failed_sync_count;
        if (damage->has_bad_data || has_failed_read) {
            excuse_restart(run, machine, "whose disk had failed a sync or a read, or returned damaged data");
            terms->is_damage_excused = true;
        }
    }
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

static void report_fall(const struct sim_machine *machine, const char *rule, raft_term term,
                        raft_term earlier)
{
    struct check_finding *finding = new_finding(machine, CHECK_VOTE, rule, term);
    check_finding_number(finding, "earlier_term", CHECK_OPERAND_TERM, (int64_t)earlier);
    check_finding_describe(finding, "%s reported term %" PRIu64 " after term %" PRIu64, machine->name, term,
                           earlier);
    check_report(machine->world->check, finding);
}

/* A server may reset its state as it joins or leaves. */
static bool is_outside(const struct sim_machine *machine)
{
    return machine->world->target->removal(machine) != SIM_NOT_REMOVED;
}

static void check_new_term(struct driver_terms *terms, const struct sim_machine *machine, raft_term term)
{
    bool is_running = term < terms->latest;
    check_exercised(machine->world->check, CHECK_VOTE);
    if (is_running || term < terms->settled) {
        report_fall(machine, is_running ? "term fell" : "term fell across a restart", term,
                    is_running ? terms->latest : terms->settled);
        terms->settled = 0;
    }
    terms->latest = term;
    terms->poll_count = 0;
}

void driver_terms_see(struct driver_run *run, const struct sim_machine *machine, raft_term term,
                      raft_id leader)
{
    struct driver_terms *terms = &run->members[machine->number].terms;
    run->has_terms = true;
    if (is_outside(machine) && leader != machine->number) {
        return;
    }

    excuse_damaged_members(run);
    if (term != terms->latest || term < terms->settled) {
        check_new_term(terms, machine, term);
    }

    bool has_failed_write = sim_disk_damage(machine->disk)->failed_write_count > terms->earlier_failed_writes;
    if (leader != RAFT_NONE && !has_failed_write && !sim_disk_is_busy(machine->disk)) {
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

/* A server that starts may log the terms of its stored history, so lines are not compared across a restart. */
void driver_terms_see_line(struct driver_run *run, const struct sim_machine *machine, raft_term term,
                           raft_id leader)
{
    struct driver_terms *terms = &run->members[machine->number].terms;
    run->has_terms = true;
    if (is_outside(machine) && leader != machine->number) {
        return;
    }

    excuse_damaged_members(run);
    check_exercised(run->world->check, CHECK_VOTE);
    if (term < terms->logged) {
        report_fall(machine, "term fell", term, terms->logged);
    }
    terms->logged = term;
    if (leader == machine->number && !sim_world_can(run->world, SIM_CAN_SEVERAL_LEADERS)) {
        check_leadership(driver_cluster_of(run, machine->number), machine, term);
    }
}

void driver_terms_see_commit(struct driver_run *run, const struct sim_machine *machine,
                             enum driver_source source, raft_index commit)
{
    raft_index *latest = &run->members[machine->number].terms.commits[source];
    raft_index earlier = *latest;
    run->has_commits = true;
    *latest = is_outside(machine) ? 0 : commit;
    if (is_outside(machine) || commit == earlier) {
        return;
    }

    check_exercised(run->world->check, CHECK_MONOTONE);
    if (commit < earlier) {
        struct check_finding *finding =
            check_finding_new(CHECK_MONOTONE, run->world->now_ns, machine->number, "commit index fell");
        check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, machine->number);
        check_finding_number(finding, "index", CHECK_OPERAND_INDEX, (int64_t)commit);
        check_finding_number(finding, "earlier_index", CHECK_OPERAND_INDEX, (int64_t)earlier);
        check_finding_describe(finding, "%s reported %" PRIu64 " after %" PRIu64 ", and had not restarted",
                               machine->name, commit, earlier);
        check_report(run->world->check, finding);
    }
}

/* Shards have separate logs, and a member that serves no clients need have none. */
static bool has_comparable_commit(const struct driver_run *run, uint32_t member)
{
    const struct sim_machine *machine = run->world->machines[member];
    bool is_internal = (run->world->target->internal_members & driver_bit(member)) != 0;
    return machine->is_alive && run->members[member].terms.has_polled_commit && !is_outside(machine) &&
           !is_internal && !sim_world_can(run->world, SIM_CAN_SEVERAL_LEADERS);
}

static raft_index highest_commit(const struct driver_run *run, uint32_t cluster)
{
    raft_index highest = 0;
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        raft_index commit = run->members[member].terms.commits[DRIVER_POLL];
        if (run->members[member].cluster == cluster && has_comparable_commit(run, member) &&
            commit > highest) {
            highest = commit;
        }
    }
    return highest;
}

void driver_mark_commits(struct sim_world *world)
{
    struct driver_run *run = driver_run_of(world);
    for (uint32_t member = 1; member <= world->member_count; member++) {
        struct driver_terms *terms = &run->members[member].terms;
        terms->marked_commit = terms->commits[DRIVER_POLL];
        terms->due_commit = highest_commit(run, run->members[member].cluster);
    }
}

/* A server may count from another origin after a restart. Its index then rises exactly as those of its peers do. */
static bool keeps_pace(const struct driver_run *run, uint32_t member)
{
    const struct driver_terms *terms = &run->members[member].terms;
    raft_index commit = terms->commits[DRIVER_POLL];
    raft_index highest = highest_commit(run, run->members[member].cluster);
    return run->world->machines[member]->life > 1 && commit > terms->marked_commit &&
           commit - terms->marked_commit == highest - terms->due_commit;
}

struct sim_commit_lag driver_commit_lag(struct sim_world *world, sim_machine_number member)
{
    struct driver_run *run = driver_run_of(world);
    struct driver_terms *terms = &run->members[member].terms;
    if (!has_comparable_commit(run, member)) {
        return (struct sim_commit_lag){.is_known = false};
    }

    if (terms->commits[DRIVER_POLL] < terms->due_commit && keeps_pace(run, member)) {
        check_limit(
            world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
            "a restarted member's commit index was lower than its peers', but rose in step with theirs");
        terms->due_commit = 0;
    }
    return (struct sim_commit_lag){.is_known = true,
                                   .commit = terms->commits[DRIVER_POLL],
                                   .due = terms->due_commit};
}

void driver_terms_conclude(const struct driver_run *run)
{
    if (!run->has_commits && sim_world_can(run->world, SIM_CAN_STATUS)) {
        check_blind(run->world->check, CHECK_BIT(MONOTONE), "the driver's status reported no commit index");
    }
    if (!run->has_terms && sim_world_can(run->world, SIM_CAN_STATUS)) {
        check_blind(run->world->check, TERM_CHECKERS, "the driver's status reported no term");
    }
}
