/* A disk under a journalling POSIX file system, for unmodified programs.
 *
 * Fault model. It is narrower than that of disk.c, so that a power loss does only what a Linux file
 * system may do. Name changes and truncations form one journal, of which a prefix survives. Syncing a
 * directory commits the changes in it, and syncing a file its own; each brings along the earlier changes
 * that it depends on, and no others. Unsynced data is torn by sector, as in torn_write.c. A failed sync
 * leaves pages clean but unwritten: see unwritten.c. A failed write does not affect later ones.
 *
 * A directory is an empty file with a directory's mode, and its rename moves the names below it
 * atomically. Zeros that were never written take no memory and never rot. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_POSIX_H
#define SIM_WORLD_DISK_POSIX_H

#include "sim/world/disk/disk.h"

enum { SIM_DISK_NAME_LENGTH_MAX = 4095 };

/* Selects this model until the next reset. */
void sim_disk_use_journal(struct sim_disk *disk);
/* If set, a directory's sync commits the whole journal, and a file's up to that file's last change. */
void sim_disk_set_ordered(struct sim_disk *disk, bool is_ordered);

/* The file of a name, without opening it; 0 if there is none. */
disk_file sim_disk_find(const struct sim_disk *disk, const char *name);
/* Valid until the next file is created. */
struct sim_disk_attributes *sim_disk_attributes(struct sim_disk *disk, disk_file file);
uint64_t sim_disk_file_size(const struct sim_disk *disk, disk_file file);
/* What its data and reservations take. */
uint64_t sim_disk_file_space(const struct sim_disk *disk, disk_file file);
/* SEEK_DATA or SEEK_HOLE, by blocks. Returns the file's size if there is none. */
uint64_t sim_disk_seek(const struct sim_disk *disk, disk_file file, uint64_t offset, bool wants_data);
/* Only zeros follow this offset. */
uint64_t sim_disk_data_end(const struct sim_disk *disk, disk_file file);
uint32_t sim_disk_link_count(const struct sim_disk *disk, disk_file file);
/* The length of the longest name below a directory; 0 if it is empty. */
size_t sim_disk_longest_below(const struct sim_disk *disk, const char *directory);

/* Like sim_disk_allocate, for a part of a file. */
void sim_disk_reserve_range(struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end);
/* The status that sim_disk_take will report for the latest operation other than a sync. */
enum disk_status sim_disk_last_status(const struct sim_disk *disk);
/* Counts that status of `other`, if it is an error, as damage that this disk has delivered. */
void sim_disk_adopt_status(struct sim_disk *disk, const struct sim_disk *other);
/* How many bytes the latest failed write stored. */
uint64_t sim_disk_last_written_bytes(const struct sim_disk *disk);

/* Background write-back: what was unsynced at the previous call becomes durable, unless the disk
 * is stalled, lies or fails syncs. Returns whether anything is still unsynced. */
bool sim_disk_write_back(struct sim_disk *disk);
/* Whether a power loss could take back a write to the file. */
bool sim_disk_has_unsynced_write(const struct sim_disk *disk, disk_file file);

/* --- without faults, latency or random draws --- */

/* The range lies within the file. If `bytes` is NULL, it only counts as read. */
void sim_disk_peek(struct sim_disk *disk, disk_file file, uint64_t offset, void *bytes, size_t size);
/* An unsynced write to an open file, as a store through a mapping is. */
void sim_disk_poke(struct sim_disk *disk, disk_file file, uint64_t offset, struct base_bytes bytes);
/* An unsynced write of zeros, which never extends the file. It may also free the range's space. */
void sim_disk_clear(struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end, bool frees);
/* Replaces the content of an open file, durably. */
void sim_disk_fill(struct sim_disk *disk, disk_file file, struct base_bytes bytes);
/* Adds zeros up to this size and reserves their space, durably. */
void sim_disk_extend(struct sim_disk *disk, disk_file file, uint64_t size);
/* Moves a file's bytes into `storage`, at their own offsets, and keeps them there; or with NULL, out again. It must
 * hold zeros or those bytes, and have room for any size that the file reaches. */
void sim_disk_set_storage(struct sim_disk *disk, disk_file file, uint8_t *storage);
/* Storage may outlast the last close of its file, if the disk gets a way to release it. */
struct sim_disk_kept_storage {
    void (*release)(struct sim_disk_kept_storage *kept); /* Called when the file no longer needs it. */
};
/* Hands an open file's storage to the disk, or with NULL takes it back. Returns what the disk had. */
struct sim_disk_kept_storage *sim_disk_keep_storage(struct sim_disk *disk, disk_file file,
                                                    struct sim_disk_kept_storage *kept);
/* Moves all files out of their kept storage, and releases it. */
void sim_disk_leave_kept_storage(struct sim_disk *disk);
/* Gives an open file a name, durably, replacing any other file of that name. */
void sim_disk_install(struct sim_disk *disk, disk_file file, const char *name);
/* Renames a name and all below it, durably. Returns false, and changes nothing, if a name would become too long. */
bool sim_disk_move(struct sim_disk *disk, const char *from, const char *to);
/* Removes a name and all below it, durably. */
void sim_disk_erase(struct sim_disk *disk, const char *name);
/* Durably removes each name that the function chooses. That is no damage. */
void sim_disk_erase_chosen(struct sim_disk *disk, bool (*is_chosen)(void *context, const char *name),
                           void *context);

#endif
