/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/diagnostics/expect_values.h"

#include "sim/base/private_values.h"
#include "sim/base/text.h"
#include "sim/script/diagnostics/operand.h"
#include "sim/script/object.h"
#include "sim/script/run/run.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/text.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { VALUES_MAX = 8 + SCRIPT_OPERANDS_MAX, KEPT_MAX = 64 };

/* Registry key of the per-coroutine lists of triples (operand, value, second return value). Index 0
 * holds a list's length. */
static const char kept_key;

void script_push_named(lua_State *lua, lua_Debug *record, const char *name)
{
    const char *found = NULL;
    int local = 0;
    for (int i = 1; (found = lua_getlocal(lua, record, i)) != NULL; i++) {
        local = strcmp(found, name) == 0 ? i : local; /* The innermost local shadows the others. */
        lua_pop(lua, 1);
    }
    if (local > 0) {
        (void)lua_getlocal(lua, record, local);
        return;
    }
    (void)lua_getinfo(lua, "f", record);
    for (int i = 1; (found = lua_getupvalue(lua, -1, i)) != NULL; i++) {
        if (strcmp(found, name) == 0) {
            lua_remove(lua, -2);
            return;
        }
        lua_pop(lua, 1);
    }
    lua_pop(lua, 1);
    (void)lua_getglobal(lua, name);
}

bool script_found_error(lua_State *lua, int index, const char *quote, char out[80])
{
    index = lua_absindex(lua, index);
    if (luaL_getmetafield(lua, index, "__name") != LUA_TSTRING) {
        return false;
    }
    bool is_error = strcmp(lua_tostring(lua, -1), "error") == 0;
    lua_pop(lua, 1);
    if (!is_error || !lua_istable(lua, index)) {
        return false;
    }
    (void)lua_getfield(lua, index, "code");
    (void)lua_getfield(lua, index, "unknown");
    const char *code = lua_type(lua, -2) == LUA_TSTRING ? lua_tostring(lua, -2) : "";
    (void)snprintf(out, 80, "%s%.50s%s%s", quote, code, quote,
                   lua_toboolean(lua, -1) ? ", outcome unknown" : "");
    lua_pop(lua, 2);
    return true;
}

static bool is_client(lua_State *lua, int index)
{
    bool is_one =
        lua_type(lua, index) == LUA_TUSERDATA && luaL_getmetafield(lua, index, "__name") == LUA_TSTRING;
    if (is_one) {
        is_one = strcmp(lua_tostring(lua, -1), "client") == 0;
        lua_pop(lua, 1);
    }
    return is_one;
}

/* Short names first: key, type and value are more informative than create_revision. */
static int compare_names(const void *a, const void *b)
{
    const char *left = *(const char *const *)a;
    const char *right = *(const char *const *)b;
    size_t sizes[] = {strlen(left), strlen(right)};
    return sizes[0] != sizes[1] ? (sizes[0] < sizes[1] ? -1 : 1) : strcmp(left, right);
}

static void print_value(lua_State *lua, int index, char out[80]);

/* Print a record or watch event with sorted fields, so that hash order cannot leak. */
static void print_fields(lua_State *lua, int index, char out[80])
{
    enum { FIELDS_MAX = 16 };
    const char *names[FIELDS_MAX];
    size_t count = 0;
    index = lua_absindex(lua, index);
    for (lua_pushnil(lua); lua_next(lua, index) != 0; lua_pop(lua, 1)) {
        if (lua_type(lua, -2) != LUA_TSTRING || count == FIELDS_MAX) {
            lua_pop(lua, 2);
            (void)snprintf(out, 80, "a table");
            return;
        }
        names[count++] = lua_tostring(lua, -2); /* Owned by the table. */
    }
    qsort(names, count, sizeof names[0], compare_names);
    size_t used = (size_t)snprintf(out, 80, "{");
    for (size_t i = 0; i < count && used < 80; i++) {
        char value[80] = "a table";
        (void)lua_pushstring(lua, names[i]);
        if (lua_rawget(lua, index) != LUA_TTABLE) {
            print_value(lua, -1, value);
        }
        lua_pop(lua, 1);
        size_t size = strlen(names[i]) + strlen(value) + 5;
        if (used + size + strlen(", …}") >= 80) {
            used += (size_t)snprintf(out + used, 80 - used, "%s…", i > 0 ? ", " : "");
            break;
        }
        used += (size_t)snprintf(out + used, 80 - used, "%s%s = %s", i > 0 ? ", " : "", names[i], value);
    }
    (void)snprintf(out + used, 80 - used, "}");
}

/* Print a value briefly and without addresses. */
static void print_value(lua_State *lua, int index, char out[80])
{
    char number[32];
    if (script_found_error(lua, index, "\"", out)) {
        return;
    }
    switch (lua_type(lua, index)) {
    case LUA_TNUMBER:
        if (lua_isinteger(lua, index)) {
            (void)snprintf(out, 80, "%lld", (long long)lua_tointeger(lua, index));
        } else {
            script_text_number(lua_tonumber(lua, index), number);
            (void)snprintf(out, 80, "%s", number);
        }
        break;
    case LUA_TSTRING:
        if (sim_value_is_private(
                (struct base_bytes){(const uint8_t *)lua_tostring(lua, index), lua_rawlen(lua, index)})) {
            (void)snprintf(out, 80, SIM_PRIVATE_TEXT);
            break;
        }
        (void)snprintf(out, 80, "\"%.60s\"%s", lua_tostring(lua, index),
                       lua_rawlen(lua, index) > 60 ? "…" : "");
        break;
    case LUA_TTABLE:
        if (lua_rawlen(lua, index) > 0) {
            (void)snprintf(out, 80, "a table of %llu", (unsigned long long)lua_rawlen(lua, index));
        } else {
            print_fields(lua, index, out);
        }
        break;
    default:;
        bool is_named = is_client(lua, index); /* `index` may be relative to the top. */
        script_push_tostring(lua, index);
        if (is_named) {
            unsigned long machine = strtoul(lua_tostring(lua, -1) + 1, NULL, 10);
            (void)snprintf(out, 80, "c%" PRIu32, sim_client_number((uint32_t)machine));
        } else {
            (void)snprintf(out, 80, "%.70s", lua_tostring(lua, -1));
        }
        lua_pop(lua, 1);
    }
}

static void copy_token(const struct script_token *token, char out[64])
{
    size_t size = token->text.size < 63 ? token->text.size : 63;
    memcpy(out, token->text.data, size);
    out[size] = '\0';
}

struct values {
    lua_State *lua;
    const struct script_found *found;
    char *out;
    size_t size;
    size_t used;
    const char *gap; /* Separator before the next value. */
    bool is_whole;   /* The next value is the whole expression, which is already printed. */
    size_t count;
    struct base_bytes seen[VALUES_MAX];
};

static bool is_seen(const struct values *values, struct base_bytes written)
{
    for (size_t i = 0; i < values->count; i++) {
        if (base_bytes_equal(values->seen[i], written)) {
            return true;
        }
    }
    return false;
}

/* Append "written = text" if it fits. */
static void add_text(struct values *values, struct base_bytes written, const char *text)
{
    if (values->count == VALUES_MAX || values->used + 200 > values->size || is_seen(values, written)) {
        return;
    }
    size_t size = written.size < 60 ? written.size : 60;
    values->used +=
        (size_t)snprintf(values->out + values->used, values->size - values->used, "%s%.*s%s%s",
                         values->used > 0 ? values->gap : "", values->is_whole ? 0 : (int)size,
                         (const char *)written.data, values->is_whole || !text[0] ? "" : " = ", text);
    values->gap = ", ";
    values->seen[values->count++] = written;
}

static void add_value(struct values *values, struct base_bytes written)
{
    char text[80];
    print_value(values->lua, -1, text);
    add_text(values, written, text);
}

/* Look up a field under lua_pcall. Arguments: name, object. */
static int get_field(lua_State *lua)
{
    (void)lua_gettable(lua, 1);
    return 1;
}

/* Push a variable's value; false if it is no longer in scope. */
static bool push_name(const struct values *values, const char *name)
{
    const char *upvalue = NULL;
    if (values->found->record) {
        script_push_named(values->lua, values->found->record, name);
        return true;
    }
    for (int i = 1; (upvalue = lua_getupvalue(values->lua, values->found->function, i)) != NULL; i++) {
        if (strcmp(upvalue, name) == 0) {
            return true;
        }
        lua_pop(values->lua, 1);
    }
    return false;
}

/* Add a field chain such as "new.term". Calls are skipped, except for a method's receiver. */
static void add_chain(struct values *values, struct script_scanner *scanner, const struct script_token *first,
                      const uint8_t *base)
{
    lua_State *lua = values->lua;
    char name[64];
    size_t end = first->end;
    int top = lua_gettop(lua);
    if (script_token_is_unit(first)) {
        return;
    }
    copy_token(first, name);
    if (!push_name(values, name)) {
        return;
    }
    for (;;) {
        struct script_scanner ahead = *scanner;
        struct script_token next = script_scan(&ahead);
        if (!script_token_is(&next, ".")) {
            break;
        }
        struct script_token field = script_scan(&ahead);
        copy_token(&field, name);
        lua_pushcfunction(lua, get_field);
        lua_insert(lua, -2);
        (void)lua_pushstring(lua, name);
        if (lua_pcall(lua, 2, 1, 0) != LUA_OK) {
            lua_settop(lua, top);
            return;
        }
        end = field.end;
        *scanner = ahead;
    }
    /* The cluster, and a client or watch that only receives a call, say nothing that the expression does not. */
    struct script_scanner ahead = *scanner;
    struct script_token next = script_scan(&ahead);
    bool is_receiver =
        script_token_is(&next, ":") && (is_client(lua, -1) || script_object_at(lua, -1, &script_watch_class));
    if (!lua_isfunction(lua, -1) && !is_receiver && !script_object_at(lua, -1, &script_cluster_class)) {
        add_value(values, (struct base_bytes){base + first->start, end - first->start});
    }
    lua_settop(lua, top);
}

/* Add the expression's remaining variables. */
static void add_names(struct values *values, struct base_bytes expression)
{
    struct script_scanner scanner;
    struct script_token before = {.kind = SCRIPT_TOKEN_END};
    script_scanner_init(&scanner, expression);
    for (;;) {
        struct script_token token = script_scan(&scanner);
        if (token.kind == SCRIPT_TOKEN_END) {
            return;
        }
        struct script_scanner ahead = scanner;
        struct script_token next = script_scan(&ahead);
        bool is_member = script_token_is(&before, ".") || script_token_is(&before, ":");
        bool is_key = script_token_is(&next, "=");
        if (token.kind == SCRIPT_TOKEN_NAME && !is_member && !is_key && !script_token_is_keyword(&token)) {
            add_chain(values, &scanner, &token, expression.data);
        }
        before = token;
    }
}

/* --- operands --- */

/* Push this coroutine's list, or return false if it has none. */
static bool push_kept(lua_State *lua, bool is_made)
{
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &kept_key) == LUA_TNIL) {
        lua_pop(lua, 1);
        if (!is_made) {
            return false;
        }
        lua_newtable(lua);
        lua_createtable(lua, 0, 1);
        (void)lua_pushliteral(lua, "k");
        lua_setfield(lua, -2, "__mode");
        (void)lua_setmetatable(lua, -2);
        lua_pushvalue(lua, -1);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &kept_key);
    }
    (void)lua_pushthread(lua);
    if (lua_rawget(lua, -2) == LUA_TNIL) {
        lua_pop(lua, 1);
        if (!is_made) {
            lua_pop(lua, 1);
            return false;
        }
        lua_newtable(lua);
        (void)lua_pushthread(lua);
        lua_pushvalue(lua, -2);
        lua_rawset(lua, -4);
    }
    lua_remove(lua, -2);
    return true;
}

static lua_Integer kept_count(lua_State *lua, int list)
{
    (void)lua_rawgeti(lua, list, 0);
    lua_Integer count = lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return count;
}

int script_found_keep(lua_State *lua)
{
    int top = lua_gettop(lua);
    luaL_checkstack(lua, 8, NULL);
    (void)push_kept(lua, true);
    lua_Integer count = kept_count(lua, top + 1);
    count = count < KEPT_MAX ? count : 0;
    for (int i = 1; i <= 3; i++) {
        if (i <= top) {
            lua_pushvalue(lua, i);
        } else {
            lua_pushnil(lua);
        }
        lua_rawseti(lua, top + 1, count * 3 + i);
    }
    lua_pushinteger(lua, count + 1);
    lua_rawseti(lua, top + 1, 0);
    lua_settop(lua, top);
    return top - 1;
}

size_t script_found_last(lua_State *lua)
{
    if (!push_kept(lua, false)) {
        return SIZE_MAX;
    }
    bool has_any = lua_rawgeti(lua, -1, kept_count(lua, -1) * 3 - 2) == LUA_TNUMBER;
    size_t offset = has_any ? (size_t)lua_tointeger(lua, -1) : SIZE_MAX;
    lua_pop(lua, 2);
    return offset;
}

void script_found_forget(lua_State *lua)
{
    luaL_checkstack(lua, 8, NULL);
    if (push_kept(lua, false)) {
        lua_pushinteger(lua, 0);
        lua_rawseti(lua, -2, 0);
        lua_pop(lua, 1);
    }
}

/* Push an operand's captured value and second result; false if it was not evaluated. */
static bool push_operand(lua_State *lua, size_t operand)
{
    if (!push_kept(lua, false)) {
        return false;
    }
    int list = lua_gettop(lua);
    for (lua_Integer i = kept_count(lua, list); i > 0; i--) {
        (void)lua_rawgeti(lua, list, i * 3 - 2);
        bool is_it = lua_tointeger(lua, -1) == (lua_Integer)operand;
        lua_pop(lua, 1);
        if (is_it) {
            (void)lua_rawgeti(lua, list, i * 3 - 1);
            (void)lua_rawgeti(lua, list, i * 3);
            lua_remove(lua, list);
            return true;
        }
    }
    lua_pop(lua, 1);
    return false;
}

/* One side of a comparison, or a standalone value. */
struct side {
    struct base_bytes written;
    const char *type; /* NULL if the value is unknown, nil or a failed request's. */
    char text[160];   /* Empty for a literal. */
    bool is_shown;
    bool is_failed_request;
    struct base_bytes string; /* If it is one; the operand or variable keeps it alive. */
};

static void look_at_literal(struct side *side)
{
    struct script_scanner scanner;
    script_scanner_init(&scanner, side->written);
    struct script_token token = script_scan(&scanner);
    if (token.kind == SCRIPT_TOKEN_STRING) {
        side->type = "string";
    } else if (script_token_is(&token, "true") || script_token_is(&token, "false")) {
        side->type = "boolean";
    } else if (!script_token_is(&token, "nil")) {
        side->type = "number";
    }
}

/* Describe the value at `index`. `behind` is the index of its second result, or 0. */
static void look_at_value(lua_State *lua, int index, int behind, struct side *side)
{
    char error[80];
    int type = lua_type(lua, index);
    side->is_shown = true;
    side->type = type == LUA_TNIL ? NULL : lua_typename(lua, type);
    if (luaL_getmetafield(lua, index, "__name") == LUA_TSTRING) {
        side->type = lua_tostring(lua, -1); /* Class names outlive the call. */
        lua_pop(lua, 1);
    }
    if (type == LUA_TSTRING) {
        side->string.data = (const uint8_t *)lua_tolstring(lua, index, &side->string.size);
    }
    print_value(lua, index, side->text);
    if (behind > 0 && type == LUA_TBOOLEAN && script_found_error(lua, behind, "\"", error)) {
        sim_text_append(side->text, sizeof side->text, ", %s", error);
        side->type = NULL; /* The request has failed, so its type shows no mistake in the comparison. */
        side->is_failed_request = true;
    }
}

static void look_at(const struct values *values, struct base_bytes text, const struct script_operand *operand,
                    struct side *side)
{
    lua_State *lua = values->lua;
    int top = lua_gettop(lua);
    *side = (struct side){.written = {text.data + operand->start, operand->end - operand->start}};
    if (operand->kind == SCRIPT_OPERAND_LITERAL) {
        look_at_literal(side);
    } else if (operand->kind == SCRIPT_OPERAND_VALUE && push_operand(lua, operand->start)) {
        look_at_value(lua, top + 1, top + 2, side);
    } else if (operand->kind == SCRIPT_OPERAND_NAME) {
        struct script_scanner scanner;
        char name[64];
        script_scanner_init(&scanner, side->written);
        struct script_token token = script_scan(&scanner);
        while (token.kind == SCRIPT_TOKEN_MARK) {
            token = script_scan(&scanner); /* A bracket. */
        }
        copy_token(&token, name);
        if (push_name(values, name)) {
            look_at_value(lua, top + 1, 0, side);
        }
    }
    lua_settop(lua, top);
}

/* Two long strings may look the same as far as they are shown. */
static void add_difference(struct side *side, const struct side *other)
{
    struct base_bytes own = side->string;
    size_t offset = 0;
    while (offset < own.size && offset < other->string.size &&
           own.data[offset] == other->string.data[offset]) {
        offset++;
    }
    size_t used = strlen(side->text);
    size_t left = own.size - offset;
    if (offset >= 60 && left > 0) {
        (void)snprintf(side->text + used, sizeof side->text - used, " with \"%.*s\" at byte %zu",
                       (int)(left < 8 ? left : 8), (const char *)own.data + offset, offset);
    } else if (offset >= 60 && own.size < other->string.size) {
        (void)snprintf(side->text + used, sizeof side->text - used, " of %zu bytes", own.size);
    }
}

static void add_side(struct values *values, struct side *side, const struct side *other)
{
    bool differs = other && side->type && other->type && strcmp(side->type, other->type) != 0;
    if (other) {
        add_difference(side, other);
    }
    if (differs) {
        bool has_vowel = strchr("aeiou", side->type[0]) != NULL;
        sim_text_append(side->text, sizeof side->text, ", %s %.40s", has_vowel ? "an" : "a", side->type);
        if (!side->is_shown) {
            char text[160] = "";
            sim_text_append(text, sizeof text, "%.*s%s",
                            (int)(side->written.size < 60 ? side->written.size : 60),
                            (const char *)side->written.data, side->text);
            values->is_whole = true;
            add_text(values, side->written, text);
            values->is_whole = false;
            values->gap = "; ";
            return;
        }
    }
    if (side->is_shown) {
        add_text(values, side->written, side->text);
        values->gap = differs ? "; " : values->gap;
    }
}

void script_found_print(lua_State *lua, const struct script_found *found, char *out, size_t size)
{
    struct base_bytes text = base_buffer_view(&found->place->source->text);
    size_t start = (size_t)(found->expression.data - text.data);
    struct script_operand operands[SCRIPT_OPERANDS_MAX];
    struct side sides[SCRIPT_OPERANDS_MAX];
    struct values values = {.lua = lua, .found = found, .out = out, .size = size, .gap = ""};
    size_t count = script_operands(text, start, start + found->expression.size, operands);
    out[0] = '\0';
    luaL_checkstack(lua, 16, NULL);
    for (size_t i = 0; i < count; i++) {
        look_at(&values, text, &operands[i], &sides[i]);
        if (sides[i].is_failed_request && found->has_failed_request) {
            *found->has_failed_request = true;
        }
    }
    for (size_t i = 0; i < count; i++) {
        bool is_whole =
            operands[i].kind == SCRIPT_OPERAND_VALUE && sides[i].written.size == found->expression.size;
        if (!is_whole || !found->is_said) {
            values.is_whole = is_whole;
            add_side(&values, &sides[i],
                     operands[i].is_left    ? &sides[i + 1]
                     : operands[i].is_right ? &sides[i - 1]
                                            : NULL);
            values.is_whole = false;
        }
    }
    add_names(&values, found->expression);
}

/* Print the expression on one line, collapsing whitespace and comments. */
void script_found_expression(struct base_bytes expression, char *out, size_t size)
{
    struct script_scanner scanner;
    size_t used = 0;
    size_t end = 0;
    out[0] = '\0';
    script_scanner_init(&scanner, expression);
    for (;;) {
        struct script_token token = script_scan(&scanner);
        size_t length = token.end - token.start;
        bool has_gap = used > 0 && token.start > end;
        if (token.kind == SCRIPT_TOKEN_END) {
            return;
        }
        if (used + length + 6 > size) {
            (void)snprintf(out + used, size - used, "…");
            return;
        }
        used += (size_t)snprintf(out + used, size - used, "%s%.*s", has_gap ? " " : "", (int)length,
                                 (const char *)expression.data + token.start);
        end = token.end;
    }
}
