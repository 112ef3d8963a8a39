/* The table of the statements that a run has executed, and the reading of Lua's stack that fills it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LINES_STACK_H
#define SIM_SCRIPT_LINES_STACK_H

#include "sim/script/lines/lines.h"
#include "sim/script/state.h"

struct script_site;

struct script_statements {
    struct script_statement *items;
    uint32_t count, capacity;
    struct script_site *sites;
    uint32_t site_count, site_capacity;
    char *texts;
    uint32_t text_bytes, text_capacity;
};

/* Where a coroutine stands. */
struct script_position {
    uint32_t statement; /* The innermost; 0 if no function of the scenario's own file is running. */
    bool is_direct;   /* The statement has called the running C function itself, and not through other Lua. */
    bool is_built_in; /* Faultline's own Lua has called it. */
};

void script_statements_init(struct script_statements *statements);
void script_statements_release(struct script_statements *statements);
/* Returns the offset of a copy. */
uint32_t script_statements_add_text(struct script_statements *statements, const char *text);

struct script_position script_statements_locate(struct script_statements *statements, lua_State *thread);
/* Returns NULL unless the function of `record`, which has the fields of "S", is in the scenario's own file. */
const struct script_source *script_own_source(lua_State *lua, const lua_Debug *record);

#endif
