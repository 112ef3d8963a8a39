/* Words for what a cluster does by itself: a leader waits for its disk or steps down, a member compacts or raises an
 * alarm, a new leader restarts TTLs, or a follower gets a snapshot. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_OWN_EVENTS_H
#define SIM_CAMPAIGN_TIMELINE_OWN_EVENTS_H

#include "sim/campaign/timeline/cluster_state.h"

enum { CAMPAIGN_OWN_TEXT = 160 };

struct campaign_own_events;

/* The result is for free(). */
struct campaign_own_events *campaign_own_events_new(void);
/* Takes every event, details too. Returns true if it needs a row, and then gives the row's text and machine. */
bool campaign_own_events_learn(struct campaign_own_events *own, const struct sim_recorder *recorder,
                               struct sim_event *event, char text[CAMPAIGN_OWN_TEXT]);
/* Takes every event too. Returns true if a member acknowledges its last snapshot, which has therefore arrived whole. */
bool campaign_own_events_ends_transfer(struct campaign_own_events *own, const struct sim_recorder *recorder,
                                       const struct sim_event *event);
void campaign_own_events_snapshot_text(const struct sim_event *message, bool has_arrived,
                                       char text[CAMPAIGN_OWN_TEXT]);
bool campaign_is_own_event(const struct sim_event *event);
/* Appends why a leader has left its role. `standing` has not learned of that event yet. */
void campaign_own_events_explain_role(const struct campaign_own_events *own,
                                      const struct campaign_standing *standing, const struct sim_event *role,
                                      char *text, size_t size);

#endif
