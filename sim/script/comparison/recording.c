/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/recording.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/script/assertions.h"
#include "sim/script/comparison/comparison.h"
#include "sim/script/needs.h"
#include "sim/script/params.h"
#include "sim/script/value.h"
#include "sim/world/target/target.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { CALL = 1, INPUT, OUTCOME, OPTIONS };
enum { DEPTH_MAX = 32, STEP_MAX = 1000000 };

static const char observe_call[] = "observe(call, input, outcome, {tolerance=, effect=})";

void script_recording_begin(const struct script_run *run)
{
    struct script_recording *recording = run->options->recording;
    if (recording) {
        json_decref(recording->answers);
        recording->answers = json_pack("{s[]s[]sb}", "observations", "steps", "is_complete", false);
        recording->ordinal = 0;
    }
}

uint64_t script_recording_world_seed(const struct script_run *run, uint64_t seed)
{
    const struct script_recording *recording = run->options->recording;
    return recording && recording->timing != 0 ? base_hash_u64(seed, recording->timing) : seed;
}

void script_recording_end(const struct script_run *run)
{
    if (run->options->recording) {
        bool is_complete = run->spawned > 0 && !run->tasks && !run->abandoned;
        (void)json_object_set_new(run->options->recording->answers, "is_complete", json_boolean(is_complete));
    }
}

/* --- values --- */

/* JSON has no byte strings, so these are escaped. Doubling every backslash keeps different strings different. */
static json_t *from_string(lua_State *lua, int index)
{
    size_t size = 0;
    const char *bytes = lua_tolstring(lua, index, &size);
    json_t *plain = json_stringn(bytes, size);
    bool is_utf8 = plain != NULL;
    json_decref(plain);

    char *text = sim_allocate(size * strlen("\\xff") + 1);
    char *end = text;
    for (size_t slot = 0; slot < size; slot++) {
        unsigned char byte = (unsigned char)bytes[slot];
        if (byte == '\\') {
            end += sprintf(end, "\\\\");
        } else if (byte < ' ' || (byte > '~' && !is_utf8)) {
            end += sprintf(end, "\\x%02x", byte);
        } else {
            *end++ = (char)byte;
        }
    }
    json_t *value = json_stringn(text, (size_t)(end - text));
    free(text);
    return value;
}

static json_t *from_lua(lua_State *lua, int index, int depth);

static bool is_list(lua_State *lua, int table)
{
    lua_Integer length = (lua_Integer)lua_rawlen(lua, table);
    bool has_only_places = length > 0;
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        lua_Integer place = lua_isinteger(lua, -2) ? lua_tointeger(lua, -2) : 0;
        has_only_places &= place >= 1 && place <= length;
    }
    return has_only_places;
}

static bool add_items(lua_State *lua, int table, int depth, json_t *list)
{
    bool is_good = true;
    for (lua_Integer place = 1; is_good && place <= (lua_Integer)lua_rawlen(lua, table); place++) {
        (void)lua_rawgeti(lua, table, place);
        is_good = json_array_append_new(list, from_lua(lua, lua_gettop(lua), depth + 1)) == 0;
        lua_pop(lua, 1);
    }
    return is_good;
}

static bool add_fields(lua_State *lua, int table, int depth, json_t *object)
{
    int top = lua_gettop(lua);
    bool is_good = true;
    for (lua_pushnil(lua); is_good && lua_next(lua, table) != 0; lua_settop(lua, top + 1)) {
        lua_pushvalue(lua, top + 1); /* Converting the key itself would confuse lua_next. */
        json_t *name = lua_isstring(lua, -1) ? from_string(lua, -1) : NULL;
        is_good = name && json_object_set_new(object, json_string_value(name),
                                              from_lua(lua, top + 2, depth + 1)) == 0;
        json_decref(name);
    }
    lua_settop(lua, top);
    return is_good;
}

/* Returns NULL for a value that cannot be compared. */
static json_t *from_lua(lua_State *lua, int index, int depth)
{
    int type = lua_type(lua, index);
    if (type == LUA_TNIL) {
        return json_null();
    }
    if (type == LUA_TBOOLEAN) {
        return json_boolean(lua_toboolean(lua, index));
    }
    if (type == LUA_TNUMBER) {
        int is_whole = 0;
        lua_Integer whole = lua_tointegerx(lua, index, &is_whole);
        return is_whole ? json_integer(whole) : json_real(lua_tonumber(lua, index));
    }
    if (type == LUA_TSTRING) {
        return from_string(lua, index);
    }
    if (type != LUA_TTABLE || depth == DEPTH_MAX || !lua_checkstack(lua, 4)) {
        return NULL;
    }

    json_t *table = is_list(lua, index) ? json_array() : json_object();
    if (!(json_is_array(table) ? add_items : add_fields)(lua, index, depth, table)) {
        json_decref(table);
        return NULL;
    }
    return table;
}

/* --- observe --- */

static bool is_distance(lua_State *lua, int index)
{
    return lua_type(lua, index) == LUA_TNUMBER && lua_tonumber(lua, index) >= 0;
}

/* { distance, OTHER_FIELD = factor, … }, on top of the stack. */
static bool is_growing_distance(lua_State *lua)
{
    if (!lua_istable(lua, -1)) {
        return false;
    }

    int top = lua_gettop(lua);
    bool is_good = true;
    bool has_factor = false;
    for (lua_pushnil(lua); is_good && lua_next(lua, top) != 0; lua_pop(lua, 1)) {
        bool is_factor = lua_type(lua, -2) == LUA_TSTRING;
        has_factor |= is_factor;
        is_good =
            is_distance(lua, -1) && (is_factor || (lua_isinteger(lua, -2) && lua_tointeger(lua, -2) == 1));
    }
    lua_settop(lua, top);
    return is_good && has_factor;
}

static void check_tolerances(lua_State *lua, int table)
{
    for (lua_pushnil(lua); lua_next(lua, table) != 0; lua_pop(lua, 1)) {
        if (lua_type(lua, -2) != LUA_TSTRING || !(is_distance(lua, -1) || is_growing_distance(lua))) {
            script_error(
                lua,
                "observe: tolerance: expected { FIELD = number } or { FIELD = { number, OTHER = number } "
                "}, with numbers of at least 0");
        }
    }
}

/* Leaves the tolerances and the effect on the stack; either may be nil. */
static void push_options(lua_State *lua)
{
    static const struct script_key keys[] = {{"tolerance", SCRIPT_TABLE, 0, 0, 0, NULL},
                                             {"effect", SCRIPT_ANY, 0, 0, 0, NULL}};
    char unused = 0;
    lua_settop(lua, OPTIONS);
    script_read_table(lua, OPTIONS, &(struct script_path){.call = "observe"}, keys, 2, &unused);
    if (!lua_istable(lua, OPTIONS)) {
        lua_settop(lua, OPTIONS + 2);
        return;
    }

    if (lua_getfield(lua, OPTIONS, "tolerance") == LUA_TTABLE) {
        check_tolerances(lua, OPTIONS + 1);
    }
    (void)lua_getfield(lua, OPTIONS, "effect");
}

static json_t *read_observation(lua_State *lua)
{
    static const struct {
        const char *name;
        int index;
    } parts[] = {{"call", CALL},
                 {"input", INPUT},
                 {"outcome", OUTCOME},
                 {"tolerance", OPTIONS + 1},
                 {"effect", OPTIONS + 2}};
    if (lua_type(lua, CALL) != LUA_TSTRING || lua_rawlen(lua, CALL) == 0) {
        script_argument_error(lua, CALL, observe_call, "the name of a call");
    }
    if (lua_type(lua, INPUT) != LUA_TSTRING) {
        script_argument_error(lua, INPUT, observe_call, "a string");
    }
    if (lua_isnone(lua, OUTCOME)) {
        script_argument_error(lua, OUTCOME, observe_call, "an outcome");
    }
    push_options(lua);

    json_t *observation = json_object();
    for (size_t slot = 0; slot < sizeof parts / sizeof parts[0]; slot++) {
        if (json_object_set_new(observation, parts[slot].name, from_lua(lua, parts[slot].index, 0)) != 0) {
            json_decref(observation);
            script_error(lua,
                         "observe: %s: expected only booleans, finite numbers, strings and tables of those, "
                         "nested at most %d deep",
                         parts[slot].name, DEPTH_MAX);
        }
    }
    return observation;
}

int script_call_observe(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, observe_call);
    json_t *observation = read_observation(lua);

    char note[400];
    char *outcome = json_dumps(json_object_get(observation, "outcome"),
                               JSON_SORT_KEYS | JSON_ENCODE_ANY | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(6));
    (void)snprintf(note, sizeof note, "observe %.60s: %.300s", lua_tostring(lua, CALL), outcome);
    free(outcome);
    sim_world_note(run->world, note);

    struct script_recording *recording = run->options->recording;
    if (recording) {
        script_assertion_begun(run);
        (void)json_object_set_new(observation, "step", json_integer(run->step));
        (void)json_object_set_new(observation, "ordinal", json_integer(recording->ordinal++));
        (void)json_object_set_new(observation, "time_ns",
                                  json_integer((json_int_t)sim_world_now(run->world)));
        (void)json_array_append(json_object_get(recording->answers, "observations"), observation);
    }
    json_decref(observation);
    return 0;
}

/* --- steps --- */

char *script_steps_text(const json_t *steps)
{
    size_t count = json_array_size(steps);
    size_t capacity = (count + 1) * sizeof "1000000,";
    char *text = sim_allocate(capacity);
    for (size_t first = 0; first < count;) {
        json_int_t number = json_integer_value(json_array_get(steps, first));
        size_t length = 1;
        while (first + length < count &&
               json_integer_value(json_array_get(steps, first + length)) == number + (json_int_t)length) {
            length++;
        }

        sim_text_append_item(text, capacity, ",", "%lld", number);
        if (length > 1) {
            sim_text_append(text, capacity, "..%lld", number + (json_int_t)length - 1);
        }
        first += length;
    }

    if (count == 0) {
        (void)snprintf(text, capacity, "none");
    }
    return text;
}

/* Returns 0 unless a step's number is next. */
static unsigned long take_number(const char **at)
{
    char *end = NULL;
    unsigned long number = isdigit((unsigned char)**at) ? strtoul(*at, &end, 10) : 0;
    *at = end ? end : *at;
    return number <= STEP_MAX ? number : 0;
}

static bool is_selected(lua_State *lua, const char *list, uint32_t step)
{
    if (strcmp(list, "all") == 0 || strcmp(list, "none") == 0) {
        return strcmp(list, "all") == 0;
    }

    bool is_listed = false;
    for (const char *at = list;; at++) {
        unsigned long first = take_number(&at);
        unsigned long last = first;
        if (strncmp(at, "..", 2) == 0) {
            at += 2;
            last = take_number(&at);
        }
        if (first == 0 || last < first || (*at != ',' && *at != '\0')) {
            script_error(lua,
                         "--param " SCRIPT_STEPS_PARAM
                         ": found \"%.60s\", expected all, none or steps such as 1..4,9",
                         list);
        }

        is_listed |= step >= first && step <= last;
        if (*at == '\0') {
            return is_listed;
        }
    }
}

int script_call_begin_step(lua_State *lua)
{
    static const char call[] = "begin_step(number)";
    struct script_run *run = script_run_check(lua, call);
    uint32_t step = (uint32_t)script_check_whole(lua, 1, call, 1, STEP_MAX);
    if (step <= run->step) {
        script_error(lua, "%s: found step %u after step %u, expected increasing numbers", call,
                     (unsigned)step, (unsigned)run->step);
    }

    lua_pushcfunction(lua, script_call_param);
    lua_pushliteral(lua, SCRIPT_STEPS_PARAM);
    lua_pushliteral(lua, "all");
    lua_call(lua, 2, 1);
    bool must_run = is_selected(lua, lua_tostring(lua, -1), step);

    run->step = step;
    sim_random_init(&run->state->random, script_boot_seed(run->scenario, run->options->seed), 0, step,
                    SIM_FOR_SCRIPT);
    struct script_recording *recording = run->options->recording;
    if (recording) {
        recording->ordinal = 0;
    }
    if (recording && must_run) {
        (void)json_array_append_new(json_object_get(recording->answers, "steps"), json_integer(step));
    }

    lua_pushboolean(lua, must_run);
    return 1;
}

int script_call_compared_systems(lua_State *lua)
{
    const struct script_comparison *comparison = script_target(lua)->choices.comparison;
    if (!comparison) {
        lua_pushnil(lua);
        return 1;
    }

    lua_createtable(lua, 2, 0);
    for (int build = 0; build < SCRIPT_BUILD_COUNT; build++) {
        (void)lua_pushstring(lua, comparison->targets[build]->name);
        lua_rawseti(lua, -2, build + 1);
    }
    return 1;
}
