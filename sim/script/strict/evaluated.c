/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/evaluated.h"

#include "sim/script/run/inputs.h"
#include "sim/script/strict/calls.h"

#include <stdio.h>

/* In the run's arena. */
struct script_evaluated {
    const struct script_source *source;
    uint32_t first_line, last_line;
    bool lines[]; /* By line. */
};

void script_evaluated_begin(lua_State *lua)
{
    struct script_run *run = script_state_of(lua)->run;
    lua_Debug function;
    lua_pushvalue(lua, -1);
    (void)lua_getinfo(lua, ">S", &function);
    const struct script_source *source = script_source_named(run->state->sources, function.source);
    if (!source) {
        return;
    }

    size_t size = sizeof *run->evaluated + (size_t)function.lastlinedefined + 1;
    run->evaluated = memset(base_arena_alloc(run->arena, size), 0, size);
    run->evaluated->source = source;
    run->evaluated->first_line = (uint32_t)function.linedefined;
    run->evaluated->last_line = (uint32_t)function.lastlinedefined;
}

void script_evaluated_note(lua_State *lua)
{
    struct script_evaluated *evaluated = script_state_of(lua)->run->evaluated;
    lua_Debug frame;
    /* The callers count too, since a scenario may wrap expect in a function of that name. */
    for (int level = 1; evaluated && lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        if (script_source_named(script_state_of(lua)->sources, frame.source) == evaluated->source &&
            (uint32_t)frame.currentline <= evaluated->last_line) {
            evaluated->lines[frame.currentline] = true;
        }
    }
}

/* Triggers and claims have their own accounts of whether they ran. */
static bool is_conditional(const struct script_node *node, uint32_t first_line)
{
    static const char *const with_callback[] = {"at", "when", "claim", NULL};
    for (node = node->parent; node && node->line >= first_line; node = node->parent) {
        const struct script_node *callee = script_node_callee(node);
        if (node->kind == SCRIPT_NODE_IF ||
            (callee && script_node_is_among(callee, callee->kind, with_callback))) {
            return true;
        }
    }
    return false;
}

void script_evaluated_count(const struct script_run *run)
{
    const struct script_evaluated *evaluated = run->evaluated;
    if (!evaluated || !evaluated->source->tree) {
        return;
    }

    const struct script_node *root = evaluated->source->tree->root;
    for (const struct script_node *node = root; node && node->line <= evaluated->last_line;
         node = script_node_after(node, root)) {
        struct script_assertion_call call;
        if (node->line >= evaluated->first_line && script_assertion_call_read(node, &call) &&
            !is_conditional(node, evaluated->first_line) &&
            !script_node_is(call.condition, SCRIPT_NODE_CONSTANT, "false")) {
            char name[256];
            (void)snprintf(name, sizeof name, "line %u of \"%.150s\"", (unsigned)node->line,
                           run->scenario->name);
            script_input_count(run, SCRIPT_INPUT_ASSERTION, name, evaluated->lines[node->line]);
        }
    }
}
