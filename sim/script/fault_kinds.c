/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/fault_kinds.h"

#include "sim/world/fault_counts.h"

#include <lua.h>
#include <string.h>

static const struct script_fault_kind kinds[] = {
    /* Processes and machines */
    {"crash", "crash", .exclusion = "kill"},
    {"power_off", "power off", .exclusion = "kill", .needs = "power_loss"},
    {"crash_all", "crash", .exclusion = "kill", .needs = "replication"},
    {"blackout", "power off", .exclusion = "kill", .needs = "power_loss"},
    {"stop", "stop", .exclusion = "stop"},
    {"pause", "pause", .exclusion = "pause"},
    {"slow", "slow processor", .exclusion = "pause"},
    {"skew", "clock", .needs = "clock_jumps", .alias = "clock"},
    {"recreate", "recreate", .exclusion = "kill"},
    {"redeploy", "recreate", .exclusion = "kill"},
    {"sick_host", .effect = NULL},
    /* The network */
    {"isolate", "cut", .exclusion = "network", .needs = "replication"},
    {"partition", "cut", .exclusion = "network", .needs = "replication", .members_min = 2},
    {"cut", "cut", .exclusion = "network", .needs = "replication", .members_min = 2},
    {"delay", "hold", .exclusion = "network", .needs = "replication", .members_min = 2, .alias = "hold"},
    {"late", "link change", .exclusion = "network", .needs = "replication", .members_min = 2},
    {"lag", "link change", .exclusion = "network", .needs = "replication", .members_min = 2},
    {"loss", "loss", .exclusion = "network"},
    {"storm", "link change", .exclusion = "network"},
    {"reset", "connection reset", .exclusion = "network"},
    {"client", .exclusion = "network"},
    {"dns", .effect = "name failure"},
    {"certificate", "certificate", .needs = "tls"},
    {"move", "new address", .members_min = 2},
    /* Disks. Lasting damage is confined to one member, so that a majority keeps its data. */
    {"disk_stall", "disk stall", .exclusion = "pause", .alias = "disk"},
    {"sync_error", "disk fault", .needs = "power_loss"},
    {"disk_full", "disk fault", .members_min = 3},
    {"disk_error", "disk fault", .members_min = 3},
    {"bit_flip", "bit rot", .needs = "file_damage", .members_min = 3},
    /* Operations */
    {"membership", "membership change", .needs = "change"},
    {"update_member", .effect = "membership change"},
    {"move_leader", "leader transfer", .needs = "transfer", .members_min = 2},
    {"snapshot", "cut", .members_min = 2},
    {"defrag", .effect = "defragmentation"},
    {"compact", .effect = NULL},
};

enum { KIND_COUNT = sizeof kinds / sizeof kinds[0] };

static bool starts_with_word(const char *list, const char *word)
{
    return word && strlen(word) == strcspn(list, ",") && strncmp(word, list, strlen(word)) == 0;
}

const struct script_fault_kind *script_fault_kind_first(const char *list)
{
    for (size_t i = 0; i < KIND_COUNT; i++) {
        if (starts_with_word(list, kinds[i].name) || starts_with_word(list, kinds[i].alias)) {
            return &kinds[i];
        }
    }
    return NULL;
}

bool script_fault_kind_has_occurred(const struct script_fault_kind *kind, const struct sim_world *world)
{
    if (strcmp(kind->name, "compact") == 0) { /* An ordinary request, which no count of faults has. */
        uint32_t asked = 0;
        for (uint32_t role = 0; role < SIM_STATION_COUNT; role++) {
            asked |= sim_world_coverage(world)->asked[SIM_ASK_COMPACT][role];
        }
        return asked != 0;
    }
    if (!kind->effect) {
        return sim_has_fault(world);
    }
    for (uint32_t number = 0; sim_coverage_name(number); number++) {
        if (strcmp(sim_coverage_name(number), kind->effect) == 0) {
            return sim_has_fault_of(world, number);
        }
    }
    return sim_has_fault_named(world, kind->effect);
}

static void set_text(lua_State *lua, const char *field, const char *text)
{
    (void)lua_pushstring(lua, text);
    lua_setfield(lua, -2, field);
}

int script_call_fault_kinds(lua_State *lua)
{
    lua_newtable(lua);
    for (const struct script_fault_kind *kind = kinds; kind < kinds + KIND_COUNT; kind++) {
        lua_newtable(lua);
        set_text(lua, "name", kind->name);
        set_text(lua, "alias", kind->alias);
        set_text(lua, "exclusion", kind->exclusion);
        set_text(lua, "needs", kind->needs);
        lua_pushinteger(lua, kind->members_min);
        lua_setfield(lua, -2, "members");
        if (kind->alias) {
            lua_pushvalue(lua, -1);
            lua_setfield(lua, -3, kind->alias);
        }
        lua_setfield(lua, -2, kind->name);
    }
    return 1;
}
