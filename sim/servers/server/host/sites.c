/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/host/sites.h"

#include "sim/base/memory.h"
#include "sim/servers/server/apps/workspace.h"
#include "sim/servers/server/host/lock_sites.h"
#include "sim/servers/server/state.h"
#include "sim/world/programs/processes.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* --- binaries --- */

struct server_lock_sites {
    struct server_lock_sites *next;
    char host_path[SERVER_PATH_MAX];
    struct symbols_lock_sites sites;
};

const struct symbols_lock_sites *server_sites_of_file(struct server *server, const char *host_path)
{
    for (const struct server_lock_sites *known = server->lock_sites; known; known = known->next) {
        if (strcmp(known->host_path, host_path) == 0) {
            return &known->sites;
        }
    }

    struct server_lock_sites *read = sim_allocate(sizeof *read);
    (void)snprintf(read->host_path, sizeof read->host_path, "%s", host_path);
    read->sites = symbols_read_lock_sites(host_path);
    read->next = server->lock_sites;
    server->lock_sites = read;
    return &read->sites;
}

const struct symbols_lock_sites *server_sites_of(struct server *server, const struct linux_code *code)
{
    static const struct symbols_lock_sites none;
    bool is_of_runtime =
        server_workspace_is_system(code->host_path) || strstr(code->host_path, "/lib-dynload/");
    return !code->is_program && is_of_runtime ? &none : server_sites_of_file(server, code->host_path);
}

void server_lock_sites_free(struct server *server)
{
    while (server->lock_sites) {
        struct server_lock_sites *first = server->lock_sites;
        server->lock_sites = first->next;
        free(first->sites.items);
        free(first);
    }
}

/* Further sites on members would change what the seeds of their fuzzers run. */
bool server_node_has_site(const struct server_node *node, const struct symbols_lock_site *site)
{
    return !site->is_for_applications || !sim_is_member(node->machine);
}

struct linux_code_site server_code_site(const struct symbols_lock_sites *sites, uint32_t slot)
{
    assert(slot < sites->count);
    return (struct linux_code_site){.address = sites->items[slot].address,
                                    .yield_address = sites->yield_address,
                                    .description = &sites->items[slot],
                                    .parking = server_go_parking(&sites->parking)};
}

struct linux_go_parking server_go_parking(const struct symbols_go_parking *parking)
{
    return (struct linux_go_parking){.enter_address = parking->enter_address,
                                     .exit_address = parking->exit_address,
                                     .epilogue_address = parking->epilogue_address,
                                     .saved_bytes = parking->saved_bytes};
}

/* A Go program may have no site of its own. */
bool server_sites_lack_lines(const struct symbols_lock_sites *sites)
{
    return sites->count == 0 && sites->yield_address == 0;
}

bool server_site_names_call(const char *name)
{
    return strchr(name, '@') && !strchr(name, ':');
}

static long line_of(const char *name)
{
    return strrchr(name, ':') ? strtol(strrchr(name, ':') + 1, NULL, 10) : 0;
}

/* A fix often moves the line by a few. */
void server_site_note_if_nearest(const char *site, const char *name, long *nearest_line)
{
    char moved[SYMBOLS_SITE_NAME_BYTES + 32];
    const char *colon = strrchr(name, ':');
    (void)snprintf(moved, sizeof moved, "%.*s:%ld", colon ? (int)(colon - name) : 0, name, line_of(site));
    long wanted = line_of(name);
    if (sim_site_is_named(site, moved) &&
        (*nearest_line == 0 || labs(line_of(site) - wanted) < labs(*nearest_line - wanted))) {
        *nearest_line = line_of(site);
    }
}

const char *server_shortest_site_name(const struct server *server, const struct symbols_lock_site *site)
{
    const char *slash = strchr(site->name, '/');
    for (const struct server_lock_sites *known = server->lock_sites; slash && known; known = known->next) {
        const struct symbols_lock_sites *sites = &known->sites;
        bool has_it = (uintptr_t)site - (uintptr_t)sites->items < sites->count * sizeof *site;
        for (uint32_t slot = 0; has_it && slot < sites->count; slot++) {
            const char *other = sites->items[slot].name;
            if (sim_site_is_named(other, slash + 1) && strcmp(other, site->name) != 0) {
                return site->name;
            }
        }
    }
    return slash ? slash + 1 : site->name;
}

/* --- system calls --- */

struct server_call_site *server_call_site_at(struct server_call_sites *sites, const char *call,
                                             uint32_t number, uint64_t depth, bool *is_new)
{
    /* A coroutine or a signal handler has a stack of its own, so its depth can be any number. */
    uint32_t short_depth = (uint32_t)(depth & 0xffffff);
    uint64_t key = (uint64_t)number << 32 | short_depth;
    uint32_t low = 0;
    for (uint32_t high = sites->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (sites->items[middle]->key < key) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    *is_new = low == sites->count || sites->items[low]->key != key;
    if (!*is_new) {
        return sites->items[low];
    }

    struct server_call_site *site = sim_allocate(sizeof *site);
    site->key = key;
    site->state.description = &site->description;
    site->description.is_call = true;
    (void)snprintf(site->description.name, sizeof site->description.name, "%s@%" PRIu32, call, short_depth);
    (void)snprintf(site->description.function, sizeof site->description.function, "%s", call);

    size_t size = sizeof(struct server_call_site *);
    sites->items = sim_grow((void *)sites->items, &sites->capacity, sites->count + 1, size);
    memmove((void *)(sites->items + low + 1), (void *)(sites->items + low), (sites->count++ - low) * size);
    sites->items[low] = site;
    return site;
}

void server_call_sites_release(struct server_call_sites *sites)
{
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        free(sites->items[slot]);
    }
    free((void *)sites->items);
    *sites = (struct server_call_sites){0};
}
