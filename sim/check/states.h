/* Rare states: situations that a safety argument depends on. A checker can hold only because no run got there, so a
 * campaign counts the runs that reach each, and names those that none did. A state is a count (check_tally) of 0 or 1. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_STATES_H
#define SIM_CHECK_STATES_H

#include "sim/check/check.h"

enum { CHECK_STATE_NAME_MAX = 200 };

/* With false, it only makes the state known to the reports. Its cost is linear in the number of the run's counts. */
void check_state(struct check *check, const char *name, bool is_reached);

#endif
