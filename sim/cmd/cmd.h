/* The commands of the program: one file each, one table of all of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_CMD_H
#define SIM_CMD_CMD_H

#include "reports/bundle.h"
#include "sim/cmd/line.h"
#include "sim/cmd/plan.h"
#include "sim/cmd/run.h"
#include "sim/explain/explain.h"
#include "sim/world/guest/core.h"
#include "sim/script/run/variation.h"

/* Exit statuses: verdicts. */
enum cmd_status {
    CMD_HELD = 0,
    CMD_VIOLATED = 1,
    CMD_WRONG = 2,   /* The command line, a file or a script. */
    CMD_UNJUDGED = 3 /* The testbed failed, or gave up. */
};

struct cmd {
    const char *name;
    const char *summary;
    int (*run)(struct cmd_line *line);
    const char *usage;   /* NULL if it takes no options, so that every word is an operand. */
    const char *example; /* Its arguments. */
    void (*print_notes)(FILE *out); /* The end of its help; may be NULL. */
    const char *task;    /* The heading of this command and the next ones that have none. */
    /* It repeats one run, for which `last` can stand. No campaign follows, so that run checks its own bounds. */
    bool is_single_run;
    bool adds_faults;
    bool runs_program; /* Its operands are a command line of their own. */
};

/* All commands, in the order of help. */
extern const struct cmd cmd_all[];
extern const unsigned cmd_count;
/* Returns NULL for an unknown name. */
const struct cmd *cmd_named(const char *name);

int cmd_run(struct cmd_line *line);
int cmd_replay(struct cmd_line *line);
int cmd_debug(struct cmd_line *line);
int cmd_explain(struct cmd_line *line);
int cmd_shrink(struct cmd_line *line);
int cmd_list(struct cmd_line *line);
int cmd_bench(struct cmd_line *line);
int cmd_check(struct cmd_line *line);
int cmd_bundle(struct cmd_line *line);
int cmd_verify(struct cmd_line *line);
int cmd_merge(struct cmd_line *line);
int cmd_report(struct cmd_line *line);
int cmd_trace(struct cmd_line *line);
int cmd_wal(struct cmd_line *line);
int cmd_fuzz(struct cmd_line *line);
int cmd_sweep(struct cmd_line *line);
int cmd_test(struct cmd_line *line);
int cmd_core(struct cmd_line *line);
int cmd_server(struct cmd_line *line);
int cmd_init(struct cmd_line *line);
int cmd_help(struct cmd_line *line);
int cmd_version(struct cmd_line *line);

void cmd_bench_notes(FILE *out);
void cmd_check_notes(FILE *out);
void cmd_explain_notes(FILE *out);
void cmd_shrink_notes(FILE *out);
void cmd_test_notes(FILE *out);
void cmd_trace_notes(FILE *out);
void cmd_wal_notes(FILE *out);

/* added_programs.c: warns of a --program beside `last` that replaces no stored one and never runs: it may
 * be a fix under the wrong name. */
/* Call before the two are merged. */
void cmd_added_programs_watch(const struct campaign_command *stored, const struct campaign_command *given);
/* Call after the runs, which must have been simulated in this process. */
void cmd_added_programs_warn(const char *command);

/* base_build.c: --base-binary: opens the build with which runs are compared, and keeps its answers in the
 * user's cache. */
/* Call it once the plan's own target is complete. Prints the error and returns false on failure. */
bool cmd_base_build_open(struct cmd_plan *plan, const char *command);

/* bench_description.c: measures `run --cluster` on the built-in core, for five members in three sites at
 * 500 writes/s. */
/* Returns false if the campaign was not judged. */
bool cmd_bench_description(bool is_sweep, double *cpu_s);

/* boot_progress.c: shows on standard error how far a driver's first boot is. */
/* Both apply to all later boots of this process. The second is for -q, and overrides the first. */
void cmd_show_boot_progress(void);
void cmd_hide_boot_progress(void);

/* branch.c: parses replay's --branch and --without. */
/* "TIME:SEED" */
bool cmd_branch_parse(const char *text, struct script_variation *out);
/* Marks the faults in a list such as "2,5" as omitted; "none" marks none. */
bool cmd_branch_omit(const char *list, struct script_faults *faults);

/* claims_table.c: the claims table for a server: its verdicts and figures beside the built-in model's. */
/* Runs the campaign's scenarios and seeds on the model. Returns false, with nothing to release, if the two
 * cannot be compared. `model` borrows `options`. */
bool cmd_run_model(const struct campaign *server, struct campaign_options *options, struct campaign *model);
void cmd_print_claims_beside_model(const struct campaign *model, const struct campaign *server, FILE *out);

/* core_checks.c: runs the conformance checks of `faultline core` (checks.lua), simplest first. */
/* Tests the plan's target on the plan's seeds, and prints one line per check. Returns an exit status. */
int cmd_core_checks_run(const struct campaign_plan_options *plan, const struct fl_core *core);

/* explain_functions.c: finds the functions of a server that ran only in failing continuations. */
/* Repeats a few of the explanation's runs with coverage, and fills `explanation->functions`. */
void cmd_explain_functions(struct explanation *explanation);

/* faults.c: the table of faults (sim/world/faults/faults.def) as text, for the manual. */
/* Three tables in Markdown, with an empty line between them: calls, the kinds of fuzzers, and --exhaust. */
void cmd_faults_print_tables(FILE *out);
/* Describes the fault that reports call by this name. Returns false, and prints nothing, if there is none. */
bool cmd_faults_print_entry(const char *name, FILE *out);

/* file_roles.c: tells the file guard which files a command line reads and writes. */
/* Returns false after printing a conflict. */
bool cmd_file_roles_check(const struct campaign_command *command);
/* For a command line that was refused: announces only its reports, so that the old ones can be cleared. */
void cmd_file_roles_note_reports(const struct campaign_command *command);

/* five_failures.c: chooses the scenarios that measure the five failures on the system under test. Those of
 * the built-in core would take a real server hours, so servers have their own. */
/* Sets the path of a `run` that asks for the table or the claims, if it has none, or the built-in core's for a server. */
void cmd_choose_five_failures(struct run *run, struct cmd_line *line);

/* help_page.c: `faultline help PAGE[#SECTION]`: the manual on the console. */
/* Takes a page as messages name it, "verdicts#two-runs-differ", or by its path.
 * Returns its file, or NULL. The result is never freed. */
const char *cmd_help_find_page(const char *topic);
/* Prints the section with that anchor, or else the first whose anchor starts so. Returns the exit status. */
int cmd_help_print_section(const char *path, const char *anchor);

/* help_search.c: `faultline help WORD…`: lists the functions, options and sections of the manual that
 * match. */
/* Returns the exit status. */
int cmd_help_search(const struct cmd_line *line);

/* help_terms.c: `faultline help TERM`: the definition of a word that the console prints. */
/* Prints the checker and the glossary's entry that the line's words name. Returns how many it has printed. */
int cmd_help_print_definitions(const struct cmd_line *line);

/* init_description.c: `init --cluster`: a description that names the operator's files, to which she can
 * add sites and objectives. */
/* Returns the text for a file in `folder`, for free(); or NULL after printing what is wrong with the files. */
char *cmd_init_description(const struct campaign_plan_options *options, const char *folder);
/* The options for the files whose findings a description cannot hold. Call after cmd_init_description. */
void cmd_init_description_print_files(FILE *out, const struct campaign_plan_options *options);

/* job.c: the plan of the CI job: which campaigns a project has, with which seeds, options and memory.
 * scenarios/ci/job.sh evaluates it, and only adds each campaign's reports. */
/* Prints the plan for these arguments of job.sh, as assignments for a POSIX shell and a function `campaigns`. Returns an
 * exit status. */
int cmd_job_print(const char *const *arguments, uint32_t count);

/* left_out.c: tells the user which of the scenarios that the default `fuzz` of a server adds an option has
 * left out. */
/* `has_episodes`: the default campaign of this server has them. Prints one line to stderr, or nothing. */
void cmd_note_left_out(const struct campaign_plan_options *options, const struct campaign_plan *plan,
                       bool has_episodes);
/* Do the parameters give a default campaign another subject? */
bool cmd_has_own_parameters(const struct campaign_plan_options *plan);

/* merging.c: what several values of one option come to. The option's row has the rule. */
/* Returns false, with a message, if a value of the command line would replace an earlier one. */
bool cmd_accept_repetitions(const struct campaign_command *command);
/* Removes the stored values that `given` replaces, and appends its words. Warns if one value replaces several. */
void cmd_merge_commands(struct campaign_command *stored, const struct campaign_command *given);

/* server_get.c: `faultline server --get`: downloads a server into the user's cache. */
/* `name` is "redis" or "etcd@3.7.1". Prints the folder, or the cause of a failure. */
bool cmd_server_get(const char *name);

/* skeleton.c: `faultline core --new`: generates an adapter skeleton. */
/* "c", "c++", "rust" or "python". */
bool cmd_skeleton_knows(const char *language);
/* The folder must be empty or missing. Prints the error and returns false on failure. */
bool cmd_skeleton_write(const char *folder, const char *language);

/* start.c: the steps that every command takes before its own: parsing, help, `last` and the file guard. */
/* Fills `line` from the words after the command's name, and runs the command. Returns the exit status. */
int cmd_start(const struct cmd *command, struct cmd_line *line, int count, char *const *given);

/* summary.c: --summary: the few lines with which a CI log ends. After a pass, they are the summary line
 * and the first warning. Otherwise they name each failure, the command that repeats it, and the line of a
 * --known file that would accept it. */
/* `words` are the campaign's stored options, and `gate` is the comparison that has given it its changes, if it has any.
 * `results_path` is NULL if no file stores the campaign. Returns false after printing an error. */
bool cmd_summary_write(const char *path, const struct campaign *campaign, const struct report_words *words,
                       const struct report_trend *gate, const char *results_path);
/* A command that ends with an error writes no summary. This adds to the error how to repeat it outside the job. */
void cmd_summary_print_repetition(const struct campaign_command *command);

/* sweep_changes.c: decides which changes `sweep --cluster` tries besides the timeouts. */
/* Makes pilot runs of servers/claims/timeouts.lua, and adds its parameter `changes` to the plan if an objective is missed. */
void cmd_sweep_choose_changes(struct run *run);

/* verify_command.c: turns the command line stored in a bundle into one that is safe to run. A bundle is
 * untrusted input: it may select runs, but not name a program to start or a file to write. */
/* Appends the words to `out`. Programs come from `user` only. Returns false, after printing the
 * reason, if the bundle uses another option or needs a program that the user did not name. */
bool cmd_verify_command(const struct report_command *stored, const struct campaign_plan_options *user,
                        struct report_command *out);
/* Appends a copy of `word`. */
void cmd_verify_add_word(struct report_command *command, const char *word);

#endif
