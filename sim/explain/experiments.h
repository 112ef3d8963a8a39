/* The steps of an explanation, and the sampling that they share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_EXPLAIN_EXPERIMENTS_H
#define SIM_EXPLAIN_EXPERIMENTS_H

#include "sim/explain/explain.h"

struct explain_sample explain_sample_at(uint64_t time_ns, int64_t without, uint32_t wanted);
/* Runs what each sample still wants, on all workers. */
void explain_sample_all(struct explanation *explanation, struct explain_sample *const *samples, size_t count);
/* Runs one continuation of the sample again, in this process. */
void explain_repeat(struct explanation *explanation, const struct explain_sample *sample, uint64_t seed);
/* How many more runs fit into the budget of a step that began at this cost. */
uint64_t explain_runs_left(const struct explanation *explanation, uint64_t began_us);
/* How many more fit into the whole budget, beyond which sampling stops. With --runs, there is none. */
uint64_t explain_runs_left_in_all(const struct explanation *explanation);
/* The size of each of `count` samples that share a step's budget. */
uint32_t explain_sample_size(const struct explanation *explanation, uint32_t count, uint32_t least,
                             uint32_t most);
struct script_run_options explain_run_options(const struct explain_options *options);

void explain_test_faults(struct explanation *explanation);
void explain_find_rise(struct explanation *explanation);

#endif
