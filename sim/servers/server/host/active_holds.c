/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/active_holds.h"

#include "sim/base/memory.h"
#include "sim/servers/server/host/site_points.h"
#include "sim/servers/server/host/sites.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/processes.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

struct server_active_holds {
    struct server_active_hold *items; /* By start. Some may have run out. */
    uint32_t count, capacity;
};

static void drop_expired(struct server_active_holds *holds, uint64_t now_ns)
{
    uint32_t kept = 0;
    for (uint32_t slot = 0; slot < holds->count; slot++) {
        if (holds->items[slot].until_ns > now_ns) {
            holds->items[kept++] = holds->items[slot];
        }
    }
    holds->count = kept;
}

void server_active_hold_add(struct server_node *node, struct server_active_hold hold, uint64_t hold_ns)
{
    if (!node->active_holds) {
        node->active_holds = sim_allocate(sizeof *node->active_holds);
    }
    struct server_active_holds *holds = node->active_holds;
    drop_expired(holds, node->world->now_ns);

    hold.from_ns = node->world->now_ns;
    hold.until_ns = hold.from_ns + hold_ns;
    holds->items = sim_grow(holds->items, &holds->capacity, holds->count + 1, sizeof hold);
    holds->items[holds->count++] = hold;
}

static uint64_t latest_end_ns(const struct server_active_holds *holds)
{
    uint64_t latest_ns = 0;
    for (uint32_t slot = 0; slot < holds->count; slot++) {
        if (holds->items[slot].until_ns > latest_ns) {
            latest_ns = holds->items[slot].until_ns;
        }
    }
    return latest_ns;
}

/* `text` may be NULL. */
static void cut_short(struct server_node *node, struct server_active_hold *hold, const char *text)
{
    struct sim_hold_end end = {.planned_ns = hold->until_ns, .is_fault = !hold->is_function, .text = text};
    assert(hold->until_ns > node->world->now_ns);
    hold->until_ns = node->world->now_ns;
    end.latest_ns = latest_end_ns(node->active_holds);
    sim_hold_cut_short(node->machine, &end);
}

static bool has_name(const struct server_active_hold *hold, const char *name)
{
    if (hold->is_function) {
        return sim_function_is_named(hold->name, name);
    }
    return sim_site_is_named(hold->name, name);
}

static void release(struct server_node *node, struct server_active_hold *hold)
{
    char length[SIM_SPAN_TEXT];
    char text[SERVER_LINE_MAX];
    sim_span_text(node->world->now_ns - hold->from_ns, length);
    (void)snprintf(text, sizeof text, "the %s at %s is released after %s",
                   hold->is_go ? "goroutine" : "thread", hold->name, length);

    linux_lock_sites_end_holds(node->kernel, hold->description);
    cut_short(node, hold, text);
}

uint32_t server_active_holds_release(struct sim_machine *machine, const char *name)
{
    struct server_node *node = server_node_of(machine);
    struct server_active_holds *holds = node->active_holds;
    uint32_t count = 0;
    for (uint32_t slot = 0; holds && slot < holds->count; slot++) {
        struct server_active_hold *hold = &holds->items[slot];
        if (hold->until_ns > node->world->now_ns && (!name || has_name(hold, name))) {
            release(node, hold);
            count++;
        }
    }

    if (name && count == 0) {
        server_site_release_check(node->world, name);
    }
    return count;
}

void server_active_holds_end(struct server_node *node)
{
    struct server_active_holds *holds = node->active_holds;
    if (!holds) {
        return;
    }

    drop_expired(holds, node->world->now_ns);
    for (uint32_t slot = 0; slot < holds->count; slot++) {
        cut_short(node, &holds->items[slot], NULL);
    }
    holds->count = 0;
}

void server_active_holds_free(struct server_node *node)
{
    if (node->active_holds) {
        free(node->active_holds->items);
        free(node->active_holds);
        node->active_holds = NULL;
    }
}
