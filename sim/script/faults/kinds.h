/* The table of faults (sim/world/faults/faults.def) as scripts see it: the kinds that fuzzers draw, and the calls that inject
 * and undo them. Each fuzzer decides when a fault strikes, and how its victim is restarted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULTS_KINDS_H
#define SIM_SCRIPT_FAULTS_KINDS_H

#include "sim/world/faults/table.h"

struct lua_State;
struct script_class;

/* The kind that a comma-separated list for --faults starts with, or SIM_KIND_COUNT. */
enum sim_fault_kind script_fault_kind_first(const char *list);
int script_call_fault_kinds(struct lua_State *lua);
/* Pushes the list of names that SIM_BY_NEMESIS or SIM_BY_APPLICATIONS draws from by default. */
void script_fault_push_defaults(struct lua_State *lua, enum sim_fault_user user);

/* Raises an error if the value at `index` names a kind of --faults that this user does not inject. */
void script_fault_refuse_if_only_drawn(struct lua_State *lua, int index, const char *call,
                                       enum sim_fault_user user);

/* Does the method inject faults, and not only with a certain option? */
bool script_fault_always_injects(const struct script_class *class, const char *method);
/* Can the call whose arguments are on the stack inject this fault? `class` may be NULL. */
bool script_fault_is_call(struct lua_State *lua, const struct sim_fault_row *row,
                          const struct script_class *class, const char *method);
/* The first such row, or NULL if the call is no fault. */
const struct sim_fault_row *script_fault_of_call(struct lua_State *lua, const struct script_class *class,
                                                 const char *method);

typedef void (*script_fault_visitor)(void *context, const struct script_class *class, const char *method);
/* Visits each method that injects or undoes a fault, once. */
void script_fault_each_method(script_fault_visitor visit, void *context);

#endif
