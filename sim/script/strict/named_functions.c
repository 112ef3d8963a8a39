/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/named_functions.h"

#include "sim/script/strict/calls.h"

#include <assert.h>

/* How many aliases a name may pass through. This also ends a cycle such as `a.f = a.f`. */
enum { ALIASES_MAX = 4 };

/* `functions` may be NULL. */
static bool has_named_function(const struct script_named_functions *functions,
                               const struct script_node *function)
{
    for (uint32_t slot = 0; functions && slot < functions->count; slot++) {
        if (functions->items[slot].node == function) {
            return true;
        }
    }
    return false;
}

static void add_named_function(struct script_named_functions *functions, const struct script_source *source,
                               const struct script_node *function)
{
    assert(function->kind == SCRIPT_NODE_FUNCTION);
    if (functions->count < SCRIPT_NAMED_FUNCTIONS_MAX && !has_named_function(functions, function)) {
        functions->items[functions->count++] = (struct script_named_function){source, function};
    }
}

bool script_is_function_at(const struct script_node *node, struct script_line_span span)
{
    return node->kind == SCRIPT_NODE_FUNCTION && node->first->line == span.first_line &&
           node->last_line == span.last_line;
}

void script_named_functions_add_span(struct script_named_functions *functions,
                                     const struct script_source *source, struct script_line_span span)
{
    const struct script_node *root = source->tree->root;
    for (const struct script_node *node = root; node;
         node = script_node_after_on_line(node, root, span.first_line)) {
        if (!script_is_function_at(node, span)) {
            continue;
        }

        /* A function in one line has the span of its callbacks, so the first item counts in any case. */
        if (functions->count == 0 || !has_named_function(functions->idle, node)) {
            add_named_function(functions, source, node);
        }
    }
}

static bool is_callback(const struct script_node *function)
{
    const struct script_node *call = function->parent->parent;
    return call && (script_calls_global(call, "at") || script_calls_global(call, "when"));
}

void script_named_functions_add_callback(struct script_named_functions *functions,
                                         const struct script_source *source, struct script_line_span span)
{
    struct script_named_functions all = {.sources = functions->sources};
    script_named_functions_add_span(&all, source, span);
    for (uint32_t slot = 0; slot < all.count; slot++) {
        if (is_callback(all.items[slot].node)) {
            add_named_function(functions, source, all.items[slot].node);
        }
    }
    if (functions->count == 0) {
        script_named_functions_add_span(functions, source, span);
    }
}

/* Returns NULL unless the node is `require "name"`. */
static const struct script_source *module_of(const struct script_sources *sources,
                                             const struct script_node *node)
{
    if (!script_calls_global(node, "require")) {
        return NULL;
    }

    const struct script_node *name = script_node_arguments(node)->first;
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        const struct script_source *source = &sources->items[slot];
        if (source->module && source->tree && script_node_is(name, SCRIPT_NODE_STRING, source->module)) {
            return source;
        }
    }
    return NULL;
}

/* The file that fills the table in this expression, or NULL if the text does not show a table. */
static const struct script_source *owner_of_table(const struct script_sources *sources,
                                                  const struct script_source *source,
                                                  const struct script_node *table)
{
    table = script_node_origin(table);
    for (int step = 0; step < ALIASES_MAX && table->kind == SCRIPT_NODE_INDEX; step++) {
        table = script_node_origin(table->first);
    }

    if (table->kind == SCRIPT_NODE_TABLE || script_node_is(table, SCRIPT_NODE_NAME, "self")) {
        return source;
    }
    return module_of(sources, table);
}

static void add_value(struct script_named_functions *functions, const struct script_source *source,
                      const struct script_node *value, int alias_count);

/* Adds each value that the file gives to this variable, or to a field with this key. */
static void add_assigned(struct script_named_functions *functions, const struct script_source *source,
                         const struct script_node *name, int alias_count)
{
    const struct script_node *root = source->tree->root;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        const struct script_node *receiver = script_node_receiver(node);
        if (!script_node_has_kind(receiver, name->kind) || !base_bytes_equal(receiver->token, name->token)) {
            continue;
        }

        bool is_key = name->kind == SCRIPT_NODE_KEY;
        if (is_key || receiver->symbol == name->symbol ||
            (receiver->symbol->is_global && name->symbol->is_global)) {
            add_value(functions, source, node, alias_count + 1);
        }
    }
}

static void add_variable(struct script_named_functions *functions, const struct script_source *source,
                         const struct script_node *name, int alias_count)
{
    if (!name->symbol->is_global) {
        add_assigned(functions, source, name, alias_count);
        return;
    }

    for (uint32_t slot = 0; slot < functions->sources->count; slot++) {
        if (functions->sources->items[slot].tree) {
            add_assigned(functions, &functions->sources->items[slot], name, alias_count);
        }
    }
}

static void add_returned(struct script_named_functions *functions, const struct script_source *module,
                         int alias_count)
{
    for (const struct script_node *node = module->tree->root->first; node; node = node->next) {
        if (node->kind == SCRIPT_NODE_RETURN && node->first->first) {
            add_value(functions, module, node->first->first, alias_count + 1);
        }
    }
}

static void add_value(struct script_named_functions *functions, const struct script_source *source,
                      const struct script_node *value, int alias_count)
{
    if (alias_count > ALIASES_MAX) {
        return;
    }

    value = script_node_origin(value);
    const struct script_source *module = module_of(functions->sources, value);
    const struct script_node *key = NULL;
    if (value->kind == SCRIPT_NODE_INDEX || value->kind == SCRIPT_NODE_METHOD) {
        key = script_node_key(value, value->kind);
    }

    if (value->kind == SCRIPT_NODE_FUNCTION) {
        add_named_function(functions, source, value);
    } else if (value->kind == SCRIPT_NODE_NAME && value->symbol) {
        add_variable(functions, source, value, alias_count);
    } else if (module) {
        add_returned(functions, module, alias_count);
    } else if (key) {
        const struct script_source *owner = owner_of_table(functions->sources, source, value->first);
        if (owner) {
            add_assigned(functions, owner, key, alias_count);
        }
    }
}

bool script_named_functions_skip(const struct script_named_functions *functions,
                                 const struct script_node *node, const struct script_node *function)
{
    for (; functions->idle && node != function; node = node->parent) {
        if (node->kind == SCRIPT_NODE_FUNCTION && has_named_function(functions->idle, node)) {
            return true;
        }
    }
    return false;
}

/* A call such as `spawn` runs its argument. */
static void add_argument(struct script_named_functions *functions, const struct script_source *source,
                         const struct script_node *argument)
{
    struct script_named_functions passed = {.sources = functions->sources};
    add_value(&passed, source, argument, 0);

    for (uint32_t slot = 0; slot < passed.count; slot++) {
        if (!has_named_function(functions->idle, passed.items[slot].node)) {
            add_named_function(functions, passed.items[slot].source, passed.items[slot].node);
        }
    }
}

void script_named_functions_follow(struct script_named_functions *functions, uint32_t slot)
{
    assert(slot < functions->count);
    const struct script_named_function function = functions->items[slot];
    for (const struct script_node *node = function.node->first; node;
         node = script_node_after(node, function.node)) {
        if (script_named_functions_skip(functions, node, function.node)) {
            continue;
        }

        const struct script_node *parent = node->parent;
        bool is_callee = parent->kind == SCRIPT_NODE_CALL && parent->first == node;
        bool is_argument = parent->kind == SCRIPT_NODE_LIST && script_node_is_call(parent->parent);
        if (is_callee || node->kind == SCRIPT_NODE_METHOD) {
            add_value(functions, function.source, node, 0);
        } else if (is_argument) {
            add_argument(functions, function.source, node);
        }
    }
}
