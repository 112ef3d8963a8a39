/* The timeline rows of an anomaly: its transactions where they ended, then why each precedes the next. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_ANOMALY_H
#define SIM_CAMPAIGN_TIMELINE_ANOMALY_H

#include "sim/campaign/statistics/tally.h"

enum { CAMPAIGN_ANOMALY_ROWS = 32 };

struct campaign_anomaly;

struct campaign_anomaly *campaign_anomaly_new(void);
void campaign_anomaly_free(struct campaign_anomaly *anomaly);
/* Takes SIM_EVENT_ANOMALY, and the invocation and outcome of each general operation. */
void campaign_anomaly_learn(struct campaign_anomaly *anomaly, const struct sim_event *event);
/* The event number of its first transaction, if the anomaly may be a loss of data; otherwise UINT64_MAX. */
uint64_t campaign_anomaly_loss_since(const struct campaign_anomaly *anomaly);
/* Moves its rows between the `count` given ones, which have room for them. Returns the new count. */
size_t campaign_anomaly_merge(struct campaign_anomaly *anomaly, struct campaign_event *rows, size_t count);

#endif
