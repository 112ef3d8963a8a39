/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/position.h"

#include <assert.h>
#include <string.h>

void debug_position_set(struct debug_position *position, uint64_t step, uint32_t stretch)
{
    position->step = step;
    position->stretch = stretch;
    position->state = 0;
    position->move_count = 0;
}

void debug_position_copy(struct debug_position *to, const struct debug_position *from)
{
    assert(to != from);
    assert(from->move_count <= DEBUG_MOVE_COUNT_MAX);
    assert(from->stretch > 0 || from->move_count == 0); /* No thread runs between steps. */
    memcpy(to, from, offsetof(struct debug_position, moves) + from->move_count * sizeof from->moves[0]);
}

bool debug_watchpoint_equal(const struct linux_watchpoint *a, const struct linux_watchpoint *b)
{
    return a->address == b->address && a->size == b->size && a->on_read == b->on_read;
}

bool debug_position_add(struct debug_position *position, struct debug_move move)
{
    struct debug_move *last = position->move_count > 0 ? &position->moves[position->move_count - 1] : NULL;
    assert(position->stretch > 0);
    assert(!last || last->kind != DEBUG_MOVE_END);
    if (position->move_count == DEBUG_MOVE_COUNT_MAX) {
        return false;
    }
    if (last && last->kind == move.kind && debug_watchpoint_equal(&last->place, &move.place)) {
        last->count += move.count;
    } else if (move.count > 0) {
        position->moves[position->move_count++] = move;
    }
    position->state = move.count > 0 ? 0 : position->state;
    return true;
}

struct debug_move debug_position_drop(struct debug_position *position)
{
    assert(position->move_count > 0);
    struct debug_move *last = &position->moves[position->move_count - 1];
    assert(last->count > 0);
    position->move_count -= --last->count == 0;
    position->state = 0;
    return (struct debug_move){last->kind, last->place, 1};
}
