/* Changes to the host files that a container sees, after Linux's Documentation/filesystems/overlayfs.rst with
 * metacopy=on. The host's files are never written. Each is in one of three states:
 *
 * - Untouched: it has no `struct change`, and its attributes come from the image.
 * - Changed: a `struct change` holds its new owner, mode or times. Its data is still the host's.
 * - Hidden: it was copied to the simulated volume, and stays hidden if that copy is renamed or removed.
 *
 * A handler calls linux_overlay_prepare before it changes content or names, and then deals only with a simulated
 * file. A folder with entries is never copied, so renaming one gives EXDEV. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/host_uses.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <dirent.h>

struct change {
    struct sim_disk_attributes attributes;
    bool is_hidden; /* A folder is hidden only after all its entries. */
    char path[];
};

void linux_overlay_init(struct linux_container_files *container)
{
    base_map_init(&container->changes, &sim_memory);
}

void linux_overlay_free(struct linux_container_files *container)
{
    struct base_map_cursor cursor = base_map_seek(&container->changes, base_bytes_of(""));
    for (struct change *change; (change = base_map_next(&cursor));) {
        free(change);
    }
    base_map_release(&container->changes);
}

void linux_overlay_reset(struct linux_files *files)
{
    struct base_map *changes = &files->container->changes;
    struct base_map_cursor cursor = base_map_seek(changes, base_bytes_of(""));
    for (struct change *change; (change = base_map_next(&cursor));) {
        if (!linux_mount_point_of(files, change->path)) {
            (void)base_map_remove(changes, base_bytes_of(change->path));
            cursor = base_map_seek(changes, base_bytes_of(change->path));
            free(change);
        }
    }
}

static struct change *find_change(const struct linux_files *files, const char *path)
{
    return files->container ? base_map_get(&files->container->changes, base_bytes_of(path)) : NULL;
}

void linux_overlay_forget(struct linux_files *files, const char *path)
{
    if (find_change(files, path)) {
        free(base_map_remove(&files->container->changes, base_bytes_of(path)));
    }
}

struct sim_disk_attributes *linux_overlay_attributes(const struct linux_files *files, const char *path)
{
    struct change *change = find_change(files, path);
    return change && !change->is_hidden ? &change->attributes : NULL;
}

static struct sim_disk_attributes stored_attributes(const struct linux_node *node)
{
    const struct linux_files *files = node->volume->kernel->files;
    const struct linux_container *settings = &files->container->settings;
    const struct sim_disk_attributes *own = linux_attributes(node->volume, node->file, node->path);
    if (own) {
        return *own;
    }
    struct sim_disk_attributes attributes = {.mode = node->mode};
    attributes.modified_ns = attributes.accessed_ns = attributes.changed_ns =
        LINUX_HOST_FILE_SECONDS * (int64_t)LINUX_SECOND;
    const struct linux_mount_point *point = linux_mount_point_of(files, node->path);
    if (node->host_path[0] != '\0' && !point) {
        settings->describe(settings->context, node->path, &attributes);
        attributes.mode = (node->mode & S_IFMT) | (attributes.mode & 07777);
    } else {
        attributes.user = LINUX_ANY_OWNER;
        attributes.group = LINUX_ANY_OWNER;
    }
    if (point && strcmp(point->path, node->path) == 0) {
        linux_mount_describe(&point->mount, &attributes);
    }
    return attributes;
}

struct sim_disk_attributes linux_overlay_describe(const struct linux_node *node)
{
    const struct linux_thread *thread = node->volume->kernel->scheduler.current;
    const struct linux_user *spawned = &linux_container_of(node->volume->kernel)->user;
    struct sim_disk_attributes attributes = stored_attributes(node);
    if (attributes.user == LINUX_ANY_OWNER) {
        attributes.user = thread ? thread->process->credentials.users[LINUX_EFFECTIVE] : spawned->id;
    }
    if (attributes.group == LINUX_ANY_OWNER) {
        attributes.group = thread ? thread->process->credentials.groups[LINUX_EFFECTIVE] : spawned->group;
    }
    return attributes;
}

void linux_overlay_adjust(struct linux_node *node)
{
    const struct linux_files *files = node->volume->kernel->files;
    const struct change *change = find_change(files, node->path);
    if (change && change->is_hidden) {
        node->mode = 0;
        node->size = 0;
        node->host_path[0] = '\0';
    } else if (files->container) {
        node->mode = stored_attributes(node).mode;
    }
}

static struct change *add_change(const struct linux_node *node)
{
    struct linux_files *files = node->volume->kernel->files;
    struct change *change = find_change(files, node->path);
    if (!change) {
        change = sim_allocate(sizeof *change + strlen(node->path) + 1);
        change->attributes = stored_attributes(node);
        memcpy(change->path, node->path, strlen(node->path) + 1);
        base_map_insert(&files->container->changes, base_bytes_of(change->path), change);
    }
    return change;
}

static bool has_entries(const struct linux_node *node)
{
    bool is_found = sim_disk_longest_below(node->volume->disk, linux_node_name(node)) > 0;
    sim_host_uses_note(SIM_HOST_LISTING, node->host_path);
    DIR *directory = opendir(node->host_path);
    for (const struct dirent *entry; !is_found && directory && (entry = readdir(directory));) {
        struct linux_node child;
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
            snprintf(child.path, PATH_MAX, "%s/%s", node->path, entry->d_name) < PATH_MAX) {
            linux_lookup(node->volume->kernel, &child);
            is_found = child.mode != 0;
        }
    }
    if (directory) {
        (void)closedir(directory);
    }
    return is_found;
}

static int copy_up(struct linux_node *node)
{
    struct sim_disk *disk = node->volume->disk;
    char *bytes = sim_allocate(S_ISREG(node->mode) ? node->size + 1 : PATH_MAX);
    int64_t size = S_ISREG(node->mode) ? linux_node_read(node, 0, bytes, node->size) : 0;
    if (S_ISLNK(node->mode) && linux_node_target(node, NULL, bytes) == 0) {
        size = (int64_t)strlen(bytes);
    }
    if (size >= 0) {
        struct change *change = add_change(node);
        disk_file file = sim_disk_reserve(disk);
        change->attributes.number = sim_disk_attributes(disk, file)->number;
        *sim_disk_attributes(disk, file) = change->attributes;
        change->is_hidden = true;
        sim_disk_fill(disk, file, (struct base_bytes){(const uint8_t *)bytes, (size_t)size});
        sim_disk_install(disk, file, linux_node_name(node));
        sim_disk_close(disk, file);
        linux_lookup(node->volume->kernel, node);
    }
    free(bytes);
    return size < 0 ? (int)size : 0;
}

int linux_overlay_prepare(struct linux_node *node, enum linux_change change)
{
    struct linux_kernel *kernel = node->volume->kernel;
    if (!kernel->files->container || node->path[0] == '\0') {
        return 0;
    }
    const struct linux_mount_point *point = linux_mount_point_of(kernel->files, node->path);
    bool takes_name = change == LINUX_CHANGE_REMOVE || change == LINUX_CHANGE_MOVE;
    if (takes_name && point && strcmp(point->path, node->path) == 0) {
        return -EBUSY;
    }
    int error = linux_container_check_writable(node);
    if (error < 0 || node->file != 0 || node->host_path[0] == '\0') {
        return error;
    }
    if (change == LINUX_CHANGE_ATTRIBUTES) {
        (void)add_change(node);
        return 0;
    }
    if (S_ISDIR(node->mode) && has_entries(node)) {
        return change == LINUX_CHANGE_REMOVE ? -ENOTEMPTY : change == LINUX_CHANGE_MOVE ? -EXDEV : -EPERM;
    }
    if (point && point->mount.has_other_users) {
        linux_abandon(kernel,
                      "a program changed %s, a single file that several services mount; mount its folder",
                      node->path);
    }
    return copy_up(node);
}

bool linux_overlay_store_program(struct linux_node *node)
{
    const struct linux_container_files *container = node->volume->kernel->files->container;
    if (!container || node->file == 0) {
        return false;
    }
    for (struct linux_inode *inode = node->volume->inodes; inode; inode = inode->next) {
        linux_mirror_collect(inode, 0, inode->file == node->file ? node->size : 0);
    }
    uint8_t *bytes = sim_allocate(node->size + 1);
    (void)linux_node_read(node, 0, bytes, node->size);
    bool is_stored =
        container->settings.store_program(container->settings.context, (struct base_bytes){bytes, node->size},
                                          node->host_path);
    free(bytes);
    return is_stored;
}
