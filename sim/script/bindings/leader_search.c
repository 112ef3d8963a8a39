/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/bindings/leader_search.h"

#include "sim/script/run/inputs.h"
#include "sim/world/target/hooks.h"

#include <string.h>

static bool search(const struct script_run *run, enum sim_leader_search request)
{
    const struct sim_hooks *hooks = sim_world_options(run->world)->target->hooks;
    return hooks && hooks->search_leader && hooks->search_leader(run->world, request);
}

bool script_leader_is_doubtful(lua_State *lua)
{
    const struct script_run *run = script_state_of(lua)->run;
    bool is_in_task = run && run->current && run->current->thread == lua && lua_isyieldable(lua);
    return is_in_task && search(run, SIM_SEARCH_IS_DUE);
}

bool script_leader_is_needed(lua_State *lua, const char *name)
{
    static const char *const names[] = {"followers", "leader", "leaders", "majority",
                                        "minority",  "role",   "term"};
    if (!script_leader_is_doubtful(lua)) {
        return false;
    }
    for (size_t slot = 0; slot < sizeof names / sizeof names[0]; slot++) {
        if (strcmp(names[slot], name) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_ended(struct script_run *run, struct script_wait *wait)
{
    (void)wait;
    return !search(run, SIM_SEARCH_IS_RUNNING);
}

/* A fuzzer polls, and its tasks rely on nothing changing between a look at a role and a fault. */
int script_leader_search(lua_State *lua, lua_KFunction then)
{
    const struct script_run *run = script_state_of(lua)->run;
    if (!script_leader_is_doubtful(lua) || !search(run, SIM_SEARCH_NOW) || script_is_fuzzer(run)) {
        return then(lua, LUA_OK, 0);
    }

    enum { WAIT_MAX_NS = 1000000000 }; /* The member that was to search may end first. */
    struct script_wait *wait = script_wait_begin(lua, "c:leader");
    wait->is_true = has_ended;
    return script_wait(lua, wait, sim_world_now(run->world) + WAIT_MAX_NS, then);
}

bool script_leader_is_settled(struct script_run *run, const struct script_wait *wait)
{
    return wait->is_late || !search(run, SIM_SEARCH_NOW);
}

void script_leader_watch(const struct script_run *run)
{
    if (!script_is_fuzzer(run)) {
        (void)search(run, SIM_SEARCH_ALWAYS);
    }
}
