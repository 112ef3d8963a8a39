/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/reference/play.h"

#include <criterion/criterion.h>

void play(const struct schedule *schedule, const struct player *player)
{
    uint64_t ids[SPANS_MAX] = {0};
    uint64_t start_ns = box.now;
    for (uint32_t time = 1; time < schedule->end; time++) {
        uint32_t slot = schedule_slot_at(schedule, time);
        box.now = start_ns + time * TICK_NS;
        if (player->tick) {
            player->tick(time);
        }
        if (slot == schedule->count) {
            continue;
        }
        const struct span *span = &schedule->at[slot];
        if (time == span->invoked) {
            describe("  %u-%u, outcome %d: ", time, span->returned, (int)span->outcome);
            ids[slot] = player->send(slot);
        } else if (span->outcome == CHECK_TXN_OK) {
            player->acknowledge(slot, ids[slot]);
        } else {
            enum base_status status = span->outcome == CHECK_TXN_FAILED ? BASE_NO_LEADER : BASE_TIMEOUT;
            box_reply(ids[slot], (struct wire_response){.status = status});
        }
    }
}

bool play_finish(void)
{
    check_end(box.check, box.now);
    const char *why = box_why_unchecked();
    const struct check_violation *violation = check_first(box.check);
    if (violation) {
        describe("  %s\n", violation->sentence);
    } else if (why) {
        cr_assert_fail("%s", why);
    }
    return !violation;
}
