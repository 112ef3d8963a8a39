/* Applications as a scenario sees them: c:app, their faults and their output. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_BINDINGS_APPLICATION_H
#define SIM_SCRIPT_BINDINGS_APPLICATION_H

#include "sim/script/bindings/cluster.h"
#include "sim/script/object.h"
#include "sim/world/programs/application.h"

/* application.c */
/* Creates the object for a new application. */
void script_app_adopt(lua_State *lua, sim_machine_number number);
void script_push_app(lua_State *lua, sim_machine_number app);
sim_machine_number script_app_self(lua_State *lua, const char *method);
/* Appends to the list on top of the stack the members and applications that the value at `index` stands
 * for: one of them, the cluster, or a list of such values. */
void script_add_machines(lua_State *lua, int index, const char *call);

/* application_options.c: reads the table at 2 over a copy of `base`, into the run's arena. `is_fuzzed`
 * is NULL for a restart. */
const struct sim_app_options *script_app_read(lua_State *lua, const struct sim_app_options *base,
                                              bool *is_fuzzed);

/* application_output.c */
void script_app_output_open(lua_State *lua);
void script_app_listen(struct script_run *run);
/* The methods `on` and `await` of an application or a member, which is at index 1. */
int script_output_on(lua_State *lua, sim_machine_number machine);
int script_output_await(lua_State *lua, sim_machine_number machine);
/* Whether the pattern of the member's last successful m:await matches these words. */
bool script_output_has_awaited(lua_State *lua, sim_machine_number member, const char *words);

#endif
