/* A site has a breakpoint only on the members that a trigger names, and only until that trigger is spent or canceled. Each
 * pass of a breakpoint takes time, so a trigger that never fires leaves the run as it would be without it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/site_points.h"

#include "sim/base/memory.h"
#include "sim/servers/server/host/active_holds.h"
#include "sim/servers/server/host/held_stacks.h"
#include "sim/servers/server/host/lock_sites.h"
#include "sim/servers/server/host/sites.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/processes.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

/* One trigger. */
struct watch {
    char name[SYMBOLS_SITE_NAME_BYTES];
    bool is_after;
    uint64_t members; /* Bits, also for members that do not exist yet. */
};

struct server_site_points {
    struct watch *items;
    uint32_t count, capacity;
};

static struct server_site_points *points_of(const struct sim_world *world)
{
    const struct server_run *run = world->target_state;
    return run->site_points;
}

bool server_site_points_exist(const struct sim_world *world)
{
    return world->target_state && points_of(world);
}

/* --- names --- */

struct search {
    const char *name;
    bool is_found;
    bool receives;
    bool may_appear; /* In a library, or at a system call. */
    long nearest_line;
};

static void search_binary(struct search *search, const struct symbols_lock_sites *sites)
{
    search->may_appear |= sites->yield_address == 0;
    for (const struct symbols_lock_site *site = sites->items; site < sites->items + sites->count; site++) {
        if (site->is_for_applications) {
            continue;
        }
        if (sim_site_is_named(site->name, search->name)) {
            search->is_found = true;
            search->receives |= site->after_address != 0;
        } else if (!search->is_found) {
            server_site_note_if_nearest(site->name, search->name, &search->nearest_line);
        }
    }
}

static void refuse_name(struct sim_world *world, const char *call, const struct search *search)
{
    char hint[64] = "";
    if (search->nearest_line != 0) {
        (void)snprintf(hint, sizeof hint, "; the nearest such line is %ld", search->nearest_line);
    }
    sim_world_halt(world, SIM_HALT_USAGE,
                   "%s: found the site \"%s\", expected a FOLDER/FILE:LINE of m:lock_sites()%s", call,
                   search->name, hint);
}

static struct search search_binaries(struct server *server, const char *name)
{
    struct search search = {.name = name};
    for (uint32_t slot = 0; slot < server->binaries.count && !search.is_found; slot++) {
        if (!server->binaries.items[slot].is_tool) {
            search_binary(&search, server_sites_of_file(server, server->binaries.items[slot].host_path));
        }
    }
    return search;
}

void server_site_release_check(struct sim_world *world, const char *name)
{
    struct server *server = world->target->context;
    bool is_function = !strchr(name, ':');
    if (server->members || is_function) {
        return;
    }

    struct search search = search_binaries(server, name);
    if (!search.is_found && !search.may_appear) {
        refuse_name(world, "m:release", &search);
    }
}

void server_site_point_check(struct sim_world *world, const struct sim_point_match *match)
{
    struct server *server = world->target->context;
    if (server->members) { /* Their programs are in images. */
        return;
    }

    struct search search = search_binaries(server, match->function);
    if (!search.is_found && !search.may_appear) {
        refuse_name(world, "at", &search);
    } else if (match->when == SIM_POINT_AFTER && !search.receives) {
        sim_world_halt(
            world, SIM_HALT_USAGE,
            "at: found after:site %s, expected before:site, since that is no channel receive or select",
            search.name);
    }
}

/* --- breakpoints --- */

static bool is_for(const struct watch *watch, const struct server_node *node)
{
    return sim_is_member(node->machine) && (watch->members >> (node->machine->number - 1) & 1) != 0;
}

bool server_site_is_point(const struct server_node *node, const char *site, bool is_after)
{
    const struct server_site_points *points = points_of(node->world);
    for (uint32_t slot = 0; points && slot < points->count; slot++) {
        const struct watch *watch = &points->items[slot];
        if (is_for(watch, node) && watch->is_after == is_after && sim_site_is_named(site, watch->name)) {
            return true;
        }
    }
    return false;
}

struct update {
    struct server_node *node;
    const struct watch *watch;
};

static void update_code(void *context, const struct linux_code *code)
{
    struct server_node *node = ((const struct update *)context)->node;
    const struct watch *watch = ((const struct update *)context)->watch;
    const struct symbols_lock_sites *sites = server_sites_of(node->server, code);
    if (code->is_program && server_sites_lack_lines(sites) && server_site_names_call(watch->name)) {
        linux_lock_sites_use_calls(code);
    }

    for (uint32_t slot = 0; slot < sites->count; slot++) {
        const struct symbols_lock_site *site = &sites->items[slot];
        if (!server_node_has_site(node, site) || !sim_site_is_named(site->name, watch->name)) {
            continue;
        }

        struct linux_code_site place = server_code_site(sites, slot);
        if (watch->is_after) {
            place.address = site->after_address;
            place.is_after = true;
        }
        if (place.address != 0) {
            linux_lock_site_set_point(code, &place, server_site_is_point(node, site->name, watch->is_after));
        }
    }
}

void server_site_points_load(struct server_node *node, const struct linux_code *code)
{
    const struct server_site_points *points = points_of(node->world);
    for (uint32_t slot = 0; points && slot < points->count; slot++) {
        if (is_for(&points->items[slot], node)) {
            update_code(&(struct update){node, &points->items[slot]}, code);
        }
    }
}

static bool is_same_watch(const struct watch *a, const struct watch *b)
{
    return a->members == b->members && a->is_after == b->is_after && strcmp(a->name, b->name) == 0;
}

static void remove_watch(struct server_site_points *points, const struct watch *watch)
{
    uint32_t slot = 0;
    while (slot < points->count && !is_same_watch(&points->items[slot], watch)) {
        slot++;
    }
    assert(slot < points->count);
    points->items[slot] = points->items[--points->count];
}

void server_site_point_watch(struct sim_world *world, const struct sim_point_match *match, uint64_t members,
                             bool is_on)
{
    struct server_run *run = world->target_state;
    if (!run->site_points) {
        run->site_points = sim_allocate(sizeof *run->site_points);
    }
    struct server_site_points *points = run->site_points;

    struct watch watch = {.is_after = match->when == SIM_POINT_AFTER, .members = members};
    (void)snprintf(watch.name, sizeof watch.name, "%.*s", SIM_SITE_NAME_MAX, match->function);
    if (is_on) {
        points->items = sim_grow(points->items, &points->capacity, points->count + 1, sizeof watch);
        points->items[points->count++] = watch;
    } else {
        remove_watch(points, &watch);
    }

    for (uint32_t number = 1; number <= world->member_count; number++) {
        struct server_node *node = server_node_of(world->machines[number]);
        server_holds_attach(node);
        if (is_for(&watch, node)) {
            linux_lock_sites_visit(node->kernel, update_code, &(struct update){node, &watch});
            server_holds_update_call_points(node);
        }
    }
}

/* --- passes --- */

static void begin_hold(struct server_node *node, const struct symbols_lock_site *site, bool is_after,
                       uint64_t hold_ns)
{
    char length[SIM_SPAN_TEXT];
    char text[SERVER_LINE_MAX];
    sim_span_text(hold_ns, length);
    (void)snprintf(text, sizeof text, "a %s is held %s %s, in %s, for up to %s",
                   site->is_go ? "goroutine" : "thread", is_after ? "after" : "at", site->name,
                   site->function, length);

    if (site->is_go) {
        server_held_stack_record(node);
    }
    node->world->recorder.held_in = site->function;
    sim_lock_hold_begin(node->machine, hold_ns, text);
    node->world->recorder.held_in = NULL;
    server_active_hold_add(
        node, (struct server_active_hold){.description = site, .name = site->name, .is_go = site->is_go},
        hold_ns);
}

bool server_site_point_reached(void *context, const void *description, bool is_after, uint64_t *hold_ns)
{
    struct server_node *node = context;
    const struct symbols_lock_site *site = description;
    struct sim_point point = {.when = SIM_POINT_BEFORE,
                              .verb = SIM_VERB_SITE,
                              .machine = node->machine->number,
                              .function = site->name,
                              .hold_ns = hold_ns};
    if (is_after) {
        point.when = SIM_POINT_AFTER;
    }

    bool goes_on = node->machine->is_alive && sim_machine_pass(node->machine, &point);
    if (!goes_on || node->world->is_healed) {
        *hold_ns = 0;
    }
    if (*hold_ns > 0) {
        begin_hold(node, site, is_after, *hold_ns);
    }
    return node->machine->doom != SIM_DOOM_NONE || node->deferred != 0;
}

void server_site_points_end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (run->site_points) {
        free(run->site_points->items);
        free(run->site_points);
        run->site_points = NULL;
    }
}
