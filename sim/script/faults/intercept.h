/* Wraps the fault methods of a Lua state, to record faults or to skip them (variation.h). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULTS_INTERCEPT_H
#define SIM_SCRIPT_FAULTS_INTERCEPT_H

#include "sim/script/run/run.h"
#include "sim/script/run/variation.h"

struct script_intercept;

/* Call before the scenario's file runs. `variation` is borrowed. */
struct script_intercept *script_intercept_new(struct script_state *state,
                                              const struct script_variation *variation);
/* Records or removes the faults that the scenario's options configure. */
void script_intercept_options(struct script_intercept *intercept, const struct script_place *place,
                              struct sim_options *options);
/* For a fault that no wrapped method injects: records it, and returns false if the variation leaves it out. `method` is
 * static. */
bool script_intercept_admits(lua_State *lua, struct script_intercept *intercept, const char *method,
                             const char *text);
/* The same for a fault that the caller has identified and described. */
bool script_intercept_admits_fault(const struct script_intercept *intercept,
                                   const struct script_fault *fault);
/* The two halves of that, for a fault that the script does not inject. */
bool script_intercept_omits(const struct script_intercept *intercept, const struct script_fault *fault);
void script_intercept_record(const struct script_intercept *intercept, const struct script_fault *fault);
/* Completes the record with the operations. */
void script_intercept_free(struct script_intercept *intercept);

#endif
