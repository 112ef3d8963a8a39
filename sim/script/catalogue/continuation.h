/* Lets a run continue past a finding that --known accepts, so that it hides no later failure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_CONTINUATION_H
#define SIM_SCRIPT_CATALOGUE_CONTINUATION_H

#include "sim/script/catalogue/catalogue.h"
#include "sim/script/catalogue/reliance.h"

struct script_continuation;

/* Applies until it is freed. The other arguments must outlive it. Without a catalogue, `evidence` is NULL. */
struct script_continuation *script_continuation_new(const struct script_run *run,
                                                    const struct script_evidence *evidence,
                                                    const struct script_bugs *bugs,
                                                    struct script_reliance *take_reliance);
/* Whether the current task's Lua error, such as indexing a record that is missing, concerns a known finding. The
 * continuation may be NULL. */
bool script_continuation_explains_error(const struct script_continuation *continuation, lua_State *thread);
/* Adds the run's other known findings to that of a violated outcome. The continuation may be NULL. */
void script_continuation_conclude(const struct script_continuation *continuation,
                                  struct script_outcome *outcome);
/* NULL is ignored. */
void script_continuation_free(struct script_continuation *continuation);

#endif
