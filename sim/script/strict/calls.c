/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/strict/calls.h"

#include "sim/script/diagnostics/operand.h"

#include <string.h>

bool script_token_is_among(const struct script_token *token, const char *const *names)
{
    for (; *names; names++) {
        if (script_token_is(token, *names)) {
            return true;
        }
    }
    return false;
}

struct base_bytes script_only_result(struct base_bytes function)
{
    static const char *const other_ways[] = {"if", "for", "while", "repeat", "function", NULL};
    struct base_bytes result = {.data = function.data};
    struct script_scanner scanner;
    script_scanner_init(&scanner, function);
    struct script_token token = script_scan(&scanner);
    if (!script_token_is(&token, "function")) {
        return result;
    }

    while (!script_token_is(&token, "return")) {
        struct script_token before = token;
        token = script_scan(&scanner);
        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        bool calls_helper = token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&token) &&
                            script_token_is(&next, "(") && !script_token_is(&before, ":");
        if (token.kind == SCRIPT_TOKEN_END || calls_helper || script_token_is_among(&token, other_ways)) {
            return result;
        }
    }
    (void)script_operands_returned(function, &result);
    return result;
}

bool script_assertion_call_read(const struct script_token *before, const struct script_token *token,
                                struct script_scanner after, struct script_assertion_call *out)
{
    static const char *const immediate[] = {"expect", "assert", NULL};
    static const char *const polls[] = {"eventually", "always", NULL};
    static const char *const of_other_function[] = {".", ":", "function", NULL};
    bool is_poll = script_token_is_among(token, polls);
    if (!(is_poll || script_token_is_among(token, immediate)) ||
        script_token_is_among(before, of_other_function)) {
        return false;
    }
    struct script_token bracket = script_scan(&after);
    if (!script_token_is(&bracket, "(")) {
        return false;
    }

    struct base_bytes first = script_scan_argument(&after);
    *out = (struct script_assertion_call){.name = *token,
                                          .is_poll = is_poll,
                                          .condition = first,
                                          .end = after.at};
    if (is_poll) {
        out->condition = script_only_result(first);
    } else if (after.text.data[after.at - 1] == ',') {
        out->message = script_scan_argument(&after);
    }
    return true;
}

struct script_suffix script_suffix_of(struct base_bytes expression)
{
    static const char *const links[] = {".", ":", "(", "{", "[", NULL};
    const struct script_suffix none = {.field.kind = SCRIPT_TOKEN_END, .method.kind = SCRIPT_TOKEN_END};
    struct script_suffix suffix = none;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    struct script_scanner scanner;
    int depth = 0;
    script_scanner_init(&scanner, expression);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         depth += script_token_nests(&token), before = token, token = script_scan(&scanner)) {
        if (depth > 0) {
            continue;
        }
        if (script_token_is_keyword(&token) ||
            (token.kind == SCRIPT_TOKEN_MARK && !script_token_is_among(&token, links))) {
            return none;
        }

        bool is_arguments = suffix.method.kind == SCRIPT_TOKEN_NAME && suffix.method.start == before.start;
        if (!is_arguments) {
            suffix = none;
        }
        if (script_token_is(&before, ".")) {
            suffix.field = token;
        } else if (script_token_is(&before, ":")) {
            suffix.method = token;
        }
    }
    return suffix;
}

struct base_bytes script_only_value(struct base_bytes source, struct base_bytes name)
{
    const struct base_bytes none = {.data = source.data};
    struct base_bytes value = none;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    struct script_scanner scanner;
    script_scanner_init(&scanner, source);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        if (token.kind != SCRIPT_TOKEN_NAME || !base_bytes_equal(token.text, name) ||
            script_token_is(&before, ".")) {
            continue;
        }

        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        if (script_token_is(&before, "local") && script_token_is(&next, "<")) { /* <const> */
            (void)script_scan(&ahead);
            (void)script_scan(&ahead);
            next = script_scan(&ahead);
        }
        bool is_alone = !script_token_is(&next, ",");
        while (script_token_is(&next, ",") || script_token_is(&next, ".")) {
            (void)script_scan(&ahead);
            next = script_scan(&ahead);
        }
        if (!script_token_is(&next, "=") && !script_token_is(&next, "[")) {
            continue;
        }
        if (value.size > 0 || !is_alone || !script_token_is(&before, "local")) {
            return none;
        }

        const uint8_t *start = source.data + next.end;
        const uint8_t *end = memchr(start, '\n', source.size - next.end);
        value = (struct base_bytes){start, end ? (size_t)(end - start) + 1 : source.size - next.end};
    }
    return value;
}

struct script_token script_resolve_number(struct base_bytes source, struct script_token token)
{
    if (token.kind != SCRIPT_TOKEN_NAME) {
        return token;
    }

    struct script_scanner scanner;
    script_scanner_init(&scanner, script_only_value(source, token.text));
    struct script_token value = script_scan(&scanner);
    return value.kind == SCRIPT_TOKEN_NUMBER && script_scan(&scanner).kind == SCRIPT_TOKEN_END ? value
                                                                                               : token;
}

bool script_is_own_table(struct base_bytes source, const struct script_token *name)
{
    struct script_scanner scanner;
    bool is_own = false;
    script_scanner_init(&scanner, source);
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.text.data < name->text.data; token = script_scan(&scanner)) {
        struct script_scanner ahead = scanner;
        if (script_token_is(&token, "local") && base_bytes_equal(script_scan(&ahead).text, name->text)) {
            struct script_token mark = script_scan(&ahead);
            struct script_token value = script_scan(&ahead);
            is_own = script_token_is(&mark, "=") &&
                     (script_token_is(&value, "{") || script_token_is(&value, "json"));
        }
    }
    return is_own;
}

struct base_bytes script_scan_group(struct script_scanner *scanner)
{
    const size_t start = scanner->at;
    int depth = 0;
    struct script_token token;
    do {
        token = script_scan(scanner);
        depth += script_token_nests(&token);
    } while (depth > 0 && token.kind != SCRIPT_TOKEN_END);
    return (struct base_bytes){scanner->text.data + start, scanner->at - start};
}

static bool begins_with(struct script_scanner scanner, const char *const *pattern, struct base_bytes word)
{
    for (; *pattern; pattern++) {
        const struct script_token token = script_scan(&scanner);
        bool is_any = strcmp(*pattern, "?") == 0;
        bool is_word = strcmp(*pattern, "$") == 0 && base_bytes_equal(token.text, word);
        if (!is_any && !is_word && !script_token_is(&token, *pattern)) {
            return false;
        }
    }
    return true;
}

bool script_source_has(struct base_bytes source, const char *const *pattern, struct base_bytes word)
{
    struct script_scanner scanner;
    script_scanner_init(&scanner, source);
    while (!begins_with(scanner, pattern, word)) {
        if (script_scan(&scanner).kind == SCRIPT_TOKEN_END) {
            return false;
        }
    }
    return true;
}
