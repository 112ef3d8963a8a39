/* Explains a violation by experiment: which faults it needs, and when it became inevitable.
 * The method is in scenarios/manual/reference/debugging.md. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_EXPLAIN_H
#define SIM_EXPLAIN_EXPLAIN_H

#include "sim/campaign/failure_rate.h"
#include "sim/campaign/statistics/tally.h"
#include "sim/check/signature.h"
#include "sim/script/run/variation.h"

enum { EXPLAIN_POINTS_MAX = 48, EXPLAIN_FUNCTIONS_MAX = 40 };

/* Which faults a sample skips, besides the number of one fault (from 1). */
enum { EXPLAIN_PLAIN = -1, EXPLAIN_SPARE = -2, EXPLAIN_ALL = -3, EXPLAIN_NO_FAULT = 0 };

/* Continuations from one moment. */
struct explain_sample {
    uint64_t time_ns;
    int64_t without;
    uint32_t wanted;
    struct campaign_rate rate;
    uint64_t failing_seed; /* The first branch seeds that failed and held; UINT64_MAX if none did. */
    uint64_t holding_seed;
};

enum explain_verdict { EXPLAIN_OPEN, EXPLAIN_NEEDED, EXPLAIN_NOT_NEEDED };

struct explain_test {
    struct explain_sample without;
    struct explain_sample with;
    enum explain_verdict verdict;
    bool contributes; /* Not needed, but the violation is significantly rarer without it. */
    bool is_spare;    /* It can be removed together with the other spare faults. */
};

/* Functions of a server that all of some failing runs entered, and none of some that held. */
struct explain_functions {
    const char *names[EXPLAIN_FUNCTIONS_MAX]; /* Borrowed from the target. */
    uint32_t count;                           /* May exceed the array. */
    uint32_t failing_runs;                    /* 0 if nothing was compared. */
    uint32_t holding_runs;
};

struct explain_options {
    const struct campaign_unit *unit;
    const struct campaign_plan_options *plan; /* For the seed and parameters. */
    uint32_t jobs;
    uint32_t runs;    /* Per sample; 0 chooses by the cost of a run. */
    uint64_t stop_ns; /* Real time; UINT64_MAX for no limit. */
    uint64_t seed_ns; /* CPU time per run. */
    bool avoids_checkpoints;
    /* The experiments adapt to their results, so `planned` grows with each round. */
    void (*progress)(const char *phase, uint64_t runs, uint64_t planned);
};

struct explanation {
    struct explain_options options;
    const struct script_outcome *outcome; /* Of the original run; borrowed. */
    char signature[CHECK_SIGNATURE_MAX];
    struct script_faults faults; /* Borrowed. */
    struct explain_test *tests;  /* One per fault. */
    struct explain_sample fault_free;
    struct explain_sample reduced; /* Without all spare faults. */
    struct explain_sample
        points[EXPLAIN_POINTS_MAX]; /* By time. The last is the violation and has no runs. */
    uint32_t point_count;
    bool is_certain;               /* Every continuation from time 0 fails. */
    uint32_t rise;                 /* Otherwise, the point that starts the steepest rise. */
    uint64_t from_ns, to_ns;       /* The decisive interval; the end is exclusive. */
    struct campaign_event *events; /* Inside it. */
    size_t event_count;
    uint64_t events_omitted;
    uint64_t runs;
    uint64_t lost;       /* Runs without a verdict. */
    uint64_t cost_us;    /* Estimated, so that the answer does not depend on the machine. */
    bool is_stopped;     /* By the time limit, a signal, */
    bool is_over_budget; /* or the estimated cost. */
    bool has_tested_faults;
    struct explain_functions functions;
};

/* `outcome` is a violation, and `faults` are those recorded in its run. */
void explain_init(struct explanation *explanation, const struct explain_options *options,
                  const struct script_outcome *outcome, const struct script_faults *faults);
void explain_release(struct explanation *explanation);
/* Is the test undecided because every run without its fault fails in another way? */
bool explain_is_masked(const struct explain_test *test);
/* Has the fault no test of its own, because the violation occurs without it and all earlier ones? */
bool explain_is_dismissed(const struct explain_test *test);
/* The estimated probability of the violation at a point. */
double explain_probability(const struct explain_sample *point);

#endif
