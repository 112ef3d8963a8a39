/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/activity/plot.h"
#include "reports/export/export.h"
#include "reports/export/perfetto.h"
#include "reports/html/page.h"
#include "reports/markdown.h"
#include "reports/report.h"
#include "reports/write_error.h"
#include "sim/base/budget.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/campaign/checked.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/look.h"
#include "sim/campaign/print.h"
#include "sim/campaign/recordings.h"
#include "sim/campaign/service_names.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/assembly.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/campaign/workers/memory_fit.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/check/workloads/operations.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"
#include "sim/cmd/inspect.h"
#include "sim/cmd/last.h"
#include "sim/cmd/native.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/prompt/prompt.h"
#include "sim/cmd/recorded.h"
#include "sim/script/run/run.h"
#include "sim/script/run/progress.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/format.h"
#include "sim/world/trace/trace.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { EXPORTS_MAX = 8, TEXT_MAX = 2048 };

struct replay {
    struct cmd_plan plan; /* First: shared setters take it. */
    uint64_t from_ns;     /* Of a Perfetto trace. */
    uint64_t until_ns;
    const char *trace; /* Files to write; NULL: not asked for. */
    const char *perfetto;
    const char *html;
    const char *against; /* A trace that the page compares with. */
    const char *exports[EXPORTS_MAX];
    uint32_t export_count;
    const char *disks; /* The folder to leave the members' directories in. */
    bool is_loud;
    bool is_markdown;
    bool is_interactive;
    struct campaign_printer printer;
    struct script_worlds *worlds;
    struct script_variation variation;
    struct script_faults faults; /* Of the original run, for --without. */
    struct check_violation violation;
    struct campaign_failure *looked_at; /* The next run takes its stacks, unless it is inspected. */
    bool is_inspected;                  /* The next run may be. */
    uint32_t attempt;                   /* With --native: the run that is shown. */
    bool has_one_unit;                  /* Otherwise a later scenario may become `last`. */
};

/* Every event on a line of its own, as it happens. */
struct loud {
    struct sim_sink sink;
    struct campaign_names names;
    struct campaign_service_names *services;
    FILE *out;
    uint64_t count;
};

/* What is shown of a run that held. */
struct overview {
    struct campaign_event *events; /* None if all were printed. */
    size_t count;
    uint64_t total; /* As many as its trace has. */
};

static bool set_branch(void *target, const char *value)
{
    struct replay *replay = target;
    replay->plan.options.branch = value;
    return cmd_branch_parse(value, &replay->variation);
}

static bool is_plot(const char *path)
{
    const char *extension = strrchr(path, '.');
    return extension && strcmp(extension, ".svg") == 0;
}

static bool set_export(void *target, const char *value)
{
    struct replay *replay = target;
    if ((!report_export_knows(value) && !is_plot(value)) || replay->export_count == EXPORTS_MAX) {
        return false;
    }
    replay->exports[replay->export_count++] = value;
    return true;
}

static bool read_options(struct replay *replay, const struct cmd_line *line)
{
    static const struct cmd_setter setters[] = {{OPTION_BRANCH, set_branch},
                                                {OPTION_EXPORT, set_export},
                                                {0}};
    replay->plan.options.without = cmd_text(line, OPTION_WITHOUT);
    replay->from_ns = campaign_command_duration(&line->command, OPTION_FROM, 0);
    replay->until_ns = campaign_command_duration(&line->command, OPTION_UNTIL, 0);
    replay->trace = cmd_text(line, OPTION_TRACE);
    replay->perfetto = cmd_text(line, OPTION_PERFETTO);
    replay->html = cmd_text(line, OPTION_HTML);
    replay->against = cmd_text(line, OPTION_COMPARE);
    replay->disks = cmd_text(line, OPTION_DISKS);
    replay->is_loud = cmd_has(line, OPTION_VERBOSE);
    replay->is_markdown = cmd_has(line, OPTION_MARKDOWN);
    replay->is_interactive = cmd_has(line, OPTION_INTERACTIVE);
    return cmd_plan_read(&replay->plan, &line->command, setters) && cmd_inspect_read(&line->command);
}

static void print_event(void *context, const struct sim_event *event)
{
    struct loud *loud = context;
    char member[CAMPAIGN_NAME_MAX];
    sim_details_ask(&loud->sink, NULL);
    loud->count += !sim_event_is_detail(event->kind);
    campaign_names_learn(&loud->names, event);
    campaign_names_machine(event->machine, member);
    campaign_service_names_learn(&loud->services, event);
    campaign_service_names_label(loud->services, member);
    char *text = campaign_names_whole_text(&loud->names, loud->sink.recorder, event, TEXT_MAX);
    text = event->machine == 0 ? campaign_service_names_rewrite(loud->services, text) : text;
    int indent =
        fprintf(loud->out, "  %5" PRIu64 ".%09" PRIu64 "s  %-7s  %-14s  ", event->time_ns / 1000000000,
                event->time_ns % 1000000000, member, sim_event_info(event->kind)->text);
    campaign_names_print(text, indent, loud->out);
    free(text);
}

static void run(struct replay *replay, const struct campaign_unit *unit, struct sim_sink *sink,
                struct script_outcome *outcome)
{
    const struct campaign_plan_options *plan = &replay->plan.options;
    struct script_run_options options = {.seed = plan->seed_first,
                                         .point = unit->scenario->point,
                                         .params = plan->params,
                                         .param_count = plan->param_count,
                                         .sink = sink,
                                         .until_ns = replay->until_ns,
                                         .disks = replay->disks};
    /* A run that is written down takes longer than the one that a campaign judged. */
    uint64_t seed_ns = (replay->plan.seed_ns > 0 ? replay->plan.seed_ns : campaign_seed_ns(plan->target)) *
                       (sink && !plan->server ? 4 : 1);
    campaign_watch_init(&(struct campaign_watch){
        .run_ns = seed_ns, .interrupt = script_interrupt, .may_wait = true, .status = CMD_UNJUDGED});
    options.variation = plan->branch || plan->without ? &replay->variation : NULL;
    options.steps = &campaign_worker_steps;
    *outcome = (struct script_outcome){0};
    if (!replay->is_inspected || !cmd_inspect_may_stop()) {
        campaign_watch_begin();
    } else {
        sim_budget_lift();
    }
    options.observer = replay->is_inspected ? cmd_inspect_observe(&replay->plan, &replay->worlds) : NULL;
    const struct script_observer stacks = campaign_stacks_observer(replay->looked_at);
    options.observer = options.observer || !replay->looked_at ? options.observer : &stacks;
    replay->looked_at = NULL;
    replay->is_inspected = false;
    campaign_run_again(unit->file, unit->scenario->number, &options, replay->attempt, &replay->worlds,
                       outcome);
    campaign_watch_end();
}

static void print_head(const struct replay *replay, const struct campaign_unit *unit)
{
    fprintf(replay->printer.out, "scenario \"%s\", seed %" PRIu64 "\n", unit->scenario->name,
            replay->plan.options.seed_first);
    if (!replay->is_loud) {
        campaign_heading_print(&replay->plan.options, unit->scenario, replay->printer.out);
    }
}

static struct overview run_printing_events(struct replay *replay, const struct campaign_unit *unit,
                                           struct script_outcome *outcome)
{
    struct loud loud = {.out = replay->printer.out};
    loud.sink = (struct sim_sink){.context = &loud, .event = print_event};
    print_head(replay, unit);
    fprintf(loud.out, "  %16s  %-7s  %-14s  %s\n", "time", "member", "kind", "what");
    run(replay, unit, &loud.sink, outcome);
    campaign_names_release(&loud.names);
    free(loud.services);
    return (struct overview){.total = loud.count};
}

/* "name=value" lines of what was given, for free(). */
static char *parameters(const struct campaign_plan_options *plan)
{
    size_t size = 1;
    for (uint32_t i = 0; i < plan->param_count; i++) {
        size += strlen(plan->params[i].name) + strlen(plan->params[i].value) + 2;
    }
    char *text = sim_allocate(size);
    size_t used = 0;
    for (uint32_t i = 0; i < plan->param_count; i++) {
        int more = snprintf(text + used, size - used, "%s=%s\n", plan->params[i].name, plan->params[i].value);
        used += (size_t)more;
    }
    return text;
}

/* false: the file cannot be written. */
static bool write_trace(struct replay *replay, const struct campaign_unit *unit)
{
    FILE *file = sim_guard_open(replay->trace, "wb");
    if (!file) {
        return false;
    }
    char *given = parameters(&replay->plan.options);
    struct sim_trace_header header = {.version = report_version(),
                                      .build = report_build(),
                                      .scenario = unit->scenario->name,
                                      .parameters = given,
                                      .seed = replay->plan.options.seed_first};
    struct sim_trace_output output = {.context = file, .put = sim_trace_put_file};
    struct sim_trace_writer *writer = sim_trace_writer_new(&header, &output);
    struct script_outcome outcome;
    run(replay, unit, sim_trace_writer_sink(writer), &outcome);
    script_outcome_release(&outcome);
    sim_trace_writer_end(writer);
    free(given);
    bool is_good = ferror(file) == 0;
    return fclose(file) == 0 && is_good;
}

static bool write_perfetto(struct replay *replay, const struct campaign_unit *unit,
                           const struct report_run *about)
{
    FILE *file = sim_guard_open(replay->perfetto, "w");
    if (!file) {
        return false;
    }
    struct report_perfetto *perfetto = report_perfetto_new(about, file);
    struct script_outcome outcome;
    report_perfetto_from(perfetto, replay->from_ns);
    run(replay, unit, report_perfetto_sink(perfetto), &outcome);
    script_outcome_release(&outcome);
    report_perfetto_end(perfetto);
    fprintf(stderr, "%s: %.1f MiB\n", replay->perfetto, (double)ftell(file) / 1048576);
    bool is_good = ferror(file) == 0;
    return fclose(file) == 0 && is_good;
}

/* Compare the run with the one in a file; false after a complaint. */
static bool compare(struct replay *replay, const struct campaign_unit *unit, struct report_parted *parted)
{
    char error[200];
    size_t size = 0;
    struct script_outcome outcome;
    uint8_t *data = cmd_file_read(replay->against, trace_magic, &size);
    struct sim_trace *other = NULL;
    if (!data) {
        (void)snprintf(error, sizeof error, "cannot be read");
    } else {
        other = sim_trace_open((struct base_bytes){data, size}, error, sizeof error);
    }
    if (other && sim_trace_header(other)->seed != replay->plan.options.seed_first) {
        (void)snprintf(error, sizeof error, "found a run of seed %" PRIu64 ", expected one of seed %" PRIu64,
                       sim_trace_header(other)->seed, replay->plan.options.seed_first);
        sim_trace_close(other);
        other = NULL;
    }
    if (!other) {
        fprintf(stderr, "faultline replay: --compare: %s: %s\n", replay->against, error);
        free(data);
        return false;
    }
    struct sim_trace_bytes bytes = {0};
    struct sim_trace_header header = {.seed = replay->plan.options.seed_first};
    struct sim_trace_output output = {.context = &bytes, .put = sim_trace_put_memory};
    struct sim_trace_writer *writer = sim_trace_writer_new(&header, &output);
    run(replay, unit, sim_trace_writer_sink(writer), &outcome);
    script_outcome_release(&outcome);
    sim_trace_writer_end(writer);
    struct sim_trace *own = sim_trace_open((struct base_bytes){bytes.data, bytes.size}, error, sizeof error);
    report_parted_find(parted, own, other, replay->against);
    sim_trace_close(own);
    sim_trace_close(other);
    sim_trace_bytes_release(&bytes);
    free(data);
    return true;
}

/* A Jepsen history has one workload. Registers are that one unless the run has general operations. */
static bool is_of_operations(const struct replay *replay, const char *path)
{
    const struct check *check = script_last_check(replay->worlds);
    if (!check || check_operations_used(check) == 0 || strcmp(strrchr(path, '.'), ".edn") != 0) {
        return false;
    }
    const struct check_violation *violation = check_first(check);
    return !violation || (violation->judge != CHECK_HISTORY && violation->judge != CHECK_DURABILITY &&
                          violation->judge != CHECK_STORE);
}

static bool write_export(struct replay *replay, const struct campaign_unit *unit,
                         const struct report_run *about, const char *path)
{
    FILE *file = sim_guard_open(path, "w");
    if (!file) {
        return false;
    }
    if (is_plot(path)) {
        report_activity_file(about, file);
        bool is_drawn = ferror(file) == 0;
        return fclose(file) == 0 && is_drawn;
    }
    if (is_of_operations(replay, path)) {
        if (check_operations_used(script_last_check(replay->worlds)) > 1) {
            fprintf(stderr, "faultline replay: %s: warning: the run has several workloads, and this is one\n",
                    path);
        }
        check_operations_export(script_last_check(replay->worlds), file);
        bool is_written = ferror(file) == 0;
        return fclose(file) == 0 && is_written;
    }
    struct report_export *export = report_export_new(about, path, file);
    struct script_outcome outcome;
    struct sim_sink *first = report_export_first(export);
    if (first) {
        run(replay, unit, first, &outcome);
        script_outcome_release(&outcome);
    }
    run(replay, unit, report_export_sink(export), &outcome);
    script_outcome_release(&outcome);
    const char *warning = report_export_finish(export);
    if (warning) {
        fprintf(stderr, "faultline replay: %s: warning: %s\n", path, warning);
    }
    report_export_end(export);
    bool is_good = ferror(file) == 0;
    return fclose(file) == 0 && is_good;
}

static bool write_page(struct replay *replay, const struct campaign_unit *unit,
                       const struct report_run *about, const struct report_survey *survey)
{
    FILE *file = sim_guard_open(replay->html, "w");
    if (!file) {
        return false;
    }
    struct report_page *page = report_page_new(about, survey, file);
    struct script_outcome outcome;
    run(replay, unit, report_page_sink(page), &outcome);
    script_outcome_release(&outcome);
    report_page_end(page);
    bool is_good = ferror(file) == 0;
    return fclose(file) == 0 && is_good;
}

static bool has_violation(const struct script_outcome *outcome)
{
    return outcome->verdict == SCRIPT_VIOLATED || (outcome->verdict == SCRIPT_UNJUDGED && outcome->finding);
}

/* The machine's speed decides where a run uses up its CPU time, so that run has no timeline. */
static bool has_used_up_time(const struct script_outcome *outcome)
{
    return check_evidence_is_in(outcome->limits, outcome->limit_count, CHECK_EVIDENCE_GAVE_UP_BUDGET, NULL);
}

/* The run once more, for what led to its end. */
static void look_at_failure(struct replay *replay, const struct campaign_unit *unit,
                            struct campaign_failure *failure)
{
    struct campaign_story story;
    struct script_outcome outcome;
    campaign_story_init(&story, failure);
    replay->looked_at = failure;
    run(replay, unit, &story.sink, &outcome);
    story.account = outcome.account;
    failure->events = campaign_story_take(&story, &failure->event_count);
    script_outcome_release(&outcome);
    campaign_story_release(&story);
}

/* What shows a run to people begins with how it ended, so it is run before. NULL, or
 * the file that cannot be written; "": it was complained about. */
static const char *write_views(struct replay *replay, const struct campaign_unit *unit)
{
    struct report_parted parted = {0};
    if (replay->against && !compare(replay, unit, &parted)) {
        return "";
    }
    struct script_outcome outcome;
    struct campaign_tally tally;
    const char *failed = NULL;
    struct report_survey survey;
    campaign_tally_init(&tally, unit);
    report_survey_init(&survey);
    run(replay, unit, &survey.sink, &outcome);
    (void)campaign_tally_add(&tally, replay->plan.options.seed_first,
                             &(struct campaign_result){.outcome = outcome});
    struct report_run about = {.plan = &replay->plan.options,
                               .scenario = unit->scenario,
                               .outcome = &outcome,
                               .failure = tally.failure_count > 0 ? &tally.failures[0] : NULL,
                               .seed = replay->plan.options.seed_first,
                               .parted = replay->against ? &parted : NULL};
    if (tally.failure_count > 0 && has_violation(&outcome)) {
        look_at_failure(replay, unit, &tally.failures[0]);
    }
    if (replay->perfetto && !write_perfetto(replay, unit, &about)) {
        failed = replay->perfetto;
    } else if (replay->html && !write_page(replay, unit, &about, &survey)) {
        failed = replay->html;
    }
    for (uint32_t i = 0; i < replay->export_count && !failed; i++) {
        failed = write_export(replay, unit, &about, replay->exports[i]) ? NULL : replay->exports[i];
    }
    report_parted_release(&parted);
    script_outcome_release(&outcome);
    campaign_tally_release(&tally);
    return failed;
}

/* Write all requested files. Returns the exit status. */
static int write_files(struct replay *replay, const struct campaign_plan *plan)
{
    bool wants_views = replay->perfetto || replay->html || replay->export_count > 0;
    if (!wants_views && !replay->trace) {
        return CMD_HELD;
    }
    if (plan->unit_count != 1) {
        fprintf(stderr,
                "faultline replay: --%s: found %zu scenarios, expected one; select it with --scenario\n",
                replay->trace      ? "trace"
                : replay->perfetto ? "perfetto"
                : replay->html     ? "html"
                                   : "export",
                plan->unit_count);
        return CMD_WRONG;
    }
    const char *failed = NULL;
    if (replay->trace && !write_trace(replay, &plan->units[0])) {
        failed = replay->trace;
    } else if (wants_views) {
        failed = write_views(replay, &plan->units[0]);
    }
    if (failed && failed[0] != '\0') {
        return report_write_error("replay", failed, errno);
    }
    return failed ? CMD_WRONG : CMD_HELD;
}

static struct overview run_keeping_events(struct replay *replay, const struct campaign_unit *unit,
                                          struct script_outcome *outcome)
{
    struct campaign_story story;
    campaign_story_init_held(&story);
    run(replay, unit, &story.sink, outcome);
    story.account = outcome->account;
    story.until_ns = outcome->time_ns;

    struct overview overview = {.total = story.event_count};
    overview.events = campaign_story_take(&story, &overview.count);
    campaign_story_release(&story);
    return overview;
}

static void print_held(struct replay *replay, const struct campaign_unit *unit,
                       const struct script_outcome *outcome, const struct campaign_tally *tally,
                       const struct overview *overview)
{
    FILE *out = replay->printer.out;
    if (!replay->is_loud) {
        print_head(replay, unit);
        campaign_events_print(overview->events, overview->count, overview->count, out);
    }
    char time[32];
    campaign_text_time(outcome->time_ns, time);
    if (replay->plan.options.plant) {
        fprintf(out, "%s\n", outcome->error[0] != '\0' ? outcome->error : "nothing was planted");
    }
    if (!replay->is_loud && campaign_checkers_disabled(outcome->checkers) == 0) {
        campaign_checked_print(out, tally, 1);
    } else {
        campaign_checkers_print_as(out, outcome->checkers, replay->is_loud);
    }
    if (replay->is_loud) {
        campaign_operations_print(out, "", tally);
    }
    if (!replay->is_loud) {
        campaign_limits_print_short(out, tally, 1, true);
    } else {
        campaign_limits_print(out, tally, 1);
    }
    if (replay->attempt != 0) {
        fprintf(out, "held: %s of native time, %" PRIu64 " events\n", time, overview->total);
        return;
    }
    fprintf(out, "%s: %s of simulated time, %" PRIu64 " events, digest %s\n",
            script_stopped_early(outcome) ? "stopped early" : "held", time, overview->total, outcome->digest);
}

/* The run as a bug report; what led to a failure is known by now. */
static void print_markdown(struct replay *replay, const struct campaign_unit *unit,
                           const struct script_outcome *outcome, const struct campaign_failure *failure,
                           const struct overview *overview)
{
    struct report_run about = {.plan = &replay->plan.options,
                               .scenario = unit->scenario,
                               .outcome = outcome,
                               .failure = failure,
                               .seed = replay->plan.options.seed_first};
    bool has_judge = report_run_has_judge(&about);
    uint32_t groups = has_judge ? campaign_relevant(failure->judge) : campaign_overview();
    struct report_sequence *sequence = report_sequence_new(groups, has_judge ? failure->time_ns : UINT64_MAX);
    struct script_outcome again;
    run(replay, unit, report_sequence_sink(sequence), &again);
    script_outcome_release(&again);
    if (failure) {
        report_markdown(&about, failure->events, failure->event_count, sequence, replay->printer.out);
    } else {
        report_markdown(&about, overview->events, overview->count, sequence, replay->printer.out);
    }
    report_sequence_free(sequence);
}

/* Returns false after saying what differs. */
static bool is_as_recorded(const struct replay *replay, const struct script_outcome *outcome)
{
    bool is_varied = replay->until_ns > 0 || replay->plan.options.branch || replay->plan.options.without;
    return is_varied || replay->attempt != 0 ||
           cmd_recorded_compare(&replay->plan, outcome, replay->is_markdown ? stderr : stdout);
}

/* Showing events slows the built-in core, whose verdict therefore comes from a plain run, as in a campaign.
 * On a server, that would only double the time. */
static struct overview run_for_verdict(struct replay *replay, const struct campaign_unit *unit,
                                       struct script_outcome *outcome)
{
    struct overview overview = {0};
    if (replay->plan.options.server) {
        replay->is_inspected = true;
        return (replay->is_loud ? run_printing_events : run_keeping_events)(replay, unit, outcome);
    }
    struct script_outcome shown = {0};
    if (replay->is_loud) {
        overview = run_printing_events(replay, unit, &shown);
    }
    replay->is_inspected = true;
    run(replay, unit, NULL, outcome);
    bool has_view =
        outcome->verdict != SCRIPT_INAPPLICABLE && !has_violation(outcome) && !has_used_up_time(outcome);
    if (!replay->is_loud && has_view) {
        overview = run_keeping_events(replay, unit, &shown);
    }
    if (replay->plan.options.plant &&
        outcome->verdict == SCRIPT_HELD) { /* Only a shown run describes its plant. */
        memcpy(outcome->error, shown.error, sizeof outcome->error);
    }
    script_outcome_release(&shown);
    return overview;
}

static int replay_unit(struct replay *replay, const struct campaign_unit *unit)
{
    struct script_outcome outcome;
    struct campaign_tally tally;
    campaign_tally_init(&tally, unit);
    struct overview overview = run_for_verdict(replay, unit, &outcome);
    (void)campaign_tally_add(&tally, replay->plan.options.seed_first,
                             &(struct campaign_result){.outcome = outcome});
    /* Only a warning: a replay line has all inputs of its campaign, also those that other runs used. */
    const struct check_evidence *unused = campaign_unused_input(&tally, 1);
    if (unused && outcome.verdict == SCRIPT_HELD) {
        char text[SCRIPT_TEXT_MAX];
        fprintf(stderr, "faultline replay: warning: %s\n", campaign_input_text(unused, text));
    }
    bool is_same = is_as_recorded(replay, &outcome);
    if (!is_same && tally.failure_count == 0 && outcome.verdict != SCRIPT_INAPPLICABLE) {
        fputs("what to do: to check this run on its own, ", replay->printer.out);
        if (cmd_last_is_used()) {
            fprintf(replay->printer.out, "add --seed %" PRIu64, replay->plan.options.seed_first);
        } else {
            fputs("remove --digest", replay->printer.out);
        }
        fputs("; see faultline help campaigns#when-a-replay-differs\n"
              "not judged: the replay differs from the recorded run, and shows no failure\n",
              replay->printer.out);
        outcome.verdict = SCRIPT_UNJUDGED;
    } else if (outcome.verdict == SCRIPT_INAPPLICABLE) {
        fprintf(replay->printer.out, "does not apply: %s\n", outcome.error);
    } else if (tally.failure_count == 0 && replay->is_markdown) {
        print_markdown(replay, unit, &outcome, NULL, &overview);
    } else if (tally.failure_count == 0) {
        print_held(replay, unit, &outcome, &tally, &overview);
    } else {
        struct campaign_failure *failure = &tally.failures[0];
        if (has_violation(&outcome) || campaign_is_hang(failure) || cmd_inspect_is_pending()) {
            replay->is_inspected = true;
            look_at_failure(replay, unit, failure);
        } else if (campaign_rows_are_view(overview.events, overview.count) && !has_used_up_time(&outcome)) {
            failure->events = overview.events;
            failure->event_count = overview.count;
            overview = (struct overview){0};
        }
        bool is_last = cmd_last_adopt(
            &(struct cmd_failure){.plan = &replay->plan.options, .tally = &tally, .failure = failure});
        replay->printer.last = is_last && replay->has_one_unit ? failure : NULL;
        if (replay->is_markdown) {
            print_markdown(replay, unit, &outcome, failure, &overview);
        } else {
            campaign_print_failure(&replay->printer, &replay->plan.options, &tally, failure);
        }
    }
    campaign_events_free(overview.events, overview.count);
    bool is_shown = tally.shown > 0;
    enum script_verdict verdict = outcome.verdict;
    script_outcome_release(&outcome);
    campaign_tally_release(&tally);
    switch (verdict) {
    case SCRIPT_HELD:
        return CMD_HELD;
    case SCRIPT_VIOLATED:
        return is_shown ? CMD_HELD : CMD_VIOLATED;
    case SCRIPT_WRONG:
        return CMD_WRONG;
    case SCRIPT_UNJUDGED:
    case SCRIPT_INAPPLICABLE:
        break;
    }
    return CMD_UNJUDGED;
}

/* The graver of two verdicts. */
static int graver(int a, int b)
{
    static const int gravity[] = {[CMD_HELD] = 0, [CMD_VIOLATED] = 3, [CMD_WRONG] = 2, [CMD_UNJUDGED] = 1};
    return gravity[a] >= gravity[b] ? a : b;
}

/* Runs the original to number its faults. Returns false after printing an error. */
static bool omit_faults(struct replay *replay, const struct campaign_plan *plan)
{
    struct replay original = {.plan = replay->plan, .variation.record = &replay->faults};
    struct script_outcome outcome;
    if (plan->unit_count != 1) {
        fprintf(stderr, "faultline replay: --without needs one scenario; select it with --scenario\n");
        return false;
    }
    run(&original, plan->units, NULL, &outcome);
    replay->worlds = original.worlds;
    replay->violation = outcome.violation;
    replay->variation.faults = &replay->faults;
    replay->variation.violation = replay->violation.sentence;
    script_outcome_release(&outcome);
    if (!cmd_branch_omit(replay->plan.options.without, &replay->faults)) {
        fprintf(
            stderr,
            "faultline replay: --without: found \"%s\", expected \"none\" or numbers of the run's %" PRIu32
            " faults, such as 1,2\n",
            replay->plan.options.without, replay->faults.count);
        return false;
    }
    return true;
}

static int replay_all(struct replay *replay)
{
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX];
    if (!campaign_plan_init(&plan, &replay->plan.options, error)) {
        fprintf(stderr, "faultline replay: %s\n", error);
        return CMD_WRONG;
    }
    if (!campaign_memory_suffices(&plan, error)) {
        fprintf(stderr, "faultline replay: %s\n", error);
        campaign_plan_release(&plan);
        return CMD_WRONG;
    }
    cmd_plan_doubt(&plan);
    replay->has_one_unit = plan.unit_count == 1;
    bool is_ready = cmd_inspect_check(&plan) && (!replay->plan.options.without || omit_faults(replay, &plan));
    int status = is_ready ? write_files(replay, &plan) : CMD_WRONG;
    replay->printer.has_drawn = replay->html && status == CMD_HELD;
    for (size_t i = 0; status != CMD_WRONG && i < plan.unit_count; i++) {
        status = graver(status, replay_unit(replay, &plan.units[i]));
    }
    if (status != CMD_WRONG) {
        cmd_added_programs_warn("replay");
    }
    if (replay->printer.has_drawn && !replay->is_loud) {
        (void)fflush(stdout);
        fprintf(stderr, "%s: written; open it in a browser\n", replay->html);
    }
    script_worlds_free(replay->worlds);
    campaign_plan_release(&plan);
    return status;
}

/* Returns false after printing an error. */
static bool open_one(const struct replay *replay, struct campaign_plan *plan)
{
    char error[SCRIPT_TEXT_MAX];
    if (!campaign_plan_init(plan, &replay->plan.options, error)) {
        fprintf(stderr, "faultline replay: %s\n", error);
        return false;
    }
    if (plan->unit_count != 1) {
        fprintf(stderr, "faultline replay: %s needs one scenario; select it with --scenario\n",
                replay->is_interactive ? "-i" : "--native");
        campaign_plan_release(plan);
        return false;
    }
    return true;
}

static bool simulate(struct replay *replay, struct cmd_confirmation *confirmation)
{
    struct campaign_plan plan;
    struct script_outcome outcome;
    if (!open_one(replay, &plan)) {
        return false;
    }

    cmd_plan_doubt(&plan);
    run(replay, plan.units, NULL, &outcome);
    (void)is_as_recorded(replay, &outcome);
    cmd_added_programs_warn("replay");
    confirmation->simulated = outcome.verdict;
    if (has_violation(&outcome)) {
        script_outcome_signature(&outcome, confirmation->signature);
    } else if (outcome.verdict == SCRIPT_WRONG) {
        fprintf(stderr, "faultline replay: script error: %s\n", outcome.error);
    }

    script_outcome_release(&outcome);
    script_worlds_free(replay->worlds);
    replay->worlds = NULL;
    campaign_plan_release(&plan);
    return confirmation->simulated != SCRIPT_WRONG;
}

/* The timeline and all files show one native run: the first with the simulated failure, if there is one. */
static int replay_natively(struct replay *replay)
{
    const struct campaign_plan_options *options = &replay->plan.options;
    struct cmd_confirmation confirmation = {0};
    struct campaign_plan plan;
    bool is_allowed = cmd_native_allows(options, "replay", replay->until_ns > 0 ? "--until" : NULL) &&
                      cmd_native_allows(options, "replay", replay->disks ? "--disks" : NULL) &&
                      cmd_native_allows(options, "replay", replay->against ? "--compare" : NULL);
    if (!is_allowed || !simulate(replay, &confirmation) || !cmd_native_begin(&replay->plan, "replay") ||
        !open_one(replay, &plan)) {
        return CMD_WRONG;
    }

    replay->attempt = cmd_native_confirm(&confirmation, options, plan.units);
    int status = write_files(replay, &plan);
    (void)replay_unit(replay, plan.units);
    fputs(replay->is_markdown ? "\n```text\n" : "\n", replay->printer.out);
    status = graver(status, cmd_native_report(&confirmation, replay->printer.out));
    fputs(replay->is_markdown ? "```\n" : "", replay->printer.out);
    campaign_plan_release(&plan);
    return status;
}

/* A prompt continues one run, and writes no file but its scenario. Returns false after printing an error. */
static bool allows_prompt(const struct cmd_line *line)
{
    static const enum campaign_option_id others[] = {OPTION_NATIVE,  OPTION_PLANT,    OPTION_BASE_BINARY,
                                                     OPTION_VERBOSE, OPTION_MARKDOWN, OPTION_HTML,
                                                     OPTION_TRACE,   OPTION_EXPORT,   OPTION_PERFETTO,
                                                     OPTION_DISKS,   OPTION_PCAP,     OPTION_AT,
                                                     OPTION_STACKS,  OPTION_RUN,      OPTION_CORE_FILE,
                                                     OPTION_COPY,    OPTION_GDB,      OPTION_TRAP};
    for (size_t slot = 0; slot < sizeof others / sizeof others[0]; slot++) {
        if (cmd_has(line, others[slot])) {
            fprintf(stderr,
                    "faultline replay: -i and %s cannot be combined; save the scenario, and replay that\n",
                    campaign_option(others[slot])->name);
            return false;
        }
    }
    return true;
}

static int replay_with_prompt(struct replay *replay)
{
    struct script_run_options options = {.until_ns = replay->until_ns};
    struct campaign_plan plan;
    if (replay->plan.options.path_count == 0) {
        return cmd_prompt(&replay->plan, NULL, options);
    }
    if (!open_one(replay, &plan)) {
        return CMD_WRONG;
    }

    int status = CMD_WRONG;
    cmd_plan_doubt(&plan);
    if (!replay->plan.options.without || omit_faults(replay, &plan)) {
        bool is_varied = replay->plan.options.branch || replay->plan.options.without;
        options.variation = is_varied ? &replay->variation : NULL;
        status = cmd_prompt(&replay->plan, plan.units, options);
    }
    script_worlds_free(replay->worlds);
    campaign_plan_release(&plan);
    return status;
}

static int replay_any(struct replay *replay)
{
    if (replay->is_interactive) {
        return replay_with_prompt(replay);
    }
    return replay->plan.options.native ? replay_natively(replay) : replay_all(replay);
}

int cmd_replay(struct cmd_line *line)
{
    struct replay *replay = sim_allocate(sizeof *replay);
    int status = CMD_WRONG;
    if (!read_options(replay, line) || (replay->is_interactive && !allows_prompt(line))) {
        status = CMD_WRONG;
    } else if (line->word_count == 0 && !replay->is_interactive) {
        fprintf(stderr, "faultline replay: found no PATH, expected a scenario file\n");
    } else if (!replay->plan.options.has_seeds && !replay->is_interactive) {
        fprintf(stderr, "faultline replay: found no --seed, expected the seed to replay\n");
    } else if (replay->against && !replay->html) {
        fprintf(stderr, "faultline replay: --compare requires --html\n");
    } else if (replay->from_ns > 0 && !replay->perfetto) {
        fprintf(stderr, "faultline replay: --from requires --perfetto\n");
    } else if (replay->until_ns > 0 && replay->from_ns >= replay->until_ns) {
        fprintf(stderr, "faultline replay: --from must be earlier than --until\n");
    } else if (replay->is_markdown && replay->is_loud) {
        fprintf(stderr, "faultline replay: --md and -v cannot be combined\n");
    } else if (cmd_inspect_open(&replay->plan, replay->is_loud)) {
        cmd_find_words(line);
        replay->plan.options.paths = line->words;
        replay->plan.options.path_count = line->word_count;
        replay->plan.options.kind = CAMPAIGN_BOTH;
        if (!replay->plan.options.has_seeds) {
            replay->plan.options.has_seeds = true;
            replay->plan.options.seed_first = replay->plan.options.seed_last = 1;
        }
        replay->printer =
            (struct campaign_printer){.out = stdout, .has_colour = campaign_wants_colour(stdout)};
        replay->printer.volume = replay->is_loud ? CAMPAIGN_LOUD : CAMPAIGN_NORMAL;
        replay->printer.is_replaying = true;
        if (cmd_plan_use_core(&replay->plan, "replay")) {
            status = replay_any(replay);
        }
        status = cmd_inspect_close(status);
    }
    free(replay->faults.items);
    free(replay);
    return status;
}
