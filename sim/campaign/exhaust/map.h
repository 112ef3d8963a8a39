/* The result of --exhaust for one scenario: what became of each step, and the windows in which a fault is fatal. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_EXHAUST_MAP_H
#define SIM_CAMPAIGN_EXHAUST_MAP_H

#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/statistics/tally.h"

#include <stdio.h>

/* Of a trial. A step has the greatest of the trials that stand for it. */
enum exhaust_status {
    EXHAUST_UNAFFECTED, /* Only steps: none of the chosen faults applies. */
    EXHAUST_SURVIVED,
    EXHAUST_LEFT,      /* Not run, because of --time, a shard or an early end. */
    EXHAUST_UNREAD,    /* The checkers found nothing, but the final reads may have missed a member's copy. */
    EXHAUST_CUT_SHORT, /* The script failed after the fault, and the checkers found nothing. */
    EXHAUST_NEEDS_WIPE,
    EXHAUST_KNOWN,
    EXHAUST_NOT_JUDGED,
    EXHAUST_FAILED,
    EXHAUST_STATUS_COUNT
};

struct exhaust_result {
    enum exhaust_status status;
    size_t finding; /* Its slot in the tally plus 1, or 0. */
};

struct exhaust_cell {
    enum exhaust_status status;
    bool was_tried; /* A trial's fault fell at this very step. */
};

/* Consecutive steps of one track, at which one kind of fault has the same result. */
struct exhaust_window {
    uint32_t listing;
    enum sim_step_fault kind;
    struct exhaust_result result;
    /* A fault that kills fails after `from` and before `to`; `from` is NULL at the start. Other faults fail at both. */
    const struct sim_step *from;
    const struct sim_step *to;
    uint32_t step_count;
    uint64_t run; /* Its first trial. */
};

/* total = tried + merged + left */
struct exhaust_counts {
    uint64_t total;
    uint64_t tried;
    uint64_t merged;
    uint64_t by_status[EXHAUST_STATUS_COUNT];
};

struct exhaust_map {
    const struct campaign_tally *tally;
    const struct exhaust_plan *plan;
    struct exhaust_cell **cells; /* By listing and step. */
    struct exhaust_window *windows;
    size_t window_count;
    struct exhaust_counts levels[SIM_TRIAL_LEVELS];
    uint32_t
        unexplored_count; /* Seeds without a trial, because they do not hold as they are or have no step. */
};

/* For campaign_tally_add. A tally without --exhaust ignores it. */
void exhaust_note_result(struct campaign_tally *tally, uint64_t run, struct exhaust_result result);
enum exhaust_status exhaust_status_if_held(const struct script_outcome *outcome);

/* Did the script fail in every trial, so that no step was seen to survive or to fail? */
bool exhaust_is_all_cut_short(const struct campaign_tally *tally);

/* The tally is borrowed, and its scenario has a plan. */
void exhaust_map_init(struct exhaust_map *map, const struct campaign_tally *tally);
void exhaust_map_release(struct exhaust_map *map);

/* --- print.c --- */

const char *exhaust_status_word(enum exhaust_status status);
/* Each of these returns a text for free(). */
/* "m1:17 fsync /data/a in save < main" */
char *exhaust_step_text(const struct sim_step *step);
/* "212 of 212 steps survived; …", a line for each level. */
char *exhaust_summary_text(const struct exhaust_map *map);
/* Its fault and result, its two operations and its finding, a line each. */
char *exhaust_window_text(const struct exhaust_map *map, const struct exhaust_window *window);
/* Prints one line for a fuzzer's sample of crash runs, if none of them needs the user's attention. */
void exhaust_print_sample(FILE *out, const char *indent, const struct campaign_tally *tally);
/* Prints the summary, and up to `window_count_max` windows with their replay lines. */
void exhaust_print(FILE *out, const char *indent, const struct campaign_plan_options *options,
                   const struct campaign_tally *tally, size_t window_count_max);

#endif
