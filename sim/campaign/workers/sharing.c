/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/workers/sharing.h"

#include "sim/campaign/workers/copies.h"
#include "sim/world/target/target.h"

static struct {
    uint64_t task;
    uint64_t end;
    bool has_forked;
    bool is_copy;
} order;

void campaign_sharing_begin(uint64_t task, uint64_t end)
{
    order.task = task;
    order.end = end;
    order.has_forked = false;
}

uint64_t campaign_sharing_finish(void)
{
    if (order.is_copy) {
        campaign_copy_exit(NULL);
    }
    return order.task + 1;
}

uint64_t campaign_sharing_tasks_left(void)
{
    return order.end - order.task;
}

static bool copy_ended(void *context, const void *result)
{
    (void)context;
    order.task += result != NULL;
    return result != NULL;
}

uint64_t campaign_sharing_fork(const struct sim_target *target, uint64_t count)
{
    uint64_t left = campaign_sharing_tasks_left();
    uint64_t tasks = count < left ? count : left;
    if (target->fork && !order.has_forked && tasks > 1) {
        order.has_forked = true;
        order.is_copy = campaign_copies_fork(target, tasks - 1, 0, copy_ended, NULL);
    }
    return order.task;
}

bool campaign_sharing_delegate(const struct sim_target *target)
{
    uint64_t task = order.task;
    if (target->fork && !order.is_copy && campaign_sharing_tasks_left() > 1) {
        order.is_copy = campaign_copies_fork(target, 1, 0, copy_ended, NULL);
    }
    return order.task > task;
}
