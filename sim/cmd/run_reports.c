/* What run, fuzz and sweep print and write at the end of a campaign. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/run.h"

#include "reports/ci/github.h"
#include "reports/html/diagram.h"
#include "reports/write_error.h"
#include "sim/campaign/brief.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/modes/answer.h"
#include "sim/campaign/modes/changes.h"
#include "sim/campaign/modes/modes.h"
#include "sim/campaign/text.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/workers/stop.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/coverage.h"
#include "sim/cmd/last.h"
#include "sim/script/catalogue/catalogue.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/resource.h>

bool cmd_run_cannot_store(const struct run *run)
{
    return (run->db && report_db_has_failed(run->db)) ||
           (run->figures && report_figures_has_failed(run->figures));
}

/* CPU time, because real time depends on the machine's load. */
static uint64_t workers_ns(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    uint64_t seconds = (uint64_t)usage.ru_utime.tv_sec + (uint64_t)usage.ru_stime.tv_sec;
    uint64_t us = (uint64_t)usage.ru_utime.tv_usec + (uint64_t)usage.ru_stime.tv_usec;
    return seconds * 1000000000 + us * 1000;
}

/* Runs that came from the results file took no time. */
static void print_speed(const struct campaign *campaign)
{
    uint64_t took_ns = workers_ns();
    uint64_t made = campaign->tallied - campaign->recalled;
    if (took_ns > 0 && made > 0) {
        printf("%.0f runs per CPU-hour\n", (double)made / ((double)took_ns / 3.6e12));
    }
}

static void print_resumption(const struct run *run)
{
    struct campaign_command resume = {.name = run->command->name};
    if (run->figures_path && run->has_tables_only) {
        campaign_command_add(&resume, OPTION_TABLES, NULL);
    }
    if (run->figures_path) {
        campaign_command_add(&resume, OPTION_FIGURES, run->figures_path);
    }
    if (!run->figures || strcmp(run->db_path, report_figures_db(run->figures)) != 0) {
        campaign_command_add(&resume, OPTION_DB, run->db_path);
    }
    campaign_command_add(&resume, OPTION_RESUME, NULL);

    fputs("resume with: ", stderr);
    campaign_command_print(stderr, &resume);
    fputc('\n', stderr);
    campaign_command_release(&resume);
}

static void explain_stop(const struct run *run, const struct campaign *campaign)
{
    fprintf(stderr, "faultline %s: stopped by %s after %" PRIu64 " run%s", run->command->name,
            campaign_stop_name(campaign->stopped), campaign->tallied, campaign->tallied == 1 ? "" : "s");
    for (size_t i = 0; i < campaign->undone_count; i++) {
        fprintf(stderr, "%s \"%s\" %s", i == 0 ? "; in flight:" : ",", campaign->undone[i].scenario->name,
                exhaust_run_name(campaign->undone[i].scenario, campaign->undone[i].seed).text);
    }
    fprintf(stderr, "\n");
    if (run->db) {
        print_resumption(run);
    }
}

/* A seed that hangs is the likeliest one to be in flight, and may not count as stuck yet. */
static void name_discarded(const struct run *run, const struct campaign *campaign)
{
    enum { NAMED_MAX = 8 };
    fprintf(stderr,
            "faultline %s: --time ended during these runs, which were discarded:", run->command->name);
    for (size_t i = 0; i < campaign->undone_count && i < NAMED_MAX; i++) {
        const struct campaign_undone *undone = &campaign->undone[i];
        fprintf(stderr, "%s %s", i == 0 ? "" : ",", exhaust_run_name(undone->scenario, undone->seed).text);
        if (campaign->tally_count > 1) {
            fprintf(stderr, " of \"%s\"", undone->scenario->name);
        }
    }
    if (campaign->undone_count > NAMED_MAX) {
        fprintf(stderr, ", and %zu more", campaign->undone_count - NAMED_MAX);
    }
    fputc('\n', stderr);
}

/* A campaign that checked nothing has not held, and users want to know why. */
static void explain_nothing(const struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    char why[80] = "no run finished";
    if (campaign_stop_signal() != 0) {
        return;
    }
    if (run->campaign.time_ns > 0) {
        (void)snprintf(why, sizeof why, "--time expired before any run finished");
    } else if (plan->shard_count > 0) {
        (void)snprintf(why, sizeof why, "shard %u of %u has no seeds", (unsigned)plan->shard,
                       (unsigned)plan->shard_count);
    }
    fprintf(stderr, "faultline %s: nothing was checked: %s\n", run->command->name, why);
}

/* Returns false after naming each report that could not be written. */
static bool write_reports(struct run *run, const struct campaign *campaign)
{
    const char *failed[REPORT_FILES_MAX];
    if (run->db && run->plan.options.server && !report_db_has_failed(run->db)) {
        report_diagrams_keep(campaign);
        for (size_t i = 0; i < campaign->tally_count; i++) {
            report_db_put_events(run->db, &campaign->tallies[i]);
        }
    }
    run->files.figures = run->figures;
    uint32_t count = report_write(&run->files, campaign, failed);
    for (uint32_t i = 0; i < count; i++) {
        (void)report_write_error(run->command->name, failed[i], errno);
    }
    if (run->coverage_path && !report_functions_write(&run->functions, run->coverage_path)) {
        (void)report_write_error(run->command->name, run->coverage_path, errno);
        count++;
    }
    if (run->db) {
        bool is_whole = campaign->tallied == campaign->plan.task_count;
        report_db_put_end(run->db, campaign->gap_count > 0 ? REPORT_DB_STOPPED
                                   : is_whole              ? REPORT_DB_DONE
                                                           : REPORT_DB_LATE);
    }
    if (run->db && !report_db_end(run->db)) {
        (void)report_write_error(run->command->name, run->db_path, errno);
        count++;
    }
    if (!report_github_annotated(campaign, &run->files.annotation, stderr)) {
        fprintf(stderr, "faultline %s: GITHUB_STEP_SUMMARY: cannot be written\n", run->command->name);
        count++;
    }
    char error[REPORT_TEXT_MAX];
    if (run->figures && report_figures_end(run->figures, campaign, error) != REPORT_FIGURES_DRAWN) {
        fprintf(stderr, "faultline %s: %s\n", run->command->name, error);
        return false;
    }
    return count == 0;
}

/* A night whose reports are lost forgets nothing. It also has no summary, so that its log ends with that error. */
static bool write_all(struct run *run, const struct campaign *campaign)
{
    bool is_written = write_reports(run, campaign);
    is_written = cmd_night_renew(&run->night, campaign, &run->words, is_written) && is_written;
    if (run->summary_path && is_written) {
        is_written =
            cmd_summary_write(run->summary_path, campaign, &run->words, run->files.trend, run->db_path);
        run->summary_path = NULL;
    }
    return is_written;
}

static void take_coverage(struct run *run)
{
    cmd_coverage_collect(run->plan.options.target, &run->functions);
    if (run->db) {
        report_db_join_functions(run->db, &run->functions);
    }
    run->campaign.functions = &run->functions;
    if (!run->files.tap && run->printer.volume != CAMPAIGN_QUIET) {
        report_functions_print(&run->functions, run->printer.volume == CAMPAIGN_LOUD, stdout);
    }
}

/* The diagnosis of an operator's files appears once: in place of a table or above it, or else here. */
static void print_conclusion(const struct run *run, const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *objection = campaign_deciding_objection(&conclusion);
    bool is_loud = run->printer.volume == CAMPAIGN_LOUD;
    bool is_sweep = campaign->tally_count > 0 && campaign_is_setting(&campaign->tallies[0]);
    bool has_table =
        run->printer.is_brief || is_sweep || (run->printer.with_claims && campaign_has_modes(campaign));
    if (!objection || !campaign_objection_is_diagnosis(objection) || (!has_table && !is_loud)) {
        campaign_print_conclusion(stdout, campaign);
        return;
    }

    if (is_loud) {
        putchar('\n');
        campaign_print_cluster(stdout, campaign, campaign->tallies[0].scenario->cluster_summary);
    }
    printf("%s: see the diagnosis of your cluster above\n", campaign_verdict_word(objection->verdict));
    (void)fflush(stdout);
}

static void print_ending(struct run *run, const struct campaign *campaign)
{
    if (run->sure.most > 0) {
        cmd_sure_print(&run->sure, campaign, stdout);
    }
    if (run->command->says_speed && campaign_is_loud(&run->printer)) {
        print_speed(campaign);
    }
    if (run->files.trend) {
        putchar('\n');
        report_trend_print(run->files.trend, stdout);
    }
    campaign_print_sum(&run->printer, campaign);
    print_conclusion(run, campaign);
}

int cmd_run_report(struct run *run, const struct campaign *campaign)
{
    campaign_progress_clear(&run->progress);
    int status = campaign_exit_status(campaign);
    run->campaign.bugs = script_catalogue_bugs(run->plan.options.target);
    if (run->coverage_path) {
        take_coverage(run);
    }
    if (campaign->stopped != 0) {
        explain_stop(run, campaign);
    } else if (status == CMD_HELD && campaign->undone_count > 0 && run->printer.volume != CAMPAIGN_QUIET) {
        (void)fflush(stdout);
        name_discarded(run, campaign);
    }
    if (campaign->tallied == 0 && !cmd_run_cannot_store(run)) {
        explain_nothing(run);
    }
    if (run->command->print) {
        run->command->print(run, campaign);
        return write_all(run, campaign) || status != CMD_HELD ? status : CMD_UNJUDGED;
    }

    run->printer.last = cmd_last_remember_campaign(campaign);
    if (strcmp(run->command->name, "run") == 0 && !run->plan.options.exhaust) {
        cmd_night_note_last(campaign);
    }
    struct campaign_options model_options;
    struct campaign model;
    if (run->printer.with_claims && run->plan.options.server &&
        cmd_run_model(campaign, &model_options, &model)) {
        run->files.model = &model;
    }
    if (!run->files.tap) {
        if (run->printer.is_brief) {
            campaign_print_brief(&run->printer, campaign, run->files.model);
        } else if (run->files.model) {
            cmd_print_claims_beside_model(&model, campaign, stdout);
        } else if (run->printer.with_claims) {
            campaign_print_claims(&run->printer, campaign);
        }
        bool has_replaced_summary = run->printer.volume == CAMPAIGN_LOUD && campaign_has_modes(campaign);
        if (has_replaced_summary && run->plan.options.cluster[0]) {
            campaign_answer_print(stdout, campaign);
        }
        print_ending(run, campaign);
    }
    bool is_written = write_all(run, campaign);
    if (run->files.model) {
        campaign_release(&model);
        run->files.model = NULL;
    }
    return is_written || status != CMD_HELD ? status : CMD_UNJUDGED;
}
