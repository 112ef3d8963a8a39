/* Runs a driver's hooks. A call is one attempt on one ready member, as an operator
 * would log in there. It ends when the driver's function does, or with that member. The scenario's side retries, and
 * successive attempts for the same change go round the members. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/observer.h"

#include "sim/base/memory.h"
#include "sim/world/faults/counts.h"

#include <assert.h>
#include <stdlib.h>

struct driver_hook_call {
    struct driver_hook_call *next;
    const struct driver_scope *scope;
    lua_Integer id;
    enum sim_hook hook;
    uint32_t member;
    uint32_t cluster;   /* The member's, when the call began. */
    bool was_uncertain; /* Likewise. */
    sim_call_done done;
    void *context;
};

static bool is_available(const struct driver_run *run, uint32_t number)
{
    const struct sim_machine *machine = run->world->machines[number];
    const struct server_node *node = machine->target_state;
    return machine->is_alive && !machine->is_paused && node->status.is_ready;
}

/* The target of a redirect, else the leader, else another member, else the one that is to be removed. 0 if none is up. */
static uint32_t choose_via(struct driver_run *run, enum sim_hook hook, uint32_t subject)
{
    struct driver_membership *member = &run->members[subject];
    uint64_t candidates = 0;
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        if (is_available(run, number) && run->members[number].cluster == member->cluster) {
            candidates |= driver_bit(number) & driver_cluster_of(run, subject)->voters;
        }
    }
    uint32_t leader = sim_leader(run->world);
    if (hook == SIM_HOOK_ADD_MEMBER && leader != subject) {
        candidates &= ~driver_bit(subject);
    }
    if ((candidates & ~member->tried) == 0) {
        member->tried = 0;
    }
    uint64_t untried = candidates & ~member->tried;
    uint64_t others = untried & ~driver_bit(subject);
    const uint64_t choices[] = {candidates & member->redirected,
                                leader != 0 ? others & driver_bit(leader) : 0, others, untried};
    for (size_t i = 0; i < sizeof choices / sizeof choices[0]; i++) {
        if (choices[i] != 0) {
            uint32_t via = (uint32_t)__builtin_ctzll(choices[i]) + 1;
            member->tried |= driver_bit(via);
            member->redirected = 0;
            return via;
        }
    }
    return 0;
}

static bool is_change(enum sim_hook hook)
{
    return hook == SIM_HOOK_ADD_MEMBER || hook == SIM_HOOK_REMOVE_MEMBER;
}

static bool is_removal(enum sim_hook hook)
{
    return hook == SIM_HOOK_REMOVE_MEMBER || hook == SIM_HOOK_LEAVE;
}

void driver_call_hook(struct sim_world *world, enum sim_hook hook, sim_machine_number member,
                      sim_call_done done, void *context)
{
    struct driver_run *run = driver_run_of(world);
    struct server_node *node = server_node_of(world->machines[member]);
    uint32_t via = member;
    if (is_change(hook)) {
        via = choose_via(run, hook, member);
    } else if (hook == SIM_HOOK_MOVE_LEADER) {
        via = sim_leader(world);
    }
    if (via == 0 || !is_available(run, via)) {
        done(context, &(struct wire_response){.status = BASE_UNAVAILABLE}, false);
        return;
    }
    struct driver_scope *scope = driver_scope_of(server_node_of(world->machines[via]));
    assert(scope);
    struct driver_hook_call *call = sim_allocate(sizeof *call);
    *call = (struct driver_hook_call){.next = run->calls,
                                      .scope = scope,
                                      .id = ++run->last_id,
                                      .hook = hook,
                                      .member = member,
                                      .cluster = run->members[member].cluster,
                                      .was_uncertain = node->removal.is_uncertain,
                                      .done = done,
                                      .context = context};
    run->calls = call;
    if (is_change(hook) || is_removal(hook)) {
        driver_raft_see_membership(run, member, hook == SIM_HOOK_ADD_MEMBER);
    }
    if (is_removal(hook)) {
        node->removal.is_uncertain = true;
        node->removal.open_count++;
    }
    driver_post(scope, "hook", call->id, (struct base_bytes){0});
}

static void apply_change(struct driver_run *run, const struct driver_hook_call *call, enum base_status status)
{
    struct server_node *node = server_node_of(run->world->machines[call->member]);
    bool removes = is_removal(call->hook);
    if (status == BASE_OK && is_change(call->hook)) {
        run->members[call->member].tried = 0;
        node->removal.is_uncertain = false;
        node->removal.id = removes ? call->member : RAFT_NONE;
        driver_set_voter(run, call->member, !removes);
        server_removals_confirm(run->world);
    } else if (status == BASE_NO_LEADER && removes && node->removal.open_count > 0) {
        node->removal.is_uncertain = call->was_uncertain;
        node->removal.open_count--;
    }
}

/* BASE_NO_LEADER is a refusal, and BASE_UNAVAILABLE an unknown outcome, as for a driver's operations. */
static void finish(struct driver_run *run, struct driver_hook_call **at, enum base_status status,
                   struct base_bytes data)
{
    struct driver_hook_call *call = *at;
    *at = call->next;
    bool concerns_membership = is_change(call->hook) || is_removal(call->hook);
    if (concerns_membership && call->cluster == run->members[call->member].cluster) {
        apply_change(run, call, status);
    }
    if (call->hook == SIM_HOOK_COMPACT && status == BASE_OK) {
        sim_count_compaction(run->world->machines[call->member]);
    }
    call->done(call->context, &(struct wire_response){.status = status, .data = data},
               status == BASE_UNAVAILABLE);
    free(call);
}

static struct driver_hook_call **find(struct driver_run *run, lua_Integer id)
{
    struct driver_hook_call **at = &run->calls;
    while ((*at)->id != id) {
        at = &(*at)->next;
    }
    return at;
}

int driver_describe_hook(lua_State *lua)
{
    static const char *const names[] = {SIM_HOOK_NAMES};
    const struct driver_hook_call *call = *find(driver_context(lua), luaL_checkinteger(lua, 1));
    (void)lua_pushstring(lua, names[call->hook]);
    lua_pushinteger(lua, call->member);
    return 2;
}

int driver_finish_hook(lua_State *lua)
{
    static const char *const outcomes[] = {"ok", "refused", "unknown", "no voter", NULL};
    static const enum base_status statuses[] = {BASE_OK, BASE_NO_LEADER, BASE_UNAVAILABLE,
                                                BASE_BAD_LEADER_TRANSFEREE};
    struct driver_run *run = driver_context(lua);
    struct driver_hook_call **at = find(run, luaL_checkinteger(lua, 1));
    if (lua_isinteger(lua, 4) && is_change((*at)->hook)) {
        run->members[(*at)->member].redirected = driver_bit((uint32_t)lua_tointeger(lua, 4));
    }
    finish(run, at, statuses[luaL_checkoption(lua, 2, NULL, outcomes)], driver_bytes(lua, 3));
    return 0;
}

void driver_end_hooks(const struct driver_scope *scope)
{
    struct driver_run *run = scope->run;
    for (struct driver_hook_call **at = &run->calls; *at;) {
        struct driver_hook_call *call = *at;
        if (call->scope != scope) {
            at = &call->next;
        } else if (run->state) {
            finish(run, at, BASE_UNAVAILABLE, (struct base_bytes){0});
        } else { /* The run is over, and its script is gone. */
            *at = call->next;
            free(call);
        }
    }
}

void driver_conclude_hooks(const struct driver_run *run)
{
    for (uint32_t number = 1; number <= run->world->member_count; number++) {
        if (run->world->target->removal(run->world->machines[number]) == SIM_MAYBE_REMOVED) {
            check_limit(run->world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROGRESS),
                        "a member did not have to serve, because its addition or removal did not complete");
        }
    }
}
