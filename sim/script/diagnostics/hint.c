/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/hint.h"

#include "sim/script/api.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/run/run.h"
#include "sim/script/syntax/tree.h"

#include <stdio.h>

enum { NAME_MAX_SIZE = 64 };

/* A call or field that may have produced nil or false. */
struct suspect {
    char name[NAME_MAX_SIZE + 1]; /* "leader(", "vote" */
    bool is_used;                 /* Its result is indexed directly. */
};

static const struct {
    const char *name;
    const char *written;
    const char *text;
} nothings[] = {
#define NOTHING(name, written, text) {name, written, text},
#include "sim/script/api.def"
};

static size_t nothing_named(const char *name)
{
    size_t slot = 0;
    while (slot < sizeof nothings / sizeof nothings[0] && strcmp(nothings[slot].name, name) != 0) {
        slot++;
    }
    return slot;
}

/* The failure of a client method's latest call, or NULL. `name` ends in "(". */
static const struct script_refusal *refusal_of(const struct script_run *run, const char *name)
{
    for (uint32_t i = 0; run && i < run->refusal_count && i < SCRIPT_REFUSALS; i++) {
        const struct script_refusal *refusal = &run->refusals[(run->refusal_count - 1 - i) % SCRIPT_REFUSALS];
        const char *method = strchr(refusal->call, ':');
        size_t size = strlen(name) - 1;
        if (method && strncmp(method + 1, name, size) == 0 && method[1 + size] == '\0') {
            return refusal;
        }
    }
    return NULL;
}

static bool can_fail(const struct script_run *run, const char *name, bool is_false)
{
    return is_false ? strchr(name, '(') && refusal_of(run, name)
                    : nothing_named(name) < sizeof nothings / sizeof nothings[0];
}

static void copy_name(const struct script_token *token, bool is_call, char out[NAME_MAX_SIZE + 1])
{
    (void)snprintf(out, NAME_MAX_SIZE + 1, "%.*s%s", (int)(token->text.size < 60 ? token->text.size : 60),
                   (const char *)token->text.data, is_call ? "(" : "");
}

/* Scan calls and fields to the end of `line` or a separating comma. Selects the first whose result is
 * indexed, otherwise the last; false if there is none. */
static bool find_suspect(struct script_scanner scanner, uint32_t line, bool ends_at_comma,
                         const struct script_run *run, bool is_false, struct suspect *out)
{
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    bool has_any = false;
    int depth = 0;
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.line <= line; token = script_scan(&scanner)) {
        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        bool is_call =
            script_token_is(&before, ":") && (script_token_is(&next, "(") || script_token_is(&next, "{"));
        char name[NAME_MAX_SIZE + 1];
        if (ends_at_comma && depth == 0 && script_token_is(&token, ",")) {
            break;
        }
        copy_name(&token, is_call, name);
        if ((is_call || script_token_is(&before, ".")) && can_fail(run, name, is_false)) {
            int inner = 0;
            do { /* Skip the call's arguments. */
                inner += is_call ? script_token_nests(&next) : 0;
                next = is_call ? script_scan(&ahead) : next;
            } while (inner > 0 && next.kind != SCRIPT_TOKEN_END);
            memcpy(out->name, name, sizeof name);
            out->is_used =
                script_token_is(&next, ":") || script_token_is(&next, ".") || script_token_is(&next, "[");
            has_any = true;
            if (out->is_used) {
                return true;
            }
        }
        depth += script_token_nests(&token);
        before = token;
    }
    return has_any;
}

/* Find the last assignment to a variable up to `line`. */
static bool find_assigned(struct base_bytes text, uint32_t line, const char *variable,
                          const struct script_run *run, bool is_false, struct suspect *out)
{
    struct script_scanner scanner;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    bool has_any = false;
    uint32_t place = 0; /* Position in a multiple assignment. */
    script_scanner_init(&scanner, text);
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.line <= line;
         before = token, token = script_scan(&scanner)) {
        bool is_name = token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&token);
        place = is_name && script_token_is(&before, ",") ? place + 1
                : script_token_is(&token, ",")           ? place
                                                         : 0;
        if (!is_name || !script_token_is(&token, variable) || script_token_is(&before, ".")) {
            continue;
        }
        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        while (script_token_is(&next, ",") ||
               (next.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&next))) {
            next = script_scan(&ahead);
        }
        if (!script_token_is(&next, "=")) {
            continue;
        }
        int depth = 0;
        for (uint32_t skipped = 0; skipped < place && next.kind != SCRIPT_TOKEN_END && next.line <= line;) {
            next = script_scan(&ahead);
            skipped += depth == 0 && script_token_is(&next, ",") ? 1 : 0;
            depth += script_token_nests(&next);
        }
        struct suspect found;
        has_any = find_suspect(ahead, next.line, true, run, is_false, &found) && !found.is_used;
        *out = has_any ? found : *out;
    }
    return has_any;
}

/* Extract the name from a Lua message such as "(local 'l')"; false if there is none. */
static bool named(const char *text, char out[NAME_MAX_SIZE + 1], bool *is_field)
{
    static const char *const kinds[] = {"(local '", "(upvalue '", "(global '", "(field '"};
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        const char *at = strstr(text, kinds[i]);
        const char *start = at ? at + strlen(kinds[i]) : NULL;
        const char *end = start ? strchr(start, '\'') : NULL;
        if (end && end - start < NAME_MAX_SIZE) {
            (void)snprintf(out, NAME_MAX_SIZE + 1, "%.*s", (int)(end - start), start);
            *is_field = i == 3;
            return true;
        }
    }
    return false;
}

/* Any argument on the line may have carried the value. */
static bool find_on_line(struct base_bytes text, uint32_t line, const struct script_run *run,
                         struct suspect *out)
{
    struct script_scanner scanner;
    struct script_scanner next;
    script_scanner_init(&next, text);
    do {
        scanner = next;
    } while (script_scan(&next).line < line && next.at < text.size);
    if (find_suspect(scanner, line, false, run, false, out)) {
        return true;
    }
    for (struct script_token token = script_scan(&scanner);
         token.kind != SCRIPT_TOKEN_END && token.line == line; token = script_scan(&scanner)) {
        char name[NAME_MAX_SIZE + 1];
        copy_name(&token, false, name);
        if (token.kind == SCRIPT_TOKEN_NAME && find_assigned(text, line, name, run, false, out)) {
            return true;
        }
    }
    return false;
}

static bool find(const struct script_run *run, const struct script_place *place, const char *text,
                 bool is_false, struct suspect *out)
{
    struct base_bytes source = base_buffer_view(&place->source->text);
    char name[NAME_MAX_SIZE + 1];
    bool is_field = false;
    if (named(text, name, &is_field)) {
        memcpy(out->name, name, sizeof name);
        return is_field ? can_fail(run, name, is_false)
                        : find_assigned(source, place->line, name, run, is_false, out);
    }
    if (is_false) {
        struct script_scanner scanner;
        script_scanner_init(&scanner, source);
        while (scanner.line < place->line && script_scan(&scanner).kind != SCRIPT_TOKEN_END) {
        }
        return find_suspect(scanner, place->line, false, run, true, out);
    }
    return find_on_line(source, place->line, run, out);
}

/* For "c.members" in place of "c:members()". */
static void hint_at_call(const struct script_place *place, char *out, size_t size)
{
    static const char *const methods[] = {"members",  "leader",   "leaders", "followers",
                                          "minority", "majority", NULL};
    const struct script_node *root = place->source->tree ? place->source->tree->root : NULL;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        const struct script_node *key = script_node_key(node, SCRIPT_NODE_INDEX);
        if (script_node_is_among(key, SCRIPT_NODE_KEY, methods) && key->line == place->line) {
            (void)snprintf(out, size, ": did you mean c:%.*s()?", (int)key->token.size,
                           (const char *)key->token.data);
            return;
        }
    }
}

void script_hint(const struct script_state *state, const struct script_place *place, const char *text,
                 char *out, size_t size)
{
    bool is_false = strstr(text, "a boolean value") != NULL;
    bool is_nil = strstr(text, "a nil value") || strstr(text, " nil with ") || strstr(text, " with nil") ||
                  (strstr(text, ": found nothing, expected ") && !strstr(text, "with a colon"));
    struct suspect suspect = {.is_used = false};
    size_t used = strlen(out);
    if (place->source && (strstr(text, "a function value") || strstr(text, "got function"))) {
        hint_at_call(place, out + used, size - used);
    }
    if (!place->source || !(is_false || is_nil) || !find(state->run, place, text, is_false, &suspect)) {
        return;
    }
    if (is_false) {
        const struct script_refusal *refusal = refusal_of(state->run, suspect.name);
        (void)snprintf(out + used, size - used, ": %s returned false, \"%s\"%s", refusal->call, refusal->code,
                       refusal->is_unknown ? ", outcome unknown" : "");
        return;
    }
    size_t slot = nothing_named(suspect.name);
    (void)snprintf(out + used, size - used, ": %s is nil %s", nothings[slot].written, nothings[slot].text);
}
