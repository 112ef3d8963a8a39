/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/statistics/grid.h"
#include "sim/campaign/workers/pool.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/check/plan.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/coverage.h"
#include "sim/cmd/find.h"
#include "sim/cmd/plan.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/world/point.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct list {
    struct cmd_plan plan; /* First: shared setters take it. */
    bool wants_table;
};

static void print_observations(const char *lead, uint32_t observations)
{
    for (uint32_t bit = 0; check_observation_name(bit); bit++) {
        if (observations >> bit & 1) {
            printf("%s%s", lead, check_observation_name(bit));
            lead = ", ";
        }
    }
}

/* One line per checker, in the order that results files use. */
static int print_checks(const struct campaign_plan_options *options)
{
    uint64_t unsupported = options->server || options->core ? sim_target_checkers(options->target).unsupported : 0;
    for (int i = 0; i < CHECK_COUNT; i++) {
        const struct check_info *info = check_info((enum check_judge)i);
        printf("%-14s %s [%s", info->name, info->promise, check_class_name(info->kind));
        print_observations("; observes ", info->needs);
        print_observations("; or only ", info->fallback & ~info->needs);
        printf("%s]\n", unsupported >> i & 1 ? "; unsupported by this target" : "");
    }
    return CMD_HELD;
}

static int print_bugs(struct list *list)
{
    char error[SCRIPT_TEXT_MAX];
    if (!list->plan.options.server) {
        fputs("faultline list: known bugs belong to a server; add --server etcd or a driver\n", stderr);
        return CMD_WRONG;
    }
    if (!cmd_plan_use_core(&list->plan, "list")) {
        return CMD_WRONG;
    }
    if (!script_catalogue_covers(list->plan.options.target)) {
        fprintf(stderr, "faultline list: %s has no catalogue of known bugs (" SCRIPT_CATALOGUE_FILE ")\n",
                list->plan.options.target->name);
        return CMD_WRONG;
    }
    char *text = script_catalogue_list(list->wants_table, error);
    if (!text) {
        fprintf(stderr, "faultline list: %s\n", error);
        return CMD_WRONG;
    }
    fputs(text, stdout);
    free(text);
    return CMD_HELD;
}

static void print_claims(void)
{
    const struct campaign_promise *promise;
    for (size_t i = 0; (promise = campaign_promise(i)) != NULL; i++) {
        printf("%-24s %s\n", promise->id, promise->promise);
        if (promise->without[0] != '\0') {
            printf("%-24s   depends on: %s\n", "", promise->without);
        }
    }
}

static int print_points(struct list *list, const char *const *words, uint32_t count)
{
    char text[512];
    const char *line;
    const char *server = list->plan.options.server;
    if (count == 0) {
        words = list->plan.options.filters;
        while (count < CAMPAIGN_SELECTORS_MAX && words[count]) {
            count++;
        }
    }
    if (server && !cmd_plan_use_core(&list->plan, "list")) {
        return CMD_WRONG;
    }
    for (uint32_t i = 0; !(server && count > 0) && (line = sim_point_line(i, text, sizeof text)) != NULL; i++) {
        printf("%s\n", line);
    }
    if (server && cmd_coverage_search(list->plan.options.target, words, count) == 0 && count > 0) {
        fprintf(stderr, "faultline list: no function's name contains \"%s\"%s\n", words[0],
                count > 1 ? " and the other words" : "");
    }
    return CMD_HELD;
}

static void print_words(const char *what, const char *const *words)
{
    if (!words || !words[0]) {
        return;
    }
    printf("      %s:", what);
    for (; *words; words++) {
        printf(" %s", *words);
    }
    printf("\n");
}

static void print_scenario(const struct script_scenario *scenario)
{
    printf("  %s  (%s%" PRIu64 " seeds, line %" PRIu32 ")\n", scenario->name,
           scenario->is_experiment ? "experiment, " : "", scenario->seeds, scenario->line);
    for (uint32_t point = 0;
         !scenario->is_experiment && scenario->axis_count > 0 && point < scenario->point_count; point++) {
        char *values = campaign_grid_text(scenario, point);
        printf("      [%s]\n", values);
        free(values);
    }
    print_words("claims", scenario->claims);
    print_words("tags", scenario->tags);
    print_words("shows", scenario->shows);
}

/* How long to run each scenario; 0 is to its end. Running many on a server would take hours. */
static uint64_t dry_run_ns(const struct sim_target *target, size_t scenario_count)
{
    if (!sim_target_can(target, SIM_CAN_PROCESSES)) {
        return 0;
    }
    return scenario_count <= 10 ? UINT64_C(5000000000) : 1;
}

/* Whether a scenario needs what the core lacks shows when it asks for it. */
static void print_fit(const struct list *list, const struct campaign_unit *unit, uint64_t until_ns,
                      struct script_worlds **worlds)
{
    const struct campaign_plan_options *plan = &list->plan.options;
    const struct script_run_options options = {.seed = unit->seed_first,
                                               .point = unit->scenario->point,
                                               .params = plan->params,
                                               .param_count = plan->param_count,
                                               .until_ns = until_ns,
                                               .steps = &campaign_worker_steps};
    struct script_outcome outcome = {0};
    campaign_watch_init(&(struct campaign_watch){.run_ns = CAMPAIGN_SEED_NS,
                                                 .interrupt = script_interrupt,
                                                 .may_wait = true,
                                                 .status = CMD_UNJUDGED});
    campaign_watch_begin();
    script_run(unit->file, unit->scenario->number, &options, worlds, &outcome);
    campaign_watch_end();
    if (outcome.verdict == SCRIPT_INAPPLICABLE) {
        printf("      does not apply: %s\n", outcome.error);
    } else {
        printf("      applies%s\n", until_ns == 0 ? "" : ", unless a later step needs more");
    }
    script_outcome_release(&outcome);
}

static int list_scenarios(struct list *list)
{
    struct script_worlds *worlds = NULL;
    struct campaign_plan plan;
    char error[SCRIPT_TEXT_MAX];
    list->plan.options.kind = CAMPAIGN_LIST;
    if (!campaign_plan_init(&plan, &list->plan.options, error)) {
        fprintf(stderr, "faultline list: %s\n", error);
        return CMD_WRONG;
    }
    const struct script_file *file = NULL;
    for (size_t i = 0; i < plan.unit_count; i++) {
        if (plan.units[i].file != file) {
            file = plan.units[i].file;
            printf("%s\n", plan.units[i].scenario->file);
        }
        print_scenario(plan.units[i].scenario);
        if (list->plan.options.core || list->plan.options.server) {
            print_fit(list, &plan.units[i], dry_run_ns(list->plan.options.target, plan.unit_count), &worlds);
        }
    }
    script_worlds_free(worlds);
    campaign_plan_release(&plan);
    return CMD_HELD;
}

int cmd_list(struct cmd_line *line)
{
    struct list *list = sim_allocate(sizeof *list);
    int status = CMD_WRONG;
    list->wants_table = cmd_has(line, OPTION_LIST_BUG_TABLE);
    if (!cmd_plan_read(&list->plan, &line->command, NULL)) {
        status = CMD_WRONG;
    } else if (cmd_has(line, OPTION_LIST_JOB)) {
        status = cmd_job_print(line->words, line->word_count);
    } else if (list->wants_table || cmd_has(line, OPTION_LIST_BUGS)) {
        status = print_bugs(list);
    } else if (cmd_has(line, OPTION_LIST_FAULT_TABLE)) {
        cmd_faults_print_tables(stdout);
        status = CMD_HELD;
    } else if (cmd_has(line, OPTION_LIST_CHECKS)) {
        status = cmd_plan_use_core(&list->plan, "list") ? print_checks(&list->plan.options) : CMD_WRONG;
    } else if (cmd_has(line, OPTION_LIST_CLAIMS)) {
        print_claims();
        status = CMD_HELD;
    } else if (cmd_has(line, OPTION_LIST_POINTS)) {
        status = print_points(list, line->words, line->word_count);
    } else {
        cmd_find_words(line);
        if (line->word_count == 0) {
            line->words[line->word_count++] = cmd_find_scenarios("");
        }
        list->plan.options.paths = line->words;
        list->plan.options.path_count = line->word_count;
        status = cmd_plan_use_core(&list->plan, "list") ? list_scenarios(list) : CMD_WRONG;
    }
    free(list);
    return status;
}
