/* Remembers what has removed each key, so that a read that finds nothing can show it: a delete, or the end of the key's
 * lease. Only the requests of Faultline's own clients are known. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_REMOVALS_H
#define SIM_CAMPAIGN_TIMELINE_REMOVALS_H

#include "sim/campaign/statistics/tally.h"

enum { CAMPAIGN_REMOVAL_ROWS = 8 };

struct campaign_removals *campaign_removals_new(void);
void campaign_removals_free(struct campaign_removals *removals);

/* Takes each reply. */
void campaign_removals_learn_call(struct campaign_removals *removals, const struct sim_recorder *recorder,
                                  const struct sim_event *reply);
/* Takes an expiry or a revocation, and the text of its row. */
void campaign_removals_learn_lease_end(struct campaign_removals *removals, const struct sim_event *event,
                                       const char *text);

/* Fills `out` with what removed the keys that the latest reads among `rows` have missed. Returns the number of those
 * rows, whose texts the caller owns. */
size_t campaign_removals_find(const struct campaign_removals *removals, const struct campaign_event *rows,
                              size_t count, struct campaign_event out[CAMPAIGN_REMOVAL_ROWS]);

#endif
