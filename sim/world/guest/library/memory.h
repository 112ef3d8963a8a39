/* Heaps for shared-object cores: one per machine, at a fixed address, reset when the incarnation ends.
 *
 * Addresses depend only on the core's own calls. Fresh and freed memory are filled with different
 * patterns, so that reading either changes the core's behaviour. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LIBRARY_MEMORY_H
#define SIM_WORLD_GUEST_LIBRARY_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The limit per member. */
#define GUEST_MEMORY_MAX (UINT64_C(4) << 30)

/* Sets the fill pattern of fresh memory. */
void guest_memory_pattern(uint8_t pattern);
/* Frees everything that a machine has allocated. */
void guest_memory_drop(uint32_t number);

/* `alignment` is a power of two. Returns NULL when the heap is full. */
void *guest_memory_take(uint32_t number, size_t size, size_t alignment);
void guest_memory_give(void *block);
size_t guest_memory_size(const void *block);
/* For diagnostics: whether an address in a core's heap belongs to a freed block. */
bool guest_memory_is_freed(const void *address);
/* Whether the address is in a core's heap. */
bool guest_memory_has(const void *block);

#endif
