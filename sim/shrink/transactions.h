/* Which transactions of a schedule have to do with an anomaly. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SHRINK_TRANSACTIONS_H
#define SIM_SHRINK_TRANSACTIONS_H

#include "sim/check/finding/finding.h"
#include "sim/shrink/schedule.h"

/* Removes those that touch none of the finding's keys. Returns whether there were any. */
bool campaign_transactions_focus(struct campaign_schedule *schedule, const struct check_finding *finding);

#endif
