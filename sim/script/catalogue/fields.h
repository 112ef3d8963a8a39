/* How values appear in a catalogue's conditions. Each function sets a field of the table on top of the stack. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_FIELDS_H
#define SIM_SCRIPT_CATALOGUE_FIELDS_H

#include "sim/check/finding/finding.h"
#include "sim/script/fields.h"
#include "sim/world/programs/log_fields.h"

#include <lua.h>

/* In hexadecimal, as servers log it. 0 leaves it nil. */
void script_field_id(lua_State *lua, const char *field, uint64_t id);
/* A sorted list of such ids. */
void script_field_ids(lua_State *lua, const char *field, const struct raft_id_set *ids);
/* "m1", "c2" or the like. 0 leaves it nil. */
void script_field_machine(lua_State *lua, const char *field, uint64_t machine);
/* Each field that the parser finds in the line. Ids become a sorted list, in hexadecimal. */
void script_fields_of_line(lua_State *lua, sim_log_parser parse, const char *line);
/* A table with the rule, the operands by name, and the witness. */
void script_field_finding(lua_State *lua, const char *field, const struct check_finding *finding);

#endif
