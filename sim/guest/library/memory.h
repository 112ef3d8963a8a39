/* The memory of cores on trial: a part for each machine, at the same place in every run, dropped
 * whole when the process dies.
 *
 * Blocks are cut from the front and come back by size, so addresses depend on nothing but what
 * the core did. Fresh memory holds a pattern that the run chose, and memory that was given back
 * another one: whoever reads either is seen by its behaviour. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_LIBRARY_MEMORY_H
#define SIM_GUEST_LIBRARY_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Of one core; beyond it, there is none left. */
#define GUEST_MEMORY_MAX (UINT64_C(4) << 30)

/* What fresh memory holds from now on. */
void guest_memory_pattern(uint8_t pattern);
/* All of a machine's. */
void guest_memory_drop(uint32_t number);

/* As the C library's, for the machine. `alignment` is a power of two. NULL: there is none left. */
void *guest_memory_take(uint32_t number, size_t size, size_t alignment);
void guest_memory_give(void *block);
size_t guest_memory_size(const void *block);
/* Is the block a core's? */
bool guest_memory_has(const void *block);

#endif
