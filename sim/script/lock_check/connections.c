/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lock_check/connections.h"

#include "sim/script/bindings/application.h"
#include "sim/script/fields.h"
#include "sim/world/programs/connection_log.h"
#include "sim/world/programs/supervision.h"

static const char call[] = "client_check";

static const struct sim_connection_log *log_of(lua_State *lua)
{
    return sim_app_connection_log(script_run_check(lua, call)->world, script_check_machine(lua, 1, call));
}

static void set_time(lua_State *lua, const char *field, uint64_t time_ns)
{
    if (time_ns != 0) {
        script_push_ns(lua, time_ns);
        lua_setfield(lua, -2, field);
    }
}

static void set_peer(lua_State *lua, uint32_t peer)
{
    struct sim_app_view view;
    sim_app_view(script_run_check(lua, call)->world, peer, &view);
    script_field_text(lua, "peer", view.name);
}

static void push_connection(lua_State *lua, const struct sim_logged_connection *connection)
{
    lua_newtable(lua);
    set_peer(lua, connection->peer);
    script_field_count(lua, "port", connection->port);
    script_field_flag(lua, "is_established", connection->is_established);

    set_time(lua, "opened", connection->opened_ns);
    set_time(lua, "sent", connection->sent_ns);
    set_time(lua, "received", connection->received_ns);
    set_time(lua, "control", connection->control_ns);

    size_t size = sizeof connection->tail;
    if (connection->received_bytes < size) {
        size = connection->received_bytes;
    }
    script_field_count(lua, "size", connection->received_bytes);
    (void)lua_pushlstring(lua, (const char *)connection->tail, size);
    lua_setfield(lua, -2, "tail");
}

static void push_closed(lua_State *lua, const struct sim_logged_peer *sum)
{
    lua_newtable(lua);
    set_peer(lua, sum->peer);
    script_field_count(lua, "count", sum->closed_count);
    script_field_count(lua, "answered", sum->answered_count);
    if (sum->answered_count > 0) {
        push_connection(lua, &sum->last);
        lua_setfield(lua, -2, "last");
    }
}

int script_lock_connections(lua_State *lua)
{
    const struct sim_connection_log *log = log_of(lua);
    lua_newtable(lua);

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < log->open_count; slot++) {
        push_connection(lua, &log->open[slot]);
        lua_rawseti(lua, -2, slot + 1);
    }
    lua_setfield(lua, -2, "open");

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < log->peer_count; slot++) {
        push_closed(lua, &log->peers[slot]);
        lua_rawseti(lua, -2, slot + 1);
    }
    lua_setfield(lua, -2, "closed");
    return 1;
}

int script_lock_exchanges(lua_State *lua)
{
    const struct sim_connection_log *log = log_of(lua);
    lua_pushinteger(lua, (lua_Integer)log->reply_count);
    lua_pushinteger(lua, (lua_Integer)log->attempt_count);
    script_push_ns(lua, log->received_ns);
    return 3;
}
