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

/* The scanner stands before the arguments. */
static bool discards_deadline(struct script_scanner scanner)
{
    bool has_within = false;
    int depth = 0;
    struct script_token token;
    do {
        token = script_scan(&scanner);
        has_within |= script_token_is(&token, "within");
        depth += script_token_nests(&token);
    } while (depth > 0 && token.kind != SCRIPT_TOKEN_END);

    token = script_scan(&scanner);
    return has_within && !script_token_is(&token, ":") && !script_token_is(&token, ".");
}

static bool is_comparison(struct base_bytes expression)
{
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    return script_operands(expression, 0, expression.size, operands) == 2 && operands[0].is_left;
}

/* `pcall(function() assert(a == b) end)` and `spawn(function() return a == b end)` */
static bool discards_condition(const struct script_token *name, struct script_scanner scanner)
{
    bool is_spawn = script_token_is(name, "spawn");
    if (!is_spawn && !script_token_is(name, "pcall") && !script_token_is(name, "xpcall")) {
        return false;
    }
    (void)script_scan(&scanner);
    struct base_bytes function = script_scan_argument(&scanner);
    if (is_spawn) {
        return is_comparison(script_only_result(function));
    }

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

void script_lint_discarded(struct script_lint *lint, const struct script_source *source)
{
    static const char *const methods[] = {"add_member", "remove_member", "change_members", "restore", "exec",
                                          "lock",       "elect",         "next",           NULL};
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

        struct script_scanner ahead = scanner;
        struct script_token colon = script_scan(&ahead);
        struct script_token method = script_scan(&ahead);
        if (script_token_is(&colon, ":") && script_token_is_among(&method, methods) &&
            discards_deadline(ahead)) {
            script_lint_report(lint, source->path, token.line,
                               "%.*s reports a missed deadline in its result, which is discarded; pass it to "
                               "expect, or assign it to _",
                               (int)method.text.size, (const char *)method.text.data);
        }
    }
}
