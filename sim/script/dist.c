/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/dist.h"

#include "sim/script/fields.h"
#include "sim/script/percentiles.h"
#include "sim/script/value.h"

#include <stdio.h>

static const char dist_name[] = "distribution";

static int compare_points(const uint64_t *a, const uint64_t *b)
{
    return *a < *b ? -1 : *a > *b;
}

/* By insertion: lists are short, and the order is total. */
static void sort_points(uint64_t *points, size_t count)
{
    for (size_t i = 1; i < count; i++) {
        uint64_t point = points[i];
        size_t at = i;
        for (; at > 0 && compare_points(&points[at - 1], &point) > 0; at--) {
            points[at] = points[at - 1];
        }
        points[at] = point;
    }
}

/* The memory lives as long as the state. */
static void *keep_in_state(lua_State *lua, size_t size)
{
    void *memory = lua_newuserdatauv(lua, size, 0);
    (void)luaL_ref(lua, LUA_REGISTRYINDEX);
    return memory;
}

static bool read_duration(lua_State *lua, int index, uint64_t *out)
{
    double seconds = lua_type(lua, index) == LUA_TNUMBER ? lua_tonumber(lua, index) : -1;
    if (!(seconds >= 0 && seconds * 1e9 <= (double)SCRIPT_NS_MAX)) {
        return false;
    }
    *out = (uint64_t)(seconds * 1e9 + 0.5);
    return true;
}

static bool read_range(lua_State *lua, int index, struct sim_dist *out)
{
    uint64_t low = 0;
    uint64_t high = 0;
    (void)lua_rawgeti(lua, index, 1);
    (void)lua_rawgeti(lua, index, 2);
    bool is_good = lua_rawlen(lua, index) == 2 && read_duration(lua, -2, &low) &&
                   read_duration(lua, -1, &high) && low <= high;
    lua_pop(lua, 2);
    if (is_good) {
        *out = (struct sim_dist){.kind = SIM_DIST_UNIFORM, .a_ns = low, .b = high};
    }
    return is_good;
}

/* Returns 1 if the table has that duration, and it is not 0. */
static int read_percentile(lua_State *lua, int index, const char *name, uint64_t *out)
{
    (void)lua_getfield(lua, index, name);
    bool is_read = read_duration(lua, -1, out) && *out > 0;
    lua_pop(lua, 1);
    return is_read;
}

/* `{ p50 = 4*ms, p99 = 25*ms, p999 = 80*ms, max = 2*s }` */
static bool read_percentiles(lua_State *lua, int index, struct sim_dist *out)
{
    int key_count = 0;
    for (lua_pushnil(lua); lua_next(lua, index) != 0; lua_pop(lua, 1)) {
        key_count++;
    }

    struct script_percentiles given = {0};
    int read_count = read_percentile(lua, index, "p50", &given.p50_ns) + read_percentile(lua, index, "p99", &given.p99_ns) +
                     read_percentile(lua, index, "p999", &given.p999_ns) + read_percentile(lua, index, "max", &given.max_ns);
    if (read_count != key_count || !script_percentiles_are_ordered(&given)) {
        return false;
    }

    struct script_percentile_points *storage = NULL;
    if (given.p999_ns != 0 || given.max_ns != 0) {
        storage = keep_in_state(lua, sizeof *storage);
    }
    *out = script_percentiles_fit(&given, storage);
    return true;
}

bool script_dist_read(lua_State *lua, int index, struct sim_dist *out)
{
    index = lua_absindex(lua, index);
    uint64_t constant = 0;
    const struct sim_dist *dist = luaL_testudata(lua, index, dist_name);
    if (dist) {
        *out = *dist;
        return true;
    }
    if (read_duration(lua, index, &constant)) {
        *out = (struct sim_dist){.kind = SIM_DIST_CONSTANT, .a_ns = constant};
        return true;
    }
    return lua_istable(lua, index) && (read_range(lua, index, out) || read_percentiles(lua, index, out));
}

/* The list at 1 as ascending points, kept in the state for as long as it lives. */
static void read_points(lua_State *lua, const char *call, struct sim_dist *out)
{
    if (!lua_istable(lua, 1) || lua_rawlen(lua, 1) == 0 || lua_rawlen(lua, 1) > 65536) {
        script_argument_error(lua, 1, call, "a list of 1 to 65536 durations");
    }
    size_t count = (size_t)lua_rawlen(lua, 1);
    uint64_t *points = keep_in_state(lua, count * sizeof *points);
    for (size_t i = 0; i < count; i++) {
        (void)lua_rawgeti(lua, 1, (lua_Integer)i + 1);
        points[i] = script_check_ns(lua, -1, call);
        lua_pop(lua, 1);
    }
    sort_points(points, count);
    out->points = points;
    out->point_count = (uint32_t)count;
}

/* The list at 2: for each point, the share of draws below it. */
static void read_shares(lua_State *lua, const char *call, struct sim_dist *out)
{
    uint64_t *shares = keep_in_state(lua, out->point_count * sizeof *shares);
    bool is_ascending = lua_istable(lua, 2) && lua_rawlen(lua, 2) == out->point_count;
    double previous = 0;
    for (uint32_t i = 0; i < out->point_count && is_ascending; i++) {
        double share = lua_rawgeti(lua, 2, i + 1) == LUA_TNUMBER ? lua_tonumber(lua, -1) : -1;
        lua_pop(lua, 1);
        is_ascending = share >= previous && share <= 1;
        shares[i] = is_ascending ? script_fraction_of(share) : 0;
        previous = share;
    }

    if (!is_ascending || shares[0] != 0 || previous != 1) {
        script_argument_error(lua, 2, call, "a share for each duration, ascending from 0 to 1");
    }
    out->shares = shares;
}

int script_dist_quantile(lua_State *lua)
{
    static const char call[] = "quantile(delay, share)";
    struct sim_dist dist;
    if (!script_dist_read(lua, 1, &dist)) {
        script_argument_error(lua, 1, call, "a duration, a range or a distribution");
    }
    double share = lua_type(lua, 2) == LUA_TNUMBER ? lua_tonumber(lua, 2) : -1;
    if (!(share >= 0 && share <= 1)) {
        script_argument_error(lua, 2, call, "a number from 0 to 1");
    }

    lua_pushnumber(lua, (double)sim_dist_at(&dist, script_fraction_of(share)) / 1e9);
    return 1;
}

/* The second parameter as a pure number, in millionths. */
static uint64_t check_shape(lua_State *lua, const char *call)
{
    double value = lua_type(lua, 2) == LUA_TNUMBER ? lua_tonumber(lua, 2) : -1;
    if (!(value > 0 && value <= 1000)) {
        script_argument_error(lua, 2, call, "a number above 0, at most 1000");
    }
    return (uint64_t)(value * 1e6 + 0.5);
}

int script_dist_make(lua_State *lua, enum sim_dist_kind kind)
{
    static const char *const calls[] = {
        [SIM_DIST_CONSTANT] = "constant(x)",           [SIM_DIST_UNIFORM] = "uniform(a, b)",
        [SIM_DIST_NORMAL] = "normal(mean, deviation)", [SIM_DIST_LOGNORMAL] = "lognormal(median, sigma)",
        [SIM_DIST_EXPONENTIAL] = "exponential(mean)",  [SIM_DIST_PARETO] = "pareto(min, alpha)",
        [SIM_DIST_EMPIRICAL] = "empirical{…}",
    };
    struct sim_dist dist = {.kind = kind};
    const char *call = calls[kind];
    if (kind == SIM_DIST_EMPIRICAL) {
        read_points(lua, call, &dist);
        if (!lua_isnoneornil(lua, 2)) {
            read_shares(lua, call, &dist);
        }
    } else {
        dist.a_ns = script_check_ns(lua, 1, call);
    }
    if (kind == SIM_DIST_UNIFORM || kind == SIM_DIST_NORMAL) {
        dist.b = script_check_ns(lua, 2, call);
    } else if (kind == SIM_DIST_LOGNORMAL || kind == SIM_DIST_PARETO) {
        dist.b = check_shape(lua, call);
    }
    if (kind == SIM_DIST_UNIFORM && dist.b < dist.a_ns) {
        script_argument_error(lua, 2, call, "an upper bound of at least the lower bound");
    }
    struct sim_dist *made = lua_newuserdatauv(lua, sizeof *made, 0);
    *made = dist;
    (void)luaL_newmetatable(lua, dist_name);
    script_field_flag(lua, "__metatable", 0);
    (void)lua_setmetatable(lua, -2);
    return 1;
}

/* Seconds, in as many digits as it takes. */
static void add_seconds(luaL_Buffer *text, uint64_t time_ns)
{
    char digits[40];
    (void)snprintf(digits, sizeof digits, "%.12g", (double)time_ns / 1e9);
    luaL_addstring(text, digits);
}

int script_dist_write(lua_State *lua, int index)
{
    static const char *const names[] = {
        [SIM_DIST_CONSTANT] = "constant(",       [SIM_DIST_UNIFORM] = "uniform(",
        [SIM_DIST_NORMAL] = "normal(",           [SIM_DIST_LOGNORMAL] = "lognormal(",
        [SIM_DIST_EXPONENTIAL] = "exponential(", [SIM_DIST_PARETO] = "pareto(",
        [SIM_DIST_EMPIRICAL] = "empirical({",
    };
    const struct sim_dist *dist = luaL_testudata(lua, index, dist_name);
    luaL_Buffer text;
    char digits[40];
    if (!dist) {
        return 0;
    }
    luaL_buffinit(lua, &text);
    luaL_addstring(&text, names[dist->kind]);
    for (uint32_t i = 0; i < dist->point_count; i++) {
        luaL_addstring(&text, i > 0 ? ", " : "");
        add_seconds(&text, dist->points[i]);
    }
    for (uint32_t i = 0; dist->shares && i < dist->point_count; i++) {
        (void)snprintf(digits, sizeof digits, "%s%.17g", i > 0 ? ", " : "}, {", (double)dist->shares[i] / 0x1p64);
        luaL_addstring(&text, digits);
    }
    if (dist->kind != SIM_DIST_EMPIRICAL) {
        add_seconds(&text, dist->a_ns);
    }
    if (dist->kind == SIM_DIST_UNIFORM || dist->kind == SIM_DIST_NORMAL) {
        luaL_addstring(&text, ", ");
        add_seconds(&text, dist->b);
    } else if (dist->kind == SIM_DIST_LOGNORMAL || dist->kind == SIM_DIST_PARETO) {
        (void)snprintf(digits, sizeof digits, ", %.12g", (double)dist->b / 1e6);
        luaL_addstring(&text, digits);
    }
    luaL_addstring(&text, dist->kind == SIM_DIST_EMPIRICAL ? "})" : ")");
    luaL_pushresult(&text);
    return 1;
}
