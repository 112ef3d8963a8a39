/* Finds the inputs on which a scenario's failure depends: a backward slice of the lines that the run has executed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_SLICING_SLICE_H
#define SIM_SCRIPT_CATALOGUE_SLICING_SLICE_H

#include "sim/script/catalogue/slicing/execution.h"

/* What has happened at the top of the stack. */
enum script_failure {
    SCRIPT_FAILED_CONDITION, /* The first argument of the call is false. */
    SCRIPT_FAILED_WAIT,      /* The call has timed out. */
    SCRIPT_FAILED_HANG,      /* The call still waits at the end of the run. */
    SCRIPT_FAILED_ERROR,     /* A Lua error, whose text is the run's `failure`. */
};

/* It may be called several times with the same inputs. */
typedef void (*script_slice_visitor)(void *context, struct script_inputs_range inputs);

/* `lua` belongs to the current task, if there is one. Returns false if the search has reached one of its limits, so
 * that inputs may be missing. */
bool script_slice(const struct script_execution *execution, lua_State *lua, enum script_failure failure,
                  script_slice_visitor visit, void *context);

#endif
