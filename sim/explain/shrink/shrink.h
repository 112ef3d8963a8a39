/* Reduces a failing run to a short scenario that fails on as many seeds as possible. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_SHRINK_SHRINK_H
#define SIM_EXPLAIN_SHRINK_SHRINK_H

#include "sim/campaign/plan.h"
#include "sim/script/tape/tape.h"

enum { CAMPAIGN_SHRINK_SEEDS_NS = 500000000 }; /* Other seeds get this long if --time is used up. */

struct campaign_shrink_options {
    const struct script_file *file;
    const struct script_scenario *scenario;
    const struct script_param *params;
    uint32_t param_count;
    uint64_t seed;
    uint32_t jobs;
    uint64_t limit_ns; /* The limit is in real time. */
    /* Called after each trial; may be NULL. `action_count` is that of the best plan so far, or 0 if the script is kept. */
    void (*progress)(void *context, size_t action_count, uint64_t runs);
    void *context;
    bool avoids_checkpoints;
    bool has_process_core; /* Its runs are about as expensive as a server's. */
};

enum campaign_shrink_end {
    CAMPAIGN_SHRUNK,
    CAMPAIGN_SHRINK_HELD,     /* The seed breaks nothing. */
    CAMPAIGN_SHRINK_WRONG,    /* The script is at fault: `why`. */
    CAMPAIGN_SHRINK_UNJUDGED, /* The run was not judged: `why`. */
    CAMPAIGN_SHRINK_UNTOLD    /* No scenario has the same failure: `why`. */
};

struct campaign_shrink_figures {
    size_t acts;
    uint32_t members;
    uint64_t time_ns;
};

struct campaign_shrink {
    enum campaign_shrink_end end;
    char why[SCRIPT_TEXT_MAX];
    struct check_violation violation; /* Of the run as it was. */
    char sentence[512];               /* What breaks the promise in the small one. */
    bool is_late;                     /* The time was over before nothing more could be done. */
    struct campaign_shrink_figures before, after;
    uint64_t run_count;
    size_t seeds_breaking; /* Of so many other ones. */
    size_t seeds_tried;
    struct base_arena texts;
    uint64_t lost_count;           /* Trials without a verdict. */
    struct check_finding *finding; /* The record of `violation`. */
    enum check_judge checker;      /* The checker of `sentence`; a known bug may change its symptom. */
    const char *text;              /* The scenario. */
    uint64_t seeds_needed; /* To meet the failure with 99 % probability; 0 if it is no regression test. */
    size_t seeds_failing_otherwise;
    size_t controls_failing, controls_tried; /* Of other seeds, without the scenario's faults. */
    const char *note; /* If `text` keeps the original script, a sentence that says how; or NULL. */
};

void campaign_shrink_init(struct campaign_shrink *shrink, const struct campaign_shrink_options *options);
void campaign_shrink_release(struct campaign_shrink *shrink);

#endif
