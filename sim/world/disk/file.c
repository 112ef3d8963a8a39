/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"
#include "sim/world/disk/observer.h"
#include "sim/world/disk/strict_state.h"

#include <assert.h>
#include <stdlib.h>

static void check(const struct disk_inode *inode)
{
    assert(inode->reference_count > 0);
    assert(inode->change_count > 0 || inode->saved_size == 0);
    assert(inode->change_count > 0 || inode->tag_count == 0);
}

static uint8_t *grow_bytes(uint8_t *bytes, uint64_t *capacity, uint64_t size)
{
    if (size <= *capacity) {
        return bytes;
    }
    uint64_t more = *capacity == 0 ? 4096 : *capacity * 2;
    while (more < size) {
        more *= 2;
    }
    bytes = sim_resize(bytes, more);
    *capacity = more;
    return bytes;
}

/* --- inodes --- */

void sim_disk_file_forget(struct disk_inode *inode)
{
    inode->change_first += inode->change_count;
    inode->change_count = 0;
    inode->saved_size = 0;
    inode->tag_count = 0;
}

uint32_t sim_disk_inode_new(struct sim_disk *disk)
{
    uint32_t slot = 0;
    while (slot < disk->inode_count && disk->inodes[slot].reference_count > 0) {
        slot++;
    }
    if (slot == disk->inode_count) {
        uint32_t capacity = disk->inode_capacity;
        disk->inodes = sim_grow(disk->inodes, &disk->inode_capacity, slot + 1, sizeof disk->inodes[0]);
        memset(disk->inodes + capacity, 0, (disk->inode_capacity - capacity) * sizeof disk->inodes[0]);
        disk->inode_count++;
    }
    struct disk_inode *inode = &disk->inodes[slot];
    sim_disk_file_forget(inode);
    inode->change_first = 0;
    inode->reference_count = 1;
    inode->open_count = 0;
    inode->has_failed = false;
    inode->is_installed = false;
    inode->is_spared = false;
    inode->is_sparse = disk->has_journal;
    inode->attributes = (struct sim_disk_attributes){.number = ++disk->inode_number_last};
    inode->data_end = 0;
    inode->corrupt_end = 0;
    inode->journal_end = 0;
    inode->aged_upto = 0;
    inode->growth_end = 0;
    inode->allocated_synced = 0;
    inode->size = 0;
    inode->allocated = 0;
    return slot;
}

void sim_disk_inode_keep(struct sim_disk *disk, uint32_t slot)
{
    assert(slot < disk->inode_count);
    assert(disk->inodes[slot].reference_count > 0);
    disk->inodes[slot].reference_count++;
}

void sim_disk_inode_drop(struct sim_disk *disk, uint32_t slot)
{
    assert(slot < disk->inode_count);
    struct disk_inode *inode = &disk->inodes[slot];
    check(inode);
    inode->reference_count--;
    if (inode->reference_count > 0) {
        return;
    }
    assert(inode->open_count == 0);
    disk->used_bytes -= sim_disk_file_used_bytes(inode);
    inode->size = 0;
    inode->allocated = 0;
    inode->extent_count = 0;
    inode->extent_bytes = 0;
    sim_disk_unwritten_evict(inode);
    sim_disk_file_forget(inode);
    sim_disk_bytes_drop(disk, inode);
}

struct disk_inode *sim_disk_inode_of(struct sim_disk *disk, disk_file file)
{
    assert(file > 0);
    assert(file <= disk->inode_count);
    struct disk_inode *inode = &disk->inodes[file - 1];
    assert(inode->open_count > 0);
    check(inode);
    return inode;
}

/* --- changes --- */

uint64_t sim_disk_file_used_bytes(const struct disk_inode *inode)
{
    if (inode->is_sparse) {
        return inode->extent_bytes;
    }
    return inode->size > inode->allocated ? inode->size : inode->allocated;
}

static void set_space(struct sim_disk *disk, struct disk_inode *inode, uint64_t size, uint64_t allocated)
{
    assert(disk->used_bytes >= sim_disk_file_used_bytes(inode));
    disk->used_bytes -= sim_disk_file_used_bytes(inode);
    inode->size = size;
    inode->allocated = allocated;
    disk->used_bytes += sim_disk_file_used_bytes(inode);
}

static void set_size(struct sim_disk *disk, struct disk_inode *inode, uint64_t size)
{
    set_space(disk, inode, size, inode->allocated);
}

void sim_disk_file_allocate(struct sim_disk *disk, struct disk_inode *inode, uint64_t allocated)
{
    check(inode);
    set_space(disk, inode, inode->size, allocated);
}

static struct disk_change *add_change(struct disk_inode *inode, uint64_t saved_from)
{
    inode->changes = sim_grow(inode->changes, &inode->change_capacity, inode->change_count + 1,
                                   sizeof inode->changes[0]);
    struct disk_change *change = &inode->changes[inode->change_count++];
    *change = (struct disk_change){
        .offset = saved_from,
        .saved_at = inode->saved_size,
        .size_before = inode->size,
        .tag_end = inode->tag_count,
    };
    return change;
}

static void save(struct disk_inode *inode, struct disk_change *change, uint64_t size)
{
    assert(size <= UINT32_MAX);
    if (size == 0) {
        return;
    }
    inode->saved = grow_bytes(inode->saved, &inode->saved_capacity, inode->saved_size + size);
    sim_disk_bytes_read(inode, change->offset, inode->saved + inode->saved_size, size);
    inode->saved_size += size;
    change->saved_size = (uint32_t)size;
}

void sim_disk_file_put(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset, const uint8_t *bytes,
                       uint64_t size)
{
    uint64_t end = offset + size;
    if (end > inode->size) {
        sim_disk_bytes_hold(disk, inode, end);
        sim_disk_bytes_zero(inode, inode->size, offset);
        set_size(disk, inode, end);
    }
    sim_disk_bytes_write(inode, offset, bytes, size);
    sim_disk_space_set(disk, inode, offset, end, true);
}

void sim_disk_file_cut(struct sim_disk *disk, struct disk_inode *inode, uint64_t size)
{
    if (size > inode->size) {
        sim_disk_bytes_hold(disk, inode, size);
        sim_disk_bytes_zero(inode, inode->size, size);
    }
    inode->data_end = disk_least(inode->data_end, size);
    inode->cold_end = disk_least(inode->cold_end, size);
    set_size(disk, inode, size);
}

void sim_disk_file_write(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset,
                         struct base_bytes bytes, uint64_t misdirect)
{
    check(inode);
    if (disk->strict) {
        sim_disk_systems_see_write(inode, offset, bytes.size);
    }
    struct disk_change *change = add_change(inode, offset);
    change->kind = DISK_CHANGE_WRITE;
    change->size = bytes.size;
    change->misdirect = misdirect;
    change->journal_at = disk->name_change_next;
    inode->journal_end = disk->name_change_next;
    if (offset < inode->size) {
        uint64_t left = inode->size - offset;
        save(inode, change, left < bytes.size ? left : bytes.size);
    }
    sim_disk_file_put(disk, inode, offset, bytes.data, bytes.size);
    disk_file file = (disk_file)(inode - disk->inodes) + 1;
    sim_disk_report(disk, (struct sim_disk_effect){SIM_DISK_WRITTEN, file, offset, offset + bytes.size});
}

void sim_disk_file_truncate(struct sim_disk *disk, struct disk_inode *inode, uint64_t size)
{
    check(inode);
    struct disk_change *change = add_change(inode, size);
    change->kind = DISK_CHANGE_TRUNCATE;
    if (disk->has_journal) {
        change->journal_at = disk->name_change_next++;
        inode->journal_end = disk->name_change_next;
    }
    uint64_t end = inode->is_sparse ? inode->data_end : inode->size;
    if (size < end) {
        save(inode, change, end - size);
    }
    if (inode->is_sparse && size <= inode->size) {
        inode->allocated = disk_least(inode->allocated, size);
        sim_disk_space_set(disk, inode, size, UINT64_MAX, false);
    }
    sim_disk_file_cut(disk, inode, size);
    disk_file file = (disk_file)(inode - disk->inodes) + 1;
    sim_disk_report(disk, (struct sim_disk_effect){SIM_DISK_TRUNCATED, file, size, UINT64_MAX});
}

void sim_disk_file_tag(struct disk_inode *inode, const struct disk_tag *tags, uint32_t tag_count)
{
    assert(inode->change_count > 0);
    if (tag_count == 0) {
        return;
    }
    inode->tags =
        sim_grow(inode->tags, &inode->tag_capacity, inode->tag_count + tag_count, sizeof inode->tags[0]);
    memcpy(inode->tags + inode->tag_count, tags, tag_count * sizeof tags[0]);
    inode->tag_count += tag_count;
    inode->changes[inode->change_count - 1].tag_end = inode->tag_count;
}

uint64_t sim_disk_file_durable_bytes(const struct disk_inode *inode)
{
    uint64_t durable = inode->is_sparse ? inode->data_end : inode->size;
    for (uint32_t i = 0; i < inode->change_count; i++) {
        const struct disk_change *change = &inode->changes[i];
        durable = change->offset < durable ? change->offset : durable;
        durable = change->size_before < durable ? change->size_before : durable;
    }
    return durable;
}

/* --- on to the medium --- */

static void tell_durable(const struct sim_disk *disk, const struct disk_inode *inode, uint32_t tag_count)
{
    for (uint32_t i = 0; disk->host->durable && i < tag_count; i++) {
        disk->host->durable(disk->host->context, &inode->tags[i]);
    }
}

/* The first `count` changes need no undoing any more. */
static void drop_changes(struct disk_inode *inode, uint32_t count)
{
    if (count == inode->change_count) {
        sim_disk_file_forget(inode);
        return;
    }
    uint32_t tag_base = inode->changes[count - 1].tag_end;
    uint64_t saved_base = inode->changes[count].saved_at;
    inode->change_first += count;
    inode->change_count -= count;
    memmove(inode->changes, inode->changes + count, inode->change_count * sizeof inode->changes[0]);
    for (uint32_t i = 0; i < inode->change_count; i++) {
        inode->changes[i].saved_at -= saved_base;
        inode->changes[i].tag_end -= tag_base;
    }
    inode->saved_size -= saved_base;
    if (inode->saved_size > 0) {
        memmove(inode->saved, inode->saved + saved_base, inode->saved_size);
    }
    inode->tag_count -= tag_base;
    if (inode->tag_count > 0) {
        memmove(inode->tags, inode->tags + tag_base, inode->tag_count * sizeof inode->tags[0]);
    }
}

/* One sector of a change lands on another one of the disk, and what it should have
 * replaced is still there. The page cache is dropped: it shows what the medium has. */
static void misdirect(struct sim_disk *disk, struct disk_inode *inode, const struct disk_change *change)
{
    struct sim_random random;
    sim_random_init(&random, change->misdirect, 0, 0, SIM_FOR_DISK);
    uint64_t sector = sim_random_between(&random, change->offset / DISK_SECTOR_BYTES,
                                         (change->offset + change->size - 1) / DISK_SECTOR_BYTES);
    uint64_t slot = sim_random_below(&random, disk->inode_count);
    struct disk_inode *victim = &disk->inodes[slot];
    uint64_t durable = sim_disk_file_durable_bytes(victim);
    uint64_t place = sim_random_below(&random, durable / DISK_SECTOR_BYTES + 1) * DISK_SECTOR_BYTES;

    uint64_t from = sector * DISK_SECTOR_BYTES < change->offset ? change->offset : sector * DISK_SECTOR_BYTES;
    uint64_t end =
        disk_least(disk_least((sector + 1) * DISK_SECTOR_BYTES, change->offset + change->size), inode->size);
    if (from >= end) {
        return; /* Truncated since. */
    }
    uint8_t bytes[DISK_SECTOR_BYTES];
    sim_disk_bytes_read(inode, from, bytes, end - from);
    for (uint64_t at = from; at < end; at++) {
        uint64_t back = at - change->offset;
        *sim_disk_byte(inode, at) = back < change->saved_size ? inode->saved[change->saved_at + back] : 0;
    }
    sim_disk_note_corruption(disk, inode, from, end - from);
    if (place < durable) {
        sim_disk_note_corruption(disk, victim, place, disk_least(end - from, durable - place));
        sim_disk_bytes_write(victim, place, bytes, disk_least(end - from, durable - place));
    }
}

void sim_disk_file_synced(struct sim_disk *disk, struct disk_inode *inode, uint64_t upto)
{
    check(inode);
    inode->allocated_synced = inode->allocated;
    if (upto <= inode->change_first) {
        return;
    }
    uint32_t count = (uint32_t)(upto - inode->change_first);
    assert(count <= inode->change_count);
    for (uint32_t i = 0; i < count; i++) {
        if (inode->changes[i].misdirect != 0 && inode->changes[i].size > 0) {
            misdirect(disk, inode, &inode->changes[i]);
        }
    }
    sim_disk_unwritten_update(inode, count);
    tell_durable(disk, inode, inode->changes[count - 1].tag_end);
    drop_changes(inode, count);
    check(inode);
}
