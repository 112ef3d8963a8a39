/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/cluster/sites.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NOT_GIVEN UINT64_MAX
#define RTT_MAX_NS                                                                                           \
    UINT64_C(1900000000) /* Below 2, the least that a number of milliseconds would usually be. */

struct round_trips {
    uint64_t within_ns;
    uint64_t between_ns;
    uint64_t pair_ns[SIM_SITES_MAX][SIM_SITES_MAX];
};

static int compare_names(const void *a, const void *b)
{
    return strcmp(a, b);
}

static bool is_site_name(lua_State *lua, int index)
{
    size_t size = 0;
    const char *name = lua_type(lua, index) == LUA_TSTRING ? lua_tolstring(lua, index, &size) : "";
    for (size_t i = 0; i < size; i++) {
        if ((unsigned char)name[i] < ' ') {
            return false;
        }
    }
    return size > 0 && size < SIM_SITE_NAME_BYTES;
}

uint32_t script_sites_read(lua_State *lua, const struct script_path *path, struct sim_site_options *out)
{
    static const struct script_key size = {.type = SCRIPT_U32, .max = SIM_MEMBERS_MAX};
    if (lua_isnil(lua, -1)) {
        return 0;
    }
    script_read_value(lua, -1, path, &(struct script_key){.type = SCRIPT_TABLE}, out);

    *out = (struct sim_site_options){0};
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
        if (!is_site_name(lua, -2) || out->count == SIM_SITES_MAX) {
            script_path_error(lua, path,
                              "expected up to %d names of 1 to %d bytes with their numbers of members, "
                              "as in { east = 2, west = 1 }",
                              SIM_SITES_MAX, SIM_SITE_NAME_BYTES - 1);
        }
        (void)snprintf(out->names[out->count++], SIM_SITE_NAME_BYTES, "%s", lua_tostring(lua, -2));
    }
    qsort(out->names, out->count, sizeof out->names[0], compare_names);

    uint32_t total = 0;
    for (uint32_t site = 0; site < out->count; site++) {
        struct script_path inner = script_path_in(path, out->names[site]);
        (void)lua_getfield(lua, -1, out->names[site]);
        script_read_value(lua, -1, &inner, &size, &out->members[site]);
        lua_pop(lua, 1);
        total += out->members[site];
    }
    if (out->count > 0 && (total == 0 || total > SIM_MEMBERS_MAX)) {
        script_path_error(lua, path, "found %u members in all, expected 1 to %d", (unsigned)total,
                          SIM_MEMBERS_MAX);
    }
    return total;
}

static struct script_key rtt_key(const char *name, size_t offset)
{
    return (struct script_key){.name = name, .type = SCRIPT_NS, .offset = offset, .max = RTT_MAX_NS};
}

/* A site's name may contain a hyphen, so the keys are built and not split. */
static void read_round_trips(lua_State *lua, const struct script_path *path,
                             const struct sim_site_options *sites, struct round_trips *out)
{
    char names[SCRIPT_KEYS_MAX][2 * SIM_SITE_NAME_BYTES];
    struct script_key keys[SCRIPT_KEYS_MAX] = {rtt_key("within", offsetof(struct round_trips, within_ns)),
                                               rtt_key("between", offsetof(struct round_trips, between_ns))};
    memset(out, 0xff, sizeof *out);
    if (!lua_istable(lua, -1)) {
        script_read_value(lua, -1, path, &keys[0], out);
        out->between_ns = out->within_ns;
        return;
    }

    static_assert(2 + SIM_SITES_MAX * (SIM_SITES_MAX - 1) <= SCRIPT_KEYS_MAX, "each pair has a key");
    size_t count = 2;
    for (uint32_t a = 0; a < sites->count; a++) {
        for (uint32_t b = 0; b < sites->count; b++) {
            if (a != b) {
                (void)snprintf(names[count], sizeof names[count], "%.*s-%.*s", SIM_SITE_NAME_BYTES - 1,
                               sites->names[a], SIM_SITE_NAME_BYTES - 1, sites->names[b]);
                keys[count] = rtt_key(names[count], (size_t)((char *)&out->pair_ns[a][b] - (char *)out));
                count++;
            }
        }
    }
    script_read_table(lua, -1, path, keys, count, out);
}

static uint64_t round_trip_of(lua_State *lua, const struct script_path *path,
                              const struct sim_site_options *sites, const struct round_trips *trips,
                              uint32_t a, uint32_t b)
{
    uint64_t there_ns = trips->pair_ns[a][b];
    uint64_t back_ns = trips->pair_ns[b][a];
    if (there_ns != NOT_GIVEN && back_ns != NOT_GIVEN && there_ns != back_ns) {
        script_path_error(lua, path, "found two round trips between %s and %s, expected one", sites->names[a],
                          sites->names[b]);
    }

    uint64_t trip_ns = there_ns != NOT_GIVEN ? there_ns : back_ns;
    if (trip_ns == NOT_GIVEN && trips->between_ns == NOT_GIVEN) {
        script_path_error(lua, path, "found no round trip between two sites, expected [\"%s-%s\"] or between",
                          sites->names[a], sites->names[b]);
    }
    return trip_ns != NOT_GIVEN ? trip_ns : trips->between_ns;
}

static bool names_members(lua_State *lua, int table)
{
    bool is_named = false;
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        const char *key = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : "";
        is_named |= key[0] == 'm' && key[1] >= '1' && key[1] <= '9';
    }
    return is_named;
}

/* For round trips such as ["m1-m3"]: each member is a site of its own, under its own name. */
static void make_members_sites(lua_State *lua, const struct script_path *path, struct sim_options *out)
{
    uint32_t count = out->cluster.members + out->cluster.learners;
    if (count > SIM_SITES_MAX) {
        script_path_error(lua, path,
                          "found round trips between %u members, expected at most %d; group them in sites",
                          (unsigned)count, SIM_SITES_MAX);
    }

    out->sites.count = count;
    for (uint32_t site = 0; site < count; site++) {
        (void)snprintf(out->sites.names[site], SIM_SITE_NAME_BYTES, "m%u", (unsigned)site + 1);
        out->sites.members[site] = 1;
    }
}

void script_rtt_read(lua_State *lua, const struct script_path *path, struct sim_options *out)
{
    int network = lua_gettop(lua);
    if (!lua_istable(lua, network) || lua_getfield(lua, network, "rtt") == LUA_TNIL) {
        lua_settop(lua, network);
        return;
    }

    struct sim_site_options *sites = &out->sites;
    struct script_path inner = script_path_in(path, "rtt");
    if (sites->count == 0 && lua_istable(lua, -1) && names_members(lua, lua_gettop(lua))) {
        make_members_sites(lua, &inner, out);
    }

    struct round_trips trips;
    read_round_trips(lua, &inner, sites, &trips);
    if (lua_istable(lua, -1) && trips.between_ns != NOT_GIVEN && sites->count < 2) {
        script_path_error(lua, &inner, "found between, expected at least two sites");
    }

    if (trips.within_ns != NOT_GIVEN) {
        if (lua_getfield(lua, network, "latency") != LUA_TNIL) {
            script_path_error(lua, &inner,
                              "found a latency as well as a round trip within a site, expected one");
        }
        /* Half of it, give or take a fifth. */
        out->network.latency = (struct sim_dist){.kind = SIM_DIST_UNIFORM,
                                                 .a_ns = trips.within_ns * 2 / 5,
                                                 .b = trips.within_ns * 3 / 5};
    }

    uint64_t local_ns = sim_dist_at(&out->network.latency, UINT64_MAX / 2);
    for (uint32_t a = 0; a < sites->count; a++) {
        for (uint32_t b = a + 1; b < sites->count; b++) {
            uint64_t one_way_ns = round_trip_of(lua, &inner, sites, &trips, a, b) / 2;
            sites->distance_ns[a][b] = one_way_ns > local_ns ? one_way_ns - local_ns : 0;
            sites->distance_ns[b][a] = sites->distance_ns[a][b];
        }
    }
    lua_settop(lua, network);
}

uint32_t script_site_read(lua_State *lua, const struct script_path *path,
                          const struct sim_site_options *sites)
{
    struct script_path inner = script_path_in(path, "site");
    if (lua_isnil(lua, -1)) {
        return 0;
    }
    if (sites->count == 0) {
        script_path_error(lua, &inner, "the cluster has no sites");
    }

    const char *names[SIM_SITES_MAX + 1] = {NULL};
    for (uint32_t site = 0; site < sites->count; site++) {
        names[site] = sites->names[site];
    }
    uint32_t site = 0;
    script_read_value(lua, -1, &inner, &(struct script_key){.type = SCRIPT_CHOICE, .choices = names}, &site);
    return site + 1;
}
