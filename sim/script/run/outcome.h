/* The verdict of a run, and what else its caller learns. `decide` in outcome.c ranks everything that bears on it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_OUTCOME_H
#define SIM_SCRIPT_RUN_OUTCOME_H

#include "sim/script/run/run.h"

/* Why the script stopped the run, unless that was a violation, which the checkers record. It starts as all zero. */
struct script_stop {
    enum script_verdict cause; /* SCRIPT_HELD: it has not. */
    char text[SCRIPT_TEXT_MAX];
};

/* Lua has raised an error with this text. */
void script_stop_on_error(struct script_stop *stop, const struct script_state *state, const char *text);

/* Concludes the world of a run that is over. */
void script_outcome_fill(const struct script_run *run, const struct script_stop *stop,
                         struct script_outcome *out);
/* For an error before the run began, or after it was concluded. */
void script_outcome_of_stop(const struct script_stop *stop, struct script_outcome *out);

#endif
