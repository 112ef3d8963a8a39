/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/watcher.h"

#include "core/base/hash.h"
#include "sim/world/disk/observer.h"
#include "sim/world/disk/strict_state.h"
#include "sim/world/disk/volumes.h"

void sim_disk_watch(struct sim_disk *disk, const struct sim_disk_watcher *watcher)
{
    disk->watcher = watcher;
    if (disk->volume) {
        disk->volume->watcher = watcher;
    }
}

const struct sim_disk_watcher *sim_disk_watcher_of(const struct sim_disk *disk)
{
    return disk->watcher;
}

struct sim_disk_version sim_disk_version_of(const struct sim_disk *disk)
{
    uint64_t names_durable = disk->name_change_next - disk->name_change_count;
    struct sim_disk_version version = {.cached = disk->name_change_next,
                                       .durable = base_hash_u64(names_durable, disk->journal_committed),
                                       .names = disk->name_change_next,
                                       .unsynced_names = disk->name_change_count};
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        const struct disk_inode *inode = &disk->inodes[slot];
        if (inode->reference_count == 0) {
            continue;
        }
        uint64_t change_end = inode->change_first + inode->change_count;
        if (change_end > 0) {
            version.cached += base_hash_u64(base_hash_u64(1, slot), change_end);
        }
        if (inode->change_first > 0) {
            version.durable += base_hash_u64(base_hash_u64(1, slot), inode->change_first);
        }
        version.unsynced_writes += inode->change_count;
    }
    for (uint32_t slot = 0; disk->strict && slot < disk->name_change_count; slot++) {
        version.ext4_unsynced_names += disk->name_changes[slot].number >= disk->strict->ext4_end;
    }
    return version;
}

uint32_t sim_disk_watch_request(struct sim_disk *disk, struct sim_disk_change change)
{
    sim_disk_name_change(disk, change.file, change.name, change.new_name);
    return disk->watcher ? disk->watcher->requested(disk->watcher->context, disk, &change) : 0;
}

bool sim_disk_watch_before(struct sim_disk *disk, uint32_t ticket)
{
    return ticket == 0 || disk->watcher->before(disk->watcher->context, disk, ticket);
}

void sim_disk_watch_after(struct sim_disk *disk, uint32_t ticket)
{
    if (ticket != 0) {
        disk->watcher->after(disk->watcher->context, disk, ticket);
    }
}

bool sim_disk_watch_begin(struct sim_disk *disk, struct sim_disk_change change)
{
    disk->is_sparing =
        change.name ? sim_disk_spares_name(disk, change.name) : sim_disk_spares_file(disk, change.file);
    if (disk->is_sparing) {
        sim_disk_name_change(disk, change.file, change.name, change.new_name);
    }
    disk->ticket = disk->is_sparing ? 0 : sim_disk_watch_request(disk, change);
    if (sim_disk_watch_before(disk, disk->ticket)) {
        return true;
    }
    /* The kernel leaves the call by its error path. The process never sees the result. */
    disk->last_status = DISK_IO_ERROR;
    disk->last_written_bytes = 0;
    return false;
}

void sim_disk_choose_tear(struct sim_disk *disk, enum sim_disk_tear tear)
{
    disk->next_tear = tear;
    if (disk->volume) {
        disk->volume->next_tear = tear;
    }
}

static uint32_t keep_of(const struct sim_disk *disk)
{
    if (disk->next_tear != SIM_TEAR_NONE) {
        return SIM_KEEP_ALL;
    }
    return disk->watcher ? disk->watcher->keep : SIM_KEEP_RANDOM;
}

uint64_t sim_disk_choose_names(const struct sim_disk *disk, uint64_t drawn, uint64_t none, uint64_t all)
{
    return keep_of(disk) == SIM_KEEP_NAMES ? all : sim_disk_choose_data(disk, drawn, none, all);
}

uint64_t sim_disk_choose_data(const struct sim_disk *disk, uint64_t drawn, uint64_t none, uint64_t all)
{
    if (keep_of(disk) == SIM_KEEP_NONE || keep_of(disk) == SIM_KEEP_NAMES) {
        return none;
    }
    return keep_of(disk) == SIM_KEEP_ALL ? all : drawn;
}

enum sim_disk_tear sim_disk_chosen_tear(const struct sim_disk *disk)
{
    if (disk->next_tear != SIM_TEAR_NONE) {
        return (enum sim_disk_tear)disk->next_tear;
    }
    return keep_of(disk) == SIM_KEEP_ALL ? disk->watcher->tear : SIM_TEAR_NONE;
}

uint32_t sim_disk_page_count(uint64_t offset, uint64_t size)
{
    return size > 0 ? (uint32_t)((offset + size - 1) / DISK_PAGE_BYTES - offset / DISK_PAGE_BYTES + 1) : 0;
}

void sim_disk_choose_mixture(const struct sim_disk *disk, struct sim_random *random)
{
    if (keep_of(disk) >= SIM_KEEP_MIXTURE) {
        /* With the disk's version, the same mixture differs from step to step. */
        uint64_t seed = sim_random_u64(random) ^ sim_disk_version_of(disk).cached;
        sim_random_init(random, base_hash_u64(seed, keep_of(disk)), 0, 0, SIM_FOR_POWER);
    }
}
