/* Whether this build intercepts a core's C library calls. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_INTERPOSE_H
#define SIM_WORLD_GUEST_LIBRARY_INTERPOSE_H

#include <stdbool.h>

/* False in sanitizer builds; see interpose.c. */
bool guest_interposes(void);

#endif
