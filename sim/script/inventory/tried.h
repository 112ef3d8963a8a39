/* Counts the entries of the inventory that one run of a fuzzer has exercised. Other runs count nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_INVENTORY_TRIED_H
#define SIM_SCRIPT_INVENTORY_TRIED_H

#include "sim/check/evidence.h"
#include "sim/script/inventory/inventory.h"

struct script_run;
struct sim_world;

/* Call when the run has ended. */
void inventory_conclude(const struct script_run *run);
/* For what only its owner can see, such as a driver's field. With `has_happened` false, the entry only applies. */
void inventory_count(struct sim_world *world, const char *key, bool has_happened);
/* The campaign's line takes the place of the note for this evidence, if the run has an inventory. */
void inventory_summarise_note(const struct script_run *run, struct check_evidence skipped);

#endif
