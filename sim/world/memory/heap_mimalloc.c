/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/memory/heap.h"

#include "sim/base/memory.h"

#include <mimalloc.h>

#include <assert.h>
#include <stdlib.h>

struct sim_heap {
    mi_heap_t *heap; /* NULL until something is asked for. */
    uint64_t used_bytes;
    struct base_allocator allocator;
};

/* Pages go from one run to the next: asking the system for them anew was a fifth of the work of short
 * runs, and large ones are asked for five hundred times less often. sim_heap_trim gives them back.
 * Before main, because what is allocated by then keeps the manners it began with. */
__attribute__((constructor)) static void keep_pages(void)
{
    /* Releases 1.8.2 and 2.1.2 replaced the decommit options with purging. */
#if MI_MALLOC_VERSION >= 212 || (MI_MALLOC_VERSION >= 182 && MI_MALLOC_VERSION < 200)
    mi_option_set_default(mi_option_purge_delay, -1);
#elif MI_MALLOC_VERSION >= 200
    mi_option_set_enabled_default(mi_option_allow_decommit, false);
#endif
    mi_option_set_enabled_default(mi_option_large_os_pages, true);
}

/* Making a heap costs as much as a few dozen blocks: a machine that never starts
 * needs none. */
static mi_heap_t *made(struct sim_heap *heap)
{
    if (!heap->heap) {
        heap->heap = mi_heap_new();
        if (!heap->heap) {
            abort();
        }
    }
    return heap->heap;
}

static void *resize(void *context, void *block, size_t size_old, size_t size_new)
{
    struct sim_heap *heap = context;
    assert(block || size_old == 0);
    assert(heap->used_bytes >= size_old);
    heap->used_bytes += size_new - size_old;
    if (size_new == 0) {
        mi_free(block);
        return NULL;
    }
    void *memory =
        block ? mi_heap_realloc(made(heap), block, size_new) : mi_heap_malloc(made(heap), size_new);
    if (!memory) {
        abort();
    }
    return memory;
}

struct sim_heap *sim_heap_new(void)
{
    struct sim_heap *heap = sim_allocate(sizeof *heap);
    heap->allocator = (struct base_allocator){.resize = resize, .context = heap};
    return heap;
}

void sim_heap_free(struct sim_heap *heap)
{
    if (!heap) {
        return;
    }
    sim_heap_reset(heap);
    free(heap);
}

void sim_heap_reset(struct sim_heap *heap)
{
    if (heap->heap) {
        mi_heap_destroy(heap->heap);
        heap->heap = NULL;
    }
    heap->used_bytes = 0;
}

const struct base_allocator *sim_heap_allocator(struct sim_heap *heap)
{
    return &heap->allocator;
}

uint64_t sim_heap_used_bytes(const struct sim_heap *heap)
{
    return heap->used_bytes;
}

void sim_heap_trim(void)
{
    mi_collect(true);
}
