/* What the program does for a core on trial besides. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_LIBRARY_INTERPOSE_H
#define SIM_GUEST_LIBRARY_INTERPOSE_H

#include <stdbool.h>

/* Does a core on trial get its machine's memory, clock and random numbers from the C library, and is
 * each way out of the simulation watched (interpose.c)? Not in a build with sanitizers. */
bool guest_interposes(void);

#endif
