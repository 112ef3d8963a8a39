/* A further file system on a machine's disk, for the files outside /data or for a container's own.
 *
 * Fault model. The volume has its own names, journal and space. Its *carrier*, the machine's disk, supplies all else:
 * errors, the capacity, the queue in which syncs wait, the watcher, and the record of damage.
 *
 * Two kinds of files meet no fault and have no steps: Python's bytecode caches, on any disk, and what the root volume
 * has under /dev, /proc and /sys, which Linux keeps in memory.
 *
 * chosen_files.h has the functions for other modules. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_VOLUMES_H
#define SIM_WORLD_DISK_VOLUMES_H

#include "sim/world/disk/chosen_files.h"

/* The carrier of a volume, or else the disk itself. */
struct sim_disk *sim_disk_device(struct sim_disk *disk);
/* The faults that apply to the change which sim_disk_watch_begin has begun. */
const struct sim_disk_behaviour *sim_disk_faults(const struct sim_disk *disk);
void sim_disk_wipe_root(struct sim_disk *root);

#endif
