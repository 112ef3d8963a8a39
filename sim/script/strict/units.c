/* Durations are in seconds, so a large number without a unit was probably meant as milliseconds. This looks at
 * options, at the limits in assertions, and at bounds. Each expression is judged by itself. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/lint.h"

#include "sim/script/strict/calls.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>

/* A number, or that of a local constant; else NULL. */
static const struct script_node *bare_number(const struct script_node *value)
{
    if (script_node_has_kind(value, SCRIPT_NODE_NAME)) {
        value = script_node_origin(value);
    }
    return script_node_has_kind(value, SCRIPT_NODE_NUMBER) ? value : NULL;
}

/* --- options: `heartbeat = 100` and `latency = { 5, 20 }` --- */

/* For an option usually given in milliseconds, the number of seconds that is suspicious; else 0. */
static double usual_max(const struct script_node *key)
{
    static const struct {
        const char *name;
        double seconds;
    } keys[] = {{"heartbeat", 5},        {"tick", 5},     {"latency", 5},   {"sync", 5},   {"election", 50},
                {"election_spread", 50}, {"within", 500}, {"timeout", 500}, {"stall", 500}};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (script_node_is(key, SCRIPT_NODE_KEY, keys[i].name)) {
            return keys[i].seconds;
        }
    }
    return 0;
}

/* `json.encode(use)` or `use.field * ms` */
static bool is_used_as_data(const struct script_node *use)
{
    const struct script_node *outer = use->parent->parent;
    if (use->parent->kind == SCRIPT_NODE_LIST) {
        return script_node_is(script_node_callee(outer), SCRIPT_NODE_KEY, "encode");
    }
    return use->parent->kind == SCRIPT_NODE_INDEX && script_node_is(outer, SCRIPT_NODE_BINARY, "*") &&
           script_node_is_global(outer->first->next, "ms");
}

/* Whether the node is in a table with units of its own: one that becomes JSON, or whose fields the script scales. */
static bool is_in_data(const struct script_node *node)
{
    for (; node; node = node->parent) {
        if (script_calls_library(node, "json")) {
            return true;
        }

        const struct script_node *name = node->kind == SCRIPT_NODE_TABLE ? script_node_receiver(node) : NULL;
        const struct script_node *use =
            script_node_has_kind(name, SCRIPT_NODE_NAME) ? name->symbol->uses : NULL;
        for (; use; use = use->next_use) {
            if (is_used_as_data(use)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns 0 unless the value is a bare number. */
static double bare_seconds(const struct script_node *value)
{
    const struct script_node *bare = bare_number(value);
    return bare ? script_lint_number(bare) : 0;
}

static void report_option(struct script_lint *lint, uint32_t line, struct base_bytes key,
                          const struct script_node *value)
{
    const struct script_node *bare = bare_number(value);
    assert(bare);

    const struct base_bytes number = bare->token;
    const int size = number.size < 32 ? (int)number.size : 31;
    const char *text = (const char *)number.data;
    script_lint_report(lint, lint->source->path, line, "%.*s = %.*s is %.*s seconds: did you mean %.*s*ms?",
                       (int)key.size, (const char *)key.data, size, text, size, text, size, text);
}

/* `within = 700` means seconds where the same function also writes `cli:grant(600)`. */
static bool has_bare_period(const struct script_node *key, double seconds)
{
    static const char *const grants[] = {"grant", NULL};
    const struct script_node *function = script_node_function(key);
    for (const struct script_node *node = function; node; node = script_node_after(node, function)) {
        double period =
            script_calls_method(node, grants) ? bare_seconds(script_node_arguments(node)->first) : 0;
        if (period <= seconds && seconds <= 2 * period) {
            return true;
        }
    }
    return false;
}

static void lint_option(struct script_lint *lint, const struct script_node *key)
{
    const double max = usual_max(key);
    const struct script_node *value = key->next;
    const struct script_node *first = value->kind == SCRIPT_NODE_TABLE ? value->first : value;
    const struct script_node *p50 = script_lint_field(value, "p50");
    const struct script_node *p99 = script_lint_field(value, "p99");
    if (max == 0 || is_in_data(key)) {
        return;
    }

    if (bare_seconds(first) >= max) {
        if (script_node_is(key, SCRIPT_NODE_KEY, "within") && has_bare_period(key, bare_seconds(first))) {
            return;
        }
        report_option(lint, key->line, key->token, first);
    } else if (bare_seconds(p99) >= max && bare_seconds(p50) > 0) {
        report_option(lint, p50->line, base_bytes_of("p50"), p50);
    } else if (bare_seconds(p99) >= max) {
        report_option(lint, p99->line, base_bytes_of("p99"), p99);
    }
}

/* --- limits: `now() - began < 3000` and `of = "write_gap", max = 3000` --- */

/* In a sum, the later one decides. */
enum unit {
    UNIT_UNKNOWN, /* Only its name suggests a duration. */
    UNIT_SECONDS, /* It comes from the API. */
    UNIT_OWN,     /* The script has scaled it. */
};

static bool names_duration(const struct script_node *node)
{
    static const char *const endings[] = {"_gap", "_time", "latency"};
    static const char *const names[] = {"now", "p50", "p99", NULL};
    const struct base_bytes name = node->token;
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t size = strlen(endings[i]);
        if (name.size >= size && memcmp(name.data + name.size - size, endings[i], size) == 0) {
            return true;
        }
    }
    return script_node_is_among(node, node->kind, names);
}

static bool mentions_duration(const struct script_node *value)
{
    for (const struct script_node *node = value; node; node = script_node_after(node, value)) {
        if (names_duration(node)) {
            return true;
        }
    }
    return false;
}

/* `steps` bounds the work, since locals can refer to one another many times. */
static enum unit unit_of(const struct script_node *value, unsigned *steps)
{
    enum { STEPS_MAX = 200 };
    static const char *const sums[] = {"+", "-", NULL};
    static const char *const products[] = {"*", "/", "//", NULL};
    static const char *const measuring[] = {"load", "measure_failure", NULL};
    if (++*steps > STEPS_MAX) {
        return UNIT_OWN;
    }

    value = script_node_origin(value);
    if (script_calls_global(value, "now")) {
        return UNIT_SECONDS;
    }
    if (script_node_is_among(value, SCRIPT_NODE_BINARY, products)) {
        return UNIT_OWN;
    }

    const struct script_node *part = NULL;
    if (script_node_is_among(value, SCRIPT_NODE_BINARY, sums)) {
        part = value->first;
    } else if (script_calls_library(value, "math")) {
        part = script_node_arguments(value)->first;
    } else if (value->kind == SCRIPT_NODE_INDEX || value->kind == SCRIPT_NODE_METHOD) {
        bool is_measured = script_calls_method(script_node_origin(value->first), measuring);
        return is_measured && names_duration(value->first->next) ? UNIT_SECONDS : UNIT_UNKNOWN;
    }

    enum unit unit = UNIT_UNKNOWN;
    for (; part; part = part->next) {
        const enum unit own = unit_of(part, steps);
        unit = own > unit ? own : unit;
    }
    return unit;
}

/* Returns NULL unless the limit is a number of at least three digits, without a unit. */
static const struct script_node *large_number(const struct script_node *limit)
{
    enum { SUSPICIOUS_DIGITS = 3 };
    const struct script_node *number = bare_number(limit);
    size_t digits = 0;
    while (number && digits < number->token.size && isdigit(number->token.data[digits])) {
        digits++;
    }
    return digits >= SUSPICIOUS_DIGITS ? number : NULL;
}

/* `value` is what the limit applies to; NULL for one of Faultline's own metrics. */
static void report_limit(struct script_lint *lint, uint32_t line, const struct script_node *value,
                         const struct script_node *number)
{
    unsigned steps = 0;
    const enum unit unit = value ? unit_of(value, &steps) : UNIT_SECONDS;
    bool is_own_field = script_node_has_kind(value, SCRIPT_NODE_INDEX) && script_is_own_table(value->first);
    char text[120];
    if (unit == UNIT_SECONDS) {
        script_lint_report(lint, lint->source->path, line,
                           "the limit %.*s has no unit, and so is in seconds; write *ms or *s",
                           (int)number->token.size, (const char *)number->token.data);
    } else if (unit == UNIT_UNKNOWN && !is_own_field) {
        (void)snprintf(text, sizeof text,
                       "the limit %.*s has no unit; if the value is in seconds, write *ms or *s",
                       (int)number->token.size, (const char *)number->token.data);
        script_lint_guess(lint, line, text);
    }
}

static void lint_condition(struct script_lint *lint, uint32_t line, const struct script_node *condition)
{
    static const char *const upper_bounds[] = {"<", "<=", NULL};
    for (const struct script_node *node = condition; node; node = script_node_after(node, condition)) {
        if (!script_node_is_among(node, SCRIPT_NODE_BINARY, upper_bounds)) {
            continue;
        }
        const struct script_node *number = large_number(node->first->next);
        unsigned steps = 0;
        if (number && (mentions_duration(node->first) || unit_of(node->first, &steps) == UNIT_SECONDS)) {
            report_limit(lint, line, node->first, number);
        }
    }
}

/* Matches the value in `record("name", value)`. */
static bool is_recorded_as(const struct script_node *node, struct base_bytes name)
{
    const struct script_node *first = node->parent ? node->parent->first : NULL;
    return script_node_has_kind(first, SCRIPT_NODE_STRING) && first->next == node &&
           base_bytes_equal(first->token, name) && script_calls_global(node->parent->parent, "record");
}

static void lint_bound(struct script_lint *lint, const struct script_node *table)
{
    const struct script_node *metric = script_lint_field(table, "of");
    const struct script_node *number = large_number(script_lint_field(table, "max"));
    bool is_count = script_node_is(script_lint_field(table, "stat"), SCRIPT_NODE_STRING, "count");
    if (number && !is_count && script_node_has_kind(metric, SCRIPT_NODE_STRING) && names_duration(metric)) {
        report_limit(lint, metric->line, script_lint_find(lint, is_recorded_as, metric->token), number);
    }
}

void script_lint_units(struct script_lint *lint, const struct script_node *node)
{
    struct script_assertion_call call;
    if (node->kind == SCRIPT_NODE_PAIR) {
        lint_option(lint, node->first);
    } else if (node->kind == SCRIPT_NODE_TABLE) {
        lint_bound(lint, node);
    } else if (script_assertion_call_read(node, &call)) {
        lint_condition(lint, call.name->line, call.condition);
    }
}
