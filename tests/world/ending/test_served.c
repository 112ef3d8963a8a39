/* A model tells what the clients of a run got, and what its scenario said about that. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/served.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

static struct ending_run quiet_run(void)
{
    static const uint64_t stores[] = {0, CHECK_BIT(HISTORY), CHECK_BIT(ASSERTION) | CHECK_BIT(LEASE)};
    return (struct ending_run){.history = {.has_started = true},
                               .plan = {.running = CHECK_BIT(PROGRESS)},
                               .guarantees = LAW_ONE_OF(stores),
                               .member_count = 3,
                               .has_had_leader = true};
}

/* Gives the scenario an attitude towards an outcome, and returns the excuse that follows. */
static enum ending_excuse draw_attitude(struct ending_scenario *scenario, enum sim_intent intent)
{
    enum { TOLERATES, INTENDS, INTENDS_OTHER, SILENT, ATTITUDES } attitude = law_below(ATTITUDES);
    static const enum ending_excuse excuses[ATTITUDES] = {ENDING_TOLERATED, ENDING_INTENDED};

    scenario->is_fuzzer = law_coin();
    scenario->exceeds_tolerance = attitude == TOLERATES;
    scenario->intents = (attitude == INTENDS) << intent | (attitude == INTENDS_OTHER)
                                                              << SIM_INTENT_IDLE_FAULT;
    return excuses[attitude];
}

Test(ending_served, writes_decide_before_reads_and_reads_before_the_final_write)
{
    enum luck { NONE, GOOD, BAD, MIXED, LUCKS };
    /* By the luck of the writes, and then of the reads. */
    static const enum ending_outcome outcomes[LUCKS][LUCKS] = {
        [NONE] = {ENDING_SERVED_FINAL_WRITE, ENDING_SERVED, ENDING_READS_FAILED, ENDING_SERVED},
        [GOOD] = {ENDING_SERVED, ENDING_SERVED, ENDING_SERVED, ENDING_SERVED},
        [BAD] = {ENDING_WRITES_FAILED, ENDING_WRITES_FAILED, ENDING_WRITES_FAILED, ENDING_WRITES_FAILED},
        [MIXED] = {ENDING_SERVED, ENDING_SERVED, ENDING_SERVED, ENDING_SERVED},
    };
    while (law_next()) {
        enum luck writes = law_below(LUCKS);
        enum luck reads = law_below(LUCKS);
        struct ending_run run = quiet_run();
        run.has_written = run.history.has_sent = true;
        run.history.writes =
            (struct ending_outcomes){.has_succeeded = writes & GOOD, .has_failed = writes & BAD};
        run.history.reads =
            (struct ending_outcomes){.has_succeeded = reads & GOOD, .has_failed = reads & BAD};

        LAW_IS(outcomes[writes][reads], ending_rule_on_workload(&run).outcome);
        LAW_IS(ENDING_NO_EXCUSE, ending_rule_on_workload(&run).excuse);
    }
}

Test(ending_served, only_a_scenario_without_requests_may_end_idle)
{
    while (law_next()) {
        enum { NO_MEMBER, FAULTS, NO_STORE, NO_LEADER, NO_REASON, STORIES } story = law_below(STORIES);
        static const enum ending_outcome outcomes[] = {ENDING_IDLE_WITHOUT_MEMBERS, ENDING_IDLE_AFTER_FAULTS,
                                                       ENDING_IDLE_WITHOUT_GUARANTEE, ENDING_NEVER_SERVED,
                                                       ENDING_NEVER_SERVED};
        struct ending_run run = quiet_run();
        run.history.has_started = story != NO_MEMBER;
        run.has_had_leader = story != NO_MEMBER && story != NO_LEADER;
        run.has_fault = story == FAULTS || (story == NO_LEADER && law_coin());
        if (story == NO_STORE || story == NO_LEADER) {
            run.guarantees = CHECK_BIT(ASSERTION) | CHECK_BIT(EXPECT);
        }
        LAW_IS(outcomes[story], ending_rule_on_workload(&run).outcome);

        run.history.has_sent = true;
        LAW_IS(ENDING_NEVER_SERVED, ending_rule_on_workload(&run).outcome);
    }
}

Test(ending_served, a_scenario_may_mean_that_nothing_is_served)
{
    while (law_next()) {
        struct ending_run run = quiet_run();
        enum ending_excuse excuse = draw_attitude(&run.scenario, SIM_INTENT_NO_QUORUM);
        LAW_IS(excuse, ending_rule_on_workload(&run).excuse);
        LAW_IS(SIM_INTENT_NO_QUORUM, ending_rule_on_workload(&run).remedy);
        LAW_IS(excuse == ENDING_TOLERATED ? ENDING_UNANSWERED : ENDING_NEVER_SERVED,
               ending_rule_on_workload(&run).outcome);

        run.history.has_sent = true;
        enum sim_intent intent = law_coin() ? SIM_INTENT_NO_QUORUM : SIM_INTENT_FAILED_REQUESTS;
        excuse = draw_attitude(&run.scenario, intent);
        LAW_IS(excuse, ending_rule_on_workload(&run).excuse);
        LAW_IS(excuse == ENDING_INTENDED ? intent : SIM_INTENT_FAILED_REQUESTS,
               ending_rule_on_workload(&run).remedy);
    }
}

Test(ending_served, an_assertion_excuses_only_the_failures_that_it_has_tested)
{
    while (law_next()) {
        enum { WRITES, READS, BOTH, NEITHER, KINDS } failed = law_below(KINDS);
        struct ending_run run = quiet_run();
        run.history.has_sent = true;
        run.history.writes.has_failed = failed == WRITES || failed == BOTH;
        run.history.reads.has_failed = failed == READS || failed == BOTH;
        run.history.writes.is_asserted = law_coin();
        run.history.reads.is_asserted = law_coin();

        const bool is_excused[KINDS] = {[WRITES] = run.history.writes.is_asserted,
                                        [READS] = run.history.reads.is_asserted,
                                        [BOTH] = run.history.writes.is_asserted};
        LAW_IS(is_excused[failed] ? ENDING_ASSERTED : ENDING_NO_EXCUSE, ending_rule_on_workload(&run).excuse);
    }
}

Test(ending_served, a_fuzzers_faults_excuse_failures_if_the_healed_cluster_works)
{
    while (law_next()) {
        enum { HINDERED, UNEXPLAINED, ALSO_BROKEN, STAYS_DOWN, SCRIPTED, STORIES } story = law_below(STORIES);
        struct ending_run run = quiet_run();
        struct ending_outcomes *failed = law_coin() ? &run.history.writes : &run.history.reads;
        *failed = (struct ending_outcomes){.has_failed = true,
                                           .was_hindered = story != UNEXPLAINED,
                                           .is_broken = story == ALSO_BROKEN};
        run.history.has_sent = true;
        run.has_written = story != STAYS_DOWN;
        *(law_coin() ? &run.scenario.is_fuzzer : &run.scenario.is_trial) = story != SCRIPTED;

        LAW_IS(story == HINDERED ? ENDING_HINDERED : ENDING_NO_EXCUSE, ending_rule_on_workload(&run).excuse);
    }
}

Test(ending_served, a_stall_belongs_to_the_progress_checker_if_that_can_run)
{
    while (law_next()) {
        enum { RUNNING, DISABLED, UNSUPPORTED, STATES } progress = law_below(STATES);
        struct ending_run run = quiet_run();
        run.plan.running = progress == RUNNING ? CHECK_BIT(PROGRESS) : 0;
        run.plan.unsupported = progress == UNSUPPORTED ? CHECK_BIT(PROGRESS) : 0;
        LAW_IS(ENDING_NO_EXCUSE, ending_rule_on_workload(&run).excuse);
        LAW_IS(ENDING_SERVED, ending_rule_on_outage(&run).outcome);

        run.history.has_stalled = true;
        LAW_IS(progress == DISABLED ? ENDING_PROGRESS_DISABLED : ENDING_NO_EXCUSE,
               ending_rule_on_workload(&run).excuse);
        LAW_IS(progress == UNSUPPORTED ? ENDING_STALLED : ENDING_SERVED, ending_rule_on_outage(&run).outcome);

        run.guarantees = CHECK_BIT(ASSERTION);
        LAW_IS(ENDING_SERVED, ending_rule_on_outage(&run).outcome);
    }
}

Test(ending_served, only_a_declaration_excuses_a_lost_quorum)
{
    while (law_next()) {
        enum { OUTAGE, LOSSY, TRIAL, AFTER_FINAL_WRITE, NEVER_FORMED, STORIES } story = law_below(STORIES);
        struct ending_run run = quiet_run();
        run.history.lacks_quorum = true;
        run.scenario.is_lossy = story == LOSSY;
        run.scenario.is_trial = story == TRIAL;
        run.has_written = story == AFTER_FINAL_WRITE;
        run.has_had_leader = story != NEVER_FORMED;
        run.history.writes.has_failed = run.history.writes.is_asserted = law_coin();
        enum ending_excuse excuse = draw_attitude(&run.scenario, SIM_INTENT_NO_QUORUM);

        struct ending_ruling ruling = ending_rule_on_outage(&run);
        LAW_IS(story <= LOSSY ? ENDING_QUORUM_LOST : ENDING_SERVED, ruling.outcome);
        if (story <= LOSSY) {
            LAW_IS(story == LOSSY ? ENDING_TOLERATED : excuse, ruling.excuse);
        }
    }
}

Test(ending_served, a_failure_is_explained_by_its_error_its_client_and_the_faults)
{
    enum blame { NEITHER, HINDERED, BROKEN };
    static const struct {
        enum base_status status;
        enum blame own_client, after_fault;
    } rows[] = {
        {BASE_TIMEOUT, HINDERED, HINDERED},     {BASE_TIMEOUT_CONNECTION_LOST, HINDERED, HINDERED},
        {BASE_UNAVAILABLE, HINDERED, HINDERED}, {BASE_NO_SPACE, HINDERED, HINDERED},
        {BASE_NO_LEADER, NEITHER, HINDERED},    {BASE_LEASE_NOT_FOUND, BROKEN, HINDERED},
        {BASE_KEY_NOT_FOUND, BROKEN, HINDERED}, {BASE_EMPTY_KEY, BROKEN, BROKEN},
        {BASE_AUTH_FAILED, BROKEN, BROKEN},     {BASE_REQUEST_TOO_LARGE, BROKEN, BROKEN},
    };
    while (law_next()) {
        uint32_t row = law_below(COUNT_OF(rows));
        enum { CORE, ETCD, DRIVER, TARGETS } target = law_below(TARGETS);
        enum { BOOTING, ELECTING, OVERDUE, LED, FAULTY, PHASES } phase = law_below(PHASES);
        struct ending_failure failure = {.status = rows[row].status,
                                         .runs_servers = target != CORE,
                                         .speaks_etcd = target == ETCD,
                                         .has_fault = phase == FAULTY,
                                         .is_member_booting = phase == BOOTING,
                                         .has_had_leader = phase >= LED,
                                         .election_ns = SECOND};
        bool is_overdue = phase == OVERDUE || (phase != ELECTING && law_coin());
        struct ending_outcomes outcomes = {0};
        ending_note_failure(&outcomes, failure, law_reaching(2 * SECOND, is_overdue));

        enum blame blame = rows[row].own_client;
        if (phase == FAULTY || rows[row].after_fault == BROKEN) {
            blame = rows[row].after_fault;
        } else if (target == DRIVER) {
            blame = phase <= ELECTING ? NEITHER : BROKEN;
        }
        LAW_IS(blame == HINDERED, outcomes.was_hindered);
        LAW_IS(blame == BROKEN, outcomes.is_broken);
    }
}
