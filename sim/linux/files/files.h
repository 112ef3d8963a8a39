/* The file system. Paths under LINUX_DISK_PATH are on the machine's disk. All others are looked up
 * on a private volume first, and then in the read-only mounts of host files.
 *
 * Names, bytes and attributes live only in the two sim_disks. Nothing is cached beyond a file's
 * last close, so a power loss, wipe or restore needs no notification. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_FILES_FILES_H
#define SIM_LINUX_FILES_FILES_H

#include "sim/disk/posix.h"
#include "sim/linux/io/file.h"

#define LINUX_FILE_BYTES_MAX (UINT64_C(1) << 32)

struct linux_aio;

struct linux_volume {
    struct linux_kernel *kernel;
    struct sim_disk *disk;
    const char *prefix; /* Its path without a final slash. */
    struct linux_inode *inodes;
};

struct linux_mount {
    struct linux_mount *next; /* An earlier one. */
    char *path;               /* Without a final slash. */
    char *host_path;
    bool is_executable;
};

struct linux_files {
    struct linux_volume root;
    struct linux_volume data; /* Its disk may be NULL. */
    struct sim_disk_host root_host;
    struct sim_random root_random;
    struct linux_mount *mounts;
    uint64_t last_window;
    uint64_t write_back_ns; /* True time. */
};

/* What the open handles of one simulated file share. */
struct linux_inode {
    struct linux_inode *next;
    struct linux_volume *volume;
    disk_file file; /* Open. */
    uint32_t reference_count;
    struct linux_lock *locks;
    uint64_t window; /* Its mirror's offset in the arena; 0 if it has not been mapped. */
    bool has_stores; /* A shared mapping is or was writable. */
};

/* An open file or directory. */
struct linux_handle {
    struct linux_file file;
    uint32_t mode;
    uint64_t position;
    bool owes_error; /* An I/O error cut the last write short; the next one reports it. */
    struct linux_volume *volume;
    struct linux_inode *inode; /* NULL for a host file or the top of a volume, which have */
    char *path;                /* a fixed path. */
    char *host_path;
    uint64_t host_size;
    char **entries; /* A directory's names when reading began. */
    uint32_t entry_count;
    uint32_t entry_capacity;
};

/* The result of a lookup. */
struct linux_node {
    uint32_t mode; /* 0 if nothing has this path. */
    uint64_t size;
    struct linux_volume *volume;
    disk_file file;      /* 0 unless it is a simulated file. */
    bool is_executable;  /* Its mount is. */
    char path[PATH_MAX]; /* Absolute, without links. */
    char host_path[PATH_MAX];
};

enum { LINUX_FOLLOW = 1, LINUX_MAY_BE_NEW = 2 };

/* Functions that return int return 0 or -errno. */

/* --- volume.c --- */

struct linux_files *linux_files_of(struct linux_kernel *kernel);
void linux_files_free(struct linux_kernel *kernel);
void linux_files_run(struct linux_kernel *kernel);
uint64_t linux_files_next(const struct linux_kernel *kernel);
void linux_volume_changed(struct linux_volume *volume);
/* Call after each sim_disk operation other than a sync, for its result. */
int linux_volume_result(struct linux_volume *volume);
/* Creates a file, durably and without faults, and any directories above it. */
int linux_files_install(struct linux_kernel *kernel, const char *path, uint32_t mode,
                        struct base_bytes bytes);

/* --- path.c --- */

/* Fills in the node for its `path`, following no link. */
void linux_lookup(struct linux_kernel *kernel, struct linux_node *node);
/* `process`, for /proc/self/exe, may be NULL. */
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
/* Without faults. These return a count or -errno. */
int64_t linux_node_read(const struct linux_node *node, uint64_t offset, void *bytes, size_t size);
int64_t linux_host_read(const char *host_path, uint64_t offset, void *bytes, size_t size);
bool linux_mount_translate(const struct linux_mount *mount, const char *path, char host_path[PATH_MAX]);

/* --- name.c, handle.c, directory.c, lock.c, aio.c --- */

/* Creates what a node with mode 0 names, and updates the node. */
int linux_node_create(struct linux_node *node, uint32_t mode);
struct linux_handle *linux_handle_open(struct linux_kernel *kernel, const struct linux_node *node, int flags);
/* NULL for NULL and for other kinds of files. */
struct linux_handle *linux_handle_of(struct linux_file *file);
uint64_t linux_handle_size(const struct linux_handle *handle);
/* The current path; "" if it has none. */
void linux_file_path(struct linux_file *file, char path[PATH_MAX]);
/* Starts or continues a sync. May also return LINUX_BLOCKED. */
int64_t linux_handle_sync(struct linux_thread *thread, struct linux_handle *handle);
/* Unlinks and frees a context of io_setup. */
void linux_aio_remove(struct linux_aio **link);
void linux_directory_forget(struct linux_handle *handle);
int64_t linux_locks_control(struct linux_thread *thread, int command);
/* The owner is a process or a handle. `handle` may be NULL. */
void linux_locks_release(struct linux_handle *handle, const void *owner);

/* --- mirror.c; all but the first do nothing for a file without a mirror --- */

uint64_t linux_mirror_open(struct linux_inode *inode);
/* Copies a range from the disk to the mirror. */
void linux_mirror_refresh(struct linux_inode *inode, uint64_t from, uint64_t end);
/* Copies what programs have stored in a range from the mirror to the disk's page cache. */
void linux_mirror_collect(struct linux_inode *inode, uint64_t from, uint64_t end);
void linux_mirror_close(struct linux_inode *inode);

#endif
