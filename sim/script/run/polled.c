/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/polled.h"

#include "sim/script/run/run.h"

#include <stdlib.h>

static void enlist(struct script_polled *polled, struct script_task *task)
{
    if (task->is_polled) {
        return;
    }
    task->is_polled = true;
    polled->items = sim_grow(polled->items, &polled->capacity, polled->count + 1, sizeof *polled->items);
    polled->items[polled->count++] = (struct script_polled_task){task, task->number};
}

void script_polled_add(struct script_run *run, struct script_wait *wait)
{
    if (wait->signal) {
        wait->next_for_signal = wait->signal->first;
        wait->signal->first = wait;
    } else {
        enlist(&run->polled, wait->task);
    }
}

void script_polled_remove(struct script_wait *wait)
{
    if (!wait->signal) {
        return; /* The list drops its task at the next change. */
    }
    struct script_wait **link = &wait->signal->first;
    while (*link && *link != wait) {
        link = &(*link)->next_for_signal;
    }
    if (*link) {
        *link = wait->next_for_signal;
    }
}

void script_signal_raise(struct script_run *run, struct script_signal *signal)
{
    for (struct script_wait *wait = signal->first; wait; wait = wait->next_for_signal) {
        enlist(&run->polled, wait->task);
    }
    signal->first = nullptr;
}

static int compare_ages(const void *a, const void *b)
{
    const struct script_polled_task *left = a;
    const struct script_polled_task *right = b;
    return (left->number > right->number) - (left->number < right->number);
}

void script_polled_wake(struct script_run *run)
{
    struct script_polled *polled = &run->polled;
    uint32_t count = polled->count;
    for (uint32_t slot = 1; slot < count; slot++) {
        if (polled->items[slot - 1].number > polled->items[slot].number) {
            qsort(polled->items, count, sizeof *polled->items, compare_ages);
            break;
        }
    }

    polled->count = 0; /* A task that stays is put back, at or before its slot. */
    for (uint32_t slot = 0; slot < count; slot++) {
        struct script_task *task = polled->items[slot].task;
        struct script_wait *wait = &task->wait;
        if (task->number != polled->items[slot].number) {
            continue;
        }
        task->is_polled = false;
        if (task->is_abandoned || !wait->is_waiting || !wait->is_true) {
            continue;
        }
        if (wait->is_true(run, wait)) {
            script_wait_wake(run, wait);
        } else {
            script_polled_remove(wait);
            script_polled_add(run, wait);
        }
    }
}

void script_polled_release(struct script_polled *polled)
{
    free(polled->items);
    *polled = (struct script_polled){0};
}
