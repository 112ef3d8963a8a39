/* Lets the world stand before and after each change of a disk, and choose what a power loss leaves. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_WATCHER_H
#define SIM_WORLD_DISK_WATCHER_H

#include "sim/world/disk/disk.h"

/* Which unsynced changes survive a power loss. */
enum sim_disk_keep {
    SIM_KEEP_RANDOM,
    SIM_KEEP_NONE,
    SIM_KEEP_NAMES, /* Those of directories, but no data, as with delayed allocation. */
    SIM_KEEP_ALL,
    SIM_KEEP_MIXTURE /* This and each greater value is another seeded mixture. */
};

/* With strict names, this mixture loses exactly the names that ext4 may lose. */
enum { SIM_KEEP_AS_EXT4 = SIM_KEEP_MIXTURE + 2 };

/* With SIM_KEEP_ALL, only this part survives of each file's last write, if that has several pages. */
enum sim_disk_tear {
    SIM_TEAR_NONE,
    SIM_TEAR_PAGE, /* Its first page. A file that it has extended ends there. */
    SIM_TEAR_HEAD, /* The first half of its pages; likewise. */
    SIM_TEAR_TAIL, /* The second half, and the file's new size. */
    /* All but the sector in the middle of the file's unsynced bytes, however many writes those are. */
    SIM_TEAR_SECTOR,
    SIM_TEAR_COUNT
};

struct sim_disk_change {
    const char *verb;     /* "write", "rename", "sync" … */
    disk_file file;       /* Or 0, */
    const char *name;     /* and then this is set. */
    const char *new_name; /* Of a rename; otherwise NULL. */
    bool is_sync;
    uint32_t page_count; /* Those that a write touches; otherwise 0. */
};

/* A sync takes effect when it completes, and any other change as soon as it is requested. */
struct sim_disk_watcher {
    void *context;
    /* Returns a ticket for the other two calls, or 0 to skip them. It may change the disk's behaviour. */
    uint32_t (*requested)(void *context, struct sim_disk *disk, const struct sim_disk_change *change);
    /* Returns false if the process is about to be killed, so that the change must not take effect. */
    bool (*before)(void *context, struct sim_disk *disk, uint32_t ticket);
    void (*after)(void *context, struct sim_disk *disk, uint32_t ticket);
    uint32_t keep; /* enum sim_disk_keep */
    enum sim_disk_tear tear;
};

/* The watcher is borrowed until the next reset, and may be NULL. */
void sim_disk_watch(struct sim_disk *disk, const struct sim_disk_watcher *watcher);
const struct sim_disk_watcher *sim_disk_watcher_of(const struct sim_disk *disk);
/* Makes power losses tear in this way and keep all else, until it is called with SIM_TEAR_NONE. */
void sim_disk_choose_tear(struct sim_disk *disk, enum sim_disk_tear tear);

/* Between two power losses, equal numbers mean equal contents. They count changes, and read no data. */
struct sim_disk_version {
    uint64_t cached;  /* What a crash leaves. */
    uint64_t durable; /* What a power loss leaves at least. */
    uint64_t names;   /* The directories in the cache. */
    uint32_t unsynced_names;
    uint32_t unsynced_writes;
    uint32_t ext4_unsynced_names; /* Those that ext4 may lose; 0 without strict names. */
};

struct sim_disk_version sim_disk_version_of(const struct sim_disk *disk);

/* --- for the other files of the disk --- */

uint32_t sim_disk_watch_request(struct sim_disk *disk, struct sim_disk_change change);
bool sim_disk_watch_before(struct sim_disk *disk, uint32_t ticket);
void sim_disk_watch_after(struct sim_disk *disk, uint32_t ticket);
/* The first two together, for a change that is no sync. The ticket stays in the disk. */
bool sim_disk_watch_begin(struct sim_disk *disk, struct sim_disk_change change);
/* These replace a random draw by `none` or `all`, if the watcher has chosen what survives. */
uint64_t sim_disk_choose_names(const struct sim_disk *disk, uint64_t drawn, uint64_t none, uint64_t all);
uint64_t sim_disk_choose_data(const struct sim_disk *disk, uint64_t drawn, uint64_t none, uint64_t all);
enum sim_disk_tear sim_disk_chosen_tear(const struct sim_disk *disk);
uint32_t sim_disk_page_count(uint64_t offset, uint64_t size);
/* Gives each mixture a random stream of its own. */
void sim_disk_choose_mixture(const struct sim_disk *disk, struct sim_random *random);

#endif
