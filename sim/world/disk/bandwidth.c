/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/bandwidth.h"

#include "sim/base/memory.h"
#include "sim/world/disk/state.h"

#include <assert.h>
#include <stdlib.h>

#define SECOND_NS UINT64_C(1000000000)
#define TRANSFER_NS_MAX (SECOND_NS * 3600 * 24 * 365)

enum { READ_AHEAD_BYTES = 128 * 1024 }; /* Linux's default read_ahead_kb. */

static uint64_t later(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

uint64_t sim_transfer_ns(uint64_t size_bytes, uint64_t bytes_per_second)
{
    if (bytes_per_second == 0) {
        return 0;
    }
    __uint128_t duration_ns = ((__uint128_t)size_bytes * SECOND_NS + bytes_per_second - 1) / bytes_per_second;
    return duration_ns < TRANSFER_NS_MAX ? (uint64_t)duration_ns : TRANSFER_NS_MAX;
}

void sim_disk_set_bandwidth(struct sim_disk *disk, uint64_t bytes_per_second)
{
    disk->bandwidth_bytes = bytes_per_second;
    disk->transfers_end_ns = 0;
}

void sim_disk_change_bandwidth(struct sim_disk *disk, uint64_t bytes_per_second)
{
    uint64_t before_ns = sim_disk_backlog_ns(disk);
    uint64_t backlog_bytes = (uint64_t)((__uint128_t)before_ns * disk->bandwidth_bytes / SECOND_NS);
    uint64_t after_ns = sim_transfer_ns(backlog_bytes, bytes_per_second);
    disk->bandwidth_bytes = bytes_per_second;
    if (after_ns < before_ns) {
        disk->transfers_end_ns -= before_ns - after_ns;
        sim_disk_hasten(disk, before_ns - after_ns);
    }
}

uint64_t sim_disk_bandwidth(const struct sim_disk *disk)
{
    return disk->bandwidth_bytes;
}

uint64_t sim_disk_transfer(struct sim_disk *disk, disk_file file, uint64_t size_bytes)
{
    assert(file <= disk->inode_count);
    uint64_t duration_ns = sim_transfer_ns(size_bytes, disk->bandwidth_bytes);
    if (duration_ns == 0) {
        return 0;
    }

    bool is_on_log = file != 0 && disk->is_log_apart && disk->inodes[file - 1].is_log;
    struct disk_device *device = &disk->devices[is_on_log ? SIM_DISK_LOG : SIM_DISK_DATA];
    uint64_t now_ns = disk->host->now(disk->host->context);
    device->free_ns = later(later(now_ns, device->free_ns), device->stalled_ns) + duration_ns;
    disk->transfers_end_ns = later(now_ns, disk->transfers_end_ns) + duration_ns;
    return device->free_ns - now_ns;
}

uint64_t sim_disk_backlog_ns(const struct sim_disk *disk)
{
    uint64_t now_ns = disk->host->now(disk->host->context);
    return later(disk->transfers_end_ns, now_ns) - now_ns;
}

uint64_t sim_disk_idle_ns(const struct sim_disk *disk)
{
    return later(disk->devices[SIM_DISK_DATA].free_ns, disk->devices[SIM_DISK_LOG].free_ns);
}

uint64_t sim_disk_cache_range(struct sim_disk *disk, disk_file file, uint64_t offset, uint64_t size_bytes)
{
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    if (offset >= inode->cold_end || size_bytes == 0) {
        return 0;
    }
    if (!inode->is_cached) {
        inode->is_cached = sim_allocate((inode->cold_end / READ_AHEAD_BYTES + 1) * sizeof(bool));
    }

    uint64_t end = offset + disk_least(size_bytes, inode->cold_end - offset);
    uint64_t missing_bytes = 0;
    for (uint64_t slot = offset / READ_AHEAD_BYTES; slot * READ_AHEAD_BYTES < end; slot++) {
        if (!inode->is_cached[slot]) {
            missing_bytes += disk_least(READ_AHEAD_BYTES, inode->cold_end - slot * READ_AHEAD_BYTES);
            inode->is_cached[slot] = true;
        }
    }
    return missing_bytes;
}

void sim_disk_drop_cache(struct sim_disk *disk)
{
    assert(!sim_disk_is_busy(disk));
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        struct disk_inode *inode = &disk->inodes[slot];
        free(inode->is_cached);
        inode->is_cached = NULL;
        inode->cold_end = disk_least(inode->data_end, inode->size); /* Preallocated space needs no read. */
    }

    if (disk->bandwidth_bytes != 0) {
        disk->transfers_end_ns = 0;
        for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
            disk->devices[part].free_ns = disk->devices[part].stalled_ns;
        }
    }
}
