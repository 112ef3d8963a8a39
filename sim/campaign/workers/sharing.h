/* Lets the consecutive tasks of a worker share the beginning of a simulation. The worker simulates it once, and
 * a copy of the worker finishes each task but the last. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_SHARING_H
#define SIM_CAMPAIGN_WORKERS_SHARING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct campaign_worker;
struct sim_target;

/* For the worker's loop. `end` follows the last task of its order. */
void campaign_sharing_begin(uint64_t task, uint64_t end);
/* Call once the result has been sent. Returns the next task, except in a copy, which exits. */
uint64_t campaign_sharing_finish(void);

/* For a pool's `work`: how many tasks the order still holds, with the current one. */
uint64_t campaign_sharing_tasks_left(void);
/* Call in a state that `count` tasks, from the current one, reach alike. Returns the task that this process is to
 * finish. If a copy cannot be made or dies, the worker finishes that task itself and begins the others again, so
 * no result depends on copies. Further calls for the same task only repeat the answer. */
uint64_t campaign_sharing_fork(const struct sim_target *target, uint64_t count);
/* Leaves the current task to a copy, if the order holds another. Returns true in the worker once the copy has finished
 * it, and the next task is then current. Returns false in the process that is to finish the task itself. */
bool campaign_sharing_delegate(const struct sim_target *target);

/* worker.c. For a pool's `work`, at the end of the shared beginning: from now on, the pool may give the last tasks of
 * this order to idle workers. It ends this worker once the others are done. */
void campaign_worker_offer_tasks(void);
/* For the pool: is such an offer next in the input, from `at` on? */
bool campaign_worker_is_offer(const struct campaign_worker *worker, size_t at);

#endif
