/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/operand.h"

#include "sim/base/memory.h"
#include "sim/script/strict/probes.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The scanner's line numbers are not meaningful. */
static struct script_scanner scanner_at(struct base_bytes text, size_t start, size_t end)
{
    return (struct script_scanner){.text = {.data = text.data, .size = end}, .at = start, .line = 1};
}

static bool is_comparison(const struct script_token *token)
{
    static const char *const marks[] = {"==", "~=", "<", ">", "<=", ">="};
    for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++) {
        if (script_token_is(token, marks[i])) {
            return true;
        }
    }
    return false;
}

/* Arithmetic on numbers and units counts as a literal. */
static bool is_plain(const struct script_token *token)
{
    bool is_word =
        script_token_is(token, "true") || script_token_is(token, "false") || script_token_is(token, "nil");
    bool is_sum = token->kind == SCRIPT_TOKEN_MARK && token->end == token->start + 1 &&
                  strchr("+-*/()", (char)token->text.data[0]);
    return is_word || is_sum || token->kind == SCRIPT_TOKEN_NUMBER || token->kind == SCRIPT_TOKEN_STRING ||
           script_token_is_unit(token);
}

static enum script_operand_kind kind_of(struct base_bytes text, size_t start, size_t end)
{
    struct script_scanner scanner = scanner_at(text, start, end);
    struct script_token token = script_scan(&scanner);
    bool is_literal = true;
    size_t names = 0;
    size_t others = 0;
    if (script_token_is(&token, "function") || script_token_is(&token, "{")) {
        return SCRIPT_OPERAND_OPAQUE;
    }
    for (; token.kind != SCRIPT_TOKEN_END; token = script_scan(&scanner)) {
        bool is_name = token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&token);
        names += is_name ? 1 : 0;
        bool is_bracket = script_token_is(&token, names > 0 ? ")" : "("); /* Grouping, not a call. */
        others += !is_name && !is_bracket ? 1 : 0;
        is_literal = is_literal && is_plain(&token);
    }
    if (is_literal) {
        return SCRIPT_OPERAND_LITERAL;
    }
    return names == 1 && others == 0 ? SCRIPT_OPERAND_NAME : SCRIPT_OPERAND_VALUE;
}

struct operands {
    struct base_bytes text;
    struct script_operand *out;
    size_t count;
};

static void add_operand(struct operands *operands, size_t start, size_t end, bool is_left, bool is_right)
{
    if (operands->count < SCRIPT_OPERANDS_MAX && end > start) {
        operands->out[operands->count++] =
            (struct script_operand){.start = start,
                                    .end = end,
                                    .kind = kind_of(operands->text, start, end),
                                    .is_left = is_left,
                                    .is_right = is_right};
    }
}

static void add_conditions(struct operands *operands, size_t start, size_t end);

/* Add one term of an and/or expression: a comparison or a value. */
static void add_condition(struct operands *operands, size_t start, size_t end)
{
    struct script_scanner scanner = scanner_at(operands->text, start, end);
    struct script_token mark = {.kind = SCRIPT_TOKEN_END};
    size_t comparisons = 0;
    size_t left_end = start;
    size_t value = start; /* After any leading "not". */
    size_t inside = 0;    /* Offset inside enclosing parentheses, or 0. */
    size_t inside_end = 0;
    size_t last = start;
    int depth = 0;
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (depth == 0 && is_comparison(&token)) {
            comparisons++;
            mark = token;
            left_end = last;
        }
        if (last == value && script_token_is(&token, "not")) {
            value = last = token.end;
            continue;
        }
        if (last == value && script_token_is(&token, "(")) {
            inside = token.end;
        } else if (depth == 0) {
            inside = 0;
        }
        depth += script_token_nests(&token);
        if (depth == 0 && inside > 0) {
            inside_end = token.start;
        }
        last = token.end;
    }
    if (comparisons == 1 && operands->count + 2 <= SCRIPT_OPERANDS_MAX) {
        add_operand(operands, start, left_end, true, false);
        add_operand(operands, mark.end, last, false, true);
    } else if (comparisons == 0 && inside > 0) {
        add_conditions(operands, inside, inside_end);
    } else if (comparisons == 0) {
        add_operand(operands, value, last, false, false);
    }
}

static void add_conditions(struct operands *operands, size_t start, size_t end)
{
    struct script_scanner scanner = scanner_at(operands->text, start, end);
    size_t from = start;
    int depth = 0;
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (depth == 0 && (script_token_is(&token, "and") || script_token_is(&token, "or"))) {
            add_condition(operands, from, token.start);
            from = token.end;
        }
        depth += script_token_nests(&token);
    }
    add_condition(operands, from, end);
}

size_t script_operands(struct base_bytes text, size_t start, size_t end,
                       struct script_operand out[SCRIPT_OPERANDS_MAX])
{
    struct operands operands = {.text = text, .out = out};
    add_conditions(&operands, start, end);
    /* Skip leading whitespace. */
    for (size_t i = 0; i < operands.count; i++) {
        struct script_scanner scanner = scanner_at(text, out[i].start, out[i].end);
        out[i].start = script_scan(&scanner).start;
    }
    return operands.count;
}

void script_operands_conjunct(struct base_bytes text, size_t offset, size_t *start, size_t *end)
{
    struct script_scanner scanner = scanner_at(text, *start, *end);
    size_t from = *start;
    size_t to = *end;
    int depth = 0;
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (depth == 0 && script_token_is(&token, "or")) {
            return;
        }
        if (depth == 0 && script_token_is(&token, "and")) {
            from = token.end <= offset ? token.end : from;
            to = token.end > offset && token.start < to ? token.start : to;
        }
        depth += script_token_nests(&token);
    }

    if (*start <= offset && offset < *end) {
        *start = from;
        *end = to;
    }
}

/* --- watching --- */

/* Text to insert at an offset. */
struct insertion {
    size_t at;
    size_t operand; /* The operand's offset to open "watcher(offset, ", or SIZE_MAX to close it. */
    char probe[32]; /* If not empty, this is inserted instead. */
    bool is_marker; /* "watcher(offset, true) and " instead. */
    size_t number;
};

struct insertions {
    struct insertion *items;
    size_t count;
    size_t capacity;
};

static void insert(struct insertions *insertions, size_t at, size_t operand)
{
    if (insertions->count == insertions->capacity) {
        insertions->capacity = insertions->capacity == 0 ? 64 : insertions->capacity * 2;
        insertions->items = sim_resize(insertions->items, insertions->capacity * sizeof insertions->items[0]);
    }
    insertions->items[insertions->count] =
        (struct insertion){.at = at, .operand = operand, .number = insertions->count};
    insertions->count++;
}

static void insert_probe(void *context, size_t at, bool is_opening, const char *text)
{
    struct insertions *insertions = context;
    insert(insertions, at, is_opening ? at : SIZE_MAX);
    struct insertion *last = &insertions->items[insertions->count - 1];
    (void)snprintf(last->probe, sizeof last->probe, "%s", text);
}

static bool has_value(const struct script_operand *operands, size_t count, size_t start, size_t end)
{
    for (size_t i = 0; i < count; i++) {
        if (operands[i].kind == SCRIPT_OPERAND_VALUE && operands[i].start >= start &&
            operands[i].end <= end) {
            return true;
        }
    }
    return false;
}

static void mark_conjuncts(struct insertions *insertions, struct base_bytes text, size_t start, size_t end)
{
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    size_t count = script_operands(text, start, end, operands);
    for (size_t at = start; at < end;) {
        size_t from = start;
        size_t to = end;
        script_operands_conjunct(text, at, &from, &to);
        if (!has_value(operands, count, from, to)) {
            struct script_scanner scanner = scanner_at(text, from, to);
            insert(insertions, script_scan(&scanner).start, SIZE_MAX);
            insertions->items[insertions->count - 1].is_marker = true;
        }
        at = to + strlen("and");
    }
}

static void watch(struct insertions *insertions, struct base_bytes text, size_t start, size_t end)
{
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    size_t count = script_operands(text, start, end, operands);
    for (size_t i = 0; i < count; i++) {
        if (operands[i].kind == SCRIPT_OPERAND_VALUE) {
            insert(insertions, operands[i].start, operands[i].start);
            insert(insertions, operands[i].end, SIZE_MAX);
        }
    }
    mark_conjuncts(insertions, text, start, end);
}

/* Find the expression after "return"; false unless there is exactly one. */
static bool returned(struct script_scanner scanner, size_t *start, size_t *end)
{
    int depth = 0;
    *start = scanner.at;
    *end = scanner.at;
    for (;;) {
        struct script_token token = script_scan(&scanner);
        bool ends = script_token_is(&token, "end") || script_token_is(&token, "else") ||
                    script_token_is(&token, "elseif") || script_token_is(&token, "until") ||
                    script_token_is(&token, ";") || token.kind == SCRIPT_TOKEN_END;
        if (depth == 0 && (ends || script_token_is(&token, ","))) {
            return ends && *end > *start;
        }
        if (token.kind == SCRIPT_TOKEN_END) {
            return false;
        }
        depth += script_token_nests(&token);
        *end = token.end;
    }
}

/* Find a function's next return expression, skipping nested functions. Start with the scanner at
 * "function" and `depth` and `inner` at 0. */
static bool next_returned(struct script_scanner *scanner, int *depth, int *inner, size_t *start, size_t *end)
{
    do {
        struct script_token token = script_scan(scanner);
        if (token.kind == SCRIPT_TOKEN_END) {
            return false;
        }
        if (*depth > 0 && *inner == 0 && script_token_is(&token, "function")) {
            *inner = *depth; /* Depth of the nested function. */
        }
        if (*inner == 0 && script_token_is(&token, "return") && returned(*scanner, start, end)) {
            return true;
        }
        *depth += script_token_nests(&token);
        *inner = *depth <= *inner ? 0 : *inner;
    } while (*depth > 0);
    return false;
}

static void watch_returns(struct insertions *insertions, struct base_bytes text,
                          struct script_scanner scanner)
{
    int depth = 0;
    int inner = 0;
    size_t start = 0;
    size_t end = 0;
    while (next_returned(&scanner, &depth, &inner, &start, &end)) {
        watch(insertions, text, start, end);
    }
}

bool script_operands_returned(struct base_bytes function, struct base_bytes *out)
{
    struct script_scanner scanner = scanner_at(function, 0, function.size);
    int depth = 0;
    int inner = 0;
    size_t start = 0;
    size_t end = 0;
    bool has_any = false;
    while (next_returned(&scanner, &depth, &inner, &start, &end)) {
        struct script_scanner expression = scanner_at(function, start, end);
        start = script_scan(&expression).start;
        *out = (struct base_bytes){.data = function.data + start, .size = end - start};
        has_any = true;
    }
    return has_any;
}

static void append(struct base_buffer *out, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(base_buffer_extend(out, size), data, size);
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
    bool is_opening = left->operand != SIZE_MAX;
    if (is_opening != (right->operand != SIZE_MAX)) {
        return is_opening ? 1 : -1;
    }
    int order = (left->number > right->number) - (left->number < right->number);
    return is_opening ? -order : order;
}

static bool instrument(struct base_bytes text, size_t from, const char *watcher, bool with_probes,
                       struct base_buffer *out)
{
    struct insertions insertions = {0};
    struct script_scanner scanner = scanner_at(text, from, text.size);
    bool is_taken = false;
    bool is_definition = false; /* From "function" to its parameters. */
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        struct script_scanner argument = ahead;
        is_taken = is_taken || script_token_is(&token, watcher);
        is_definition =
            script_token_is(&token, "function") || (is_definition && !script_token_is(&token, "("));
        if (is_definition || token.kind != SCRIPT_TOKEN_NAME || !script_token_is(&next, "(")) {
            continue;
        }
        if (script_token_is(&token, "expect") || script_token_is(&token, "assert")) {
            struct base_bytes expression = script_scan_argument(&ahead);
            size_t start = (size_t)(expression.data - text.data);
            watch(&insertions, text, start, start + expression.size);
        }
        next = script_scan(&ahead);
        if ((script_token_is(&token, "eventually") || script_token_is(&token, "always")) &&
            script_token_is(&next, "function")) {
            watch_returns(&insertions, text, argument);
        }
    }
    if (with_probes) {
        script_probes_place(text, from, insert_probe, &insertions);
    }
    if (insertions.count > 0) {
        qsort(insertions.items, insertions.count, sizeof insertions.items[0], compare);
    }
    for (size_t i = 0; !is_taken && i < insertions.count; i++) {
        const struct insertion *insertion = &insertions.items[i];
        char call[80] = ")";
        if (insertion->probe[0] != '\0') {
            memcpy(call, insertion->probe, sizeof insertion->probe);
        } else if (insertion->is_marker) {
            (void)snprintf(call, sizeof call, " %.32s(%zu, true) and ", watcher, insertion->at);
        } else if (insertion->operand != SIZE_MAX) {
            (void)snprintf(call, sizeof call, "%.32s(%zu, ", watcher, insertion->operand);
        }
        append(out, text.data + from, insertion->at - from);
        append(out, call, strlen(call));
        from = insertion->at;
    }
    append(out, text.data + from, text.size - from);
    free(insertions.items);
    return !is_taken && insertions.count > 0;
}

bool script_operands_watch(struct base_bytes text, size_t from, const char *watcher, struct base_buffer *out)
{
    return instrument(text, from, watcher, false, out);
}

bool script_operands_probe(struct base_bytes text, size_t from, const char *watcher, struct base_buffer *out)
{
    return instrument(text, from, watcher, true, out);
}
