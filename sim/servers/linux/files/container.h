/* The files of a container. Without one, the functions of container.c and overlay.c change nothing.
 *
 * All its own volumes are on the machine's disk, under their full paths. The image and the host's files are never
 * written: like overlayfs, the first change copies a file to the container's layer and hides the original. The layer
 * is a share that no other machine mounts. The private volume keeps only what is in memory: /dev, /proc and tmpfs. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_FILES_CONTAINER_H
#define SIM_SERVERS_LINUX_FILES_CONTAINER_H

#include "core/base/map.h"
#include "sim/servers/linux/container.h"
#include "sim/servers/linux/files/files.h"

/* As the user or group of a bound file: that of whichever process looks at it. The host's ids would not replay
 * elsewhere, and need not be those of the deployment's host. */
#define LINUX_ANY_OWNER UINT32_MAX

struct linux_mount_point {
    struct linux_container_mount mount;
    char *path;                 /* Without links. */
    char *source;               /* The host path of the initial content, or NULL. */
    struct linux_volume shared; /* This machine's view of `mount.share`. */
};

struct linux_container_files {
    struct linux_container settings;
    struct linux_volume layer;
    struct linux_mount_point *points;
    uint32_t point_count;
    char **links; /* The names on the machine's disk that linux_kept_link has made. */
    uint32_t link_count;
    bool has_started;
    uint32_t reported_denial_count;
    struct base_map changes; /* Of host files, by path: see overlay.c. */
};

struct linux_share {
    struct sim_disk *disk;
    struct sim_disk_host host;
    struct sim_random random;
    struct sim_disk_attributes top;
    uint32_t device;
    bool is_filled;
    struct linux_volume *views;        /* One for each mount, linked by `next_view`. */
    const struct linux_kernel *writer; /* The only machine with unsynced changes, or NULL. */
    struct linux_lock *locks;
};

/* --- container.c --- */

/* NULL unless the machine is a container. */
const struct linux_container *linux_container_of(const struct linux_kernel *kernel);
/* Sets the owner and permissions that the mount prescribes for its top. */
void linux_mount_describe(const struct linux_container_mount *mount, struct sim_disk_attributes *attributes);
/* The innermost mount that contains the path, or NULL. */
struct linux_mount_point *linux_mount_point_of(const struct linux_files *files, const char *path);
struct linux_volume *linux_volume_of(struct linux_files *files, const char *path);
bool linux_volume_is_layer(const struct linux_volume *volume);
/* Returns -EROFS on a read-only mount. */
int linux_container_check_writable(const struct linux_node *node);
void linux_container_free(struct linux_files *files);

/* --- kept_volumes.c; these return 0 or a negative errno value --- */

/* Creates what is missing of the volume. Call it for all mounts before the first is made. */
int linux_kept_prepare(struct linux_kernel *kernel, const struct linux_container_mount *mount);
bool linux_kept_is_file(const struct linux_kernel *kernel, const struct linux_container_mount *mount);
int linux_kept_mount(struct linux_kernel *kernel, const struct linux_mount_point *point);
int linux_kept_link(struct linux_kernel *kernel, const struct linux_container_mount *mount);

/* --- overlay.c --- */

enum linux_change {
    LINUX_CHANGE_CONTENT,
    LINUX_CHANGE_ATTRIBUTES,
    LINUX_CHANGE_REMOVE,
    LINUX_CHANGE_MOVE,
    LINUX_CHANGE_LINK
};

/* Call before an existing node is changed. It may update the node. */
int linux_overlay_prepare(struct linux_node *node, enum linux_change change);
/* Call on a node that was found on the host. It is cleared if a program has removed it. */
void linux_overlay_adjust(struct linux_node *node);
/* Of a host file whose attributes a program has changed; otherwise NULL. */
struct sim_disk_attributes *linux_overlay_attributes(const struct linux_files *files, const char *path);
/* Of any node of a container, as the current process sees it. */
struct sim_disk_attributes linux_overlay_describe(const struct linux_node *node);
/* Gives a simulated file a host path, from which it can be executed. */
bool linux_overlay_store_program(struct linux_node *node);
void linux_overlay_init(struct linux_container_files *container);
/* A mount is about to cover the path. */
void linux_overlay_forget(struct linux_files *files, const char *path);
/* Forgets the changes to the image, but not those to bound files. */
void linux_overlay_reset(struct linux_files *files);
void linux_overlay_free(struct linux_container_files *container);

/* --- share.c --- */

struct linux_share *linux_share_new_layer(const struct linux_kernel *kernel);
void linux_share_attach(struct linux_share *share, struct linux_volume *view);
void linux_share_detach(struct linux_volume *view);
/* Steps through a machine's shared volumes and its layer. Start with `*slot` 0; returns NULL at the end. */
struct linux_volume *linux_share_next(const struct linux_files *files, uint32_t *slot);
/* Steps through the inodes that other mounts have for the same file, after `last`, which is NULL at first. */
struct linux_inode *linux_share_next_twin(const struct linux_inode *inode, const struct linux_inode *last);
/* Call before a burst: the machine's disk faults then apply to what it does on shared volumes. */
void linux_shares_enter(struct linux_kernel *kernel);
void linux_share_changed(struct linux_volume *view);
/* Completes a sync of a file or folder. */
void linux_share_sync(struct linux_handle *handle, bool is_data_only);
/* Call at the end of a burst, so that other machines see what it has stored through mappings. */
void linux_shares_publish(struct linux_files *files);
/* Call once the machine has no open file. */
void linux_shares_power_off(struct linux_files *files);
/* Does this machine, or one that shares a volume with it, use inotify? */
bool linux_files_are_watched(const struct linux_files *files);

#endif
