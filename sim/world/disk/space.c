/* The space that files of a journalling file system take: what was written or reserved, by the byte.
 * Holes take none. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/disk/state.h"
#include "sim/world/disk/volumes.h"

#include <assert.h>

/* The slot of the first extent that ends at or after the offset. */
static uint32_t slot_from(const struct disk_inode *inode, uint64_t offset)
{
    uint32_t low = 0;
    for (uint32_t high = inode->extent_count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (inode->extents[middle].end < offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

uint64_t sim_disk_space_missing(const struct disk_inode *inode, uint64_t from, uint64_t end)
{
    uint64_t missing = end - from;
    for (uint32_t i = slot_from(inode, from); i < inode->extent_count && inode->extents[i].from < end; i++) {
        const struct disk_extent *extent = &inode->extents[i];
        missing -= disk_least(extent->end, end) - (extent->from > from ? extent->from : from);
    }
    return missing;
}

void sim_disk_space_set(struct sim_disk *disk, struct disk_inode *inode, uint64_t from, uint64_t end,
                        bool is_used)
{
    if (!inode->is_sparse || from >= end) {
        return;
    }
    uint64_t missing = sim_disk_space_missing(inode, from, end);
    uint64_t growth = is_used ? missing : missing - (end - from); /* Modulo 2^64. */
    if (growth == 0) {
        return;
    }
    inode->extent_bytes += growth;
    disk->used_bytes += growth;
    uint32_t first = slot_from(inode, from);
    uint32_t last = first;
    struct disk_extent whole = {from, end};
    for (; last < inode->extent_count && inode->extents[last].from <= end; last++) {
        whole.from = disk_least(whole.from, inode->extents[last].from);
        whole.end = whole.end > inode->extents[last].end ? whole.end : inode->extents[last].end;
    }
    struct disk_extent parts[2];
    uint32_t count = 0;
    if (is_used || whole.from < from) {
        parts[count++] = (struct disk_extent){whole.from, is_used ? whole.end : from};
    }
    if (!is_used && end < whole.end) {
        parts[count++] = (struct disk_extent){end, whole.end};
    }
    inode->extents = sim_grow(inode->extents, &inode->extent_capacity, inode->extent_count + 1, sizeof whole);
    memmove(inode->extents + first + count, inode->extents + last,
            (inode->extent_count - last) * sizeof whole);
    memcpy(inode->extents + first, parts, count * sizeof whole);
    inode->extent_count = inode->extent_count - (last - first) + count;
    assert((inode->extent_count == 0) == (inode->extent_bytes == 0));
}

uint64_t sim_disk_space_seek(const struct disk_inode *inode, uint64_t offset, bool wants_data)
{
    for (uint32_t i = slot_from(inode, offset / DISK_PAGE_BYTES * DISK_PAGE_BYTES + 1);
         i < inode->extent_count; i++) {
        uint64_t from = inode->extents[i].from / DISK_PAGE_BYTES * DISK_PAGE_BYTES;
        if (wants_data || from > offset) {
            return disk_least(wants_data && from > offset ? from : offset, inode->size);
        }
        offset = (inode->extents[i].end + DISK_PAGE_BYTES - 1) / DISK_PAGE_BYTES * DISK_PAGE_BYTES;
    }
    return wants_data ? inode->size : disk_least(offset, inode->size);
}

uint64_t sim_disk_space_removed(const struct sim_disk *disk)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; disk->has_journal && i < disk->name_change_count; i++) {
        const struct disk_name_change *change = &disk->name_changes[i];
        uint32_t slot = change->kind == DISK_NAME_REMOVE ? change->inode : change->replaced;
        if (slot != DISK_NO_SLOT && disk->inodes[slot].removed_at == change->number &&
            disk->inodes[slot].open_count == 0 && sim_disk_name(disk, slot + 1)[0] == '\0') {
            bytes += disk->inodes[slot].extent_bytes;
        }
    }
    return bytes;
}

/* ext4 does the same: see ext4_should_retry_alloc. */
uint64_t sim_disk_space_prepare(struct sim_disk *disk, const struct disk_inode *inode, uint64_t from,
                                uint64_t end)
{
    uint64_t missing = sim_disk_space_missing(inode, from, end);
    uint64_t limit = sim_disk_faults(disk)->full_bytes;
    if (limit > 0 && missing > 0 && disk->used_bytes + missing > limit && sim_disk_space_removed(disk) > 0) {
        sim_disk_names_commit(disk, disk->name_change_next);
    }
    return missing;
}
