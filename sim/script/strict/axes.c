/* A grid point is a plain table, which scripts may pass to any call, so a run cannot observe who reads its fields.
 * The source tells instead. This file follows the point from each function that receives it, through local variables
 * and the script's own functions. `p.name` reads one axis, and any use that cannot be followed reads them all. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/axes.h"

#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/handlers.h"
#include "sim/script/syntax/tree.h"
#include "sim/world/ending/evidence/intent.h"

#include <string.h>

enum { VARIABLES_MAX = 64 };
#define ALL_AXES UINT32_MAX

/* The registry key of the scenario's table. */
static const char declaration_key;

struct search {
    const struct script_run *run;
    uint32_t read_axes;                                   /* A bit for each axis. */
    const struct script_symbol *variables[VARIABLES_MAX]; /* Those that hold the point. */
    uint32_t variable_count;
};

void script_axes_watch(lua_State *lua, int index)
{
    lua_pushvalue(lua, index);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &declaration_key);
}

static void add_variable(struct search *search, const struct script_node *name)
{
    bool is_local = script_node_has_kind(name, SCRIPT_NODE_NAME) && name->symbol && !name->symbol->is_global;
    if (!is_local || search->variable_count == VARIABLES_MAX) {
        search->read_axes = ALL_AXES;
        return;
    }

    for (uint32_t slot = 0; slot < search->variable_count; slot++) {
        if (search->variables[slot] == name->symbol) {
            return;
        }
    }
    search->variables[search->variable_count++] = name->symbol;
}

/* The function gets the point as its argument number `slot`, from 0. */
static void add_parameter(struct search *search, const struct script_node *function, uint32_t slot)
{
    const struct script_node *parameter = function->first->first;
    for (uint32_t at = 0; parameter && at <= slot; at++, parameter = parameter->next) {
        if (script_node_is(parameter, SCRIPT_NODE_NAME, "...")) {
            search->read_axes = ALL_AXES;
        } else if (at == slot) {
            add_variable(search, parameter);
        }
    }
}

static void follow_argument(struct search *search, const struct script_node *argument)
{
    uint32_t position = 0;
    while (script_node_child(argument->parent, position) != argument) {
        position++;
    }

    const struct script_sources *sources = search->run->state->sources;
    bool is_followed = false;
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        const struct script_tree *tree = sources->items[slot].tree;
        for (const struct script_node *node = tree ? tree->root : NULL; node;
             node = script_node_after(node, tree->root)) {
            if (script_may_call(argument->parent->parent, node)) {
                add_parameter(search, node, position);
                is_followed = true;
            }
        }
    }

    if (!is_followed) {
        search->read_axes = ALL_AXES;
    }
}

static void follow_use(struct search *search, const struct script_node *use)
{
    const struct script_node *parent = use->parent;
    bool is_object =
        parent->first == use && (parent->kind == SCRIPT_NODE_INDEX || parent->kind == SCRIPT_NODE_METHOD);
    if (is_object && (use->next->kind == SCRIPT_NODE_KEY || use->next->kind == SCRIPT_NODE_STRING)) {
        const struct script_scenario *scenario = search->run->scenario;
        for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
            if (base_bytes_equal(use->next->token, base_bytes_of(scenario->axes[axis].name))) {
                search->read_axes |= UINT32_C(1) << axis;
            }
        }
    } else if (parent->kind == SCRIPT_NODE_LIST && parent->parent->kind == SCRIPT_NODE_CALL) {
        follow_argument(search, use);
    } else {
        add_variable(search, script_node_receiver(use));
    }
}

/* For the function on top of the stack. Lua tells only its lines, so each function on those lines counts. */
static void add_function(struct search *search, lua_State *lua, uint32_t slot)
{
    lua_Debug function;
    lua_pushvalue(lua, -1);
    (void)lua_getinfo(lua, ">S", &function);
    const struct script_source *source = script_source_named(search->run->state->sources, function.source);
    const struct script_node *root = source && source->tree ? source->tree->root : NULL;

    bool is_found = false;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        if (node->kind == SCRIPT_NODE_FUNCTION && node->first->line == (uint32_t)function.linedefined &&
            node->last_line == (uint32_t)function.lastlinedefined) {
            add_parameter(search, node, slot);
            is_found = true;
        }
    }

    if (!is_found) {
        search->read_axes = ALL_AXES;
    }
}

static uint32_t find_read_axes(const struct script_run *run)
{
    lua_State *lua = run->state->lua;
    int top = lua_gettop(lua);
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &declaration_key) != LUA_TTABLE || lua_getmetatable(lua, -1)) {
        lua_settop(lua, top);
        return ALL_AXES; /* The table may inherit its functions. */
    }

    /* `run` gets the cluster and the point, and an option's function gets only the point. */
    struct search search = {.run = run};
    for (lua_pushnil(lua); lua_next(lua, top + 1) != 0; lua_pop(lua, 1)) {
        if (lua_isfunction(lua, -1) && lua_type(lua, -2) == LUA_TSTRING) {
            add_function(&search, lua, strcmp(lua_tostring(lua, -2), "run") == 0);
        }
    }
    lua_settop(lua, top);

    for (uint32_t slot = 0; slot < search.variable_count; slot++) {
        const struct script_node *declaration = search.variables[slot]->uses;
        for (const struct script_node *use = declaration->next_use; use; use = use->next_use) {
            follow_use(&search, use);
        }
    }
    return search.read_axes;
}

void script_axes_count(const struct script_run *run)
{
    const struct script_scenario *scenario = run->scenario;
    if (scenario->axis_count == 0 || sim_intends(run->world, SIM_INTENT_IGNORED_OPTION)) {
        return;
    }

    uint32_t read_axes = find_read_axes(run);
    for (uint32_t axis = 0; axis < scenario->axis_count; axis++) {
        enum check_evidence_kind kind = CHECK_EVIDENCE_USED_AXIS;
        if (scenario->axes[axis].value_count == 1) { /* It compares nothing. */
            kind = CHECK_EVIDENCE_IDLE_AXIS;
        }

        if (!(read_axes >> axis & 1)) {
            script_input_count(run, kind, scenario->axes[axis].name, false);
        }
    }
}
