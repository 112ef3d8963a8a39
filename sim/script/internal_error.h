/* Assertions of Faultline's own Lua modules.
 *
 * A scenario's `assert` reports a violation, and a driver's a mistake of its author. A built-in module that shares their
 * Lua state therefore begins with `local assert = native.assert`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_INTERNAL_ERROR_H
#define SIM_SCRIPT_INTERNAL_ERROR_H

struct lua_State;
struct script_state;

#define SCRIPT_INTERNAL_ERROR "internal error, a bug in Faultline: "

/* native.assert(condition, invariant) ends the run as not judged unless the condition holds. No pcall catches that. */
int script_internal_assert(struct lua_State *lua);
/* Takes the text of an error that nothing has caught. If Lua has raised it in a module of the lock check or the client
 * check, the run ends in the same way. Those check all their options, so the mistake cannot be the scenario's. */
void script_internal_error_notice(struct script_state *state, const char *text);

#endif
