/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/served.h"

bool ending_guarantees_service(uint64_t guarantees)
{
    return guarantees == 0 || (guarantees & ~(CHECK_BIT(ASSERTION) | CHECK_BIT(EXPECT))) != 0;
}

static enum ending_outcome outcome_of(const struct ending_run *run)
{
    const struct ending_history *history = &run->history;
    if (history->writes.has_succeeded || (history->reads.has_succeeded && !history->writes.has_failed)) {
        return ENDING_SERVED;
    }
    if (history->writes.has_failed) {
        return ENDING_WRITES_FAILED;
    }
    if (history->reads.has_failed) {
        return ENDING_READS_FAILED;
    }
    if (run->has_written) {
        return ENDING_SERVED_FINAL_WRITE;
    }

    bool is_idle_cluster = !history->has_sent && run->has_had_leader;
    if (!history->has_sent && !history->has_started) {
        return ENDING_IDLE_WITHOUT_MEMBERS;
    }
    if (is_idle_cluster && run->has_fault) {
        return ENDING_IDLE_AFTER_FAULTS;
    }
    if (is_idle_cluster && !ending_guarantees_service(run->guarantees)) {
        return ENDING_IDLE_WITHOUT_GUARANTEE;
    }
    return run->scenario.exceeds_tolerance ? ENDING_UNANSWERED : ENDING_NEVER_SERVED;
}

static enum ending_excuse excuse_for_workload(const struct ending_run *run, enum sim_intent intent)
{
    const struct ending_history *history = &run->history;
    enum ending_excuse declared = ending_excuse_of(run->scenario, intent);
    if (declared != ENDING_NO_EXCUSE) {
        return declared;
    }

    const struct ending_outcomes *failed = &history->reads;
    if (history->writes.has_failed) {
        failed = &history->writes;
    }
    if (failed->has_failed && failed->is_asserted) {
        return ENDING_ASSERTED;
    }

    /* Disabling `progress` waives only that checker's own finding: a quorum that lives, and does not serve. */
    bool is_progress_disabled = !((run->plan.running | run->plan.unsupported) & CHECK_BIT(PROGRESS));
    if (is_progress_disabled && history->has_stalled) {
        return ENDING_PROGRESS_DISABLED;
    }

    bool has_worked = run->has_written || (history->was_healthy && !history->writes.has_failed);
    bool has_foreign_faults = run->scenario.is_fuzzer || run->scenario.is_trial;
    if (failed->was_hindered && !failed->is_broken && has_worked && has_foreign_faults) {
        return ENDING_HINDERED;
    }
    return ENDING_NO_EXCUSE;
}

struct ending_ruling ending_rule_on_workload(const struct ending_run *run)
{
    struct ending_ruling ruling = {.outcome = outcome_of(run)};
    if (ruling.outcome < ENDING_WRITES_FAILED) {
        return ruling;
    }

    /* Without a quorum no request succeeds, so that intent implies the other. */
    bool is_about_quorum = !run->history.has_sent || ending_intends(run->scenario, SIM_INTENT_NO_QUORUM);
    ruling.remedy = is_about_quorum ? SIM_INTENT_NO_QUORUM : SIM_INTENT_FAILED_REQUESTS;
    ruling.excuse = excuse_for_workload(run, ruling.remedy);
    return ruling;
}

struct ending_ruling ending_rule_on_outage(const struct ending_run *run)
{
    /* Where the checker `progress` can run, a stall is its finding. */
    bool is_stalled = run->history.has_stalled && (run->plan.unsupported & CHECK_BIT(PROGRESS)) &&
                      ending_guarantees_service(run->guarantees);
    bool is_out = run->has_had_leader && (run->history.lacks_quorum || is_stalled) && !run->has_written;
    if (!is_out || run->scenario.is_trial) {
        return (struct ending_ruling){.outcome = ENDING_SERVED};
    }

    struct ending_ruling ruling = {.outcome = is_stalled ? ENDING_STALLED : ENDING_QUORUM_LOST,
                                   .excuse = ENDING_TOLERATED,
                                   .remedy = SIM_INTENT_NO_QUORUM};
    if (!run->scenario.is_lossy) {
        ruling.excuse = ending_excuse_of(run->scenario, ruling.remedy);
    }
    return ruling;
}
