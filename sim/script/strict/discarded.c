/* Finds statements that discard the result of a check. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/lint.h"

#include "sim/script/diagnostics/operand.h"
#include "sim/script/strict/calls.h"

/* A name after one of these tokens cannot continue an expression. */
static bool ends_statement(const struct script_token *token)
{
    static const char *const endings[] = {")",    "}",      "]",    ";",     "end", "do", "then",
                                          "else", "repeat", "true", "false", "nil", NULL};
    return script_token_is_among(token, endings) ||
           (token->kind != SCRIPT_TOKEN_MARK && !script_token_is_keyword(token));
}

/* If `source` is not empty, the options may also be in one of its local variables. */
static bool has_deadline(struct base_bytes source, struct base_bytes arguments)
{
    struct script_scanner scanner;
    script_scanner_init(&scanner, arguments);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        bool is_table =
            source.size > 0 && token.kind == SCRIPT_TOKEN_NAME && script_is_own_table(source, &token);
        if (script_token_is(&token, "within") ||
            (is_table && has_deadline((struct base_bytes){0}, script_only_value(source, token.text)))) {
            return true;
        }
    }
    return false;
}

/* For a statement like `watches[1]:next { within = 1*s }`. The scanner stands after its first name. */
static bool discards_deadline(struct script_scanner scanner, struct script_token *method)
{
    static const char *const methods[] = {"add_member", "remove_member", "change_members", "restore", "exec",
                                          "lock",       "elect",         "next",           NULL};
    static const char *const brackets[] = {"(", "{", "[", NULL};
    struct base_bytes arguments = {0}; /* Of the last suffix, if that calls one of the methods. */

    for (;;) {
        struct script_scanner ahead = scanner;
        const struct script_token link = script_scan(&ahead);
        bool is_method = script_token_is(&link, ":");
        bool is_named = is_method || script_token_is(&link, ".");
        if (!is_named && link.kind != SCRIPT_TOKEN_STRING && !script_token_is_among(&link, brackets)) {
            return arguments.size > 0 && has_deadline(scanner.text, arguments);
        }

        scanner = is_named ? ahead : scanner;
        *method = is_method ? script_scan(&scanner) : link;
        arguments = script_scan_group(&scanner);
        arguments.size = is_method && script_token_is_among(method, methods) ? arguments.size : 0;
    }
}

static bool is_api_object(struct base_bytes source, const struct script_token *name)
{
    static const char *const constructors[] = {"client", "watch", NULL};
    const struct script_suffix suffix = script_suffix_of(script_only_value(source, name->text));
    return script_token_is_among(&suffix.method, constructors);
}

/* The author's own method of that name may check its deadline itself. */
static bool defines_method(const struct script_sources *sources, struct base_bytes name)
{
    static const char *const definitions[][5] = {{"function", "?", ":", "$"},
                                                 {"function", "?", ".", "$"},
                                                 {"$", "=", "function"}};
    for (uint32_t slot = 0; slot < sources->count; slot++) {
        for (size_t i = 0; i < sizeof definitions / sizeof definitions[0]; i++) {
            if (script_source_has(base_buffer_view(&sources->items[slot].text), definitions[i], name)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_comparison(struct base_bytes expression)
{
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    return script_operands(expression, 0, expression.size, operands) == 2 && operands[0].is_left;
}

/* `pcall(function() assert(a == b) end)` */
static bool discards_condition(const struct script_token *name, struct script_scanner scanner)
{
    bool catches_errors = script_token_is(name, "pcall") || script_token_is(name, "xpcall");
    if (script_token_is(name, "coroutine")) {
        (void)script_scan(&scanner);
        const struct script_token function = script_scan(&scanner);
        catches_errors = script_token_is(&function, "resume");
    }
    if (!catches_errors) {
        return false;
    }
    (void)script_scan(&scanner);
    struct base_bytes function = script_scan_argument(&scanner);

    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    script_scanner_init(&scanner, function);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        struct script_assertion_call call;
        if (script_token_is(&token, "assert") &&
            script_assertion_call_read(&before, &token, scanner, &call) && is_comparison(call.condition)) {
            return true;
        }
    }
    return false;
}

void script_lint_discarded(struct script_lint *lint, const struct script_sources *sources,
                           const struct script_source *source)
{
    struct script_scanner scanner;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    script_scanner_init(&scanner, base_buffer_view(&source->text));
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        if (token.kind != SCRIPT_TOKEN_NAME || !ends_statement(&before)) {
            continue;
        }
        if (discards_condition(&token, scanner)) {
            script_lint_report(lint, source->path, token.line,
                               "the result of the check inside %.*s is discarded; use expect there",
                               (int)token.text.size, (const char *)token.text.data);
        }

        struct script_token method = token;
        if (!script_token_is_keyword(&token) && discards_deadline(scanner, &method) &&
            (is_api_object(scanner.text, &token) || !defines_method(sources, method.text))) {
            script_lint_report(lint, source->path, token.line,
                               "%.*s reports a missed deadline in its result, which is discarded; pass it to "
                               "expect, or assign it to _",
                               (int)method.text.size, (const char *)method.text.data);
        }
    }
}
