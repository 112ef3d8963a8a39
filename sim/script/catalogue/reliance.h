/* The keys, leases and programs on which a scenario's failure depends. A known finding excuses the failure only if it has
 * damaged all of them. Suppose that a known bug has deleted the key a:
 *
 *     expect(a == "1" and b == "1")    excused, because the false part is about a
 *     expect(a == b)                   reported, because b may be wrong too
 *
 * A lock, a load or a tool depends on the keys that it has used, and an application's output on all that its machine has
 * used. A value that has passed through elapsed time, a metric, a caught error or __index cannot be traced, so its failure
 * is reported as new. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_RELIANCE_H
#define SIM_SCRIPT_CATALOGUE_RELIANCE_H

#include "sim/script/catalogue/damage.h"
#include "sim/script/catalogue/slicing/slice.h"

/* Nothing is recorded unless the run has one of these. Tracing Lua is slow, but without it no failure of the script
 * can be excused. */
struct script_reliance *script_reliance_new(const struct script_run *run, bool is_traced);
/* Whether the script has failed after a known finding. NULL is allowed. */
bool script_reliance_needs_trace(const struct script_reliance *reliance);
/* NULL is ignored. */
void script_reliance_free(struct script_reliance *reliance);

/* The script makes this request, or looks at its results. */
void script_reliance_use(lua_State *lua, const struct wire_request *request);
/* It looks at the output, state or files of a program on this machine. */
void script_reliance_use_program(lua_State *lua, sim_machine_number machine);
/* A tool has ended, on this machine or on the operator's if that is 0. */
void script_reliance_use_tool(lua_State *lua, sim_machine_number machine, uint64_t started_ns);
/* It gets the results of that task's requests. */
void script_reliance_use_task(lua_State *lua, const struct script_task *task);
/* It looks at the state of the cluster or of a member. */
void script_reliance_use_members(lua_State *lua);
/* An application or a tool makes this request. */
void script_reliance_observe(struct script_reliance *reliance, sim_machine_number machine,
                             const struct wire_request *request);

/* These add to what the failure that is about to be reported depends on. */
void script_reliance_failed(lua_State *lua, enum script_failure failure);
void script_reliance_program_failed(lua_State *lua, sim_machine_number machine);
/* It has been reported. NULL is ignored. */
void script_reliance_forget_failure(struct script_reliance *reliance);

/* The findings that --known has accepted, and what their bugs have damaged. */
struct script_known_findings {
    struct check_finding *const *items;
    size_t count;
    const struct script_damages *damages;
};

/* Whether that failure depends on some request, and each of those concerns the watch, lease or key of a finding. */
bool script_reliance_explains(struct script_reliance *reliance, struct script_known_findings findings);
/* The same for the requests of the programs on this machine. */
bool script_reliance_explains_program(struct script_reliance *reliance, sim_machine_number machine,
                                      struct script_known_findings findings);
/* Whether that failure depends on any request, program or state of the cluster. */
bool script_reliance_has_any(const struct script_reliance *reliance);
/* Whether that failure may depend on a member being up and sound. Without a trace, it returns false. */
bool script_reliance_may_need_members(const struct script_reliance *reliance);

#endif
