/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/report.h"
#include "reports/ci/github.h"
#include "reports/db/db_load.h"
#include "reports/db/db_lock.h"
#include "reports/db/db_request.h"
#include "reports/html/html_experiments.h"
#include "reports/stored_gates.h"
#include "reports/systems/sweeps.h"
#include "reports/systems/systems.h"
#include "reports/trend.h"
#include "reports/write_error.h"
#include "sim/base/affixes.h"
#include "sim/base/compare.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/campaign/brief.h"
#include "sim/campaign/finding_list.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/ignored.h"
#include "sim/campaign/known.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/modes/modes.h"
#include "sim/campaign/not_run.h"
#include "sim/campaign/patterns.h"
#include "sim/campaign/print.h"
#include "sim/campaign/reached.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/warnings.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/coverage.h"
#include "sim/cmd/night.h"
#include "sim/cmd/plan.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

struct target {
    const char *output; /* The argument of -o. */
    const char *unknown_format; /* An argument of -o whose ending names no format of a report. */
    struct campaign_known_paths known;
    const char *coverage;
    struct report_files files;
    struct report_trend_paths against;
    struct report_trend trend;
    bool is_outdated;
    struct report_db_lock lock;
    struct cmd_night night;
    const char *summary; /* NULL if it was not asked for, or has been written. */
};

static bool set_known(void *target, const char *value)
{
    return campaign_known_paths_add(&((struct target *)target)->known, value);
}

static bool set_db(void *target, const char *value)
{
    ((struct target *)target)->output = value;
    return value[0] != '\0';
}

static bool set_html(void *target, const char *value)
{
    ((struct target *)target)->files.html = value;
    return value[0] != '\0';
}

static bool set_json(void *target, const char *value)
{
    ((struct target *)target)->files.json = value;
    return value[0] != '\0';
}

static bool set_junit(void *target, const char *value)
{
    ((struct target *)target)->files.junit = value;
    return value[0] != '\0';
}

/* Ignores case. */
static bool has_ending(const char *path, const char *ending)
{
    const char *dot = strrchr(path, '.');
    return dot && strcasecmp(dot + 1, ending) == 0;
}

/* Does the name promise a well-known format that no report has? */
static bool names_other_format(const char *path)
{
    static const char *const endings[] = {"pdf", "svg", "png",  "jpg", "jpeg", "gif",  "eps",  "ps",  "csv", "tsv",
                                          "md",  "tex", "txt", "rst", "yaml", "yml", "xlsx", "docx", "db"};
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        if (has_ending(path, endings[i])) {
            return true;
        }
    }
    return false;
}

/* The extension selects the format; the default is HTML. */
static bool set_output(void *target, const char *value)
{
    struct target *report = target;
    if (names_other_format(value)) {
        report->unknown_format = value;
    }

    report->output = value;
    if (has_ending(value, "json")) {
        return set_json(target, value);
    }
    return has_ending(value, "xml") ? set_junit(target, value) : set_html(target, value);
}

static bool set_max_regression(void *target, const char *value)
{
    return report_trend_limit(&((struct target *)target)->against, value);
}

static bool set_against(void *target, const char *value)
{
    return report_trend_path(&((struct target *)target)->against, value);
}

/* The exemptions show what the findings have excused, or have kept from being checked. */
static void print_known(const struct campaign *campaign)
{
    uint64_t known = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        known += campaign->tallies[i].known;
    }
    if (known > 0) {
        campaign_limits_print(stderr, campaign->tallies, campaign->tally_count);
    }
    campaign_findings_print(stderr, campaign);
}

static void print_gaps(FILE *out, const struct campaign *campaign)
{
    for (size_t i = 0; i < campaign->gap_count; i++) {
        fprintf(out, "not judged: %s\n",
                i < campaign->console_gap_count ? campaign->console_gaps[i] : campaign->gaps[i]);
    }
}

/* Prints the failures as `run` does, and returns the exit status. */
static int print_verdict(const struct campaign *campaign)
{
    struct campaign_printer printer = {.out = stderr,
                                       .volume = CAMPAIGN_QUIET,
                                       .has_colour = campaign_wants_colour(stderr)};
    int status = campaign_exit_status(campaign);
    for (size_t i = 0; status != CMD_HELD && i < campaign->tally_count; i++) {
        campaign_print_scenario(&printer, campaign, &campaign->tallies[i]);
    }
    const char *warning = campaign_reached_warning(campaign->tallies, campaign->tally_count);
    campaign_reached_print(stderr, campaign->tallies, campaign->tally_count);
    if (warning) {
        fprintf(stderr, "%s\n", warning);
    }
    campaign_patterns_print(stderr, campaign->tallies, campaign->tally_count);
    if (status != CMD_HELD) {
        campaign_print_sum(&printer, campaign);
    } else {
        print_known(campaign);
        campaign_warnings_print(stderr, campaign, true);
        campaign_not_run_print(stderr, campaign, NULL);
    }
    print_gaps(stderr, campaign);
    return status;
}

/* Prints the console's report as `run` did. Returns the exit status. */
static int print_again(const struct campaign *campaign)
{
    struct campaign_printer printer = {.out = stdout,
                                       .volume = CAMPAIGN_NORMAL,
                                       .has_colour = campaign_wants_colour(stdout),
                                       .with_demands = report_is_sweep(campaign)};
    printer.is_brief = campaign_has_modes(campaign) && !report_is_sweep(campaign) &&
                       campaign_is_shipped(campaign->tallies[0].scenario->file);
    for (size_t slot = 0; !campaign_failures_wait(&printer, campaign) && slot < campaign->tally_count;
         slot++) {
        campaign_print_scenario(&printer, campaign, &campaign->tallies[slot]);
    }
    if (printer.is_brief) {
        campaign_print_brief(&printer, campaign, NULL);
    }
    campaign_print_sum(&printer, campaign);
    print_gaps(stdout, campaign);
    return campaign_exit_status(campaign);
}

/* A newer campaign that was killed leaves the old file in place. Its verdict must not pass for the new one. */
static void check_outdated(const char *command, const char *path, struct target *target)
{
    if (report_db_has_later(path)) {
        fprintf(stderr,
                "faultline %s: %s: holds an earlier campaign; the later one did not finish (%s.new)\n",
                command, path, path);
        target->is_outdated = true;
    }
}

/* Reports then show it, as the exit status does. Returns the campaign's new array of gaps, for free(). */
static char **add_outdated_gap(struct campaign *campaign)
{
    static char sentence[] = "these are the results of an earlier campaign; a later one did not finish";
    char **gaps = sim_allocate((campaign->gap_count + 1) * sizeof *gaps);
    for (size_t i = 0; i < campaign->gap_count; i++) {
        gaps[i] = campaign->gaps[i];
    }
    gaps[campaign->gap_count++] = sentence;
    campaign->gaps = gaps;
    return gaps;
}

/* Validates the options before any work. Prints the error and returns false on failure. */
static bool prepare(const char *command, struct target *target)
{
    char error[REPORT_TEXT_MAX];
    struct check_known known = {0};
    if (!campaign_known_read(target->known.items, &known, error, sizeof error)) {
        fprintf(stderr, "faultline %s: --known: %s\n", command, error);
        return false;
    }
    campaign_known_release(&known);
    const char *unwritable = report_check(&target->files);
    if (unwritable) {
        (void)report_write_error(command, unwritable, errno);
        return false;
    }
    if ((target->against.count > 0 || target->against.has_limit) &&
        !report_trend_init(&target->trend, &target->against, error)) {
        fprintf(stderr, "faultline %s: --against: %s\n", command, error);
        return false;
    }
    return true;
}

/* Returns the exit status. */
static int write_coverage(const char *command, const struct campaign *campaign, const char *path)
{
    if (!campaign->options->functions) {
        fprintf(stderr, "faultline %s: --coverage: the results have none; run the campaign with --coverage\n", command);
        return CMD_WRONG;
    }
    report_functions_print(campaign->options->functions, true, stdout);
    return report_functions_write(campaign->options->functions, path) ? CMD_HELD : report_write_error(command, path, errno);
}

/* Compares by the command's --against, and by the file's own gates unless its options replace those. Sets the
 * campaign's changes and the trend of the reports. Returns false after printing an error. */
static bool compare_with_baselines(const char *command, const char *db, const struct report_loaded *loaded,
                                   struct target *target, bool is_merged, struct campaign *campaign,
                                   struct report_trend *of_gates)
{
    if (target->against.count > 0) {
        report_trend_end(&target->trend, campaign, db);
        target->files.trend = &target->trend;
        campaign->changes = target->trend.changes;
    }

    /* `report --against` asks for its own comparison, whereas a merge must not drop its shards' gates. */
    bool replaces_gates = target->against.has_limit || (target->against.count > 0 && !is_merged);
    char error[REPORT_TEXT_MAX];
    if (!replaces_gates && !report_gates_compare(report_loaded_gates(loaded), campaign, db, of_gates, error)) {
        fprintf(stderr, "faultline %s: %.200s: %s\n", command, db, error);
        return false;
    }
    if (of_gates->changes) {
        campaign->changes = of_gates->changes;
        target->files.trend = target->files.trend ? target->files.trend : of_gates;
    }
    return true;
}

/* A night whose reports are lost forgets nothing. Returns whether all files were written. */
static bool write_night(struct target *target, const struct campaign *campaign, const struct report_words *words,
                        const struct report_trend *gate, const char *db, bool is_written)
{
    is_written = cmd_night_renew(&target->night, campaign, words, is_written) && is_written;
    if (target->summary && is_written) {
        is_written = cmd_summary_write(target->summary, campaign, words, gate, db);
        target->summary = NULL;
    }
    return is_written;
}

/* Loads a results file, prints its verdict and trend, and writes the reports. */
static int write_reports(const char *command, const char *db, struct target *target, bool is_merged)
{
    char error[REPORT_TEXT_MAX];
    const char *failed[REPORT_FILES_MAX + 1];
    struct report_loaded *loaded = report_db_load_accepting(db, target->known.items, error);
    if (!loaded) {
        fprintf(stderr, "faultline %s: %s\n", command, error);
        return is_merged ? CMD_UNJUDGED : CMD_WRONG;
    }
    if (!report_trend_is_comparable(&target->trend, &report_loaded_campaign(loaded)->options->plan, error)) {
        fprintf(stderr, "faultline %s: --against: %s\n", command, error);
        report_loaded_free(loaded);
        return CMD_WRONG;
    }
    if (target->files.html) {
        report_loaded_find_scripts(loaded);
    }
    struct campaign compared = *report_loaded_campaign(loaded);
    const struct campaign *campaign = &compared;
    char **gaps = target->is_outdated ? add_outdated_gap(&compared) : NULL;
    bool is_only_printed = !target->output && target->against.count == 0 && !target->coverage;
    int status = is_only_printed ? print_again(campaign) : print_verdict(campaign);
    struct report_trend of_gates = {0};
    if (!compare_with_baselines(command, db, loaded, target, is_merged, &compared, &of_gates)) {
        free(gaps);
        report_loaded_free(loaded);
        return CMD_WRONG;
    }
    if (target->files.trend) {
        report_trend_print(target->files.trend, stdout);
        if (of_gates.changes && target->files.trend != &of_gates) {
            report_trend_print(&of_gates, stdout);
        }
        status = campaign_exit_status(campaign);
        campaign_regression_warnings_print(stdout, campaign->changes);
    }
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    const struct campaign_objection *deciding = campaign_deciding_objection(&conclusion);
    if (deciding && deciding->kind != CAMPAIGN_OBJECTION_UNFINISHED) { /* print_verdict has named the gaps. */
        (void)fflush(stdout);
        campaign_print_conclusion(is_only_printed ? stdout : stderr, campaign);
    }
    if (is_merged && status == CMD_HELD && !target->summary) { /* A job ends with its own summary. */
        campaign_print_sum_line(stdout, campaign);
    }
    uint32_t count = report_write(&target->files, campaign, failed);
    if (is_merged && !report_github(campaign, stderr)) {
        failed[count++] = "GITHUB_STEP_SUMMARY";
    }
    for (uint32_t i = 0; i < count; i++) {
        (void)report_write_error(command, failed[i], errno);
        status = status == CMD_HELD ? CMD_UNJUDGED : status;
    }
    const struct report_trend *gate = of_gates.changes ? &of_gates : &target->trend;
    if (!write_night(target, campaign, report_loaded_words(loaded), gate, db, count == 0) && status == CMD_HELD) {
        status = CMD_UNJUDGED;
    }
    int coverage_status = target->coverage ? write_coverage(command, campaign, target->coverage) : CMD_HELD;
    status = status == CMD_HELD ? coverage_status : status;
    target->files.trend = NULL;
    report_trend_release(&of_gates);
    free(gaps);
    report_loaded_free(loaded);
    return status;
}

/* As within a campaign, a violation outranks a wrong script, and that outranks a missing verdict. */
static int worse_status(int a, int b)
{
    if (a == CMD_HELD || b == CMD_HELD) {
        return a + b;
    }
    return a < b ? a : b;
}

/* Loads the results into `all`, which `systems` borrows. Returns false after printing the error. */
static bool load_systems(struct report_systems *systems, struct report_sweeps *sweeps, const char **paths,
                         uint32_t count, struct target *target, struct report_loaded **all)
{
    char error[REPORT_TEXT_MAX];
    bool are_sweeps = true;
    for (uint32_t slot = 0; slot < count; slot++) {
        check_outdated("report", paths[slot], target);
        all[slot] = report_db_load_accepting(paths[slot], target->known.items, error);
        if (!all[slot]) {
            fprintf(stderr, "faultline report: %s\n", error);
            return false;
        }
        systems->lists_scenarios |= campaign_plan_is_native(&report_loaded_campaign(all[slot])->options->plan);
        are_sweeps &= report_is_sweep(report_loaded_campaign(all[slot]));
    }

    bool are_joined = are_sweeps && report_sweeps_init(sweeps, all, paths, count, error);
    const char *refusal = NULL;
    uint32_t slot = 0;
    for (; !refusal && slot < count; slot++) {
        refusal = report_systems_add(systems, report_loaded_campaign(all[slot]), paths[slot]);
    }

    if (!refusal) {
        report_systems_finish(systems);
    } else if (are_joined) { /* They have no table of failure modes. */
        report_systems_release(systems);
        report_sweeps_tabulate(sweeps, systems);
    } else if (are_sweeps) {
        fprintf(stderr, "faultline report: %s\n", error);
    } else {
        fprintf(stderr, "faultline report: %s: cannot be compared: %s\n", paths[slot - 1], refusal);
    }
    systems->sweeps = are_joined ? sweeps : NULL;
    return !refusal || are_joined;
}

static int write_systems(const struct report_systems *systems, const char *path)
{
    report_systems_markdown(systems, stdout);
    if (!path) {
        return CMD_HELD;
    }
    FILE *out = sim_guard_open(path, "w");
    if (!out) {
        return report_write_error("report", path, errno);
    }
    report_systems_html(systems, out);
    bool is_written = ferror(out) == 0;
    return fclose(out) == 0 && is_written ? CMD_HELD : report_write_error("report", path, errno);
}

/* The status that `report` would give this file alone. */
static int status_of_file(const struct report_loaded *loaded, const char *path)
{
    char error[REPORT_TEXT_MAX];
    struct campaign campaign = *report_loaded_campaign(loaded);
    struct report_trend of_gates = {0};
    if (!report_gates_compare(report_loaded_gates(loaded), &campaign, path, &of_gates, error)) {
        return CMD_WRONG;
    }

    campaign.changes = of_gates.changes;
    int status = campaign_exit_status(&campaign);
    report_trend_release(&of_gates);
    return status;
}

static int compare_systems(const char **paths, uint32_t count, struct target *target)
{
    const char *page = target->files.html;
    if (target->files.json || target->files.junit || target->coverage || target->against.count > 0 ||
        target->against.has_limit || (page && sim_ends_with(page, ".db"))) { /* As after `report -o *.db`. */
        fputs("faultline report: a comparison of several files takes only --known and -o F.html\n", stderr);
        return CMD_WRONG;
    }
    struct report_systems systems = {0};
    struct report_sweeps sweeps = {0};
    struct report_loaded **all = sim_allocate(count * sizeof(struct report_loaded *));
    int status = CMD_HELD;
    bool is_loaded = load_systems(&systems, &sweeps, paths, count, target, all);
    for (uint32_t slot = 0; is_loaded && slot < count; slot++) {
        int own = status_of_file(all[slot], paths[slot]);
        if (own != CMD_HELD) {
            fprintf(stderr, "faultline report: %s: not everything held; its own report says why\n", paths[slot]);
        }
        status = worse_status(status, own);
    }
    status = is_loaded ? worse_status(status, write_systems(&systems, page)) : CMD_WRONG;
    report_systems_release(&systems);
    report_sweeps_release(&sweeps);
    for (uint32_t i = 0; i < count; i++) {
        report_loaded_free(all[i]);
    }
    free(all);
    return worse_status(status, target->is_outdated ? CMD_UNJUDGED : CMD_HELD);
}

static int merge(const char **paths, uint32_t count, struct target *target)
{
    const char *output = target->output;
    char error[REPORT_TEXT_MAX];
    if (!prepare("merge", target)) {
        return CMD_WRONG;
    }
    int status = cmd_night_read(&target->night, "merge");
    if (status != CMD_HELD) {
        return status;
    }
    qsort(paths, count, sizeof paths[0], sim_compare_texts); /* The result must not depend on their order. */
    struct report_db *db =
        report_db_lock_take(&target->lock, output, error) ? report_db_new(output, error) : NULL;
    bool is_good = db != NULL;
    for (uint32_t i = 0; is_good && i < count; i++) {
        check_outdated("merge", paths[i], target);
        is_good = report_db_merge(db, paths[i], error);
    }
    if (is_good && target->against.has_limit) {
        report_db_put_gate(db, target->against.paths[target->against.count - 1], target->against.limit_percent);
    }
    int failure = report_is_storage_error(errno) ? CMD_UNJUDGED : CMD_WRONG;
    if (is_good) {
        report_db_settle(db);
    } else {
        fprintf(stderr, "faultline merge: %s\n", error);
    }
    if (db && !is_good) {
        report_db_drop(db); /* Never leave a partial merge. */
    } else if (db && !report_db_end(db)) {
        (void)report_write_error("merge", output, errno);
        return CMD_UNJUDGED;
    }
    return is_good ? write_reports("merge", output, target, true) : failure;
}

static int print_failed_seeds(const char *db, const struct target *target)
{
    char error[REPORT_TEXT_MAX];
    struct report_loaded *loaded = report_db_load_accepting(db, target->known.items, error);
    if (!loaded) {
        fprintf(stderr, "faultline report: %s\n", error);
        return CMD_WRONG;
    }

    size_t count = 0;
    uint64_t *seeds = campaign_failed_seeds(report_loaded_campaign(loaded), &count);
    for (size_t slot = 0; slot < count; slot++) {
        printf("%" PRIu64 "\n", seeds[slot]);
    }
    free(seeds);
    report_loaded_free(loaded);
    return CMD_HELD;
}

static int run(const struct cmd_line *arguments, bool is_merge)
{
    static const struct cmd_setter setters[] = {
        {OPTION_MERGED, set_db}, {OPTION_REPORT, set_output},   {OPTION_HTML, set_html},
        {OPTION_JSON, set_json}, {OPTION_JUNIT, set_junit},     {OPTION_MAX_REGRESSION, set_max_regression},
        {OPTION_AGAINST, set_against}, {OPTION_KNOWN_AFTERWARDS, set_known}, {0}};
    struct target target = {.coverage = cmd_text(arguments, OPTION_COVERAGE),
                            .summary = cmd_text(arguments, OPTION_SUMMARY)};
    cmd_night_take_options(&target.night, &arguments->command);
    int status = CMD_WRONG;
    if (!cmd_apply(&arguments->command, setters, &target)) {
        status = CMD_WRONG;
    } else if (target.unknown_format) {
        fprintf(stderr, "faultline report: -o: found \"%s\", expected a name that ends in .html, .json or .xml; "
                "`sweep -o FOLDER` writes figures and tables\n", target.unknown_format);
    } else if (cmd_has(arguments, OPTION_FAILED_SEEDS) && (arguments->word_count != 1 || target.output)) {
        fputs("faultline report: --failed-seeds: expected one results file, and no -o\n", stderr);
    } else if (!is_merge && arguments->word_count > 1) {
        status = compare_systems(arguments->words, arguments->word_count, &target);
    } else if (cmd_has(arguments, OPTION_FAILED_SEEDS)) {
        status = print_failed_seeds(arguments->words[0], &target);
    } else if (arguments->word_count == 0 || (is_merge && !target.output)) {
        bool is_output = target.output != NULL;
        fprintf(stderr, "faultline %s: found %" PRIu32 " file%s and %s, expected %s\n", arguments->command.name,
                arguments->word_count, arguments->word_count == 1 ? "" : "s", is_output ? "-o" : "no -o",
                cmd_named(arguments->command.name)->usage);
    } else if (!is_merge) {
        check_outdated("report", arguments->words[0], &target);
        status = prepare("report", &target) ? write_reports("report", arguments->words[0], &target, false)
                                            : CMD_WRONG;
    } else {
        status = merge(arguments->words, arguments->word_count, &target);
    }
    if (target.summary) {
        cmd_summary_print_repetition(&arguments->command);
    }
    cmd_night_release(&target.night);
    report_trend_release(&target.trend);
    report_db_lock_release(&target.lock);
    return status;
}

int cmd_report(struct cmd_line *line)
{
    return run(line, false);
}

int cmd_merge(struct cmd_line *line)
{
    return run(line, true);
}
