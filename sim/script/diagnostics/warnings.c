/* Applies the lints to a file, and finds its undefined and unused globals. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/warnings.h"

#include "sim/base/memory.h"
#include "sim/script/api.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/file.h"
#include "sim/script/modules.h"
#include "sim/script/state.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/lint.h"
#include "sim/world/target/target.h"

#include <inttypes.h>
#include <stdlib.h>

enum { UNDEFINED_MAX = 20 };

static bool requires_known_module(const struct script_sources *sources, const struct script_node *use)
{
    if (script_node_callee(use->parent) != use) {
        return false;
    }

    const struct script_node *module = script_node_arguments(use->parent)->first;
    for (uint32_t slot = 1; slot < sources->count; slot++) {
        if (script_node_is(module, SCRIPT_NODE_STRING, sources->items[slot].module)) {
            return true;
        }
    }
    return script_node_is(module, SCRIPT_NODE_STRING, SCRIPT_GUARANTEES_MODULE) ||
           script_node_is(module, SCRIPT_NODE_STRING, SCRIPT_LOOP_MODULE);
}

/* True if the source can define globals that its text does not show. A file loaded at run time can define anything. */
static bool is_dynamic(const struct script_sources *sources, const struct script_tree *tree)
{
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (script_node_is_global(node, "_G") || script_node_is(node, SCRIPT_NODE_NAME, "_ENV") ||
            script_calls_global(node, "load") ||
            (script_node_is_global(node, "require") && !requires_known_module(sources, node))) {
            return true;
        }
    }
    return false;
}

struct global_uses {
    bool is_assigned;
    bool is_needed; /* It is read, or it is a function's definition. */
};

static struct global_uses uses_of(const struct script_sources *sources, struct base_bytes name)
{
    struct global_uses uses = {0};
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        const struct script_symbol *global = sources->items[slot].tree->globals;
        while (global && !base_bytes_equal(global->name, name)) {
            global = global->next_global;
        }

        for (const struct script_node *use = global ? global->uses : NULL; use; use = use->next_use) {
            bool is_assigned = script_node_is_assigned(use);
            uses.is_assigned |= is_assigned;
            uses.is_needed |= !is_assigned || use->parent->kind == SCRIPT_NODE_DEFINE;
        }
    }
    return uses;
}

/* Returns true if it is undefined. A misspelt assignment, or an option that has slipped out of its table, creates a
 * global that is never read. */
static bool doubt_global(lua_State *lua, struct script_lint *lint, const struct script_symbol *global)
{
    lua_settop(lua, 0);
    const char *name = lua_pushlstring(lua, (const char *)global->name.data, global->name.size);
    if (strcmp(name, "...") == 0 || lua_getglobal(lua, name) != LUA_TNIL) {
        return false;
    }

    const struct global_uses uses = uses_of(lint->sources, global->name);
    if (!uses.is_assigned) {
        char hint[128];
        script_api_hint_global(name, hint, sizeof hint);
        script_lint_report(lint, lint->source->path, global->uses->line, "\"%s\" is not defined%s", name,
                           hint);
    } else if (!uses.is_needed && name[0] != '_' && lint->source == lint->sources->items) {
        script_lint_report(lint, lint->source->path, global->uses->line,
                           "the global \"%s\" is assigned, but never read", name);
    }
    return !uses.is_assigned;
}

static void doubt_names(const struct script_file *file, struct script_lint *lint)
{
    for (uint32_t slot = 0; slot < file->sources->count; slot++) {
        const struct script_tree *tree = file->sources->items[slot].tree;
        if (!tree || is_dynamic(file->sources, tree)) {
            return;
        }
    }

    struct script_state *state = script_state_new(file->sources, NULL, 0, 0);
    lua_pushnumber(state->lua, 1);
    lua_setglobal(state->lua, "E"); /* Defined during a run. */
    size_t undefined_count = 0;
    for (uint32_t slot = 0; slot < file->sources->count; slot++) {
        lint->source = &file->sources->items[slot];
        for (const struct script_symbol *global = lint->source->tree->globals;
             global && undefined_count < UNDEFINED_MAX; global = global->next_global) {
            undefined_count += doubt_global(state->lua, lint, global);
        }
    }
    script_state_free(state);
}

static void doubt_source(struct script_lint *lint)
{
    const struct script_node *root = lint->source->tree ? lint->source->tree->root : NULL;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        script_lint_units(lint, node);
        script_lint_vacuous(lint, node);
        script_lint_discarded(lint, node);
    }
}

static int compare_names(const void *one, const void *other)
{
    const struct script_scenario *left = *(const struct script_scenario *const *)one;
    const struct script_scenario *right = *(const struct script_scenario *const *)other;
    int order = strcmp(left->name, right->name);
    if (order != 0) {
        return order;
    }
    return (left > right) - (left < right);
}

static void doubt_scenarios(const struct script_file *file, struct script_lint *lint)
{
    const struct script_scenario **sorted =
        sim_allocate((file->count + 1) * sizeof(struct script_scenario *));
    for (uint32_t i = 0; i < file->count; i++) {
        sorted[i] = &file->scenarios[i];
    }
    qsort((void *)sorted, file->count, sizeof(struct script_scenario *), compare_names);

    for (uint32_t i = 1; i < file->count; i++) {
        if (strcmp(sorted[i]->name, sorted[i - 1]->name) == 0) {
            script_lint_report(lint, sorted[i]->file, sorted[i]->line,
                               "duplicate scenario name \"%s\" (also on line %" PRIu32
                               "): --scenario cannot distinguish them",
                               sorted[i]->name, sorted[i - 1]->line);
        }
    }
    free((void *)sorted);
}

/* The prompt has accepted each statement of a saved file, and could not know what later ones would use. */
static bool is_checked(const struct script_file *file, const struct script_scenario *scenario)
{
    return scenario->first_seed == 0 && (scenario->is_strict || script_file_target(file)->choices.is_strict);
}

/* Marks the lines of the statement that declares the scenario. */
static void mark_lines(const struct script_tree *tree, const struct script_scenario *scenario, bool *lines,
                       bool value)
{
    uint32_t last_line = scenario->line;
    for (const struct script_node *node = tree->root; node;
         node = script_node_after_on_line(node, tree->root, scenario->line)) {
        if (script_node_is_call(node) && node->line == scenario->line && node->last_line > last_line) {
            last_line = node->last_line;
        }
    }
    for (uint32_t line = scenario->line; line <= last_line && line <= tree->root->last_line; line++) {
        lines[line] = value;
    }
}

/* Returns NULL if all scenarios are checked. One statement may declare both kinds, and is then checked. */
static bool *unchecked_lines_new(const struct script_file *file)
{
    const struct script_tree *tree = file->sources->items[0].tree;
    bool *lines = NULL;
    for (uint32_t i = 0; tree && i < file->count; i++) {
        if (!is_checked(file, &file->scenarios[i])) {
            lines = lines ? lines : sim_allocate((size_t)tree->root->last_line + 1);
            mark_lines(tree, &file->scenarios[i], lines, true);
        }
    }
    for (uint32_t i = 0; lines && i < file->count; i++) {
        if (is_checked(file, &file->scenarios[i])) {
            mark_lines(tree, &file->scenarios[i], lines, false);
        }
    }
    return lines;
}

static void doubt_all(const struct script_file *file, struct script_lint *lint)
{
    bool has_checked = false;
    for (uint32_t i = 0; i < file->count; i++) {
        has_checked |= is_checked(file, &file->scenarios[i]);
    }
    if (!has_checked) {
        return;
    }

    void *before = script_locale_enter();
    bool *unchecked_lines = unchecked_lines_new(file);
    lint->sources = file->sources;
    lint->unchecked_lines = unchecked_lines;
    doubt_names(file, lint);
    for (uint32_t i = 0; i < file->sources->count; i++) {
        lint->source = &file->sources->items[i];
        doubt_source(lint);
    }
    doubt_scenarios(file, lint);
    free(unchecked_lines);
    script_locale_leave(before);
}

void script_doubt(const struct script_file *file, FILE *out)
{
    doubt_all(file, &(struct script_lint){.out = out});
}

bool script_lint_strict(const struct script_file *file, char error[SCRIPT_TEXT_MAX])
{
    struct script_lint lint = {.out = NULL};
    doubt_all(file, &lint);
    memcpy(error, lint.error, sizeof lint.error);
    return lint.error[0] == '\0';
}
