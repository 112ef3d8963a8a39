/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/relevant.h"

#include <assert.h>

/* As the two tables write them. */
enum {
    FAULTS = CAMPAIGN_FAULTS,
    ROLES = CAMPAIGN_ROLES,
    LOG = CAMPAIGN_LOG,
    APPLIED = CAMPAIGN_APPLIED,
    LEASES = CAMPAIGN_LEASES,
    CALLS = CAMPAIGN_CALLS,
    MESSAGES = CAMPAIGN_MESSAGES,
    STREAMS = CAMPAIGN_STREAMS,
    DISKS = CAMPAIGN_DISKS,
    STARTS = CAMPAIGN_STARTS,
    OUTPUT = CAMPAIGN_OUTPUT
};

/* A row without its group does not compile. */
static const uint16_t event_groups[SIM_EVENT_COUNT] = {
#define EVENT0(name, ...) [SIM_EVENT_##name] =
#define EVENT1 EVENT0
#define EVENT2 EVENT0
#define EVENT3 EVENT0
#define EVENT4 EVENT0
#define EVENT5 EVENT0
#define GROUP(name) name,
#include "sim/world/trace/events.def"
};

static const uint16_t judge_groups[CHECK_COUNT] = {
#define JUDGE(name, text, promise) [CHECK_##name] =
#define RELEVANT(groups) FAULTS | (groups),
#include "sim/check/judges.def"
};

enum campaign_group campaign_group_of(enum sim_event_kind kind)
{
    assert((unsigned)kind < SIM_EVENT_COUNT);
    return (enum campaign_group)event_groups[kind];
}

uint32_t campaign_relevant(enum check_judge judge)
{
    assert((unsigned)judge < CHECK_COUNT);
    return judge_groups[judge];
}

uint32_t campaign_overview(void)
{
    return CAMPAIGN_FAULTS | CAMPAIGN_ROLES | CAMPAIGN_LEASES | CAMPAIGN_STARTS;
}
