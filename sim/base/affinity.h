/* CPU affinity of workers. A worker and its adapter processes run in lockstep; on separate CPUs, each
 * line needs a wakeup and takes two to three times as long. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_AFFINITY_H
#define SIM_BASE_AFFINITY_H

#include <stdint.h>

/* Record the available CPUs and the current one. Call before starting workers. */
void sim_place_look(void);
/* Set this worker's zero-based number. */
void sim_place_number(uint32_t number);
/* Pin this worker and its future children to one CPU. Assignment is round-robin from the campaign's
 * initial CPU, which the scheduler probably chose as idle. */
void sim_place_settle(void);
/* Call between runs. If this worker shares its CPU, as with another campaign, while another CPU is idle,
 * the next sim_place_settle moves it there. */
void sim_place_review(void);

#endif
