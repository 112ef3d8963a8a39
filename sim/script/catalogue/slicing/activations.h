/* An activation is one call of a function, with its own local variables. This tracks the activation of each frame, and
 * the one that has made each closure. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_SLICING_ACTIVATIONS_H
#define SIM_SCRIPT_CATALOGUE_SLICING_ACTIVATIONS_H

#include "core/base/map.h"
#include "sim/script/run/run.h"

/* A point in the execution. Its activation is NULL if that was not recorded. */
struct script_moment {
    const struct script_activation *activation;
    uint64_t tick;
};

struct script_activation {
    uint32_t function_line;
    uint32_t task;
    struct script_moment creation; /* Of the closure. */
    struct base_bytes callee;      /* The name in the call that awaits its result. */
};

/* The key is the address of a frame or a closure. Lua reuses addresses, which replaces their entries. */
struct script_activations {
    struct base_arena *arena;
    struct base_map moments;
};

void script_activations_note_closure(struct script_activations *all, const void *closure,
                                     struct script_moment creation);
/* For the hook of a call. Only `creation` is filled in. */
struct script_activation *script_activation_begin(struct script_activations *all, lua_State *lua,
                                                  lua_Debug *frame);
/* For the hook of a call that is not to be recorded. */
void script_activation_skip(struct script_activations *all, const lua_Debug *frame);
const struct script_activation *script_activation_of(const struct script_activations *all,
                                                     const lua_Debug *frame);

#endif
