/* Which files faults reach, and damage to those whose path, as programs see it, contains `part`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_CHOSEN_FILES_H
#define SIM_WORLD_DISK_CHOSEN_FILES_H

#include "sim/world/disk/disk.h"

/* In ascending order; NULL after the last. */
const char *sim_disk_name_at(const struct sim_disk *disk, uint32_t slot);
/* Only regular files match. */
bool sim_disk_file_matches(const struct sim_disk *disk, uint32_t slot, const char *part);

/* Does the write-back of posix.h for all changes, however recent. */
void sim_disk_flush_files(struct sim_disk *disk);
/* Flips this many durable bits in all. Preallocated space is spared. */
void sim_disk_rot_files(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count,
                        const char *part);
/* No process may run during these two. A negative size counts from the end of the written data. */
void sim_disk_truncate_files(struct sim_disk *disk, const char *part, int64_t size);
void sim_disk_remove_files(struct sim_disk *disk, const char *part);
/* Records that the disk has lost or changed data, if `is_bad`. */
void sim_disk_note_bad_data(struct sim_disk *disk, bool is_bad);
/* The first of a file's names, or NULL if it has none. */
const char *sim_disk_name_of(const struct sim_disk *disk, disk_file file);

/* --- the files outside /data; volumes.h has their fault model --- */

enum sim_volume_kind { SIM_VOLUME_ROOT, SIM_VOLUME_LAYER };

/* A carrier has one volume, so this detaches an earlier one. Freeing either disk detaches it too. */
void sim_disk_attach(struct sim_disk *carrier, struct sim_disk *volume, enum sim_volume_kind kind);
void sim_disk_detach(struct sim_disk *carrier);
bool sim_disk_has_carrier(const struct sim_disk *disk);

/* The simulator has put the file on a volume. It may be a script, so it never rots, fails a read, or is wiped. */
void sim_disk_mark_installed(struct sim_disk *disk, disk_file file);
bool sim_disk_spares_name(const struct sim_disk *disk, const char *name);
/* A file is spared for good if its first name was. `file` may be 0. */
bool sim_disk_spares_file(const struct sim_disk *disk, disk_file file);

/* Whether programs keep their data on the carrier's root volume. Wipes, damage to files, images and exports then act on
 * that. Otherwise they leave it alone, since an operator may have put a backup there. */
bool sim_disk_stores_on_root(const struct sim_disk *carrier);
/* Whether they do, and this name there is that of a program's own file, or is one that has just been given up. */
bool sim_disk_has_data_on_root(const struct sim_disk *carrier, const char *name);
/* Returns that root volume, or else the disk itself. */
struct sim_disk *sim_disk_store(struct sim_disk *disk);
/* Whether the name in this slot is neither installed nor spared. */
bool sim_disk_is_data(const struct sim_disk *disk, uint32_t slot);
/* Removes what programs have put under /run, as a boot does (Filesystem Hierarchy Standard, 3.15). What the simulator
 * has installed there stays, as if the boot scripts had created it again. */
void sim_disk_clear_run_folder(struct sim_disk *root);

#endif
