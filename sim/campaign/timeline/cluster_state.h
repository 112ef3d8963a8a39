/* The cluster's state derived from events: leaders, stopped and paused members, and cut links. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CLUSTER_STATE_H
#define SIM_CAMPAIGN_TIMELINE_CLUSTER_STATE_H

#include "sim/world/options.h"
#include "sim/world/trace/record.h"

enum { CAMPAIGN_CUTS_MAX = 256, CAMPAIGN_STANDING_TEXT = 320 };

struct campaign_standing {
    struct {
        bool is_down;
        bool is_paused;
        bool is_leader;
        uint64_t term;
        uint64_t since;      /* The event that stopped or paused it. */
        uint64_t cluster_id; /* 0 until this incarnation has shown it. */
        bool is_candidate;
    } members[SIM_MEMBERS_MAX + 1];
    struct {
        uint32_t from;
        uint32_t to;
        uint64_t since;
    } cuts[CAMPAIGN_CUTS_MAX];
    uint32_t cut_count;
    uint32_t member_count; /* The highest member number seen. */
};

/* Zero-initialise. */
void campaign_standing_learn(struct campaign_standing *standing, const struct sim_event *event);
/* Is the fault with this event number still in effect? */
bool campaign_standing_is_in_force(const struct campaign_standing *standing, uint64_t number);
/* "now m3 leads term 4; m2 is paused; cut: m1 to m2 m3" */
void campaign_standing_print(const struct campaign_standing *standing, char out[CAMPAIGN_STANDING_TEXT]);

#endif
