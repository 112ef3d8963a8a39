/* The tables that the API returns notice when a scenario reads a field that they can never have. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STRICT_REPLIES_H
#define SIM_SCRIPT_STRICT_REPLIES_H

#include "sim/script/state.h"

enum script_reply {
    SCRIPT_REPLY_PLAIN, /* It always has all of its fields. */
    SCRIPT_REPLY_LIST,
    SCRIPT_REPLY_RANGE,
    SCRIPT_REPLY_EVENT,
    SCRIPT_REPLY_TXN,
    SCRIPT_REPLY_STATUS,
    SCRIPT_REPLY_EXEC,
    SCRIPT_REPLY_HTTP,
    SCRIPT_REPLY_POINT,
    SCRIPT_REPLY_GRID,
    SCRIPT_REPLY_ERROR,
    SCRIPT_REPLY_COUNT
};

/* Marks the table on top of the stack. */
void script_reply_mark(lua_State *lua, enum script_reply kind);
/* Returns SCRIPT_REPLY_COUNT for any other value. */
enum script_reply script_reply_kind(lua_State *lua, int index);
/* native.reply(table, optional): marks and returns it. `optional` may list the fields that can be nil. */
int script_call_reply(lua_State *lua);

#endif
