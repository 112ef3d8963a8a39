/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/hindrance_list.h"

#include "sim/base/memory.h"

#include <assert.h>

/* Whether every query about the past that matches one would match the other, if their times were the same. */
static bool are_alike(const struct sim_hindrance *a, const struct sim_hindrance *b)
{
    bool is_same_fault = a->kind == b->kind && a->resource == b->resource && a->degree == b->degree &&
                         a->is_configured == b->is_configured;
    return is_same_fault && a->machine == b->machine && a->peer == b->peer &&
           sim_machine_sets_are_equal(&a->machines, &b->machines) &&
           sim_machine_sets_are_equal(&a->peers, &b->peers);
}

/* The last open item takes over the slot. */
static void close_item(struct sim_hindrance_list *list, uint32_t slot)
{
    assert(slot < list->open_count);
    const struct sim_hindrance ended = list->items[slot];
    list->open_count--;
    list->items[slot] = list->items[list->open_count];
    list->items[list->open_count] = ended;
    if (ended.to_ns > list->last_end_ns) {
        list->last_end_ns = ended.to_ns;
    }

    /* Keeping only the later of two bounds the list by the number of places, however long the run is. */
    for (uint32_t older = list->open_count + 1; older < list->count; older++) {
        if (are_alike(&list->items[older], &ended)) {
            if (list->items[older].to_ns > ended.to_ns) {
                list->items[list->open_count] = list->items[older];
            }
            list->items[older] = list->items[--list->count];
            return;
        }
    }
}

static void close_ended(struct sim_hindrance_list *list, uint64_t now_ns)
{
    for (uint32_t slot = list->open_count; slot-- > 0;) {
        if (list->items[slot].to_ns <= now_ns) {
            close_item(list, slot);
        }
    }
}

static bool has_equal(const struct sim_hindrance_list *list, const struct sim_hindrance *hindrance)
{
    for (const struct sim_hindrance *open = list->items; open < list->items + list->open_count; open++) {
        if (open->to_ns == hindrance->to_ns && open->owner == hindrance->owner &&
            are_alike(open, hindrance)) {
            return true;
        }
    }
    return false;
}

/* A backoff goes on doubling if a second hindrance follows before it has ended. That also keeps the effect of the earlier
 * one when close_item drops it. */
static uint64_t backoff_left_for(const struct sim_hindrance_list *list, const struct sim_hindrance *next)
{
    uint64_t end_ns = next->from_ns;
    for (uint32_t slot = 0; slot < list->count; slot++) {
        const struct sim_hindrance *earlier = &list->items[slot];
        bool is_there = earlier->kind == next->kind && earlier->machine == next->machine &&
                        earlier->peer == next->peer &&
                        sim_machine_sets_are_equal(&earlier->machines, &next->machines);
        if (is_there && earlier->to_ns <= next->from_ns &&
            sim_hindrance_effect_end_ns(earlier, SIM_BACKOFF_PROGRAM) > end_ns) {
            end_ns = sim_hindrance_effect_end_ns(earlier, SIM_BACKOFF_PROGRAM);
        }
    }
    return end_ns - next->from_ns;
}

void sim_hindrances_begin(struct sim_hindrance_list *list, struct sim_hindrance hindrance)
{
    const struct sim_fault_row *row = sim_fault_row(hindrance.kind);
    assert(hindrance.to_ns >= hindrance.from_ns);
    assert(hindrance.degree <= row->degree);
    assert(__builtin_popcount(hindrance.resource) == 1);
    assert((hindrance.resource & row->resources) != 0);
    if (list->open_count > 0 && has_equal(list, &hindrance)) {
        return;
    }

    hindrance.inherited_ns = backoff_left_for(list, &hindrance);
    list->items = sim_grow(list->items, &list->capacity, list->count + 1, sizeof hindrance);
    if (list->open_count < list->count) {
        list->items[list->count] = list->items[list->open_count];
    }
    list->count++;
    list->items[list->open_count++] = hindrance;
    close_ended(list, hindrance.from_ns);
}

static bool is_repaired(const struct sim_hindrance *hindrance, const struct sim_repair *repair)
{
    bool is_there =
        repair->is_everywhere || (hindrance->machine == repair->machine && hindrance->peer == repair->peer);
    bool is_of_kind = repair->kind == SIM_KIND_COUNT || hindrance->kind == repair->kind;
    bool is_of_owner = repair->owner == 0 || hindrance->owner == repair->owner;
    bool has_planned_end = repair->planned_ns == 0 || hindrance->to_ns == repair->planned_ns;
    return is_there && is_of_kind && is_of_owner && has_planned_end &&
           (hindrance->resource & repair->resources) != 0 &&
           sim_fault_row(hindrance->kind)->undo == repair->undo;
}

void sim_hindrances_end(struct sim_hindrance_list *list, struct sim_repair repair, uint64_t now_ns)
{
    for (uint32_t slot = 0; slot < list->open_count; slot++) {
        struct sim_hindrance *hindrance = &list->items[slot];
        if (hindrance->to_ns > now_ns && is_repaired(hindrance, &repair)) {
            hindrance->to_ns = now_ns;
        }
    }
    close_ended(list, now_ns);
}

void sim_hindrances_replace(struct sim_hindrance_list *list, struct sim_hindrance setting)
{
    assert(sim_fault_row(setting.kind)->undo == SIM_UNDO_SETTING);
    assert(setting.to_ns == UINT64_MAX);
    if (list->open_count > 0 && has_equal(list, &setting)) {
        return;
    }

    struct sim_repair previous = {.undo = SIM_UNDO_SETTING,
                                  .kind = setting.kind,
                                  .resources = setting.resource,
                                  .machine = setting.machine,
                                  .peer = setting.peer};
    sim_hindrances_end(list, previous, setting.from_ns);
    if (setting.degree != SIM_DEGREE_HARMLESS) {
        sim_hindrances_begin(list, setting);
    }
}
