/* Works out whether ext4, XFS and btrfs, with their default options, could have lost the names that a strict disk lost.
 * Nothing here concerns file data. Each commits its changes in order, and a sync forces this much:
 *
 * ext4 (fs/ext4/fsync.c, ext4_fsync_journal). A directory's sync commits everything. fsync commits up to the inode's
 * last change, i_sync_tid. fdatasync commits up to i_datasync_tid, which the creation, a new size and new or newly
 * written extents advance, but a rename does not.
 *
 * XFS (fs/xfs/xfs_file.c, xfs_file_fsync and xfs_dir_fsync). A sync forces the log up to the inode's last change.
 * fdatasync leaves out only changes of timestamps, and a rename logs the inode's core.
 *
 * btrfs (fs/btrfs/file.c, btrfs_sync_file). Both calls copy the inode to a separate log, with its names, its new
 * ancestors and a directory's entries. They commit nothing else. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/strict_state.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static void advance(uint64_t *end, uint64_t to)
{
    *end = to > *end ? to : *end;
}

void sim_disk_systems_see_write(struct disk_inode *inode, uint64_t offset, uint64_t size)
{
    uint64_t written_end = (inode->data_end + DISK_PAGE_BYTES - 1) / DISK_PAGE_BYTES * DISK_PAGE_BYTES;
    if (offset + size > disk_least(written_end, sim_disk_space_seek(inode, offset, false))) {
        inode->growth_end = inode->change_first + inode->change_count + 1;
    }
}

static bool is_above(const struct sim_disk *disk, uint32_t directory, const char *name)
{
    const char *path = sim_disk_name(disk, directory + 1);
    return path[0] != '\0' && strncmp(name, path, strlen(path)) == 0 && name[strlen(path)] == '/';
}

static void log_as_btrfs(struct sim_disk *disk, const struct disk_operation *sync)
{
    const char *name = sim_disk_name(disk, sync->inode + 1);
    bool *is_logged = sim_allocate(disk->name_change_count + 1);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        is_logged[slot] = !change->is_in_btrfs_log && change->number < sync->journal_next &&
                          (change->inode == sync->inode ||
                           (change->kind == DISK_NAME_CREATE && is_above(disk, change->inode, name)));
    }
    sim_disk_mark_dependencies(disk, is_logged);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        disk->name_changes[slot].is_in_btrfs_log |= is_logged[slot];
    }
    free(is_logged);
}

void sim_disk_systems_see_sync(struct sim_disk *disk, const struct disk_operation *sync)
{
    struct disk_strict *strict = disk->strict;
    log_as_btrfs(disk, sync);
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        if (change->number < sync->journal_next &&
            (change->inode == sync->inode || sim_disk_change_is_in(change, sync->inode))) {
            advance(&strict->xfs_end, change->number + 1);
            advance(&strict->ext4_end, change->kind == DISK_NAME_CREATE ? change->number + 1 : 0);
        }
    }
    if (sync->kind == DISK_OPERATION_SYNC_DIRECTORY) {
        advance(&strict->ext4_end, sync->journal_next);
        return;
    }
    const struct disk_inode *inode = &disk->inodes[sync->inode];
    uint64_t end = sync->is_data_only ? 0 : sync->journal_end;
    if (inode->growth_end > inode->change_first) {
        end = sync->journal_next; /* Allocation is delayed until the sync. */
    }
    for (uint32_t slot = 0; inode->change_first + slot < sync->upto; slot++) {
        if (inode->changes[slot].kind == DISK_CHANGE_TRUNCATE) {
            advance(&end, inode->changes[slot].journal_at + 1);
        }
    }
    advance(&strict->ext4_end, end);
    advance(&strict->xfs_end, end);
}

/* --- losses --- */

static bool add_loss(struct sim_name_loss *sum, const struct sim_name_loss *part)
{
    bool is_example = part->count > 0 && (sum->count == 0 || (part->excluded & ~sum->excluded) != 0);
    if (is_example) {
        sum->operation = part->operation;
        memcpy(sum->name, part->name, sizeof sum->name);
    }
    sum->count += part->count;
    sum->excluded |= part->excluded;
    sum->limited_count += part->limited_count;
    return is_example;
}

/* `ends` says for each file system before which number it must have committed everything. */
static void add_change(struct sim_disk *disk, const uint64_t *ends, uint64_t number, bool is_in_btrfs_log,
                       const char *operation, const char *name)
{
    struct sim_name_loss loss = {.count = 1,
                                 .excluded = (uint32_t)is_in_btrfs_log << SIM_BTRFS,
                                 .operation = operation};
    (void)snprintf(loss.name, sizeof loss.name, "%s", name);
    for (uint32_t system = 0; system < SIM_FILE_SYSTEM_COUNT; system++) {
        loss.excluded |= (uint32_t)(number < ends[system]) << system;
    }
    (void)add_loss(&disk->strict->loss, &loss);
}

static void see_survivor(uint64_t *ends, uint64_t number, bool is_in_btrfs_log)
{
    advance(&ends[SIM_EXT4], number);
    advance(&ends[SIM_XFS], number);
    advance(&ends[SIM_BTRFS], is_in_btrfs_log ? 0 : number);
}

/* Walks through the truncations that are not durable yet. Set only `disk`. */
struct truncations {
    const struct sim_disk *disk;
    uint32_t inode_slot;
    uint32_t change_slot; /* The slot of the next change. */
    uint64_t number;      /* The truncation's place in the journal. */
    const char *name;     /* Empty if the file has none. */
};

static bool next_truncation(struct truncations *walk)
{
    for (; walk->inode_slot < walk->disk->inode_count; walk->inode_slot++, walk->change_slot = 0) {
        const struct disk_inode *inode = &walk->disk->inodes[walk->inode_slot];
        while (inode->reference_count > 0 && walk->change_slot < inode->change_count) {
            const struct disk_change *change = &inode->changes[walk->change_slot++];
            if (change->kind == DISK_CHANGE_TRUNCATE) {
                walk->number = change->journal_at;
                walk->name = sim_disk_name(walk->disk, walk->inode_slot + 1);
                return true;
            }
        }
    }
    return false;
}

/* Finds for each file system before which number it must have committed everything, given what survives. */
static void find_ends(const struct sim_disk *disk, const bool *is_kept, uint64_t truncation_end,
                      uint64_t ends[SIM_FILE_SYSTEM_COUNT])
{
    ends[SIM_EXT4] = disk->strict->ext4_end;
    ends[SIM_XFS] = disk->strict->xfs_end;
    ends[SIM_BTRFS] = 0;

    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        if (is_kept[slot]) {
            see_survivor(ends, disk->name_changes[slot].number, disk->name_changes[slot].is_in_btrfs_log);
        }
    }
    for (struct truncations walk = {.disk = disk}; next_truncation(&walk);) {
        if (walk.number < truncation_end) {
            see_survivor(ends, walk.number, false);
        }
    }
}

static bool must_keep(const struct disk_name_change *change, enum sim_file_system system, uint64_t end)
{
    return change->number < end || (system == SIM_BTRFS && change->is_in_btrfs_log);
}

/* How many of the lost changes this file system would have kept. */
static uint32_t count_forbidden(const struct sim_disk *disk, const bool *is_kept, uint64_t truncation_end,
                                enum sim_file_system system, uint64_t end)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        count += !is_kept[slot] && must_keep(&disk->name_changes[slot], system, end);
    }
    for (struct truncations walk = {.disk = disk}; next_truncation(&walk);) {
        count += walk.number >= truncation_end && walk.number < end && walk.name[0] != '\0';
    }
    return count;
}

void sim_disk_systems_limit_loss(struct sim_disk *disk, bool *is_kept, uint64_t *truncation_end)
{
    uint64_t ends[SIM_FILE_SYSTEM_COUNT];
    find_ends(disk, is_kept, *truncation_end, ends);

    /* A disk has one file system, so its earlier losses narrow the choice. Those of another volume may exclude all. */
    uint32_t excluded = disk->strict->loss.excluded % SIM_ALL_FILE_SYSTEMS;
    enum sim_file_system nearest = SIM_FILE_SYSTEM_COUNT;
    uint32_t fewest = UINT32_MAX;
    for (enum sim_file_system system = 0; system < SIM_FILE_SYSTEM_COUNT; system++) {
        uint32_t count = count_forbidden(disk, is_kept, *truncation_end, system, ends[system]);
        if ((excluded >> system & 1) == 0 && count < fewest) {
            nearest = system;
            fewest = count;
        }
    }
    assert(nearest < SIM_FILE_SYSTEM_COUNT);
    if (fewest == 0) {
        return;
    }

    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        is_kept[slot] |= must_keep(&disk->name_changes[slot], nearest, ends[nearest]);
    }
    advance(truncation_end, ends[nearest]);
    disk->strict->loss.limited_count++;
}

void sim_disk_systems_see_loss(struct sim_disk *disk, const bool *is_kept, uint64_t truncation_end)
{
    static const char *const operations[] = {
        [DISK_NAME_CREATE] = "creation", [DISK_NAME_RENAME] = "rename", [DISK_NAME_REMOVE] = "removal"};
    uint64_t ends[SIM_FILE_SYSTEM_COUNT];
    find_ends(disk, is_kept, truncation_end, ends);

    for (struct truncations walk = {.disk = disk}; next_truncation(&walk);) {
        if (walk.number >= truncation_end && walk.name[0] != '\0') {
            add_change(disk, ends, walk.number, false, "truncation", walk.name);
        }
    }
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        if (!is_kept[slot]) {
            add_change(disk, ends, change->number, change->is_in_btrfs_log, operations[change->kind],
                       change->name);
        }
    }
}

bool sim_disk_add_name_loss(const struct sim_disk *disk, struct sim_name_loss *sum)
{
    return disk->strict && add_loss(sum, &disk->strict->loss);
}

void sim_disk_adopt_name_loss(struct sim_disk *disk, struct sim_disk *other)
{
    if (disk->strict && other->strict) {
        (void)add_loss(&disk->strict->loss, &other->strict->loss);
        other->strict->loss = (struct sim_name_loss){0};
    }
}
