/* Describes a code address in an external core. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_SOURCE_LOCATION_H
#define SIM_WORLD_GUEST_LIBRARY_SOURCE_LOCATION_H

#include <stddef.h>

/* Writes "on_append in mine.so", or "mine.so+0x1a2b" if the function is not exported. C library functions
 * are not named, because their names differ between machines. */
void guest_place(const void *address, char *out, size_t size);
/* Names a function that the object does not export, or writes "". As a note, the name changes no signature. */
void guest_function_note(const void *address, char *out, size_t size);

#endif
