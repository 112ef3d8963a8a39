/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/explain/explain.h"

#include "sim/base/memory.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/explain/experiments.h"
#include "sim/script/unconfirmed.h"

#include <stdlib.h>

enum { ROWS = 24, LEVELS = 5 };

/* The events of the decisive interval at decreasing levels of detail. */
struct listing {
    struct sim_sink sink;
    uint64_t from_ns;
    struct campaign_ring rings[LEVELS];
};

static void list_event(void *context, const struct sim_event *event)
{
    struct listing *listing = context;
    for (struct campaign_ring *ring = listing->rings; ring < listing->rings + LEVELS; ring++) {
        ring->sink.recorder = listing->sink.recorder;
        if (event->time_ns >= listing->from_ns) {
            ring->sink.event(ring, event);
        } else {
            campaign_names_learn(&ring->names, event);
        }
    }
}

/* Lists the most detailed level that fits. */
static void list_events(struct explanation *explanation)
{
    const uint32_t outline = CAMPAIGN_FAULTS | CAMPAIGN_ROLES | CAMPAIGN_LEASES;
    const uint32_t raft = CAMPAIGN_LOG | CAMPAIGN_MESSAGES;
    const uint32_t groups[LEVELS] = {CAMPAIGN_ALL, outline | raft | CAMPAIGN_CALLS | CAMPAIGN_APPLIED,
                                     outline | raft, outline | CAMPAIGN_CALLS, outline};
    const struct campaign_unit *unit = explanation->options.unit;
    struct listing listing = {.sink = {.context = &listing, .event = list_event},
                              .from_ns = explanation->from_ns};
    struct script_run_options options = explain_run_options(&explanation->options);
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    for (size_t i = 0; i < LEVELS; i++) {
        campaign_ring_init(&listing.rings[i], ROWS, groups[i], explanation->to_ns - 1);
    }
    options.sink = &listing.sink;
    script_run(unit->file, unit->scenario->number, &options, &worlds, &outcome);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
    size_t level = 0;
    for (size_t i = 1; i < LEVELS && listing.rings[level].count > ROWS; i++) {
        level = listing.rings[i].count > 0 ? i : level;
    }
    uint64_t all = listing.rings[0].count;
    explanation->events = campaign_ring_take_events(&listing.rings[level], &explanation->event_count);
    explanation->events_omitted = all - explanation->event_count;
    for (size_t i = 0; i < LEVELS; i++) {
        campaign_ring_release(&listing.rings[i]);
    }
}

void explain_init(struct explanation *explanation, const struct explain_options *options,
                  const struct script_outcome *outcome, const struct script_faults *faults)
{
    *explanation = (struct explanation){.options = *options, .outcome = outcome, .faults = *faults};
    explanation->tests = sim_allocate(((size_t)faults->count + 1) * sizeof *explanation->tests);
    script_outcome_signature(outcome, explanation->signature);
    explain_test_faults(explanation);
    explanation->has_tested_faults = !explanation->is_stopped;
    explain_find_rise(explanation);
    if (explanation->point_count > 1) {
        list_events(explanation);
    }
}

void explain_release(struct explanation *explanation)
{
    campaign_events_free(explanation->events, explanation->event_count);
    free(explanation->tests);
}
