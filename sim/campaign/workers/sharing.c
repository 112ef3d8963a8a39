/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/workers/sharing.h"

#include "sim/base/child_wait.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/target/target.h"

#include <sys/mman.h>

static struct {
    uint64_t task;
    uint64_t end;
    bool has_forked;
    bool is_copy;
    bool *is_sent; /* In memory that the copies share. */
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
        *order.is_sent = true;
        sim_children_exit(0);
    }
    return order.task + 1;
}

uint64_t campaign_sharing_tasks_left(void)
{
    return order.end - order.task;
}

static bool has_shared_memory(void)
{
    if (!order.is_sent) {
        void *memory = mmap(NULL, sizeof(bool), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        order.is_sent = memory == MAP_FAILED ? NULL : memory;
    }
    return order.is_sent != NULL;
}

uint64_t campaign_sharing_fork(const struct sim_target *target, uint64_t count)
{
    uint64_t left = campaign_sharing_tasks_left();
    uint64_t last = order.task + (count < left ? count : left) - 1;
    if (order.has_forked || last == order.task || !target->fork || !has_shared_memory()) {
        return order.task;
    }
    order.has_forked = true;
    campaign_watch_end();
    for (; order.task < last; order.task++) {
        *order.is_sent = false;
        order.is_copy = target->fork() == 0;
        if (order.is_copy || !*order.is_sent) {
            break;
        }
    }
    campaign_watch_begin();
    return order.task;
}
