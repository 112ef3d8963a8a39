/* Free names are found with Lua's own compiler: the file is wrapped in a function that declares the
 * candidates as locals, and those that become upvalues are free. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/warnings.h"

#include "sim/script/api.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/file.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/lint.h"
#include "sim/script/strict/mistakes.h"
#include "sim/target/target.h"

#include <inttypes.h>
#include <stdlib.h>

enum { NAMES_MAX = 4096, BATCH = 100, DOUBTS_MAX = 20 };

/* A possible global. */
struct name {
    struct base_bytes text;
    uint32_t line; /* First occurrence. */
    bool is_free;
};

struct names {
    struct name items[NAMES_MAX];
    size_t count;
};

/* Lua's own function, rather than c:load or a variable for its result. */
static bool calls_load(const struct script_token *before, const struct script_token *token,
                       struct script_scanner after)
{
    if (!script_token_is(token, "load") || script_token_is(before, ":") || script_token_is(before, ".")) {
        return false;
    }
    struct script_token next = script_scan(&after);
    return script_token_is(&next, "(") || next.kind == SCRIPT_TOKEN_STRING;
}

/* True if the sources can define globals dynamically. */
static bool is_dynamic(const struct script_sources *sources)
{
    for (uint32_t i = 0; i < sources->count; i++) {
        struct script_scanner scanner;
        struct script_token before = {.kind = SCRIPT_TOKEN_END};
        script_scanner_init(&scanner, base_buffer_view(&sources->items[i].text));
        for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
             before = token, token = script_scan(&scanner)) {
            if (script_token_is(&token, "_G") || script_token_is(&token, "_ENV") ||
                calls_load(&before, &token, scanner)) {
                return true;
            }
            bool is_required = false;
            if (!script_token_is(&token, "require")) {
                continue;
            }
            struct script_token module = script_scan(&scanner);
            module = script_token_is(&module, "(") ? script_scan(&scanner) : module;
            for (uint32_t other = 1; other < sources->count; other++) {
                is_required =
                    is_required || base_bytes_equal(module.text, base_bytes_of(sources->items[other].module));
            }
            if (!is_required) {
                return true; /* A file loaded at run time can define anything. */
            }
        }
    }
    return false;
}

static void gather(lua_State *lua, struct base_bytes text, struct names *names)
{
    struct script_scanner scanner;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    names->count = 0;
    script_scanner_init(&scanner, text);
    for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;
         before = token, token = script_scan(&scanner)) {
        bool is_member = script_token_is(&before, ".") || script_token_is(&before, ":");
        bool is_known = token.kind != SCRIPT_TOKEN_NAME || is_member || script_token_is_keyword(&token);
        for (size_t i = 0; i < names->count && !is_known; i++) {
            is_known = base_bytes_equal(names->items[i].text, token.text);
        }
        if (is_known || names->count == NAMES_MAX) {
            continue;
        }
        (void)lua_pushlstring(lua, (const char *)token.text.data, token.text.size);
        (void)lua_getglobal(lua, lua_tostring(lua, -1));
        if (lua_isnil(lua, -1)) {
            names->items[names->count++] = (struct name){.text = token.text, .line = token.line};
        }
        lua_pop(lua, 2);
    }
}

/* Compile the text inside a function that declares these names. */
static bool compile(lua_State *lua, struct base_bytes text, const struct name *names, size_t count,
                    bool is_constant)
{
    luaL_Buffer code;
    luaL_buffinit(lua, &code);
    luaL_addstring(&code, "local ");
    for (size_t i = 0; i < count; i++) {
        luaL_addstring(&code, i > 0 ? "," : "");
        luaL_addlstring(&code, (const char *)names[i].text.data, names[i].text.size);
        luaL_addstring(&code, is_constant ? "<const>" : "");
    }
    luaL_addstring(&code, " = nil return function(...) ");
    luaL_addlstring(&code, (const char *)text.data, text.size);
    luaL_addstring(&code, "\nend");
    luaL_pushresult(&code);
    size_t size = 0;
    const char *data = lua_tolstring(lua, -1, &size);
    bool is_good = luaL_loadbufferx(lua, data, size, "=doubt", "t") == LUA_OK;
    lua_remove(lua, -2);
    return is_good;
}

static void find_free(lua_State *lua, struct base_bytes text, struct names *names)
{
    for (size_t from = 0; from < names->count; from += BATCH) {
        size_t count = names->count - from < BATCH ? names->count - from : BATCH;
        const char *upvalue = NULL;
        if (compile(lua, text, &names->items[from], count, false) && lua_pcall(lua, 0, 1, 0) == LUA_OK) {
            for (int i = 1; (upvalue = lua_getupvalue(lua, -1, i)) != NULL; i++) {
                for (size_t name = from; name < from + count; name++) {
                    bool is_it = base_bytes_equal(names->items[name].text, base_bytes_of(upvalue));
                    names->items[name].is_free = names->items[name].is_free || is_it;
                }
                lua_pop(lua, 1);
            }
        }
        lua_pop(lua, 1);
    }
}

/* True if any source assigns to the name. */
static bool is_assigned(lua_State *lua, const struct script_sources *sources, const struct name *name)
{
    for (uint32_t i = 0; i < sources->count; i++) {
        bool is_good = compile(lua, base_buffer_view(&sources->items[i].text), name, 1, true);
        bool is_refused = !is_good && strstr(lua_tostring(lua, -1), "const variable");
        lua_pop(lua, 1);
        if (is_refused) {
            return true;
        }
    }
    return false;
}

/* A misspelt assignment, or an option that has slipped out of its table, creates such a global. */
static bool is_never_read(const struct script_sources *sources, const struct name *name)
{
    for (uint32_t i = 0; i < sources->count; i++) {
        struct script_scanner scanner;
        script_scanner_init(&scanner, base_buffer_view(&sources->items[i].text));
        for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;) {
            bool is_name = token.kind == SCRIPT_TOKEN_NAME && base_bytes_equal(token.text, name->text);
            token = script_scan(&scanner);
            if (is_name && !script_token_is(&token, "=")) {
                return false;
            }
        }
    }
    return name->text.data[0] != '_';
}

static void doubt_names(const struct script_file *file, struct script_lint *lint)
{
    struct script_state *state = script_state_new(file->sources, NULL, 0, 0);
    lua_pushnumber(state->lua, 1);
    lua_setglobal(state->lua, "E"); /* Defined during a run. */
    struct names *names = base_alloc(&script_memory, sizeof *names);
    size_t doubts = 0;
    for (uint32_t i = 0; i < file->sources->count && !is_dynamic(file->sources); i++) {
        const struct script_source *source = &file->sources->items[i];
        gather(state->lua, base_buffer_view(&source->text), names);
        find_free(state->lua, base_buffer_view(&source->text), names);
        for (size_t name = 0; name < names->count && doubts < DOUBTS_MAX; name++) {
            const struct name *one = &names->items[name];
            if (!one->is_free) {
                continue;
            }
            if (is_assigned(state->lua, file->sources, one)) {
                if (i == 0 && is_never_read(file->sources, one)) {
                    script_lint_report(lint, source->path, one->line,
                                       "the global \"%.*s\" is assigned, but never read", (int)one->text.size,
                                       (const char *)one->text.data);
                }
                continue;
            }
            (void)lua_pushlstring(state->lua, (const char *)one->text.data, one->text.size);
            char hint[128];
            script_api_hint_global(lua_tostring(state->lua, -1), hint, sizeof hint);
            script_lint_report(lint, source->path, one->line, "\"%s\" is not defined%s",
                               lua_tostring(state->lua, -1), hint);
            lua_pop(state->lua, 1);
            doubts++;
        }
    }
    base_free(&script_memory, names, sizeof *names);
    script_state_free(state);
}

/* For an option usually given in milliseconds, the number of seconds that is suspicious. */
static double usual_max(const struct script_token *key)
{
    static const struct {
        const char *name;
        double seconds;
    } keys[] = {{"heartbeat", 5},        {"tick", 5},     {"latency", 5},   {"sync", 5},   {"election", 50},
                {"election_spread", 50}, {"within", 500}, {"timeout", 500}, {"stall", 500}};
    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++) {
        if (key->kind == SCRIPT_TOKEN_NAME && script_token_is(key, keys[i].name)) {
            return keys[i].seconds;
        }
    }
    return 0;
}

/* Whether the offset lies in a table with units of its own: one that becomes JSON, or whose fields the script scales. */
static bool is_in_data(struct base_bytes text, size_t offset)
{
    static const char *const encoded[] = {"encode", "(", "$", NULL};
    static const char *const scaled[] = {"$", ".", "?", "*", "ms", NULL};
    struct script_scanner scanner;
    script_scanner_init(&scanner, text);
    for (struct script_token first = script_scan(&scanner); first.start < offset;
         first = script_scan(&scanner)) {
        bool is_argument = script_token_is(&first, "json");
        if (!is_argument && !script_token_is(&first, "local")) {
            continue;
        }

        /* Either `json.encode` or `local name =`, and then the brackets. */
        struct script_scanner ahead = scanner;
        const struct base_bytes name = script_scan(&ahead).text;
        (void)script_scan(&ahead);
        (void)script_scan_group(&ahead);
        if (ahead.at > offset && (is_argument || script_source_has(text, encoded, name) ||
                                  script_source_has(text, scaled, name))) {
            return true;
        }
    }
    return false;
}

/* Warn about durations without a unit: "heartbeat = 100", "latency = { 5, 20 }". */
static void doubt_durations(const struct script_source *source, struct script_lint *lint)
{
    struct script_scanner scanner;
    size_t doubts = 0;
    script_scanner_init(&scanner, base_buffer_view(&source->text));
    for (struct script_token key = script_scan(&scanner); key.kind != SCRIPT_TOKEN_END && doubts < DOUBTS_MAX;
         key = script_scan(&scanner)) {
        struct script_scanner ahead = scanner;
        double max = usual_max(&key);
        struct script_token token = script_scan(&ahead);
        if (max == 0 || !script_token_is(&token, "=")) {
            continue;
        }
        token = script_scan(&ahead);
        token = script_token_is(&token, "{") ? script_scan(&ahead) : token;
        token = script_resolve_number(scanner.text, token);
        struct script_token next = script_scan(&ahead);
        char number[32];
        (void)snprintf(number, sizeof number, "%.*s", (int)(token.text.size < 31 ? token.text.size : 31),
                       (const char *)token.text.data);
        bool is_bare =
            script_token_is(&next, ",") || script_token_is(&next, "}") || script_token_is(&next, ";");
        if (token.kind == SCRIPT_TOKEN_NUMBER && is_bare && strtod(number, NULL) >= max &&
            !is_in_data(scanner.text, key.start)) {
            script_lint_report(lint, source->path, key.line, "%.*s = %s is %s seconds: did you mean %s*ms?",
                               (int)key.text.size, (const char *)key.text.data, number, number, number);
            doubts++;
        }
    }
}

static void doubt_scenarios(const struct script_file *file, struct script_lint *lint)
{
    for (uint32_t i = 1; i < file->count; i++) {
        for (uint32_t before = 0; before < i; before++) {
            if (strcmp(file->scenarios[i].name, file->scenarios[before].name) == 0) {
                script_lint_report(lint, file->scenarios[i].file, file->scenarios[i].line,
                                   "duplicate scenario name \"%s\" (also on line %" PRIu32
                                   "): --scenario cannot distinguish them",
                                   file->scenarios[i].name, file->scenarios[before].line);
                break;
            }
        }
    }
}

static void doubt_all(const struct script_file *file, struct script_lint *lint)
{
    void *before = script_locale_enter();
    doubt_names(file, lint);
    for (uint32_t i = 0; i < file->sources->count; i++) {
        doubt_durations(&file->sources->items[i], lint);
        script_lint_assertions(lint, &file->sources->items[i]);
        if (file->count > 0 && script_deadlines_bind(&file->scenarios[0])) {
            script_lint_discarded(lint, file->sources, &file->sources->items[i]);
        }
    }
    doubt_scenarios(file, lint);
    script_locale_leave(before);
}

void script_doubt(const struct script_file *file, FILE *out)
{
    doubt_all(file, &(struct script_lint){.out = out});
}

bool script_lint_strict(const struct script_file *file, char error[SCRIPT_TEXT_MAX])
{
    bool is_strict = false;
    for (uint32_t i = 0; i < file->count; i++) {
        is_strict |= file->scenarios[i].is_strict || script_file_target(file)->is_strict;
    }

    struct script_lint lint = {.out = NULL};
    if (is_strict) {
        doubt_all(file, &lint);
    }
    memcpy(error, lint.error, sizeof lint.error);
    return lint.error[0] == '\0';
}

static bool has_end(struct base_bytes text, struct base_bytes part, bool is_front)
{
    size_t from = text.size - part.size;
    return part.size > 0 && part.size <= text.size &&
           memcmp(text.data + (is_front ? 0 : from), part.data, part.size) == 0;
}

bool script_may_ask(const struct script_file *file, const char *param)
{
    struct base_bytes name = base_bytes_of(param);
    for (uint32_t i = 0; i < file->sources->count; i++) {
        struct script_scanner scanner;
        struct script_token before = {.kind = SCRIPT_TOKEN_END};
        script_scanner_init(&scanner, base_buffer_view(&file->sources->items[i].text));
        for (struct script_token token = script_scan(&scanner); token.kind != SCRIPT_TOKEN_END;) {
            struct script_token next = script_scan(&scanner);
            bool is_text = token.kind == SCRIPT_TOKEN_STRING;
            bool is_key = token.kind == SCRIPT_TOKEN_NAME && script_token_is(&next, "=") &&
                          (script_token_is(&before, "{") || script_token_is(&before, ","));
            if (((is_text || is_key) && base_bytes_equal(token.text, name)) ||
                (is_text && script_token_is(&next, "..") && has_end(name, token.text, true)) ||
                (is_text && script_token_is(&before, "..") && has_end(name, token.text, false))) {
                return true;
            }
            before = token;
            token = next;
        }
    }
    return false;
}
