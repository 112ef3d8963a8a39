/* The memory of one Lua state. It is saved once and restored in place any number of times, so a run begins with a copy
 * of the sandbox instead of building it, and ends without freeing its objects one by one.
 *
 * A region holds all blocks until it is saved, and afterwards the small ones while it has room. Other blocks come from
 * malloc. A restored block keeps its address, so the pointers within the region stay valid. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_HEAP_H
#define SIM_SCRIPT_HEAP_H

#include <stddef.h>

/* AddressSanitizer knows only the blocks of malloc, so its builds use no heap. */
#if __has_feature(address_sanitizer)
#define SCRIPT_USES_HEAPS false
#else
#define SCRIPT_USES_HEAPS true
#endif

struct script_heap;

/* All that is allocated before script_heap_save must fit into `size` bytes. Untouched pages cost no memory. */
struct script_heap *script_heap_new(size_t size);
void script_heap_free(struct script_heap *heap);
/* As Lua's allocator, with `size_old` 0 for a new block. Without a heap, this is realloc and free. */
void *script_heap_resize(struct script_heap *heap, void *block, size_t size_old, size_t size_new);
void script_heap_save(struct script_heap *heap);
/* The blocks that were saved get their contents back. All others are freed. */
void script_heap_restore(struct script_heap *heap);

#endif
