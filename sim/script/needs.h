/* Capabilities that a scenario needs from the system under test. A run that needs a missing one
 * ends as "not applicable". */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_NEEDS_H
#define SIM_SCRIPT_NEEDS_H

#include "sim/script/state.h"
#include "sim/world/target/target.h"

/* The names that `offers(name)` takes, by enum sim_capability, NULL-terminated. */
extern const char *const script_offers[];

const struct sim_target *script_target(lua_State *lua);
void script_need(lua_State *lua, enum sim_capability capability);
/* The capability that a method or field needs, as `offers` names it, or NULL. */
const char *script_method_offer(const char *class, const char *method);
/* The script is about to use this method or field. */
void script_need_method(lua_State *lua, const char *class, const char *method);
void script_need_options(lua_State *lua, const struct sim_cluster_options *options);
/* The scenario has these options and this `needs` list, which may be NULL. */
void script_need_world(lua_State *lua, const struct sim_options *options, const char *const *names);

#endif
