/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lock_check/lock_check.h"

#include "sim/base/environment.h"
#include "sim/check/client/last_lease.h"
#include "sim/check/finding/finding.h"
#include "sim/check/utf8.h"
#include "sim/script/assertions.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/metric_options.h"
#include "sim/script/faults/kinds.h"
#include "sim/script/measure/measure.h"
#include "sim/script/needs.h"
#include "sim/script/text.h"
#include "sim/world/activity/holders.h"
#include "sim/world/faults/spans.h"

static const char call[] = "lock_check";

static struct sim_world *world_of(lua_State *lua)
{
    return script_run_check(lua, call)->world;
}

/* native.check_options(options). c:app and scenario check the values that they are passed. */
static int check_options(lua_State *lua)
{
    static const char *const acceptable[] = {"needs fencing", NULL};
    static const struct script_key keys[] = {{"acquired", SCRIPT_TEXT, 0, 0, 0, NULL},
                                             {"working", SCRIPT_TEXT, 0, 0, 0, NULL},
                                             {"accept", SCRIPT_CHOICE, 0, 0, 0, acceptable},
                                             {"within", SCRIPT_NS, 0, 1, 0, NULL},
                                             {"name", SCRIPT_TEXT, 0, 0, 0, NULL},
                                             {"setup", SCRIPT_FUNCTION, 0, 0, 0, NULL},
                                             {"cluster", SCRIPT_ANY, 0, 0, 0, NULL},
                                             {"network", SCRIPT_ANY, 0, 0, 0, NULL},
                                             {"env", SCRIPT_TABLE, 0, 0, 0, NULL},
                                             {"files", SCRIPT_TABLE, 0, 0, 0, NULL},
                                             {"cwd", SCRIPT_TEXT, 0, 0, 0, NULL},
                                             {"keys", SCRIPT_ANY, 0, 0, 0, NULL},
                                             {"optional_calls", SCRIPT_ANY, 0, 0, 0, NULL}};
    union {
        const char *text;
        uint32_t choice;
        uint64_t time_ns;
    } ignored;
    script_read_table(lua, 1, &(struct script_path){.call = call}, keys, sizeof keys / sizeof keys[0],
                      &ignored);
    return 0;
}

/* --- ending a run; each function takes a text --- */

static int refuse(lua_State *lua)
{
    script_error(lua, "%s: %s", call, lua_tostring(lua, 1));
}

static int give_up(lua_State *lua)
{
    /* The text may quote a program's output. */
    struct base_bytes reason = script_check_bytes(lua, 1, call);
    char text[SCRIPT_TEXT_MAX / 2];
    (void)check_utf8_print(text, sizeof text, reason.data, reason.size);
    sim_environment_hide_in(text, sizeof text, SIM_HIDE_LONG);
    script_doom(lua, SCRIPT_UNJUDGED, "%s: %s", call, text);
}

static int skip(lua_State *lua)
{
    script_doom(lua, SCRIPT_INAPPLICABLE, "%s", lua_tostring(lua, 1));
}

/* The check may run long after an overlap, so the timeline needs its lines as a witness. Each is { copy, time, text }. */
static void add_lines(lua_State *lua, int list, struct check_finding *finding)
{
    for (lua_Integer place = 1; lua_geti(lua, list, place) == LUA_TTABLE; place++) {
        int line = lua_gettop(lua);
        for (lua_Integer field = 1; field <= 3; field++) {
            lua_geti(lua, line, field);
        }

        uint64_t time_ns = (uint64_t)(lua_tonumber(lua, line + 2) * 1e9);
        check_finding_witness(finding,
                              (struct check_witness){.client = script_check_machine(lua, line + 1, call),
                                                     .sent_ns = time_ns,
                                                     .returned_ns = time_ns,
                                                     .outcome = CHECK_TXN_OK,
                                                     .text = lua_tostring(lua, line + 3)});
        lua_settop(lua, line - 1);
    }
}

/* native.violate(rule, message, detail, copy, other copy or nil, note or nil, lines) */
static int violate(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, call);
    sim_machine_number copy = script_check_machine(lua, 4, call);
    struct check_finding *finding =
        check_finding_new(CHECK_EXPECT, sim_world_now(run->world), copy, lua_tostring(lua, 1));
    finding->message = check_finding_text(finding, "%s", lua_tostring(lua, 2));
    finding->detail = check_finding_text(finding, " (%s)", lua_tostring(lua, 3));
    check_finding_number(finding, SCRIPT_LOCK_OPERAND, CHECK_OPERAND_MACHINE, copy);
    if (!lua_isnil(lua, 5)) {
        check_finding_number(finding, "other_copy", CHECK_OPERAND_MACHINE,
                             script_check_machine(lua, 5, call));
    }
    if (!lua_isnil(lua, 6)) {
        check_finding_note(finding, "%s", lua_tostring(lua, 6));
    }
    add_lines(lua, 7, finding);

    check_finding_free(run->failed_expectation);
    run->failed_expectation = finding;
    script_doom(lua, SCRIPT_VIOLATED, "%s", finding->rule);
}

/* --- the run --- */

/* The trial run of `fuzz` asks whether to add faults. A lock check has its own, so that run ends at once. */
static int begin(lua_State *lua)
{
    script_need(lua, SIM_CAN_PROCESSES);
    if (script_target(lua)->is_trial) {
        script_doom(lua, SCRIPT_INAPPLICABLE, "the trial run is over");
    }
    return 0;
}

static int note_single_steps(lua_State *lua)
{
    check_limit(
        sim_world_check(world_of(lua)), CHECK_LIMIT_EVIDENCE, CHECK_BIT(EXPECT),
        "each grant had one action, so any work after it was not checked; print an action at the end of a "
        "job too");
    return 0;
}

static int count_check(lua_State *lua)
{
    script_assertion_begun(script_run_check(lua, call));
    return 0;
}

/* native.record(name, value, options) is `record` without its note, which would crowd the failure timeline. */
static int record(lua_State *lua)
{
    struct script_run *run = script_run_check(lua, call);
    script_metric_declare(lua, run, 3, lua_tostring(lua, 1));
    script_metric_add(run, lua_tostring(lua, 1), script_round(lua_tonumber(lua, 2)));
    return 0;
}

/* native.machines() returns the members, and the applications that have a machine of their own. */
static int list_machines(lua_State *lua)
{
    const struct sim_world *world = world_of(lua);
    script_push_members(lua, sim_members_open(world));
    for (uint32_t app = SIM_MACHINES_MAX + 1; app <= SIM_MACHINES_MAX + sim_app_count(world); app++) {
        if (sim_app_options_of(world, app)->host == 0) {
            script_push_app(lua, app);
            lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        }
    }
    return 1;
}

/* native.has_lease(name) is false unless the checkers decode the store's replies. */
static int has_lease(lua_State *lua)
{
    struct sim_world *world = world_of(lua);
    struct check_last_lease lease;
    bool is_known = check_last_lease_of(sim_world_check(world), lua_tostring(lua, 1), &lease);
    /* The TTL began before the reply, so its last tenth proves nothing. */
    lua_pushboolean(lua, is_known && sim_world_now(world) < lease.acknowledged_ns + lease.ttl_ns / 10 * 9);
    return 1;
}

/* native.draw(copy, state, from, to) */
static int draw(lua_State *lua)
{
    sim_activity_holder(world_of(lua),
                        (struct sim_holder_span){.app = script_check_machine(lua, 1, call) - SIM_MACHINES_MAX,
                                                 .state = (enum sim_holder_state)
                                                     luaL_checkoption(lua, 2, NULL, sim_holder_state_names),
                                                 .from_ns = script_check_ns(lua, 3, call),
                                                 .to_ns = script_check_ns(lua, 4, call)});
    return 0;
}

/* --- faults --- */

static void set_names(lua_State *lua, const char *field, struct sim_machine_set machines)
{
    machines.clients = 0;
    lua_newtable(lua);
    for (uint32_t number = 0; (number = sim_machine_set_next(&machines, number)) != 0;) {
        struct sim_app_view view;
        sim_app_view(world_of(lua), number, &view);
        (void)lua_pushstring(lua, view.name);
        lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
    }
    lua_setfield(lua, -2, field);
}

static bool stops_majority(const struct sim_world *world, const struct sim_fault_span *span)
{
    enum sim_fault_undo undo = sim_fault_row(span->kind)->undo;
    uint32_t count = sim_machine_set_count(&(struct sim_machine_set){.members = span->machines.members});
    return (undo == SIM_UNDO_RESTART || undo == SIM_UNDO_RESUME) && 2 * count > sim_member_count(world);
}

/* native.faults() returns a list of {kind, from, to, machines, peers, stops_store}. A fault in force ends now. */
static int list_faults(lua_State *lua)
{
    const struct sim_world *world = world_of(lua);
    uint64_t now_ns = sim_world_now(world);
    uint32_t count = 0;
    const struct sim_fault_span *spans = sim_fault_spans(world, &count);

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < count; slot++) {
        const struct sim_fault_span *span = &spans[slot];
        lua_newtable(lua);
        (void)lua_pushstring(lua, sim_fault_kind_name(span->kind));
        lua_setfield(lua, -2, "kind");
        script_push_ns(lua, span->from_ns);
        lua_setfield(lua, -2, "from");
        script_push_ns(lua, span->to_ns < now_ns ? span->to_ns : now_ns);
        lua_setfield(lua, -2, "to");
        set_names(lua, "machines", span->machines);
        set_names(lua, "peers", span->peers);
        lua_pushboolean(lua, stops_majority(world, span));
        lua_setfield(lua, -2, "stops_store");
        lua_rawseti(lua, -2, slot + 1);
    }
    return 1;
}

static int fault_total(lua_State *lua)
{
    lua_pushinteger(lua, (lua_Integer)sim_fault_total(world_of(lua)));
    return 1;
}

static int default_faults(lua_State *lua)
{
    script_fault_push_defaults(lua, SIM_BY_APPLICATIONS);
    return 1;
}

/* --- loading --- */

/* Returns the function of declare.lua. */
static int load_modules(lua_State *lua)
{
    static const luaL_Reg natives[] = {{"begin", begin},
                                       {"check_options", check_options},
                                       {"count_check", count_check},
                                       {"note_single_steps", note_single_steps},
                                       {"default_faults", default_faults},
                                       {"draw", draw},
                                       {"fault_total", fault_total},
                                       {"faults", list_faults},
                                       {"give_up", give_up},
                                       {"has_lease", has_lease},
                                       {"machines", list_machines},
                                       {"record", record},
                                       {"refuse", refuse},
                                       {"skip", skip},
                                       {"violate", violate},
                                       {NULL, NULL}};
    static const unsigned char *const modules[] = {script_lock_history_text, script_lock_flaws_text,
                                                   script_lock_verdict_text, script_lock_copies_text,
                                                   script_lock_random_text,  script_lock_rows_text,
                                                   script_lock_declare_text};
    enum { MODULE_COUNT = sizeof modules / sizeof modules[0] };
    static struct base_buffer codes[MODULE_COUNT];

    lua_newtable(lua);
    luaL_setfuncs(lua, natives, 0);
    (void)lua_pushliteral(lua, SCRIPT_LOCK_TAG);
    lua_setfield(lua, -2, "tag");
    script_load_modules(lua, "=lock_check", modules, codes, MODULE_COUNT);
    return 1;
}

int script_call_lock_check(lua_State *lua)
{
    if (!script_state_of(lua)->reading) {
        script_error(lua, "%s: must be declared at the top level of a file, not inside run", call);
    }
    if (!lua_istable(lua, 1)) {
        script_argument_error(lua, 1, call, "a table that starts with the command line");
    }

    lua_pushcfunction(lua, load_modules);
    lua_call(lua, 0, 1);
    lua_pushvalue(lua, 1);
    lua_call(lua, 1, 0);
    return 0;
}
