/* The file system. Paths under LINUX_DISK_PATH are on the machine's disk. All others are looked up
 * on a private volume first, and then in the read-only mounts of host files.
 *
 * Names, bytes and attributes live only in the two sim_disks. Nothing is cached beyond a file's
 * last close, so a power loss, wipe or restore needs no notification. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_FILES_FILES_H
#define SIM_SERVERS_LINUX_FILES_FILES_H

#include "sim/servers/linux/file_events.h"
#include "sim/servers/linux/io/file.h"
#include "sim/servers/linux/io/queue.h"
#include "sim/world/disk/posix.h"

#include <sys/inotify.h>

#define LINUX_FILE_BYTES_MAX (UINT64_C(1) << 32)

enum { LINUX_HOST_FILE_SECONDS = 1672531200 }; /* The times of every host file: 2023-01-01. */

enum { LINUX_FIRST_SHARED_DEVICE = 4, LINUX_DEVICE_BITS = 8 };

struct linux_aio;

struct linux_volume {
    struct linux_kernel *kernel;
    struct sim_disk *disk;
    const char *prefix; /* Its path without a final slash. */
    struct linux_inode *inodes;
    struct sim_disk_attributes top; /* Of its top directory, which the disk does not store. */
    struct linux_share *share;      /* If other machines mount it too. That has `top` then. */
    struct linux_volume *next_view;
};

struct linux_mount {
    struct linux_mount *next; /* An earlier one. */
    char *path;               /* Without a final slash. */
    char *host_path;
    bool is_executable;
    bool is_image;
};

/* Whether an image of the host has the mount's files; see sim/base/host_image.h. */
bool linux_mount_is_of_system(const struct linux_mount *mount);

struct linux_files {
    struct linux_volume root;
    struct linux_volume data; /* Its disk may be NULL. */
    struct sim_random root_random;
    struct sim_disk_host root_host;
    uint64_t root_period; /* The period of write-back up to which the root volume is aged. */
    struct linux_mount *mounts;
    struct linux_image image;                /* Zeroed if the machine has none. */
    struct linux_container_files *container; /* NULL unless the machine is one. */
    linux_file_watcher watch;
    void *watch_context;
    struct linux_lock *locks;
    struct linux_watch *watches;
    uint32_t last_cookie;
    uint64_t last_window;
    uint64_t write_back_ns;       /* True time. */
    const char *replaced_library; /* Its path, or NULL. */
    char spared_folder[128];      /* See linux_kernel_spared_folder. */
};

/* What the open handles of one simulated file share. */
struct linux_inode {
    struct linux_inode *next;
    struct linux_volume *volume;
    disk_file file; /* Open. */
    uint32_t reference_count;
    uint32_t sync_error_count;
    uint64_t window;     /* Its mirror's offset in the arena; 0 if it has not been mapped. */
    uint8_t *storage;    /* That window, while the disk keeps the bytes there; otherwise NULL. */
    bool has_stores;     /* A shared mapping is or was writable. */
    bool is_linkable;    /* O_TMPFILE made it, and it may still get its first name. */
    bool is_only_mapped; /* No descriptor can read it, so its stores need not be collected. */
};

/* An open file or directory. */
struct linux_handle {
    struct linux_file file;
    uint32_t mode;
    uint64_t position;
    uint64_t key;              /* See linux_node_key. */
    uint32_t sync_error_count; /* How many of the inode's it has reported, or came before it. */
    bool owes_error;           /* An I/O error cut the last write short; the next one reports it. */
    struct linux_volume *volume;
    struct linux_inode *inode; /* NULL for a host file or the top of a volume, which have */
    char *path;                /* a fixed path. */
    char *host_path;
    uint64_t host_size;
    struct linux_queue text; /* Of a generated file, when reading began. */
    char **entries;          /* A directory's names when reading began. */
    uint32_t entry_count;
    uint32_t entry_capacity;
};

/* The result of a lookup. */
struct linux_node {
    uint32_t mode; /* 0 if nothing has this path. */
    uint64_t size;
    struct linux_volume *volume;
    disk_file file;      /* 0 unless it is a simulated file. */
    uint32_t number;     /* Of a pipe, socket or device that was not reached by a path; otherwise 0. */
    uint64_t opened_key; /* The key of the path by which a named pipe or device was opened; otherwise 0. */
    bool is_executable;  /* Its mount is. */
    bool is_of_system;   /* An image of the host covers its mount. */
    uint32_t mount_link; /* The mode of the second mount through which the path has led, or 0. */
    char path[PATH_MAX]; /* Absolute, without links. */
    char host_path[PATH_MAX];
};

/* See kept_volumes.c. No program can give a link the sticky bit. */
enum { LINUX_READ_ONLY_MOUNT_LINK = S_IFLNK | 01555, LINUX_WRITABLE_MOUNT_LINK = S_IFLNK | 01777 };

/* The rest of `path`, if it is `prefix` or lies below it; otherwise NULL. */
static inline const char *linux_path_after(const char *path, const char *prefix)
{
    size_t length = strlen(prefix);
    return strncmp(path, prefix, length) == 0 && (path[length] == '/' || path[length] == '\0') ? path + length
                                                                                               : NULL;
}

enum {
    LINUX_FOLLOW = 1,
    LINUX_MAY_BE_NEW = 2,
    LINUX_UNCHECKED = 4 /* Folders need no search permission. */
};

/* Functions that return int return 0 or -errno. */

/* --- observer.c --- */

/* Fills in the fields about the caller and the volume. */
void linux_volume_publish(const struct linux_volume *volume, struct linux_file_event event);

/* --- root_volume.c --- */

void linux_root_changed(struct linux_files *files);
void linux_root_write_back(struct linux_files *files);
void linux_root_sync(struct linux_files *files);
/* Applies the kernel's model of names. */
void linux_root_behave(struct linux_files *files);
void linux_root_power_off(struct linux_files *files);

/* --- volume.c --- */

/* As vm.dirty_expire_centisecs: unsynced data reaches the medium after one to two such periods. */
#define LINUX_WRITE_BACK_NS (30 * LINUX_SECOND)

/* For a disk that answers at once. */
extern const struct sim_disk_host linux_timeless_disk_host;
struct linux_files *linux_files_of(struct linux_kernel *kernel);
void linux_mounts_free(struct linux_files *files);
void linux_files_free(struct linux_kernel *kernel);
void linux_files_power_off(struct linux_kernel *kernel);
void linux_files_run(struct linux_kernel *kernel);
uint64_t linux_files_next(const struct linux_kernel *kernel);
/* Completes the operations of a disk that answers at once. */
void linux_volume_complete(struct sim_disk *disk);
/* Asks the disk of a file or folder to sync it. */
void linux_volume_ask_sync(struct linux_handle *handle, uint64_t token, bool is_data_only);
/* A power loss of a volume other than the data volume, whose host is `host`. */
void linux_volume_tear(struct linux_volume *volume, struct sim_disk_host *host, struct sim_random *random);
/* One period's write-back. Returns whether anything may still be unsynced. */
bool linux_volume_write_back(struct linux_volume *volume);
void linux_volume_changed(struct linux_volume *volume);
/* Call after each sim_disk operation other than a sync, for its result. */
int linux_volume_result(struct linux_volume *volume);
/* Creates a file, durably and without faults, and any directories above it. */
int linux_files_install(struct linux_kernel *kernel, const char *path, uint32_t mode,
                        struct base_bytes bytes);

/* --- path.c --- */

/* Fills in the node for its `path`, following no link. */
void linux_lookup(struct linux_kernel *kernel, struct linux_node *node);
/* `process`, for /proc/self and permissions, may be NULL. */
int linux_resolve(struct linux_kernel *kernel, const struct linux_process *process, const char *base,
                  const char *path, int how, struct linux_node *node);
int linux_resolve_at(struct linux_thread *thread, int fd, const char *path, int how, struct linux_node *node);
/* Resolves the directory and path in arguments `slot` and `slot + 1`. */
int linux_resolve_argument(struct linux_thread *thread, int slot, int how, struct linux_node *node);
/* Its name on its volume's disk. */
const char *linux_node_name(const struct linux_node *node);
uint64_t linux_node_number(const struct linux_node *node);
int linux_node_target(const struct linux_node *node, const struct linux_process *process,
                      char target[PATH_MAX]);
/* Tells the watcher, if the node is a regular file of the host. */
void linux_node_note_use(const struct linux_node *node);
/* Copies a host file into the image that --save-image writes, if that covers it. */
void linux_node_save_content(const struct linux_node *node);
/* Without faults. These return a count or -errno. */
int64_t linux_node_read(const struct linux_node *node, uint64_t offset, void *bytes, size_t size);
int64_t linux_host_read(const char *host_path, uint64_t offset, void *bytes, size_t size);
bool linux_mount_translate(const struct linux_mount *mount, const char *path, char host_path[PATH_MAX]);

/* --- attributes.c, times.c --- */

void linux_node_of_file(struct linux_file *file, struct linux_node *node);
/* Identifies a file on its machine. */
uint64_t linux_node_key(const struct linux_node *node);
/* NULL for a host file or a generated one. Valid until the next file is created. */
struct sim_disk_attributes *linux_attributes(struct linux_volume *volume, disk_file file, const char *path);
/* `events` are inotify's, for the file or for an entry of it. `attributes` may be NULL. */
void linux_times_update(struct linux_kernel *kernel, struct sim_disk_attributes *attributes, uint32_t events);
/* Call on bytes that were read from a host file. */
void linux_times_fix_cache(const char *host_path, uint64_t offset, uint8_t *bytes, size_t size);

/* --- permissions.c: these allow everything outside a container, and without a process --- */

/* `wanted` combines R_OK, W_OK and X_OK. */
int linux_permit(const struct linux_process *process, const struct linux_node *node, int wanted);
/* May the current process add this name to its folder, or remove it if it exists? */
int linux_permit_entry(const struct linux_node *node);
/* Returns -EPERM unless the process owns the file or is privileged. */
int linux_permit_owner(const struct linux_process *process, const struct linux_node *node);
/* What chmod makes of the requested permissions. */
uint32_t linux_permitted_mode(const struct linux_process *process, const struct linux_node *node,
                              uint32_t mode);
/* Applies the set-group-ID bit of a new file's folder. */
void linux_inherit_group(const struct linux_node *node, struct sim_disk_attributes *attributes);

/* --- inotify.c: each updates times, and queues one of inotify's events --- */

void linux_event_in_parent(const struct linux_node *node, uint32_t event);
void linux_event_on_self(const struct linux_node *node, uint32_t event);
/* These two do both. */
void linux_event_on_node(const struct linux_node *node, uint32_t event);
void linux_event_on_handle(struct linux_handle *handle, uint32_t event);
/* The file has neither a name nor a handle any more. */
void linux_event_deleted(struct linux_files *files, uint64_t key);

/* --- name.c, handle.c, directory.c, lock.c, aio.c --- */

/* Creates what a node with mode 0 names, and updates the node. */
int linux_node_create(struct linux_node *node, uint32_t mode);
/* Replaces a folder's node by that of a new file without a name. The caller must close that file on the disk. */
int linux_node_create_nameless(struct linux_node *node, uint32_t mode);
struct linux_handle *linux_handle_open(struct linux_kernel *kernel, const struct linux_node *node, int flags);
/* NULL for NULL and for other kinds of files. */
struct linux_handle *linux_handle_of(struct linux_file *file);
/* A new file of zeros on the private volume, without a name. */
struct linux_handle *linux_handle_anonymous(struct linux_kernel *kernel, uint64_t size);
/* Makes the current thread wait, after its call, for the part of the range that is not in the page cache. */
void linux_inode_fetch(const struct linux_inode *inode, uint64_t offset, uint64_t size);
uint64_t linux_handle_size(const struct linux_handle *handle);
/* Where a read or write starts. */
uint64_t linux_handle_offset(const struct linux_handle *handle, bool writes, const struct linux_io *io);
/* The current path; "" if it has none. */
void linux_file_path(struct linux_file *file, char path[PATH_MAX]);
/* Starts or continues a sync. May also return LINUX_BLOCKED. */
int64_t linux_handle_sync(struct linux_thread *thread, struct linux_handle *handle);
enum { LINUX_AIO_EVENTS_MAX = 65536 };
/* Unlinks and frees a context of io_setup. */
void linux_aio_remove(struct linux_aio **link);
void linux_directory_forget(struct linux_handle *handle);
int64_t linux_locks_control(struct linux_thread *thread, int command);
/* The owner is a process or a handle. `handle` may be NULL. */
void linux_locks_release(struct linux_handle *handle, const void *owner);

/* --- mirror.c; all but the first do nothing for a file without a mirror --- */

uint64_t linux_mirror_open(struct linux_inode *inode);
/* Gives the disk a copy of its own again, which finding stores needs. */
void linux_mirror_separate(struct linux_inode *inode);
/* Copies a range from the disk to the mirror. */
void linux_mirror_refresh(struct linux_inode *inode, uint64_t from, uint64_t end);
/* Copies what programs have stored in a range from the mirror to the disk's page cache. */
void linux_mirror_collect(struct linux_inode *inode, uint64_t from, uint64_t end);
void linux_mirror_close(struct linux_inode *inode);

#endif
