/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/ci/github.h"
#include "reports/db/db_functions.h"
#include "reports/db/db_lock.h"
#include "reports/db/db_request.h"
#include "reports/html/diagram.h"
#include "reports/origin.h"
#include "reports/plot/figures.h"
#include "reports/report.h"
#include "reports/trend.h"
#include "reports/write_error.h"
#include "sim/campaign/arguments.h"
#include "sim/campaign/brief.h"
#include "sim/campaign/campaign.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/progress.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/stop.h"
#include "sim/cmd/claims_table.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/coverage.h"
#include "sim/cmd/find.h"
#include "sim/cmd/folder.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/request.h"
#include "sim/cmd/until_sure.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { TRIALS_MAX = 1000000000 };

/* What run, fuzz and sweep differ in. */
struct command {
    const char *name;
    const char *usage;
    const struct campaign_argument *known;
    uint32_t known_count;
    enum campaign_plan_kind kind;
    const char *folder; /* Of scenarios/, when no path is given; NULL: one has to be. */
    bool says_speed;
    bool adds_faults;
};

struct run {
    struct cmd_plan plan; /* First: shared setters take it. */
    struct campaign_options campaign;
    struct campaign_printer printer;
    struct campaign_progress progress;
    struct report_files files;
    struct report_trend_paths against;
    struct report_trend trend; /* Since those. */
    const char *coverage_path;
    struct report_functions functions;
    bool *stored_functions;
    const char *db_path;
    struct report_db *db;      /* NULL: not asked for, or not yet open. */
    bool resumes;              /* The campaign of that file. */
    bool is_recalled;          /* The run that is tallied next is in the file. */
    struct report_words words; /* What decides which runs there are. */
    uint64_t *known;           /* Tasks that are done. */
    struct cmd_sure sure;
    bool is_making_sure; /* Of this campaign nobody is told. */
    char *made;          /* What makes the results (reports/origin.h). */
    char sweep_db[CMD_FOLDER_MAX];
    bool has_tables_only;
    const char *figures_path;       /* The folder for what an experiment found. */
    struct report_figures *figures; /* NULL: not asked for. */
    const struct command *command;
    bool may_start; /* --resume-or-start */
    bool has_planned;
    bool has_storage_error;
    struct report_db_lock db_lock;
    struct report_db_lock folder_lock;
};

static bool set_jobs(void *target, const char *value)
{
    struct run *run = target;
    uint64_t jobs = 0;
    if (!campaign_text_u64(value, &jobs) || jobs == 0 || jobs > CAMPAIGN_WORKERS_MAX) {
        return false;
    }
    run->campaign.jobs = (uint32_t)jobs;
    return true;
}

static bool set_time(void *target, const char *value)
{
    struct run *run = target;
    return campaign_text_duration(value, &run->campaign.time_ns) && run->campaign.time_ns > 0;
}

static bool set_seed_time(void *target, const char *value)
{
    struct run *run = target;
    return campaign_text_duration(value, &run->campaign.seed_ns) && run->campaign.seed_ns > 0;
}

static bool set_verify(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->campaign.verify = true;
    return true;
}

static bool set_fail_fast(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->campaign.fail_fast = true;
    return true;
}

static bool set_claims(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.with_claims = true;
    return true;
}

static bool set_brief(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.is_brief = true;
    return true;
}

static bool set_quiet(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.volume = CAMPAIGN_QUIET;
    return true;
}

static bool set_loud(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->printer.volume = CAMPAIGN_LOUD;
    return true;
}

static bool set_json(void *target, const char *value)
{
    struct run *run = target;
    run->files.json = value;
    return value[0] != '\0';
}

static bool set_html(void *target, const char *value)
{
    struct run *run = target;
    run->files.html = value;
    return value[0] != '\0';
}

static bool set_against(void *target, const char *value)
{
    struct run *run = target;
    return report_trend_path(&run->against, value);
}

static bool set_junit(void *target, const char *value)
{
    struct run *run = target;
    run->files.junit = value;
    return value[0] != '\0';
}

static bool set_db(void *target, const char *value)
{
    struct run *run = target;
    run->db_path = value;
    return value[0] != '\0';
}

static bool set_resume(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->resumes = true;
    return true;
}

static bool set_resume_or_start(void *target, const char *value)
{
    struct run *run = target;
    run->may_start = true;
    return set_resume(target, value);
}

static bool set_tap(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->files.tap = true;
    return true;
}

static bool set_figures(void *target, const char *value)
{
    struct run *run = target;
    run->figures_path = value;
    return value[0] != '\0';
}

static bool set_tables(void *target, const char *value)
{
    (void)value;
    struct run *run = target;
    run->has_tables_only = true;
    return true;
}

static bool set_sure(void *target, const char *value)
{
    struct run *run = target;
    return campaign_text_u64(value, &run->campaign.sure_most) && run->campaign.sure_most > 0 &&
           run->campaign.sure_most <= TRIALS_MAX;
}

static bool set_trials(void *target, const char *value)
{
    struct run *run = target;
    struct campaign_plan_options *plan = &run->plan.options;
    plan->has_seeds = true;
    plan->seed_first = 1;
    return campaign_text_u64(value, &plan->seed_last) && plan->seed_last > 0;
}

static bool set_no_checkpoints(void *target, const char *value)
{
    (void)value;
    ((struct run *)target)->campaign.avoids_checkpoints = true;
    return true;
}

static bool set_coverage(void *target, const char *value)
{
    ((struct run *)target)->coverage_path = value;
    return value[0] != '\0';
}

static const struct campaign_argument known[] = {
    {"--seeds", "N|A..B", "run each scenario on seeds 1 to N, or A to B", cmd_plan_set_seeds,
     "a positive number, or A..B with A <= B"},
    {"--seed", "N", "run only this seed", cmd_plan_set_seed, "a number"},
    {"--jobs", "N", "number of worker processes (default: available CPUs)", set_jobs,
     "a number from 1 to 1024"},
    {"--time", "DURATION", "stop after this much real time, such as 10min; unfinished runs are discarded",
     set_time, "a duration such as 60s"},
    {"--seed-time", "DURATION", CMD_SEED_TIME_HELP,
     set_seed_time, "a duration such as 90s"},
    {"--filter", "TEXT", "only scenarios whose name contains TEXT", cmd_plan_set_filter, "a string"},
    {"--tag", "TAG", "only scenarios with this tag", cmd_plan_set_tag, "a tag"},
    {"--claim", "ID", "only scenarios that test this claim", cmd_plan_set_claim, "a claim id"},
    {"--scenario", "NAME", CMD_ONE_SCENARIO_HELP, cmd_plan_set_scenario, "a scenario name"},
    {"--param", "NAME=VALUE", "override a script's param()", cmd_plan_set_param, "name=value"},
    CMD_PLAN_CORE,
    CMD_PLAN_PLANT,
    CMD_PLAN_SHARD,
    {"--verify", NULL, "test determinism: run each seed twice and report the first divergence", set_verify,
     NULL},
    {"--no-checkpoints", NULL, "boot a server for every seed, also where seeds share a boot", set_no_checkpoints, NULL},
    {"--claims", NULL, "report the verdict and key metrics of each claim", set_claims, NULL},
    {"--brief", NULL, "print failures, then one line per claim or scenario; -v overrides it", set_brief, NULL},
    {"--fail-fast", NULL, "stop at the first failing run", set_fail_fast, NULL},
    {"--json", "FILE", "write a JSON report", set_json, "a file name"},
    {"--db", "FILE", "store every run in an SQLite results file", set_db, "a file name"},
    {"--resume", NULL, "resume the campaign in the --db file, with its stored options", set_resume, NULL},
    {"--resume-or-start", NULL,
     "resume if the results file holds exactly this campaign; start if there is none", set_resume_or_start,
     NULL},
    {"--html", "FILE", "write an HTML report", set_html, "a file name"},
    {"--against", "DB", REPORT_TREND_HELP, set_against, REPORT_TREND_EXPECTED},
    {"--junit", "FILE", "write a JUnit XML report", set_junit, "a file name"},
    {"--coverage", "FILE", CMD_COVERAGE_HELP, set_coverage, "a file name"},
    {"--tap", NULL, "print TAP instead of the normal output", set_tap, NULL},
    {"-q", NULL, "print only failures", set_quiet, NULL},
    {"-v", NULL, "print all statistics and all distinct failures", set_loud, NULL},
};

static const struct campaign_argument known_to_sweep[] = {
    {"-o", "FOLDER", "write tables (CSV, SQLite) and figures (SVG, PDF) here; stored runs are reused",
     set_figures, "a folder"},
    {"--tables", NULL, "write tables only; does not need gnuplot", set_tables, NULL},
    {"--trials", "N", "run each grid point on seeds 1 to N; too few trials leave expectations open",
     set_trials, "a positive number"},
    {"--until-sure", "N",
     "double a point's trials, up to N, until its confidence intervals decide; needs -o or --db", set_sure,
     "a number from 1 to 1000000000"},
    {"--seeds", "N|A..B", "run each grid point on seeds 1 to N, or A to B for an independent repeat",
     cmd_plan_set_seeds, "a positive number, or A..B with A <= B"},
    {"--seed", "N", "run only this seed", cmd_plan_set_seed, "a number"},
    {"--jobs", "N", "number of worker processes (default: available CPUs)", set_jobs,
     "a number from 1 to 1024"},
    {"--seed-time", "DURATION", CMD_SEED_TIME_HELP,
     set_seed_time, "a duration such as 90s"},
    {"--filter", "TEXT", "only grid points whose name (\"NAME [spread=5]\") contains TEXT",
     cmd_plan_set_filter, "a string"},
    {"--tag", "TAG", "only experiments with this tag", cmd_plan_set_tag, "a tag"},
    {"--scenario", "NAME", "only the experiment or grid point with this name", cmd_plan_set_scenario,
     "an experiment name"},
    {"--param", "NAME=VALUE", "override a script's param()", cmd_plan_set_param, "name=value"},
    CMD_PLAN_CORE,
    CMD_PLAN_SHARD,
    {"--fail-fast", NULL, "stop at the first failing run", set_fail_fast, NULL},
    {"--json", "FILE", "write a JSON report", set_json, "a file name"},
    {"--db", "FILE", "store every run in an SQLite results file", set_db, "a file name"},
    {"--resume", NULL, "resume the campaign in the --db file or the -o folder", set_resume, NULL},
    {"--resume-or-start", NULL,
     "resume if the results file holds exactly this campaign; start if there is none", set_resume_or_start,
     NULL},
    {"--html", "FILE", "write an HTML report", set_html, "a file name"},
    {"--junit", "FILE", "write a JUnit XML report", set_junit, "a file name"},
    {"-q", NULL, "print only failures", set_quiet, NULL},
    {"-v", NULL, "print all statistics and all distinct failures", set_loud, NULL},
};

static void on_scenario(void *context, const struct campaign *campaign, const struct campaign_tally *tally)
{
    struct run *run = context;
    campaign_progress_clear(&run->progress);
    if (run->db) {
        report_db_put_events(run->db, tally);
    }
    if (!run->files.tap) {
        campaign_print_scenario(&run->printer, campaign, tally);
    }
}

static void on_run(void *context, const struct campaign_unit *unit, uint64_t seed,
                   const struct campaign_result *result)
{
    struct run *run = context;
    bool is_there = run->is_recalled;
    run->is_recalled = false;
    if (run->db && !is_there) {
        report_db_put_run(run->db, unit->scenario, seed, result);
    }
    if (run->db && !is_there && run->coverage_path) {
        /* In the run's transaction, so that the file never has a run without its coverage. */
        cmd_coverage_store(run->plan.options.target, run->db, &run->stored_functions);
        report_db_put_measured(run->db, unit->scenario, seed);
    }
    if (run->figures && !run->is_making_sure) {
        report_figures_put_run(run->figures, unit, seed, result);
    }
}

/* The results file that runs are put into. false: `error` says why there is none. */
static bool open_db(struct run *run, const struct campaign_plan *plan, char error[SCRIPT_TEXT_MAX])
{
    bool is_grown = run->resumes;
    if (run->resumes) {
        run->db = report_db_resume(run->db_path, plan, &run->words, error);
    } else if (run->figures && run->db_path == report_figures_db(run->figures)) {
        run->db = cmd_folder_db(run->figures_path, run->db_path, plan, &run->words, &is_grown, error);
    } else {
        run->db = report_db_new(run->db_path, error);
    }
    if (!run->db) {
        run->has_storage_error = report_is_storage_error(errno);
        return false;
    }
    if (is_grown) {
        free(run->known);
        run->known = report_db_known(run->db, plan, &run->campaign.known_count);
        run->campaign.known = run->known;
        return true;
    }
    for (uint32_t i = 0; i < run->plan.options.param_count; i++) {
        report_db_put_param(run->db, &run->plan.options.params[i]);
    }
    report_db_put_plan(run->db, plan, &run->words);
    return true;
}

static void warn_without_gnuplot(const struct campaign_plan *plan)
{
    bool has_figure = false;
    for (size_t i = 0; i < plan->unit_count; i++) {
        has_figure |= script_get(plan->units[i].file, plan->units[i].scenario->number)->figure_count > 0;
    }
    char *gnuplot = campaign_program_find("gnuplot");
    if (has_figure && !gnuplot) {
        fputs("faultline sweep: warning: found no gnuplot, so no figures will be drawn; install it (Debian: "
              "gnuplot-nox) or pass --tables\n",
              stderr);
    }
    free(gnuplot);
}

static bool must_stop(void *context)
{
    const struct run *run = context;
    return (run->db && report_db_has_failed(run->db)) ||
           (run->figures && report_figures_has_failed(run->figures));
}

/* The old results file stays until all that could be wrong with a command line is known. */
static bool on_plan(void *context, const struct campaign_plan *plan, char error[SCRIPT_TEXT_MAX])
{
    struct run *run = context;
    if (!cmd_plan_check_effect(&run->plan, plan, error)) {
        return false;
    }
    cmd_plan_doubt(&run->plan, plan);
    if (run->figures && !run->has_tables_only && !run->has_planned) {
        warn_without_gnuplot(plan);
    }
    run->has_planned = true;
    if (run->db_path && !open_db(run, plan, error)) {
        return false;
    }
    free(run->made);
    run->made = report_made(run->db, plan, &run->words);
    run->campaign.made = run->made;
    return true;
}

static void on_recall(void *context, const struct campaign_unit *unit, uint64_t seed,
                      struct base_buffer *result)
{
    struct run *run = context;
    report_db_recall(run->db, unit->scenario, seed, result);
    run->is_recalled = true;
}

static void on_progress(void *context, const struct campaign *campaign)
{
    struct run *run = context;
    if (run->db) {
        report_db_keep(run->db);
    }
    campaign_progress_show(&run->progress, campaign);
}

/* Processor time of the workers, ns: of a swarm's speed the wall clock says little. */
static uint64_t workers_ns(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    uint64_t seconds = (uint64_t)usage.ru_utime.tv_sec + (uint64_t)usage.ru_stime.tv_sec;
    uint64_t us = (uint64_t)usage.ru_utime.tv_usec + (uint64_t)usage.ru_stime.tv_usec;
    return seconds * 1000000000 + us * 1000;
}

/* How deep a swarm goes: only where somebody looks, for it is another figure each time. Runs that
 * the results file knew took no time. */
static void print_speed(const struct campaign *campaign)
{
    uint64_t took_ns = workers_ns();
    uint64_t made = campaign->tallied - campaign->recalled;
    if (took_ns > 0 && made > 0) {
        printf("%.0f seeds per CPU-hour\n", (double)made / ((double)took_ns / 3.6e12));
    }
}

/* Defaults, and what follows from what was said. */
static const char *default_scenarios(const struct run *run)
{
    const char *server = run->plan.options.server;
    if (!server) {
        return cmd_find_scenarios(run->command->folder);
    }
    return cmd_find_scenarios(strcmp(server, "etcd") == 0 ? "swarm/servers.lua" : "swarm/drivers.lua");
}

static void prepare(struct run *run)
{
    run->plan.options.is_endless = run->campaign.time_ns > 0;
    run->plan.options.kind = run->command->kind;
    run->campaign.plan = run->plan.options;
    if (run->campaign.jobs == 0) {
        run->campaign.jobs = campaign_cpu_count();
    }
    run->printer.out = stdout;
    run->printer.has_colour = campaign_wants_colour(stdout);
    run->printer.with_demands = run->command->kind == CAMPAIGN_EXPERIMENTS;
    run->printer.is_brief = run->printer.is_brief && run->printer.volume != CAMPAIGN_LOUD;
    campaign_progress_init(&run->progress, stderr);
    run->progress.says_quarters = run->printer.is_brief && run->printer.volume != CAMPAIGN_QUIET;
    run->campaign.with_events = true;
    run->campaign.context = run;
    run->campaign.scenario_done = on_scenario;
    run->campaign.progress = on_progress;
    run->campaign.planned = on_plan;
    run->campaign.recall = on_recall;
    run->campaign.must_stop = must_stop;
    if (run->words.count == 0) {
        cmd_request_words(run->command->name, &run->campaign, run->plan.costs_path, &run->words);
    }
}

/* Who ended it, and what was under way. */
static void explain_stop(const struct run *run, const struct campaign *campaign)
{
    fprintf(stderr, "faultline %s: stopped by %s after %" PRIu64 " run%s", run->command->name,
            campaign_stop_name(campaign->stopped), campaign->tallied, campaign->tallied == 1 ? "" : "s");
    for (size_t i = 0; i < campaign->undone_count; i++) {
        fprintf(stderr, "%s \"%s\" seed %" PRIu64, i == 0 ? "; in flight:" : ",",
                campaign->undone[i].scenario->name, campaign->undone[i].seed);
    }
    fprintf(stderr, "\n");
    if (run->db) {
        fputs("resume with: ", stderr);
        campaign_print_program(stderr);
        fprintf(stderr, " %s", run->command->name);
        if (run->figures_path) {
            fputs(run->has_tables_only ? " --tables -o " : " -o ", stderr);
            campaign_print_quoted(stderr, run->figures_path);
        }
        if (!run->figures || strcmp(run->db_path, report_figures_db(run->figures)) != 0) {
            fputs(" --db ", stderr);
            campaign_print_quoted(stderr, run->db_path);
        }
        fputs(" --resume\n", stderr);
    }
}

/* A campaign that judged nothing has not held, and people want to know why. */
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

/* Write all that was asked for. false: something is missing, and was named. */
static bool write_reports(struct run *run, const struct campaign *campaign)
{
    const char *failed[REPORT_FILES_MAX];
    if (run->db && run->plan.options.server && !report_db_has_failed(run->db)) {
        report_diagrams_keep(campaign);
        for (size_t i = 0; i < campaign->tally_count; i++) {
            report_db_put_events(run->db, &campaign->tallies[i]);
        }
    }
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
    if (!report_github(campaign, stderr)) {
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

static int finish(struct run *run, const struct campaign *campaign)
{
    campaign_progress_clear(&run->progress);
    int status = campaign_exit_status(campaign);
    if (run->coverage_path) {
        take_coverage(run);
    }
    if (campaign->stopped != 0) {
        explain_stop(run, campaign);
    }
    if (campaign->tallied == 0 && !must_stop(run)) {
        explain_nothing(run);
    }
    struct campaign_options model_options;
    struct campaign model;
    if (run->printer.with_claims && run->plan.options.server && cmd_run_model(campaign, &model_options, &model)) {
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
        campaign_print_sum(&run->printer, campaign);
        if (run->sure.most > 0) {
            cmd_sure_print(&run->sure, campaign, stdout);
        }
        if (run->command->says_speed && run->printer.volume != CAMPAIGN_QUIET) {
            print_speed(campaign);
        }
    }
    if (run->against.count > 0) {
        report_trend_end(&run->trend, campaign, run->db_path ? run->db_path : "this campaign");
        run->files.trend = &run->trend;
        if (!run->files.tap) {
            putchar('\n');
            report_trend_print(&run->trend, stdout);
        }
    }
    bool is_written = write_reports(run, campaign);
    if (run->files.model) {
        campaign_release(&model);
        run->files.model = NULL;
    }
    return is_written || status != CMD_HELD ? status : CMD_UNJUDGED;
}

/* Open what runs are put into as they end. false: it was complained about. */
static bool open_stores(struct run *run, char error[SCRIPT_TEXT_MAX])
{
    if (run->figures_path) {
        run->figures = report_figures_new(run->figures_path, !run->has_tables_only, error);
        if (!run->figures ||
            !report_db_lock_take(&run->folder_lock, report_figures_db(run->figures), error)) {
            return false;
        }
        run->db_path = run->db_path ? run->db_path : report_figures_db(run->figures);
    }
    run->campaign.run_done = run->db_path || run->figures ? on_run : NULL;
    bool is_locked = run->figures && strcmp(run->db_path, report_figures_db(run->figures)) == 0;
    return !run->db_path || is_locked || report_db_lock_take(&run->db_lock, run->db_path, error);
}

/* Make runs until every row is sure, or its points have as many as they may; the campaign that is told of
 * afterwards finds them in the results file. false: `error` says why not. */
static bool make_sure(struct run *run, char error[SCRIPT_TEXT_MAX])
{
    const struct campaign_options told = run->campaign;
    struct campaign campaign;
    if (!run->db_path || run->plan.options.shard_count > 0) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "--until-sure: found %s, expected %s",
                       run->db_path ? "--shard" : "neither -o nor --db",
                       run->db_path ? "an unsharded campaign" : "one of them, to store the runs");
        return false;
    }
    run->is_making_sure = true;
    run->sure.most = run->campaign.sure_most;
    run->campaign.with_events = false;
    run->campaign.scenario_done = NULL;
    for (bool has_more = true; has_more && campaign_stop_signal() == 0;) {
        if (!campaign_run(&campaign, &run->campaign, error)) {
            return false;
        }
        has_more = cmd_sure_grow(&run->sure, &campaign);
        run->campaign.plan.trials = run->sure.trials;
        report_db_put_end(run->db, campaign.gap_count > 0 ? REPORT_DB_STOPPED : REPORT_DB_DONE);
        campaign_release(&campaign);
        if (!report_db_end(run->db)) {
            run->has_storage_error = true;
            (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: cannot be written: %s", run->db_path,
                           report_write_error_text(errno));
            return false;
        }
        run->resumes = true;
    }
    run->is_making_sure = false;
    run->campaign = told;
    run->campaign.plan.trials = run->sure.trials;
    return true;
}

/* Nothing ran. */
static int refuse(struct run *run, const char *error)
{
    fprintf(stderr, "faultline %s: %s\n", run->command->name, error);
    report_figures_free(run->figures);
    run->figures = NULL;
    return run->has_storage_error ? CMD_UNJUDGED : CMD_WRONG;
}

/* Opening the system under test sets options that identify it, such as --server-build. */
static bool has_stored_target(const struct run *run, char error[REPORT_TEXT_MAX])
{
    struct report_words now = {0};
    cmd_request_words(run->command->name, &run->campaign, run->plan.costs_path, &now);
    bool is_same = cmd_request_agrees(&now, &run->words, error);
    report_words_release(&now);
    return is_same;
}

static int run_campaign(struct run *run)
{
    struct campaign campaign;
    char error[SCRIPT_TEXT_MAX];
    if (run->resumes && !has_stored_target(run, error)) {
        return refuse(run, error);
    }
    const char *unwritable = report_check(&run->files);
    if (unwritable) {
        return report_write_error(run->command->name, unwritable, errno);
    }
    if (run->coverage_path && !cmd_coverage_begin(&run->plan.options, run->coverage_path, run->command->name)) {
        return CMD_WRONG;
    }
    char why[REPORT_TEXT_MAX];
    if (run->against.count > 0 && !report_trend_init(&run->trend, &run->against, why)) {
        fprintf(stderr, "faultline %s: --against: %s\n", run->command->name, why);
        return CMD_WRONG;
    }
    if (!open_stores(run, error)) {
        run->has_storage_error = report_is_storage_error(errno);
        return refuse(run, error);
    }
    campaign_stop_catch();
    if (run->campaign.sure_most > 0 && !make_sure(run, error)) {
        return refuse(run, error);
    }
    if (!campaign_run(&campaign, &run->campaign, error)) {
        return refuse(run, error);
    }
    int status = finish(run, &campaign);
    campaign_release(&campaign);
    report_trend_release(&run->trend);
    return status;
}

/* Take over what the campaign of the results file was asked for. false: it was complained
 * about. */
static bool take_asked(struct run *run, struct campaign_arguments *arguments)
{
    const struct command *command = run->command;
    char error[REPORT_TEXT_MAX] = "--resume: found no --db, expected the results file to resume";
    struct report_words given = {0};
    if (!run->db_path && run->figures_path) {
        (void)snprintf(run->sweep_db, sizeof run->sweep_db, "%s/results.db", run->figures_path);
        run->db_path = run->sweep_db;
    }
    if (run->may_start && run->db_path && !report_db_has_begun(run->db_path)) {
        run->resumes = false;
        return true;
    }
    if (run->may_start && arguments->word_count == 0 && command->folder) {
        arguments->words[arguments->word_count++] = default_scenarios(run);
    }
    run->campaign.plan = run->plan.options;
    run->campaign.plan.paths = arguments->words;
    run->campaign.plan.path_count = arguments->word_count;
    cmd_request_words(command->name, &run->campaign, run->plan.costs_path, &given);
    bool is_good = run->db_path && report_db_asked(run->db_path, &run->words, error) &&
                   cmd_request_agrees(&given, &run->words, error);
    /* --resume inherits omitted options. That may surprise a user who typed a whole command. */
    if (is_good && (run->may_start || arguments->word_count > 0) &&
        !cmd_request_is_complete(&given, &run->words, error)) {
        is_good = !run->may_start;
        if (is_good) {
            fprintf(stderr, "faultline %s: warning: %s, which still applies\n", command->name, error);
        }
    }
    report_words_release(&given);
    if (!is_good) {
        fprintf(stderr, "faultline %s: %s\n", command->name, error);
        return false;
    }
    uint64_t time_ns = run->campaign.time_ns;
    arguments->words = campaign_resize(arguments->words, (run->words.count + 1) * sizeof arguments->words[0]);
    arguments->word_count = 0;
    run->plan.options.param_count = 0;
    campaign_run_options_clear(&run->plan.options);
    for (size_t i = 0; i < run->words.count; i++) {
        const struct report_word *word = &run->words.items[i];
        if (word->option[0] == '\0') {
            arguments->words[arguments->word_count++] = word->value;
        }
        for (uint32_t j = 0; j < command->known_count; j++) {
            if (strcmp(command->known[j].name, word->option) == 0) {
                (void)command->known[j].set(run, word->value);
            }
        }
    }
    run->campaign.time_ns = time_ns > 0 ? time_ns : run->campaign.time_ns;
    return true;
}

static int campaign_command(int argc, char **argv, const struct command *command)
{
    struct run *run = campaign_alloc(sizeof *run);
    run->command = command;
    run->plan.is_fuzzing = command->adds_faults;
    run->printer.volume = CAMPAIGN_NORMAL;
    struct campaign_arguments arguments = {.command = command->name,
                                           .usage = command->usage,
                                           .known = command->known,
                                           .known_count = command->known_count,
                                           .target = run};
    arguments.words = campaign_alloc(((size_t)argc + 1) * sizeof arguments.words[0]);
    int status = CMD_WRONG;
    bool is_read = campaign_arguments_read(&arguments, argc - 1, argv + 1, stderr);
    cmd_find_words(&arguments);
    if (is_read && command->adds_faults) {
        cmd_plan_default_faults(&run->plan, arguments.words, arguments.word_count);
    }
    bool is_planned =
        is_read && !arguments.wants_help && cmd_plan_find_shard(&run->plan, command->name) &&
        (!run->resumes || (take_asked(run, &arguments) && cmd_plan_find_shard(&run->plan, command->name)));
    if (is_read && arguments.wants_help) {
        campaign_arguments_help(&arguments, stdout);
        status = CMD_HELD;
    } else if (!is_planned) {
        status = CMD_WRONG;
    } else if (arguments.word_count == 0 && !command->folder) {
        fprintf(stderr, "faultline %s: found no PATH, expected scenario files or folders\n", command->name);
    } else {
        if (arguments.word_count == 0) {
            arguments.words[arguments.word_count++] = default_scenarios(run);
        }
        run->plan.options.paths = arguments.words;
        run->plan.options.path_count = arguments.word_count;
        if (cmd_plan_use_core(&run->plan, command->name)) {
            prepare(run);
            status = run_campaign(run);
        }
    }
    report_db_lock_release(&run->db_lock);
    report_db_lock_release(&run->folder_lock);
    report_words_release(&run->words);
    report_costs_release(&run->plan.costs);
    report_functions_release(&run->functions);
    free(run->stored_functions);
    free(run->known);
    free(run->made);
    free(run->sure.trials);
    free(arguments.words);
    free(run);
    return status;
}

int cmd_run(int argc, char **argv)
{
    static const struct command run = {.name = "run",
                                       .usage = "PATH… [options]",
                                       .known = known,
                                       .known_count = sizeof known / sizeof known[0],
                                       .kind = CAMPAIGN_SCENARIOS};
    return campaign_command(argc, argv, &run);
}

int cmd_fuzz(int argc, char **argv)
{
    static const struct command fuzz = {.name = "fuzz",
                                        .usage = "[PATH…] [options]",
                                        .known = known,
                                        .known_count = sizeof known / sizeof known[0],
                                        .kind = CAMPAIGN_SCENARIOS,
                                        .folder = "swarm",
                                        .says_speed = true,
                                        .adds_faults = true};
    return campaign_command(argc, argv, &fuzz);
}

int cmd_sweep(int argc, char **argv)
{
    static const struct command sweep = {.name = "sweep",
                                         .usage = "PATH… [options]",
                                         .known = known_to_sweep,
                                         .known_count = sizeof known_to_sweep / sizeof known_to_sweep[0],
                                         .kind = CAMPAIGN_EXPERIMENTS};
    return campaign_command(argc, argv, &sweep);
}
