/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* MAP_FIXED_NOREPLACE */
#include "sim/guest/library/memory.h"

#include "sim/base/exhaustion.h"
#include "sim/guest/library/current_step.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>

enum {
    MACHINES = 65,
    CLASSES = 128,
    STEP_BYTES = 16 << 20, /* Memory is asked of the system in such pieces. */
    GIVEN_BACK = 0xdf,
    ALIGN = 16
};

static const uintptr_t base = UINT64_C(0x200000000000);

/* In front of each block. One that had to be aligned has a second head, which leads to it. */
struct head {
    uint32_t class;  /* ALIGNED: `size` is the distance to the block's own. */
    uint32_t number; /* The machine. */
    uint64_t size;   /* Asked for. */
};

enum { ALIGNED = INT32_MAX };

struct free_block {
    struct free_block *next;
};

struct part {
    uint64_t used, mapped;
    struct free_block *free[CLASSES];
};

static struct part parts[MACHINES];
static uint8_t fresh;

/* Four sizes to each power of two. */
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

static bool make_room(uint32_t number, uint64_t size)
{
    struct part *part = &parts[number];
    uint64_t wanted = (part->used + size + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    if (wanted <= part->mapped) {
        return true;
    }
    if (wanted > GUEST_MEMORY_MAX) {
        return false;
    }
    uint8_t *at = start_of(number) + part->mapped;
    void *got = mmap(at, wanted - part->mapped, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE, -1, 0);
    if (got == MAP_FAILED && errno == ENOMEM) {
        /* A limit of this machine must not become a finding about the implementation. */
        guest_within_leave();
        sim_out_of_memory();
    }
    if (got != at) {
        return false;
    }
    part->mapped = wanted;
    return true;
}

static struct head *head_of(const void *block)
{
    struct head *head = (struct head *)(uintptr_t)block - 1;
    return head->class == ALIGNED ? (struct head *)((uint8_t *)(head + 1) - head->size) - 1 : head;
}

static void *take_plain(uint32_t number, size_t size)
{
    struct part *part = &parts[number];
    size_t rounded = 0;
    if (size > GUEST_MEMORY_MAX / 2) {
        return NULL;
    }
    uint32_t class = class_of(size + sizeof(struct head), &rounded);
    struct head *head = (struct head *)part->free[class];
    if (head) {
        part->free[class] = part->free[class]->next;
    } else if (make_room(number, rounded)) {
        head = (struct head *)(start_of(number) + part->used);
        part->used += rounded;
    } else {
        return NULL;
    }
    *head = (struct head){.class = class, .number = number, .size = size};
    memset(head + 1, fresh, size);
    return head + 1;
}

void guest_memory_pattern(uint8_t pattern)
{
    fresh = pattern;
}

void guest_memory_drop(uint32_t number)
{
    struct part *part = &parts[number];
    if (part->used > STEP_BYTES) {
        (void)madvise(start_of(number), part->mapped, MADV_DONTNEED);
    }
    part->used = 0;
    memset(part->free, 0, sizeof part->free);
}

void *guest_memory_take(uint32_t number, size_t size, size_t alignment)
{
    if (alignment <= ALIGN) {
        return take_plain(number, size);
    }
    uint8_t *block = take_plain(number, size + alignment + sizeof(struct head));
    if (!block) {
        return NULL;
    }
    uintptr_t place = ((uintptr_t)block + sizeof(struct head) + alignment - 1) & ~(alignment - 1);
    struct head *second = (struct head *)place - 1;
    *second = (struct head){.class = ALIGNED, .number = number, .size = place - (uintptr_t)block};
    return second + 1;
}

void guest_memory_give(void *block)
{
    struct head *head = head_of(block);
    struct free_block *given = (struct free_block *)head;
    struct part *part = &parts[head->number];
    uint32_t class = head->class;
    memset(head + 1, GIVEN_BACK, head->size);
    given->next = part->free[class];
    part->free[class] = given;
}

size_t guest_memory_size(const void *block)
{
    const struct head *head = head_of(block);
    return head->size - (size_t)((const uint8_t *)block - (const uint8_t *)(head + 1));
}

bool guest_memory_has(const void *block)
{
    return (uintptr_t)block >= base && (uintptr_t)block < base + MACHINES * GUEST_MEMORY_MAX;
}
