/* How far a run has come. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_PROGRESS_H
#define SIM_SCRIPT_RUN_PROGRESS_H

#include "sim/script/script.h"

/* A run in flight updates this every few simulated seconds. */
struct script_progress {
    uint64_t time_ns;
    uint64_t idle_ns;  /* Since any task last ran. */
    bool has_deadline; /* Some task waits for a time, or none is left. */
    char waits[512];   /* The scenario's place, and the calls in which its tasks wait. */
};

/* Did --until end it? */
bool script_stopped_early(const struct script_outcome *outcome);

#endif
