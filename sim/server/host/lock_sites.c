/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/host/lock_sites.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/linux/lock_sites.h"
#include "sim/server/state.h"
#include "sim/symbols/lock_sites.h"
#include "sim/world/programs/application.h"

#include <stdio.h>
#include <stdlib.h>

/* `--server-binary base=PATH` is the server without the change that is being tested. */
static const char base_name[] = "base";

/* Of one binary. A worker reads them once. */
struct server_lock_sites {
    struct server_lock_sites *next;
    char host_path[SERVER_PATH_MAX];
    struct symbols_lock_sites sites;
    uint64_t *addresses;
};

/* One call of hold_at that is not for the member's server alone. */
struct hold {
    char name[SYMBOLS_SITE_NAME_BYTES];
    uint32_t share_ppm; /* 0 for a named site. */
    uint64_t salt;
    uint64_t hold_ns;
    uint32_t times;
    bool is_lasting;
    bool is_found;
    long nearest_line; /* Of a site in the named file; 0 if there is none. */
};

struct server_holds {
    struct hold *items;
    uint32_t count, capacity;
    struct server_arguments reached; /* The sites at which a goroutine has been held. */
};

static void note_reached(struct server_node *node, const struct symbols_lock_sites *sites, uint32_t slot,
                         uint64_t hold_ns);

static const struct server_lock_sites *sites_of(struct server *server, const char *host_path)
{
    for (const struct server_lock_sites *known = server->lock_sites; known; known = known->next) {
        if (strcmp(known->host_path, host_path) == 0) {
            return known;
        }
    }

    struct server_lock_sites *read = sim_allocate(sizeof *read);
    (void)snprintf(read->host_path, sizeof read->host_path, "%s", host_path);
    read->sites = symbols_read_lock_sites(host_path);
    read->addresses = sim_allocate((read->sites.count + 1) * sizeof *read->addresses);
    for (uint32_t slot = 0; slot < read->sites.count; slot++) {
        read->addresses[slot] = read->sites.items[slot].address;
    }
    read->next = server->lock_sites;
    server->lock_sites = read;
    return read;
}

void server_lock_sites_free(struct server *server)
{
    while (server->lock_sites) {
        struct server_lock_sites *first = server->lock_sites;
        server->lock_sites = first->next;
        free(first->sites.items);
        free(first->addresses);
        free(first);
    }
}

/* Further sites on members would change what the seeds of their fuzzers run. */
static bool has_site(const struct server_node *node, const struct symbols_lock_site *site)
{
    return !site->is_inferred || !sim_is_member(node->machine);
}

static bool will_hold(void *context, const void *all, uint32_t slot, uint64_t hold_ns)
{
    const struct symbols_lock_sites *sites = all;
    struct server_node *node = context;
    struct sim_world *world = node->world;
    if (world->is_healed || !node->machine->is_alive) {
        return false;
    }

    char text[SERVER_LINE_MAX];
    (void)snprintf(text, sizeof text, "a goroutine is held for %.4g ms at %s", (double)hold_ns / 1e6,
                   sites->items[slot].name);
    sim_lock_hold_begin(node->machine, hold_ns, text);
    if (node->holds) {
        note_reached(node, sites, slot, hold_ns);
    }
    return true;
}

static struct linux_lock_program program_of(struct server_node *node, const struct server_lock_sites *own)
{
    return (struct linux_lock_program){.host_path = own->host_path,
                                       .addresses = own->addresses,
                                       .count = own->sites.count,
                                       .yield_address = own->sites.yield_address,
                                       .context = node,
                                       .sites = &own->sites,
                                       .will_hold = will_hold};
}

/* Returns the sites of the Go binary that the member runs, or NULL if there is none. */
static const struct symbols_lock_sites *attach(struct server_node *node)
{
    if (sim_world_can(node->world, SIM_CAN_NATIVE)) {
        return NULL;
    }

    const struct server_binaries *binaries = &node->server->binaries;
    for (const struct server_binary *binary = binaries->items; binary < binaries->items + binaries->count;
         binary++) {
        if (binary->is_tool) {
            continue;
        }
        const struct server_lock_sites *own = sites_of(node->server, binary->host_path);
        const struct linux_lock_program program = program_of(node, own);
        if (program.count > 0 && linux_lock_sites_attach(node->kernel, &program)) {
            return &own->sites;
        }
    }
    return NULL;
}

static const struct symbols_lock_sites *sites_of_base(struct server *server)
{
    for (uint32_t slot = 0; slot < server->binaries.count; slot++) {
        if (strcmp(server->binaries.items[slot].name, base_name) == 0) {
            return &sites_of(server, server->binaries.items[slot].host_path)->sites;
        }
    }
    return NULL;
}

static bool has_function(const struct symbols_lock_sites *sites, uint64_t fingerprint)
{
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (!sites->items[slot].is_inferred && sites->items[slot].fingerprint == fingerprint) {
            return true;
        }
    }
    return false;
}

bool server_lock_sites_poll(struct sim_machine *machine, sim_lock_site_visitor visit, void *context)
{
    struct server_node *node = server_node_of(machine);
    const struct symbols_lock_sites *sites = attach(node);
    if (!sites) {
        return false;
    }

    const struct symbols_lock_sites *base = sites_of_base(node->server);
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        const struct symbols_lock_site *site = &sites->items[slot];
        if (has_site(node, site) && linux_lock_site_poll(node->kernel, slot)) {
            visit(context, site->name, base && !has_function(base, site->fingerprint));
        }
    }
    return true;
}

const char *server_lock_site_hold(struct sim_machine *machine, const char *name, uint64_t hold_ns,
                                  uint32_t times)
{
    struct server_node *node = server_node_of(machine);
    const struct symbols_lock_sites *sites = attach(node);
    if (!sites) {
        return sim_refuse(machine->world, "%s runs no Go program that uses locks or channels", machine->name);
    }

    bool is_found = false;
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (has_site(node, &sites->items[slot]) && strcmp(sites->items[slot].name, name) == 0) {
            linux_lock_site_hold(node->kernel, slot, hold_ns, times);
            is_found = true;
        }
    }
    if (!is_found) {
        return sim_refuse(machine->world, "found \"%.80s\", expected a FOLDER/FILE.go:LINE of m:lock_sites()",
                          name);
    }
    return NULL;
}

/* --- holds in every process of a machine --- */

/* "api.go:780" also names the sites of that line in any folder. */
static bool is_named(const char *site, const char *name)
{
    const char *slash = strchr(site, '/');
    return strcmp(site, name) == 0 || (slash && strcmp(slash + 1, name) == 0);
}

/* A site's fate depends only on the seed and its name, so a run needs no earlier one to list the sites. */
static uint64_t hold_of(const struct hold *hold, const char *site)
{
    enum { PPM = 1000000, LENGTH_COUNT = 4 };
    if (hold->share_ppm == 0) {
        return is_named(site, hold->name) ? hold->hold_ns : 0;
    }
    const char *slash = strchr(site, '/'); /* The folder may be that of the user's checkout. */
    uint64_t hash = base_hash_u64(base_hash_bytes(hold->salt, base_bytes_of(slash ? slash + 1 : site)), 0);
    return hash % PPM < hold->share_ppm ? hold->hold_ns >> (hash / PPM % LENGTH_COUNT) : 0;
}

static long line_of(const char *name)
{
    return strrchr(name, ':') ? strtol(strrchr(name, ':') + 1, NULL, 10) : 0;
}

/* A fix often moves the line by a few. */
static void note_if_nearest(struct hold *hold, const char *site)
{
    char moved[SYMBOLS_SITE_NAME_BYTES + 32];
    const char *colon = strrchr(hold->name, ':');
    (void)snprintf(moved, sizeof moved, "%.*s:%ld", colon ? (int)(colon - hold->name) : 0, hold->name,
                   line_of(site));
    long wanted = line_of(hold->name);
    if (is_named(site, moved) &&
        (hold->nearest_line == 0 || labs(line_of(site) - wanted) < labs(hold->nearest_line - wanted))) {
        hold->nearest_line = line_of(site);
    }
}

static void apply(struct server_node *node, struct hold *hold, struct linux_tracee *process,
                  const char *host_path)
{
    const struct server_lock_sites *own = sites_of(node->server, host_path);
    const struct linux_lock_program program = program_of(node, own);
    for (uint32_t slot = 0; slot < own->sites.count; slot++) {
        if (!has_site(node, &own->sites.items[slot])) {
            continue;
        }
        uint64_t hold_ns = hold_of(hold, own->sites.items[slot].name);
        if (hold_ns > 0) {
            linux_lock_site_hold_in(node->kernel, process, &program, slot, hold_ns, hold->times);
            hold->is_found = true;
        } else if (hold->share_ppm == 0 && !hold->is_found) {
            note_if_nearest(hold, own->sites.items[slot].name);
        }
    }
}

static void apply_newest(void *context, struct linux_tracee *process, const char *host_path)
{
    struct server_node *node = context;
    apply(node, &node->holds->items[node->holds->count - 1], process, host_path);
}

static void apply_lasting(void *context, struct linux_tracee *process, const char *host_path)
{
    struct server_node *node = context;
    for (uint32_t slot = 0; slot < node->holds->count && !node->world->is_healed; slot++) {
        if (node->holds->items[slot].is_lasting) {
            apply(node, &node->holds->items[slot], process, host_path);
        }
    }
}

void server_holds_attach(struct server_node *node)
{
    if (node->holds) {
        linux_lock_sites_watch(node->kernel, apply_lasting, node);
    }
}

void server_holds_add(struct sim_machine *machine, const struct sim_lock_hold *wanted)
{
    struct server_node *node = server_node_of(machine);
    if (!node->holds) {
        node->holds = sim_allocate(sizeof *node->holds);
        server_holds_attach(node);
    }

    struct server_holds *holds = node->holds;
    struct sim_random random;
    sim_random_init(&random, node->world->seed, machine->number, holds->count + 1, SIM_FOR_WORLD);
    holds->items = sim_grow(holds->items, &holds->capacity, holds->count + 1, sizeof *holds->items);
    struct hold *hold = &holds->items[holds->count++];
    *hold = (struct hold){.share_ppm = wanted->share_ppm,
                          .salt = sim_random_below(&random, UINT64_MAX),
                          .hold_ns = wanted->hold_ns,
                          .times = wanted->times,
                          .is_lasting = wanted->is_lasting};
    (void)snprintf(hold->name, sizeof hold->name, "%s", wanted->site);
    linux_lock_sites_visit(node->kernel, apply_newest, node);
}

/* Without its folder, unless another folder has a site with the same file and line. */
static const char *shortest_name(const struct symbols_lock_sites *sites, const char *name)
{
    const char *slash = strchr(name, '/');
    for (uint32_t slot = 0; slash && slot < sites->count; slot++) {
        if (is_named(sites->items[slot].name, slash + 1) && strcmp(sites->items[slot].name, name) != 0) {
            return name;
        }
    }
    return slash ? slash + 1 : name;
}

static void note_reached(struct server_node *node, const struct symbols_lock_sites *sites, uint32_t slot,
                         uint64_t hold_ns)
{
    const struct symbols_lock_site *site = &sites->items[slot];
    const struct server_observer *observer = node->server->observer;
    struct server_arguments *reached = &node->holds->reached;
    for (uint32_t i = 0; i < reached->count; i++) {
        if (strcmp(reached->items[i], site->name) == 0) {
            return;
        }
    }
    server_arguments_add(reached, "%s", site->name);
    if (observer && observer->held) {
        observer->held(observer->context, shortest_name(sites, site->name), site->function, hold_ns);
    }
}

static void check_named_hold(const struct server_node *node, const struct hold *hold)
{
    if (!hold->is_found) {
        char hint[64] = "";
        if (hold->nearest_line != 0) {
            (void)snprintf(hint, sizeof hint, "; the nearest such line is %ld", hold->nearest_line);
        }
        const struct sim_machine *machine = node->machine;
        bool is_test = !sim_is_member(machine) && machine->as_app.options->is_test;
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "cannot hold at %s: no Go program of %s has a lock site there%s%s", hold->name,
                       machine->name, hint,
                       is_test ? ". If a fix has moved or removed the line, run faultline test without --hold"
                               : "");
        return;
    }

    for (uint32_t i = 0; i < node->holds->reached.count; i++) {
        if (is_named(node->holds->reached.items[i], hold->name)) {
            return;
        }
    }
    check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "no goroutine reached the hold at %s",
                hold->name);
}

void server_holds_conclude(struct sim_world *world)
{
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        for (uint32_t slot = 0; node && node->holds && slot < node->holds->count; slot++) {
            if (node->holds->items[slot].share_ppm == 0) {
                check_named_hold(node, &node->holds->items[slot]);
            }
        }
    }
}

void server_holds_free(struct server_node *node)
{
    if (node->holds) {
        server_arguments_release(&node->holds->reached);
        free(node->holds->items);
        free(node->holds);
        node->holds = NULL;
    }
}
