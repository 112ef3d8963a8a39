/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/statement.h"

#include "sim/base/environment.h"
#include "sim/base/text.h"
#include "sim/script/diagnostics/source.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static const char ellipsis[] = "…";

/* A part of the text, which begins and ends with a token. */
struct excerpt {
    uint32_t start, end;
    uint32_t line;
};

static bool covers(const struct script_node *node, uint32_t line)
{
    return node->start < node->end && node->line <= line && line <= node->last_line;
}

/* Lua dates `function f` by its keyword, and `local function f` by its parameters. */
static bool begins_on(const struct script_node *function, uint32_t line)
{
    if (!function) {
        return line == 0;
    }
    return function->line == line || function->first->line == line || function->parent->line == line;
}

static bool is_statement(const struct script_node *node)
{
    return script_node_has_kind(node->parent, SCRIPT_NODE_BLOCK);
}

static bool has_blocks(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_BLOCK || node->kind == SCRIPT_NODE_IF ||
           node->kind == SCRIPT_NODE_WHILE || node->kind == SCRIPT_NODE_REPEAT ||
           node->kind == SCRIPT_NODE_FOR_RANGE || node->kind == SCRIPT_NODE_FOR_IN;
}

/* Returns the function's statement with the fewest lines that covers the line; of several, the first and outermost. */
static const struct script_node *find_statement(const struct script_tree *tree, uint32_t function_line,
                                                uint32_t line)
{
    const struct script_node *best = NULL;
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (!is_statement(node) || !covers(node, line) ||
            !begins_on(script_node_function(node), function_line)) {
            continue;
        }

        bool is_outside_best = !best || script_node_function(node) != script_node_function(best);
        bool is_declaration = best && is_outside_best && !script_node_function(best);
        if (!best || is_declaration || node->last_line - node->line < best->last_line - best->line) {
            best = node;
        }
    }
    return best;
}

static struct excerpt excerpt_of_line(const struct script_tree *tree, const struct script_node *within,
                                      uint32_t line)
{
    struct excerpt excerpt = {.start = within->start, .end = within->start, .line = line};
    struct script_scanner scanner = {.text = tree->text, .at = within->start, .line = within->line};
    bool has_token = false;
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.start < within->end && token.line <= line;
         token = script_scan(&scanner)) {
        if (token.line == line && !has_token) {
            excerpt.start = (uint32_t)token.start;
            has_token = true;
        }
        if (has_token) {
            excerpt.end = (uint32_t)token.end;
        }
    }
    return excerpt;
}

static struct excerpt excerpt_of(const struct script_tree *tree, const struct script_node *statement,
                                 uint32_t line)
{
    if (has_blocks(statement) && statement->line != statement->last_line) {
        return excerpt_of_line(tree, statement, line);
    }

    const struct script_node *last = statement;
    while (last->next && last->next->last_line == statement->last_line) {
        last = last->next;
    }
    return (struct excerpt){.start = statement->start, .end = last->end, .line = statement->line};
}

static bool is_inside(const struct script_node *node, struct excerpt excerpt)
{
    return excerpt.start <= node->start && node->end <= excerpt.end;
}

/* The first body of a function that spans lines and begins at or after `from`, or NULL. */
static const struct script_node *next_body(const struct script_tree *tree, struct excerpt excerpt,
                                           size_t from)
{
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (node->kind == SCRIPT_NODE_FUNCTION && node->line != node->last_line && is_inside(node, excerpt)) {
            const struct script_node *body = script_node_child(node, 1);
            if (body->start >= from && body->start < body->end) {
                return body;
            }
        }
    }
    return NULL;
}

static void add_token(struct sim_text *text, const struct script_tree *tree, const struct script_token *token)
{
    for (size_t at = token->start; at < token->end && text->length + 1 < text->capacity; at++) {
        char byte = (char)tree->text.data[at];
        bool is_control = (unsigned char)byte < ' ';
        sim_text_add(text, "%c", is_control ? ' ' : byte);
    }
}

/* A secret must be whole to be found, so the text is cut after masking. */
static void cut(char *whole, char out[SCRIPT_STATEMENT_BYTES])
{
    size_t length = strlen(whole);
    const char *ending = "";
    if (length >= SCRIPT_STATEMENT_BYTES) {
        length = SCRIPT_STATEMENT_BYTES - sizeof ellipsis;
        while (length > 0 && ((unsigned char)whole[length] & 0xc0) == 0x80) {
            length--;
        }
        ending = ellipsis;
    }
    memcpy(out, whole, length);
    memcpy(out + length, ending, strlen(ending) + 1);
}

static void print_excerpt(const struct script_tree *tree, struct excerpt excerpt,
                          char out[SCRIPT_STATEMENT_BYTES])
{
    char whole[8 * SCRIPT_STATEMENT_BYTES];
    struct sim_text text = sim_text_in(whole, sizeof whole);
    struct script_scanner scanner = {.text = tree->text, .at = excerpt.start, .line = excerpt.line};
    const struct script_node *body = next_body(tree, excerpt, excerpt.start);

    size_t printed_end = excerpt.start;
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.start < excerpt.end; token = script_scan(&scanner)) {
        if (token.start > printed_end) {
            sim_text_add(&text, " ");
        }
        if (body && token.start >= body->start) {
            sim_text_add(&text, "%s", ellipsis);
            scanner.at = printed_end = body->end;
            body = next_body(tree, excerpt, body->end);
        } else {
            add_token(&text, tree, &token);
            printed_end = token.end;
        }
    }

    sim_environment_hide_in(whole, sizeof whole, SIM_HIDE_LONG);
    cut(whole, out);
}

/* A unit such as `s`, and the cluster in `c[2]`, hide no value. */
static bool is_constant(const struct script_node *name)
{
    const struct script_token token = {.kind = SCRIPT_TOKEN_NAME, .text = name->token};
    bool is_member = script_node_is(name, SCRIPT_NODE_NAME, "c") && name->parent->kind == SCRIPT_NODE_INDEX &&
                     script_node_has_kind(name->next, SCRIPT_NODE_NUMBER);
    return is_member || script_token_is_unit(&token);
}

static bool has_variables(const struct script_tree *tree, struct excerpt excerpt)
{
    for (const struct script_node *call = tree->root; call; call = script_node_after(call, tree->root)) {
        if (!script_node_is_call(call) || !is_inside(call, excerpt)) {
            continue;
        }

        const struct script_node *arguments = script_node_arguments(call);
        for (const struct script_node *node = arguments; node; node = script_node_after(node, arguments)) {
            if (node->kind == SCRIPT_NODE_NAME && !is_constant(node)) {
                return true;
            }
        }
    }
    return false;
}

void script_statement_at(const struct script_tree *tree, uint32_t function_line, uint32_t line,
                         struct script_statement_text *out)
{
    assert(line > 0);
    *out = (struct script_statement_text){.line = line, .has_variables = true};
    if (!tree) {
        return;
    }

    const struct script_node *statement = find_statement(tree, function_line, line);
    struct excerpt excerpt = {0};
    if (statement) {
        excerpt = excerpt_of(tree, statement, line);
    } else { /* An example is the `end` that closes a variable. */
        excerpt = excerpt_of_line(tree, tree->root, line);
    }

    out->line = excerpt.line;
    out->has_variables = has_variables(tree, excerpt);
    print_excerpt(tree, excerpt, out->text);
}

bool script_function_name(const struct script_tree *tree, uint32_t line, char out[SCRIPT_TASK_NAME_BYTES])
{
    const struct script_node *root = tree ? tree->root : NULL;
    const struct script_node *function = NULL;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        if (node->kind != SCRIPT_NODE_FUNCTION || !begins_on(node, line)) {
            continue;
        }
        if (function) {
            return false; /* Lua does not say which of them it is. */
        }
        function = node;
    }
    if (!function) {
        return false;
    }

    const struct script_node *name = script_node_receiver(function);
    if (!name && function->parent->kind == SCRIPT_NODE_DEFINE) {
        name = function->parent->first;
    }
    if (name) {
        const struct base_bytes text = script_node_text(tree, name);
        (void)snprintf(out, SCRIPT_TASK_NAME_BYTES, "%.*s", (int)text.size, (const char *)text.data);
    }
    return name != NULL;
}
