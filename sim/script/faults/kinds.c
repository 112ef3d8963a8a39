/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/kinds.h"

#include "sim/script/fields.h"
#include "sim/script/object.h"
#include "sim/script/value.h"

#include <string.h>

static const struct {
    enum sim_fault_object object;
    const struct script_class *class;
} classes[] = {{SIM_ON_CLUSTER, &script_cluster_class},
               {SIM_ON_MEMBER, &script_member_class},
               {SIM_ON_APPLICATION, &script_app_class},
               {SIM_ON_CLIENT, &script_client_class},
               {SIM_ON_DISCOVERY, &script_discovery_class}};

enum { CLASS_COUNT = sizeof classes / sizeof classes[0] };

/* --- kinds --- */

enum sim_fault_kind script_fault_kind_first(const char *list)
{
    return sim_fault_kind_named(list, strcspn(list, ","), SIM_BY_FUZZERS);
}

static void set_fuzzers(lua_State *lua, uint32_t users)
{
    lua_newtable(lua);
    for (uint32_t user = 1; user <= SIM_BY_NEMESIS; user <<= 1) {
        if (users & user) {
            script_field_flag(lua, sim_fault_user_name(user), true);
        }
    }
    lua_setfield(lua, -2, "fuzzers");
}

/* The upvalues are the row and the machine. Another fault, or a fuzzer's healing, may have undone it already. */
static int undo(lua_State *lua)
{
    const struct sim_fault_row *row = lua_touserdata(lua, lua_upvalueindex(1));
    bool resumes = row->undo == SIM_UNDO_RESUME;
    (void)lua_getfield(lua, lua_upvalueindex(2), resumes ? "paused" : "alive");
    if ((lua_toboolean(lua, -1) != 0) == resumes) {
        (void)lua_getfield(lua, lua_upvalueindex(2), sim_fault_undo_method(row->undo));
        lua_pushvalue(lua, lua_upvalueindex(2));
        lua_call(lua, 1, 0);
    }
    return 0;
}

/* kind.inject(machine), whose upvalue is the row. Returns the function that undoes the fault. */
static int inject(lua_State *lua)
{
    const struct sim_fault_row *row = lua_touserdata(lua, lua_upvalueindex(1));
    if (!script_object_at(lua, 1, &script_member_class) && !script_object_at(lua, 1, &script_app_class)) {
        script_argument_error(lua, 1, "inject(m)", "a member or an application");
    }
    (void)lua_getfield(lua, 1, row->method);
    lua_pushvalue(lua, 1);
    lua_call(lua, 1, 0);
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_pushvalue(lua, 1);
    lua_pushcclosure(lua, undo, 2);
    return 1;
}

/* A fault that takes one machine down, and has no arguments to draw, is the same in every fuzzer. */
static bool is_plain(const struct sim_fault_row *row)
{
    return (row->objects & SIM_ON_MACHINES) != 0 && strcmp(row->arguments, "()") == 0 &&
           (row->undo == SIM_UNDO_RESTART || row->undo == SIM_UNDO_RESUME);
}

int script_call_fault_kinds(lua_State *lua)
{
    lua_newtable(lua);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if ((row->users & (SIM_BY_FUZZERS | SIM_BY_NEMESIS)) == 0) {
            continue;
        }
        lua_createtable(lua, 0, 8);
        script_field_text(lua, "name", row->name);
        script_field_text(lua, "alias", row->alias);
        script_field_text(lua, "exclusion", row->exclusion);
        script_field_text(lua, "needs", row->needs);
        script_field_text(lua, "method", row->method);
        script_field_text(lua, "undo", sim_fault_undo_method(row->undo));
        set_fuzzers(lua, row->users);
        if (is_plain(row)) {
            lua_pushlightuserdata(lua, (void *)(uintptr_t)row);
            lua_pushcclosure(lua, inject, 1);
            lua_setfield(lua, -2, "inject");
        }
        script_field_flag(lua, "native", row->is_native);
        script_field_flag(lua, "damages", row->damages);
        script_field_integer(lua, "members", row->members_min);
        if (row->alias) {
            lua_pushvalue(lua, -1);
            lua_setfield(lua, -3, row->alias);
        }
        lua_setfield(lua, -2, row->name);
    }
    return 1;
}

void script_fault_push_defaults(lua_State *lua, enum sim_fault_user user)
{
    lua_newtable(lua);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        uint32_t place = user == SIM_BY_NEMESIS ? row->nemesis_place : row->application_place;
        if (place > 0) {
            (void)lua_pushstring(lua, row->name);
            lua_rawseti(lua, -2, place);
        }
    }
}

void script_fault_refuse_if_only_drawn(lua_State *lua, int index, const char *call, enum sim_fault_user user)
{
    const char *name = lua_type(lua, index) == LUA_TSTRING ? lua_tostring(lua, index) : "";
    enum sim_fault_kind kind = sim_fault_kind_named(name, strlen(name), SIM_BY_FUZZERS);
    if (kind == SIM_KIND_COUNT || (sim_fault_row(kind)->users & user)) {
        return;
    }

    const struct sim_fault_row *row = sim_fault_row(kind);
    if (row->method) {
        script_error(lua, "%s: \"%s\" needs arguments that only its own call takes; call %s:%s%s", call, name,
                     row->objects & SIM_ON_CLUSTER ? "c" : "m", row->method, row->arguments);
    }
    script_error(lua, "%s: \"%s\" names a pattern of other faults, so inject those (%s)", call, name,
                 row->effect);
}

/* --- calls --- */

static bool has_object(const struct sim_fault_row *row, const struct script_class *class)
{
    for (size_t i = 0; i < CLASS_COUNT; i++) {
        if (classes[i].class == class) {
            return (row->objects & classes[i].object) != 0;
        }
    }
    return false;
}

static bool has_method(const struct sim_fault_row *row, const struct script_class *class, const char *method)
{
    return has_object(row, class) && strcmp(row->method, method) == 0;
}

bool script_fault_always_injects(const struct script_class *class, const char *method)
{
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (has_method(sim_fault_row(kind), class, method) && !sim_fault_row(kind)->options) {
            return true;
        }
    }
    return false;
}

bool script_fault_is_call(lua_State *lua, const struct sim_fault_row *row, const struct script_class *class,
                          const char *method)
{
    if (!has_method(row, class, method)) {
        return false;
    }
    bool has_option = !row->options;
    for (const char *at = row->options; at && *at != '\0' && lua_istable(lua, 2); at += strspn(at, " ")) {
        size_t length = strcspn(at, " ");
        (void)lua_pushlstring(lua, at, length);
        has_option |= lua_rawget(lua, 2) != LUA_TNIL;
        lua_pop(lua, 1);
        at += length;
    }
    return has_option;
}

const struct sim_fault_row *script_fault_of_call(lua_State *lua, const struct script_class *class,
                                                 const char *method)
{
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (script_fault_is_call(lua, sim_fault_row(kind), class, method)) {
            return sim_fault_row(kind);
        }
    }
    return NULL;
}

/* Adds it to the names unless it is NULL or there already. */
static bool maybe_add(const char **names, size_t *count, const char *name)
{
    for (size_t i = 0; name && i < *count; i++) {
        if (strcmp(names[i], name) == 0) {
            return false;
        }
    }
    if (name) {
        names[(*count)++] = name;
    }
    return name != NULL;
}

void script_fault_each_method(script_fault_visitor visit, void *context)
{
    for (size_t i = 0; i < CLASS_COUNT; i++) {
        const char *seen[2 * SIM_KIND_COUNT];
        size_t count = 0;
        for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
            const struct sim_fault_row *row = sim_fault_row(kind);
            const char *const methods[] = {row->method, sim_fault_undo_method(row->undo)};
            for (size_t j = 0; j < 2 && (row->objects & classes[i].object) != 0; j++) {
                if (maybe_add(seen, &count, methods[j])) {
                    visit(context, classes[i].class, methods[j]);
                }
            }
        }
    }
}
