/* Applies the lints to a file, and finds its undefined and unused globals. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/warnings.h"

#include "sim/script/api.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/file.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/lint.h"
#include "sim/script/strict/mistakes.h"
#include "sim/world/target/target.h"

#include <inttypes.h>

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
    return false;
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

static void doubt_source(const struct script_file *file, struct script_lint *lint)
{
    const struct script_node *root = lint->source->tree ? lint->source->tree->root : NULL;
    bool do_deadlines_bind = file->count > 0 && script_deadlines_bind(&file->scenarios[0]);
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        script_lint_units(lint, node);
        script_lint_vacuous(lint, node);
        if (do_deadlines_bind) {
            script_lint_discarded(lint, node);
        }
    }
}

static void doubt_scenarios(const struct script_file *file, struct script_lint *lint)
{
    for (uint32_t i = 1; i < file->count; i++) {
        for (uint32_t before = 0; before < i; before++) {
            if (strcmp(file->scenarios[i].name, file->scenarios[before].name) == 0) {
                script_lint_report(lint, file->scenarios[i].file, file->scenarios[i].line,
                                   "duplicate scenario name \"%s\" (also on line %" PRIu32
                                   "): --scenario cannot distinguish them",
                                   file->scenarios[i].name, file->scenarios[before].line);
                break;
            }
        }
    }
}

static void doubt_all(const struct script_file *file, struct script_lint *lint)
{
    void *before = script_locale_enter();
    lint->sources = file->sources;
    doubt_names(file, lint);
    for (uint32_t i = 0; i < file->sources->count; i++) {
        lint->source = &file->sources->items[i];
        doubt_source(file, lint);
    }
    doubt_scenarios(file, lint);
    script_locale_leave(before);
}

void script_doubt(const struct script_file *file, FILE *out)
{
    doubt_all(file, &(struct script_lint){.out = out});
}

bool script_lint_strict(const struct script_file *file, char error[SCRIPT_TEXT_MAX])
{
    bool is_strict = false;
    for (uint32_t i = 0; i < file->count; i++) {
        /* The prompt has accepted each statement of a saved file, and could not know what later ones would use. */
        bool is_saved = file->scenarios[i].first_seed != 0;
        is_strict |= !is_saved && (file->scenarios[i].is_strict || script_file_target(file)->choices.is_strict);
    }

    struct script_lint lint = {.out = NULL};
    if (is_strict) {
        doubt_all(file, &lint);
    }
    memcpy(error, lint.error, sizeof lint.error);
    return lint.error[0] == '\0';
}
