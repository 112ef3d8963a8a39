/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/conditions.h"

#include "sim/script/needs.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/mistakes.h"
#include "sim/script/strict/replies.h"
#include "sim/script/syntax/operands.h"

/* Returns NULL if the source does not show it. */
static const struct script_node *condition_of(lua_State *lua, const char *name)
{
    struct script_place place;
    if (!script_where(lua, &place, NULL)) {
        return NULL;
    }

    const struct script_node *call = script_tree_call_at(place.source->tree, place.line, name);
    const struct script_node *first = call ? script_node_arguments(call)->first : NULL;
    return script_node_has_kind(first, SCRIPT_NODE_FUNCTION) ? script_last_returned(first) : first;
}

/* Is the whole condition a method call? The scenario then cannot look at its result afterwards. */
static bool is_method_call(lua_State *lua, const char *call)
{
    return script_node_has_kind(condition_of(lua, call), SCRIPT_NODE_METHOD);
}

/* `expect(index[name])` fails for a missing entry, whatever the entries are. */
static bool is_lookup(lua_State *lua, const char *call)
{
    const struct script_node *result = condition_of(lua, call);
    while (script_node_has_kind(result, SCRIPT_NODE_BINARY)) { /* `index and index[name]` */
        result = result->first->next;
    }
    return script_node_has_kind(result, SCRIPT_NODE_INDEX) && !script_node_key(result, SCRIPT_NODE_INDEX);
}

/* An offset, a message, a TTL and the status of a test command are 0 after a success. */
static bool may_be_zero(lua_State *lua)
{
    static const char *const calls[] = {"cli:append", "cli:dequeue", "lease:ttl", "a:command"};
    const struct script_task *task = script_state_of(lua)->run->current;
    for (size_t i = 0; task && task->wait.what && i < sizeof calls / sizeof calls[0]; i++) {
        if (strncmp(task->wait.what, calls[i], strlen(calls[i])) == 0) {
            return true;
        }
    }
    return false;
}

static lua_Integer integer_field(lua_State *lua, int index, const char *name)
{
    (void)lua_getfield(lua, index, name);
    return lua_isboolean(lua, -1) ? lua_toboolean(lua, -1) : lua_tointeger(lua, -1);
}

/* Returns NULL unless the reply reports a failure. */
static const char *failure_in(lua_State *lua, int index, enum script_reply kind)
{
    if (kind == SCRIPT_REPLY_TXN && integer_field(lua, index, "succeeded") == 0) {
        return "the transaction's comparison failed, but its reply is true; test .succeeded, or ~= false for "
               "any reply";
    }
    if ((kind == SCRIPT_REPLY_EXEC && integer_field(lua, index, "status") != 0) ||
        (kind == SCRIPT_REPLY_HTTP && integer_field(lua, index, "status") >= 400)) {
        return "the status reports a failure, but the reply is true; compare .status";
    }
    if ((kind == SCRIPT_REPLY_RANGE && integer_field(lua, index, "count") == 0) ||
        (kind == SCRIPT_REPLY_LIST && lua_rawlen(lua, index) == 0)) {
        return "the list is empty, but true; compare its length, or test ~= false for any reply";
    }
    return NULL;
}

void script_doubt_condition(lua_State *lua, int index, const char *call)
{
    int top = lua_gettop(lua);
    index = lua_absindex(lua, index);
    if (lua_type(lua, index) == LUA_TNUMBER && lua_tonumber(lua, index) == 0) {
        /* A driver's store has no revisions, so there a successful write returns 0. */
        bool has_revisions = sim_target_can(script_target(lua), SIM_CAN_REVISIONS);
        if (has_revisions && !may_be_zero(lua) && !is_lookup(lua, call)) {
            script_mistake(lua, SCRIPT_ALWAYS_TRUE, "number");
        }
    } else if (lua_istable(lua, index)) {
        const char *failure = failure_in(lua, index, script_reply_kind(lua, index));
        if (failure && is_method_call(lua, call)) {
            script_mistake(lua, "%s", failure);
        }
    }
    lua_settop(lua, top);
}
