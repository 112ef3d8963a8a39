/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* MAP_FIXED_NOREPLACE */
#include "sim/world/guest/library/memory.h"

#include "sim/base/exhaustion.h"
#include "sim/world/guest/library/asan.h"
#include "sim/world/guest/library/current_step.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>

enum {
    MACHINES = 65,
    CLASSES = 128,
    STEP_BYTES = 16 << 20,       /* Heaps grow in steps of this size. */
    QUARANTINE_BYTES = 64 << 20, /* Under AddressSanitizer, smaller heaps never reuse a block. */
    FREED_PATTERN = 0xdf,
    ALIGN = 16
};

static const uintptr_t base = UINT64_C(0x200000000000);

/* Precedes each block. An over-aligned block has a second header that points to the first. */
struct header {
    uint32_t class;  /* If ALIGNED, `size` is the offset from the enclosing block. */
    uint32_t number; /* Machine number. */
    uint64_t size;   /* As requested. */
};

enum { ALIGNED = INT32_MAX };

struct free_block {
    struct free_block *next;
};

struct heap {
    uint64_t used, mapped;
    struct free_block *free[CLASSES];
};

static struct heap heaps[MACHINES];
static uint8_t fresh;

/* There are four size classes per power of two. */
static uint32_t class_of(size_t size, size_t *rounded)
{
    uint32_t class = 0;
    size_t power = 64;
    size_t step = 16;
    while (power + 3 * step < size) {
        power *= 2;
        step = power / 4;
        class += 4;
    }
    *rounded = power;
    while (*rounded < size) {
        *rounded += step;
        class ++;
    }
    return class;
}

static uint8_t *start_of(uint32_t number)
{
    return (uint8_t *)(base + number * GUEST_MEMORY_MAX);
}

static bool grow_heap(uint32_t number, uint64_t size)
{
    struct heap *heap = &heaps[number];
    uint64_t wanted = (heap->used + size + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    if (wanted <= heap->mapped) {
        return true;
    }
    if (wanted > GUEST_MEMORY_MAX) {
        return false;
    }
    uint8_t *at = start_of(number) + heap->mapped;
    void *got = mmap(at, wanted - heap->mapped, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE, -1, 0);
    if (got == MAP_FAILED && errno == ENOMEM) {
        /* A limit of this machine must not become a finding about the implementation. */
        guest_within_leave();
        sim_out_of_memory();
    }
    if (got != at) {
        return false;
    }
    guest_asan_poison(at, wanted - heap->mapped);
    heap->mapped = wanted;
    return true;
}

static struct header *header_of(const void *block)
{
    struct header *header = (struct header *)(uintptr_t)block - 1;
    return header->class == ALIGNED ? (struct header *)((uint8_t *)(header + 1) - header->size) - 1 : header;
}

static void *allocate(uint32_t number, size_t size)
{
    struct heap *heap = &heaps[number];
    size_t rounded = 0;
    if (size > GUEST_MEMORY_MAX / 2) {
        return NULL;
    }
    uint32_t class = class_of(size + sizeof(struct header), &rounded);
    struct header *header = (struct header *)heap->free[class];
    if (header && !(guest_asan_is_loaded() && heap->used < QUARANTINE_BYTES)) {
        heap->free[class] = heap->free[class]->next;
    } else if (grow_heap(number, rounded)) {
        header = (struct header *)(start_of(number) + heap->used);
        heap->used += rounded;
    } else {
        return NULL;
    }
    *header = (struct header){.class = class, .number = number, .size = size};
    guest_asan_unpoison(header + 1, size);
    memset(header + 1, fresh, size);
    return header + 1;
}

void guest_memory_pattern(uint8_t pattern)
{
    fresh = pattern;
}

void guest_memory_drop(uint32_t number)
{
    struct heap *heap = &heaps[number];
    if (heap->used > STEP_BYTES) {
        (void)madvise(start_of(number), heap->mapped, MADV_DONTNEED);
    }
    guest_asan_poison(start_of(number), heap->used);
    heap->used = 0;
    memset(heap->free, 0, sizeof heap->free);
}

void *guest_memory_take(uint32_t number, size_t size, size_t alignment)
{
    if (alignment <= ALIGN) {
        return allocate(number, size);
    }
    uint8_t *block = allocate(number, size + alignment + sizeof(struct header));
    if (!block) {
        return NULL;
    }
    uintptr_t place = ((uintptr_t)block + sizeof(struct header) + alignment - 1) & ~(alignment - 1);
    struct header *second = (struct header *)place - 1;
    *second = (struct header){.class = ALIGNED, .number = number, .size = place - (uintptr_t)block};
    return second + 1;
}

void guest_memory_give(void *block)
{
    struct header *header = header_of(block);
    struct free_block *freed = (struct free_block *)header;
    memset(header + 1, FREED_PATTERN, header->size);
    guest_asan_raise(); /* The fill has detected a double free. */
    guest_asan_poison(header + 1, header->size);
    struct heap *heap = &heaps[header->number];
    uint32_t class = header->class;
    freed->next = heap->free[class];
    heap->free[class] = freed;
}

size_t guest_memory_size(const void *block)
{
    const struct header *header = header_of(block);
    return header->size - (size_t)((const uint8_t *)block - (const uint8_t *)(header + 1));
}

bool guest_memory_is_freed(const void *address)
{
    const struct heap *heap = &heaps[((uintptr_t)address - base) / GUEST_MEMORY_MAX];
    for (uint32_t i = 0; i < CLASSES; i++) {
        for (const struct free_block *block = heap->free[i]; block; block = block->next) {
            const struct header *header = (const struct header *)block;
            if ((uintptr_t)address - (uintptr_t)(header + 1) < header->size) {
                return true;
            }
        }
    }
    return false;
}

bool guest_memory_has(const void *block)
{
    return (uintptr_t)block >= base && (uintptr_t)block < base + MACHINES * GUEST_MEMORY_MAX;
}
