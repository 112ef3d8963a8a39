/* A value is followed through variables and through the functions that return it. Of several uses, the last one in
 * enum script_result_use counts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/results.h"

#include "sim/script/strict/calls.h"

enum { DEPTH_MAX = 6 };

struct search {
    const struct script_node *root;
    bool follows_variables; /* Otherwise an assignment counts as a use. */
};

static enum script_result_use use_of(const struct script_node *value, const struct search *search, int depth);

static enum script_result_use wider(enum script_result_use one, enum script_result_use other)
{
    return one > other ? one : other;
}

static bool calls(const struct script_node *node, struct base_bytes name)
{
    return script_node_is_call(node) && script_node_callee(node) &&
           base_bytes_equal(script_node_callee(node)->token, name);
}

static enum script_result_use use_of_variables(const struct script_node *targets, const struct search *search,
                                               int depth)
{
    enum script_result_use use = SCRIPT_RESULT_IGNORED;
    for (const struct script_node *target = targets->first; target; target = target->next) {
        if (target->kind != SCRIPT_NODE_NAME) {
            return SCRIPT_RESULT_READ;
        }

        for (const struct script_node *name = target->symbol->uses; name; name = name->next_use) {
            bool is_declaration = name == target->symbol->uses && !target->symbol->is_global;
            if (!is_declaration && !script_node_is_assigned(name)) {
                use = wider(use, use_of(name, search, depth));
            }
        }
    }
    return use;
}

static enum script_result_use use_by_callers(const struct script_node *function, const struct search *search,
                                             int depth)
{
    const struct script_node *name = function ? script_node_receiver(function) : NULL;
    bool has_caller = false;
    enum script_result_use use = SCRIPT_RESULT_IGNORED;
    for (const struct script_node *node = search->root; name && node;
         node = script_node_after(node, search->root)) {
        if (calls(node, name->token)) {
            has_caller = true;
            use = wider(use, use_of(node, search, depth));
        }
    }

    if (!has_caller && !script_node_is(name, SCRIPT_NODE_KEY, "run")) {
        return SCRIPT_RESULT_READ; /* A callback, or a module's function. */
    }
    return use;
}

static enum script_result_use use_of(const struct script_node *value, const struct search *search, int depth)
{
    const struct script_node *list = value->parent;
    if (list->kind == SCRIPT_NODE_BLOCK) {
        return SCRIPT_RESULT_IGNORED;
    }
    if (list->kind != SCRIPT_NODE_LIST || depth == DEPTH_MAX) {
        return SCRIPT_RESULT_READ;
    }

    const struct script_node *user = list->parent;
    if (user->kind == SCRIPT_NODE_LOCAL || user->kind == SCRIPT_NODE_ASSIGN) {
        return search->follows_variables ? use_of_variables(user->first, search, depth + 1)
                                         : SCRIPT_RESULT_READ;
    }
    if (user->kind == SCRIPT_NODE_RETURN) {
        return use_by_callers(script_node_function(user), search, depth + 1);
    }
    if (script_calls_global(user, "expect") || script_calls_global(user, "assert")) {
        return value == list->first ? SCRIPT_RESULT_ASSERTED : SCRIPT_RESULT_IGNORED;
    }
    return SCRIPT_RESULT_READ;
}

static enum script_result_use find_use(lua_State *lua, const char *method, bool follows_variables)
{
    struct script_place place;
    if (!script_where(lua, &place, NULL)) {
        /* A task ends with a tail call, so the value becomes the task's result. */
        return follows_variables ? SCRIPT_RESULT_IGNORED : SCRIPT_RESULT_READ;
    }
    if (!place.source->tree) {
        return SCRIPT_RESULT_READ;
    }

    /* After a tail call, the line is that of a caller, which names another function. */
    const struct script_node *root = place.source->tree->root;
    const struct search search = {root, follows_variables};
    enum script_result_use of_method = SCRIPT_RESULT_IGNORED;
    enum script_result_use of_others = SCRIPT_RESULT_IGNORED;
    bool names_method = false;
    for (const struct script_node *node = root; node;
         node = script_node_after_on_line(node, root, place.line)) {
        if (!script_node_is_call(node) || place.line < node->line ||
            place.line > script_node_arguments(node)->line) {
            continue;
        }

        if (calls(node, base_bytes_of(method))) {
            names_method = true;
            of_method = wider(of_method, use_of(node, &search, 0));
        } else {
            of_others = wider(of_others, use_of(node, &search, 0));
        }
    }
    return names_method ? of_method : of_others;
}

enum script_result_use script_result_use_of(lua_State *lua, const char *method)
{
    return find_use(lua, method, true);
}

bool script_result_is_discarded(lua_State *lua, const char *method)
{
    return find_use(lua, method, false) == SCRIPT_RESULT_IGNORED;
}

static bool contains_comparison(const struct script_node *statement)
{
    for (const struct script_node *node = statement; node; node = script_node_after(node, statement)) {
        if (script_node_is_comparison(node)) {
            return true;
        }
    }
    return false;
}

bool script_returns_comparison(const struct script_source *source, uint32_t function_line)
{
    if (!source || !source->tree) {
        return false;
    }

    const struct script_node *root = source->tree->root;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        if (node->kind != SCRIPT_NODE_RETURN) {
            continue;
        }

        const struct script_node *function = script_node_function(node);
        if (function && function->line == function_line && contains_comparison(node)) {
            return true;
        }
    }
    return false;
}
