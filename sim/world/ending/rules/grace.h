/* The final healing ends all applications, so one that the scenario has just stopped or restarted would have no time
 * to fail. The run therefore continues until the first has exited and the second has stayed up, for SIM_GRACE_NS at
 * most. sim/script/deployment/services.lua awaits the restarts of services. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_GRACE_H
#define SIM_WORLD_ENDING_RULES_GRACE_H

#include <stdbool.h>
#include <stdint.h>

/* As long as Docker waits for a stop, and takes to call a restart successful. */
#define SIM_GRACE_NS UINT64_C(10000000000)

struct ending_application {
    bool is_alive;
    bool is_leaving; /* The scenario has asked it to stop. */
    bool is_restarted;
    bool is_service;
    bool is_registry; /* The discovery service outlives the scenario. */
    bool is_job;      /* The application must complete. */
    bool may_end_anyhow;
    bool is_down_with_host;
    uint64_t uptime_ns;
};

/* Whether the run must wait for the application's exit. */
bool ending_awaits_exit(struct ending_application application);
/* How much longer the application must stay up. */
uint64_t ending_probation_ns(struct ending_application application);
/* A job that went down with its member's machine has not failed, but the healing does not start it again. */
bool ending_is_interrupted_job(struct ending_application application);

#endif
