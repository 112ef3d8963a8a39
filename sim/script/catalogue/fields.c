/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/fields.h"

#include "sim/world/options.h"
#include "sim/world/trace/record.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

void script_field_id(lua_State *lua, const char *field, uint64_t id)
{
    if (id != 0) {
        char text[17];
        (void)snprintf(text, sizeof text, "%" PRIx64, id);
        script_field_text(lua, field, text);
    }
}

void script_field_ids(lua_State *lua, const char *field, const struct raft_id_set *ids)
{
    lua_createtable(lua, (int)ids->count, 0);
    for (uint32_t i = 0; i < ids->count; i++) {
        char id[17];
        (void)snprintf(id, sizeof id, "%" PRIx64, ids->ids[i]);
        (void)lua_pushstring(lua, id);
        lua_rawseti(lua, -2, (lua_Integer)i + 1);
    }
    lua_setfield(lua, -2, field);
}

void script_field_machine(lua_State *lua, const char *field, uint64_t machine)
{
    if (machine != 0) {
        (void)lua_pushfstring(lua, "%c%d", sim_machine_letter(machine),
                              (int)sim_client_number((uint32_t)machine));
        lua_setfield(lua, -2, field);
    }
}

static void set_operand(lua_State *lua, const struct check_operand *operand)
{
    if (strcmp(operand->name, "keys") == 0) {
        (void)lua_getfield(lua, -1, "keys");
        (void)lua_pushlstring(lua, (const char *)operand->bytes.data, operand->bytes.size);
        lua_rawseti(lua, -2, (lua_Integer)lua_rawlen(lua, -2) + 1);
        lua_pop(lua, 1);
    } else if (operand->kind >= CHECK_OPERAND_KEY) {
        script_field_bytes(lua, operand->name, operand->bytes);
    } else if (operand->kind == CHECK_OPERAND_FLAG) {
        script_field_flag(lua, operand->name, operand->number != 0);
    } else if (operand->kind == CHECK_OPERAND_TIME) {
        script_field_seconds(lua, operand->name, operand->number);
    } else if (operand->kind == CHECK_OPERAND_MACHINE) {
        script_field_machine(lua, operand->name, (uint64_t)operand->number);
    } else if (operand->kind == CHECK_OPERAND_LEASE || operand->kind == CHECK_OPERAND_ID) {
        script_field_id(lua, operand->name, (uint64_t)operand->number);
    } else {
        script_field_integer(lua, operand->name, operand->number);
    }
}

static void push_witness(lua_State *lua, const struct check_witness *operation)
{
    lua_newtable(lua);
    script_field_machine(lua, "client", operation->client);
    script_field_machine(lua, "member", operation->member);
    script_field_text(lua, "action", operation->action);
    script_field_text(lua, "value", operation->value);
    script_field_flag(lua, "ok", operation->outcome == CHECK_TXN_OK);
    if (operation->sent_ns != 0) {
        script_field_seconds(lua, "sent_at", (int64_t)operation->sent_ns);
    }
    if (operation->returned_ns != 0) {
        script_field_seconds(lua, "returned_at", (int64_t)operation->returned_ns);
    }
}

void script_field_finding(lua_State *lua, const char *field, const struct check_finding *finding)
{
    lua_newtable(lua);
    script_field_text(lua, "checker", check_info(finding->checker)->name);
    script_field_text(lua, "rule", finding->rule);
    script_field_text(lua, "message", finding->message);
    script_field_text(lua, "frame", finding->frame);
    script_field_text(lua, "location", finding->location);
    script_field_machine(lua, "member", finding->machine);
    lua_newtable(lua);
    lua_setfield(lua, -2, "keys");
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        set_operand(lua, &finding->operands[slot]);
    }
    lua_newtable(lua);
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        push_witness(lua, &finding->witness[slot]);
        lua_rawseti(lua, -2, (lua_Integer)slot + 1);
    }
    lua_setfield(lua, -2, "witness");
    lua_setfield(lua, -2, field);
}

static void set_parsed_text(void *lua, const char *name, const char *value)
{
    script_field_text(lua, name, value);
}

static void set_parsed_number(void *lua, const char *name, uint64_t value)
{
    script_field_integer(lua, name, (lua_Integer)value);
}

static void set_parsed_ids(void *lua, const char *name, const struct raft_id_set *value)
{
    script_field_ids(lua, name, value);
}

void script_fields_of_line(lua_State *lua, sim_log_parser parse, const char *line)
{
    const struct sim_log_fields fields = {.context = lua,
                                          .text = set_parsed_text,
                                          .number = set_parsed_number,
                                          .ids = set_parsed_ids};
    parse(line, &fields);
}
