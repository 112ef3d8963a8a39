/* What injector.lua, which has c:inject and c:tolerates, needs from the simulation. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_FAULTS_INJECTOR_H
#define SIM_SCRIPT_FAULTS_INJECTOR_H

#include <stddef.h>

struct lua_State;

/* The build embeds injector.lua. */
extern const unsigned char script_injector_text[];
extern const size_t script_injector_text_size;

void script_injector_push_natives(struct lua_State *lua);

#endif
