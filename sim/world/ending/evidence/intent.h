/* What a scenario declares with `intends`: outcomes that would otherwise suggest a mistake in it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_INTENT_H
#define SIM_WORLD_ENDING_EVIDENCE_INTENT_H

#include "sim/world/ending/rules/intent.h"

struct sim_world;

/* Ends with NULL. */
extern const char *const sim_intent_names[SIM_INTENT_COUNT + 1];

/* Call it at the start of a run. `intents` has a bit for each. */
void sim_intent_declare(struct sim_world *world, uint32_t intents, bool is_fuzzer);
/* Adds to what the scenario has declared, for the rest of the run. */
void sim_intent_widen(struct sim_world *world, uint32_t intents, bool exceeds_tolerance, bool is_lossy);
bool sim_is_fuzzer(const struct sim_world *world);
bool sim_intends(const struct sim_world *world, enum sim_intent intent);

#endif
