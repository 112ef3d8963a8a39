/* Trials of schedules: does one break the same promise as the run that is shrunk? Each
 * is a run in a worker process. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_TRIAL_H
#define SIM_SHRINK_TRIAL_H

#include "sim/shrink/schedule.h"

enum { CAMPAIGN_TRIAL_DEMAND = 400 };

struct campaign_trials {
    enum check_judge judge;
    char demand[CAMPAIGN_TRIAL_DEMAND]; /* CHECK_EXPECT without a rule: see campaign_trial_demand. */
    bool is_begun;                      /* Such a demand is one that begins like this. */
    uint64_t seed;
    uint64_t slack_ns; /* How long after the script's end the judge may take. */
    uint32_t jobs;
    uint64_t stop_ns; /* Of real time: no trial begins later. */
    uint64_t run_count;
    bool is_late; /* One that was asked for was not made. */
    uint64_t lost_count; /* Trials without a verdict: the worker died, or the run timed out. */
    const struct sim_target *target;
    char signature[256]; /* What a violation with a rule must have; "" accepts each. */
    bool avoids_checkpoints;
    void (*on_trial)(void *context); /* Called when one has ended; may be NULL. */
    void *context;
};

/* What a schedule that breaks the promise came to. */
struct campaign_trial {
    uint64_t seed;
    uint64_t time_ns; /* Of the violation. */
    char sentence[512];
    uint32_t *refused; /* Acts that the world refused, in order of the list; for free(). */
    uint32_t refused_count;
};
void campaign_trial_release(struct campaign_trial *trial);

/* Make candidate number `number`, a copy to be released; or no candidate: false. It is
 * called in another process as well, and answers the same there. */
typedef bool (*campaign_trial_make)(void *context, size_t number, struct campaign_schedule *out,
                                    uint64_t *seed);
/* Try candidates 0 … count - 1: the first that breaks the promise; `count`: none does.
 * The same one whatever `jobs` is, unless the time is over. */
size_t campaign_trial_first(struct campaign_trials *trials, size_t count, campaign_trial_make make,
                            void *context, bool is_lenient, struct campaign_trial *out);
/* How many of them do. */
size_t campaign_trial_count(struct campaign_trials *trials, size_t count, campaign_trial_make make,
                            void *context, bool is_lenient);

/* Sets the signature that candidates must have. */
void campaign_trials_seek(struct campaign_trials *trials, const struct check_finding *finding);
/* Has a run broken the promise that these are about? */
bool campaign_trial_breaks(const struct campaign_trials *trials, const struct script_outcome *outcome);

/* What of a finding of a scenario's own says which demand it is and how it is broken:
 * all but its place, with # for numbers of more than a digit. */
void campaign_trial_demand(const char *sentence, char out[CAMPAIGN_TRIAL_DEMAND]);

#endif
