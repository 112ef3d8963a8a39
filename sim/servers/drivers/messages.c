/* Carries the lines of maelstrom.lua between scopes, as packets that bypass the kernels. Every fault of a link applies
 * to them. A line for a scope that has ended is dropped, as is one for a process that has died. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/check/finding/finding.h"
#include "sim/servers/drivers/raft/observer.h"
#include "sim/servers/server/trail/trail.h"

/* A packet has these fields, and then the line. No packet of a kernel begins with this mark. */
static const char mark[] = "\xff\xff\xff\xffline";

struct envelope {
    char mark[sizeof mark];
    char type[48];
    bool is_for_client;
    uint32_t sender;
    uint32_t scope;
    uint32_t serial;
};

static struct driver_scope *find_scope(const struct driver_run *run, lua_Integer id)
{
    struct driver_scope *scope = run->scopes;
    while (scope && (scope->id != id || scope->is_closed)) {
        scope = scope->next;
    }
    return scope;
}

static void take_message(struct server_node *node, struct base_bytes line)
{
    if (driver_scope_of(node)) {
        driver_post(driver_scope_of(node), "output", 0, line);
    }
}

static bool take_packet(struct server_node *node, struct base_bytes packet)
{
    struct envelope envelope;
    if (packet.size < sizeof envelope || memcmp(packet.data, mark, sizeof mark) != 0) {
        return false;
    }

    memcpy(&envelope, packet.data, sizeof envelope);
    struct driver_scope *scope = find_scope(driver_run_of(node->world), envelope.scope);
    if (scope) {
        const struct server_line line = {envelope.sender,
                                         node->machine->number,
                                         envelope.serial,
                                         envelope.type,
                                         {packet.data + sizeof envelope, packet.size - sizeof envelope}};
        server_transfers_emit_line(node->world, SIM_EVENT_RECEIVE_LINE, &line);
        driver_post(scope, "message", envelope.is_for_client, line.text);
    }
    return true;
}

int driver_use_messages(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    file->table.take_message = take_message;
    file->table.take_packet = take_packet;
    return 0;
}

int driver_send_line(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    struct driver_scope *recipient = find_scope(run, luaL_checkinteger(lua, 1));
    struct base_bytes line = driver_bytes(lua, 3);
    if (!recipient || run->current->is_closed) {
        return 0;
    }
    if (recipient->node == run->current->node) {
        driver_post(recipient, "message", lua_toboolean(lua, 4), line);
        return 0;
    }

    uint32_t to = recipient->node->machine->number;
    struct envelope envelope = {.is_for_client = lua_toboolean(lua, 4) != 0,
                                .sender = run->current->node->machine->number,
                                .scope = (uint32_t)recipient->id,
                                .serial = (uint32_t)run->world->recorder.count};
    memcpy(envelope.mark, mark, sizeof mark);
    (void)snprintf(envelope.type, sizeof envelope.type, "%s", luaL_checkstring(lua, 2));
    server_transfers_emit_line(run->world, SIM_EVENT_SEND_LINE,
                               &(struct server_line){envelope.sender, to, envelope.serial, envelope.type,
                                                     line});

    struct base_buffer packet = {.allocator = &sim_memory};
    server_buffer_add(&packet, (struct base_bytes){(const uint8_t *)&envelope, sizeof envelope});
    server_buffer_add(&packet, line);
    sim_packet_send(run->world, envelope.sender, to, 0, base_buffer_view(&packet));
    base_buffer_release(&packet);
    return 0;
}

int driver_encode_write(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    driver_raft_see_encoding(run, driver_bytes(lua, 1), driver_bytes(lua, 3));
    server_trail_see_encoding(run->world, driver_bytes(lua, 1), driver_bytes(lua, 2), driver_bytes(lua, 3));
    return 0;
}

int driver_feed(lua_State *lua)
{
    const struct driver_scope *scope = ((const struct driver_run *)driver_context(lua))->current;
    if (!scope->is_closed && scope->node->pid != 0) {
        linux_kernel_feed(scope->node->kernel, scope->node->pid, driver_bytes(lua, 1));
    }
    return 0;
}

int driver_violate(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    const struct sim_machine *machine =
        sim_machine_at(run->world,
                       (sim_machine_number)luaL_optinteger(lua, 3, run->current->node->machine->number));
    struct check_finding *finding =
        check_finding_new(CHECK_ASSERTION, run->world->now_ns, machine->number, luaL_checkstring(lua, 1));
    finding->subject = check_finding_text(finding, "%s", machine->name);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, machine->number);
    check_finding_describe(finding, "%s", lua_tostring(lua, 2));
    check_report(run->world->check, finding);
    return 0;
}
