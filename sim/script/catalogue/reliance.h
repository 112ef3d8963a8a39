/* What a failed expectation can have relied on: the keys and leases that the script has recently asked about. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_RELIANCE_H
#define SIM_SCRIPT_CATALOGUE_RELIANCE_H

#include "sim/script/run.h"

/* Nothing is recorded unless the run has one of these. */
struct script_reliance *script_reliance_new(void);
/* NULL is ignored. */
void script_reliance_free(struct script_reliance *reliance);

/* The script makes this request, or looks at its results. NULL stands for one that can concern any key or lease. */
void script_reliance_use(lua_State *lua, const struct wire_request *request);
void script_reliance_failed(lua_State *lua);

/* Whether the latest failure relied on the watch, lease or key of an earlier finding. */
bool script_reliance_includes(const struct script_reliance *reliance, const struct check_finding *finding);

#endif
