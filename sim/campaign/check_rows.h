/* Gives up the other rows of a lock check or a client check once its program was unhealthy without a fault. Each would
 * wait as long, and end the same way.
 *
 * The parent decides in the order of the tasks, so the report does not depend on --jobs. Workers only skip the tasks
 * whose results it is certain to drop. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_CHECK_ROWS_H
#define SIM_CAMPAIGN_CHECK_ROWS_H

#include "sim/campaign/plan.h"

struct campaign_check_rows;

/* Call before the workers start. Returns NULL for a plan without such rows, and the other functions accept that. */
struct campaign_check_rows *campaign_check_rows_new(const struct campaign_plan *plan);
void campaign_check_rows_free(struct campaign_check_rows *rows);

/* Takes the outcome of a task, in any process. */
void campaign_check_rows_learn(struct campaign_check_rows *rows, uint64_t task,
                               const struct script_outcome *outcome);
/* Whether an earlier task has ended this one's check. */
bool campaign_check_rows_skip(const struct campaign_check_rows *rows, uint64_t task);
/* The number of the plan's scenarios whose check has ended before that task. */
size_t campaign_check_rows_ended(const struct campaign_check_rows *rows, uint64_t task);

#endif
