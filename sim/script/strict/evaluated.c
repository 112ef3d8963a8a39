/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/evaluated.h"

#include "sim/base/text.h"
#include "sim/script/regression/failed_assertion.h"
#include "sim/script/run/inputs.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/idle_callbacks.h"
#include "sim/script/strict/named_functions.h"
#include "sim/world/ending/evidence/intent.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FUNCTIONS_MAX = 64, LINES_NAMED_MAX = 8, LINES_TEXT_MAX = 90 };

struct foreign_function {
    const struct script_source *source;
    struct script_line_span span;
};

/* In the run's arena. */
struct script_evaluated {
    const struct script_source *source;
    struct script_line_span functions[FUNCTIONS_MAX]; /* The first is `run`. */
    uint32_t function_count;
    struct foreign_function
        foreign[FUNCTIONS_MAX]; /* The functions of other files that are their upvalues. */
    uint32_t foreign_count;
    uint32_t last_line;
    bool has_any; /* An assertion of the scenario's files has run, whether or not it is among those. */
    bool *lines;  /* By line. */
};

/* Adds the function on top of the stack, and those that it refers to. */
static void add_function(lua_State *lua, struct script_evaluated *evaluated)
{
    lua_Debug function;
    lua_pushvalue(lua, -1);
    (void)lua_getinfo(lua, ">S", &function);
    const struct script_source *source = script_source_named(script_state_of(lua)->sources, function.source);
    const struct script_line_span span = {(uint32_t)function.linedefined, (uint32_t)function.lastlinedefined};

    bool is_of_file = source == evaluated->source;
    if (!is_of_file && source && source->tree && evaluated->foreign_count < FUNCTIONS_MAX) {
        evaluated->foreign[evaluated->foreign_count++] = (struct foreign_function){source, span};
    }
    if (!is_of_file || evaluated->function_count == FUNCTIONS_MAX || !lua_checkstack(lua, 2)) {
        return;
    }

    for (uint32_t slot = 0; slot < evaluated->function_count; slot++) {
        const struct script_line_span *known = &evaluated->functions[slot];
        if (known->first_line == span.first_line && known->last_line == span.last_line) {
            return;
        }
    }
    evaluated->functions[evaluated->function_count++] = span;
    if (span.last_line > evaluated->last_line) {
        evaluated->last_line = span.last_line;
    }

    for (int slot = 1; lua_getupvalue(lua, -1, slot); slot++) {
        if (lua_isfunction(lua, -1)) {
            add_function(lua, evaluated);
        }
        lua_pop(lua, 1);
    }
}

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

    struct script_evaluated *evaluated = base_arena_alloc(run->arena, sizeof *evaluated);
    *evaluated = (struct script_evaluated){.source = source};
    add_function(lua, evaluated);
    assert(evaluated->function_count > 0);

    size_t size = (size_t)evaluated->last_line + 1;
    evaluated->lines = memset(base_arena_alloc(run->arena, size), 0, size);
    run->evaluated = evaluated;
}

void script_evaluated_note(lua_State *lua)
{
    script_failed_assertion_note(lua);

    struct script_evaluated *evaluated = script_state_of(lua)->run->evaluated;
    lua_Debug frame;
    /* The callers count too, since a scenario may wrap expect in a function of that name. */
    for (int level = 1; evaluated && lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        const struct script_source *source = script_source_named(script_state_of(lua)->sources, frame.source);
        if (source && level == 1) {
            evaluated->has_any = true;
        }
        if (source == evaluated->source && (uint32_t)frame.currentline <= evaluated->last_line) {
            evaluated->lines[frame.currentline] = true;
        }
    }
}

static bool is_for(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_FOR_RANGE || node->kind == SCRIPT_NODE_FOR_IN;
}

static bool is_conditional(const struct script_node *node)
{
    return node->kind == SCRIPT_NODE_IF || node->kind == SCRIPT_NODE_WHILE ||
           node->kind == SCRIPT_NODE_REPEAT || node->kind == SCRIPT_NODE_BINARY ||
           node->kind == SCRIPT_NODE_FUNCTION;
}

/* The outermost `for` around the node, if nothing but such loops lies between it and the function; else NULL. */
static const struct script_node *loop_around(const struct script_node *node,
                                             const struct script_node *function)
{
    const struct script_node *loop = NULL;
    for (node = node->parent; node != function; node = node->parent) {
        if (is_conditional(node)) {
            return NULL;
        }
        if (is_for(node)) {
            loop = node;
        }
    }
    return loop;
}

static bool may_jump_over(const struct script_node *assertion, const struct script_node *loop,
                          const struct script_node *function)
{
    for (const struct script_node *node = function; node != assertion;
         node = script_node_after(node, function)) {
        bool is_break = script_node_is(node, SCRIPT_NODE_JUMP, "break");
        bool is_jump = node->kind == SCRIPT_NODE_RETURN || node->kind == SCRIPT_NODE_JUMP;
        if (is_jump && script_node_function(node) == function &&
            (!is_break || script_node_contains(loop, node))) {
            return true;
        }
    }
    return false;
}

/* The list over which a `for` runs, as in `ipairs(list)` and `1, #list`; NULL if the text shows none. */
static const struct script_node *list_of(const struct script_node *loop)
{
    const struct script_node *values = loop->first->next;
    for (const struct script_node *node = values; node; node = script_node_after(node, values)) {
        if (script_calls_global(node, "ipairs") || script_calls_global(node, "pairs")) {
            return script_node_arguments(node)->first;
        }
        if (script_node_is(node, SCRIPT_NODE_UNARY, "#")) {
            return node->first;
        }
    }
    return NULL;
}

/* For `#list`, `next(list)` and `list.count`, also by way of a variable. */
static bool is_length_of(const struct script_tree *tree, const struct script_node *node,
                         const struct script_node *list)
{
    node = script_node_origin(node);
    const struct script_node *operand = NULL;
    if (script_node_is(node, SCRIPT_NODE_UNARY, "#") ||
        script_node_is(script_node_key(node, SCRIPT_NODE_INDEX), SCRIPT_NODE_KEY, "count")) {
        operand = node->first;
    } else if (script_calls_global(node, "next")) {
        operand = script_node_arguments(node)->first;
    }
    return operand && base_bytes_equal(script_node_text(tree, operand), script_node_text(tree, list));
}

static bool has_asserted_length(const struct script_evaluated *evaluated, const struct script_node *list,
                                const struct script_node *function)
{
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        struct script_assertion_call call;
        if (!script_assertion_call_read(node, &call) || !evaluated->lines[node->line]) {
            continue;
        }

        const struct script_node *condition = call.first_argument;
        for (const struct script_node *part = condition; part; part = script_node_after(part, condition)) {
            if (is_length_of(evaluated->source->tree, part, list)) {
                return true;
            }
        }
    }
    return false;
}

/* A script that asserts the length of a list has allowed for an empty one. */
static bool may_be_empty(const struct script_evaluated *evaluated, const struct script_node *assertion,
                         const struct script_node *function)
{
    for (const struct script_node *node = assertion; node != function; node = node->parent) {
        const struct script_node *list = is_for(node) ? list_of(node) : NULL;
        if (list && has_asserted_length(evaluated, list, function)) {
            return true;
        }
    }
    return false;
}

/* `expect(false)` marks a branch that no good run takes. */
static bool is_meant_to_run(const struct script_node *node)
{
    struct script_assertion_call call;
    return script_assertion_call_read(node, &call) &&
           !script_node_is(call.condition, SCRIPT_NODE_CONSTANT, "false");
}

static void count_assertion(const struct script_run *run, const struct script_node *node,
                            const struct script_node *function)
{
    const struct script_evaluated *evaluated = run->evaluated;
    bool has_run = evaluated->lines[node->line];
    const struct script_node *loop = loop_around(node, function);
    char text[CHECK_EVIDENCE_FIELD_MAX];
    (void)snprintf(text, sizeof text, "%.250s:%u", evaluated->source->path, (unsigned)node->line);

    const struct check *check = sim_world_check(run->world);
    if (!has_run && (check_first(check) || check_first_known(check))) {
        script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_PREEMPTED_ASSERTION,
                                                         .place = text});
    }

    if (script_is_function_at(function, evaluated->functions[0]) && loop &&
        !may_jump_over(node, loop, function)) {
        if (!has_run && may_be_empty(evaluated, node, function)) {
            return;
        }
        char line[16];
        (void)snprintf(line, sizeof line, "%u", (unsigned)node->line);
        script_input_count(run, CHECK_EVIDENCE_USED_ASSERTION, line, has_run);
        if (!has_run) {
            return;
        }
    }

    script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_IDLE_ASSERTION,
                                                     .place = text,
                                                     .count = has_run});
}

struct found_assertion {
    const struct script_source *source;
    const struct script_node *node; /* NULL if there is none. */
};

/* Searches `run`, and the functions that it names. `idle` may be NULL. */
static struct found_assertion first_assertion(const struct script_run *run,
                                              const struct script_named_functions *idle)
{
    const struct script_evaluated *evaluated = run->evaluated;
    struct script_named_functions functions = {.sources = run->state->sources, .idle = idle};
    script_named_functions_add_span(&functions, evaluated->source, evaluated->functions[0]);
    for (uint32_t slot = 0; slot < evaluated->foreign_count; slot++) {
        script_named_functions_add_span(&functions, evaluated->foreign[slot].source,
                                        evaluated->foreign[slot].span);
    }

    for (uint32_t slot = 0; slot < functions.count; slot++) {
        const struct script_node *function = functions.items[slot].node;
        for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
            if (is_meant_to_run(node) && !script_named_functions_skip(&functions, node, function)) {
                return (struct found_assertion){functions.items[slot].source, node};
            }
        }
        script_named_functions_follow(&functions, slot);
    }
    return (struct found_assertion){0};
}

/* Whether every assertion waits for a trigger that the scenario allows to stay idle, and that did. */
static bool are_assertions_idle(const struct script_run *run)
{
    struct script_named_functions idle = {.sources = run->state->sources};
    script_idle_callbacks_find(run, &idle);
    return idle.count > 0 && !first_assertion(run, &idle).node;
}

/* A scenario without an assertion of its own may leave them to a module, or to a table of helpers. */
static void count_named_assertions(const struct script_run *run)
{
    const struct found_assertion first = first_assertion(run, NULL);
    if (!first.node) {
        return;
    }

    /* Shards may find the file under different folders. */
    const char *file = first.source->path;
    if (strrchr(file, '/')) {
        file = strrchr(file, '/') + 1;
    }
    char subject[LINES_TEXT_MAX];
    (void)snprintf(subject, sizeof subject, "the first is at %.60s:%u", file, (unsigned)first.node->line);
    script_input_count(run, CHECK_EVIDENCE_USED_ASSERTIONS, subject,
                       run->evaluated->has_any || are_assertions_idle(run));
}

/* The outermost FUNCTION with these lines, or NULL. */
static const struct script_node *function_at(const struct script_tree *tree, struct script_line_span span)
{
    const struct script_node *node = tree->root;
    while (node && !script_is_function_at(node, span)) {
        node = script_node_after_on_line(node, tree->root, span.first_line);
    }
    return node;
}

const struct script_node *script_evaluated_function(const struct script_run *run)
{
    if (!run->evaluated || !run->evaluated->source->tree) {
        return NULL;
    }
    return function_at(run->evaluated->source->tree, run->evaluated->functions[0]);
}

static int compare_spans(const void *one, const void *other)
{
    const struct script_line_span *left = one;
    const struct script_line_span *right = other;
    if (left->first_line != right->first_line) {
        return left->first_line < right->first_line ? -1 : 1;
    }
    return (left->last_line < right->last_line) - (left->last_line > right->last_line);
}

/* The scenario's own assertions, in the order of the text. */
struct summary {
    char lines[LINES_TEXT_MAX];
    uint32_t line_count;
    uint32_t last_line;
    bool has_any_run;
};

static void count_function(const struct script_run *run, const struct script_node *function,
                           struct summary *summary)
{
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        if (!is_meant_to_run(node)) {
            continue;
        }

        count_assertion(run, node, function);
        summary->has_any_run |= run->evaluated->lines[node->line];
        if (node->line != summary->last_line && ++summary->line_count <= LINES_NAMED_MAX) {
            sim_text_append(summary->lines, sizeof summary->lines, ", %u", (unsigned)node->line);
        }
        summary->last_line = node->line;
    }
}

void script_evaluated_count(const struct script_run *run)
{
    const struct script_evaluated *evaluated = run->evaluated;
    if (!evaluated || !evaluated->source->tree || sim_intends(run->world, SIM_INTENT_SKIPPED_ASSERTION)) {
        return;
    }

    struct script_line_span spans[FUNCTIONS_MAX];
    memcpy(spans, evaluated->functions, sizeof spans);
    qsort(spans, evaluated->function_count, sizeof spans[0], compare_spans);

    struct summary summary = {.has_any_run = evaluated->has_any};
    const struct script_node *outer = NULL;
    for (uint32_t slot = 0; slot < evaluated->function_count; slot++) {
        const struct script_node *function = function_at(evaluated->source->tree, spans[slot]);
        if (function && !(outer && script_node_contains(outer, function))) {
            outer = function;
            count_function(run, function, &summary);
        }
    }

    if (summary.line_count == 0) {
        count_named_assertions(run);
        return;
    }
    char subject[2 * LINES_TEXT_MAX];
    (void)snprintf(subject, sizeof subject, "line%s%s%s", summary.line_count > 1 ? "s" : "",
                   summary.lines + 1, summary.line_count > LINES_NAMED_MAX ? ", …" : "");
    script_input_count(run, CHECK_EVIDENCE_USED_ASSERTIONS, subject,
                       summary.has_any_run || are_assertions_idle(run));
}
