/* Gives each incarnation its own static and thread-local variables, by swapping the writable data of the
 * core and its libraries between steps. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_STATICS_H
#define SIM_WORLD_GUEST_LIBRARY_STATICS_H

#include <stdbool.h>
#include <stdint.h>

/* Call these before and after loading the object. */
void guest_statics_before(void);
void guest_statics_after(void);
/* Swap in a machine's variables (0: the initial values); reset them for a new incarnation. */
void guest_statics_enter(uint32_t number);
void guest_statics_renew(uint32_t number);
/* Whether an instruction belongs to the core or a library that was loaded with it. */
bool guest_statics_is_core_code(const void *address);

#endif
