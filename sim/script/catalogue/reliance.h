/* What a failed expectation can have relied on: the keys and leases that the script has recently asked about. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_RELIANCE_H
#define SIM_SCRIPT_CATALOGUE_RELIANCE_H

#include "sim/script/run.h"

/* The requests of one task between two positions. */
struct script_reliance_span {
    const struct script_task *task;
    size_t first, end;
};

/* Nothing is recorded unless the run has one of these. */
struct script_reliance *script_reliance_new(struct base_arena *arena);
/* NULL is ignored. */
void script_reliance_free(struct script_reliance *reliance);

/* The script makes this request, or looks at its results. NULL stands for a look at a program's output. */
void script_reliance_use(lua_State *lua, const struct wire_request *request);
size_t script_reliance_position(const struct script_run *run);
/* The script looks at the results of earlier requests. */
void script_reliance_reuse(lua_State *lua, struct script_reliance_span span);
/* An application or a tool makes this request. */
void script_reliance_observe(struct script_reliance *reliance, const struct wire_request *request);
/* The current task begins an assertion. */
void script_reliance_assert(const struct script_run *run);
/* The failure that follows concerns the members, and no key or lease. */
void script_reliance_use_none(lua_State *lua);
void script_reliance_failed(lua_State *lua);

/* Whether the line of the latest failure made a request. */
bool script_reliance_has_request_in_line(const struct script_reliance *reliance);
/* Whether the latest failure relied on the watch, lease or key of an earlier finding. */
bool script_reliance_includes(const struct script_reliance *reliance, const struct check_finding *finding);
/* Whether an application or a tool has used them. */
bool script_reliance_reaches_program(const struct script_reliance *reliance,
                                     const struct check_finding *finding);

#endif
