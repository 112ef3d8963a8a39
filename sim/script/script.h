/* Scenarios in Lua: loading a file, and running one of its scenarios on one seed.
 * Each run gets a Lua state of its own, sandboxed and bounded (README.md). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SCRIPT_H
#define SIM_SCRIPT_SCRIPT_H

#include "sim/base/preemption.h"
#include "sim/check/check.h"
#include "sim/world/trace/record.h"
#include "sim/world/world.h"

enum { SCRIPT_TEXT_MAX = 1024 };

/* A `--param name=value`. */
struct script_param {
    const char *name;
    const char *value;
};

/* A value of a grid's axis, or one that `where` names: a number, or a text. */
struct script_value {
    const char *name;
    const char *text;
    double number; /* NAN: it is none. */
    bool is_whole;
    bool is_boolean; /* Its text is "true" or "false". */
    bool is_row;     /* The value is a table, whose field `name` is its text. */
};

/* Points that others published: two columns of a CSV file in the scenario's folder, in the units of the
 * language. */
struct script_curve {
    const char *title; /* NULL: none is said. */
    uint32_t count;
    const double *x;
    const double *y;
    uint32_t where_count; /* Only about points with all these values. */
    const struct script_value *where;
};

/* A row of `expect`: a statistic ("median", "p99" …) of a metric, and where it has
 * to lie. What is not said is NAN. */
struct script_expect {
    const char *stat;
    const char *of;
    double near;
    double within; /* A fraction of `near`. */
    double min;
    double max;
    bool is_published;                /* `near` is a published figure. */
    const char *parts;                /* Why ours is known to lie elsewhere; NULL: it is not. */
    const struct script_curve *curve; /* `stat` is "distance": how far ours lies from it; NULL: none. */
    uint32_t over_count; /* In multiples of the same at the point that differs in these values. */
    const struct script_value *over;
    const char *other;    /* Of a plan's point: that point's whole name; NULL: it is about this one alone. */
    bool is_under;        /* Then this one is what the other is measured by. */
    uint32_t where_count; /* Only for points with all these values. */
    const struct script_value *where;
    uint32_t line;
};

/* One parameter of a grid and all its values. */
struct script_axis {
    const char *name;
    uint32_t value_count;
    const struct script_value *values;
};

/* How an experiment is drawn; NULL where nothing is said. */
struct script_figure {
    const char *name; /* Of its files, behind the experiment's. */
    const char *kind;
    const char *x;
    const char *y;
    const char *by;
    const char *by_label;
    const char *panels; /* The list that has a panel for each value. */
    const char *title;
    const char *x_label;
    const char *y_label;
    const char *x_unit;
    const char *y_unit;
    uint32_t where_count; /* Only points with all these values. */
    const struct script_value *where;
    uint32_t curve_count;
    const struct script_curve *curves;
    bool is_log_x;
    bool is_log_y;
    double x_range[2]; /* In the units of the language. Both are 0 if the data decide. */
    double y_range[2];
    uint64_t step_ns; /* The width of an interval of time; 0: chosen from the data. */
};

/* What the files of --cluster show of the real cluster, beside its problems. Each pointer may be NULL. */
struct script_diagnosis {
    const char *headline;      /* How far the problems go, such as "Your cluster is degraded". */
    const char *const *doubts; /* Why the files cannot pass, if they show no problem. Ends with NULL. */
    const char *sentence;      /* All problems and their advice, or else all doubts, in one line. */
    const char *screen;        /* The lines about what was read, which the console has after the problems. */
    bool is_disk_assumed;      /* No file gives the time of a usual fsync. */
};

/* What a file says about one of its scenarios before anything runs. Strings belong
 * to the file. */
struct script_scenario {
    const char *name;
    const char *file; /* As given. */
    uint32_t line;
    uint32_t number;                     /* In its file, from 0. */
    uint64_t seeds;                      /* Its own number of seeds; 100 unless it says. */
    const char *const *tags;             /* NULL-terminated. */
    const char *const *claims;           /* NULL-terminated. */
    const char *const *arms;             /* Judges and faults that must have had their part; NULL: none. */
    const char *const *shows;            /* A hazard: names of judges, NULL-terminated; NULL: none. */
    const char *const *needs;            /* What a core must offer, likewise. */
    const char *const *measures;         /* "claim metric": the figures of a claim; NULL: all metrics are. */
    const char *note;                    /* Where reality is subtler than what is claimed; NULL: nowhere. */
    const struct script_expect *expects; /* Judged over all seeds; NULL: none. */
    uint32_t expect_count;
    bool is_experiment;
    const char *source; /* An experiment's; NULL: none. */
    uint32_t axis_count;
    uint32_t point;                 /* Which one this is, of those that a plan has taken apart. */
    uint32_t point_count;           /* Every combination: the product of all axes; 1 without any. */
    const struct script_axis *axes; /* By name. */
    uint32_t figure_count;
    const struct script_figure *figures;
    uint64_t seeds_per_boot; /* 0 or 1: every seed boots in its own way. */
    /* Set by a plan with --exhaust. The campaign's "seeds" of this scenario are then the numbers of its trials. */
    const struct exhaust_plan *exhaust;
    const char *failure_mode; /* The one of the five that it measures, such as "leader"; or NULL. */
    bool is_strict;           /* By its own option; see also sim_target.choices.is_strict. */
    uint32_t intents;         /* A bit for each enum sim_intent. */
    uint64_t
        memory_bytes; /* An estimate of what a run needs of the host for its `data`; 0 if that is little. */
    const char *cluster_summary; /* What the files of --cluster say, in lines; NULL without them. */
    /* What those files show to be wrong, followed by the advice. The list ends with NULL, or is NULL. */
    const char *const *cluster_problems;
    bool has_time_figure; /* Then its runs keep their activity, which has the faults to shade. */
    struct script_diagnosis cluster_diagnosis;
    uint64_t first_seed; /* Of a plain run; 0 stands for 1. */
    const char *quorums; /* The option `cluster.quorums`, if that is written as a text; else NULL. */
};

/* Whether a plan takes it apart into points. An experiment without axes has one. */
static inline bool script_has_points(const struct script_scenario *scenario)
{
    return scenario->is_experiment || scenario->axis_count > 0;
}

/* The seed that determines a run until c:end_boot(). */
static inline uint64_t script_boot_seed(const struct script_scenario *scenario, uint64_t seed)
{
    return scenario->seeds_per_boot > 1 && seed > 0 ? seed - (seed - 1) % scenario->seeds_per_boot : seed;
}

struct script_file;

/* Reads and compiles a file, and evaluates its top level. Returns NULL if it does not load, and `error` then has the file,
 * the line and the cause. The target is borrowed: `offers` describes it and every run uses it. */
struct script_file *script_open_for(const struct sim_target *target, const char *path,
                                    const struct script_param *params, uint32_t param_count,
                                    char error[SCRIPT_TEXT_MAX]);
/* The same for a text that is in no file; `path` is what errors call it. */
struct script_file *script_open_text_for(const struct sim_target *target, const char *path,
                                         struct base_bytes text, char error[SCRIPT_TEXT_MAX]);
const struct sim_target *script_file_target(const struct script_file *file);
void script_close(struct script_file *file);
/* A number for its text and that of all it requires when it is opened. */
uint64_t script_digest(const struct script_file *file);
/* A file that it is made of: its own first, then what it requires, then tables. */
struct script_text {
    const char *path;
    const char *module; /* As it is required; NULL: not at all. */
    struct base_bytes bytes;
};
/* false: there is none in that place. */
bool script_text_of(const struct script_file *file, uint32_t place, struct script_text *out);
/* A parameter that the file's top level read when it was opened. Returns NULL after the last one. */
const char *script_param_name_of(const struct script_file *file, uint32_t place);

/* What the text of a file that has declared nothing amounts to. */
enum script_file_form {
    SCRIPT_FORM_NOTHING,
    SCRIPT_FORM_OPTIONS,      /* It returns a table with `run`, as if that declared a scenario. */
    SCRIPT_FORM_MODULE,       /* It returns something else. */
    SCRIPT_FORM_DECLARATIONS, /* It declares scenarios for other targets or parameters. */
};
enum script_file_form script_form_of(const struct script_file *file);
uint32_t script_count(const struct script_file *file);
const struct script_scenario *script_get(const struct script_file *file, uint32_t number);
/* The value of an axis at a point of the grid (from 0; the last axis turns fastest). */
const struct script_value *script_point_value(const struct script_scenario *scenario, uint32_t point,
                                              uint32_t axis);

/* The share of values that a quantile is the bound of: 0.5 of "median", 0.75 of "p75"; NAN: it is no
 * quantile. */
double script_quantile_share(const char *stat);

/* What a unit is worth in the language's own: 0.001 of "ms", 0.01 of "%"; 1 of any other text, and of NULL. */
double script_unit_size(const char *unit);

/* What the file of a figure in this place has behind its experiment's name: "by-size"; nothing of the first without a
 * name, "2" of the second. */
void script_figure_name(const struct script_figure *figure, uint32_t place, char *out, size_t size);

/* Has the point all these values? */
bool script_point_fits(const struct script_scenario *scenario, uint32_t point,
                       const struct script_value *where, uint32_t where_count);

/* Numbers by their value, texts by their bytes. */
bool script_value_equal(const struct script_value *a, const struct script_value *b);

/* One line of `faultline help api`. */
struct script_api_line {
    const char *of; /* "" for globals, else what it belongs to. */
    const char *name;
    const char *written;
    const char *text;
    const char *type; /* Of an option, as define.h says; else NULL. */
    bool is_internal; /* The name works, but lists and completions for users leave it out. */
};
const struct script_api_line *script_api(uint32_t *count);
/* The options of tables, in the same manner. */
const struct script_api_line *script_api_options(uint32_t *count);

enum script_verdict {
    SCRIPT_HELD,        /* exit 0 */
    SCRIPT_VIOLATED,    /* exit 1 */
    SCRIPT_WRONG,       /* exit 2: the script itself is at fault. */
    SCRIPT_UNJUDGED,    /* exit 3: the testbed failed, or gave up. */
    SCRIPT_INAPPLICABLE /* It needs what the core on trial does not offer. */
};

#define SCRIPT_NO_TIME UINT64_MAX /* Of a sample that belongs to no moment, such as a request that was never sent. */

struct script_metric {
    const char *name;
    double value;     /* Rounded to 12 digits. */
    uint64_t time_ns; /* When it was recorded. Results files keep that only for experiments. */
};

struct script_sometimes {
    const char *name;
    bool was_true;
    uint64_t time_ns; /* When it was last asked and not so; 0 in what a worker sends. */
};

/* One run. Strings and arrays belong to the outcome until script_outcome_release. */
struct script_outcome {
    enum script_verdict verdict;
    struct check_violation violation; /* When violated. */
    char error[SCRIPT_TEXT_MAX];      /* When wrong or unjudged: file, line, what. */
    char digest[33];
    char marks[SIM_MARKS_TEXT_BYTES]; /* For replay's --preempt; "" if no thread needed preempting. */
    uint64_t events;
    uint64_t time_ns; /* Simulated. */
    struct sim_cost cost;
    uint64_t armed[CHECK_COUNT];
    int64_t lease_margin_ns; /* INT64_MAX: none measured. */
    uint32_t metric_count;
    uint32_t sometimes_count;
    uint32_t drawn_count;
    struct script_metric *metrics;
    struct script_sometimes *sometimes;
    struct sim_coverage *coverage; /* NULL: the run did not come so far. */
    struct script_param *drawn;    /* What param() answered, by name, in order of first use. */
    struct check_plan checkers;    /* All zero if the run did not start. */
    struct script_account *account; /* NULL unless the run had a sink. */
    struct check_limit *limits;
    uint32_t limit_count;
    const char *inputs; /* Of a violation on a real server: see sim_target.inputs. Otherwise NULL. */
    const char *log;    /* Of a server's failed run: the last lines that its programs wrote. May be NULL. */
    /* The record of `violation`, also of an unconfirmed one in a run that is not judged. May be NULL. */
    struct check_finding *finding;
    /* What clients saw, as JSON (sim/world/activity). NULL for a run that held, unless it had a sink or its scenario
     * measures a failure mode. */
    const char *activity;
};

struct plant;
struct script_tape;

/* Looks at a run from outside, and must leave it as it is. */
struct script_observer {
    void *context;
    void (*before_step)(void *context, struct sim_world *world);
    /* The outcome has its verdict, and the machines are as the run left them. If the run has found a busy loop,
     * it starts again afterwards. */
    void (*at_end)(void *context, struct sim_world *world, const struct script_outcome *outcome);
};

struct script_run_options {
    uint64_t seed;
    uint32_t point; /* A point of the scenario's grid. */
    const struct script_param *params;
    uint32_t param_count;
    struct sim_sink *sink;    /* NULL: nothing is recorded but the digest. */
    uint64_t until_ns;        /* Stop looking here; 0: never. */
    struct script_tape *tape; /* Initialised: takes down what the script does; NULL: nothing does. */
    const char *disks;        /* Leave the members' directories in this folder; NULL: no. */
    volatile uint64_t *steps; /* Counted up at each step of world or script, for a watchdog; may be NULL. */
    const struct script_variation *variation; /* NULL: the run as the seed defines it. */
    /* Both may be NULL, and may copy the simulation. The first is called by c:end_boot(), and returns the seed to
     * continue as. The second is called by the script's branch_point(), which returns its result. */
    uint64_t (*at_boot_end)(void *context);
    uint64_t (*at_branch_point)(void *context, uint64_t *until_ns);
    void *context;
    struct plant *plant;                    /* Set by script_run itself, under --plant. */
    const struct script_observer *observer; /* May be NULL. */
    /* For --exhaust; each may be NULL. See sim/world/steps/steps.h. */
    const char *trial;
    const char *marks; /* In place of --preempt. */
    struct sim_step_log *step_log;
    struct script_progress *progress;   /* Kept up to date for another process; may be NULL. */
    struct script_recording *recording; /* Set by script_run itself, under --base-binary. */
    const struct script_prompt *prompt; /* May be NULL. It needs a sink; see sim/script/prompt/prompt.h. */
    bool omits_compaction;              /* Set by script_run itself; see sim/script/run/uncompacted_run.c. */
    struct script_references *references; /* Likewise; see sim/script/run/reference_run.h. */
};

/* Run one scenario on one seed. `worlds` keeps a world's memory from run to run:
 * point it to a NULL pointer first, give it to script_worlds_free last. */
struct script_worlds;
void script_run(const struct script_file *file, uint32_t number, const struct script_run_options *options,
                struct script_worlds **worlds, struct script_outcome *out);
/* From a signal's handler: the run under way has had its time. It ends as unjudged, naming
 * the script's line, at the next step of the world or of Lua. Called again, for want of
 * such a step, it says the line to standard error. `why` is borrowed. */
void script_interrupt(const char *why);
void script_worlds_free(struct script_worlds *worlds);
void script_outcome_release(struct script_outcome *outcome);

/* The snapshots that a file's `data` names. They are part of a campaign's identity, like its scripts. Results store only
 * their checksums, since the contents are large and private. */
struct script_snapshot {
    const char *path;
    char checksum[65]; /* The SHA-256 that the file ends with, in hexadecimal. */
};

/* Call it while the file is being opened. A path is added only once. */
void script_snapshot_add(struct script_file *file, const char *path, struct base_bytes checksum);
/* Returns NULL after the last one. */
const struct script_snapshot *script_snapshot_of(const struct script_file *file, uint32_t place);

#endif
