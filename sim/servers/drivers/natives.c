/* What a driver's tasks do in the simulation. Each call acts for the scope of the current event. The
 * embedded Lua modules have checked the arguments.
 *
 * No call blocks. One that takes simulated time creates a handle and returns its id, on which the Lua task waits. The
 * handle then posts events with that id: "data" any number of times, and "done" when it ends by itself.
 *
 * A handle belongs to one scope, which is a member's incarnation or a client's session. Closing the scope cancels its
 * handles, so nothing that a driver began outlives a crash. Ids are never reused in a run, which makes closing an
 * ended handle harmless. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/observer.h"

#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/script/inventory/tried.h"
#include "sim/servers/server/containers/services.h"
#include "sim/servers/server/protocols/grpc.h"
#include "sim/servers/server/roles.h"
#include "sim/servers/server/tls/stream.h"
#include "sim/world/client/values.h"

#include <stdlib.h>

/* A socket, a channel of gRPC, a timer or a program. */
struct driver_handle {
    struct driver_handle *next;
    struct driver_scope *scope;
    lua_Integer id;
    struct tls_stream *connection;
    struct linux_connection *local; /* A Unix socket. */
    struct grpc_channel *channel;
    uint64_t timer;
    int pid;
};

static struct driver_scope *scope_of(lua_State *lua)
{
    return ((const struct driver_run *)driver_context(lua))->current;
}

/* Pushes the id. Returns NULL if a scenario's callback has ended the scope during this event. */
static struct driver_handle *new_handle(lua_State *lua)
{
    struct driver_scope *scope = scope_of(lua);
    lua_pushinteger(lua, ++scope->run->last_id);
    if (scope->is_closed) {
        return NULL;
    }
    struct driver_handle *handle = sim_allocate(sizeof *handle);
    *handle = (struct driver_handle){.next = scope->handles, .scope = scope, .id = scope->run->last_id};
    scope->handles = handle;
    return handle;
}

static struct driver_handle **find(struct driver_scope *scope, lua_Integer id)
{
    struct driver_handle **at = &scope->handles;
    while (*at && (*at)->id != id) {
        at = &(*at)->next;
    }
    return at;
}

static void finish(struct driver_handle *handle, const char *result)
{
    driver_post(handle->scope, "done", handle->id, base_bytes_of(result));
    *find(handle->scope, handle->id) = handle->next;
    free(handle);
}

static void cancel(struct driver_handle **at)
{
    struct driver_handle *handle = *at;
    if (handle->connection) {
        tls_close(handle->connection);
    } else if (handle->local) {
        linux_connection_close(handle->local);
    } else if (handle->channel) {
        grpc_channel_free(handle->channel);
    } else if (handle->timer != 0) {
        sim_world_cancel(handle->scope->run->world, handle->timer);
    } else {
        server_tool_cancel(handle->scope->node, handle->pid);
    }
    *at = handle->next;
    free(handle);
}

void driver_close_handles(struct driver_scope *scope)
{
    while (scope->handles) {
        cancel(&scope->handles);
    }
}

static int close_handle(lua_State *lua)
{
    struct driver_handle **at = find(scope_of(lua), luaL_checkinteger(lua, 1));
    if (*at) {
        cancel(at);
    }
    return 0;
}

static void on_data(void *context, struct base_bytes bytes)
{
    const struct driver_handle *handle = context;
    driver_post(handle->scope, "data", handle->id, bytes);
}

static void on_connected(void *context)
{
    on_data(context, (struct base_bytes){0});
}

static void on_closed(void *context, const char *cause)
{
    finish(context, cause);
}

/* nil is plain text. Otherwise a table has the name that the server must prove, or "" for any, and `is_anonymous`. */
static struct tls_options read_tls(lua_State *lua, int index)
{
    struct tls_options options = {.is_on = !lua_isnoneornil(lua, index)};
    if (options.is_on) {
        (void)lua_getfield(lua, index, "name");
        (void)snprintf(options.host, sizeof options.host, "%s", luaL_checkstring(lua, -1));
        (void)lua_getfield(lua, index, "is_anonymous");
        options.is_anonymous = lua_toboolean(lua, -1) != 0;
        lua_pop(lua, 2);
    }
    return options;
}

/* Ends the handle if it returns false. */
static bool resolve(struct driver_handle *handle, uint32_t member, uint32_t *address)
{
    const struct sim_world *world = handle->scope->run->world;
    if (member != 0 && world->machines[member]->is_unresolvable) {
        finish(handle, "no such host");
        return false;
    }
    *address = member != 0 ? server_address_of(world->machines[member]) : SERVER_LOOPBACK;
    return true;
}

/* native.connect(member or 0 for loopback, port, TLS) */
static int connect_to(lua_State *lua)
{
    uint32_t member = (uint32_t)luaL_checkinteger(lua, 1);
    uint16_t port = (uint16_t)luaL_checkinteger(lua, 2);
    const struct tls_options options = read_tls(lua, 3);
    struct driver_handle *handle = new_handle(lua);
    uint32_t address = 0;
    if (handle && resolve(handle, member, &address)) {
        const struct tls_events events = {handle, on_connected, on_data, on_closed};
        handle->connection = tls_connect(handle->scope->node, address, port, &options, &events);
    }
    return 1;
}

/* A channel cannot be freed in its callbacks, so its handle lasts until Lua closes it. */
static void on_channel_lost(void *context, const char *cause)
{
    const struct driver_handle *handle = context;
    driver_post(handle->scope, "done", handle->id, base_bytes_of(cause));
}

static void on_call_finished(void *context, int code, const char *text)
{
    const struct driver_handle *handle = context;
    char status[256];
    memcpy(status, &code, sizeof code);
    (void)snprintf(status + sizeof code, sizeof status - sizeof code, "%s", text);
    driver_post(handle->scope, "status", handle->id,
                (struct base_bytes){(const uint8_t *)status, sizeof code + strlen(status + sizeof code)});
}

/* native.open_channel(member or 0 for loopback, port, TLS). Empty "data" announces the server's settings. */
static int open_channel(lua_State *lua)
{
    uint32_t member = (uint32_t)luaL_checkinteger(lua, 1);
    uint16_t port = (uint16_t)luaL_checkinteger(lua, 2);
    struct tls_options options = read_tls(lua, 3);
    options.offers_http2 = true;
    struct driver_handle *handle = new_handle(lua);
    uint32_t address = 0;
    if (handle && resolve(handle, member, &address)) {
        const struct grpc_events events = {.context = handle,
                                           .ready = on_connected,
                                           .message = on_data,
                                           .finished = on_call_finished,
                                           .lost = on_channel_lost};
        handle->channel = grpc_channel_new(handle->scope->node, address, port, &options, &events);
    }
    return 1;
}

/* native.call_unary(channel, path, message, the reply's largest size, key, value, ...) returns whether it was sent. Its
 * events are the reply as "data", and then "status", which is an int and a text. */
static int call_unary(lua_State *lua)
{
    struct driver_handle *handle = *find(scope_of(lua), luaL_checkinteger(lua, 1));
    struct grpc_request request = {.path = luaL_checkstring(lua, 2),
                                   .message = driver_bytes(lua, 3),
                                   .reply_bytes_max = (size_t)luaL_checkinteger(lua, 4),
                                   .call = handle};
    for (int slot = 0; slot < 2 * GRPC_METADATA_MAX && 5 + slot <= lua_gettop(lua); slot++) {
        request.metadata[slot / 2][slot % 2] = luaL_checkstring(lua, 5 + slot);
    }

    bool is_sent = handle && grpc_stream_open(handle->channel, &request);
    if (is_sent) {
        grpc_channel_flush(handle->channel);
    }
    lua_pushboolean(lua, is_sent);
    return 1;
}

static void on_local_closed(void *context, int error)
{
    finish(context, error != 0 ? strerror(error) : "");
}

/* native.connect_unix(path) */
static int connect_unix(lua_State *lua)
{
    const char *path = luaL_checkstring(lua, 1);
    struct driver_handle *handle = new_handle(lua);
    if (handle) {
        const struct linux_connection_events events = {handle, on_connected, on_data, on_local_closed};
        handle->local = linux_connect_unix(handle->scope->node->kernel, path, &events);
    }
    return 1;
}

/* native.start_tls(socket, TLS) */
static int start_tls(lua_State *lua)
{
    const struct driver_handle *handle = *find(scope_of(lua), luaL_checkinteger(lua, 1));
    const struct tls_options options = read_tls(lua, 2);
    if (handle) {
        tls_start(handle->connection, &options);
    }
    return 0;
}

static int send_bytes(lua_State *lua)
{
    const struct driver_handle *handle = *find(scope_of(lua), luaL_checkinteger(lua, 1));
    if (handle && handle->connection) {
        tls_send(handle->connection, driver_bytes(lua, 2));
    } else if (handle && handle->local) {
        linux_connection_send(handle->local, driver_bytes(lua, 2));
    } else if (handle) {
        linux_kernel_feed(handle->scope->node->kernel, handle->pid, driver_bytes(lua, 2));
    }
    return 0;
}

static int is_listening(lua_State *lua)
{
    uint16_t port = (uint16_t)luaL_checkinteger(lua, 1);
    lua_pushboolean(lua, linux_kernel_is_listening(scope_of(lua)->node->kernel, port));
    return 1;
}

static void on_timer(void *context)
{
    finish(context, "");
}

/* Every wait takes at least 1 us, so that a loop cannot stop the clock. */
static int start_timer(lua_State *lua)
{
    double seconds = luaL_checknumber(lua, 1);
    uint64_t delay_ns = 1000 + (seconds > 0 ? (uint64_t)((seconds < 1e9 ? seconds : 1e9) * 1e9) : 0);
    struct driver_handle *handle = new_handle(lua);
    if (handle) {
        struct sim_world *world = handle->scope->run->world;
        handle->timer = sim_world_at(world, world->now_ns + delay_ns, on_timer, handle);
    }
    return 1;
}

static int now(lua_State *lua)
{
    lua_pushnumber(lua, (double)((const struct driver_run *)driver_context(lua))->world->now_ns / 1e9);
    return 1;
}

static void on_exited(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    char text[16];
    on_data(context, output);
    on_data(context, errors);
    (void)snprintf(text, sizeof text, "%d", status);
    finish(context, text);
}

/* On a member, the server's program stands for the version that the scenario chose. */
static struct server_command read_command(lua_State *lua, const struct driver_scope *scope)
{
    struct server_command command = {0};
    driver_read_command(lua, 1, scope->run->file, &command);
    driver_add_environment(scope->run->file, &command);
    if (scope->binary && command.binary == scope->node->server->binaries.initial) {
        command.binary = scope->binary;
    }
    return command;
}

/* As `docker exec` does, which gives the status 127 if the container lacks the program. */
static void execute_in_service(struct driver_handle *handle, const struct server_command *wanted,
                               const struct sim_command *call)
{
    struct server_node *node = handle->scope->node;
    struct server_binary binary;
    struct server_command command;
    const char *refusal =
        server_service_prepare(node, (const char *const *)wanted->arguments.items, &binary, &command);
    if (refusal) {
        on_exited(handle, 127, (struct base_bytes){0}, base_bytes_of(refusal));
        return;
    }
    for (uint32_t i = 0; i < wanted->environment.count; i++) {
        server_arguments_add(&command.environment, "%s", wanted->environment.items[i]);
    }
    command.directory = wanted->directory;
    handle->pid = server_tool_start(node, &command, call);
}

/* native.execute(command, input). Its events are the two output streams, then the status. */
static int execute(lua_State *lua)
{
    struct base_bytes input = driver_bytes(lua, 2);
    struct server_command command = read_command(lua, scope_of(lua));
    struct driver_handle *handle = new_handle(lua);
    const struct sim_command call = {.input = input, .done = on_exited, .context = handle};
    if (handle && handle->scope->node->container) {
        execute_in_service(handle, &command, &call);
    } else if (handle) {
        handle->pid = server_tool_start(handle->scope->node, &command, &call);
    }
    server_command_release(&command);
    return 1;
}

static void on_program_exited(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    char text[16];
    (void)output;
    (void)errors;
    (void)snprintf(text, sizeof text, "%d", status);
    finish(context, text);
}

/* native.spawn(command) starts a program that takes `send`. Its events are its lines, then the status. */
static int spawn(lua_State *lua)
{
    struct server_command command = read_command(lua, scope_of(lua));
    struct driver_handle *handle = new_handle(lua);
    if (handle) {
        const struct sim_command call = {.done = on_program_exited, .context = handle};
        handle->pid = server_tool_start(handle->scope->node, &command, &call);
        server_tool_converse(handle->scope->node, handle->pid, on_data);
    }
    server_command_release(&command);
    return 1;
}

static int launch(lua_State *lua)
{
    const struct driver_scope *scope = scope_of(lua);
    struct server_command command = read_command(lua, scope);
    server_launch(scope->node, &command);
    return 0;
}

static int read_file(lua_State *lua)
{
    uint8_t *bytes = NULL;
    size_t size = 0;
    if (linux_kernel_read_file(scope_of(lua)->node->kernel, luaL_checkstring(lua, 1), &bytes, &size) != 0) {
        lua_pushnil(lua);
        return 1;
    }
    driver_push_bytes(lua, (struct base_bytes){bytes, size});
    free(bytes);
    return 1;
}

/* native.list_files(path) returns the names with a zero byte after each, or nil. */
static int list_files(lua_State *lua)
{
    const struct server_node *node = scope_of(lua)->node;
    const char *path = luaL_checkstring(lua, 1);
    struct base_buffer names;
    base_buffer_init(&names, &sim_memory);
    if (node->world->target->list_files(node->world, node->machine->number, path, &names) == 0) {
        driver_push_bytes(lua, base_buffer_view(&names));
    } else {
        lua_pushnil(lua);
    }
    base_buffer_release(&names);
    return 1;
}

/* native.create(path, bytes or nil for a directory) returns why it failed, or nil. */
static int create(lua_State *lua)
{
    struct linux_kernel *kernel = scope_of(lua)->node->kernel;
    const char *path = luaL_checkstring(lua, 1);
    int error = lua_isnoneornil(lua, 2) ? linux_kernel_make_directory(kernel, path)
                                        : linux_kernel_write_file(kernel, path, driver_bytes(lua, 2));
    (void)lua_pushstring(lua, error != 0 ? strerror(error) : NULL);
    return 1;
}

static int write_log(lua_State *lua)
{
    char text[SERVER_LINE_MAX];
    server_node_log(scope_of(lua)->node, driver_bytes(lua, 1), text);
    return 0;
}

/* native.options(member) returns its incarnation and cluster options, or nothing after the last. */
static int member_options(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    lua_Integer number = luaL_checkinteger(lua, 1);
    if (number > (lua_Integer)run->world->member_count) {
        return 0;
    }
    const struct sim_machine *machine = run->world->machines[number];
    lua_pushinteger(lua, machine->life);
    lua_pushnumber(lua, (double)machine->options.election_ns / 1e9);
    lua_pushnumber(lua, (double)machine->options.heartbeat_ns / 1e9);
    lua_pushinteger(lua, (lua_Integer)machine->options.snapshot_entries);
    lua_pushboolean(lua, sim_has_client_tls(&run->world->options.cluster));
    lua_pushboolean(lua, sim_has_peer_tls(&run->world->options.cluster));
    return 6;
}

/* native.report_ready(why the member is not ready, or nil) */
static int report_ready(lua_State *lua)
{
    const struct driver_scope *scope = scope_of(lua);
    scope->node->status.is_ready = lua_isnoneornil(lua, 1);
    scope->run->was_ready |= scope->node->status.is_ready;
    if (scope->node->status.is_ready) {
        server_saw_ready(scope->node);
        driver_clusters_ready(scope->run, scope->node->machine->number);
    }
    scope->run->world->has_changed = true;
    (void)snprintf(scope->run->not_ready, sizeof scope->run->not_ready, "%s", luaL_optstring(lua, 1, ""));
    return 0;
}

/* native.report_leader(member, its scope, the leader or 0, term, what has shown its role or nil) */
static int report_leader(lua_State *lua)
{
    struct server_node *node =
        server_node_of(sim_machine_at(scope_of(lua)->run->world, (uint32_t)luaL_checkinteger(lua, 1)));
    if (!driver_scope_of(node) || driver_scope_of(node)->id != luaL_checkinteger(lua, 2)) {
        return 0; /* That incarnation has ended, which Lua has yet to hear. */
    }

    raft_id leader = (raft_id)luaL_checkinteger(lua, 3);
    server_saw_sign_of_role(node, leader == node->machine->number ? RAFT_LEADER : RAFT_FOLLOWER,
                            (raft_term)luaL_checkinteger(lua, 4), leader, lua_tostring(lua, 5));
    return 0;
}

/* native.report_status(leader or 0, the server's term or nil, its commit index or nil, whether a line said so) */
static int report_status(lua_State *lua)
{
    const struct driver_scope *scope = scope_of(lua);
    struct raft_status_report *raft = &scope->node->status.raft;
    enum driver_source source = lua_toboolean(lua, 4) ? DRIVER_LOG_LINE : DRIVER_POLL;
    if (!lua_isnil(lua, 2) && source == DRIVER_LOG_LINE) {
        driver_terms_see_line(scope->run, scope->node->machine, (raft_term)luaL_checkinteger(lua, 2),
                              (raft_id)luaL_checkinteger(lua, 1));
    } else if (!lua_isnil(lua, 2)) {
        raft_term term = (raft_term)luaL_checkinteger(lua, 2);
        scope->node->has_real_terms = true;
        driver_terms_see(scope->run, scope->node->machine, term, (raft_id)luaL_checkinteger(lua, 1));
        if (term < raft->hard_state.term) { /* Otherwise its roles would be taken for old news from now on. */
            raft->hard_state.term = term;
        }
    }
    if (source == DRIVER_POLL) {
        scope->run->members[scope->node->machine->number].terms.has_polled_commit = !lua_isnil(lua, 3);
    }
    if (!lua_isnil(lua, 3)) {
        raft_index commit = (raft_index)luaL_checkinteger(lua, 3);
        driver_terms_see_commit(scope->run, scope->node->machine, source, commit);
        server_saw_commit(scope->node, commit);
        raft->last_index = 0; /* Unknown, like the applied index with which it is compared. */
    }
    return 0;
}

/* native.own_copy_attempts(member, key) returns nothing unless the final reads want that member's own copy. */
static int own_copy_attempts(lua_State *lua)
{
    uint32_t attempts = 0;
    if (!check_final_wants_own_copy(scope_of(lua)->run->world->check, (uint32_t)luaL_checkinteger(lua, 1),
                                    driver_bytes(lua, 2), &attempts)) {
        return 0;
    }
    lua_pushinteger(lua, attempts);
    return 1;
}

static int follows_redirects(lua_State *lua)
{
    lua_pushboolean(lua, !scope_of(lua)->node->refuses_redirects);
    return 1;
}

/* native.report_session(whether it is now open, or lost) */
static int report_session(lua_State *lua)
{
    const struct server_session *session = &scope_of(lua)->session;
    const struct wire_message welcome = {.kind = WIRE_WELCOME};
    session->deliver(session->context, lua_toboolean(lua, 1) ? &welcome : NULL);
    return 0;
}

static int skip(lua_State *lua)
{
    struct sim_world *world = scope_of(lua)->run->world;
    sim_world_halt(world, SIM_HALT_INAPPLICABLE, "needs %s, which the driver of %s does not offer",
                   luaL_checkstring(lua, 1), world->target->name);
    return 0;
}

static int unique_value(lua_State *lua)
{
    uint32_t value = sim_unique_value(scope_of(lua)->run->world, SIM_VALUES_OF_BUILT_IN_CALLS);
    (void)lua_pushfstring(lua, "%d", (int)value);
    return 1;
}

static int unique_word(lua_State *lua)
{
    char text[SIM_VALUE_TEXT_MAX];
    (void)lua_pushstring(lua, sim_unique_word(scope_of(lua)->run->world, text));
    return 1;
}

static int note(lua_State *lua)
{
    check_limit(scope_of(lua)->run->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s",
                luaL_checkstring(lua, 1));
    return 0;
}

/* native.count_field(name, has_succeeded), for the inventory. */
static int count_field(lua_State *lua)
{
    char key[INVENTORY_KEY_MAX];
    inventory_count(scope_of(lua)->run->world, inventory_field_key(luaL_checkstring(lua, 1), key),
                    lua_toboolean(lua, 2) != 0);
    return 0;
}

/* native.exempt_read(why a reply was kept from the checkers) */
static int exempt_read(lua_State *lua)
{
    check_limit(scope_of(lua)->run->world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(HISTORY), "%s",
                luaL_checkstring(lua, 1));
    return 0;
}

static const struct server_observer *observer_of(lua_State *lua)
{
    return ((const struct driver_run *)driver_context(lua))->file->server->observer;
}

static int wants_attempts(lua_State *lua)
{
    lua_pushboolean(lua, observer_of(lua) && observer_of(lua)->attempted);
    return 1;
}

/* native.report_attempt(outcome, request, reply), only if native.wants_attempts() */
static int report_attempt(lua_State *lua)
{
    static const char *const outcomes[] = {"succeeded",  "found value", "unsent", "unanswered",
                                           "redirected", "failed",      NULL};
    const struct server_attempt attempt = {.outcome =
                                               (enum server_attempt_outcome)luaL_checkoption(lua, 1, NULL,
                                                                                             outcomes),
                                           .ended_ns = scope_of(lua)->run->world->now_ns,
                                           .request = luaL_checkstring(lua, 2),
                                           .reply = luaL_checkstring(lua, 3)};
    observer_of(lua)->attempted(observer_of(lua)->context, &attempt);
    return 0;
}

const luaL_Reg driver_natives[] = {{"close", close_handle},
                                   {"connect", connect_to},
                                   {"open_channel", open_channel},
                                   {"call_unary", call_unary},
                                   {"own_copy_attempts", own_copy_attempts},
                                   {"connect_unix", connect_unix},
                                   {"spawn", spawn},
                                   {"send", send_bytes},
                                   {"start_tls", start_tls},
                                   {"is_listening", is_listening},
                                   {"timer", start_timer},
                                   {"now", now},
                                   {"execute", execute},
                                   {"launch", launch},
                                   {"read_file", read_file},
                                   {"create", create},
                                   {"log", write_log},
                                   {"options", member_options},
                                   {"service", driver_describe_service},
                                   {"report_ready", report_ready},
                                   {"report_leader", report_leader},
                                   {"plan_search", driver_plan_search},
                                   {"post_probe", driver_post_probe},
                                   {"describe_search", driver_describe_search},
                                   {"reaches_quorum", driver_reaches_quorum},
                                   {"report_session", report_session},
                                   {"reply", driver_reply},
                                   {"report_status", report_status},
                                   {"follows_redirects", follows_redirects},
                                   {"list_files", list_files},
                                   {"membership", driver_describe_membership},
                                   {"cluster", driver_describe_cluster},
                                   {"report_voters", driver_report_voters},
                                   {"hook", driver_describe_hook},
                                   {"finish_hook", driver_finish_hook},
                                   {"skip", skip},
                                   {"note", note},
                                   {"count_field", count_field},
                                   {"exempt_read", exempt_read},
                                   {"unique_value", unique_value},
                                   {"unique_word", unique_word},
                                   {"wants_attempts", wants_attempts},
                                   {"report_attempt", report_attempt},
                                   {"save_first_boot", driver_save_first_boot},
                                   {"end_first_boot", driver_end_first_boot},
                                   {"mark_healthy", driver_mark_healthy},
                                   {"note_operand", driver_note_operand},
                                   {"report_flaw", driver_report_flaw},
                                   {"note_unlearned", driver_note_unlearned},
                                   {"answer_first_boot", driver_answer_first_boot},
                                   {"isolate", driver_isolate},
                                   {"is_declared_essential", driver_is_declared_essential},
                                   {"stop_all", driver_stop_all},
                                   {"learn_stop_statuses", driver_learn_stop_statuses},
                                   {"learn_optional_calls", driver_learn_optional_calls},
                                   {"note_doubt", driver_note_doubt},
                                   {"note_refusal", driver_note_refusal},
                                   {"begin_call", driver_begin_call},
                                   {"end_call", driver_end_call},
                                   {"wants_replies", driver_wants_replies},
                                   {"silent_since", driver_silent_since},
                                   {"note_reply", driver_note_reply},
                                   {"restart_all", driver_restart_all},
                                   {"note_outcome", driver_note_outcome},
                                   {"note_served", driver_note_served},
                                   {"observe_reply", driver_observe_reply},
                                   {"awaits_founders", driver_awaits_founders},
                                   {"waive_founders", driver_waive_founders},
                                   {"send_line", driver_send_line},
                                   {"encode_write", driver_encode_write},
                                   {"feed", driver_feed},
                                   {"violate", driver_violate},
                                   {NULL, NULL}};
