/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/usage.h"

#include "sim/campaign/memory.h"
#include "sim/cmd/file_roles.h"
#include "sim/cmd/manual.h"

#include <assert.h>
#include <string.h>

enum { UNGROUPED_MAX = 8, OPTIONS_MAX = 256, LINE_WIDTH = 110, SUMMARY_WIDTH = 27 };

struct task {
    const char *heading;
    const char *options; /* Each is followed by a space. */
    const char *command; /* If set, the task is this command's only, and wins over later ones. */
    bool is_target;      /* Its options select the system under test. */
};

static const struct task tasks[] = {
    {"List something else", "--bugs --bug-table --fault-table --checks --claims --points ",
     .command = "list"},
    {"Choose seeds and delays", "--seeds --seed --hold --delays ", .command = "test"},
    {"Set up the program", "--env --workspace --optional-call ", .command = "test"},
    {"Choose what runs",
     .options = "--seeds --seed --trials --until-sure --filter --tag --claim --scenario --param --cluster "},
    {"Change the run", .options = "--branch --without --until "},
    {"Target a server",
     "--server --image --server-binary --base-binary --server-args --server-config --native ",
     .is_target = true},
    {"Target applications", "--program --mount --workspace --app-image ", .is_target = true},
    {"Target a Compose file or a manifest",
     "--deployment --compose --images --env --allow-bind --login --cluster-domain ", .is_target = true},
    {"Target an external core", "--core --core-options ", .is_target = true},
    {"Choose faults and checks", .options = "--faults --exhaust --plant --checks --known --strict --verify "},
    {"Set budgets and workers",
     .options = "--time --seed-time --limit --reduce --runs --sample --fail-fast --jobs --no-checkpoints "},
    {"Store, resume and split a campaign", .options = "--db --resume --resume-or-start --shard --costs "},
    {"Inspect a machine", .options = "--at --stacks --core-file --run --copy --gdb --gdb-socket --trap "},
    {"Save the run", .options = "--trace --perfetto --from --export --disks --pcap "},
    {"Report", .options =
                   "-o --tables --html --compare --json --junit --coverage --against --max-regression --md "
                   "--tap --claims --brief -q -v "},
    {"Reproduce a run (replay lines set these)", .options = "--server-build --preempt --digest --inputs "},
    {"Other", .options = ""},
};
enum { TASK_COUNT = sizeof tasks / sizeof tasks[0] };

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

/* The distinct options of all commands; empty unless shared ones are asked for. */
static struct {
    const struct campaign_argument *options[OPTIONS_MAX];
    bool is_shared[OPTIONS_MAX];
    uint32_t count;
} census;

static bool lists(const char *words, const char *name)
{
    size_t size = strlen(name);
    for (; *words; words = strchr(words, ' ') + 1) {
        if (strncmp(words, name, size) == 0 && words[size] == ' ') {
            return true;
        }
    }
    return false;
}

static const struct task *task_of(const char *command, const struct campaign_argument *option)
{
    for (const struct task *task = tasks; task < tasks + TASK_COUNT; task++) {
        if ((!task->command || strcmp(task->command, command) == 0) && lists(task->options, option->name)) {
            return task;
        }
    }
    return &tasks[TASK_COUNT - 1];
}

void cmd_usage_visit(const struct campaign_arguments *arguments, cmd_usage_visitor *visit, void *context)
{
    bool is_grouped = arguments->known_count > UNGROUPED_MAX;
    for (const struct task *task = tasks; task < tasks + (is_grouped ? TASK_COUNT : 1); task++) {
        const char *heading = is_grouped ? task->heading : NULL;
        for (uint32_t i = 0; i < arguments->known_count; i++) {
            const struct campaign_argument *option = &arguments->known[i];
            if (option->help && (!is_grouped || task_of(arguments->command, option) == task)) {
                visit(context, heading, option);
                heading = NULL;
            }
        }
    }
}

/* Returns census.count for an option that the census lacks. */
static uint32_t slot_of(const struct campaign_argument *option)
{
    uint32_t slot = 0;
    while (slot < census.count && (strcmp(census.options[slot]->name, option->name) != 0 ||
                                   strcmp(census.options[slot]->help, option->help) != 0)) {
        slot++;
    }
    return slot;
}

static bool is_shared(const struct campaign_argument *option)
{
    uint32_t slot = slot_of(option);
    return slot < census.count && census.is_shared[slot];
}

static void count_option(void *context, const char *heading, const struct campaign_argument *option)
{
    (void)context;
    (void)heading;
    uint32_t slot = slot_of(option);
    assert(slot < OPTIONS_MAX);
    census.is_shared[slot] = slot < census.count;
    census.options[slot] = option; /* Option tables are static. */
    census.count += slot == census.count;
}

static void count_options(void *context, const struct campaign_arguments *arguments)
{
    cmd_usage_visit(arguments, count_option, context);
}

bool cmd_usage_abbreviate_shared(void)
{
    assert(census.count == 0);
    for (unsigned i = 0; i < cmd_count; i++) {
        if (cmd_all[i].run == cmd_fuzz) {
            continue; /* It has the table of run. */
        }
        FILE *rest = cmd_manual_capture_help(&cmd_all[i], count_options, NULL);
        if (!rest || fclose(rest) != 0) {
            return false;
        }
    }
    return true;
}

struct printer {
    int width;           /* Of the column of options. */
    const char *heading; /* Not yet printed, because its task may have only shared options. */
    int column;
    uint32_t own_count;
    uint32_t target_count; /* Of the shared options. */
    bool has_all_targets;
};

static bool is_shared_target(const struct campaign_argument *option)
{
    return is_shared(option) && task_of("", option)->is_target;
}

static int width_of(const struct campaign_argument *option)
{
    return (int)(strlen(option->name) + 1 + (option->takes ? strlen(option->takes) : 0));
}

static void measure(void *context, const char *heading, const struct campaign_argument *option)
{
    (void)heading;
    struct printer *printer = context;
    printer->own_count += !is_shared(option);
    printer->target_count += is_shared_target(option);
    if (!is_shared(option) && width_of(option) > printer->width) {
        printer->width = width_of(option);
    }
}

static void print_own(void *context, const char *heading, const struct campaign_argument *option)
{
    struct printer *printer = context;
    printer->heading = heading ? heading : printer->heading;
    if (is_shared(option)) {
        return;
    }
    if (printer->heading && printer->own_count > UNGROUPED_MAX) {
        printf("\n%s:\n", printer->heading);
        printer->heading = NULL;
    }
    printf("  %s %s%*s %s\n", option->name, option->takes ? option->takes : "",
           printer->width - width_of(option), "", option->help);
}

static void name_shared(void *context, const char *heading, const struct campaign_argument *option)
{
    (void)heading;
    struct printer *printer = context;
    if (!is_shared(option) || (printer->has_all_targets && is_shared_target(option))) {
        return;
    }
    if (printer->column == 0) {
        printer->column = printf("Shared:%s", printer->has_all_targets ? " all target options," : "");
    } else if (printer->column + (int)strlen(option->name) >= LINE_WIDTH) {
        printer->column = printf("\n       ");
    }
    printer->column += printf(" %s", option->name);
}

static void print_options(const struct campaign_arguments *arguments)
{
    struct printer printer = {.width = CAMPAIGN_ARGUMENT_WIDTH};
    cmd_usage_visit(arguments, measure, &printer);
    uint32_t target_count = 0;
    for (uint32_t slot = 0; slot < census.count; slot++) {
        target_count += is_shared_target(census.options[slot]);
    }
    printer.has_all_targets = printer.target_count == target_count;
    cmd_usage_visit(arguments, print_own, &printer);
    cmd_usage_visit(arguments, name_shared, &printer);
    if (printer.column > 0) {
        putchar('\n');
    }
}

const char cmd_usage_values[] =
    "Durations are written 10ms, 1.5s, 2min or 1hour; a bare number is seconds.\n"
    "The range A..B includes both ends. The shard 2/8 is the second of eight.\n"
    "If you repeat an option that takes one value, the last applies; --checks and --known refuse a second.\n"
    "For --scenario, --server-args, --exhaust and the like, the command warns about the ignored one.\n"
    "Put several flags into one value, as in --server-args \"--snapshot-count 100 --max-txn-ops 256\".\n";

bool cmd_usage_print_shared(void)
{
    if (!cmd_usage_abbreviate_shared()) {
        return false;
    }
    struct campaign_argument shared[OPTIONS_MAX];
    struct campaign_arguments arguments = {.command = "", .known = shared};
    for (uint32_t slot = 0; slot < census.count; slot++) {
        if (census.is_shared[slot]) {
            shared[arguments.known_count++] = *census.options[slot];
        }
    }
    census.count = 0; /* Print them in full. */
    printf("Options that several commands take.\n");
    print_options(&arguments);
    printf("\n%s", cmd_usage_values);
    return true;
}

static void print_summary(const struct campaign_arguments *arguments, const struct summary *summary)
{
    printf("\n%s%s", summary->text, summary->text[0] != '\0' ? "\n" : "");
    uint32_t listed_count = 0;
    for (const struct campaign_argument *option = arguments->known;
         option < arguments->known + arguments->known_count; option++) {
        listed_count += option->help != NULL;
        if (option->help && lists(summary->options, option->name)) {
            printf("  %s %-*s %s\n", option->name, SUMMARY_WIDTH - (int)strlen(option->name) - 1,
                   option->takes ? option->takes : "", option->help);
        }
    }
    printf("\nfaultline %s --help lists all %u options.\n", arguments->command, (unsigned)listed_count);
}

static void print_help(void *context, const struct campaign_arguments *arguments)
{
    (void)context;
    const struct cmd *command = cmd_named(arguments->command);
    assert(command);
    printf("usage: faultline %s %s\n", command->name, arguments->usage);
    printf("example: faultline %s %s\n", command->name, command->example);
    for (size_t i = 0; arguments->wants_summary && i < sizeof summaries / sizeof summaries[0]; i++) {
        if (strcmp(summaries[i].command, command->name) == 0) {
            print_summary(arguments, &summaries[i]);
            return;
        }
    }
    print_options(arguments);
}

bool cmd_usage_read(struct campaign_arguments *arguments, int argc, char **argv, const char *notes)
{
    arguments->words = campaign_alloc(((size_t)argc + 1) * sizeof arguments->words[0]);
    bool is_read = campaign_arguments_read(arguments, argc - 1, argv + 1, stderr);
    if (arguments->wants_help) {
        campaign_arguments_help(arguments, stdout);
        (void)fputs(notes ? notes : "", stdout);
    } else if (!is_read) {
        cmd_file_roles_note_reports(arguments, argc - 1, argv + 1);
    }
    return is_read && !arguments->wants_help && cmd_file_roles_check(arguments, argc - 1, argv + 1);
}

int cmd_usage_status(const struct campaign_arguments *arguments)
{
    return arguments->wants_help ? CMD_HELD : CMD_WRONG;
}

void cmd_usage_install(void)
{
    campaign_arguments_tell(print_help, NULL);
}
