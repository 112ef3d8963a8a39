/* Resolves unknown outcomes before the search. A write whose value was never observed is omitted. A write
 * that is the only source of an observed value completed by that observation.
 *
 * A failed compare-and-swap observes any value but one, so an unobserved write that could explain it stays. Which
 * value such writes have does not matter. They all get the same, and the search then only counts them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_OUTCOMES_H
#define SIM_CHECK_HISTORIES_OUTCOMES_H

#include "sim/check/histories/search.h"

/* Statistics of one value in the current register. */
struct check_sighting {
    uint32_t round;     /* Identifies the register. */
    uint32_t makers;    /* Operations that may have written it. */
    uint32_t expecting; /* Open compare-and-swaps that expect it. */
    uint32_t first;     /* Its first observation, or CHECK_NEVER. */
    uint32_t last;      /* Its last observation. */
    bool is_refused;    /* A failed compare-and-swap expected it. */
};

struct check_outcomes {
    struct check_sighting *sightings; /* By value. */
    uint32_t capacity;
    uint32_t round;
    uint32_t last_refusal; /* When the last failed compare-and-swap returned; 0 if there is none. */
};

void check_outcomes_release(struct check_outcomes *outcomes);
/* Marks one register's irrelevant open operations as omitted, and gives a return time to those that must
 * have taken effect. */
void check_outcomes_settle(struct check_outcomes *outcomes, uint32_t value_count, struct check_act *acts,
                           uint32_t count, uint32_t initial);
/* Finds the first reply whose value was never written, or was certainly overwritten before the call.
 * Returns its position in `events`, or `event_count` if a search is needed. The register's operations are
 * acts[first] to acts[first + count - 1]. */
uint32_t check_outcomes_contradicted(uint32_t value_count, const struct check_act *acts, uint32_t first,
                                     uint32_t count, const struct check_act_event *events,
                                     uint32_t event_count, uint32_t initial);

#endif
