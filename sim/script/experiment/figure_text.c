/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/experiment/figure_text.h"

#include "core/base/hash.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/state.h"

#include <assert.h>
#include <string.h>

/* Scans past the next token if it is this one. */
static bool accept_token(struct script_scanner *scanner, const char *text)
{
    struct script_scanner ahead = *scanner;
    struct script_token token = script_scan(&ahead);
    bool is_there = script_token_is(&token, text);
    if (is_there) {
        *scanner = ahead;
    }
    return is_there;
}

/* Scans from the word `experiment` past its name and the brace that opens its table. */
static bool enter_experiment(struct script_scanner *scanner)
{
    struct script_scanner ahead = *scanner;
    struct script_token token = script_scan(&ahead);
    int depth = script_token_is(&token, "(");
    bool has_name = depth > 0 || token.kind == SCRIPT_TOKEN_STRING;
    while (depth > 0 && token.kind != SCRIPT_TOKEN_END) {
        token = script_scan(&ahead);
        depth += script_token_nests(&token);
    }

    bool has_table = has_name && accept_token(&ahead, "{");
    if (has_table) {
        *scanner = ahead;
    }
    return has_table;
}

/* Lua calls a function wherever a parenthesis, a table or a string follows an expression that can name one. */
static bool is_call(const struct script_token *before, const struct script_token *token)
{
    bool is_name = before->kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(before);
    bool may_be_function = is_name || script_token_is(before, ")") || script_token_is(before, "]");
    bool is_argument =
        token->kind == SCRIPT_TOKEN_STRING || script_token_is(token, "(") || script_token_is(token, "{");
    return may_be_function && is_argument;
}

/* Scans past `figure = { … }` and its separator, if that comes next and calls nothing. Returns where the next
 * field begins, or 0. */
static size_t skip_figure(struct script_scanner *scanner)
{
    struct script_scanner ahead = *scanner;
    if (!accept_token(&ahead, "figure") || !accept_token(&ahead, "=") || !accept_token(&ahead, "{")) {
        return 0;
    }

    struct script_token before = {.kind = SCRIPT_TOKEN_MARK};
    for (int depth = 1; depth > 0;) {
        struct script_token token = script_scan(&ahead);
        if (token.kind == SCRIPT_TOKEN_END || is_call(&before, &token)) {
            return 0;
        }
        depth += script_token_nests(&token);
        before = token;
    }

    bool has_separator = accept_token(&ahead, ",") || accept_token(&ahead, ";");
    struct script_scanner behind = ahead;
    struct script_token next = script_scan(&behind);
    if (!has_separator && !script_token_is(&next, "}")) {
        return 0;
    }
    *scanner = ahead;
    return next.start;
}

uint64_t script_hash_without_figures(uint64_t hash, struct base_bytes text)
{
    uint8_t *kept = base_zalloc(&sim_memory, text.size + 1);
    size_t kept_size = 0;
    size_t copied = 0; /* The text before this offset is kept or left out already. */

    struct script_scanner scanner;
    script_scanner_init(&scanner, text);
    int depth = 0; /* 1 among the fields of an experiment. */
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         token = script_scan(&scanner)) {
        bool is_before_field = false;
        if (depth > 0) {
            depth += script_token_nests(&token);
            is_before_field = depth == 1 && (script_token_is(&token, ",") || script_token_is(&token, ";"));
        } else if (script_token_is(&token, "experiment") && enter_experiment(&scanner)) {
            depth = 1;
            is_before_field = true;
        }

        size_t from = scanner.at;
        size_t to = is_before_field ? skip_figure(&scanner) : 0;
        if (to != 0) {
            assert(copied <= from && from < to && to <= text.size);
            memcpy(kept + kept_size, text.data + copied, from - copied);
            kept_size += from - copied;
            copied = to;
        }
    }
    if (copied < text.size) {
        memcpy(kept + kept_size, text.data + copied, text.size - copied);
        kept_size += text.size - copied;
    }

    hash = base_hash_bytes(hash, (struct base_bytes){kept, kept_size});
    base_free(&sim_memory, kept, text.size + 1);
    return hash;
}
