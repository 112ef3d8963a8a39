/* Simulator allocation. Running out of memory aborts, since no verdict could be trusted afterwards.
 * Release with free(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_MEMORY_H
#define SIM_BASE_MEMORY_H

#include "core/base/alloc.h"

#include <stddef.h>
#include <stdint.h>

/* Returns zeroed memory. */
void *sim_allocate(size_t size);
void *sim_resize(void *block, size_t size);
/* Grow `array`, of `*capacity` items of `size` bytes, by doubling until it holds `count`. */
void *sim_grow(void *array, uint32_t *capacity, uint32_t count, size_t size);
/* Returns a copy of the string, or NULL for NULL. */
char *sim_copy_text(const char *text);

/* The same heap, for the core's buffers, arenas and maps. */
extern const struct base_allocator sim_memory;

#endif
