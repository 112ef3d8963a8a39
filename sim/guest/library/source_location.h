/* Where in a core on trial something happened, as its author can look it up. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_LIBRARY_SOURCE_LOCATION_H
#define SIM_GUEST_LIBRARY_SOURCE_LOCATION_H

#include <stddef.h>

/* "on_append in mine.so"; or "mine.so+0x1a2b", for addr2line, where the function has no name to
 * the outside. What the core called is not told further: its names differ between machines. */
void guest_place(const void *address, char *out, size_t size);

#endif
