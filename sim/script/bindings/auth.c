/* A client's operations on users, roles and permissions. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/wire/auth.h"
#include "sim/script/bindings/client.h"
#include "sim/script/needs.h"

static unsigned check_access(lua_State *lua, int index, const char *written)
{
    static const char *const names[] = {
        [WIRE_ACCESS_READ] = "read", [WIRE_ACCESS_WRITE] = "write", [WIRE_ACCESS_BOTH] = "readwrite"};
    for (unsigned access = WIRE_ACCESS_READ; access <= WIRE_ACCESS_BOTH; access++) {
        if (lua_type(lua, index) == LUA_TSTRING && strcmp(lua_tostring(lua, index), names[access]) == 0) {
            return access;
        }
    }
    script_argument_error(lua, index, written, "\"read\", \"write\" or \"readwrite\"");
}

static struct base_bytes check_name(lua_State *lua, int index, const char *written)
{
    struct base_bytes name = script_check_bytes(lua, index, written);
    if (name.size == 0 || name.size > SIM_CREDENTIAL_MAX || memchr(name.data, '\0', name.size)) {
        script_argument_error(lua, index, written, "a string of 1 to 63 bytes");
    }
    return name;
}

/* `shape` has a letter for each argument: user, role, password, access, key or end of the range. */
static int invoke(lua_State *lua, enum wire_auth action, const char *method, const char *shape,
                  const char *written)
{
    sim_machine_number client = script_client_self(lua, method);
    struct wire_auth_change change = {.action = action};
    script_need(lua, SIM_CAN_AUTH);
    for (int index = 2; *shape != '\0'; index++, shape++) {
        if (*shape == 'u') {
            change.user = check_name(lua, index, written);
        } else if (*shape == 'r') {
            change.role = check_name(lua, index, written);
        } else if (*shape == 'p') {
            change.password = check_name(lua, index, written);
        } else if (*shape == 'a') {
            change.access = check_access(lua, index, written);
        } else if (*shape == 'k') {
            change.key = script_check_bytes(lua, index, written);
        } else if (!lua_isnoneornil(lua, index)) {
            change.range_end = script_check_bytes(lua, index, written);
        }
    }
    if (!sim_world_options(script_state_of(lua)->run->world)->cluster.auth) {
        script_error(lua, "%s: found a cluster without authentication, expected cluster = { auth = true }",
                     written);
    }
    if (base_bytes_equal(change.user, base_bytes_of(SIM_ROOT_USER))) {
        script_error(lua, "%s: the user \"root\" cannot be changed, because the checkers' clients use it",
                     written);
    }
    /* The call yields, so Lua has to own the arguments. */
    struct base_buffer arguments = {.allocator = &sim_memory};
    struct wire_request request = wire_auth_request(&change, &arguments);
    request.operation.arguments.data =
        (const uint8_t *)lua_pushlstring(lua, (const char *)arguments.data, arguments.size);
    base_buffer_release(&arguments);
    return script_wait_call(lua, written, client, 0, &request, script_client_done);
}

#define OPERATION(name, action, shape, arguments)                                                            \
    int script_client_##name(lua_State *lua)                                                                 \
    {                                                                                                        \
        return invoke(lua, WIRE_AUTH_##action, #name, shape, "cli:" #name arguments);                        \
    }

OPERATION(add_user, ADD_USER, "up", "(user, password)")
OPERATION(remove_user, REMOVE_USER, "u", "(user)")
OPERATION(set_password, SET_PASSWORD, "up", "(user, password)")
OPERATION(add_role, ADD_ROLE, "r", "(role)")
OPERATION(remove_role, REMOVE_ROLE, "r", "(role)")
OPERATION(grant_role, GRANT_ROLE, "ur", "(user, role)")
OPERATION(revoke_role, REVOKE_ROLE, "ur", "(user, role)")
OPERATION(grant_permission, GRANT_PERMISSION, "rake", "(role, access, key, end)")
OPERATION(revoke_permission, REVOKE_PERMISSION, "rke", "(role, key, end)")
