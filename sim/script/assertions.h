/* Tells the simulation which failures and exits a scenario has asserted, and so means (sim/world/ending/evidence). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_ASSERTIONS_H
#define SIM_SCRIPT_ASSERTIONS_H

#include "sim/script/run/run.h"

/* The current task or a callback evaluates an assertion, or begins one that takes time. */
void script_assertion_begun(struct script_run *run);
/* The condition of `eventually` has become true, or that of `always` has stayed so. */
void script_assertion_fulfilled(struct script_run *run);
/* The running C function returns the failure of what the current task has last requested or awaited. If the script passes
 * that result to an assertion, it declares the failure. */
void script_failure_returned(lua_State *lua);
/* The script reads a member's `alive`, or its `exit` if `wants_words`. */
void script_member_state_read(lua_State *lua, sim_machine_number member, bool is_alive, bool wants_words);
/* Tells the simulation which exits the current task has seen since it last waited or asserted. A look at the members that
 * run too, as in a loop over all of them, singles out none. */
void script_exits_seen(struct script_run *run, bool is_asserted);
/* Whether the running C function was called by the scenario's code, and not by Faultline's own Lua. */
bool script_is_called_by_scenario(lua_State *lua);
/* The script makes this request, or looks at its results. */
void script_request_used(lua_State *lua, const struct wire_request *request);
/* The same for requests of any kind that concern only these keys and this lease, unless it is 0. */
void script_keys_used(lua_State *lua, struct base_bytes key, struct base_bytes range_end, int64_t lease);
void script_lock_used(lua_State *lua, struct base_bytes name, int64_t lease);
/* The script waits for the results of earlier requests, of any kind. */
void script_results_used(lua_State *lua);

#endif
