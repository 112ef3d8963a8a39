/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/waiting.h"

bool ending_may_extend(struct ending_bound bound, uint64_t now_ns)
{
    return now_ns + bound.length_ns < bound.end_max_ns;
}

enum ending_step ending_next_step(struct ending_look look, struct ending_bound bound, uint64_t now_ns)
{
    bool has_time = now_ns < bound.end_ns;
    if (look.is_starting && has_time) {
        return ENDING_AWAIT_START;
    }
    if (look.is_write_due && look.is_writable && (look.is_write_first || has_time)) {
        return ENDING_SEND_WRITE;
    }

    if (!look.is_lagging) {
        /* A deposed leader may not know it yet. */
        bool awaits_rival = look.has_rival_leaders && !look.has_begun_reads && has_time;
        return awaits_rival ? ENDING_AWAIT_RIVAL : ENDING_ADVANCE;
    }

    if (look.is_progressing && ending_may_extend(bound, now_ns)) {
        return ENDING_EXTEND;
    }
    return has_time ? ENDING_AWAIT_PROGRESS : ENDING_GIVE_UP;
}

bool ending_may_stall(struct ending_look look, struct ending_bound bound, uint64_t now_ns)
{
    return look.is_lagging && now_ns + bound.length_ns / 2 >= bound.end_ns;
}
