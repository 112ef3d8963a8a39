/* Strict names: a variant of the model of posix.h that keeps only the names that POSIX protects.
 *
 * Only a directory's sync makes the changes of its entries durable. It protects neither the directory's own name nor
 * those further down, and a file's sync protects no name at all. A power loss undoes any subset of the other changes,
 * and a directory that loses its name takes its contents along. A rename is still atomic.
 *
 * Real file systems keep more, so the disk also works out which of them could have left the same names. It can
 * be limited to those outcomes, and then counts the power losses at which POSIX alone would have let it lose more. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_STRICT_H
#define SIM_WORLD_DISK_STRICT_H

#include "sim/world/disk/disk.h"

enum sim_file_system { SIM_EXT4, SIM_XFS, SIM_BTRFS, SIM_FILE_SYSTEM_COUNT };
enum { SIM_ALL_FILE_SYSTEMS = (1 << SIM_FILE_SYSTEM_COUNT) - 1 }; /* As a set. */

/* What power losses have done to names since the last reset. */
struct sim_name_loss {
    uint32_t count;        /* Of the changes that they undid. */
    uint32_t excluded;     /* A bit for each file system that would have kept one of them. */
    const char *operation; /* That which excludes the most: "creation", "rename" … */
    char name[256];
    uint32_t limited_count; /* Power losses that sim_disk_limit_to_linux has changed. */
};

/* Overrides sim_disk_set_ordered. Switching it makes all names durable. */
void sim_disk_set_strict(struct sim_disk *disk, bool is_strict);
/* With strict names: one of the file systems must permit all that this disk loses. A power loss draws its outcome as
 * before, and then keeps as few further changes as that takes. */
void sim_disk_limit_to_linux(struct sim_disk *disk, bool is_limited);
/* Like sim_disk_sync, for fdatasync. The two differ only in what a real file system would have kept. */
void sim_disk_sync_data(struct sim_disk *disk, uint64_t token, disk_file file);
/* The pending sync with this token belongs to a write with O_DSYNC. Linux finishes both before the process dies of a
 * signal, so only a power loss can part them. If the sync fails, the write has failed. */
void sim_disk_tie_sync_to_write(struct sim_disk *disk, uint64_t token);
/* Call before sim_disk_crash, if the machine keeps its power. */
void sim_disk_finish_tied_syncs(struct sim_disk *disk);
/* Makes the names of files that have been synced durable, as they would be without strict names. */
void sim_disk_forgive_names(struct sim_disk *disk);
/* Adds the disk's losses to `sum`. Returns whether the example is now one of this disk. */
bool sim_disk_add_name_loss(const struct sim_disk *disk, struct sim_name_loss *sum);
/* Moves the losses of another volume of the same machine to this disk's record. */
void sim_disk_adopt_name_loss(struct sim_disk *disk, struct sim_disk *other);

#endif
