/* What --exhaust runs of one scenario: the steps that it has listed, and the trials that cover them.
 *
 * A trial's number, from 1, takes the place of a seed in the campaign. Shards, results files and --resume
 * therefore need to know nothing of steps. Whatever runs or prints such a "seed" translates it here. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_EXHAUST_PLAN_H
#define SIM_CAMPAIGN_EXHAUST_PLAN_H

#include "sim/script/script.h"
#include "sim/world/steps/steps.h"

enum { EXHAUST_TRIAL_COUNT_MAX = 500000, EXHAUST_SEED_COUNT_MAX = 10000, EXHAUST_RUN_NAME_BYTES = 160 };

/* The argument of --exhaust, if it is a list of faults. */
struct exhaust_request {
    uint32_t faults; /* A bit for each enum sim_step_fault. */
    bool is_all;
    bool is_twice;
};

/* The steps of one run: those of a seed, or those of the recovery from a first fault. */
struct exhaust_listing {
    uint64_t seed;
    uint32_t source; /* The slot of the trial that is this run. */
    char *marks;     /* Its busy loops, which every trial must preempt alike. */
    struct sim_step *steps;
    uint32_t step_count;
    bool has_trials;
};

/* A fault that kills belongs to the step that it precedes. Slots refer to the steps of the listing. */
struct exhaust_trial {
    char *text; /* See sim/world/steps/trial.h. */
    uint32_t listing;
    uint32_t level; /* Its number of faults. The other fields describe the last one. */
    enum sim_step_fault kind;
    uint32_t step;
    uint32_t first, last; /* It stands for all steps of its track in this range. */
    uint64_t event;       /* Up to this event, it is the run without a fault. */
    uint64_t disk;        /* Equal for kills that leave the same files, also on members that start alike. */
    bool is_first_of_group;
};

struct exhaust_plan {
    struct exhaust_listing *listings;
    uint32_t listing_count;
    struct exhaust_trial *trials;
    uint32_t trial_count;
    /* Only for a sample of `fuzz`: the scenario's name in its file, and the memory of its name in the campaign. */
    char *sampled_scenario;
    char *sample_name;
};

bool exhaust_request_parse(struct exhaust_request *request, const char *text);

struct exhaust_listing *exhaust_plan_add_listing(struct exhaust_plan *plan);
/* Copies the text. */
void exhaust_plan_add_trial(struct exhaust_plan *plan, struct exhaust_trial trial, const char *text);
/* Accepts NULL. */
void exhaust_plan_free(const struct exhaust_plan *plan);

/* A track is the sequence of steps between which a kind of fault falls: those of one machine, or for a blackout
 * those of all. Transfers have tracks of their own. */
bool exhaust_is_same_track(enum sim_step_fault kind, const struct sim_step *a, const struct sim_step *b);

/* --- the runs of a campaign; without --exhaust, `run` is a seed --- */

/* Whether the scenario's result is about every step, unlike that of a sample. */
bool exhaust_is_whole(const struct script_scenario *scenario);
/* NULL if the scenario has no such trial. */
const struct exhaust_trial *exhaust_trial_of(const struct script_scenario *scenario, uint64_t run);
uint64_t exhaust_seed_of(const struct script_scenario *scenario, uint64_t run);
/* Translates options->seed. */
void exhaust_select(const struct script_scenario *scenario, struct script_run_options *options);

struct exhaust_run_name {
    char text[EXHAUST_RUN_NAME_BYTES];
};
/* "seed 3", or "seed 3 with crash@m1:after-17". */
struct exhaust_run_name exhaust_run_name(const struct script_scenario *scenario, uint64_t run);
/* "seed" or "trial". */
const char *exhaust_run_noun(const struct script_scenario *scenario);

/* --- trials.c --- */

/* Adds the trials that cover a listing. Each is `base` with one more fault. */
void exhaust_plan_cover(struct exhaust_plan *plan, uint32_t listing, const struct sim_trial *base,
                        uint32_t faults);
/* Orders the trials from slot `first` on: one of each group, and then the others. */
void exhaust_plan_order(struct exhaust_plan *plan, uint32_t first);
/* Reorders the trials of one seed for a campaign that will run only the first few. Those of the earliest step come first,
 * since a sample has no verdict until one step has had all its trials. After them, each state of the disk has a trial before
 * any has a second, and the first trials, however many, are spread over the whole run. */
void exhaust_plan_spread(struct exhaust_plan *plan);

/* --- stored.c: as JSON, for results files --- */

/* For free(). */
char *exhaust_plan_write(const struct exhaust_plan *plan);
/* Returns NULL unless the text is a consistent plan. The result can be reported, but not run from checkpoints. */
struct exhaust_plan *exhaust_plan_read(const char *text);

#endif
