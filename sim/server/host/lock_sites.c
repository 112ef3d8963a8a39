/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/host/lock_sites.h"

#include "sim/base/memory.h"
#include "sim/linux/lock_sites.h"
#include "sim/server/state.h"
#include "sim/symbols/lock_sites.h"

#include <stdio.h>
#include <stdlib.h>

/* `--server-binary base=PATH` is the server without the change that is being tested. */
static const char base_name[] = "base";

/* Of one binary. A worker reads them once. */
struct server_lock_sites {
    struct server_lock_sites *next;
    const struct server_binary *binary;
    struct symbols_lock_sites sites;
    uint64_t *addresses;
};

static const struct server_lock_sites *sites_of(struct server *server, const struct server_binary *binary)
{
    for (const struct server_lock_sites *known = server->lock_sites; known; known = known->next) {
        if (known->binary == binary) {
            return known;
        }
    }

    struct server_lock_sites *read = sim_allocate(sizeof *read);
    read->binary = binary;
    read->sites = symbols_read_lock_sites(binary->host_path);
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

static bool will_hold(void *context, uint32_t slot, uint64_t hold_ns)
{
    struct server_node *node = context;
    struct sim_world *world = node->world;
    if (world->is_healed || !node->machine->is_alive) {
        return false;
    }

    char text[SERVER_LINE_MAX];
    (void)snprintf(text, sizeof text, "a goroutine is held for %.4g ms at %s", (double)hold_ns / 1e6,
                   node->lock_sites->items[slot].name);
    sim_lock_hold_begin(node->machine, hold_ns, text);
    return true;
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
        const struct server_lock_sites *own = sites_of(node->server, binary);
        const struct linux_lock_program program = {.host_path = binary->host_path,
                                                   .addresses = own->addresses,
                                                   .count = own->sites.count,
                                                   .yield_address = own->sites.yield_address,
                                                   .context = node,
                                                   .will_hold = will_hold};
        if (program.count > 0 && linux_lock_sites_attach(node->kernel, &program)) {
            node->lock_sites = &own->sites;
            return node->lock_sites;
        }
    }
    return NULL;
}

static const struct symbols_lock_sites *sites_of_base(struct server *server)
{
    for (uint32_t slot = 0; slot < server->binaries.count; slot++) {
        if (strcmp(server->binaries.items[slot].name, base_name) == 0) {
            return &sites_of(server, &server->binaries.items[slot])->sites;
        }
    }
    return NULL;
}

static bool has_function(const struct symbols_lock_sites *sites, uint64_t fingerprint)
{
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (sites->items[slot].fingerprint == fingerprint) {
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
        if (linux_lock_site_poll(node->kernel, slot)) {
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
        if (strcmp(sites->items[slot].name, name) == 0) {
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
