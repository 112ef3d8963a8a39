/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/run.h"

#include "reports/origin.h"
#include "reports/stored_gates.h"
#include "reports/write_error.h"
#include "sim/base/file_guard.h"
#include "sim/base/host_image.h"
#include "sim/base/memory.h"
#include "sim/campaign/brief.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/modes/changes.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/run_options.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/text.h"
#include "sim/campaign/turns.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/workers/cpu_count.h"
#include "sim/campaign/workers/stop.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/coverage.h"
#include "sim/cmd/find.h"
#include "sim/cmd/folder.h"
#include "sim/cmd/guesses.h"
#include "sim/cmd/last.h"
#include "sim/cmd/native.h"
#include "sim/cmd/request.h"
#include "sim/cmd/server_checks.h"
#include "sim/cmd/sweep_files.h"
#include "sim/script/diagnostics/run_warnings.h"
#include "sim/servers/drivers/drivers.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void on_scenario(void *context, const struct campaign *campaign, const struct campaign_tally *tally)
{
    struct run *run = context;
    campaign_progress_clear(&run->progress);
    if (cmd_sweep_files_changed(run->used_files)) {
        return;
    }
    if (run->db) {
        report_db_put_events(run->db, tally);
    }
    bool is_in_advice = campaign_is_setting(tally) && campaign_verdict_of(tally) == CAMPAIGN_VERDICT_HELD &&
                        run->printer.volume != CAMPAIGN_LOUD;
    if (!run->command->print && !run->files.tap && !is_in_advice && !campaign_failures_wait(&run->printer, campaign)) {
        run->printer.last = campaign_is_loud(&run->printer) ? NULL : cmd_last_remember_scenario(campaign, tally);
        campaign_print_scenario(&run->printer, campaign, tally);
    }
}

static void on_run(void *context, const struct campaign_unit *unit, uint64_t seed,
                   const struct campaign_result *result)
{
    struct run *run = context;
    bool is_there = run->is_recalled;
    run->is_recalled = false;
    cmd_sweep_files_update(run->used_files, run->db);
    if (cmd_sweep_files_changed(run->used_files)) {
        return;
    }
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
    char *stale = NULL;
    if (run->resumes && run->used_files) {
        bool is_merged =
            report_db_has_fact(run->db_path, REPORT_FACT_SHARDED) && run->plan.options.shard_count <= 1;
        stale = cmd_sweep_files_find_stale(run->db_path, !is_merged);
    }
    if (stale) {
        (void)snprintf(error, SCRIPT_TEXT_MAX,
                       "%.300s: belongs to another campaign: its runs have read %.300s, which has changed; restore that "
                       "file or use a new results file", run->db_path, stale);
        free(stale);
        return false;
    }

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
        bool is_first_round = !run->made;
        if (run->used_files && is_first_round && run->printer.volume != CAMPAIGN_QUIET) {
            size_t count = run->campaign.known_count;
            fprintf(stderr, "faultline sweep: reused %zu run%s from %s\n", count, count == 1 ? "" : "s", run->db_path);
        }
        return true;
    }
    for (uint32_t i = 0; i < run->plan.options.param_count; i++) {
        report_db_put_param(run->db, &run->plan.options.params[i]);
    }
    if (run->used_files) {
        cmd_sweep_files_put_build(run->db);
    }
    if (run->used_files && plan->shard_count > 1 && !cmd_folder_knows_inputs(plan)) {
        report_db_put_fact(run->db, REPORT_FACT_SHARDED);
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
    return cmd_run_cannot_store(run) || cmd_sweep_files_changed(run->used_files);
}

static void note_left_out(const struct run *run, const struct campaign_plan *plan);

/* The old results file stays until all that could be wrong with a command line is known. */
static bool on_plan(void *context, const struct campaign_plan *plan, char error[SCRIPT_TEXT_MAX])
{
    struct run *run = context;
    cmd_plan_doubt(plan);
    note_left_out(run, plan);
    if (run->night.before.is_whole_campaign && plan->retried_count == 0 && !run->plan.options.has_seeds) {
        fputs("faultline run: --retry last: none of these scenarios has failed, so all run\n", stderr);
    }
    if (plan->unselected_count > 0 && !run->has_planned) {
        fprintf(stderr, "faultline %s: warning: the selection leaves out %zu of the remembered failures\n",
                run->command->name, plan->unselected_count);
    }
    if (run->figures && !run->has_tables_only && !run->has_planned) {
        warn_without_gnuplot(plan);
    }
    run->has_planned = true;
    if (run->command->planned) {
        run->command->planned(run, plan);
    }
    sim_guard_clear_old_verdicts(); /* A campaign may be killed before it can do so. */
    if (run->db_path && !open_db(run, plan, error)) {
        return false;
    }
    if (run->db && run->against.has_limit) {
        report_db_put_gate(run->db, run->against.paths[run->against.count - 1], run->against.limit_percent);
    }
    cmd_sweep_files_update(run->used_files, run->db);
    free(run->made);
    run->made = report_made(run->db, plan, &run->words);
    run->campaign.made = run->made;
    if (run->lacks_subject) {
        campaign_short_print_subject(&run->printer, &run->plan.options, plan);
        run->lacks_subject = false;
    }
    return true;
}

static void on_recall(void *context, const struct campaign_unit *unit, uint64_t seed,
                      struct base_buffer *result)
{
    struct run *run = context;
    report_db_recall(run->db, unit->scenario, seed, result);
    run->is_recalled = true;
}

/* Only the end of a campaign decides, but its user should not wait for hours to learn of a typing error. */
static void warn_about_inputs(struct run *run, const struct campaign *campaign)
{
    enum { RUNS_BEFORE_WARNING = 20 };
    if (run->has_checked_inputs || campaign->tallies[campaign->tally_count - 1].runs < RUNS_BEFORE_WARNING) {
        return;
    }
    run->has_checked_inputs = true;
    const struct check_evidence *unused = campaign_unused_input(campaign->tallies, campaign->tally_count);
    if (unused && campaign_input_is_mistake(unused)) {
        char text[SCRIPT_TEXT_MAX];
        campaign_progress_clear(&run->progress);
        fprintf(stderr, "faultline %s: warning: so far, %s\n", run->command->name, campaign_input_text(unused, text));
    }
}

static void on_progress(void *context, const struct campaign *campaign)
{
    struct run *run = context;
    if (run->db) {
        report_db_keep(run->db);
    }
    cmd_night_keep(&run->night, campaign);
    warn_about_inputs(run, campaign);
    campaign_progress_clear(&run->progress);
    script_warnings_print_urgent();
    campaign_progress_show(&run->progress, campaign);
}

static bool has_default_scenarios(const struct run *run)
{
    return run->command->folder || run->plan.options.cluster[0];
}

/* Defaults, and what follows from what was said. */
static const char *default_scenarios(const struct run *run)
{
    const char *server = run->plan.options.server;
    if (!run->command->folder) {
        bool is_sweep = run->command->kind == CAMPAIGN_EXPERIMENTS;
        return cmd_find_scenarios(is_sweep ? "servers/claims/timeouts.lua" : "servers/claims/modes.lua");
    }
    if (!server) {
        return cmd_find_scenarios(run->command->folder);
    }
    if (run->plan.options.base_binaries[0]) {
        return cmd_find_scenarios("swarm/comparison.lua");
    }
    return cmd_find_scenarios(strcmp(server, "etcd") == 0 ? "swarm/servers.lua" : "swarm/drivers.lua");
}

/* A resumed campaign names its scenarios, so their path decides, and not whether the user has left it out. */
static void recognise_shipped_campaign(struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    if (plan->path_count == 1) {
        run->runs_default_scenarios = strcmp(plan->paths[0], default_scenarios(run)) == 0;
        run->runs_etcd_fuzzer = strcmp(plan->paths[0], cmd_find_scenarios("swarm/servers.lua")) == 0;
    }
}

/* A user who chooses faults or parameters has another subject than the first start. */
static bool runs_default_server_fuzzer(const struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    bool has_usual_faults = !plan->faults || strcmp(plan->faults, "all") == 0;
    return run->command->folder && plan->server && has_usual_faults && !cmd_has_own_parameters(plan) &&
           !plan->cluster[0] && run->runs_default_scenarios;
}

static void note_left_out(const struct run *run, const struct campaign_plan *plan)
{
    const struct campaign_plan_options *options = &run->plan.options;
    bool is_default = run->command->folder && options->server && !options->base_binaries[0] &&
                      run->runs_default_scenarios;
    if (is_default && !run->has_planned) {
        cmd_note_left_out(options, plan, strcmp(options->server, "etcd") == 0);
    }
}

/* Episodes build their own clusters, and their trials or plants would be those of another subject. */
static bool runs_episodes(const struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    bool is_default = run->command->folder && plan->server && run->runs_etcd_fuzzer;
    return is_default && !plan->cluster[0] && !plan->compose && !plan->plant && !plan->exhaust;
}

/* A file that cannot be read gets its error later. */
static bool has_scenario_of_whole_server(const struct campaign_plan_options *options)
{
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX];
    if (!campaign_plan_open(&plan, options, error)) {
        return false;
    }

    bool has_any = false;
    for (size_t slot = 0; slot < plan.unit_count; slot++) {
        has_any |= campaign_scenario_has_tag(plan.units[slot].scenario, CAMPAIGN_WHOLE_SERVER_TAG);
    }
    campaign_plan_release(&plan);
    return has_any;
}

/* The status of a scenario or a fault that the user has chosen says nothing about a driver's first boot. */
static bool tests_whole_server(const struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    bool has_selection = !campaign_selects_name(plan, CAMPAIGN_FIRST_BOOT_NAME) || plan->tags[0] || plan->claims[0];
    bool is_ordinary = !plan->native && !plan->plant && !plan->exhaust && !plan->base_binaries[0];
    if (has_selection || !is_ordinary) {
        return false;
    }
    return runs_default_server_fuzzer(run) || has_scenario_of_whole_server(plan);
}

static void prepare(struct run *run)
{
    if (runs_default_server_fuzzer(run)) {
        run->plan.options.first_start = cmd_find_scenarios("procedures/first-start.lua");
        run->plan.options.snapshots = cmd_find_scenarios("swarm/snapshots.lua");
        run->plan.options.membership = cmd_find_scenarios("swarm/membership.lua");
    }
    if (runs_episodes(run)) {
        run->plan.options.second_fuzzer = cmd_find_scenarios("swarm/episodes.lua");
    }
    run->plan.options.is_endless = run->campaign.time_ns > 0;
    run->campaign.plan = run->plan.options;
    if (run->campaign.jobs == 0) {
        run->campaign.jobs = campaign_cpu_count();
    }
    run->printer.out = stdout;
    run->printer.has_colour = campaign_wants_colour(stdout);
    run->printer.with_demands = run->command->kind == CAMPAIGN_EXPERIMENTS;
    run->printer.is_brief = run->printer.is_brief && run->printer.volume != CAMPAIGN_LOUD;
    campaign_progress_init(&run->progress, stderr);
    if (run->printer.volume == CAMPAIGN_QUIET) {
        run->progress.interval_ns = 0;
    }
    run->progress.says_quarters = run->printer.is_brief && run->printer.volume != CAMPAIGN_QUIET;
    run->campaign.with_events = true;
    bool has_files = run->db_path || run->figures_path || run->files.json || run->files.html ||
                     run->files.junit || run->files.tap || getenv("GITHUB_ACTIONS");
    run->campaign.shows_each_finding_once = !campaign_is_loud(&run->printer) && !has_files;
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
    run->campaign.run_done = run->db_path || run->used_files ? on_run : NULL;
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
    if (!run->has_planned) {
        cmd_guess_paths(&run->plan.options);
    }
    report_figures_free(run->figures);
    run->figures = NULL;
    return run->has_storage_error || campaign_stop_signal() != 0 ? CMD_UNJUDGED : CMD_WRONG;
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

static bool open_target(struct run *run)
{
    const struct campaign_plan_options *options = &run->plan.options;
    const char *name = run->command->name;
    bool is_open = cmd_native_allows(options, name, run->campaign.verify ? "--verify" : NULL) &&
                   cmd_native_allows(options, name, run->coverage_path ? "--coverage" : NULL) &&
                   cmd_plan_use_core(&run->plan, name) &&
                   (!options->native || cmd_native_begin(&run->plan, name));

    recognise_shipped_campaign(run); /* Only now has a fuzzer replaced the path of a Compose file. */
    if (is_open && driver_has_suspect_boot(&run->plan.target) && tests_whole_server(run)) {
        return cmd_plan_add_suspect_boot(&run->plan, name);
    }
    return is_open;
}

static bool sweeps_description(const struct run *run)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    return run->command->kind == CAMPAIGN_EXPERIMENTS && plan->cluster[0] && run->runs_default_scenarios;
}

static bool run_until_settled(struct run *run, struct campaign *campaign, char error[SCRIPT_TEXT_MAX])
{
    while (campaign_run(campaign, &run->campaign, error)) {
        if (!run->command->revise || !run->command->revise(run, campaign)) {
            return true;
        }

        campaign_progress_clear(&run->progress);
        campaign_release(campaign);
        if (run->db) { /* The next round replaces the file. */
            (void)report_db_end(run->db);
            run->db = NULL;
        }
        report_words_release(&run->words);
        prepare(run);
    }
    return false;
}

/* Returns false, after saying so, if the runs are those of two builds. Only the first one's have been stored. */
static bool conclude_used_files(struct run *run, const struct campaign *campaign)
{
    const char *changed = cmd_sweep_files_changed(run->used_files);
    if (changed) {
        campaign_progress_clear(&run->progress);
        fprintf(stderr, "faultline sweep: not judged: %s changed during the sweep; run it again\n", changed);
        report_figures_free(run->figures);
    }

    if (run->db && changed) {
        report_db_put_end(run->db, REPORT_DB_STOPPED);
        (void)report_db_end(run->db);
    } else if (run->db) {
        report_db_put_used_hashes(run->db);
        free(run->made);
        run->made = report_made(run->db, &campaign->plan, &run->words);
        run->campaign.made = run->made;
    }
    return !changed;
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
    if ((run->against.count > 0 || run->against.has_limit) && !report_trend_init(&run->trend, &run->against, why)) {
        fprintf(stderr, "faultline %s: --against: %s\n", run->command->name, why);
        return CMD_WRONG;
    }
    if (!report_trend_is_comparable(&run->trend, &run->plan.options, why)) {
        fprintf(stderr, "faultline %s: --against: %s\n", run->command->name, why);
        report_trend_release(&run->trend);
        return CMD_WRONG;
    }
    int status = cmd_night_read(&run->night, run->command->name);
    if (status != CMD_HELD) {
        report_trend_release(&run->trend);
        return status;
    }
    run->campaign.remembered = &run->night.before;
    if (!open_stores(run, error)) {
        run->has_storage_error = report_is_storage_error(errno);
        return refuse(run, error);
    }
    campaign_stop_catch();
    if (sweeps_description(run)) {
        run->progress.says_quarters = run->printer.volume != CAMPAIGN_QUIET;
        cmd_sweep_choose_changes(run);
    }
    bool has_own_opening = run->command->print || run->printer.is_brief || run->files.tap || sweeps_description(run);
    run->lacks_subject = run->printer.volume == CAMPAIGN_NORMAL && !has_own_opening;
    if (run->campaign.sure_most > 0 && !make_sure(run, error)) {
        return refuse(run, error);
    }
    if (!run_until_settled(run, &campaign, error)) {
        return refuse(run, error);
    }
    if (run->against.count > 0) {
        report_trend_end(&run->trend, &campaign, run->db_path ? run->db_path : "this campaign");
        campaign.changes = run->trend.changes;
    }
    if (run->trend.count > 0) {
        run->files.trend = &run->trend;
    }

    struct report_gates gates = {0};
    struct report_trend of_gates = {0};
    if (run->resumes && !run->against.has_limit) {
        report_db_own_gates(run->db, &gates);
    }
    if (!report_gates_compare(&gates, &campaign, run->db_path, &of_gates, why)) {
        (void)report_db_end(run->db);
        status = refuse(run, why);
    } else if (run->used_files && !conclude_used_files(run, &campaign)) {
        status = CMD_UNJUDGED;
    } else {
        if (of_gates.changes) {
            campaign.changes = of_gates.changes;
            run->files.trend = &of_gates;
        }
        status = cmd_run_report(run, &campaign);
    }
    run->files.trend = NULL;
    campaign_release(&campaign);
    report_trend_release(&of_gates);
    report_gates_release(&gates);
    report_trend_release(&run->trend);
    return status;
}

/* Take over what the campaign of the results file was asked for. false: it was complained
 * about. */
static bool take_asked(struct run *run, struct cmd_line *arguments)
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
    if (run->may_start && arguments->word_count == 0 && has_default_scenarios(run)) {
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
        !cmd_request_is_complete(&given, &run->words, command->derived_params, error)) {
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
    if (!cmd_request_resume(&run->words, &arguments->command, &run->resumed)) {
        return false;
    }
    arguments->words = sim_resize(arguments->words, (run->resumed.count + 1) * sizeof arguments->words[0]);
    arguments->word_count = 0;
    for (size_t i = 0; i < run->resumed.count; i++) {
        if (!run->resumed.words[i].option) {
            arguments->words[arguments->word_count++] = run->resumed.words[i].value;
        }
    }
    cmd_night_take_options(&run->night, &run->resumed);
    run->plan.options.param_count = 0;
    campaign_run_options_clear(&run->plan.options);
    return cmd_run_read_request(run, &run->resumed, NULL);
}

void cmd_run_init(struct run *run, const struct command *command)
{
    run->command = command;
    run->plan.options.kind = command->kind;
    run->printer.volume = CAMPAIGN_NORMAL;
}

int cmd_run_finish(struct run *run, struct cmd_line *arguments, bool is_read)
{
    const struct command *command = run->command;
    int status = CMD_WRONG;
    run->summary_path = cmd_text(arguments, OPTION_SUMMARY);
    cmd_night_take_options(&run->night, &arguments->command);
    run->campaign.memory_options = &run->night.options;
    bool is_planned =
        is_read && cmd_plan_find_shard(&run->plan, command->name) &&
        (!run->resumes || (take_asked(run, arguments) && cmd_plan_find_shard(&run->plan, command->name)));
    if (!is_planned) {
        status = CMD_WRONG;
    } else if (arguments->word_count == 0 && !has_default_scenarios(run)) {
        fprintf(stderr, "faultline %s: found no PATH, expected scenario files or folders\n", command->name);
        if (command->kind == CAMPAIGN_SCENARIOS) {
            cmd_guess_no_path(&run->plan.options);
        }
    } else {
        if (arguments->word_count == 0) {
            arguments->words[arguments->word_count++] = default_scenarios(run);
        }
        run->plan.options.paths = arguments->words;
        run->plan.options.path_count = arguments->word_count;
        if (command->kind == CAMPAIGN_EXPERIMENTS) {
            run->used_files = cmd_sweep_files_new();
        }
        if (open_target(run)) {
            if (run->printer.volume != CAMPAIGN_QUIET) {
                cmd_print_first_boot(run->plan.options.target, stderr);
            }
            if (command->derive && !run->resumes) {
                command->derive(run);
            }
            prepare(run);
            status = run_campaign(run);
        }
    }
    if (run->summary_path) {
        cmd_summary_print_repetition(&arguments->command);
    }
    cmd_night_release(&run->night);
    report_db_lock_release(&run->db_lock);
    report_db_lock_release(&run->folder_lock);
    report_words_release(&run->words);
    report_costs_release(&run->plan.costs);
    report_functions_release(&run->functions);
    cmd_sweep_files_free(run->used_files);
    free(run->stored_functions);
    free(run->known);
    free(run->made);
    free(run->sure.trials);
    campaign_command_release(&run->resumed);
    return status;
}

/* Returns false after printing an error. */
static bool prepare_last_failures(struct run *run, struct cmd_line *line)
{
    cmd_night_take_options(&run->night, &line->command);
    if (!cmd_night_retries_last(&line->command) || run->resumes || run->command->folder) {
        return true;
    }
    if (run->plan.options.exhaust) {
        fputs("faultline run: --retry: found last with --exhaust, expected a memory or results file\n",
              stderr);
        return false;
    }

    if (line->word_count == 0) {
        cmd_night_add_last_files(&run->night, line);
    }
    if (line->word_count == 0) {
        fputs("faultline run: --retry last: nothing has failed in this folder; name the scenarios to run\n",
              stderr);
    }
    return line->word_count > 0;
}

/* Returns false after printing an error. */
static bool prepare_saved_image(const struct run *run, const struct cmd_line *line)
{
    const struct campaign_plan_options *plan = &run->plan.options;
    const char *folder = cmd_text(line, OPTION_SAVE_IMAGE);
    if (folder && (!plan->server || plan->image || plan->native)) {
        fprintf(stderr, "faultline %s: --save-image: expected --server, without --image or --native\n",
                run->command->name);
        return false;
    }
    if (folder && !sim_host_image_save_into(folder)) {
        fprintf(stderr, "faultline %s: --save-image: %s: %s\n", run->command->name, folder,
                errno == ENOTEMPTY ? "found other files, expected a new folder or an earlier image"
                                   : strerror(errno));
        return false;
    }
    return true;
}

static int start(struct cmd_line *line, const struct command *command)
{
    struct run *run = sim_allocate(sizeof *run);
    cmd_run_init(run, command);
    bool is_read = cmd_run_read(run, line, NULL);
    cmd_find_words(line);
    is_read = is_read && prepare_last_failures(run, line) && prepare_saved_image(run, line);
    if (is_read && command->kind == CAMPAIGN_SCENARIOS && !command->folder) {
        cmd_choose_five_failures(run, line);
    }
    if (line->word_count == 0 && run->plan.options.cluster[0] && !command->folder) {
        run->printer.is_brief |= command->kind == CAMPAIGN_SCENARIOS;
    }
    if (is_read && cmd_named(command->name)->adds_faults) {
        cmd_plan_default_faults(&run->plan, line->words, line->word_count);
    }
    int status = cmd_run_finish(run, line, is_read);
    free(run);
    return status;
}

int cmd_run(struct cmd_line *line)
{
    static const struct command run = {.name = "run", .kind = CAMPAIGN_SCENARIOS};
    return start(line, &run);
}

int cmd_fuzz(struct cmd_line *line)
{
    static const struct command fuzz = {
        .name = "fuzz", .kind = CAMPAIGN_SCENARIOS, .folder = "swarm", .says_speed = true};
    return start(line, &fuzz);
}

int cmd_sweep(struct cmd_line *line)
{
    static const struct command sweep = {.name = "sweep", .kind = CAMPAIGN_EXPERIMENTS};
    return start(line, &sweep);
}
