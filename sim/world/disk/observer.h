/* Reports what happens to a disk's files, without changing it. A volume reports to those who observe its carrier. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_OBSERVER_H
#define SIM_WORLD_DISK_OBSERVER_H

#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/disk.h"

/* Gives the run's events their paths. The context is that of the disk's host. */
struct sim_disk_narrator {
    bool (*is_listening)(void *context);
    /* A power loss has undone the creation or rename that gave a file this name. */
    void (*name_lost)(void *context, const char *name, bool is_on_volume);
};

enum sim_disk_effect_kind {
    SIM_DISK_WRITTEN,
    SIM_DISK_TRUNCATED,
    SIM_DISK_NAMED, /* By a creation, link or rename. */
    SIM_DISK_REMOVED,
    SIM_DISK_SYNCED,
    SIM_DISK_SYNC_FAILED, /* Or was ignored. */
    SIM_DISK_WRITTEN_BACK,
    SIM_DISK_LOSING_POWER, /* Nothing is lost yet. */
    SIM_DISK_LOST_POWER,
    SIM_DISK_WIPED
};

struct sim_disk_effect {
    enum sim_disk_effect_kind kind;
    disk_file file; /* 0 unless it is written, truncated or synced. */
    uint64_t from;  /* The bytes that are written or cut off. */
    uint64_t end;
};

/* The context is that of the carrier's host. */
struct sim_disk_observer {
    void (*see)(void *context, const struct sim_disk *disk, struct sim_disk_effect effect);
};

/* Both are borrowed, and may be NULL. */
void sim_disk_narrate(struct sim_disk *disk, const struct sim_disk_narrator *narrator);
void sim_disk_observe(struct sim_disk *disk, const struct sim_disk_observer *observer);

/* --- for an observer --- */

struct sim_file_view {
    uint64_t number;   /* Unlike a disk_file, never reused. 0 if there is no such file. */
    uint64_t data_end; /* Only zeros follow. */
    bool is_installed; /* The simulator or an interpreter's cache has put it there. */
};

const struct sim_disk *sim_disk_attached_volume(const struct sim_disk *disk);
disk_file sim_disk_last_file(const struct sim_disk *disk);
struct sim_file_view sim_disk_view(const struct sim_disk *disk, disk_file file);
void sim_disk_view_bytes(const struct sim_disk *disk, disk_file file, uint64_t offset, uint8_t *out,
                         size_t size);
bool sim_disk_range_is_durable(const struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end);
bool sim_disk_name_is_durable(const struct sim_disk *disk, disk_file file);

/* --- for the other files of the disk --- */

void sim_disk_report(const struct sim_disk *disk, struct sim_disk_effect effect);
/* Notes the paths of the change that is being requested. */
void sim_disk_name_change(struct sim_disk *disk, disk_file file, const char *name, const char *new_name);
/* Calls sim_disk_names_lose, and tells the narrator. */
void sim_disk_lose_and_report_names(struct sim_disk *disk, struct sim_random *random);
/* unwritten.c: has a failed sync kept a page of this range from the medium? */
bool sim_disk_range_is_unwritten(const struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end);

#endif
