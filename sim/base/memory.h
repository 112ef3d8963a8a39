/* Simulator allocation. Running out of memory aborts, since no verdict could be trusted afterwards.
 * Release with free(). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_MEMORY_H
#define SIM_BASE_MEMORY_H

#include <stddef.h>
#include <stdint.h>

/* Returns zeroed memory. */
void *sim_allocate(size_t size);
void *sim_resize(void *block, size_t size);
/* Grow `array`, of `*capacity` items of `size` bytes, by doubling until it holds `count`. */
void *sim_grow(void *array, uint32_t *capacity, uint32_t count, size_t size);
/* The `resize` of a struct base_allocator. */
void *sim_allocator_resize(void *context, void *block, size_t old_size, size_t size);

#endif
