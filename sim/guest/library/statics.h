/* Static variables of a core on trial. All members run the same shared object, and each is to
 * find its own in it: what can be written of the object, and of the libraries that came with it,
 * is changed when another member's step begins. A new life finds it as it was loaded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_LIBRARY_STATICS_H
#define SIM_GUEST_LIBRARY_STATICS_H

#include <stdint.h>

/* Call before the object is loaded, and after. */
void guest_statics_before(void);
void guest_statics_after(void);
/* The member's step begins; its life does. */
void guest_statics_enter(uint32_t number);
void guest_statics_renew(uint32_t number);

#endif
