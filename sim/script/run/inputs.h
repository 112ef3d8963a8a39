/* The evidence for CHECK_FACT_INPUTS: which inputs of the command a run has used.
 *
 * One run cannot decide this fact, since another scenario or seed may use what it did not. It therefore gets a count
 * (evidence.def) for each input that was given, which is 0 if it was not used. sim/campaign/verdicts/inputs.h adds them up.
 *
 * Two inputs may come from the scenario instead: its Compose file, and faults for its applications. The target needs
 * both before it is opened, so a command makes a dry run (sim/cmd/dry_run.h), which ends where it asks for one. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_INPUTS_H
#define SIM_SCRIPT_RUN_INPUTS_H

#include "sim/check/evidence.h"

struct lua_State;
struct script_run;
struct script_scenario;

/* Counts an input, with 0 if the run has not used it. Without a place, the input is placed by its scenario's name. */
void script_evidence_add(const struct script_run *run, struct check_evidence evidence);
/* The same for an input with at most a subject. */
void script_input_count(const struct script_run *run, enum check_evidence_kind input, const char *subject,
                        bool is_used);
/* Ends a dry run with that count. Does nothing in any other run. */
void script_input_wanted(struct lua_State *lua, enum check_evidence_kind count, const char *name);
/* A fuzzer makes its choices at random, and counts on only some of them having an effect. */
bool script_is_fuzzer(const struct script_run *run);
bool script_scenario_is_fuzzer(const struct script_scenario *scenario);
/* Whether an author has declared it with `fuzzer`. */
bool script_scenario_has_own_steps(const struct script_scenario *scenario);
/* Also the fuzzers of deployments and the rows of checks. Strict rules treat those like a user's scenario. */
bool script_scenario_is_any_fuzzer(const struct script_scenario *scenario);
bool script_has_recorded(const struct script_run *run, const char *metric);
int script_call_param_used(struct lua_State *lua);
/* native.count_injector(call, has_injected) */
int script_call_count_injector(struct lua_State *lua);
/* For a fault whose settings are the table at `index`: an empty one changes nothing. */
void script_count_settings(struct lua_State *lua, int index, const char *call);
/* Counts the injection points of a run; in bindings/point.c. */
void script_points_count(const struct script_run *run);
/* Gives every input its count, at the end of a run. */
void script_inputs_conclude(const struct script_run *run);

#endif
