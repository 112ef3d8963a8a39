/* What the other files of the disk need from strict.c and file_systems.c. All of it requires strict names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_STRICT_STATE_H
#define SIM_WORLD_DISK_STRICT_STATE_H

#include "sim/world/disk/state.h"
#include "sim/world/disk/strict.h"

struct disk_strict {
    uint64_t ext4_end; /* These file systems would have committed the changes before this number. */
    uint64_t xfs_end;
    bool is_limited_to_linux;
    struct sim_name_loss loss;
};

/* --- strict.c --- */

struct disk_place sim_disk_place_of(const struct sim_disk *disk, const char *name);
bool sim_disk_change_is_in(const struct disk_name_change *change, uint32_t directory);
/* Also marks the name changes that the marked ones depend on. */
void sim_disk_mark_dependencies(const struct sim_disk *disk, bool *is_marked);
void sim_disk_strict_synced(struct sim_disk *disk, const struct disk_operation *sync);
void sim_disk_strict_lose(struct sim_disk *disk, struct sim_random *random);

/* --- file_systems.c --- */

/* Call before the write. */
void sim_disk_systems_see_write(struct disk_inode *inode, uint64_t offset, uint64_t size);
/* Call before the sync takes effect. */
void sim_disk_systems_see_sync(struct sim_disk *disk, const struct disk_operation *sync);
/* Adds to the outcome of a power loss until a file system permits it. */
void sim_disk_systems_limit_loss(struct sim_disk *disk, bool *is_kept, uint64_t *truncation_end);
/* A power loss is about to keep these name changes, and the truncations before that number. */
void sim_disk_systems_see_loss(struct sim_disk *disk, const bool *is_kept, uint64_t truncation_end);

#endif
