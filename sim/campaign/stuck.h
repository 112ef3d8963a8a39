/* Tells a run that is stuck from one that is merely in flight when --time ends. Workers publish the progress of
 * their runs in shared memory. Only simulated time counts, so the load of the host cannot cause a false alarm. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_STUCK_H
#define SIM_CAMPAIGN_STUCK_H

#include "sim/campaign/statistics/tally.h"
#include "sim/script/run/progress.h"

struct campaign_flight {
    uint64_t number; /* Of the pool's task. */
    struct script_progress progress;
};

/* In the parent, around the life of the workers. */
void campaign_flights_open(void);
void campaign_flights_close(void);
/* In a worker. Returns NULL unless they are open. */
struct campaign_flight *campaign_flight_begin(uint64_t number);
/* Once the workers have ended: each one's last run, or NULL after the last slot. */
const struct campaign_flight *campaign_flight_at(uint32_t slot);
bool campaign_flight_is_stuck(const struct campaign_flight *flight, const struct campaign_tally *finished);

#endif
