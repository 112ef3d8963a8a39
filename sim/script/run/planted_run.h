/* A run under --plant: a control run, and then the same seed with one planted failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_PLANTED_RUN_H
#define SIM_SCRIPT_RUN_PLANTED_RUN_H

#include "sim/script/script.h"

typedef void script_runner(const struct script_file *file, uint32_t number,
                           const struct script_run_options *options, struct script_worlds **worlds,
                           struct script_outcome *out);

/* The outcome holds if the plant was detected, and is violated if it was missed. If the control run does
 * not hold or has no place for a plant, the outcome is that run's. */
void script_run_planted(script_runner *run, const struct script_file *file, uint32_t number,
                        const struct script_run_options *options, struct script_worlds **worlds,
                        struct script_outcome *out);

#endif
