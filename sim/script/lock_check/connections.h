/* Gives a check the record of its program's connections. evidence.lua has the types. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_LOCK_CHECK_CONNECTIONS_H
#define SIM_SCRIPT_LOCK_CHECK_CONNECTIONS_H

struct lua_State;

/* native.connections(copy) returns a check.connections. */
int script_lock_connections(struct lua_State *lua);
/* native.exchanges(copy) returns the counts of replies and of attempts, and when data last arrived. */
int script_lock_exchanges(struct lua_State *lua);

#endif
