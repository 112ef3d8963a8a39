/* Forks copies of a worker's simulation, one at a time, and collects a result from each. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_COPIES_H
#define SIM_CAMPAIGN_WORKERS_COPIES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sim_target;

/* Called in the original when a copy has ended. `result` is NULL if the copy died without one. Returns
 * whether to go on. */
typedef bool campaign_copy_ended(void *context, const void *result);

bool campaign_copies_are_possible(const struct sim_target *target);
/* Call between the steps of a run. Makes up to `count` copies, and fewer if the target cannot fork. Returns
 * true in a copy, which must finish its run and call campaign_copy_exit. Time spent waiting for copies does
 * not count against the original's run. */
bool campaign_copies_fork(const struct sim_target *target, uint64_t count, size_t result_size,
                          campaign_copy_ended *ended, void *context);

/* `result` has the size that campaign_copies_fork was given, and may be NULL if that is 0. */
_Noreturn void campaign_copy_exit(const void *result);

#endif
