/* faultline test: runs a project's own test program under scenarios/suites/test.lua.
 *
 * The campaign is that of `run`. These files only turn a command line into its options (options.c), keep what the program
 * printed (capture.c), count its sites (survey.c), excuse harmless requests (probes.c), find the cause of each failure
 * (causes.c, with filter.c, reduce.c and compare.c), and print the result (failures.c, report.c). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_SUITES_TEST_H
#define SIM_CMD_SUITES_TEST_H

#include "sim/campaign/failure_rate.h"
#include "sim/cmd/run.h"
#include "sim/servers/server/machine/arguments.h"
#include "sim/servers/server/server.h"

/* One item of --hold. */
struct test_delay {
    char name[128];       /* A lock site, or a kind such as "syncs". */
    char function[128];   /* A lock site's function, if known. */
    uint64_t duration_ns; /* 0 for "epoll". */
    bool is_paced;        /* Written with "~": only some passes wait, as at a site that a seed has drawn. */
    bool is_plain;        /* A line that does not synchronize. */
    bool is_call;         /* The end of a system call, in a program without a line table. */
};

struct test_delays {
    struct test_delay *items; /* For free(). */
    uint32_t count, capacity;
};

/* What one seed's latest run has printed, and where it held goroutines. Workers write it too, so it is in a file. */
struct test_capture {
    struct server_observer observer;
    int fd;
    uint64_t seed;
    bool is_on; /* In this process: that seed is running. */
};

/* What to run. */
struct test_variant {
    const struct campaign_unit *unit;
    uint64_t seed;
    const char *hold;     /* NULL: the campaign's own delays. */
    const char *marks;    /* The marks that --preempt gives, or NULL. */
    uint64_t cpu_ns;      /* The CPU budget; 0: the campaign's. */
    const char *file;     /* To read from the machine at the end, or NULL. */
    const char *narrowed; /* The parameter with the command for one test; NULL: the whole command. */
};

/* A run that this process has made. */
struct test_run {
    uint64_t seed;
    struct test_delays delays; /* Those that took effect. */
    struct script_outcome outcome;
    struct base_buffer capture;
    struct base_buffer file;
    uint64_t cpu_ns;
    char *stacks; /* Of a hang, once asked for. */
    char *hold;   /* The parameter that it was given; NULL for the campaign's own. */
};

struct test_reduction {
    struct test_variant variant;     /* The one from which it has started. */
    struct server_arguments command; /* With a filter for one test; empty for the whole command. */
    struct test_run run;             /* The smallest that fails alike. */
    bool repeats;                    /* If not, `run` is the seed's second run, and nothing was reduced. */
    bool is_late;
    bool is_confirmed; /* Each delay of `run` raises the rate of failure. */
    /* On other seeds: with the last delays that were compared, and with none. Empty if time ran out. */
    struct campaign_rate with, without;
};

/* The work on one failure. */
struct test_search {
    struct test *test;
    const char *signature;
    struct test_reduction *best;
    uint64_t stop_ns;       /* The deadline, in CPU time. */
    uint64_t sample_run_ns; /* The mean CPU time of a run in the latest sample; 0 before the first. */
    uint32_t open_count;    /* How many failures share the time until then, this one included. */
};

/* The sites that an undisturbed run reaches while it has several threads. */
struct test_survey {
    uint32_t site_count;
    uint32_t synchronizing_count;
    uint32_t call_count; /* Ends of system calls, in programs without a line table. */
};

struct test {
    struct run run;                  /* First: shared setters take it. */
    struct server_arguments command; /* As the user gave it. */
    const struct campaign_command *given;
    struct server_arguments texts; /* Owns the values of the plan's options. */
    struct server_arguments optional_calls;
    struct server_arguments probes; /* Unsupported requests that a passing seed has made. */
    const char *simulated_program;  /* The program's path on the simulated machine. */
    const char *hold;
    const char *delays;    /* The user's, or the default for the program; NULL with `hold`. */
    uint64_t limit_ns;     /* 0: the default. */
    uint64_t reduction_ns; /* The budget for all reductions. */
    const char *date;      /* The user's, or NULL. */
    bool is_go;
    struct test_survey survey;
    const char *directory;
    char *top_folder;        /* The repository, or else the working directory. */
    char *temporary_program; /* The path of a program that `go test` will delete, or NULL. */
    bool
        is_failed_build; /* With --hold: the program is the project's own binary, and has failed here before. */
    struct test_capture capture;
    const char *shared_junit; /* The user's path, if this package first writes its own file. */
    bool is_skipped;
};

/* --- options.c; these return false after printing an error --- */

bool test_options_derive(struct test *test);
bool test_options_add_variable(struct test *test, const char *setting);
/* Starts the clocks at the next midnight, when whatever was made today is valid. */
void test_options_add_usual_date(struct test *test);
/* Replaces a temporary program by a copy in the cache. */
void test_options_keep_program(struct test *test);
/* The result lives as long as the test. */
const char *test_keep_text(struct test *test, const char *first, const char *second);
/* Likewise: `prefix` and the words, as the scenario splits them. `first` replaces the first word, unless it is NULL. */
const char *test_join_words(struct test *test, const char *prefix, const char *first,
                            const struct server_arguments *words);

/* --- probes.c --- */

/* Can the campaign start again after it has found a probe? */
bool test_probes_can_wait(const struct test *test);
/* These two set the parameter `probes`. The second is the command's `revise`. */
void test_probes_see_survey(struct test *test, const struct script_outcome *outcome);
bool test_probes_revise(struct run *run, const struct campaign *campaign);

/* --- survey.c --- */

/* Adds the parameter `sites`, unless no seed needs it. */
void test_survey(struct test *test);

/* --- capture.c --- */

/* Returns false, with errno set, if the host refuses. */
bool test_capture_init(struct test_capture *capture);
/* Appends the records so far to `out`. Returns false if the seed has not run. */
bool test_capture_read(const struct test_capture *capture, struct base_buffer *out);
/* Our lines about a failed test. */
struct test_remark {
    const char *test; /* May be NULL. */
    const char *lines;
};

/* Writes the program's output to our own streams, with each remark below the line that says that its test has failed. */
void test_capture_print(struct base_bytes records, const struct test_remark *remarks, size_t remark_count);
void test_capture_add_sites(struct base_bytes records, struct test_delays *delays);
/* Has a Go test ended itself at its -test.timeout? */
bool test_capture_has_timeout(struct base_bytes records);

/* --- variant.c --- */

void test_delays_add(struct test_delays *delays, const struct test_delay *delay);
/* As --hold takes them, for free(). */
char *test_delays_text(const struct test_delays *delays);
/* Does one of them name a line or a system call? */
bool test_delays_have_site(const struct test_delays *delays);
/* A copy that lacks `count` of them. */
struct test_delays test_delays_without(const struct test_delays *delays, uint32_t first, uint32_t count);

enum { TEST_PARAMS_MAX = CMD_PARAMS_MAX + 2 };
/* The campaign's options with the variant's delays and command. */
struct campaign_plan_options test_plan_with(const struct test *test, const struct test_variant *variant,
                                            struct script_param params[TEST_PARAMS_MAX]);
/* The CPU time of this process and of the programs that it has run. */
uint64_t test_used_cpu_ns(void);
/* Makes the run in this process. */
void test_run_init(struct test_run *run, struct test *test, const struct test_variant *variant);
void test_run_release(struct test_run *run);
bool test_run_has_failure(const struct test_run *run, const char *signature);

/* --- filter.c --- */

/* The command that runs only the finding's test. It is empty if there is none, or if that is the user's. */
struct server_arguments test_filter_command(const struct test *test, const struct check_finding *finding);

/* --- reduce.c --- */

bool test_search_is_late(const struct test_search *search);
/* Returns true if that seed fails with these delays. Theirs is then the best run. */
bool test_search_try(struct test_search *search, uint64_t seed, const struct test_delays *delays);
/* The same for each drawn site of the best run by itself, held at every pass. */
bool test_search_try_each_site(struct test_search *search);
/* Removes the delays that the best run's seed does not need. */
void test_reduce(struct test_search *search);

/* --- compare.c --- */

/* Removes the delays that other seeds do not need, and measures the rates. */
void test_compare(struct test_search *search);
/* Do several other seeds all fail without a delay? */
bool test_compare_fails_always(struct test_search *search);

/* --- go.c --- */

/* The length of the path up to the end of the temporary folder of `go test`; 0 if it has none. */
size_t test_go_folder_size(const char *program);
/* Replaces a path in that folder by one on the simulated machine. */
const char *test_go_simulated_argument(const char *argument);
/* Of -test.timeout; 0 without one. */
uint64_t test_go_timeout_ns(const struct test *test);
bool test_go_is_verbose(const struct test *test);
/* Writes the coverage profile of seed 1, if `go test` wants one. */
void test_go_deliver_profile(struct test *test, const struct campaign_unit *unit);
/* The first package keeps a report's name, and each other gets its own. Call before the options are read. */
void test_go_rename_shared_reports(struct campaign_command *command, const char *program);
/* One JUnit file has all packages. Call the first before the reports are written, and the second afterwards; it returns
 * false after printing an error. */
void test_go_divert_junit(struct test *test);
bool test_go_merge_junit(const struct test *test);

/* --- rerun.c --- */

struct test_rerun {
    const char *hold; /* May be NULL. */
    uint64_t first_seed;
    uint64_t seed_count;             /* 0: the default seeds. */
    bool is_portable;                /* The line works from any checkout's top folder, on any day. */
    struct server_arguments command; /* Borrowed; empty for the user's. */
};

/* Without a newline. */
void test_print_rerun(FILE *out, const struct test *test, const struct test_rerun *rerun);

/* --- causes.c --- */

struct test_result {
    struct test *test;
    const struct campaign_unit *unit;
    const struct campaign_tally *tally;
    const char *name; /* Of the program. */
};

/* What is known about one finding. */
struct test_cause {
    const struct campaign_finding *finding;
    const struct campaign_failure *stored; /* The first seed's record, or NULL. */
    struct test_reduction *reduction;      /* Findings of one run may share it. */
    bool owns_reduction;
    size_t group; /* The slot of the first finding with the same cause. */
};

struct test_causes {
    struct test_cause *items;
    size_t count;
    uint64_t omitted_count; /* Failures beyond the signatures that a campaign keeps apart. */
};

/* Does it stand for all failures beyond those signatures? */
bool test_finding_is_remainder(const struct campaign_finding *finding);
/* For each finding that is not known. */
struct test_causes test_causes_find(const struct test_result *result);
void test_causes_release(struct test_causes *causes);

/* --- failures.c --- */

void test_print_share(FILE *out, uint64_t count, uint64_t runs);
/* Remembers the failure as `last`, and says how to look at it. */
void test_print_next_steps(FILE *out, const struct test_result *result, const struct test_variant *variant,
                           const struct campaign_failure *failure);
/* All that are not known. */
void test_print_failures(const struct test_result *result);

/* --- report.c --- */

void test_report(struct run *run, const struct campaign *campaign);

#endif
