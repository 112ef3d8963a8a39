/* Plays a schedule to the client-side checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_CHECK_REFERENCE_PLAY_H
#define TESTS_CHECK_REFERENCE_PLAY_H

#include "tests/check/client_rig.h"
#include "tests/check/reference/orders.h"

/* A unit of a schedule's time. Operations take effect a second apart. */
#define TICK_NS (SECOND / 2 / SPANS_MAX)

struct player {
    uint64_t (*send)(uint32_t slot); /* Returns the request's id. */
    void (*acknowledge)(uint32_t slot, uint64_t id);
    void (*tick)(uint32_t time); /* Optional. */
};

/* Time 0 of the schedule is the rig's present. */
void play(const struct schedule *schedule, const struct player *player);
/* Ends the run. Returns whether it had no violation; in that case, the ledger must balance. */
bool play_finish(void);

#endif
