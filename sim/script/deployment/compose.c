/* The C half of c:compose. Three layers run a Compose project:
 *
 *   services.lua             decides when a service starts, restarts, is healthy and has recovered
 *   this file                gives it the table `native`, and gives scenarios their methods
 *   struct sim_service_host  creates containers and runs commands; sim/servers/server/containers implements it
 *
 * The Compose file is read before the run, and arrives here as a JSON description. A call that takes simulated
 * time yields its coroutine, so it ends in a continuation: push_status, push_health or return_services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/deployment/compose.h"

#include "sim/check/evidence.h"
#include "sim/check/verdict.h"
#include "sim/script/api.h"
#include "sim/script/bindings/application.h"
#include "sim/script/bindings/member.h"
#include "sim/script/catalogue/reliance.h"
#include "sim/script/faults/fuzz.h"
#include "sim/script/fields.h"
#include "sim/script/json.h"
#include "sim/script/kubernetes/pods.h"
#include "sim/script/modules.h"
#include "sim/script/needs.h"
#include "sim/script/run/inputs.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/world/faults/counts.h"
#include "sim/world/programs/services.h"
#include "sim/world/steps/steps.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { RUN_TASK = 1 }; /* The number of the task that executes the scenario's run function. */

/* --- files --- */

bool script_is_compose_file(const char *path)
{
    const char *dot = strrchr(path, '.');
    return dot &&
           (strcasecmp(dot, ".yaml") == 0 || strcasecmp(dot, ".yml") == 0 || strcasecmp(dot, ".json") == 0);
}

/* --- methods --- */

static const struct sim_service_host *host_of(lua_State *lua)
{
    script_need(lua, SIM_CAN_PROCESSES);
    return script_target(lua)->apps->services;
}

static struct sim_world *world_of(lua_State *lua)
{
    return script_run_check(lua, "c:compose")->world;
}

int script_cluster_service(lua_State *lua)
{
    static const char call[] = "c:service(name)";
    struct script_run *run = script_cluster_self(lua, "service");
    sim_machine_number number = 0;
    script_check_done(lua, call, host_of(lua)->create(run->world, script_check_text(lua, 2, call), &number));
    script_input_count(run, CHECK_EVIDENCE_USED_COMPOSE, "", true);
    if (!sim_is_app_number(number)) {
        script_push_member(lua, number);
        return 1;
    }
    script_app_adopt(lua, number);
    script_push_app(lua, number);
    return 1;
}

int script_cluster_kill_commands(lua_State *lua)
{
    host_of(lua)->kill_commands(script_cluster_self(lua, "kill_commands")->world);
    return 0;
}

static void on_status(void *context, int status)
{
    struct script_wait *wait = context;
    wait->number = (uint64_t)status;
    script_wait_wake(script_state_of(wait->task->thread)->run, wait);
}

static int push_status(lua_State *lua, int status, lua_KContext context)
{
    int result = (int)((const struct script_wait *)context)->number;
    (void)status;
    if (result == SIM_COMMAND_KILLED) {
        lua_pushnil(lua);
    } else {
        lua_pushinteger(lua, result);
    }
    return 1;
}

static int push_health(lua_State *lua, int status, lua_KContext context)
{
    (void)status;
    lua_pushboolean(lua, ((const struct script_wait *)context)->number == 0);
    return 1;
}

/* Runs a test command, or the health check if `command` has no name, and waits for its end. */
static int run_command(lua_State *lua, const char *call, struct sim_service_command command)
{
    struct script_wait *wait = script_wait_begin(lua, call);
    command.done = on_status;
    command.context = wait;
    script_check_done(lua, call, host_of(lua)->run(world_of(lua), &command));
    if (!command.name) {
        return script_wait(lua, wait, UINT64_MAX, push_health);
    }
    script_state_of(lua)->run->expects++; /* A test command counts as something that the run has checked. */
    return script_wait(lua, wait, UINT64_MAX, push_status);
}

int script_app_command(lua_State *lua)
{
    sim_machine_number app = script_app_self(lua, "command");
    return run_command(lua, "a:command",
                       (struct sim_service_command){.machine = app,
                                                    .name = script_check_text(lua, 2, "a:command(name)")});
}

int script_app_health(lua_State *lua)
{
    return run_command(lua, "a:health",
                       (struct sim_service_command){.machine = script_app_self(lua, "health")});
}

/* --- c:compose, and what services.lua needs --- */

static int is_running(lua_State *lua)
{
    const struct script_task *oldest = script_state_of(lua)->run->tasks;
    /* The last fault of a trial of --exhaust can follow the run function, and its recovery needs supervision too. */
    lua_pushboolean(lua, (oldest && oldest->number == RUN_TASK) || !sim_steps_may_heal(world_of(lua)));
    return 1;
}

static int spawn_supervisor(lua_State *lua)
{
    script_run_spawn(lua, script_state_of(lua)->run, lua_gettop(lua) - 1)->is_supervisor = true;
    return 0;
}

static int view_sdk(lua_State *lua)
{
    struct sim_services_view view = host_of(lua)->view(world_of(lua));
    lua_pushboolean(lua, view.is_set_up);
    lua_pushboolean(lua, view.has_record);
    script_push_ns(lua, view.quiet_until_ns);
    return 3;
}

/* The first argument, which is an application or a member. */
static sim_machine_number service_at(lua_State *lua)
{
    return script_check_machine(lua, 1, "c:compose");
}

/* native.member_command(member, name or nil for the health check), since members lack these methods. */
static int run_on_member(lua_State *lua)
{
    return run_command(lua, "c:compose",
                       (struct sim_service_command){.machine = service_at(lua),
                                                    .name = lua_tostring(lua, 2)});
}

/* native.life(service's machine) returns the fields of struct sim_service_life, and the status if it is down. */
static int view_life(lua_State *lua)
{
    static const char *const states[SIM_FINAL_COUNT] = {SIM_FINAL_STATE_NAMES};
    struct sim_service_life life = host_of(lua)->life(world_of(lua), service_at(lua));
    struct sim_app_view view;
    sim_app_view(world_of(lua), service_at(lua), &view);
    lua_createtable(lua, 0, 4);
    script_field_text(lua, "expected", states[life.expected]);
    script_push_ns(lua, life.uptime_ns);
    lua_setfield(lua, -2, "uptime");
    script_push_ns(lua, life.interrupted_ns);
    lua_setfield(lua, -2, "interrupted");
    script_field_flag(lua, "was_ended", life.was_ended);
    script_field_flag(lua, "has_server", life.has_server);
    script_field_flag(lua, "is_ready", life.is_ready);
    if (!view.is_alive) {
        script_field_integer(lua, "status", view.status);
    }
    return 1;
}

/* native.lasting_fault() returns the name of a fault that may keep services from recovering, or nil. */
static int lasting_fault(lua_State *lua)
{
    char name[SIM_HINDRANCE_NAME_BYTES];
    if (host_of(lua)->has_lasting_fault(world_of(lua), name)) {
        (void)lua_pushstring(lua, name);
    } else {
        lua_pushnil(lua);
    }
    return 1;
}

static int waive(lua_State *lua)
{
    check_fact_waived(sim_world_check(world_of(lua)), CHECK_FACT_PROCESSES, "%s", luaL_checkstring(lua, 1));
    return 0;
}

static int get_faults(lua_State *lua)
{
    script_input_count(script_state_of(lua)->run, CHECK_EVIDENCE_USED_FAULTS, "", true);
    script_fuzz_push_list(lua, script_fuzz_list(lua));
    return 1;
}

static int note_skipped(lua_State *lua)
{
    check_skipped(sim_world_check(world_of(lua)), CHECK_EVIDENCE_SKIPPED_PART, luaL_checkstring(lua, 1), "");
    return 0;
}

static int note(lua_State *lua)
{
    check_limit(sim_world_check(world_of(lua)), CHECK_LIMIT_NOTE, CHECK_ALL, "%s", luaL_checkstring(lua, 1));
    return 0;
}

/* Labels can spare services, so only the fuzzer knows that its faults have hit all that they may. */
static int count_pattern(lua_State *lua)
{
    const char *name = luaL_checkstring(lua, 1);
    enum sim_fault_kind kind = sim_fault_kind_named(name, strlen(name), SIM_BY_COMPOSE | SIM_BY_MANIFESTS);
    if (kind == SIM_KIND_COUNT) {
        script_error(lua, "project.count_pattern: found \"%.40s\", expected a fault of the Compose fuzzer",
                     name);
    }
    sim_count_pattern(world_of(lua), kind);
    return 0;
}

static int fail(lua_State *lua)
{
    script_state_of(lua)->run->is_failure_final = true;
    if (!lua_isnoneornil(lua, 2)) { /* The service that has failed. */
        script_reliance_program_failed(lua, script_check_machine(lua, 2, "fail"));
    }
    script_fail(lua, "%s", luaL_checkstring(lua, 1));
}

static int give_up(lua_State *lua)
{
    if (sim_steps_have_fault(world_of(lua))) {
        return fail(lua); /* The same run got further without the fault. */
    }
    script_doom(lua, SCRIPT_UNJUDGED, "%s", luaL_checkstring(lua, 1));
}

static int refuse(lua_State *lua)
{
    script_error(lua, "%s", luaL_checkstring(lua, 1));
}

/* Pushes the function that services.lua returns, or that of pods.lua. */
static void load_services(lua_State *lua)
{
    static const luaL_Reg native[] = {{"is_running", is_running},
                                      {"spawn", spawn_supervisor},
                                      {"sdk", view_sdk},
                                      {"life", view_life},
                                      {"member_command", run_on_member},
                                      {"lasting_fault", lasting_fault},
                                      {"waive", waive},
                                      {"faults", get_faults},
                                      {"count_pattern", count_pattern},
                                      {"note", note},
                                      {"note_skipped", note_skipped},
                                      {"fail", fail},
                                      {"give_up", give_up},
                                      {"refuse", refuse},
                                      {NULL, NULL}};
    lua_newtable(lua);
    luaL_setfuncs(lua, native, 0);
    if (script_has_pods(script_target(lua))) {
        script_pods_load(lua);
        return;
    }
    script_module_open(lua, "deployment.services");
}

/* Registry keys of the two results of c:compose. A deployment starts before the scenario can ask for them. */
static const char result_keys[2];

static int return_services(lua_State *lua, int status, lua_KContext context)
{
    for (int i = 0; i < 2; i++) {
        lua_pushvalue(lua, i - 2);
        lua_rawsetp(lua, LUA_REGISTRYINDEX, &result_keys[i]);
    }
    (void)status;
    (void)context;
    return 2;
}

/* The command has read no Compose file. Asks it for the one that the scenario names, and ends this run. */
static _Noreturn void request_file(lua_State *lua, const char *name)
{
    /* A scenario chooses no host file outside its own folder; --compose does that. */
    if (name && name[0] != '/' && !strstr(name, "..")) {
        script_input_wanted(lua, CHECK_EVIDENCE_WANTS_COMPOSE, name);
    }
    script_error(lua, "c:compose: expected --images, and the name of a file in the scenario's folder or "
                      "--deployment FILE");
}

/* The scenario must name the file that the command has read, whose description is on top of the stack. */
static void check_file_name(lua_State *lua, const char *name)
{
    const char *slash = strrchr(name, '/');
    const char *base = slash ? slash + 1 : name;
    if (lua_getfield(lua, -1, "file") == LUA_TSTRING && strcmp(base, lua_tostring(lua, -1)) != 0) {
        script_error(lua, "c:compose: found \"%.200s\", but this command has the Compose file %.200s", name,
                     lua_tostring(lua, -1));
    }
    lua_pop(lua, 1);
}

/* Pushes the two results of an earlier c:compose. Returns false if there was none. */
static bool push_earlier_results(lua_State *lua)
{
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, &result_keys[0]) == LUA_TNIL) {
        lua_pop(lua, 1);
        return false;
    }
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &result_keys[1]);
    return true;
}

int script_compose_push_project(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &result_keys[1]);
    return 1;
}

int script_cluster_compose(lua_State *lua)
{
    enum { CLUSTER = 1, NAME, DESCRIPTION }; /* Stack slots. */
    const struct script_run *run = script_cluster_self(lua, "compose");
    const struct sim_target *target = script_target(lua);
    const char *description = target->apps ? target->apps->services->describe(target) : NULL;
    lua_settop(lua, NAME);
    const char *name = lua_isnil(lua, NAME) ? NULL : script_check_text(lua, NAME, "c:compose(file)");
    if (!description) {
        request_file(lua, name);
    }
    if (!target->deployment && (!run->current || run->current->number != RUN_TASK)) {
        script_error(lua, "c:compose: call it from run");
    }

    lua_pushcfunction(lua, script_json_decode);
    (void)lua_pushstring(lua, description);
    lua_call(lua, 1, 1);
    if (name) {
        check_file_name(lua, name);
    }
    if (target->deployment && push_earlier_results(lua)) {
        return 2;
    }

    load_services(lua);
    lua_pushvalue(lua, CLUSTER);
    (void)lua_getfield(lua, DESCRIPTION, "services");
    (void)lua_getfield(lua, DESCRIPTION, "file");
    lua_callk(lua, 3, 2, 0, return_services);
    return return_services(lua, LUA_OK, 0);
}
