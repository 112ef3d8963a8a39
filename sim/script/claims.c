/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/claims.h"

#include "sim/check/finding/finding.h"
#include "sim/script/api.h"
#include "sim/script/needs.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/value.h"
#include "sim/world/target/hooks.h"

#include <stdio.h>

#define CALL "claim(id, fn, capability)"

/* One call of claim(id, fn). */
struct script_claim_block {
    struct script_claim_block *next;
    const char *id;
    enum script_claim_result result; /* SCRIPT_CLAIM_UNREACHED until it has ended. */
    char detail[200];
};

static bool is_made(const struct sim_hooks *hooks, const char *id)
{
    for (uint32_t i = 0; hooks && i < hooks->claim_count; i++) {
        if (strcmp(hooks->claims[i], id) == 0) {
            return true;
        }
    }
    return hooks == NULL;
}

static int end_block(lua_State *lua, int status, lua_KContext context)
{
    struct script_claim_block *block = (struct script_claim_block *)context;
    struct script_state *state = script_state_of(lua);
    struct script_run *run = state->run;
    bool is_claimed = is_made(script_target(lua)->hooks, block->id);
    if (status == LUA_OK || status == LUA_YIELD) {
        /* A failed request has its error after false, and a block may ignore one, as any statement may. */
        bool is_false_condition = lua_isboolean(lua, -2) && !lua_toboolean(lua, -2) && lua_isnil(lua, -1);
        if (is_false_condition) {
            script_mistake(
                lua, "the claim's function returned false, but its result is ignored; pass the condition "
                     "to expect");
        }

        block->result = is_claimed ? SCRIPT_CLAIM_HELD : SCRIPT_CLAIM_MATCHES;
        lua_pushboolean(lua, true);
        return 1;
    }
    bool is_own = state->is_doomed && !run->is_failure_final && !run->has_failed;
    if (!is_own || (state->doom != SCRIPT_VIOLATED && state->doom != SCRIPT_INAPPLICABLE)) {
        return lua_error(lua);
    }
    if (state->doom == SCRIPT_VIOLATED && is_claimed) {
        block->result = SCRIPT_CLAIM_VIOLATED;
        return lua_error(lua);
    }
    block->result = state->doom == SCRIPT_VIOLATED ? SCRIPT_CLAIM_DIFFERS : SCRIPT_CLAIM_MISSING;
    if (run->failed_expectation && run->failed_expectation->message) {
        (void)snprintf(block->detail, sizeof block->detail, "not observed: %.180s",
                       run->failed_expectation->message);
    } else {
        (void)snprintf(block->detail, sizeof block->detail, "%.199s",
                       state->doom_text + state->doom_place_size);
    }
    check_finding_free(run->failed_expectation);
    run->failed_expectation = NULL;
    state->is_doomed = false;
    sim_world_note(run->world, lua_pushfstring(lua, "claim %s: %s", block->id, block->detail));
    lua_pushboolean(lua, false);
    return 1;
}

/* Its upvalue is a capability that the target lacks. */
static int lack_capability(lua_State *lua)
{
    script_need(lua, (enum sim_capability)lua_tointeger(lua, lua_upvalueindex(1)));
    return 0;
}

/* Its upvalue is a number of members that the cluster falls short of. */
static int lack_members(lua_State *lua)
{
    script_doom(lua, SCRIPT_INAPPLICABLE, "needs at least %lld members",
                lua_tointeger(lua, lua_upvalueindex(1)));
}

static enum sim_capability check_capability(lua_State *lua, int index)
{
    const char *name = script_check_text(lua, index, CALL);
    for (int i = 0; script_offers[i]; i++) {
        if (strcmp(script_offers[i], name) == 0) {
            return (enum sim_capability)i;
        }
    }
    script_argument_error(lua, index, CALL, "a capability that offers() knows");
}

int script_call_claim(lua_State *lua)
{
    const struct sim_target *target = script_target(lua);
    const char *id = script_check_text(lua, 1, CALL);
    if (lua_gettop(lua) == 1) {
        lua_pushboolean(lua, is_made(target->hooks, id));
        return 1;
    }
    struct script_run *run = script_run_check(lua, CALL);
    const char *const *own = run->scenario->claims;
    while (*own && strcmp(*own, id) != 0) {
        own++;
    }
    if (!*own) {
        script_argument_error(lua, 1, CALL, "one of the scenario's claims");
    }
    script_check_function(lua, 2, CALL);
    bool needs_members = lua_isinteger(lua, 3);
    if (needs_members && sim_member_count(run->world) < lua_tointeger(lua, 3)) {
        lua_pushvalue(lua, 3);
        lua_pushcclosure(lua, lack_members, 1);
    } else if (!needs_members && !lua_isnoneornil(lua, 3) &&
               !sim_target_can(target, check_capability(lua, 3))) {
        lua_pushinteger(lua, check_capability(lua, 3));
        lua_pushcclosure(lua, lack_capability, 1);
    } else {
        lua_pushvalue(lua, 2);
    }
    struct script_claim_block *block = base_arena_alloc(run->arena, sizeof *block);
    *block =
        (struct script_claim_block){.next = run->claim_blocks, .id = *own, .result = SCRIPT_CLAIM_UNREACHED};
    run->claim_blocks = block;
    lua_KContext context = (lua_KContext)block;
    if (!target->hooks) {
        lua_callk(lua, 0, 2, context, end_block);
        return end_block(lua, LUA_OK, context);
    }
    return end_block(lua, lua_pcallk(lua, 0, 2, 0, context, end_block), context);
}

static void count(const struct script_run *run, const char *id, enum script_claim_result result,
                  const char *detail)
{
    check_evidence_add(sim_world_check(run->world),
                       (struct check_evidence){.kind = script_claim_evidence(result),
                                               .subject = id,
                                               .detail = detail,
                                               .count = 1});
}

/* A violation that no block has raised counts against each claim that the driver makes, as it does on etcd. For
 * another claim it is a difference only if it has interrupted that claim's block. */
static void conclude_claim(const struct script_run *run, const char *id, const struct check_violation *other)
{
    bool is_claimed = is_made(script_target(run->state->lua)->hooks, id);
    bool is_reached = false;
    bool is_missing = false;
    for (const struct script_claim_block *block = run->claim_blocks; block; block = block->next) {
        if (strcmp(block->id, id) != 0) {
            continue;
        }
        is_reached = true;
        is_missing |= block->result == SCRIPT_CLAIM_MISSING;
        if (other && !is_claimed && block->result == SCRIPT_CLAIM_UNREACHED) {
            char detail[80];
            (void)snprintf(detail, sizeof detail, "the %s checker ended the test",
                           check_info(other->judge)->name);
            count(run, id, SCRIPT_CLAIM_DIFFERS, detail);
        } else {
            count(run, id, block->result, block->detail);
        }
    }
    if (other && is_claimed && !is_missing) {
        count(run, id, SCRIPT_CLAIM_VIOLATED, "");
    } else if (!is_reached) {
        count(run, id, SCRIPT_CLAIM_UNREACHED, "");
    }
}

void script_claims_conclude(const struct script_run *run, const struct script_outcome *outcome)
{
    if (!script_target(run->state->lua)->hooks || outcome->verdict == SCRIPT_INAPPLICABLE) {
        return;
    }
    const struct check_violation *other = outcome->verdict == SCRIPT_VIOLATED ? &outcome->violation : NULL;
    for (const struct script_claim_block *block = run->claim_blocks; block; block = block->next) {
        if (block->result == SCRIPT_CLAIM_VIOLATED) {
            other = NULL;
        }
    }
    for (const char *const *id = run->scenario->claims; *id; id++) {
        conclude_claim(run, *id, other);
    }
}
