/* The options of all commands. options.def has one row for each, and everything else reads that row: the parser, the help,
 * the file guard, replay lines, `last`, results files and `verify`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_OPTIONS_H
#define SIM_CAMPAIGN_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum campaign_option_id {
#define OPTION(id, ...) OPTION_##id,
#define SPELLING(id, ...)
#include "sim/campaign/options.def"
#undef OPTION
#undef SPELLING
    OPTION_COUNT
};

/* What a further value does. Beside `last`, the stored values come first. */
enum campaign_option_merge {
    MERGE_ONCE,    /* One command line may have only one value, which replaces a stored one. */
    MERGE_LIST,    /* The values add up. */
    MERGE_WHOLE,   /* The values of one command line add up, and replace all stored ones. */
    MERGE_BY_NAME, /* The values add up, but NAME=VALUE replaces a stored value of that name. */
    MERGE_BY_KIND, /* The files add up, but replace the stored files of their kind. */
};

/* What the value is to the file system. */
enum campaign_option_role {
    ROLE_NONE,
    ROLE_FOLDER, /* A folder, of which a run may read any part. */
    ROLE_DRIVER, /* A server's name or a driver's path. */

    /* Files that the command reads. */
    ROLE_INPUT,
    ROLE_BASELINE,    /* A results file, which is read before the one of --db is replaced. */
    ROLE_NAMED_INPUT, /* [NAME=]PATH */
    ROLE_IMAGE,       /* PATH[:TAG] */
    ROLE_CORE,        /* FILE|exec:COMMAND */

    /* Files that it writes. */
    ROLE_REPORT,
    ROLE_RESULTS,
    ROLE_SWEEP_FOLDER,
    ROLE_CAPTURE,
    ROLE_COPY, /* /PATH=FILE */
    ROLE_DUMP,
};

enum campaign_option_flag {
    /* The option changes what a seed runs. It has a field in struct campaign_plan_options, appears in replay lines in the
     * order of the rows, and is part of a campaign's identity. */
    OPTION_CHANGES_RUN = 1 << 0,
    OPTION_SELECTS_RUNS = 1 << 1, /* The option chooses scenarios, seeds or parameters. */
    OPTION_VARIES_RUN = 1 << 2,   /* The option makes another run from the seed's own. */
    OPTION_IS_RECORDED = 1 << 3,  /* The option describes one run, and a change of that run drops it. */
    /* The option can make Faultline execute code, so `verify` takes it from the user and never from a bundle. */
    OPTION_IS_TRUSTED = 1 << 4,
    OPTION_IS_HASHED = 1 << 5, /* The content of the named program is part of a campaign's identity. */
    OPTION_IS_NO_SETTING =
        1 << 6, /* It locates or examines the system, so a comparison of systems omits it. */
    OPTION_KEEPS_ANSWERS = 1 << 7, /* It cannot change the cached answers of --base-binary. */
    OPTION_CHECKS_FIX = 1 << 8,    /* `test` repeats it in the command that checks a fix. */
};

/* The headings of the help, in its order. */
enum campaign_option_task {
    TASK_INHERITED, /* In a spelling: that of the option. In an option: the last heading. */
    TASK_LIST,
    TASK_DELAYS,
    TASK_PROGRAM,
    TASK_CHOOSE,
    TASK_CHANGE,
    TASK_SERVER,
    TASK_APPLICATIONS,
    TASK_DEPLOYMENT,
    TASK_CORE,
    TASK_FAULTS,
    TASK_BUDGETS,
    TASK_STORE,
    TASK_INSPECT,
    TASK_SAVE,
    TASK_REPORT,
    TASK_REPRODUCE,
    TASK_OTHER,
    TASK_COUNT
};

struct campaign_option {
    enum campaign_option_id id;
    const char *name;
    const char *commands; /* Those that take it, each followed by a space. */

    const char *takes;                  /* What stands for the value in the help; NULL for a switch. */
    bool (*accepts)(const char *value); /* NULL: any text that is not empty. */
    const char *expected;               /* What an error says about the value; NULL: `takes`. */
    const char *help;                   /* NULL for an option that works but is not listed. */
    enum campaign_option_task task;

    enum campaign_option_merge merge;
    enum campaign_option_role role;
    uint32_t formats; /* Of the files that it may replace; 0 if its writer decides. */
    uint32_t flags;

    /* With OPTION_CHANGES_RUN: an array of `capacity` values in struct campaign_plan_options, up to the first NULL. */
    size_t offset;
    size_t capacity;
};

enum { CAMPAIGN_OPTIONS_MAX = 96 }; /* Of one command. */

const struct campaign_option *campaign_option(enum campaign_option_id id);
/* The first option with this name, which is the one that campaigns and replay lines mean; or NULL. */
const struct campaign_option *campaign_option_named(const char *name);
/* Lists the options of a command as it spells them, in the order of the rows. Returns their count. */
uint32_t campaign_options_of(const char *command, const struct campaign_option *out[CAMPAIGN_OPTIONS_MAX]);
bool campaign_option_is_taken(const struct campaign_option *option, const char *command);
bool campaign_option_accepts(const struct campaign_option *option, const char *value);

#endif
