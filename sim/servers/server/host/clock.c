/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/clock.h"

#include "sim/world/date.h"

static uint64_t now(void *context)
{
    return *((const struct server_clock *)context)->now_ns;
}

static int64_t wall(void *context)
{
    int64_t epoch_ns = 0;
    (void)sim_date_parse("", &epoch_ns);
    return epoch_ns + (int64_t)now(context);
}

static uint64_t true_time(void *context, uint64_t monotonic_ns)
{
    (void)context;
    return monotonic_ns;
}

static void arm(void *context, uint64_t time_ns)
{
    ((struct server_clock *)context)->due_ns = time_ns;
}

struct linux_host server_clock_host(struct server_clock *clock, const uint64_t *now_ns)
{
    *clock = (struct server_clock){.now_ns = now_ns, .due_ns = UINT64_MAX};
    return (struct linux_host){
        .context = clock, .now = now, .monotonic = now, .wall = wall, .true_time = true_time, .arm = arm};
}
