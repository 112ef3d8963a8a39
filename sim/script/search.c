/* Independent draws leave gaps: eight draws from six values miss one of them nine times in ten. choose_evenly() deals
 * like cards instead. Consecutive seeds take turns, and each round of as many turns as the list has items goes through
 * one permutation of it. The permutation depends only on the name and the round's number. A seed therefore still
 * determines its run alone, and two parameters meet in ever new combinations. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/search.h"

#include "core/base/hash.h"
#include "sim/base/environment.h"
#include "sim/base/utf8.h"
#include "sim/check/evidence.h"
#include "sim/check/limits.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/script/condition.h"
#include "sim/script/inventory/tried.h"
#include "sim/script/needs.h"
#include "sim/script/run/run.h"
#include "sim/script/value.h"

#include <assert.h>

/* Their addresses are keys of the registry. All are nil, and so 0, while a file is only read. */
static const char turn_key;
static const char seeds_per_turn_key;
static const char skipped_seeds_key; /* Earlier seeds to which choose_in_turn gave another item. */

static uint64_t get_number(lua_State *lua, const char *key)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, key);
    uint64_t number = (uint64_t)lua_tointeger(lua, -1);
    lua_pop(lua, 1);
    return number;
}

static void set_number(lua_State *lua, const char *key, uint64_t number)
{
    lua_pushinteger(lua, (lua_Integer)number);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, key);
}

void script_search_set_seed(lua_State *lua, uint64_t seed, uint64_t seeds_per_boot)
{
    uint64_t seeds_per_turn = seeds_per_boot > 1 ? seeds_per_boot : 1;
    set_number(lua, &seeds_per_turn_key, seeds_per_turn);
    set_number(lua, &turn_key, (seed - 1 - get_number(lua, &skipped_seeds_key)) / seeds_per_turn);
}

static uint64_t check_list(lua_State *lua, int index, const char *call)
{
    if (!lua_istable(lua, index)) {
        script_argument_error(lua, index, call, "a list");
    }
    uint64_t count = lua_rawlen(lua, index);
    if (count == 0) {
        script_error(lua, "%s: found an empty list", call);
    }
    return count;
}

/* Follows one slot through a Fisher-Yates shuffle. */
static uint64_t slot_of(const char *name, uint64_t turn, uint64_t count)
{
    uint64_t key = base_hash_u64(0, turn / count);
    for (const char *letter = name; *letter != '\0'; letter++) {
        key = base_hash_u64(key, (unsigned char)*letter);
    }
    uint64_t slot = turn % count;
    for (uint64_t last = count - 1; last > 0; last--) {
        key = base_hash_u64(key, last);
        uint64_t other = (key >> 24) % (last + 1);
        if (slot == last) {
            slot = other;
        } else if (slot == other) {
            slot = last;
        }
    }
    assert(slot < count);
    return slot;
}

int script_call_choose_evenly(lua_State *lua)
{
    static const char call[] = "choose_evenly(name, list)";
    const char *name = script_check_text(lua, 1, call);
    uint64_t count = check_list(lua, 2, call);
    uint64_t turn = get_number(lua, &turn_key);
    (void)lua_rawgeti(lua, 2, (lua_Integer)slot_of(name, turn, count) + 1);
    return 1;
}

int script_call_choose_in_turn(lua_State *lua)
{
    uint64_t count = check_list(lua, 1, "choose_in_turn(list)");
    uint64_t turn = get_number(lua, &turn_key);
    (void)lua_rawgeti(lua, 1, (lua_Integer)(turn % count) + 1);

    uint64_t own_turn = 0; /* How many earlier turns had this item. */
    for (uint64_t slot = 0; slot < count; slot++) {
        (void)lua_rawgeti(lua, 1, (lua_Integer)slot + 1);
        if (lua_rawequal(lua, -1, -2)) {
            own_turn += turn / count + (slot < turn % count);
        }
        lua_pop(lua, 1);
    }
    assert(own_turn <= turn);

    uint64_t skipped_count = (turn - own_turn) * get_number(lua, &seeds_per_turn_key);
    set_number(lua, &skipped_seeds_key, get_number(lua, &skipped_seeds_key) + skipped_count);
    set_number(lua, &turn_key, own_turn);
    return 1;
}

int script_call_reached(lua_State *lua)
{
    static const char call[] = "reached(name, cond)";
    const struct script_run *run = script_run_check(lua, call);
    const char *name = script_check_text(lua, 1, call);
    if (name[0] == '\0' || strlen(name) > CHECK_STATE_NAME_MAX) {
        script_error(lua, "%s: found a name of %zu bytes, expected 1 to %d", call, strlen(name),
                     CHECK_STATE_NAME_MAX);
    }
    script_check_condition(lua, 2, call);
    bool is_reached = lua_isnone(lua, 2) || lua_toboolean(lua, 2);
    check_state(sim_world_check(run->world), name, is_reached);

    if (lua_type(lua, 3) == LUA_TSTRING) {
        char key[CHECK_STATE_NAME_MAX + sizeof INVENTORY_CASE_PREFIX];
        (void)snprintf(key, sizeof key, INVENTORY_CASE_PREFIX "%s", lua_tostring(lua, 3));
        inventory_count(run->world, key, is_reached);
    }
    return 0;
}

int script_call_has_known_bug(lua_State *lua)
{
    const char *id = script_check_text(lua, 1, "has_known_bug(id)");
    const struct script_bugs *bugs = script_catalogue_bugs(script_target(lua));
    bool is_listed = false;
    for (size_t slot = 0; bugs && slot < bugs->count; slot++) {
        is_listed |= strcmp(bugs->items[slot].id, id) == 0;
    }
    lua_pushboolean(lua, is_listed);
    return 1;
}

int script_call_not_tested(lua_State *lua)
{
    static const char call[] = "not_tested(subject, reason)";
    const struct script_run *run = script_run_check(lua, call);
    const char *subject = script_check_text(lua, 1, call);
    const char *reason = script_check_text(lua, 2, call);
    if (strlen(subject) > 40 || strlen(reason) > 200 || strchr(subject, ':')) {
        script_error(
            lua, "%s: expected a subject of at most 40 bytes without a colon, and a reason of at most 200",
            call);
    }
    check_skipped(sim_world_check(run->world), CHECK_EVIDENCE_SKIPPED_SUBJECT, reason, subject);
    inventory_summarise_note(run, (struct check_evidence){.kind = CHECK_EVIDENCE_SKIPPED_SUBJECT,
                                                          .subject = reason,
                                                          .detail = subject});
    return 0;
}

int script_call_recovery_step(lua_State *lua)
{
    static const char call[] = "recovery_step(recovery, step, cond)";
    enum { NAME_MAX_BYTES = 40 };
    const struct script_run *run = script_run_check(lua, call);
    const char *name = script_check_text(lua, 1, call);
    if (name[0] == '\0' || strlen(name) > NAME_MAX_BYTES || strchr(name, ':')) {
        script_error(lua, "%s: found \"%.60s\", expected a name of 1 to %d bytes without a colon", call, name,
                     NAME_MAX_BYTES);
    }

    struct check *check = sim_world_check(run->world);
    if (lua_isnoneornil(lua, 2)) {
        check_evidence_count(check, CHECK_EVIDENCE_RECOVERY, name, lua_toboolean(lua, 3) != 0);
        return 0;
    }

    /* A step may come from a program's output. Together with the name, it has the limit of a state. */
    const char *step = script_check_text(lua, 2, call);
    char printable[CHECK_STATE_NAME_MAX];
    size_t capacity = sizeof printable - strlen(name) - 1;
    (void)check_utf8_print(printable, capacity, (const unsigned char *)step, strlen(step));
    sim_environment_hide_in(printable, capacity, SIM_HIDE_LONG);

    check_evidence_add(check, (struct check_evidence){.kind = CHECK_EVIDENCE_RECOVERY_STEP,
                                                      .subject = name,
                                                      .detail = printable,
                                                      .count = lua_toboolean(lua, 3) != 0});
    return 0;
}
