/* On which processor a worker runs. One that talks to another process, line by line, waits while that
 * one computes: on two processors each line wakes one up, and takes two to three times as long. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_AFFINITY_H
#define SIM_BASE_AFFINITY_H

#include <stdint.h>

/* Before workers begin: find out which processors there are, and where we are. */
void sim_place_look(void);
/* In a worker: which one of its campaign it is, from 0 on. */
void sim_place_number(uint32_t number);
/* Stay on one processor, with all that is started from here on. Workers are dealt evenly, from where
 * the campaign began: the system has put that where there was room. */
void sim_place_settle(void);

#endif
