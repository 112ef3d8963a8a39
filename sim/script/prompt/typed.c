/* A statement becomes a function inside a chunk that declares the variables it names:
 *
 *     local operand__, spy__, cli return function()
 *     local value = cli:get("k") return function() prompt__(value) end
 *     end
 *
 * The function begins on line 1, which is otherwise empty, and the statement stands on its line of the source. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/prompt/typed.h"

#include "sim/base/affixes.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/script/diagnostics/instrument.h"
#include "sim/script/prompt/prompt.h"
#include "sim/script/prompt/scope.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char chunk_name[] = "@" SCRIPT_TYPED_PATH;
static const char expression_lead[] = "_ = "; /* The lead makes an expression a statement, for the parser. */

static void append(struct base_buffer *buffer, const char *text)
{
    if (text[0] != '\0') {
        memcpy(base_buffer_extend(buffer, strlen(text)), text, strlen(text));
    }
}

struct script_source *script_typed_source(struct script_sources *sources)
{
    struct script_source *source = NULL;
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        if (sources->items[slot].is_typed) {
            source = &sources->items[slot];
        }
    }
    if (!source && sources->count == SCRIPT_SOURCES_MAX) {
        return NULL;
    }

    if (!source) {
        source = script_source_add_text(sources, SCRIPT_TYPED_PATH, base_bytes_of("\n"));
        source->is_typed = true;
        source->module = sim_allocate(1); /* Only the first source has none. No file can be required as "". */
    }
    source->text.size = 1;
    return source;
}

/* --- syntax --- */

/* Leaves nothing on the stack if the text compiles, and otherwise the error. */
static bool compiles(lua_State *lua, const char *lead, const char *text, const char *tail)
{
    const char *whole = lua_pushfstring(lua, "%s%s%s", lead, text, tail);
    bool is_good = luaL_loadbufferx(lua, whole, strlen(whole), chunk_name, "t") == LUA_OK;
    lua_remove(lua, -2);
    lua_pop(lua, is_good ? 1 : 0);
    return is_good;
}

static bool is_expression(lua_State *lua, const char *text)
{
    int top = lua_gettop(lua);
    bool is_one = compiles(lua, expression_lead, text, "") && compiles(lua, "return ", text, "");
    lua_settop(lua, top);
    return is_one;
}

bool script_prompt_is_incomplete(const char *text)
{
    lua_State *lua = luaL_newstate();
    bool lacks_end = false;
    if (lua && !is_expression(lua, text) && !compiles(lua, "", text, "")) {
        lacks_end =
            sim_ends_with(lua_tostring(lua, -1), "<eof>") ||
            (!compiles(lua, "return ", text, "") && sim_ends_with(lua_tostring(lua, -1), "near <eof>"));
    }
    if (lua) {
        lua_close(lua);
    }
    return lacks_end;
}

bool script_prompt_compiles(const char *text, const char *path, char error[SCRIPT_TEXT_MAX])
{
    lua_State *lua = luaL_newstate();
    if (!lua) {
        abort();
    }

    text += sim_encoding_mark_size(text, strlen(text));
    text += text[0] == '#' ? strcspn(text, "\n") : 0;
    bool is_good =
        luaL_loadbufferx(lua, text, strlen(text), lua_pushfstring(lua, "@%s", path), "t") == LUA_OK;
    if (!is_good) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%s", lua_tostring(lua, -1));
    }
    lua_close(lua);
    return is_good;
}

static bool declares_local(const struct script_tree *tree, struct base_bytes name)
{
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        bool is_local = node->kind == SCRIPT_NODE_NAME && node->symbol && !node->symbol->is_global;
        if (is_local && base_bytes_equal(node->token, name)) {
            return true;
        }
    }
    return false;
}

bool script_prompt_lacks_local(const char *text, size_t from, size_t to)
{
    size_t head = sim_encoding_mark_size(text, strlen(text));
    if (text[head] == '#') {
        head += strcspn(text + head, "\n");
    }
    struct script_tree *tree = script_tree_new(base_bytes_of(text), head);
    if (!tree) {
        return false;
    }

    bool lacks_local = false;
    for (const struct script_symbol *global = tree->globals; global; global = global->next_global) {
        for (const struct script_node *use = global->uses; use && !lacks_local; use = use->next_use) {
            lacks_local = use->start >= from && use->start < to && declares_local(tree, global->name);
        }
    }
    script_tree_free(tree);
    return lacks_local;
}

/* These change nothing, unless they wait. */
static bool is_query(const struct script_node *call)
{
    static const char *const methods[] = {"leader", "leaders", "followers", "members", "minority", "majority",
                                          "lost",   "cost",    "endpoints", "term_at", NULL};
    static const char *const globals[] = {"now", "offers", "tostring", "tonumber", "type", NULL};
    const struct script_node *name = script_node_callee(call);
    if (call->kind == SCRIPT_NODE_METHOD) {
        return script_node_is_among(name, SCRIPT_NODE_KEY, methods);
    }
    return script_node_is_among(name, SCRIPT_NODE_NAME, globals) && name->symbol->is_global;
}

/* Returns false if the statement would return from `run`. */
static bool describe(const struct script_tree *tree, struct script_typed *out)
{
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (node->kind == SCRIPT_NODE_RETURN && !script_node_function(node)) {
            return false;
        }
        out->acting_call_count += script_node_is_call(node) && !is_query(node);
    }
    return true;
}

/* --- the chunk --- */

/* A tree borrows the text. The buffer doubles when it moves, so parsing all of it again is rare. */
static void follow_text(struct script_source *source, size_t old_size)
{
    if (!source->tree || source->tree->text.data != source->text.data || old_size < source->tree->text.size) {
        script_tree_free(source->tree);
        source->tree = script_tree_new((struct base_bytes){source->text.data, old_size}, 0);
    }
}

static uint32_t count_lines(struct base_bytes text)
{
    uint32_t count = 1;
    for (size_t at = 0; at < text.size; at++) {
        count += text.data[at] == '\n';
    }
    return count;
}

static bool is_named_earlier(const struct script_tree *tree, const struct script_node *name, size_t from)
{
    for (const struct script_node *node = tree->root; node != name;
         node = script_node_after(node, tree->root)) {
        if (node->kind == SCRIPT_NODE_NAME && node->start >= from &&
            base_bytes_equal(node->token, name->token)) {
            return true;
        }
    }
    return false;
}

static void append_head(lua_State *lua, const struct script_tree *tree, size_t from,
                        struct base_buffer *chunk)
{
    append(chunk, "local " SCRIPT_WATCHER ", " SCRIPT_SPY);
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (node->kind == SCRIPT_NODE_NAME && node->start >= from && script_scope_has(lua, node->token) &&
            !is_named_earlier(tree, node, from)) {
            append(chunk, ", ");
            memcpy(base_buffer_extend(chunk, node->token.size), node->token.data, node->token.size);
        }
    }
    append(chunk, " return function()");
}

struct capture {
    const struct script_tree *tree;
    size_t from;
};

static void place_capture(const void *own, script_spy_inserter insert, void *context)
{
    const struct capture *capture = own;
    size_t end = capture->tree->text.size;
    insert(context, end, false, "return");
    script_scope_insert_capture(capture->tree, capture->from, end, insert, context);
}

static void make_chunk(lua_State *lua, const struct script_tree *tree, size_t from,
                       const struct script_typed *typed, struct base_buffer *chunk)
{
    append_head(lua, tree, from, chunk);
    memset(base_buffer_extend(chunk, typed->line - 1), '\n', typed->line - 1);

    const struct capture capture = {tree, from};
    const struct script_insertions more = {place_capture, &capture};
    if (typed->is_expression) { /* A tail call would take the statement off the stack. */
        append(chunk, "local frame__ <close> = nil return ");
    }
    if (!script_instrument_with(tree, from, typed->is_expression ? NULL : &more, chunk)) {
        memcpy(base_buffer_extend(chunk, tree->text.size - from), tree->text.data + from,
               tree->text.size - from);
    }
    append(chunk, " end");
}

static _Noreturn void refuse(lua_State *lua, struct script_source *source, size_t size, const char *why)
{
    source->text.size = size;
    lua_pushstring(lua, why);
    (void)lua_error(lua);
    unreachable();
}

void script_typed_compile(lua_State *lua, struct script_source *source, const char *text,
                          struct script_typed *out)
{
    int top = lua_gettop(lua);
    *out = (struct script_typed){.line = count_lines(base_buffer_view(&source->text)),
                                 .is_expression = is_expression(lua, text),
                                 .is_statement = compiles(lua, "local function _() ", text, "\nend")};
    if (!out->is_expression && !compiles(lua, "", text, "")) {
        (void)lua_error(lua);
    }
    lua_settop(lua, top);

    size_t size = source->text.size;
    append(&source->text, text[0] == '(' ? ";" : "");
    append(&source->text, out->is_expression && !out->is_statement ? expression_lead : "");
    size_t from = source->text.size;
    append(&source->text, text);
    append(&source->text, "\n");
    follow_text(source, size);
    struct script_tree *tree = script_tree_new_tail(base_buffer_view(&source->text), size, out->line);
    if (!tree) {
        refuse(lua, source, size, "the statement is nested too deeply");
    }
    if (!describe(tree, out)) {
        script_tree_free(tree);
        refuse(lua, source, size, "return would end the script; type an expression to see its value");
    }

    struct base_buffer chunk;
    base_buffer_init(&chunk, &sim_memory);
    make_chunk(lua, tree, from, out, &chunk);
    script_tree_adopt_functions(tree, source->tree);
    source->tree = tree;

    int status = luaL_loadbufferx(lua, (const char *)chunk.data, chunk.size, chunk_name, "t");
    base_buffer_release(&chunk);
    if (status != LUA_OK) {
        (void)lua_error(lua);
    }

    lua_call(lua, 0, 1);
    script_source_bind(lua);
    script_scope_share(lua);
}
