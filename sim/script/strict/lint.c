/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/lint.h"

#include "sim/script/diagnostics/operand.h"
#include "sim/script/strict/calls.h"

#include <ctype.h>
#include <stdarg.h>

void script_lint_report(struct script_lint *lint, const char *path, uint32_t line, const char *format, ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);

    if (lint->out) {
        fprintf(lint->out, "%s:%u: warning: %s\n", path, (unsigned)line, text);
    } else if (lint->error[0] == '\0') {
        (void)snprintf(lint->error, sizeof lint->error, "%.600s:%u: %s", path, (unsigned)line, text);
    }
}

static const char *const shares[] = {"balanced_failed_share", "pinned_failed_share", "holders_gave_up_share",
                                     "controllers_lost_share", NULL};

static struct script_token token_at(struct base_bytes text, size_t at)
{
    return script_scan(&(struct script_scanner){.text = text, .at = at, .line = 1});
}

static struct base_bytes text_of(struct base_bytes term, const struct script_operand *operand)
{
    return (struct base_bytes){term.data + operand->start, operand->end - operand->start};
}

/* Arithmetic and concatenation give numbers and strings. */
static bool is_computed(struct base_bytes value)
{
    static const char *const operators[] = {"#", "+", "-", "*", "/", "//", "%", "..", NULL};
    int depth = 0;
    for (struct script_token token = token_at(value, 0); token.kind != SCRIPT_TOKEN_END;
         token = token_at(value, token.end)) {
        if (depth == 0 && script_token_is_among(&token, operators)) {
            return true;
        }
        depth += script_token_nests(&token);
    }
    return false;
}

static bool is_true_value(struct base_bytes value)
{
    static const char *const infallible[] = {"followers", "minority", "majority", "leaders", NULL};
    struct script_suffix suffix = script_suffix_of(value);
    if (script_token_is_among(&suffix.method, infallible)) {
        return true;
    }
    struct script_token first = token_at(value, 0);
    return first.kind == SCRIPT_TOKEN_NUMBER || first.kind == SCRIPT_TOKEN_STRING ||
           script_token_is(&first, "true") || script_token_is(&first, "{") || is_computed(value);
}

static bool is_whole_above_one(struct base_bytes value)
{
    for (size_t i = 0; i < value.size; i++) {
        if (!isdigit(value.data[i])) {
            return false;
        }
    }
    return value.size > 1 || (value.size == 1 && value.data[0] > '1');
}

/* The names of the API's fields mean nothing in `own.ok`. */
static bool is_own_field(struct base_bytes source, struct base_bytes value)
{
    const struct script_token table = token_at(value, 0);
    const struct script_token field = token_at(value, token_at(value, table.end).end);
    return field.end == value.size && script_is_own_table(source, &table);
}

static bool is_true_comparison(struct base_bytes source, struct base_bytes left,
                               const struct script_token *mark, struct base_bytes right)
{
    static const char *const reflexive[] = {"==", "<=", ">=", NULL};
    static const char *const counts[] = {"count", "ok", "failed", "unknown", "offered", NULL};
    struct script_suffix suffix = script_suffix_of(left);
    bool is_variable = suffix.field.kind == SCRIPT_TOKEN_NAME || token_at(left, 0).end == left.size;
    if (is_variable && !memchr(left.data, '(', left.size) && base_bytes_equal(left, right)) {
        return script_token_is_among(mark, reflexive);
    }

    if (script_token_is_among(&suffix.field, shares) && mark->text.data[0] == '<') {
        return is_whole_above_one(right) && !is_own_field(source, left);
    }

    bool is_length = left.data[0] == '#' && !is_computed((struct base_bytes){left.data + 1, left.size - 1});
    return (is_length || script_token_is_among(&suffix.field, counts)) && script_token_is(mark, ">=") &&
           base_bytes_equal(right, base_bytes_of("0")) && !is_own_field(source, left);
}

/* `not x ~= "a"` compares a boolean with the literal, because `not` binds first. */
static bool compares_negation(struct base_bytes term)
{
    struct script_token token = token_at(term, 0);
    if (!script_token_is(&token, "not")) {
        return false;
    }

    for (int depth = 0; depth > 0 || !script_token_is(&token, "~="); token = token_at(term, token.end)) {
        if (token.kind == SCRIPT_TOKEN_END || (depth == 0 && script_token_is(&token, "and"))) {
            return false;
        }
        depth += script_token_nests(&token);
    }

    struct script_token right = token_at(term, token.end);
    bool is_literal = right.kind == SCRIPT_TOKEN_STRING || right.kind == SCRIPT_TOKEN_NUMBER;
    return is_literal && token_at(term, right.end).kind == SCRIPT_TOKEN_END;
}

static bool is_true_term(struct base_bytes source, struct base_bytes term)
{
    if (compares_negation(term)) {
        return true;
    }

    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    size_t count = script_operands(term, 0, term.size, operands);
    if (count == 0 || operands[0].start != token_at(term, 0).start) { /* It may be negated. */
        return false;
    }
    if (count == 2 && operands[0].is_left) {
        struct script_token mark = token_at(term, operands[0].end);
        return is_true_comparison(source, text_of(term, &operands[0]), &mark, text_of(term, &operands[1]));
    }
    return count == 1 && !operands[0].is_left && is_true_value(text_of(term, &operands[0]));
}

/* `x ~= "a" or x ~= "b"` */
static bool differs_from_either(struct base_bytes condition)
{
    static const char *const marks[] = {"~=", "or", "~="};
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    if (script_operands(condition, 0, condition.size, operands) != 4 || operands[0].start != 0) {
        return false;
    }
    for (size_t i = 0; i < 3; i++) {
        struct script_token mark = token_at(condition, operands[i].end);
        if (!script_token_is(&mark, marks[i]) ||
            token_at(condition, mark.end).start != operands[i + 1].start) {
            return false;
        }
    }
    return base_bytes_equal(text_of(condition, &operands[0]), text_of(condition, &operands[2])) &&
           operands[1].kind == SCRIPT_OPERAND_LITERAL && operands[3].kind == SCRIPT_OPERAND_LITERAL;
}

/* One true alternative is enough, as in `role == "leader" or "follower"`. */
static bool cannot_fail(struct base_bytes source, struct base_bytes condition)
{
    size_t start = 0;
    int depth = 0;
    for (struct script_token token = token_at(condition, 0); token.kind != SCRIPT_TOKEN_END;
         token = token_at(condition, token.end)) {
        if (depth == 0 && script_token_is(&token, "or")) {
            if (is_true_term(source, (struct base_bytes){condition.data + start, token.start - start})) {
                return true;
            }
            start = token.end;
        }
        depth += script_token_nests(&token);
    }
    return is_true_term(source, (struct base_bytes){condition.data + start, condition.size - start});
}

/* Whether the condition reads only literals, and locals that nothing assigns again. */
static bool is_constant(struct base_bytes source, struct base_bytes condition)
{
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    size_t count = script_operands(condition, 0, condition.size, operands);
    bool has_local = false;
    for (size_t i = 0; i < count; i++) {
        bool is_fixed_local = operands[i].kind == SCRIPT_OPERAND_NAME &&
                              script_only_value(source, text_of(condition, &operands[i])).size > 0;
        if (!is_fixed_local && operands[i].kind != SCRIPT_OPERAND_LITERAL) {
            return false;
        }
        has_local |= is_fixed_local;
    }
    return has_local && count < SCRIPT_OPERANDS_MAX;
}

/* `local role = m.role` before `always(function() return role == "leader" end)` */
static bool polls_constant(struct base_bytes source, const struct script_assertion_call *call)
{
    static const char *const opening[] = {"(", "function", "(", ")", "return"};
    struct script_token token = call->name;
    for (size_t i = 0; i < sizeof opening / sizeof opening[0]; i++) {
        token = token_at(source, token.end);
        if (!script_token_is(&token, opening[i])) {
            return false;
        }
    }
    return call->is_poll && is_constant(source, call->condition);
}

/* A scenario that divides by a unit has durations that are not in seconds. */
static bool converts_durations(struct base_bytes source)
{
    static const char *const units[] = {"ms", "us", NULL};
    for (struct script_token token = token_at(source, 0); token.kind != SCRIPT_TOKEN_END;
         token = token_at(source, token.end)) {
        struct script_token next = script_token_is(&token, "/") ? token_at(source, token.end) : token;
        if (next.start != token.start && script_token_is_among(&next, units)) {
            return true;
        }
    }
    return false;
}

static bool names_duration(const struct script_token *token)
{
    static const char *const endings[] = {"_gap", "_time", "latency"};
    static const char *const names[] = {"now", "p50", "p99", NULL};
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t size = strlen(endings[i]);
        if (token->text.size >= size &&
            memcmp(token->text.data + token->text.size - size, endings[i], size) == 0) {
            return true;
        }
    }
    return script_token_is_among(token, names);
}

/* For `now() - began < 3000` and `of = "write_gap", max = 3000`. `text` is the condition, or the rest of the source. */
static void lint_limit(struct script_lint *lint, const struct script_source *source, uint32_t line,
                       struct base_bytes text)
{
    enum { SUSPICIOUS_DIGITS = 3 };
    static const char *const factors[] = {"*", "/", "//", NULL};
    static const char *const resets[] = {"and", "or", NULL};
    static const char *const ends[] = {",", "}", "and", "or", NULL};
    const struct base_bytes whole = base_buffer_view(&source->text);
    size_t operand_start = 0;
    bool is_duration = false;
    bool is_scaled = false;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    for (struct script_token token = token_at(text, 0);
         token.kind != SCRIPT_TOKEN_END && !script_token_is(&token, "}");
         before = token, token = token_at(text, token.end)) {
        bool is_count = base_bytes_equal(token.text, base_bytes_of("count"));
        is_duration =
            (is_duration || names_duration(&token)) && !script_token_is_among(&token, resets) && !is_count;
        is_scaled =
            (is_scaled || script_token_is_among(&token, factors)) && !script_token_is_among(&token, ends);
        bool is_limit = script_token_is(&token, "<") || script_token_is(&token, "<=") ||
                        (script_token_is(&before, "max") && script_token_is(&token, "="));
        operand_start = script_token_is_among(&before, resets) ? token.start : operand_start;
        if (!is_duration || is_scaled || !is_limit || before.end < operand_start ||
            is_own_field(whole, (struct base_bytes){text.data + operand_start, before.end - operand_start})) {
            continue;
        }

        struct script_token number = token_at(text, token.end);
        struct script_token next = token_at(text, number.end);
        number = script_resolve_number(whole, number);
        size_t digits = 0;
        while (digits < number.text.size && isdigit(number.text.data[digits])) {
            digits++;
        }
        if (digits >= SUSPICIOUS_DIGITS &&
            (next.kind == SCRIPT_TOKEN_END || script_token_is_among(&next, ends))) {
            script_lint_report(lint, source->path, line,
                               "the limit %.*s has no unit, and so is in seconds; write *ms or *s",
                               (int)number.text.size, (const char *)number.text.data);
        }
    }
}

/* For `of = "balanced_failed_share", max = 5`. The scanner stands after `of =`. */
static void lint_share(struct script_lint *lint, const char *path, struct script_scanner scanner)
{
    static const char *const ends[] = {",", "}", NULL};
    struct script_token metric = script_scan(&scanner);
    metric.kind = SCRIPT_TOKEN_NAME;
    if (!script_token_is_among(&metric, shares)) {
        return;
    }

    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && !script_token_is(&token, "}"); token = script_scan(&scanner)) {
        struct script_token limit = token_at(scanner.text, token_at(scanner.text, token.end).end);
        struct script_token next = token_at(scanner.text, limit.end);
        if (script_token_is(&token, "max") && is_whole_above_one(limit.text) &&
            script_token_is_among(&next, ends)) {
            script_lint_report(lint, path, token.line,
                               "the bound cannot fail: a share is at most 1, so write 0.05 for 5 %%");
        }
    }
}

/* Reads `name =` or `["name"] =` at the start of a field. */
static bool read_key(struct script_scanner scanner, struct script_token *key)
{
    *key = script_scan(&scanner);
    bool is_literal = key->kind == SCRIPT_TOKEN_NAME;
    if (script_token_is(key, "[")) {
        *key = script_scan(&scanner);
        struct script_token closing = script_scan(&scanner);
        is_literal = key->kind == SCRIPT_TOKEN_STRING && script_token_is(&closing, "]");
    }

    struct script_token next = script_scan(&scanner);
    return is_literal && script_token_is(&next, "=");
}

/* Lua keeps only the last of two equal keys. The scanner stands after a table's opening brace. */
static void lint_keys(struct script_lint *lint, const char *path, struct script_scanner scanner)
{
    enum { KEYS_MAX = 64 }; /* No table of options has more. */
    struct script_token keys[KEYS_MAX];
    size_t count = 0;
    bool starts_field = true;
    for (int depth = 0; depth >= 0 && count < KEYS_MAX;) {
        if (starts_field && read_key(scanner, &keys[count])) {
            count++;
        }

        struct script_token token = script_scan(&scanner);
        depth = token.kind == SCRIPT_TOKEN_END ? -1 : depth + script_token_nests(&token);
        starts_field = depth == 0 && (script_token_is(&token, ",") || script_token_is(&token, ";"));
    }

    for (size_t first = 0; first < count; first++) {
        for (size_t later = first + 1; later < count; later++) {
            if (base_bytes_equal(keys[first].text, keys[later].text)) {
                script_lint_report(
                    lint, path, keys[first].line,
                    "the key %.*s appears again on line %u, which replaces this value; give it once",
                    (int)keys[first].text.size, (const char *)keys[first].text.data,
                    (unsigned)keys[later].line);
                return;
            }
        }
    }
}

void script_lint_assertions(struct script_lint *lint, const struct script_source *source)
{
    struct script_scanner scanner;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    script_scanner_init(&scanner, base_buffer_view(&source->text));
    bool is_in_seconds = !converts_durations(scanner.text);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        struct script_assertion_call call;
        bool is_assertion = script_assertion_call_read(&before, &token, scanner, &call);
        if (is_assertion && is_in_seconds) {
            lint_limit(lint, source, token.line, call.condition);
        } else if (script_token_is(&before, "of") && script_token_is(&token, "=")) {
            lint_limit(lint, source, token.line,
                       (struct base_bytes){scanner.text.data + token.end, scanner.text.size - token.end});
            lint_share(lint, source->path, scanner);
        }

        if (is_assertion &&
            (cannot_fail(scanner.text, call.condition) || differs_from_either(call.condition))) {
            script_lint_report(lint, source->path, token.line,
                               "the assertion cannot fail: its condition is true for any values");
        } else if (is_assertion && polls_constant(scanner.text, &call)) {
            script_lint_report(lint, source->path, token.line,
                               "the condition cannot change: it reads only values that were copied earlier");
        } else if (script_token_is(&before, "expect") &&
                   (script_token_is(&token, "{") || token.kind == SCRIPT_TOKEN_STRING)) {
            script_lint_report(lint, source->path, token.line,
                               "the assertion cannot fail: write expect(condition), or expect = { {…} } "
                               "beside run for a bound");
        } else if (script_token_is(&token, "{")) {
            lint_keys(lint, source->path, scanner);
        }
    }
}
