/* Selects the places in a source that get a spy. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/operand.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/spies.h"

#include <ctype.h>
#include <stdio.h>

struct placer {
    struct base_bytes source;
    script_spy_inserter insert;
    void *context;
};

static size_t offset_of(const struct placer *placer, struct base_bytes part)
{
    return (size_t)(part.data - placer->source.data);
}

static void open_spy(const struct placer *placer, size_t at, const char *before, enum script_spy kind,
                     const char *after)
{
    char text[32];
    (void)snprintf(text, sizeof text, "%s" SCRIPT_SPY "(%d)|%s", before, (int)kind, after);
    placer->insert(placer->context, at, true, text);
}

static void spy_value(const struct placer *placer, struct base_bytes value, enum script_spy kind)
{
    open_spy(placer, offset_of(placer, value), "(", kind, "(");
    placer->insert(placer->context, offset_of(placer, value) + value.size, false, "))");
}

static void spy_comparison(const struct placer *placer, const struct script_token *mark, enum script_spy kind)
{
    placer->insert(placer->context, mark->start, false, "|" SCRIPT_SPY);
    open_spy(placer, mark->end, "", kind, "");
}

static bool follows_not(struct base_bytes condition, size_t start)
{
    struct script_scanner scanner;
    bool is_not = false;
    script_scanner_init(&scanner, (struct base_bytes){condition.data, start});
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (!script_token_is(&token, "(")) {
            is_not = script_token_is(&token, "not");
        }
    }
    return is_not;
}

/* `ok, err = f()` followed by `expect(ok, err)`: after a success, `err` may be a record or a count. A short
 * text after assert is Lua's own idiom. */
static bool is_meant_as_message(struct base_bytes source, const struct script_assertion_call *call)
{
    struct script_scanner scanner;
    script_scanner_init(&scanner, call->message);
    struct script_token name = script_scan(&scanner);
    bool is_plain_message = script_token_is(&call->name, "assert") && name.kind == SCRIPT_TOKEN_STRING;
    if (is_plain_message || script_token_is(&name, "tostring")) {
        return true;
    }
    if (name.kind != SCRIPT_TOKEN_NAME || name.end != call->message.size) {
        return false;
    }

    script_scanner_init(&scanner, (struct base_bytes){source.data, call->name.start});
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (base_bytes_equal(token.text, call->condition)) {
            struct script_scanner ahead = scanner;
            struct script_token comma = script_scan(&ahead);
            if (script_token_is(&comma, ",") && base_bytes_equal(script_scan(&ahead).text, name.text)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_read(struct base_bytes source, struct base_bytes condition,
                    const struct script_operand *operand)
{
    struct base_bytes value = {condition.data + operand->start, operand->end - operand->start};
    if (operand->kind == SCRIPT_OPERAND_NAME) {
        value = script_only_value(source, value);
    }
    struct script_suffix suffix = script_suffix_of(value);
    return script_token_is(&suffix.method, "get");
}

/* For a condition that is one comparison. */
static void spy_operands(const struct placer *placer, struct base_bytes condition,
                         const struct script_operand operands[2])
{
    static const char *const orders[] = {"<", "<=", ">", ">=", NULL};
    struct script_scanner scanner = {.text = placer->source,
                                     .at = offset_of(placer, condition) + operands[0].end,
                                     .line = 1};
    struct script_token mark = script_scan(&scanner);
    bool is_right_text =
        operands[1].kind == SCRIPT_OPERAND_LITERAL && script_scan(&scanner).kind == SCRIPT_TOKEN_STRING;

    if (script_token_is_among(&mark, orders) && is_right_text) {
        spy_comparison(placer, &mark, SCRIPT_SPY_ORDER);
    } else if (script_token_is(&mark, "==") && is_read(placer->source, condition, &operands[0]) &&
               is_read(placer->source, condition, &operands[1])) {
        spy_comparison(placer, &mark, SCRIPT_SPY_READS);
    }
}

static void spy_assertion(const struct placer *placer, const struct script_assertion_call *call)
{
    static const char *const reads[] = {"get", "elected", "ttl", NULL};
    static const char *const never_false[] = {"count",   "status", "ok",        "failed", "unknown",
                                              "offered", "role",   "term",      "commit", "applied",
                                              "p50",     "p99",    "write_gap", NULL};
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    size_t count = script_operands(call->condition, 0, call->condition.size, operands);
    for (const struct script_operand *operand = operands; operand < operands + count; operand++) {
        if (operand->is_left || operand->is_right) {
            continue;
        }
        struct base_bytes value = {call->condition.data + operand->start, operand->end - operand->start};
        struct script_suffix suffix = script_suffix_of(value);
        bool is_negated = follows_not(call->condition, operand->start);
        if (is_negated && script_token_is_among(&suffix.method, reads)) {
            spy_value(placer, value, SCRIPT_SPY_READ);
        } else if (!is_negated && count == 1 && script_token_is_among(&suffix.field, never_false)) {
            spy_value(placer, value, SCRIPT_SPY_FIELD);
            return;
        }
    }

    if (count == 2 && operands[0].is_left && operands[0].start == 0) {
        spy_operands(placer, call->condition, operands);
    }

    bool is_one_value = count == 1 && operands[0].start == 0;
    if (is_one_value && call->message.size > 0 && !is_meant_as_message(placer->source, call)) {
        size_t start = offset_of(placer, call->condition);
        placer->insert(placer->context, start + call->condition.size, false, "|" SCRIPT_SPY);
        spy_value(placer, call->message, SCRIPT_SPY_MESSAGE);
    }
}

static bool is_role_in_other_case(const struct script_token *literal)
{
    uint8_t lower[16] = {0};
    if (literal->kind != SCRIPT_TOKEN_STRING || literal->text.size > sizeof lower) {
        return false;
    }
    for (size_t i = 0; i < literal->text.size; i++) {
        lower[i] = (uint8_t)tolower(literal->text.data[i]);
    }
    struct base_bytes name = {lower, literal->text.size};
    return !base_bytes_equal(name, literal->text) && script_spy_set_has(SCRIPT_SPY_ROLE, name);
}

/* `err == "timeout"`, `leader == "m1"` and `cli:get(key) == 1`. The scanner stands behind the operator. */
static bool may_confuse_types(const struct script_token *left, struct script_scanner scanner)
{
    struct script_token right = script_scan(&scanner);
    if (right.kind != SCRIPT_TOKEN_STRING) {
        return right.kind == SCRIPT_TOKEN_NUMBER && script_token_is(left, ")");
    }
    bool is_member_name = right.text.size == 2 && right.text.data[0] == 'm' && isdigit(right.text.data[1]);
    return is_member_name || script_token_is(left, "err");
}

/* Returns SCRIPT_SPY_COUNT unless the name is that of a field with a fixed set, which lacks the literal. If the
 * script itself assigns the literal to such a field, the table is its own. */
static enum script_spy set_without(struct base_bytes source, const struct script_token *name,
                                   const struct script_token *literal)
{
    static const char *const fields[SCRIPT_SPY_COUNT] = {[SCRIPT_SPY_ROLE] = "role",
                                                         [SCRIPT_SPY_EVENT] = "type",
                                                         [SCRIPT_SPY_ALARM] = "alarm",
                                                         [SCRIPT_SPY_CODE] = "code"};
    for (enum script_spy set = SCRIPT_SPY_ROLE; set < SCRIPT_SPY_COUNT; set++) {
        if (literal->kind == SCRIPT_TOKEN_STRING && script_token_is(name, fields[set]) &&
            !script_spy_set_has(set, literal->text)) {
            const char *const own_value[] = {fields[set], "=", "$", NULL};
            return script_source_has(source, own_value, literal->text) ? SCRIPT_SPY_COUNT : set;
        }
    }
    return is_role_in_other_case(literal) ? SCRIPT_SPY_ROLE : SCRIPT_SPY_COUNT;
}

/* For `x.role == "name"` and `"name" == x.role`. The scanner stands behind the operator. */
static enum script_spy compared_set(const struct script_token *left, struct script_scanner scanner)
{
    struct script_token right = script_scan(&scanner);
    if (left->kind != SCRIPT_TOKEN_STRING) {
        return set_without(scanner.text, left, &right);
    }
    for (struct script_token dot = script_scan(&scanner); script_token_is(&dot, ".");
         dot = script_scan(&scanner)) {
        right = script_scan(&scanner);
    }
    return set_without(scanner.text, &right, left);
}

/* Lua reads a local only after the right operand, so a spy would miss what a call there assigns to it. */
static bool may_change_left(struct base_bytes source, const struct script_token *left, size_t end)
{
    bool is_variable = left->kind == SCRIPT_TOKEN_NAME && source.data[left->start - 1] != '.';
    const uint8_t *rest = source.data + left->end;
    return is_variable && (memchr(rest, '(', end - left->end) || memchr(rest, '{', end - left->end));
}

static bool would_clash(struct script_scanner scanner)
{
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        if (script_token_is(&token, SCRIPT_SPY) || script_token_is(&token, "__bor")) {
            return true;
        }
    }
    return false;
}

void script_spies_place(struct base_bytes source, size_t from, script_spy_inserter insert, void *context)
{
    const struct placer placer = {source, insert, context};
    struct script_scanner scanner = {.text = source, .at = from, .line = 1};
    if (would_clash(scanner)) {
        return;
    }

    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    size_t assertion_end = 0;
    bool is_negated = false;
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        struct script_assertion_call call;
        if (script_assertion_call_read(&before, &token, scanner, &call)) {
            assertion_end = call.end;
            is_negated = call.condition.size > strlen("not") && follows_not(call.condition, strlen("not "));
            spy_assertion(&placer, &call);
        } else if (script_token_is(&token, "==") || script_token_is(&token, "~=")) {
            enum script_spy set = compared_set(&before, scanner);
            bool asserts_difference =
                token.start < assertion_end && (is_negated || script_token_is(&token, "~="));
            if (set != SCRIPT_SPY_COUNT) {
                spy_comparison(&placer, &token, set);
            } else if (may_confuse_types(&before, scanner) ||
                       (asserts_difference && !may_change_left(source, &before, assertion_end))) {
                spy_comparison(&placer, &token, SCRIPT_SPY_UNEQUAL);
            }
        }
    }
}
