/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/storage/log_image.h"

static struct fl_bytes copy(const struct base_allocator *allocator, struct fl_bytes bytes)
{
    if (bytes.size == 0) {
        return (struct fl_bytes){0};
    }
    void *data = base_alloc(allocator, bytes.size);
    memcpy(data, bytes.data, bytes.size);
    return (struct fl_bytes){.data = data, .size = bytes.size};
}

static void drop(const struct base_allocator *allocator, struct fl_bytes bytes)
{
    base_free(allocator, (void *)(uintptr_t)bytes.data, bytes.size);
}

void guest_kept_init(struct guest_kept *kept, const struct base_allocator *allocator)
{
    *kept = (struct guest_kept){.allocator = allocator};
}

static void drop_snapshot(struct guest_kept *kept)
{
    drop(kept->allocator, kept->snapshot.own);
    drop(kept->allocator, kept->snapshot.state);
    kept->snapshot = (struct fl_snapshot){0};
    kept->has_snapshot = false;
}

uint64_t guest_kept_last(const struct guest_kept *kept)
{
    return kept->count > 0 ? kept->entries[kept->count - 1].index : kept->snapshot.index;
}

const struct fl_entry *guest_kept_entry(const struct guest_kept *kept, uint64_t index)
{
    uint64_t first = kept->count > 0 ? kept->entries[0].index : 0;
    return index >= first && index - first < kept->count ? &kept->entries[index - first] : NULL;
}

uint64_t guest_kept_term(const struct guest_kept *kept, uint64_t index)
{
    const struct fl_entry *entry = guest_kept_entry(kept, index);
    if (entry) {
        return entry->term;
    }
    return kept->has_snapshot && kept->snapshot.index == index ? kept->snapshot.term : 0;
}

void guest_kept_append(struct guest_kept *kept, const struct fl_entry *entry)
{
    if (kept->count == kept->capacity) {
        uint32_t capacity = kept->capacity == 0 ? 64 : kept->capacity * 2;
        kept->entries = base_resize(kept->allocator, kept->entries, kept->capacity * sizeof *kept->entries,
                                    capacity * sizeof *kept->entries);
        kept->capacity = capacity;
    }
    uint32_t slot = kept->count;
    while (slot > 0 && kept->entries[slot - 1].index >= entry->index) {
        slot--;
    }
    struct fl_entry *own = &kept->entries[slot];
    if (slot < kept->count && own->index == entry->index) {
        drop(kept->allocator, own->bytes);
    } else {
        memmove(own + 1, own, (kept->count++ - slot) * sizeof *own);
    }
    *own = *entry;
    own->bytes = copy(kept->allocator, entry->bytes);
}

void guest_kept_truncate(struct guest_kept *kept, uint64_t from)
{
    while (kept->count > 0 && kept->entries[kept->count - 1].index >= from) {
        drop(kept->allocator, kept->entries[--kept->count].bytes);
    }
}

void guest_kept_save(struct guest_kept *kept, const struct fl_snapshot *snapshot, uint64_t first_kept)
{
    const struct fl_snapshot own = {.index = snapshot->index,
                                    .term = snapshot->term,
                                    .own = copy(kept->allocator, snapshot->own),
                                    .state = copy(kept->allocator, snapshot->state)};
    drop_snapshot(kept);
    kept->snapshot = own;
    kept->has_snapshot = true;
    uint32_t gone = 0;
    while (gone < kept->count && kept->entries[gone].index < first_kept) {
        drop(kept->allocator, kept->entries[gone++].bytes);
    }
    kept->count -= gone;
    if (kept->count > 0) {
        memmove(kept->entries, kept->entries + gone, kept->count * sizeof *kept->entries);
    }
}
