/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/usage.h"

#include "sim/base/compare.h"
#include "sim/base/console.h"
#include "sim/campaign/arguments.h"
#include "sim/campaign/text_stream.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { UNGROUPED_MAX = 8, OPTIONS_MAX = 256, LINE_WIDTH = 110, SUMMARY_WIDTH = 27 };

static const struct {
    const char *heading;
    bool is_target; /* Its options select the system under test. */
} tasks[TASK_COUNT] = {
    [TASK_LIST] = {"List something else", false},
    [TASK_DELAYS] = {"Choose seeds and delays", false},
    [TASK_PROGRAM] = {"Set up the program", false},
    [TASK_CHOOSE] = {"Choose what runs", false},
    [TASK_CHANGE] = {"Change the run", false},
    [TASK_SERVER] = {"Target a server", true},
    [TASK_APPLICATIONS] = {"Target applications", true},
    [TASK_DEPLOYMENT] = {"Target a Compose file or a manifest", true},
    [TASK_CORE] = {"Target an external core", true},
    [TASK_FAULTS] = {"Choose faults and checks", false},
    [TASK_BUDGETS] = {"Set budgets and workers", false},
    [TASK_STORE] = {"Store, resume and split a campaign", false},
    [TASK_INSPECT] = {"Inspect a machine", false},
    [TASK_SAVE] = {"Save the run", false},
    [TASK_REPORT] = {"Report", false},
    [TASK_REPRODUCE] = {"Reproduce a run (replay lines set these)", false},
    [TASK_OTHER] = {"Other", false},
};

#define RUN_AND_FUZZ                                                                                         \
    "run injects only the faults that a scenario asks for. fuzz adds random ones to a scenario with\n"       \
    "applications; without a PATH, it also chooses the workload and the configuration.\n"

/* What -h shows of the commands that have many options. */
static const struct summary {
    const char *command;
    const char *options; /* Each is followed by a space. */
    const char *text;
} summaries[] = {
    {"run",
     "--cluster --server --program --core --seeds --filter --param --fail-fast --jobs --html --junit -v ",
     RUN_AND_FUZZ},
    {"fuzz",
     "--server --program --mount --images --core --faults --seeds --time --fail-fast --jobs --html -v ",
     RUN_AND_FUZZ},
    {"test", "--seeds --seed --hold --delays --env --workspace --time --fail-fast --jobs --html --junit -v ",
     ""},
    {"sweep", "--cluster --server --core --seeds --filter --param --until-sure --jobs -o --tables --html -v ",
     ""},
    {"replay", "--seed --scenario --param --server --core --native --until --stacks --html --export --md -v ",
     ""},
    {"explain", "--seed --scenario --param --server --core --runs --time --jobs --html --json --md ", ""},
    {"shrink", "--seed --scenario --param --server --core --time --jobs -o ", ""},
    {"debug", "--seed --scenario --param --server --at ", ""},
    {"list", "--bugs --checks --claims --points --filter --tag --server --core ", ""},
    {"server", "--get --new --image --server-binary --server-args --seeds ", ""},
};

struct options {
    const struct campaign_option *items[OPTIONS_MAX];
    uint32_t count;
};

static struct options options_of(const struct cmd *command)
{
    struct options options;
    options.count = campaign_options_of(command->name, options.items);
    return options;
}

static enum campaign_option_task task_of(const struct campaign_option *option)
{
    return option->task == TASK_INHERITED ? TASK_OTHER : option->task;
}

static void visit_by_task(const struct options *options, cmd_usage_visitor *visit, void *context)
{
    bool is_grouped = options->count > UNGROUPED_MAX;
    for (size_t task = 0; task < (is_grouped ? TASK_COUNT : 1); task++) {
        const char *heading = tasks[task].heading;
        for (uint32_t i = 0; i < options->count; i++) {
            const struct campaign_option *option = options->items[i];
            if (option->help && (!is_grouped || task_of(option) == task)) {
                visit(context, heading, option);
                heading = NULL;
            }
        }
    }
}

void cmd_usage_visit(const struct cmd *command, cmd_usage_visitor *visit, void *context)
{
    struct options options = options_of(command);
    visit_by_task(&options, visit, context);
}

static const struct campaign_option *find_alike(const struct options *options,
                                                const struct campaign_option *option)
{
    for (uint32_t i = 0; i < options->count; i++) {
        const struct campaign_option *other = options->items[i];
        if (strcmp(other->name, option->name) == 0 && strcmp(other->help, option->help) == 0) {
            return other;
        }
    }
    return NULL;
}

/* The options that several commands describe alike. */
static struct options shared_options(void)
{
    struct options seen = {0};
    struct options shared = {0};
    for (const struct cmd *command = cmd_all; command < cmd_all + cmd_count; command++) {
        bool repeats_run = command->run == cmd_fuzz;
        struct options own = options_of(command);
        for (uint32_t i = 0; i < own.count && !repeats_run; i++) {
            const struct campaign_option *option = own.items[i];
            if (option->help && !find_alike(&shared, option)) {
                const struct campaign_option *first = find_alike(&seen, option);
                struct options *list = first ? &shared : &seen;
                assert(list->count < OPTIONS_MAX);
                list->items[list->count++] = first ? first : option;
            }
        }
    }
    return shared;
}

struct printer {
    const struct options *shared; /* These are only named. */
    int width;                    /* Of the column of options. */
    const char *heading;          /* Not yet printed, because its task may have only shared options. */
    int column;
    uint32_t own_count;
    uint32_t target_count; /* Of the shared options. */
    bool has_all_targets;
};

static bool is_shared(const struct printer *printer, const struct campaign_option *option)
{
    return find_alike(printer->shared, option) != NULL;
}

static bool is_shared_target(const struct printer *printer, const struct campaign_option *option)
{
    return is_shared(printer, option) && tasks[task_of(option)].is_target;
}

static int width_of(const struct campaign_option *option)
{
    return (int)(strlen(option->name) + 1 + (option->takes ? strlen(option->takes) : 0));
}

static void measure(void *context, const char *heading, const struct campaign_option *option)
{
    (void)heading;
    struct printer *printer = context;
    printer->own_count += !is_shared(printer, option);
    printer->target_count += is_shared_target(printer, option);
    if (!is_shared(printer, option) && width_of(option) > printer->width) {
        printer->width = width_of(option);
    }
}

static void print_own(void *context, const char *heading, const struct campaign_option *option)
{
    struct printer *printer = context;
    printer->heading = heading ? heading : printer->heading;
    if (is_shared(printer, option)) {
        return;
    }
    if (printer->heading && printer->own_count > UNGROUPED_MAX) {
        printf("\n%s:\n", printer->heading);
        printer->heading = NULL;
    }
    (void)sim_console_print(stdout, printer->width + 3, "  %s %s%*s %s", option->name,
                            option->takes ? option->takes : "", printer->width - width_of(option), "",
                            option->help);
}

static void name_shared(void *context, const char *heading, const struct campaign_option *option)
{
    (void)heading;
    struct printer *printer = context;
    if (!is_shared(printer, option) || (printer->has_all_targets && is_shared_target(printer, option))) {
        return;
    }
    if (printer->column == 0) {
        printer->column = printf("Shared:%s", printer->has_all_targets ? " all target options," : "");
    } else if (printer->column + (int)strlen(option->name) >=
               (sim_console_is_terminal() ? sim_console_columns() : LINE_WIDTH)) {
        printer->column = printf("\n       ");
    }
    printer->column += printf(" %s", option->name);
}

static void print_options(const struct options *options, const struct options *shared)
{
    struct printer printer = {.shared = shared, .width = CAMPAIGN_ARGUMENT_WIDTH};
    visit_by_task(options, measure, &printer);
    uint32_t target_count = 0;
    for (uint32_t slot = 0; slot < shared->count; slot++) {
        target_count += is_shared_target(&printer, shared->items[slot]);
    }
    printer.has_all_targets = printer.target_count == target_count;

    visit_by_task(options, print_own, &printer);
    visit_by_task(options, name_shared, &printer);
    if (printer.column > 0) {
        putchar('\n');
    }
}

const char cmd_usage_values[] =
    "Durations are written 10ms, 1.5s, 2min or 1hour; a bare number is seconds.\n"
    "The range A..B includes both ends. The shard 2/8 is the second of eight.\n"
    "An option that takes one value refuses a second one.\n"
    "Put several flags into one value, as in --server-args \"--snapshot-count 100 --max-txn-ops 256\".\n";

void cmd_usage_print_shared(void)
{
    struct options shared = shared_options();
    printf("Options that several commands take.\n");
    print_options(&shared, &(struct options){0});
    putchar('\n');
    sim_console_print_page(stdout, cmd_usage_values);
}

bool cmd_usage_print_option(const char *name)
{
    bool is_found = false;
    for (unsigned i = 0; i < cmd_count; i++) {
        struct options own = cmd_all[i].usage ? options_of(&cmd_all[i]) : (struct options){0};
        for (uint32_t slot = 0; slot < own.count; slot++) {
            const struct campaign_option *option = own.items[slot];
            if (option->help && strcmp(option->name, name) == 0) {
                (void)sim_console_print(stdout, 4, "faultline %s %s%s%s: %s", cmd_all[i].name, name,
                                        option->takes ? " " : "", option->takes ? option->takes : "",
                                        option->help);
                is_found = true;
            }
        }
    }
    return is_found;
}

static void print_summary(const struct options *options, const struct summary *summary)
{
    putchar('\n');
    if (summary->text[0] != '\0') {
        sim_console_print_page(stdout, summary->text);
        putchar('\n');
    }
    uint32_t listed_count = 0;
    for (uint32_t i = 0; i < options->count; i++) {
        const struct campaign_option *option = options->items[i];
        listed_count += option->help != NULL;
        if (option->help && sim_has_word(summary->options, option->name)) {
            (void)sim_console_print(stdout, SUMMARY_WIDTH + 3, "  %s %-*s %s", option->name,
                                    SUMMARY_WIDTH - (int)strlen(option->name) - 1,
                                    option->takes ? option->takes : "", option->help);
        }
    }
    printf("\nfaultline %s --help lists all %u options.\n", summary->command, (unsigned)listed_count);
}

/* `summary` may be NULL. */
static void print_help(const struct cmd *command, const struct summary *summary, const struct options *shared)
{
    struct options options = options_of(command);
    (void)sim_console_print(stdout, 2, "usage: faultline %s %s", command->name, command->usage);
    printf("example: faultline %s %s\n", command->name, command->example);
    if (summary) {
        print_summary(&options, summary);
    } else {
        print_options(&options, shared);
    }
    if (command->print_notes) {
        struct campaign_text_stream stream;
        command->print_notes(campaign_text_open(&stream));
        char *notes = campaign_text_close(&stream);
        sim_console_print_page(stdout, notes);
        free(notes);
    }
}

void cmd_usage_print(const struct cmd *command, bool is_summary)
{
    const struct summary *summary = NULL;
    for (size_t i = 0; is_summary && i < sizeof summaries / sizeof summaries[0]; i++) {
        if (strcmp(summaries[i].command, command->name) == 0) {
            summary = &summaries[i];
        }
    }
    print_help(command, summary, &(struct options){0});
}

void cmd_usage_print_brief(const struct cmd *command)
{
    struct options shared = shared_options();
    print_help(command, NULL, &shared);
}
