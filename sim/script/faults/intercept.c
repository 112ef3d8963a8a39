/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/faults/intercept.h"

#include "sim/base/memory.h"
#include "sim/script/bindings/member.h"
#include "sim/script/faults/kinds.h"
#include "sim/script/object.h"
#include "sim/world/faults/amounts.h"
#include "sim/world/programs/application.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

enum { TEXT_MAX = sizeof((struct script_fault *)NULL)->text };

struct method {
    const struct script_class *class;
    const char *name;
    const char *text; /* Of an operation: as the explanation of a row in the table of faults. */
};

/* These wait for the cluster. A skipped one returns false, like one that failed. */
static const struct method operations[] = {
    {&script_member_class, "defrag", "defragmentation of 1 by m:defrag()"},
    {&script_member_class, "compact", "compaction of the log of 1"},
    {&script_cluster_class, "add_member", "addition of a member"},
    {&script_cluster_class, "promote", "promotion of 2"},
    {&script_cluster_class, "remove_member", "removal of 2"},
    {&script_cluster_class, "update_member", "peer URL update of 2"},
    {&script_cluster_class, "change_members", "joint membership change"},
    {&script_cluster_class, "move_leader", "leadership transfer to 2"},
    {&script_cluster_class, "restore", "restore of a backup"},
    {&script_cluster_class, "force_new_cluster", "new cluster forced from 2"},
    {&script_cluster_class, "turn", "turn of 2"},
    {&script_app_class, "command", "command 2 on 1"},
    {&script_client_class, "compact", "compactions"},
    {&script_client_class, "disarm", "clearing of alarms"},
};

struct script_intercept {
    lua_State *lua;
    struct method *methods; /* Those that inject or undo a fault. */
    uint32_t method_count, method_capacity;
    struct script_variation variation;
    struct script_faults sites;      /* `nth` counts the calls at each. */
    struct script_faults triggered;  /* Faults of callbacks; `text` holds their arguments. */
    struct script_faults operations; /* Recorded after the faults, whose numbers they must not shift. */
};

/* --- descriptions --- */

static void append(char out[TEXT_MAX], const char *text)
{
    size_t used = strlen(out);
    while (*text != '\0' && used + 1 < TEXT_MAX) {
        out[used++] = *text++;
    }
    out[used] = '\0';
}

static void append_machine(lua_State *lua, int index, char out[TEXT_MAX])
{
    const struct script_numbered *member = script_object_at(lua, index, &script_member_class);
    const struct script_numbered *client = script_object_at(lua, index, &script_client_class);
    const struct script_numbered *other = client ? client : script_object_at(lua, index, &script_app_class);
    char name[64] = "";
    if (other && !client &&
        sim_app_options_of(script_state_of(lua)->run->world, (sim_machine_number)other->number)->service) {
        (void)lua_getfield(lua, index, "name");
        (void)snprintf(name, sizeof name, "%s", lua_tostring(lua, -1));
        lua_pop(lua, 1);
    } else if (other) {
        (void)snprintf(name, sizeof name, "%c%u", sim_machine_letter(other->number),
                       (unsigned)sim_client_number((uint32_t)other->number));
    } else if (member || lua_type(lua, index) == LUA_TNUMBER) {
        (void)snprintf(name, sizeof name, "m%u",
                       member ? (unsigned)member->number : (unsigned)lua_tointeger(lua, index));
    }
    if (script_object_at(lua, index, &script_discovery_class)) {
        (void)snprintf(name, sizeof name, "the discovery service");
    }
    append(out, lua_type(lua, index) == LUA_TSTRING ? lua_tostring(lua, index) : name);
}

/* Appends arguments that are machines or lists of machines: "m1 m2 | m3". */
static void append_arguments(lua_State *lua, int first, int last, char out[TEXT_MAX])
{
    for (int index = first; index <= last; index++) {
        append(out, index > first ? " | " : "");
        append_machine(lua, index, out);
        for (lua_Unsigned i = 1; lua_istable(lua, index) && i <= lua_rawlen(lua, index); i++) {
            (void)lua_rawgeti(lua, index, (lua_Integer)i);
            append(out, i > 1 ? " " : "");
            append_machine(lua, lua_gettop(lua), out);
            lua_pop(lua, 1);
        }
    }
}

/* Returns NULL if only the amounts that the call starts can tell. Of several rows, the last is the most specific. */
static const struct sim_fault_row *explained_row(lua_State *lua, const struct method *method)
{
    for (enum sim_fault_kind kind = SIM_KIND_COUNT; kind-- > 0;) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        if (row->explanation && script_fault_is_call(lua, row, method->class, method->name)) {
            return row;
        }
    }
    return NULL;
}

static void describe(lua_State *lua, const char *text, char out[TEXT_MAX])
{
    out[0] = '\0';
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '*') {
            append_arguments(lua, 2, lua_gettop(lua), out);
        } else if (*at >= '1' && *at <= '3') {
            append_arguments(lua, *at - '0', *at - '0', out);
        } else {
            append(out, (char[]){*at, '\0'});
        }
    }
}

/* --- identity --- */

static bool is_same_site(const struct script_fault *a, const struct script_fault *b)
{
    return a->line == b->line && strcmp(a->method, b->method) == 0 && strcmp(a->file, b->file) == 0;
}

static struct script_fault *add(struct script_faults *all, const struct script_fault *fault)
{
    all->items = sim_grow(all->items, &all->capacity, all->count + 1, sizeof *fault);
    all->items[all->count] = *fault;
    return &all->items[all->count++];
}

static struct script_fault *find_or_add(struct script_faults *all, const struct script_fault *fault)
{
    for (uint32_t i = 0; i < all->count; i++) {
        if (is_same_site(&all->items[i], fault) && strcmp(all->items[i].text, fault->text) == 0) {
            return &all->items[i];
        }
    }
    return add(all, fault);
}

static const struct script_fault *find(const struct script_faults *all, const struct script_fault *fault)
{
    for (uint32_t i = 0; all && i < all->count; i++) {
        if (all->items[i].nth == fault->nth && is_same_site(&all->items[i], fault)) {
            return &all->items[i];
        }
    }
    return NULL;
}

/* Repeats by a callback are one fault: `if m.alive then m:crash() end` would retry a skipped crash. */
static struct script_fault identify(lua_State *lua, struct script_intercept *intercept,
                                    const struct script_run *run, const struct method *method)
{
    struct script_place place = run->current ? run->current->place : run->start;
    (void)script_where(lua, &place, NULL);
    struct script_fault fault = {.file = place.source->path,
                                 .line = place.line,
                                 .method = method->name,
                                 .time_ns = sim_world_now(run->world)};
    struct script_fault *site = find_or_add(&intercept->sites, &fault);
    fault.nth = site->nth + 1;
    if (lua == run->state->lua) {
        append_arguments(lua, 1, lua_gettop(lua), fault.text);
        fault = *find_or_add(&intercept->triggered, &fault);
    }
    site->nth += fault.nth > site->nth;
    return fault;
}

bool script_intercept_omits(const struct script_intercept *intercept, const struct script_fault *fault)
{
    const struct script_fault *original = find(intercept->variation.faults, fault);
    return original && original->is_omitted;
}

/* Until then, the run makes exactly the calls of the original. */
static bool has_diverged(const struct script_variation *variation, uint64_t now_ns)
{
    for (uint32_t i = 0; i < variation->faults->count; i++) {
        const struct script_fault *fault = &variation->faults->items[i];
        if (fault->is_omitted && fault->time_ns <= now_ns) {
            return true;
        }
    }
    return variation->branch_ns > 0 && variation->branch_ns <= now_ns;
}

/* A script may answer a skipped fault with another, such as a crash after an ignored stop, or live to inject more. A
 * result would then be credited to the wrong faults, so those that the original run lacks are skipped too. */
static bool is_new(const struct script_intercept *intercept, const struct script_fault *fault)
{
    const struct script_variation *variation = &intercept->variation;
    return variation->faults && !find(variation->faults, fault) && has_diverged(variation, fault->time_ns);
}

/* A further call of such a method may end the setting that was kept, or retry the operation. */
static bool keeps_call_of(const struct script_intercept *intercept, const struct method *method)
{
    const struct script_faults *faults = intercept->variation.faults;
    for (uint32_t i = 0; i < faults->count; i++) {
        if (!faults->items[i].is_omitted && strcmp(faults->items[i].method, method->name) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_new_fault(lua_State *lua, const struct script_intercept *intercept,
                         const struct method *method, const struct script_fault *fault)
{
    if (!is_new(intercept, fault) || !script_fault_of_call(lua, method->class, method->name)) {
        return false;
    }
    const struct sim_fault_row *row = explained_row(lua, method);
    bool may_be_repair = !row || row->undo == SIM_UNDO_SETTING;
    return !may_be_repair || !keeps_call_of(intercept, method);
}

/* --- wrappers; the upvalues are the original function, the intercept and the method's slot --- */

static int insert_original(lua_State *lua)
{
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_insert(lua, 1);
    return lua_gettop(lua) - 1;
}

/* Names the amounts that have begun since `serial`. The script's line has their sizes. */
static void append_amounts(const struct sim_world *world, uint64_t serial, char out[TEXT_MAX])
{
    const struct sim_fault_amounts *amounts = sim_fault_amounts(world);
    for (uint32_t slot = 0; slot < amounts->count; slot++) {
        const struct sim_fault_amount *amount = &amounts->items[slot];
        if (amount->serial > serial && amount->to_ns > sim_world_now(world) && !amount->is_repair) {
            char name[TEXT_MAX];
            sim_amount_name(world, amount, name, sizeof name);
            append(out, out[0] != '\0' ? " and " : "");
            append(out, name);
        }
    }
}

/* Without its crash, a member refuses the restart that follows. So a run that omits faults tolerates errors. */
static int end_call(lua_State *lua, int status, lua_KContext context)
{
    (void)context;
    bool has_failed = status != LUA_OK && status != LUA_YIELD;
    const struct script_intercept *intercept = lua_touserdata(lua, lua_upvalueindex(2));
    if (has_failed && (script_state_of(lua)->is_doomed || !intercept->variation.faults)) {
        return lua_error(lua);
    }
    return has_failed ? 0 : lua_gettop(lua);
}

static int call_original(lua_State *lua, lua_KContext context, lua_KFunction then)
{
    return then(lua, lua_pcallk(lua, insert_original(lua), LUA_MULTRET, 0, context, then), context);
}

void script_intercept_record(const struct script_intercept *intercept, const struct script_fault *fault)
{
    struct script_faults *record = intercept->variation.record;
    if (record && fault->text[0] != '\0' && !find(record, fault)) {
        (void)add(record, fault);
    }
}

/* A call that may wait for its machine to stop, in the run's arena. */
struct injection {
    struct script_fault fault;
    uint64_t serial; /* Of the amounts before it; UINT64_MAX if its text needs none. */
};

static int end_fault(lua_State *lua, int status, lua_KContext context)
{
    struct injection *injection = (struct injection *)context;
    int results = end_call(lua, status, 0);
    const struct sim_world *world = script_state_of(lua)->run->world;
    injection->fault.time_ns = sim_world_now(world);
    if (status == LUA_OK) { /* During a wait, other tasks may have begun amounts. */
        append_amounts(world, injection->serial, injection->fault.text);
    }
    script_intercept_record(lua_touserdata(lua, lua_upvalueindex(2)), &injection->fault);
    return results;
}

static int call_fault(lua_State *lua)
{
    struct script_intercept *intercept = lua_touserdata(lua, lua_upvalueindex(2));
    const struct method *method = &intercept->methods[lua_tointeger(lua, lua_upvalueindex(3))];
    struct script_run *run = script_run_check(lua, method->name);
    struct script_fault fault = identify(lua, intercept, run, method);
    if (script_intercept_omits(intercept, &fault) || is_new_fault(lua, intercept, method, &fault)) {
        lua_settop(lua, 1);
        return strcmp(method->name, "restart") == 0 ? call_original(lua, 0, end_call) : 0;
    }

    const struct sim_fault_row *row = explained_row(lua, method);
    describe(lua, row ? row->explanation : "", fault.text);
    struct injection *injection = base_arena_alloc(run->arena, sizeof *injection);
    *injection = (struct injection){.fault = fault, .serial = UINT64_MAX};
    if (!row || row->options) {
        injection->serial = sim_fault_amounts(run->world)->serial;
    }
    return call_original(lua, (lua_KContext)injection, end_fault);
}

bool script_intercept_admits_fault(const struct script_intercept *intercept, const struct script_fault *fault)
{
    if (script_intercept_omits(intercept, fault) || is_new(intercept, fault)) {
        return false;
    }
    script_intercept_record(intercept, fault);
    return true;
}

bool script_intercept_admits(lua_State *lua, struct script_intercept *intercept, const char *method,
                             const char *text)
{
    struct script_fault fault =
        identify(lua, intercept, script_run_check(lua, method), &(struct method){.name = method});
    (void)snprintf(fault.text, sizeof fault.text, "%s", text);
    return script_intercept_admits_fault(intercept, &fault);
}

static int call_operation(lua_State *lua)
{
    struct script_intercept *intercept = lua_touserdata(lua, lua_upvalueindex(2));
    const struct method *method = &operations[lua_tointeger(lua, lua_upvalueindex(3))];
    struct script_fault fault = identify(lua, intercept, script_run_check(lua, method->name), method);
    if (strcmp(method->name, "compact") == 0) {
        fault.nth = 1; /* A workload compacts too often to test each call. */
    }
    if (script_intercept_omits(intercept, &fault) ||
        (is_new(intercept, &fault) && !keeps_call_of(intercept, method))) {
        lua_pushboolean(lua, false);
        lua_pushliteral(lua, "skipped");
        return 2;
    }
    describe(lua, method->text, fault.text);
    if (intercept->variation.record && !find(&intercept->operations, &fault)) {
        (void)add(&intercept->operations, &fault);
    }
    return call_original(lua, 0, end_call);
}

static bool starts_with_same_place(const char *a, const char *b)
{
    const char *end = strstr(a, ": ");
    return end && strncmp(a, b, (size_t)(end - a) + 1) == 0;
}

/* A script that waits for the effect of a skipped fault must go on, or that fault would seem needed. */
static int end_expectation(lua_State *lua, int status, lua_KContext returns_leader)
{
    const struct script_intercept *intercept = lua_touserdata(lua, lua_upvalueindex(2));
    struct script_state *state = script_state_of(lua);
    if (status == LUA_OK || status == LUA_YIELD) {
        return lua_gettop(lua);
    }
    if (!state->run || !state->is_doomed || state->doom != SCRIPT_VIOLATED ||
        starts_with_same_place(state->doom_text, intercept->variation.violation)) {
        return lua_error(lua);
    }
    state->is_doomed = false;
    script_push_member(lua, returns_leader ? sim_leader(state->run->world) : 0);
    return 1;
}

static int call_expectation(lua_State *lua)
{
    lua_KContext returns_leader = (lua_KContext)lua_tointeger(lua, lua_upvalueindex(3));
    int status = lua_pcallk(lua, insert_original(lua), LUA_MULTRET, 0, returns_leader, end_expectation);
    return end_expectation(lua, status, returns_leader);
}

/* `class` is NULL for a global. */
static void wrap(lua_State *lua, struct script_intercept *intercept, const struct script_class *class,
                 const char *name, lua_CFunction wrapper, size_t slot)
{
    if (class) {
        (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, class);
    } else {
        lua_pushglobaltable(lua);
    }
    (void)lua_getfield(lua, -1, name);
    assert(lua_isfunction(lua, -1));
    lua_pushlightuserdata(lua, intercept);
    lua_pushinteger(lua, (lua_Integer)slot);
    lua_pushcclosure(lua, wrapper, 3);
    lua_setfield(lua, -2, name);
    lua_pop(lua, 1);
}

static void wrap_fault(void *context, const struct script_class *class, const char *name)
{
    struct script_intercept *intercept = context;
    intercept->methods = sim_grow(intercept->methods, &intercept->method_capacity,
                                  intercept->method_count + 1, sizeof *intercept->methods);
    intercept->methods[intercept->method_count] = (struct method){.class = class, .name = name};
    wrap(intercept->lua, intercept, class, name, call_fault, intercept->method_count++);
}

struct script_intercept *script_intercept_new(struct script_state *state,
                                              const struct script_variation *variation)
{
    static const char *const expectations[] = {"await_leader",    "await_healthy", "await_applied",
                                               "await_converged", "expect",        "eventually",
                                               "always"};
    struct script_intercept *intercept = sim_allocate(sizeof *intercept);
    intercept->variation = *variation;
    intercept->lua = state->lua;
    script_fault_each_method(wrap_fault, intercept);
    wrap_fault(intercept, &script_cluster_class, "start"); /* It undoes a crash, as m:restart does. */
    for (size_t i = 0; i < sizeof operations / sizeof operations[0]; i++) {
        wrap(state->lua, intercept, operations[i].class, operations[i].name, call_operation, i);
    }
    for (size_t i = 0; intercept->variation.faults && i < sizeof expectations / sizeof expectations[0]; i++) {
        bool is_method = strncmp(expectations[i], "await_", 6) == 0;
        wrap(state->lua, intercept, is_method ? &script_cluster_class : NULL, expectations[i],
             call_expectation, i == 0);
    }
    if (intercept->variation.faults) {
        wrap(state->lua, intercept, &script_app_class, "await", call_expectation, 0);
    }
    return intercept;
}

void script_intercept_options(struct script_intercept *intercept, const struct script_place *place,
                              struct sim_options *options)
{
    const struct {
        const char *name;
        uint32_t *ppm;
    } rates[] = {
        {"packet loss", &options->network.loss_ppm},
        {"packet duplication", &options->network.duplicate_ppm},
        {"packet reordering", &options->network.reorder_ppm},
        {"packet corruption", &options->network.corrupt_ppm},
        {"clock drift", &options->drift_ppm},
    };
    for (size_t i = 0; i < sizeof rates / sizeof rates[0]; i++) {
        struct script_fault fault = {.file = place->source->path,
                                     .line = place->line,
                                     .method = rates[i].name};
        (void)snprintf(fault.text, sizeof fault.text, "background %s of %g%%", rates[i].name,
                       (double)*rates[i].ppm / 10000);
        if (script_intercept_omits(intercept, &fault)) {
            *rates[i].ppm = 0;
        } else if (intercept->variation.record && *rates[i].ppm > 0) {
            (void)add(intercept->variation.record, &fault);
        }
    }
}

void script_intercept_free(struct script_intercept *intercept)
{
    if (intercept) {
        for (uint32_t i = 0; i < intercept->operations.count; i++) {
            (void)add(intercept->variation.record, &intercept->operations.items[i]);
        }
        free(intercept->operations.items);
        free(intercept->methods);
        free(intercept->sites.items);
        free(intercept->triggered.items);
        free(intercept);
    }
}
