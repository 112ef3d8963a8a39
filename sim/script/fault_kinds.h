/* The one table of the faults that fuzzers inject. --faults, `--param faults` and the labels of Compose services take
 * their names and conditions from it; each fuzzer decides when a fault strikes, and how its victim is restarted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULT_KINDS_H
#define SIM_SCRIPT_FAULT_KINDS_H

#include "sim/world/world.h"

struct lua_State;

/* Every text but the name may be NULL. */
struct script_fault_kind {
    const char *name;
    const char *effect;    /* What the simulation counts when it strikes; NULL if that varies. */
    const char *exclusion; /* The word by which a service's label opts out. */
    const char *needs;     /* What a server must offer, as in offers(), for its members to get it unasked. */
    uint32_t members_min;
    const char *alias;
};

/* The kind that a comma-separated list starts with, or NULL. */
const struct script_fault_kind *script_fault_kind_first(const char *list);
/* Has the simulation counted its effect, whatever a fuzzer claims to have injected? */
bool script_fault_kind_has_occurred(const struct script_fault_kind *kind, const struct sim_world *world);
int script_call_fault_kinds(struct lua_State *lua);

#endif
