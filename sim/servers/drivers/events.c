/* Turns the server target's callbacks into events for runtime.lua. Events wait in a queue for a step
 * of their own, so Lua never runs inside a kernel, a scenario's callback or itself. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/memory.h"
#include "sim/check/finding/cause.h"
#include "sim/servers/drivers/raft/observer.h"
#include "sim/servers/server/kubernetes/pods.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/give_up.h"
#include "sim/world/faults/counts.h"
#include "sim/world/steps/steps.h"

#include <stdlib.h>

struct driver_event {
    struct driver_event *next;
    struct driver_scope *scope;
    const char *kind;
    lua_Integer id;
    struct wire_message *request; /* Owned, or NULL. */
    size_t size;
    uint8_t bytes[];
};

/* In server_node.driver_state. */
struct driver_member {
    struct driver_scope *scope;
};

static const char last_kind[] = "end"; /* The last event of a scope. */

static void free_scope(struct driver_scope *scope)
{
    struct driver_scope **at = &scope->run->scopes;
    while (*at != scope) {
        at = &(*at)->next;
    }
    *at = scope->next;
    free(scope);
}

static int dispatch(lua_State *lua)
{
    const struct driver_event *event = lua_touserdata(lua, 1);
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, event->scope->run);
    (void)lua_pushstring(lua, event->kind);
    lua_pushinteger(lua, event->scope->id);
    lua_pushinteger(lua, event->id);
    if (event->request) {
        driver_push_request(lua, &event->request->request);
    } else {
        driver_push_bytes(lua, (struct base_bytes){event->bytes, event->size});
    }
    lua_call(lua, 4, 0);
    return 0;
}

static void handle(struct driver_run *run, struct driver_event *event)
{
    char error[SCRIPT_TEXT_MAX];
    run->current = event->scope;
    if (!driver_call(run->state, dispatch, event, error)) {
        bool is_late = run->state->is_doomed && run->state->doom == SCRIPT_UNJUDGED;
        sim_world_halt(run->world, is_late ? SIM_HALT_UNJUDGED : SIM_HALT_USAGE, "%s", error);
    }
    lua_pop(run->state->lua, 1);
}

/* Without a Lua state it only frees the events. */
static void drain(void *context)
{
    struct driver_run *run = context;
    while (run->events) {
        struct driver_event *event = run->events;
        bool is_last = event->kind == last_kind;
        if (run->state && run->world->halt == SIM_HALT_NONE && (is_last || !event->scope->is_closed)) {
            handle(run, event);
        }
        if (is_last) {
            driver_end_hooks(event->scope);
            free_scope(event->scope);
        }
        run->events = event->next;
        free(event->request);
        free(event);
    }
    run->last_event = NULL;
}

void driver_post(struct driver_scope *scope, const char *kind, lua_Integer id, struct base_bytes bytes)
{
    struct driver_run *run = scope->run;
    struct driver_event *event = sim_allocate(sizeof *event + bytes.size);
    *event = (struct driver_event){.scope = scope, .kind = kind, .id = id, .size = bytes.size};
    if (bytes.size > 0) {
        memcpy(event->bytes, bytes.data, bytes.size);
    }
    if (run->last_event) {
        run->last_event->next = event;
    } else {
        run->events = event;
        run->timer = sim_world_at(run->world, run->world->now_ns, drain, run);
    }
    run->last_event = event;
}

struct driver_run *driver_run_of(struct sim_world *world)
{
    struct server_run *outer = world->target_state;
    char error[SCRIPT_TEXT_MAX];
    if (!outer->driver_state) {
        struct driver_run *run = sim_allocate(sizeof *run);
        outer->driver_state = run;
        run->world = world;
        run->file = ((const struct server *)world->target->context)->driver_state;
        driver_clusters_init(run);
        run->state =
            driver_state_new(run->file, run->world->seed, "drivers.runtime", driver_natives, run, error);
        if (run->state) {
            lua_rawsetp(run->state->lua, LUA_REGISTRYINDEX, run);
        } else {
            sim_world_halt(run->world, SIM_HALT_USAGE, "%s", error);
        }
    }
    return outer->driver_state;
}

static struct driver_run *run_of(const struct server_node *node)
{
    return driver_run_of(node->world);
}

struct driver_scope *driver_scope_of(const struct server_node *node)
{
    return ((const struct driver_member *)node->driver_state)->scope;
}

struct driver_scope *driver_open_scope(struct server_node *node, const char *kind, uint32_t member)
{
    struct driver_run *run = run_of(node);
    struct driver_scope *scope = sim_allocate(sizeof *scope);
    *scope = (struct driver_scope){.next = run->scopes, .run = run, .node = node, .id = ++run->last_id};
    run->scopes = scope;
    driver_post(scope, kind, member, (struct base_bytes){0});
    return scope;
}

void driver_close_scope(struct driver_scope *scope)
{
    driver_close_handles(scope);
    scope->is_closed = true;
    driver_post(scope, last_kind, 0, (struct base_bytes){0});
}

static void tell_sessions(struct server_node *node, const char *kind)
{
    for (struct driver_scope *scope = run_of(node)->scopes; scope; scope = scope->next) {
        if (!scope->is_closed && scope->session.address == node->address) {
            driver_post(scope, kind, 0, (struct base_bytes){0});
        }
    }
}

static void start_member(struct server_node *node)
{
    struct driver_member *member = node->driver_state;
    if (node->machine->address + node->machine->readdress_count != 0 && !node->container) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE, "needs m:move, which drivers do not offer");
    }
    driver_clusters_start(run_of(node), node);
    if (run_of(node)->members[node->machine->number].mode == DRIVER_RESTART &&
        !sim_world_can(node->world, SIM_CAN_CRASH)) {
        sim_world_halt(node->world, SIM_HALT_INAPPLICABLE,
                       "needs a restart, but the driver has tolerates = { crash = false }");
    }
    driver_terms_start(run_of(node), node->machine);
    driver_raft_see_start(run_of(node), node);
    member->scope = driver_open_scope(node, "start", node->machine->number);
    member->scope->binary = node->next.binary;
    node->next.binary = NULL;
    tell_sessions(node, "member_started");
}

static void end_member(struct server_node *node)
{
    struct driver_member *member = node->driver_state;
    if (!member->scope) {
        return;
    }
    driver_close_scope(member->scope);
    member->scope = NULL;
    driver_clusters_end(run_of(node), node->machine);
    driver_raft_see_end(run_of(node), node);
    bool has_lost_power = node->machine->killed_by == SIM_DOOM_POWER_OFF;
    run_of(node)->members[node->machine->number].terms.has_lost_power = has_lost_power;

    /* A fuzzer measures no outage, and finds more if its clients move on to the next leader at once. */
    bool is_silent = has_lost_power && !sim_is_fuzzer(node->world);
    tell_sessions(node, is_silent ? "member_silent" : "member_ended");
}

/* In a first boot, m1 has served before such a member starts, whether or not a poll has found m1 ready yet. */
static bool is_in_first_join(const struct server_node *node)
{
    const struct driver_first_boot *first_boot = &run_of(node)->file->first_boot;
    return first_boot->is_running && first_boot->has_join && node->machine->number > 1 &&
           node->served_hash == 0;
}

/* A shell or a runtime turns a fatal signal into a status above 128. */
static bool has_reported_crash(const struct server_node *node)
{
    return server_crash_is_recent(&node->crash, node->world->now_ns) ||
           server_is_crash_signal(node->exit_status - 128);
}

/* A server may refuse a bootstrap that the scenario has spoilt. Otherwise, one that never gets going has probably been given a wrong command. */
static enum member_end explain_exit(struct server_node *node, struct server_exit_words *out)
{
    const struct driver_run *run = run_of(node);
    const char *line = server_last_line_of(node, node->exited_pid);
    (void)out;
    if (node->exit_signal == 0 && !node->crash.is_final && driver_is_misconfigured(run, node->machine)) {
        return MEMBER_END_BOOTSTRAP;
    }

    bool is_joining = is_in_first_join(node);
    bool doubts_command = is_joining ? !has_reported_crash(node) : !run->was_ready;
    if (!node->container && node->exit_signal == 0 && !node->machine->is_leaving && doubts_command &&
        node->machine->life == 1 && sim_disk_damage(node->machine->disk)->error_count == 0 &&
        !server_has_unsupported(node)) {
        sim_world_halt(node->world, SIM_HALT_USAGE,
                       "%s: start: %s exited with status %d before %s%s. Last output: %s",
                       run->file->sources.items[0].path, node->machine->name, node->exit_status,
                       is_joining ? "it had joined; check `join`" : "any member was ready",
                       node->exit_status == 0 ? " (a server must stay in the foreground)" : "",
                       line && line[0] ? line : "none");
    }
    return MEMBER_END_OTHER;
}

static struct server_session *open_session(const struct server_session *settings)
{
    uint32_t member = server_machine_at(settings->node->world, settings->address);
    struct driver_scope *scope = driver_open_scope(settings->node, "session", member);
    scope->session = *settings;
    scope->member = member;
    return &scope->session;
}

static void send_message(struct server_session *session, const struct wire_message *message)
{
    struct driver_scope *scope = (struct driver_scope *)session;
    if (message->kind == WIRE_PING) {
        session->deliver(session->context, &(struct wire_message){.kind = WIRE_PONG});
        return;
    }
    driver_post(scope, "request", (lua_Integer)session->timeout_ns, (struct base_bytes){0});
    scope->run->last_event->request = wire_flatten(message, sim_allocate(wire_flat_size(message)));
}

static void close_session(struct server_session *session)
{
    driver_close_scope((struct driver_scope *)session);
}

static void complete_tool(struct server_node *node, struct server_command *command)
{
    driver_add_environment(node->server->driver_state, command);
}

static void conclude(struct sim_world *world)
{
    const struct driver_run *run = ((const struct server_run *)world->target_state)->driver_state;
    if (run && run->first_boot_client) {
        driver_conclude_first_boot(run);
    }
    if (run) {
        driver_conclude_hooks(run);
        driver_terms_conclude(run);
        driver_raft_conclude(run);
        driver_describe_members(run);
        driver_advise(run);
    }
    if (sim_steps_have_fault(world)) {
        return; /* The run without that fault has shown that the driver works. */
    }
    if (run && !run->was_ready && run->not_ready[0] != '\0' && check_first(world->check) &&
        check_first(world->check)->judge != CHECK_ASSERTION) {
        check_suggest_cause(world->check, run->file->places.items[DRIVER_PLACE_READY], run->not_ready);
        /* The manifest starts a pod, not the driver, so its bootstrap is under test. */
        if (!server_pod_of(sim_machine_at(world, 1))) {
            sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_SERVICE);
            sim_world_halt(world, SIM_HALT_UNJUDGED, "%s: no member ever became ready: %s",
                           run->file->sources.items[0].path, run->not_ready);
        }
    }
    const struct check_violation *violation = check_first(world->check);
    bool is_waiting = violation && (violation->judge == CHECK_EXPECT || violation->judge == CHECK_PROGRESS);
    bool names_leader = run && run->file->places.items[DRIVER_PLACE_LEADER][0] != '\0';
    if (names_leader && run->was_ready && is_waiting && world->led_count == 0 && !sim_has_fault(world)) {
        check_suggest_cause(world->check, run->file->places.items[DRIVER_PLACE_LEADER],
                            "this function never said that a member leads. If the log shows a leader, the "
                            "function misreads the server's reply");
    }
}

static void end_run(struct sim_world *world)
{
    struct driver_run *run = ((struct server_run *)world->target_state)->driver_state;
    if (!run) {
        return;
    }
    if (run->events) {
        sim_world_cancel(world, run->timer);
    }
    script_state_free(run->state);
    run->state = NULL;
    drain(run);
    driver_clusters_release(run);
    driver_advice_release(run);
    driver_raft_end_run(run);
    free(run);
}

void driver_post_line(struct server_node *node, const char *line)
{
    struct driver_scope *scope = sim_is_member(node->machine) ? driver_scope_of(node) : NULL;
    if (scope) {
        driver_post(scope, "line", 0, base_bytes_of(line));
    }
}

int driver_read_lines(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    file->table.line = driver_post_line;
    return 0;
}

static void forbid_redirects(struct sim_world *world, sim_machine_number client)
{
    server_node_of(sim_machine_at(world, client))->refuses_redirects = true;
}

static void forbid_retries(struct sim_world *world, sim_machine_number client)
{
    driver_run_of(world)->asks_once[client] = true;
}

void driver_bind(struct driver_file *file)
{
    struct server_driver *table = &file->table;
    file->hooks = (struct sim_hooks){.call = driver_call_hook,
                                     .prepare_join = driver_prepare_join,
                                     .prepare_bootstrap = driver_prepare_bootstrap,
                                     .forbid_redirects = forbid_redirects,
                                     .forbid_retries = forbid_retries,
                                     .search_leader = driver_search_leader,
                                     .boots_with = driver_boots_with,
                                     .largest_value = driver_largest_value,
                                     .mark_commits = driver_mark_commits,
                                     .commit_lag = driver_commit_lag};
    file->server->target.hooks = &file->hooks;
    table->member_size = sizeof(struct driver_member);
    table->start = start_member;
    table->tool = complete_tool;
    table->explain_exit = explain_exit;
    table->ended = end_member;
    table->release = end_member;
    table->open = open_session;
    table->send = send_message;
    table->close = close_session;
    table->conclude = conclude;
    table->end_run = end_run;
    driver_raft_bind(file);
}
