/* The inside of a disk, shared by its files: disk.c is the device, file.c the changes of
 * files, bytes.c their bytes, torn_write.c what a power loss leaves of them, name.c the
 * names, fault.c what happens to all of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DISK_STATE_H
#define SIM_WORLD_DISK_STATE_H

#include "sim/world/disk/disk.h"

enum {
    DISK_SECTOR_BYTES = 512, /* Written whole or not at all. */
    DISK_PAGE_BYTES = 4096,  /* Of the page cache, and a block of the file system. */
    DISK_NAME_MAX = 4096     /* With its terminator. */
};

enum disk_change_kind { DISK_CHANGE_WRITE, DISK_CHANGE_TRUNCATE };

/* What was done to a file since its last sync, with what it takes to undo it. */
struct disk_change {
    enum disk_change_kind kind;
    uint32_t saved_size;  /* Old bytes from `offset` on, in the file's `saved`: */
    uint64_t saved_at;    /* overwritten or cut off. */
    uint64_t offset;      /* A truncation's new size. */
    uint64_t size;        /* Bytes written; 0 of a truncation. */
    uint64_t size_before; /* The file's. */
    uint64_t misdirect;   /* Not 0: a sector of it goes astray, by this seed. */
    uint32_t tag_end;     /* Tags of this and all changes before it. */
    uint64_t journal_at;  /* The disk's name_change_next when it was made. */
};

struct disk_extent {
    uint64_t from;
    uint64_t end;
};

/* A file, named or not. `pieces` are the page cache: the medium's bytes are had by
 * undoing all changes. */
struct disk_inode {
    uint32_t reference_count; /* Names, name changes, opens, operations; 0 is free. */
    uint32_t open_count;
    bool has_failed; /* A write did, half done; all later ones will. */
    bool is_log;     /* It was in "wal/" or "core/" when it was created or opened. */
    bool is_sparse;  /* A piece may be NULL, for zeros. */
    struct sim_disk_attributes attributes;
    uint64_t data_end;    /* Only zeros follow. */
    uint64_t journal_end; /* Syncing it commits the journal up to this number. */
    uint64_t aged_upto;   /* The next write-back covers the changes before this number. */
    uint64_t removed_at;  /* The number of the latest change that took a name from it. */
    uint64_t growth_end;  /* Strict names: the changes from this number on need no new size or block. */
    uint64_t allocated_synced;
    struct disk_extent *extents; /* If it is sparse: the space it takes; ascending, and not touching. */
    uint32_t extent_count;
    uint32_t extent_capacity;
    uint64_t extent_bytes;
    struct disk_old_page *old_pages; /* See unwritten.c. */
    uint8_t **pieces;                /* Of one size: bytes.c. */
    uint32_t piece_count;
    uint32_t piece_capacity;
    uint64_t size;
    uint64_t allocated; /* Room held for it, written or not. */
    struct disk_change *changes;
    uint32_t change_count;
    uint32_t change_capacity;
    uint64_t change_first; /* How many came before changes[0]. */
    uint8_t *saved;
    uint64_t saved_size;
    uint64_t saved_capacity;
    struct disk_tag *tags;
    uint32_t tag_count;
    uint32_t tag_capacity;
    uint64_t corrupt_first, corrupt_end; /* Corrupted bytes lie in this range. */
    uint64_t cold_end; /* The bytes before it were there at the last power loss; see bandwidth.c. */
    bool *is_cached;   /* For each read-ahead window of those; NULL if none has been read. */
    uint8_t *storage;  /* Borrowed memory in which the pieces lie, or NULL; see sim_disk_set_storage. */
    struct sim_disk_kept_storage *kept_storage; /* Or NULL; see sim_disk_keep_storage. */
    bool is_installed, is_spared;               /* See volumes.h. */
};

/* Here and below, the texts of paths come from sim_disk_path_intern. */
struct disk_name {
    const char *text;
    uint32_t inode;
};

enum disk_name_change_kind { DISK_NAME_CREATE, DISK_NAME_RENAME, DISK_NAME_REMOVE };

/* Where a name is, whatever becomes of the names above it. */
struct disk_place {
    uint32_t directory; /* The inode of the nearest one that has any; UINT32_MAX for the root. */
    uint32_t name_at;   /* Where the rest of the path begins. */
};

/* A change of names since its directory's last sync. Slots are UINT32_MAX for none. */
struct disk_name_change {
    enum disk_name_change_kind kind;
    uint64_t number; /* In the order of all name changes. */
    const char *name;
    const char *to; /* DISK_NAME_RENAME; otherwise "". */
    uint32_t inode;
    uint32_t replaced;                      /* DISK_NAME_RENAME: what `to` was before. */
    struct disk_place from_place, to_place; /* Only with strict names. They differ only in a rename. */
    bool is_in_btrfs_log;                   /* See file_systems.c. */
};

struct disk_directory {
    const char *text;
    bool is_durable;
};

enum disk_operation_kind { DISK_OPERATION_OTHER, DISK_OPERATION_SYNC, DISK_OPERATION_SYNC_DIRECTORY };

/* Asked and not yet answered. */
struct disk_operation {
    uint64_t token;
    uint64_t due_ns;
    enum disk_operation_kind kind;
    enum disk_status status;
    uint32_t inode;     /* Referenced; UINT32_MAX for none. */
    uint32_t directory; /* Its slot; directories keep theirs. */
    uint64_t upto;      /* Changes of the file, or of names, before this number. */
    uint64_t journal_end;
    uint64_t chance; /* The draw that decides what a failure does. */
    bool takes_time;
    bool is_lie;
    const char *verb; /* As sim_disk_done has it, */
    uint64_t asked_ns;
    uint32_t ticket;             /* Of a sync: see watcher.h. */
    uint64_t journal_next;       /* Of a sync: the disk's name_change_next when it was asked. */
    bool is_data_only;           /* fdatasync */
    struct sim_disk *volume;     /* Whose sync this is, and whose `inode`; NULL for the disk's own. */
    const char *name, *new_name; /* As sim_disk_done has them. */
    bool is_of_write;            /* See sim_disk_tie_sync_to_write. */
};

/* What serves operations, one after another. */
struct disk_device {
    struct disk_operation *operations; /* A ring of a power of two. */
    uint32_t capacity;
    uint32_t head;
    uint32_t count;
    uint64_t free_ns;    /* When it is done with everything asked. */
    uint64_t stalled_ns; /* It answers nothing before. */
};

struct sim_disk {
    const struct sim_disk_host *host;
    struct sim_random *random;
    struct sim_disk_behaviour behaviour;
    struct disk table;

    struct disk_inode *inodes;
    uint32_t inode_count;
    uint32_t inode_capacity;
    uint64_t used_bytes;      /* Sum over files of their size or the room held for them. */
    struct disk_piece *spare; /* What deleted files have left, for the next ones. */
    uint32_t spare_count;

    struct disk_name *names; /* Ascending. */
    uint32_t name_count;
    uint32_t name_capacity;
    struct disk_name_change *name_changes;
    uint32_t name_change_count;
    uint32_t name_change_capacity;
    uint64_t name_change_next;
    struct disk_directory *directories; /* In the order they came. */
    uint32_t directory_count;
    uint32_t directory_capacity;

    struct disk_device devices[SIM_DISK_PART_COUNT]; /* The second one serves the log, if that is apart. */
    bool is_log_apart;
    uint64_t armed_ns; /* The next event; UINT64_MAX for none. */
    uint64_t syncs;
    uint64_t written_bytes;
    uint64_t bandwidth_bytes; /* A second; 0 is no limit. */
    uint64_t transfers_end_ns;

    bool has_journal;           /* See posix.h. */
    bool is_ordered;            /* A sync commits all earlier name changes. */
    struct disk_strict *strict; /* Owned; NULL unless names are strict. See strict.h. */
    uint64_t journal_committed; /* Name changes and truncations before this number are durable. */
    uint64_t journal_aged;      /* The next write-back commits up to this number. */
    uint64_t inode_number_last;
    enum disk_status last_status;
    uint64_t last_written_bytes;

    struct sim_disk_damage damage;
    bool has_stalled_operation;
    bool has_lied; /* Since the last power loss. */

    const struct sim_disk_watcher *watcher; /* Or NULL. */
    uint32_t next_tear;                     /* enum sim_disk_tear, of the next power loss. */
    uint32_t ticket;                        /* Of the change that is being made. */

    void *paths; /* A tree of tsearch(3); see paths.c. */

    struct sim_disk *carrier, *volume; /* At most one is set; see volumes.h. */
    bool is_root;
    bool is_sparing;                           /* The change that is being made meets no fault. */
    const char *change_name, *change_new_name; /* Of that change, as sim_disk_done has them. */
    const void *narrator;                      /* This and the next may be NULL; see observer.h. */
    const void *observer;
};

#define DISK_NO_SLOT UINT32_MAX

static inline uint64_t disk_least(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* --- bytes.c --- */

/* Hold at least `size` bytes; new ones have any content. */
void sim_disk_bytes_hold(struct sim_disk *disk, struct disk_inode *inode, uint64_t size);
void sim_disk_bytes_drop(struct sim_disk *disk, struct disk_inode *inode);
/* Between two seeds: what one long run has left is more than others need. */
void sim_disk_bytes_trim(struct sim_disk *disk);
void sim_disk_bytes_free(struct sim_disk *disk);
/* All of these stay within what is held. */
uint8_t *sim_disk_byte(const struct disk_inode *inode, uint64_t offset);
void sim_disk_bytes_read(const struct disk_inode *inode, uint64_t offset, uint8_t *bytes, uint64_t size);
void sim_disk_bytes_write(struct disk_inode *inode, uint64_t offset, const uint8_t *bytes, uint64_t size);
void sim_disk_bytes_zero(struct disk_inode *inode, uint64_t from, uint64_t end);

/* --- damage.c --- */

void sim_disk_note_status(struct sim_disk *disk, enum disk_status status);
void sim_disk_note_corruption(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset,
                              uint64_t size);
void sim_disk_note_read(struct sim_disk *disk, const struct disk_inode *inode, uint64_t offset,
                        uint64_t size);
/* Call before the unsynced changes are lost. */
void sim_disk_note_power_loss(struct sim_disk *disk);

/* --- file.c --- */

uint32_t sim_disk_inode_new(struct sim_disk *disk); /* Referenced once. */
void sim_disk_inode_keep(struct sim_disk *disk, uint32_t slot);
void sim_disk_inode_drop(struct sim_disk *disk, uint32_t slot);
/* The inode of an open file. */
struct disk_inode *sim_disk_inode_of(struct sim_disk *disk, disk_file file);
/* Do it in the page cache and remember how to undo it. */
void sim_disk_file_write(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset,
                         struct base_bytes bytes, uint64_t misdirect);
void sim_disk_file_truncate(struct sim_disk *disk, struct disk_inode *inode, uint64_t size);
/* The disk's space that a file takes; hold room for `allocated` bytes of it. */
uint64_t sim_disk_file_used_bytes(const struct disk_inode *inode);
void sim_disk_file_allocate(struct sim_disk *disk, struct disk_inode *inode, uint64_t allocated);
/* The newest change also carries these tags. */
void sim_disk_file_tag(struct disk_inode *inode, const struct disk_tag *tags, uint32_t tag_count);
/* What was changed before number `upto` is on the medium. */
void sim_disk_file_synced(struct sim_disk *disk, struct disk_inode *inode, uint64_t upto);
/* Bytes from the start that no unsynced change has touched. */
uint64_t sim_disk_file_durable_bytes(const struct disk_inode *inode);
/* Without a way to undo it: bytes at `offset`, with zeros up to there where the file was
 * shorter; and its size. */
void sim_disk_file_put(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset, const uint8_t *bytes,
                       uint64_t size);
void sim_disk_file_cut(struct sim_disk *disk, struct disk_inode *inode, uint64_t size);
/* No change needs undoing any more. */
void sim_disk_file_forget(struct disk_inode *inode);

/* --- space.c: for sparse files only --- */

/* How many bytes of the range take no space yet. */
uint64_t sim_disk_space_missing(const struct disk_inode *inode, uint64_t from, uint64_t end);
/* The same, after reclaiming the space of removed files if it is needed. */
uint64_t sim_disk_space_prepare(struct sim_disk *disk, const struct disk_inode *inode, uint64_t from,
                                uint64_t end);
void sim_disk_space_set(struct sim_disk *disk, struct disk_inode *inode, uint64_t from, uint64_t end,
                        bool is_used);
uint64_t sim_disk_space_seek(const struct disk_inode *inode, uint64_t offset, bool wants_data);
/* The part of used_bytes that only an uncommitted removal still holds. */
uint64_t sim_disk_space_removed(const struct sim_disk *disk);

/* --- unwritten.c --- */

/* Like sim_disk_file_synced, but at least one of the written pages does not reach the medium. */
void sim_disk_unwritten_fail(struct sim_disk *disk, struct disk_inode *inode, uint64_t upto,
                             struct sim_random *random);
/* The first `count` changes are about to be synced. */
void sim_disk_unwritten_update(struct disk_inode *inode, uint32_t count);
/* The cache gets the medium's version of such pages. */
void sim_disk_unwritten_evict(struct disk_inode *inode);

/* --- torn_write.c --- */

/* Changes before number `upto` get on the medium in part; later ones stay as they
 * are. Draws from `random`. */
void sim_disk_file_lose(struct sim_disk *disk, uint32_t slot, uint64_t upto, struct sim_random *random);

/* --- paths.c --- */

/* Returns the disk's own copy, which lives until the disk is reset or freed. */
const char *sim_disk_path_intern(struct sim_disk *disk, const char *path);
void sim_disk_paths_release(struct sim_disk *disk);

/* --- name.c --- */

/* The inode of a name, or DISK_NO_SLOT. */
uint32_t sim_disk_name_find(const struct sim_disk *disk, const char *name);
void sim_disk_name_create(struct sim_disk *disk, const char *name, uint32_t inode);
void sim_disk_name_rename(struct sim_disk *disk, const char *from, const char *to);
void sim_disk_name_remove(struct sim_disk *disk, const char *name);
/* The slot of a directory, or DISK_NO_SLOT. "" is the root. */
uint32_t sim_disk_directory_find(const struct sim_disk *disk, const char *directory);
void sim_disk_names_synced(struct sim_disk *disk, uint32_t directory, uint64_t upto);
/* Journal only: everything before number `upto` is durable. */
void sim_disk_names_commit(struct sim_disk *disk, uint64_t upto);
/* Journal only: of the changes before number `upto`, those of an inode and those in a directory are
 * durable, with all that they depend on. Either may be absent: DISK_NO_SLOT, NULL. */
void sim_disk_names_commit_own(struct sim_disk *disk, uint32_t inode, const char *directory, uint64_t upto);
/* Any of the unsynced changes may be undone. */
void sim_disk_names_lose(struct sim_disk *disk, struct sim_random *random);
/* A name that is durable at once: for a restored copy. */
void sim_disk_name_put(struct sim_disk *disk, const char *name, uint32_t inode);
/* All names, changes and directories go. */
void sim_disk_names_clear(struct sim_disk *disk);

#endif
