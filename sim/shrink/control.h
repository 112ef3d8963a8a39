/* Keeps shrinking from making a scenario's own expectation fail for another reason.
 *
 * A checker's rule holds whatever a scenario does, but an expectation also fails if its set-up is missing. So a
 * candidate needs a control: the same schedule without the faults that cause the failure, in which the expectation
 * must hold. If no such faults can be found, nothing tells set-up from noise, and only acts without effect may go. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_CONTROL_H
#define SIM_SHRINK_CONTROL_H

#include "sim/shrink/trial.h"

/* Sets `is_cause` on faults without which the expectation holds. Returns false if it finds none. */
bool campaign_control_find(struct campaign_trials *trials, struct campaign_schedule *schedule);
/* Test commands and callbacks on output must pass in any schedule, like checkers, so they can do without a control. */
bool campaign_control_is_required(const struct campaign_schedule *schedule);
/* Does the expectation hold without the causes? */
bool campaign_control_holds(struct campaign_trials *trials, const struct campaign_schedule *schedule);

#endif
