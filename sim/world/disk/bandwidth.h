/* A disk's bandwidth, and which bytes a read must fetch from the medium.
 *
 * Written bytes occupy the device at once, so the next sync waits for them. The page cache has no limit: only a power
 * loss empties it. Without a bandwidth, nothing here takes time. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_BANDWIDTH_H
#define SIM_WORLD_DISK_BANDWIDTH_H

#include "sim/world/disk/disk.h"

/* Rounded up. A rate of 0 is unlimited. */
uint64_t sim_transfer_ns(uint64_t size_bytes, uint64_t bytes_per_second);

/* Of each device, until the next reset. */
void sim_disk_set_bandwidth(struct sim_disk *disk, uint64_t bytes_per_second);
/* The same in the middle of a run. With a higher rate, the operations that wait for transfers end earlier. */
void sim_disk_change_bandwidth(struct sim_disk *disk, uint64_t bytes_per_second);
uint64_t sim_disk_bandwidth(const struct sim_disk *disk);
/* Occupies the file's device, or that of the data if `file` is 0. Returns how long from now the transfer ends, or 0 if
 * it is free. sim_disk_write does this by itself. */
uint64_t sim_disk_transfer(struct sim_disk *disk, disk_file file, uint64_t size_bytes);
/* How long the queued transfers alone would still take. */
uint64_t sim_disk_backlog_ns(const struct sim_disk *disk);

/* When the operations and transfers that are queued now will have ended. That may be in the past. */
uint64_t sim_disk_idle_ns(const struct sim_disk *disk);

/* Brings a range of an open file into the page cache, and returns how many bytes were missing. */
uint64_t sim_disk_cache_range(struct sim_disk *disk, disk_file file, uint64_t offset, uint64_t size_bytes);
/* After a power loss: nothing is cached, and no transfer is queued. */
void sim_disk_drop_cache(struct sim_disk *disk);
/* Lets the queued operations end earlier, in the same order, but not before a stall does. */
void sim_disk_hasten(struct sim_disk *disk, uint64_t saved_ns);

#endif
