/* Finds the commit of a lost write, and the acknowledgements that it rested on. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_COMMITS_H
#define SIM_CAMPAIGN_TIMELINE_COMMITS_H

#include "sim/campaign/timeline/timeline.h"

/* For free(). */
struct campaign_commits *campaign_commits_new(void);
void campaign_commits_learn(struct campaign_story *timeline, const struct sim_event *event);
/* Returns false unless the vote is known to be for a candidate whose log ends in an earlier term than the voter's. */
bool campaign_commits_vote_text(const struct campaign_story *timeline, const struct sim_event *vote,
                                char *out, size_t size);
/* Returns false if the violation involves no lost write. The caller owns the row's text. */
bool campaign_commits_row(const struct campaign_story *timeline, struct campaign_event *row);

#endif
