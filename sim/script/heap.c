/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/script/heap.h"

#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { GRAIN_BYTES = 16, SMALL_GRAINS_MAX = 32 };

/* Precedes each block outside the region. */
struct outside {
    alignas(max_align_t) struct outside *previous;
    struct outside *next;
};

struct usage {
    size_t used_bytes;                       /* From the region's start. */
    void *free_blocks[SMALL_GRAINS_MAX + 1]; /* Lists, by size in grains. */
};

struct script_heap {
    uint8_t *region;
    size_t size_bytes;
    struct usage usage;
    uint8_t *saved;
    struct usage saved_usage;
    struct outside outside; /* The head of a ring. */
};

static size_t grains_of(size_t size)
{
    return (size + GRAIN_BYTES - 1) / GRAIN_BYTES;
}

static bool is_outside(const struct script_heap *heap, const void *block)
{
    return (uintptr_t)block - (uintptr_t)heap->region >= heap->size_bytes;
}

/* `block` may be NULL. */
static void *resize_outside(struct script_heap *heap, void *block, size_t size)
{
    struct outside *header = realloc(block ? (struct outside *)block - 1 : NULL, sizeof *header + size);
    if (!header) {
        return NULL;
    }
    if (!block) {
        *header = (struct outside){&heap->outside, heap->outside.next};
    }
    header->previous->next = header->next->previous = header;
    return header + 1;
}

static void *allocate(struct script_heap *heap, size_t size)
{
    struct usage *usage = &heap->usage;
    size_t grains = grains_of(size);
    bool is_small = grains <= SMALL_GRAINS_MAX;
    if (is_small && usage->free_blocks[grains]) {
        void **block = usage->free_blocks[grains];
        usage->free_blocks[grains] = *block;
        return block;
    }

    if ((is_small || !heap->saved) && grains * GRAIN_BYTES <= heap->size_bytes - usage->used_bytes) {
        void *block = heap->region + usage->used_bytes;
        usage->used_bytes += grains * GRAIN_BYTES;
        return block;
    }
    assert(heap->saved);
    return resize_outside(heap, NULL, size);
}

/* A large block of the region is not used again until the heap is restored. */
static void release(struct script_heap *heap, void *block, size_t size)
{
    if (is_outside(heap, block)) {
        struct outside *header = (struct outside *)block - 1;
        header->previous->next = header->next;
        header->next->previous = header->previous;
        free(header);
    } else if (grains_of(size) <= SMALL_GRAINS_MAX) {
        *(void **)block = heap->usage.free_blocks[grains_of(size)];
        heap->usage.free_blocks[grains_of(size)] = block;
    }
}

static void release_outside(struct script_heap *heap)
{
    for (struct outside *header = heap->outside.next, *next = NULL; header != &heap->outside; header = next) {
        next = header->next;
        free(header);
    }
    heap->outside = (struct outside){&heap->outside, &heap->outside};
}

struct script_heap *script_heap_new(size_t size)
{
    struct script_heap *heap = sim_allocate(sizeof *heap);
    heap->size_bytes = size;
    /* The allocator would back the region with huge pages, of which a sandbox uses a fraction. */
    heap->region =
        mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (heap->region == MAP_FAILED) {
        sim_out_of_memory();
    }
    heap->outside = (struct outside){&heap->outside, &heap->outside};
    return heap;
}

void script_heap_free(struct script_heap *heap)
{
    release_outside(heap);
    (void)munmap(heap->region, heap->size_bytes);
    free(heap->saved);
    free(heap);
}

void *script_heap_resize(struct script_heap *heap, void *block, size_t size_old, size_t size_new)
{
    if (!heap && size_new == 0) {
        free(block);
        return NULL;
    }
    if (!heap) {
        return realloc(block, size_new);
    }
    if (block && size_new > 0 && is_outside(heap, block)) {
        return resize_outside(heap, block, size_new);
    }

    void *moved = size_new > 0 ? allocate(heap, size_new) : NULL;
    if (block && moved) {
        memcpy(moved, block, size_old < size_new ? size_old : size_new);
    }
    if (block && (moved || size_new == 0)) {
        release(heap, block, size_old);
    }
    return moved;
}

void script_heap_save(struct script_heap *heap)
{
    assert(!heap->saved);
    heap->saved = memcpy(sim_resize(NULL, heap->usage.used_bytes), heap->region, heap->usage.used_bytes);
    heap->saved_usage = heap->usage;
}

void script_heap_restore(struct script_heap *heap)
{
    release_outside(heap);
    heap->usage = heap->saved_usage;
    memcpy(heap->region, heap->saved, heap->usage.used_bytes);
}
