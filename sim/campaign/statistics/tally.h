/* What the runs of one scenario came to, all seeds together. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STATISTICS_TALLY_H
#define SIM_CAMPAIGN_STATISTICS_TALLY_H

#include "core/base/map.h"
#include "sim/campaign/plan.h"
#include "sim/campaign/result.h"

/* How many failures of a scenario are kept whole; the others are counted. */
enum {
    CAMPAIGN_FAILURES_MAX = 64,
    CAMPAIGN_SEEDS_MAX = 1024,
    CAMPAIGN_POINTS_MAX = 100,
    CAMPAIGN_LONGEST = 3
};

/* What one run recorded. */
struct campaign_point {
    uint64_t seed;
    double value;
};

/* All that one run of an experiment recorded of a metric. */
struct campaign_run_sum {
    uint64_t seed;
    double sum;
    double count;
};

/* One value for each of the first runs, which --max-regression compares. */
enum { CAMPAIGN_RUN_MEANS_MAX = 10000 };
struct campaign_run_means {
    double *values;
    size_t count;
    uint64_t last_seed;
    uint64_t last_count; /* Of the values in the last mean. */
};

enum campaign_direction { CAMPAIGN_NO_DIRECTION, CAMPAIGN_HIGHER_IS_BETTER, CAMPAIGN_LOWER_IS_BETTER };

/* What `record` has declared. All zero: the metric's name decides. */
struct campaign_declaration {
    bool has_unit;
    char unit[16];
    enum campaign_direction direction;
};

/* Every value of a metric; `record` may give several in one run. */
struct campaign_metric {
    char *name;
    double *values; /* In order of seeds; sorted once the tally is closed. */
    size_t count;
    struct campaign_point *points; /* The first CAMPAIGN_POINTS_MAX, by seed. */
    size_t point_count;
    struct campaign_run_sum
        *sums; /* Of each run of an experiment, by seed: points are compared seed by seed. */
    size_t sum_count;
    double *unsorted; /* An experiment's values, grouped by run in the order of `sums`. */
    struct campaign_run_means runs;
    struct campaign_declaration declared; /* Once the tally is closed. */
    uint64_t *times_ns; /* The time of each value in `unsorted`, if the experiment has a figure over time. */
    uint64_t held_run_count; /* The runs that held and have a value, */
    uint64_t unserved_count; /* Of a load's latencies, those of failed and unsent requests. No count includes them. */
    double timeout;          /* The value of each failed one. */
    uint64_t last_run;       /* and the latest one's place among all runs. */
};

struct campaign_quantiles {
    double min;
    double median;
    double p90;
    double p99;
    double max;
    double mean;
};

struct campaign_failure;

struct campaign_sometimes {
    char *name;
    uint64_t runs_true;
    struct campaign_failure
        *instead; /* Never true: what a run was like when it was asked. NULL: not looked for. */
};

enum campaign_row_kind {
    CAMPAIGN_ROW_UNTYPED, /* Results files store only a row's text; see campaign_row_kind_of. */
    CAMPAIGN_ROW_EVENT,
    CAMPAIGN_ROW_FAULT,
    CAMPAIGN_ROW_LEADER,   /* A member begins to lead. */
    CAMPAIGN_ROW_STATE,    /* What the other rows omit. It is no event, and repeats the number of the row before. */
    CAMPAIGN_ROW_STATEMENT, /* A statement is no event either, and has the number of the next one. */
    CAMPAIGN_ROW_REASON     /* A link of the diagnosis. These follow all other rows, and are numbered like the state. */
};

/* A row of the table a failure is shown with. */
struct campaign_event {
    uint64_t time_ns;
    uint64_t number;
    uint32_t machine;
    char member[16]; /* As people call it: "m3", "c1", "world". */
    char *text;
    enum campaign_row_kind kind;
    uint32_t
        line; /* In the script's view: of the statement, or of the one that has caused the event; else 0. */
    uint8_t depth;    /* How many statements have called this one. */
    bool is_marked;   /* The row is part of the witness, or the failing statement. */
    bool is_restated; /* The statement's row says the same. */
    char name[16];    /* What to show in place of `member`, if a variable of the script names the client; else "". */
};

enum campaign_failure_kind {
    CAMPAIGN_VIOLATED, /* A promise was broken. */
    CAMPAIGN_SHOWN,    /* A hazard's finding: it does not count against the run. */
    CAMPAIGN_WRONG,    /* The script is at fault. */
    CAMPAIGN_UNJUDGED, /* The testbed failed, or gave up. */
    CAMPAIGN_PARTED    /* Two runs of the same seed differ. */
};

struct campaign_failure {
    enum campaign_failure_kind kind;
    uint64_t seed;
    enum check_judge judge; /* When violated or shown. */
    uint64_t time_ns;
    char *sentence;
    char digest[33];               /* Of the run. */
    char *drawn;                   /* "members=5 loss=0.01 …": what the scenario drew; "" nothing. */
    struct campaign_event *events; /* Oldest first; NULL until looked for. */
    size_t event_count;
    bool is_first; /* No earlier failure of the scenario has its signature. */
    char *inputs;  /* As in struct script_outcome; may be NULL. */
    char *marks;   /* Likewise. */
    char *log;     /* Likewise. */
    char *stacks;  /* Of a server that hangs, once looked for; else NULL. */
    char *diagram; /* For the campaign's page, if it has been drawn ahead or loaded; else NULL. */
    struct check_finding *finding; /* The record of the violation, confirmed or not; else NULL. */
    char *activity; /* As in struct script_outcome; may be NULL. */
    bool needs_simulation; /* The run used something that --native lacks. */
    const struct campaign_remedy *remedy; /* Of a run that is not judged; constant. Else NULL. */
};

/* How much happened in a run. */
struct campaign_length {
    uint64_t seed;
    uint64_t events;
    uint64_t time_ns;
};

/* Of a figure of every run that held, to know its average and how much it varies. */
struct campaign_sum {
    double sum;
    double squares;
};

/* A limit on checkers, over all runs that had it. */
struct campaign_limit {
    struct check_limit limit;
    uint64_t runs;
    uint64_t first_seed;
};

struct campaign_tally {
    const struct campaign_tally *all; /* The campaign's: a row of `expect` may be about two points. */
    size_t all_count;
    const struct script_scenario *scenario;
    const struct script_file *file;
    uint64_t runs;
    uint64_t held;
    uint64_t violated;
    uint64_t shown;
    uint64_t wrong;
    uint64_t unjudged;
    uint64_t inapplicable; /* Runs that need what the core on trial does not offer, */
    char *needs;           /* and what the first of them did; NULL: none. */
    uint64_t parted;
    uint64_t events;
    uint64_t time_ns;
    struct campaign_sum held_s; /* Simulated; others end early. */
    struct campaign_sum held_events;
    struct campaign_length longest[CAMPAIGN_LONGEST]; /* By events; 0 events: fewer runs. */
    struct sim_cost cost;
    uint64_t armed[CHECK_COUNT];
    uint64_t faults[SIM_FAULT_COUNT][SIM_STATION_COUNT]; /* As in struct sim_coverage. */
    uint64_t frames[SIM_FRAME_COUNT][SIM_MESSAGE_COUNT];
    uint64_t passed[SIM_MESSAGE_COUNT][SIM_STATION_COUNT][SIM_STATION_COUNT];
    uint32_t asked[SIM_ASK_COUNT][SIM_STATION_COUNT]; /* Bits, as there: in any run. */
    int64_t lease_margin_ns;                          /* The smallest. */
    uint64_t digest;                                  /* Over all (seed, digest). */
    struct campaign_metric *metrics;                  /* In order of their first appearance. */
    size_t metric_count;
    struct campaign_sometimes *sometimes;
    size_t sometimes_count;
    struct base_map metric_slots, sometimes_slots; /* From a name to 1 + its slot. */
    struct campaign_failure *failures; /* The first ones by seed, and the first of each signature. */
    size_t failure_count;
    uint64_t *failed_seeds; /* Of all that is not held, the first CAMPAIGN_SEEDS_MAX. */
    size_t failed_seed_count;
    bool is_incomplete; /* The campaign ended before all planned seeds had run. */
    struct check_plan checkers; /* Over all runs. */
    const struct check_known *accepted; /* Borrowed; may be NULL. */
    uint64_t known;                     /* Runs with an accepted finding: neither held nor violated. */
    struct campaign_finding *findings;
    size_t finding_count;
    struct campaign_limit *limits;
    size_t limit_count;
    const char *system; /* The name of the system under test; borrowed, NULL if unknown. */
    size_t evidence_count;
    bool is_server; /* The system under test is one. */
    const char *unused_input; /* One that no run of the campaign used, or NULL; borrowed from `counts`. */
    struct exhaust_result *trials; /* With --exhaust: by the number of the trial. */
    struct campaign_run_means held_times; /* Simulated seconds. */
    struct campaign_pictures *pictures; /* Of a scenario that measures a failure mode; may be NULL. */
    struct campaign_point *worst; /* For each row of `expect`, the run that exceeds it most, and by how much. */
    bool is_shard;                /* Other shards have the remaining seeds. */
    struct campaign_timed_run *timed_runs; /* By seed, if the experiment has a figure over time. */
    size_t timed_run_count;
    struct campaign_evidence *evidence;  /* `counts`, decoded. */
    const struct check_evidence *unused; /* `unused_input`, decoded. */
    const char *experiment;              /* The name that the points of one grid share, or NULL; borrowed. */
    bool is_first_boot; /* As in its unit. */
    struct campaign_reasons *reasons; /* Why it has not simply held; NULL until the tally is closed. */
    struct campaign_samples *samples; /* NULL unless it has remembered runs; see night/samples.h. */
    uint64_t lowest_seed, highest_seed; /* The range of the tallied runs. */
    uint64_t *unsettled_runs;           /* All that a night must remember, however many they are. */
    size_t unsettled_count;
};

void campaign_tally_init(struct campaign_tally *tally, const struct campaign_unit *unit);
void campaign_tally_release(struct campaign_tally *tally);
/* Add a run; seeds come in ascending order. Answers whether it counts as held. */
bool campaign_tally_add(struct campaign_tally *tally, uint64_t seed, const struct campaign_result *result);

/* Sort its values. */
void campaign_metric_sort(struct campaign_metric *metric);
/* The tally's metric of this name; NULL: none was recorded. */
const struct campaign_metric *campaign_tally_metric(const struct campaign_tally *tally, const char *name);
/* The nearest-rank quantiles of a closed tally's metric; count > 0. */
void campaign_metric_quantiles(const struct campaign_metric *metric, struct campaign_quantiles *out);

/* The value that so large a share is not above, by nearest rank; count > 0. */
double campaign_metric_quantile(const struct campaign_metric *metric, double share);

/* Enough seeds for what is asked of all seeds together? */
bool campaign_tally_is_whole(const struct campaign_tally *tally);

#endif
