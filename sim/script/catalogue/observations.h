/* Keeps the events of a run, so that the conditions of a catalogue can examine them if it fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_OBSERVATIONS_H
#define SIM_SCRIPT_CATALOGUE_OBSERVATIONS_H

#include "sim/world/programs/log_fields.h"
#include "sim/world/trace/record.h"

#include <lua.h>

struct check;
struct script_evidence;

struct script_evidence *script_evidence_new(bool is_native);
bool script_evidence_is_native(const struct script_evidence *evidence);
/* Call it once, before the run's first event. */
void script_evidence_listen(struct script_evidence *evidence, struct sim_recorder *recorder,
                            const struct check *check);
/* Stops listening. NULL is ignored. */
void script_evidence_free(struct script_evidence *evidence);
/* Pushes the list of events up to that time, or nil if there were too many to keep. `parse` adds fields to log lines,
 * and may be NULL. */
void script_evidence_push(lua_State *lua, const struct script_evidence *evidence, uint64_t until_ns,
                          sim_log_parser parse);
/* Pushes the list of lost names, applied indexes and broken rules up to that time. Each kind is in order. */
void script_evidence_push_facts(lua_State *lua, const struct script_evidence *evidence, uint64_t until_ns);

#endif
