/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/instrument.h"

#include "sim/base/memory.h"
#include "sim/script/strict/spies.h"
#include "sim/script/syntax/operands.h"

#include <stdio.h>
#include <stdlib.h>

enum { INSERTION_BYTES = 80 };

struct insertion {
    size_t at;
    uint32_t number;
    bool is_opening; /* It begins an expression. */
    char text[INSERTION_BYTES];
};

struct insertions {
    struct insertion *items;
    uint32_t count, capacity;
};

static void insert(void *context, size_t at, bool is_opening, const char *text)
{
    struct insertions *insertions = context;
    insertions->items = sim_grow(insertions->items, &insertions->capacity, insertions->count + 1,
                                 sizeof insertions->items[0]);

    struct insertion *last = &insertions->items[insertions->count];
    *last = (struct insertion){.at = at, .number = insertions->count++, .is_opening = is_opening};
    (void)snprintf(last->text, sizeof last->text, "%s", text);
}

static void watch_conjuncts(struct insertions *insertions, const struct script_node *node,
                            const struct script_operand_list *operands)
{
    if (script_node_is(node, SCRIPT_NODE_BINARY, "and")) {
        watch_conjuncts(insertions, node->first, operands);
        watch_conjuncts(insertions, node->first->next, operands);
        return;
    }

    char text[INSERTION_BYTES];
    bool is_watched = false;
    for (size_t slot = 0; slot < operands->count; slot++) {
        const struct script_node *operand = operands->items[slot];
        if (script_node_contains(node, operand) && script_operand_kind_of(operand) == SCRIPT_OPERAND_VALUE) {
            (void)snprintf(text, sizeof text, "%.32s(%u, ", SCRIPT_WATCHER, (unsigned)operand->start);
            insert(insertions, operand->start, true, text);
            insert(insertions, operand->end, false, ")");
            is_watched = true;
        }
    }

    if (!is_watched) {
        (void)snprintf(text, sizeof text, " %.32s(%u, true) and ", SCRIPT_WATCHER, (unsigned)node->start);
        insert(insertions, node->start, false, text);
    }
}

static void watch_condition(struct insertions *insertions, const struct script_node *condition)
{
    const struct script_operand_list operands = script_operands_of(condition);
    watch_conjuncts(insertions, condition, &operands);
}

/* The name is enough, because a scenario's own function of that name may pass the condition on. */
static void watch_call(struct insertions *insertions, const struct script_node *call)
{
    static const char *const immediate[] = {"expect", "assert", NULL};
    static const char *const polls[] = {"eventually", "always", NULL};
    const struct script_node *name = script_node_callee(call);
    const struct script_node *arguments = script_node_arguments(call);
    const struct script_node *first = arguments->first;
    if (!name || !first || !script_node_is(arguments, SCRIPT_NODE_LIST, "(")) {
        return;
    }

    if (script_node_is_among(name, name->kind, immediate)) {
        watch_condition(insertions, first);
    } else if (script_node_is_among(name, name->kind, polls)) {
        for (const struct script_node *node = first; node; node = script_node_after(node, first)) {
            const struct script_node *value = script_returned_by(first, node);
            if (value) {
                watch_condition(insertions, value);
            }
        }
    }
}

/* At one offset, closings come first, and what was inserted later encloses what was inserted earlier. */
static int compare(const void *a, const void *b)
{
    const struct insertion *left = a;
    const struct insertion *right = b;
    if (left->at != right->at) {
        return left->at < right->at ? -1 : 1;
    }
    if (left->is_opening != right->is_opening) {
        return left->is_opening ? 1 : -1;
    }
    int order = (left->number > right->number) - (left->number < right->number);
    return left->is_opening ? -order : order;
}

static void copy(struct base_buffer *out, const void *data, size_t size)
{
    memcpy(base_buffer_extend(out, size), data, size);
}

bool script_instrument_with(const struct script_tree *tree, size_t from, const struct script_insertions *more,
                            struct base_buffer *out)
{
    struct insertions insertions = {0};
    for (const struct script_node *node = tree->root; node; node = script_node_after(node, tree->root)) {
        if (script_node_is(node, SCRIPT_NODE_NAME, SCRIPT_WATCHER)) {
            free(insertions.items);
            return false;
        }
        if (script_node_is_call(node)) {
            watch_call(&insertions, node);
        }
    }
    script_spies_place(tree, insert, &insertions);
    if (more) {
        more->place(more->own, insert, &insertions);
    }
    if (insertions.count == 0) {
        return false;
    }

    qsort(insertions.items, insertions.count, sizeof insertions.items[0], compare);
    for (uint32_t slot = 0; slot < insertions.count; slot++) {
        const struct insertion *insertion = &insertions.items[slot];
        if (insertion->at < from) {
            continue;
        }
        copy(out, tree->text.data + from, insertion->at - from);
        copy(out, insertion->text, strlen(insertion->text));
        from = insertion->at;
    }
    copy(out, tree->text.data + from, tree->text.size - from);
    free(insertions.items);
    return true;
}
