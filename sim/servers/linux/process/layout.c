/* The regions are an array that is sorted by address. They are not empty and do not overlap, and neighbours with
 * the same protection and sharing are merged. Every change first splits the regions at both ends of its range. A
 * new mapping takes the highest gap that fits, so its address depends only on the program's earlier calls. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/layout.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Reserved whether or not the fast path uses them, so that it does not move a program's mappings. */
static const struct linux_region reserved[] = {
    {.start = 0, .end = LINUX_ADDRESS_MIN},
    {.start = LINUX_TRAMPOLINE_LOW, .end = LINUX_TRAMPOLINE_LOW + PAGE_SIZE},
    {.start = LINUX_TRAMPOLINE_MIDDLE, .end = LINUX_TRAMPOLINE_MIDDLE + PAGE_SIZE},
    {.start = LINUX_PAGE_ADDRESS, .end = LINUX_STUB_ADDRESS + LINUX_STUB_BYTES},
    {.start = LINUX_TRAMPOLINE_HIGH, .end = LINUX_TRAMPOLINE_HIGH + PAGE_SIZE},
    {.start = LINUX_STACK_END, .end = UINT64_MAX},
};

void linux_layout_copy(struct linux_layout *layout, const struct linux_layout *from)
{
    assert(from->count > 0);
    size_t size = from->count * sizeof from->regions[0];
    *layout = *from;
    layout->capacity = from->count;
    layout->regions = memcpy(sim_allocate(size), from->regions, size);
}

void linux_layout_release(struct linux_layout *layout)
{
    free(layout->regions);
    *layout = (struct linux_layout){0};
}

/* The slot of the first region that ends above the address. */
static uint32_t slot_above(const struct linux_layout *layout, uint64_t address)
{
    uint32_t low = 0;
    for (uint32_t high = layout->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (layout->regions[middle].end <= address) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void insert(struct linux_layout *layout, uint32_t slot, struct linux_region region)
{
    layout->regions = sim_grow(layout->regions, &layout->capacity, layout->count + 1, sizeof region);
    memmove(layout->regions + slot + 1, layout->regions + slot, (layout->count++ - slot) * sizeof region);
    layout->regions[slot] = region;
}

static void erase(struct linux_layout *layout, uint32_t slot, uint32_t end)
{
    if (slot < end) {
        memmove(layout->regions + slot, layout->regions + end,
                (layout->count - end) * sizeof layout->regions[0]);
        layout->count -= end - slot;
    }
}

/* Makes the address a boundary. Returns the slot of the first region at or above it. */
static uint32_t split(struct linux_layout *layout, uint64_t address)
{
    uint32_t slot = slot_above(layout, address);
    if (slot < layout->count && layout->regions[slot].start < address) {
        insert(layout, slot, layout->regions[slot]);
        layout->regions[slot++].end = address;
        layout->regions[slot].start = address;
    }
    return slot;
}

static void maybe_merge_down(struct linux_layout *layout, uint32_t slot)
{
    if (slot == 0 || slot >= layout->count) {
        return;
    }
    struct linux_region *low = &layout->regions[slot - 1];
    const struct linux_region *high = low + 1;
    assert(low->end <= high->start);
    if (low->end == high->start && low->protection == high->protection && low->is_shared == high->is_shared) {
        low->end = high->end;
        low->has_file |= high->has_file;
        erase(layout, slot, slot + 1);
    }
}

void linux_layout_remove(struct linux_layout *layout, uint64_t start, uint64_t end)
{
    if (start < end) {
        layout->change_count++;
        uint32_t first = split(layout, start);
        erase(layout, first, split(layout, end));
    }
}

void linux_layout_add(struct linux_layout *layout, struct linux_region region)
{
    assert(region.start < region.end);
    linux_layout_remove(layout, region.start, region.end);
    uint32_t slot = slot_above(layout, region.start);
    insert(layout, slot, region);
    maybe_merge_down(layout, slot + 1);
    maybe_merge_down(layout, slot);
}

void linux_layout_protect(struct linux_layout *layout, uint64_t start, uint64_t end, int protection)
{
    for (const struct linux_region *old; start < end && (old = linux_layout_find(layout, start));) {
        struct linux_region region = {start, old->end < end ? old->end : end, protection, old->is_shared,
                                      old->has_file};
        linux_layout_add(layout, region);
        start = region.end;
    }
}

const struct linux_region *linux_layout_find(const struct linux_layout *layout, uint64_t address)
{
    uint32_t slot = slot_above(layout, address);
    return slot < layout->count && layout->regions[slot].start <= address ? &layout->regions[slot] : NULL;
}

/* A region or reserved range that overlaps the range, or NULL. */
static const struct linux_region *obstacle(const struct linux_layout *layout, uint64_t start, uint64_t end)
{
    uint32_t slot = slot_above(layout, start);
    if (slot < layout->count && layout->regions[slot].start < end) {
        return &layout->regions[slot];
    }
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++) {
        if (reserved[i].start < end && reserved[i].end > start) {
            return &reserved[i];
        }
    }
    return NULL;
}

bool linux_layout_is_free(const struct linux_layout *layout, uint64_t start, uint64_t size)
{
    return start + size > start && !obstacle(layout, start, start + size);
}

uint64_t linux_layout_place(const struct linux_layout *layout, uint64_t size, uint64_t limit)
{
    while (size > 0 && size <= limit) {
        const struct linux_region *found = obstacle(layout, limit - size, limit);
        if (!found) {
            return limit - size;
        }
        limit = found->start;
    }
    return 0;
}
