/* Recognises the kinds of fault that consist of others, such as a crash of all members. They are counted from what
 * the simulation has seen, and not from what a fuzzer set out to do. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_PATTERNS_H
#define SIM_WORLD_FAULTS_PATTERNS_H

#include "sim/world/faults/record.h"

/* Counts the patterns that this fault completes. */
void sim_fault_patterns_count(struct sim_world *world, const struct sim_fault_entry *newest);

#endif
