/* Tells the simulation which outcomes a scenario has asserted, and so means (sim/world/ending/evidence). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_ASSERTIONS_H
#define SIM_SCRIPT_ASSERTIONS_H

#include "sim/script/run/run.h"

/* The current task or a callback evaluates an assertion, or begins one that takes time. */
void script_assertion_begun(struct script_run *run);
/* The condition of `eventually` has become true. */
void script_assertion_fulfilled(const struct script_run *run);
/* The lost members to which an assertion made now can refer, as bits by number. */
uint64_t script_known_losses(const struct script_run *run);
/* The script makes this request, or looks at its results. */
void script_request_used(lua_State *lua, const struct wire_request *request);
/* The same for requests of any kind that concern only these keys and this lease, unless it is 0. */
void script_keys_used(lua_State *lua, struct base_bytes key, struct base_bytes range_end, int64_t lease);
void script_lock_used(lua_State *lua, struct base_bytes name, int64_t lease);
/* The script waits for the results of earlier requests, of any kind. */
void script_results_used(lua_State *lua);

#endif
