/* Limits the CPU time of each step and each run. Real time would make verdicts depend on machine load. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_WATCHDOG_H
#define SIM_CAMPAIGN_WORKERS_WATCHDOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define CAMPAIGN_STEP_NS UINT64_C(10000000000)
#define CAMPAIGN_SEED_NS UINT64_C(60000000000)

struct sim_target;
/* The default limit of a run. That of a server is ten times CAMPAIGN_SEED_NS, as it covers its processes. */
uint64_t campaign_seed_ns(const struct sim_target *target);

/* Reads the value of --seed-time, and makes it the budget of programs too, from the first probe on. */
bool campaign_seed_time_read(const char *text, uint64_t *seed_ns);

struct campaign_watch {
    uint64_t step_ns; /* Longest step; 0: CAMPAIGN_STEP_NS. */
    uint64_t run_ns;  /* Longest run, with the servers' processes; 0: no limit. */
    /* Optional. Called from a signal handler when a limit is exceeded. If the run has not ended two
     * CPU-seconds later, it is called again and the process exits. */
    void (*interrupt)(const char *why);
    bool may_wait; /* The process may block on its output indefinitely. */
    int status;    /* The exit status; 0 selects one that campaign_watch_explain decodes. */
};

/* Sets the limits for this process and its future children. */
void campaign_watch_init(const struct campaign_watch *watch);
/* Starts timing a run. Call it again after fork. */
void campaign_watch_begin(void);
/* Stops timing until the next run. */
void campaign_watch_end(void);
/* Describes a watchdog exit status; "" for any other status. */
void campaign_watch_explain(const struct campaign_watch *watch, int status, char *out, size_t size);

/* Incremented at each step of the current run. */
extern volatile uint64_t campaign_worker_steps;

#endif
