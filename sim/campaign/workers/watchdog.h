/* A watch over the runs of this process: each has to come to its next step, and to its
 * end, within so much of a processor's time. Real time would say how busy the machine is,
 * and a verdict must not depend on that. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_WATCHDOG_H
#define SIM_CAMPAIGN_WORKERS_WATCHDOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CAMPAIGN_STEP_NS UINT64_C(10000000000)
#define CAMPAIGN_SEED_NS UINT64_C(60000000000)

struct campaign_watch {
    uint64_t step_ns; /* Longest step; 0: CAMPAIGN_STEP_NS. */
    uint64_t run_ns;  /* Longest run; 0: no limit. */
    /* From a signal's handler: time is over, `why` in words. Two seconds of a processor are
     * left for coming to an end; then it is called again, and the process ends. NULL: nobody
     * wants to know. */
    void (*interrupt)(const char *why);
    bool may_wait; /* For a reader of what it writes, as long as that likes. */
    int status;    /* What the process ends with; 0: one that campaign_watch_explain knows. */
};

/* Limits of this process from here on, and of those that it forks. */
void campaign_watch_init(const struct campaign_watch *watch);
/* A run begins, or one begins anew in a process just forked. */
void campaign_watch_begin(void);
/* It is over: nothing is watched until the next one begins. */
void campaign_watch_end(void);
/* What a watched process that ended with this status was ended for; "": it was not. */
void campaign_watch_explain(const struct campaign_watch *watch, int status, char *out, size_t size);

/* Counted up at each step of the run under way. */
extern volatile uint64_t campaign_worker_steps;

#endif
