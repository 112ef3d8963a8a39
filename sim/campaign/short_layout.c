/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/short_layout.h"

#include "sim/campaign/command_line.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/finding_list.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/lock_table.h"
#include "sim/campaign/modes/changes.h"
#include "sim/campaign/posix_findings.h"
#include "sim/campaign/reached.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/untried.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/campaign/verdicts/warnings.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/run/inputs.h"
#include "sim/world/target/hooks.h"
#include "sim/world/target/target.h"

#include <stdlib.h>
#include <string.h>

/* A campaign with more scenarios lists only those that did not hold. */
enum { LISTED_SCENARIOS_MAX = 6 };

/* --- the first line --- */

enum added_faults { ADDS_NONE, ADDS_RANDOM, ADDS_TO_APPLICATIONS, ADDS_UNKNOWN };

/* --faults reaches applications and fuzzers; `fuzz` sets it if a trial run has started an application. With a server alone,
 * a scenario may still start one of the server's programs. Whether another scenario of a deployment is a fuzzer shows only in
 * its runs. */
static enum added_faults added_faults(const struct campaign_plan_options *options,
                                      const struct campaign_plan *plan)
{
    bool has_faults = options->faults && strcmp(options->faults, "none") != 0;
    bool has_applications = options->compose || options->app_image || options->programs[0] ||
                            options->mounts[0] || options->workspaces[0];
    if (has_faults && has_applications) {
        return ADDS_RANDOM;
    }
    if (!has_faults && !sim_target_or_default(options->target)->choices.is_fuzzing) {
        return ADDS_NONE;
    }

    for (size_t i = 0; i < plan->unit_count; i++) {
        if (script_scenario_is_any_fuzzer(plan->units[i].scenario)) {
            return ADDS_RANDOM;
        }
    }
    if (has_faults && options->server) {
        return ADDS_TO_APPLICATIONS;
    }
    return options->compose ? ADDS_UNKNOWN : ADDS_NONE;
}

static const char *method_of(const struct campaign_plan_options *options, const struct campaign_plan *plan)
{
    const struct sim_hooks *hooks = sim_target_or_default(options->target)->hooks;
    if (hooks && hooks->continue_first_boot) {
        return ", as a repeat of the first boot";
    }
    if (options->exhaust) {
        return ", with a fault at each step";
    }
    if (options->plant) {
        return ", with planted failures";
    }

    bool checks_only_locks = true;
    bool checks_client = false;
    for (size_t i = 0; i < plan->unit_count; i++) {
        checks_only_locks &= script_scenario_is_lock_row(plan->units[i].scenario);
        checks_client |= script_scenario_is_client_row(plan->units[i].scenario);
    }
    if (checks_only_locks) {
        return checks_client ? ", with the faults of a client check" : ", with the faults of a lock check";
    }

    enum added_faults added = added_faults(options, plan);
    if (added == ADDS_TO_APPLICATIONS) {
        return ", with random faults if it starts an application";
    }
    if (added != ADDS_NONE) {
        return added == ADDS_RANDOM ? ", with random faults" : "";
    }
    return sim_target_or_default(options->target)->choices.is_fuzzing
               ? ", as written (to add random faults, call c:nemesis)"
               : ", as written";
}

const char *campaign_short_path(const char *path)
{
    static const char beside_program[] = "/../scenarios/";
    const char *found = path[0] == '/' ? strstr(path, beside_program) : NULL;
    if (found) {
        return found + strlen(beside_program);
    }
    return campaign_portable_path(path);
}

void campaign_short_print_subject(struct campaign_printer *printer,
                                  const struct campaign_plan_options *options,
                                  const struct campaign_plan *plan)
{
    size_t file_count = 0;
    for (size_t i = 0; i < plan->unit_count; i++) {
        file_count += i == 0 || plan->units[i].file != plan->units[i - 1].file;
    }

    if (file_count == 1) {
        (void)snprintf(printer->file, sizeof printer->file, "%s", plan->units[0].scenario->file);
        fputs(options->compose ? options->compose : campaign_short_path(printer->file), printer->out);
    } else {
        fprintf(printer->out, "%zu scenarios of %zu files", plan->unit_count, file_count);
    }
    const char *system = options->core ? options->core : sim_target_or_default(options->target)->name;
    const struct script_comparison *comparison = sim_target_or_default(options->target)->choices.comparison;
    char heading[CAMPAIGN_HEADING_BYTES];
    campaign_heading(system, campaign_shared_quorums(options, plan), heading);
    fprintf(printer->out, " on %s%s%s", heading, campaign_plan_is_native(options) ? " and real Linux" : "",
            method_of(options, plan));
    if (comparison) {
        fprintf(printer->out, "; the base is %s", comparison->targets[SCRIPT_BASE]->name);
    }
    fputc('\n', printer->out);
    (void)fflush(printer->out);
}

/* --- scenarios --- */

static bool misses_only_objectives(const struct campaign_tally *tally)
{
    size_t missed = 0;
    for (size_t id = 0; id < CAMPAIGN_OBJECTIVE_COUNT; id++) {
        missed += campaign_objective_is_missed(tally, &campaign_objectives[id]);
    }

    /* A missed objective is an unmet demand. A shortfall adds nothing to that. */
    size_t failing = 0;
    for (const struct campaign_verdict_reason *reason = NULL;
         campaign_reasons_next(tally->reasons, &reason);) {
        failing += campaign_reason_fails(reason) && !reason->check;
    }
    return tally->held + tally->inapplicable == tally->runs && missed > 0 && missed == failing;
}

static bool is_unlisted(const struct campaign *campaign, const struct campaign_tally *tally)
{
    enum campaign_verdict verdict = campaign_verdict_of(tally);
    bool has_result = tally->scenario->is_experiment || tally->scenario->exhaust;
    return campaign->tally_count > LISTED_SCENARIOS_MAX && !has_result &&
           (verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_NOT_FIT);
}

static bool repeats_previous_error(const struct campaign *campaign, const struct campaign_tally *tally,
                                   const struct campaign_failure *failure)
{
    return tally > campaign->tallies && tally[-1].failure_count > 0 &&
           strcmp(tally[-1].failures[0].sentence, failure->sentence) == 0;
}

/* With --fail-fast, a lock check still completes its table, but the user has asked for one failure. */
static bool wants_one_lock_failure(const struct campaign *campaign)
{
    return campaign->options->fail_fast && campaign->tally_count > 0 &&
           campaign_is_lock_row(campaign->tallies);
}

bool campaign_short_is_left_to_table(const struct campaign *campaign, const struct campaign_tally *tally)
{
    if (!campaign_is_lock_row(tally)) {
        return false;
    }
    for (const struct campaign_tally *earlier = campaign->tallies; earlier < tally; earlier++) {
        if (wants_one_lock_failure(campaign) && earlier->violated > 0 && tally->violated > 0) {
            return true;
        }
    }

    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        if (!campaign_short_is_repeated(campaign, tally, failure) &&
            !repeats_previous_error(campaign, tally, failure)) {
            return false;
        }
    }
    return tally->failure_count > 0 || campaign_verdict_of(tally) == CAMPAIGN_VERDICT_HELD;
}

bool campaign_short_omits(const struct campaign_printer *printer, const struct campaign *campaign,
                          const struct campaign_tally *tally)
{
    bool is_answered =
        printer->is_brief && campaign->options->plan.cluster[0] && misses_only_objectives(tally);
    bool was_interrupted =
        campaign->plan.takes_turns && campaign->is_enough && tally->is_incomplete &&
        campaign_verdict_of(tally) == CAMPAIGN_VERDICT_HELD; /* By another one's failure. */
    return is_answered || was_interrupted || is_unlisted(campaign, tally) ||
           campaign_short_is_left_to_table(campaign, tally) ||
           campaign_verdict_of(tally) == CAMPAIGN_VERDICT_NOT_RUN;
}

bool campaign_short_is_repeated(const struct campaign *campaign, const struct campaign_tally *tally,
                                const struct campaign_failure *failure)
{
    if (failure->kind != CAMPAIGN_VIOLATED || !failure->finding) {
        return false;
    }

    char signature[CHECK_SIGNATURE_MAX];
    check_finding_signature(failure->finding, signature);
    for (const struct campaign_tally *earlier = campaign->tallies; earlier < tally; earlier++) {
        for (size_t i = 0; i < earlier->finding_count; i++) {
            if (!earlier->findings[i].is_known && strcmp(earlier->findings[i].signature, signature) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* --- remarks --- */

static void print_fuzz_command(FILE *out, const struct campaign_plan_options *plan)
{
    struct campaign_command fuzz = {.name = "fuzz"};
    for (uint32_t i = 0; i < plan->path_count; i++) {
        campaign_command_add_operand(&fuzz, campaign_portable_path(plan->paths[i]));
    }
    campaign_command_add_target(&fuzz, plan);
    campaign_command_add_params(&fuzz, plan);
    campaign_command_remove_flagged(&fuzz, OPTION_IS_RECORDED);
    campaign_command_print(out, &fuzz);
    campaign_command_release(&fuzz);
}

void campaign_print_lack_of_faults(FILE *out, const struct campaign *campaign)
{
    const struct campaign_plan_options *plan = &campaign->options->plan;
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    bool has_held = conclusion.verdict == CAMPAIGN_VERDICT_HELD && conclusion.held_count > 0;
    bool expects_faults = plan->kind == CAMPAIGN_SCENARIOS && !plan->plant && !plan->faults && !plan->exhaust;
    if (!has_held || !expects_faults || campaign_fault_sum(campaign->tallies, campaign->tally_count) > 0) {
        return;
    }

    fputs("held, but no fault was injected; ", out);
    if (campaign_count_of(campaign->tallies, campaign->tally_count, CHECK_EVIDENCE_FUZZABLE, "", NULL) > 0) {
        fputs("to add random ones:\n  ", out);
        print_fuzz_command(out, plan);
        fputc('\n', out);
    } else {
        fputs("a scenario adds random ones with c:nemesis\n", out);
    }
}

static void print_unreached(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_reached *all = campaign_reached(campaign->tallies, campaign->tally_count, &count);
    for (size_t i = 0; i < count; i++) {
        if (all[i].runs == 0) {
            fprintf(out, "no run reached: %s\n", all[i].name);
        }
    }
    free(all);
}

/* The first line speaks of the whole campaign, but faults are added only to the scenarios that take them. */
static void print_unfuzzed(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    const char *first = NULL;
    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        bool has_faults = script_scenario_is_any_fuzzer(tally->scenario) || tally->scenario->exhaust ||
                          campaign_count_of(tally, 1, CHECK_EVIDENCE_USED_FAULTS, "", NULL) > 0;
        if (tally->held > 0 && !has_faults && count++ == 0) {
            first = tally->scenario->name;
        }
    }

    if (count > 0) {
        fprintf(out, "\"%s\"", first);
        if (count > 1) {
            fprintf(out, " and %zu more", count - 1);
        }
        fputs(" ran as written; to add random faults, call c:nemesis\n", out);
    }
}

static void print_undecided(FILE *out, const struct campaign *campaign)
{
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        count += is_unlisted(campaign, tally) &&
                 campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_OPEN_DEMAND);
    }
    if (count > 0) {
        fprintf(out, "%s: some requirements of %zu scenario%s; -v lists them\n",
                campaign_demand_verdict(CAMPAIGN_OPEN), count, count == 1 ? "" : "s");
    }
}

/* The list would only repeat a single failure that the catalogue knows nothing about. But a difference
 * from the base is often intended, and the list has the line that accepts it. */
static bool needs_list_of_findings(const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_finding *all = campaign_findings(campaign, &count);
    bool is_catalogued = count == 1 && (all[0].bug[0] != '\0' || all[0].record->bug.resembles);
    free(all);

    const struct campaign_plan_options *plan = &campaign->options->plan;
    return (count > 1 && !wants_one_lock_failure(campaign)) || is_catalogued || plan->known[0] ||
           plan->base_binaries[0];
}

void campaign_short_print_remarks(const struct campaign_printer *printer, const struct campaign *campaign)
{
    FILE *out = printer->out;
    bool has_advice = campaign->tally_count > 0 && campaign_is_setting(&campaign->tallies[0]);
    enum campaign_verdict verdict = campaign_conclude(campaign).verdict;
    bool has_held = verdict == CAMPAIGN_VERDICT_HELD;
    if (has_held) {
        print_unreached(out, campaign);
    }
    bool may_add_faults = added_faults(&campaign->options->plan, &campaign->plan) != ADDS_NONE;
    if (has_held && may_add_faults) {
        print_unfuzzed(out, campaign);
    }

    /* A violation ends a run early, so it is no news that something was not tested. */
    if (verdict != CAMPAIGN_VERDICT_VIOLATED || campaign->options->plan.plant) {
        campaign_counts_print_short(out, campaign->tallies, campaign->tally_count, has_held && !has_advice);
    }
    campaign_warnings_print(out, campaign, true);
    campaign_posix_findings_print(out, campaign);
    print_undecided(out, campaign);

    /* Random faults are expected to miss now and then. */
    campaign_limits_print_short(out, campaign->tallies, campaign->tally_count, !may_add_faults);
    if (needs_list_of_findings(campaign)) {
        campaign_findings_print(out, campaign);
    }
    if (verdict != CAMPAIGN_VERDICT_VIOLATED) {
        campaign_untried_print(out, campaign, false);
    }
}
