/* Path resolution, after path_resolution(7).
 *
 * There is no tree of directories. A walk keeps the absolute path so far, free of links and dots, and looks it up
 * again after each component. A lookup tries the simulated volume, then the host's mounts, then the generated
 * files. So a node is simulated if it has a `file`, the host's if it has a `host_path`, and missing if its `mode`
 * is 0. It is a snapshot, and holds no reference.
 *
 * Symbolic links, the host's too, resolve within the simulated machine, so neither they nor ".." lead out of a
 * mount into the host. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"
#include "sim/base/host_image.h"
#include "sim/base/host_uses.h"

#include <unistd.h>

enum { LINK_COUNT_MAX = 40 };

/* A folder of the machine may hide a link of the image, which the host would then follow. */
static bool has_only_folders(char *host_path, size_t root_length)
{
    bool is_folder = true;
    for (char *at = host_path + root_length; is_folder && (at = strchr(at + 1, '/'));) {
        struct stat status;
        *at = '\0';
        is_folder = lstat(host_path, &status) == 0 && S_ISDIR(status.st_mode);
        *at = '/';
    }
    return is_folder;
}

bool linux_mount_is_of_system(const struct linux_mount *mount)
{
    return !mount->is_image && sim_host_image_covers(mount->path, mount->host_path);
}

bool linux_mount_translate(const struct linux_mount *mount, const char *path, char host_path[PATH_MAX])
{
    const char *rest = linux_path_after(path, mount->path);
    if (!rest) {
        return false;
    }

    bool is_replaced = sim_host_image_folder() && linux_mount_is_of_system(mount);
    const char *root = is_replaced ? sim_host_image_folder() : mount->host_path;
    if (snprintf(host_path, PATH_MAX, "%s%s", root, is_replaced ? path : rest) >= PATH_MAX) {
        return false;
    }

    sim_host_uses_note(SIM_HOST_LOOKUP, host_path);
    if (mount->is_image && linux_proc_covers(path)) {
        return false;
    }
    return !(mount->is_image || is_replaced) || has_only_folders(host_path, strlen(root));
}

const char *linux_node_name(const struct linux_node *node)
{
    const char *rest = node->path + strlen(node->volume->prefix);
    return rest + (*rest == '/');
}

/* Permissions are normalized, since they depend on the umask under which a package was unpacked. */
static bool look_on_host(const struct linux_mount *mount, struct linux_node *node)
{
    struct stat status;
    int flags = strcmp(mount->path, node->path) == 0 ? 0 : AT_SYMLINK_NOFOLLOW;
    if (!linux_mount_translate(mount, node->path, node->host_path) ||
        fstatat(AT_FDCWD, node->host_path, &status, flags) != 0 ||
        !(S_ISREG(status.st_mode) || S_ISDIR(status.st_mode) || S_ISLNK(status.st_mode))) {
        node->host_path[0] = '\0';
        return false;
    }
    node->mode = (status.st_mode & S_IFMT) | (status.st_mode & S_IXUSR ? 0755 : 0644);
    const struct linux_container_files *container = node->volume->kernel->files->container;
    if (container && container->settings.keeps_private_modes && (status.st_mode & 077) == 0) {
        node->mode &= ~077U;
    }
    node->size = S_ISDIR(status.st_mode) ? 0 : (uint64_t)status.st_size;
    node->is_executable = mount->is_executable;
    node->is_of_system = linux_mount_is_of_system(mount);
    if (node->is_of_system) { /* The top of a mount is saved as what it leads to. */
        sim_host_image_note(flags == 0 ? SIM_HOST_CONTENT : SIM_HOST_LOOKUP, node->path, node->host_path);
    }
    return true;
}

void linux_lookup(struct linux_kernel *kernel, struct linux_node *node)
{
    struct linux_files *files = linux_files_of(kernel);
    node->volume = linux_volume_of(files, node->path);
    node->mode = 0;
    node->size = 0;
    node->is_executable = false;
    node->is_of_system = false;
    node->number = 0;
    node->opened_key = 0;
    node->mount_link = 0;
    node->host_path[0] = '\0';
    const char *name = linux_node_name(node);
    node->file = sim_disk_find(node->volume->disk, name);
    if (node->file != 0) {
        node->mode = sim_disk_attributes(node->volume->disk, node->file)->mode;
        node->size = sim_disk_file_size(node->volume->disk, node->file);
    } else if (name[0] == '\0') {
        node->mode = linux_attributes(node->volume, 0, node->path)->mode;
    } else if (strncmp(node->path, "/dev/fd/", strlen("/dev/fd/")) == 0) {
        node->mode = S_IFCHR | 0666;
    } else if (linux_terminal_mode(kernel, node->path) != 0) {
        node->mode = linux_terminal_mode(kernel, node->path);
    } else if (node->volume == &files->root || linux_volume_is_layer(node->volume)) {
        const struct linux_mount_point *point = linux_mount_point_of(files, node->path);
        const struct linux_mount *mount = files->mounts;
        /* In a container, a mount hides what lies under it. */
        while (mount && ((point && strcmp(point->path, mount->path) != 0) || !look_on_host(mount, node))) {
            mount = mount->next;
        }
        if (mount) {
            linux_overlay_adjust(node);
        } else {
            linux_proc_lookup(kernel, node);
        }
    }
}

/* The loader tells libraries apart by inode number, and on most hosts /lib is /usr/lib. */
uint64_t linux_node_number(const struct linux_node *node)
{
    if (node->file != 0) {
        return sim_disk_attributes(node->volume->disk, node->file)->number;
    }
    if (node->number != 0) {
        return node->number;
    }
    if (node->volume->share && !linux_volume_is_layer(node->volume)) {
        return UINT32_MAX; /* A shared volume's top, under any path. readdir skips an entry with the number 0. */
    }
    const char *rest = linux_path_after(node->path, "/usr");
    return base_hash_bytes(0, base_bytes_of(rest && rest[0] != '\0' ? rest : node->path)) >> 12;
}

/* No host descriptor stays open: a cluster of JVMs would exhaust them. */
int64_t linux_host_read(const char *host_path, uint64_t offset, void *bytes, size_t size)
{
    sim_host_uses_note(SIM_HOST_CONTENT, host_path);
    int fd = open(host_path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return -errno;
    }
    int64_t count = pread(fd, bytes, size, (off_t)offset);
    count = count < 0 ? -errno : count;
    (void)close(fd);
    return count;
}

void linux_emulated_kernel_watch_files(struct linux_kernel *kernel, linux_file_watcher watch, void *context)
{
    struct linux_files *files = linux_files_of(kernel);
    files->watch = watch;
    files->watch_context = context;
}

void linux_node_save_content(const struct linux_node *node)
{
    if (node->is_of_system) {
        sim_host_image_note(SIM_HOST_CONTENT, node->path, node->host_path);
    }
}

void linux_node_note_use(const struct linux_node *node)
{
    const struct linux_files *files = node->volume->kernel->files;
    if (!S_ISREG(node->mode) || node->host_path[0] == '\0') {
        return;
    }

    sim_host_uses_note(SIM_HOST_CONTENT, node->host_path);
    linux_node_save_content(node);
    if (files->watch) {
        files->watch(files->watch_context, node->path, node->host_path);
    }
}

int64_t linux_node_read(const struct linux_node *node, uint64_t offset, void *bytes, size_t size)
{
    if (node->file == 0) {
        linux_node_note_use(node);
        return linux_host_read(node->host_path, offset, bytes, size);
    }
    size = linux_min(size, node->size - offset);
    sim_disk_peek(node->volume->disk, node->file, offset, bytes, size);
    return (int64_t)size;
}

int linux_node_target(const struct linux_node *node, const struct linux_process *process,
                      char target[PATH_MAX])
{
    int64_t size;
    if (!S_ISLNK(node->mode)) {
        return -EINVAL;
    }
    if (node->file == 0 && node->host_path[0] == '\0') {
        size = linux_proc_target(node, process, target);
    } else if (node->file != 0) {
        size = linux_node_read(node, 0, target, PATH_MAX - 1);
    } else {
        size = readlink(node->host_path, target, PATH_MAX - 1);
    }
    target[size < 0 ? 0 : size] = '\0';
    return size > 0 ? 0 : -ENOENT;
}

/* --- walking --- */

static void go_up(char *path)
{
    size_t length = strlen(path);
    while (path[length] != '/') {
        length--;
    }
    path[linux_max(length, 1)] = '\0';
}

static int go_to(struct linux_kernel *kernel, char path[PATH_MAX], const char *name, size_t size)
{
    size_t length = path[1] == '\0' ? 0 : strlen(path);
    if (size > NAME_MAX) {
        return -ENAMETOOLONG;
    }
    if (size == 2 && memcmp(name, "..", 2) == 0) {
        go_up(path);
    } else if (size != 1 || name[0] != '.') {
        if (length + 1 + size >= PATH_MAX) { /* Linux limits only the argument, which may be relative. */
            return linux_unsupported(kernel, ENAMETOOLONG, "a path of more than %d bytes", PATH_MAX - 1);
        }
        path[length] = '/';
        memcpy(path + length + 1, name, size);
        path[length + 1 + size] = '\0';
    }
    return 0;
}

/* Replaces the link at the end of the node's path: `pending` becomes its target and then `rest`. */
static int expand_link(struct linux_node *node, const struct linux_process *process, const char *rest,
                       char pending[PATH_MAX])
{
    char target[PATH_MAX];
    int error = linux_node_target(node, process, target);
    if (error < 0 || strlen(target) + strlen(rest) >= PATH_MAX) {
        return error < 0 ? error : -ENAMETOOLONG;
    }
    memmove(pending + strlen(target), rest, strlen(rest) + 1);
    memcpy(pending, target, strlen(target));
    go_up(node->path);
    if (target[0] == '/') {
        node->path[1] = '\0';
    }
    linux_lookup(node->volume->kernel, node);
    return 0;
}

int linux_resolve(struct linux_kernel *kernel, const struct linux_process *process, const char *base,
                  const char *path, int how, struct linux_node *node)
{
    char pending[PATH_MAX];
    (void)snprintf(node->path, sizeof node->path, "%s", path[0] == '/' ? "/" : base);
    if (path[0] == '\0' || node->path[0] == '\0') {
        return -ENOENT;
    }
    linux_lookup(kernel, node);
    const struct linux_process *searcher = how & LINUX_UNCHECKED ? NULL : process;
    int link_count = 0;
    uint32_t mount_link = 0;
    for (path += strspn(path, "/"); *path != '\0'; path += strspn(path, "/")) {
        size_t size = strcspn(path, "/");
        int error = node->mode == 0 ? -ENOENT : linux_permit(searcher, node, X_OK);
        if (error == 0) {
            error = go_to(kernel, node->path, path, size);
        }
        if (error < 0) {
            return error;
        }
        path += size;
        linux_lookup(kernel, node);
        if (S_ISLNK(node->mode) && (*path == '/' || (how & LINUX_FOLLOW))) {
            if (linux_proc_covers(node->path)) { /* On Linux, such a link leads straight to its file. */
                searcher = NULL;
            }
            uint32_t mode = node->mode;
            error = ++link_count > LINK_COUNT_MAX ? -ELOOP : expand_link(node, process, path, pending);
            path = pending;
            if (mode == LINUX_READ_ONLY_MOUNT_LINK || mode == LINUX_WRITABLE_MOUNT_LINK) {
                mount_link = mode;
            } else if (error == 0 && pending[0] == '/') {
                mount_link = 0;
            }
        } else if (*path == '/' && node->mode != 0 && !S_ISDIR(node->mode)) {
            error = -ENOTDIR;
        }
        if (error < 0) {
            return error;
        }
    }
    node->mount_link = mount_link;
    const char *library = kernel->files->replaced_library;
    if (library && S_ISREG(node->mode) && node->host_path[0] != '\0' && strcmp(node->path, library) != 0 &&
        strcmp(basename(node->path), basename(library)) == 0) {
        return linux_resolve(kernel, process, "/", library, how, node);
    }
    return node->mode != 0 || (how & LINUX_MAY_BE_NEW) ? 0 : -ENOENT;
}

int linux_resolve_at(struct linux_thread *thread, int fd, const char *path, int how, struct linux_node *node)
{
    char base[PATH_MAX];
    base[0] = '\0';
    if (path[0] != '/' && path[0] != '\0') {
        struct linux_file *file =
            fd == AT_FDCWD ? thread->process->directory : linux_descriptor_file(thread->process, fd);
        const struct linux_handle *handle = linux_handle_of(file);
        if (!handle || !S_ISDIR(handle->mode)) {
            return file ? -ENOTDIR : -EBADF;
        }
        linux_file_path(file, base);
    }
    int error = linux_resolve(thread->kernel, thread->process, base, path, how, node);
    if ((error == -ENOENT || (error == 0 && node->mode == 0)) && thread->call != SYS_getdents64) {
        linux_proc_note_missing(node, path);
        return node->path[0] != '\0' && linux_proc_covers(node->path) ? -ENOENT : error;
    }
    return error;
}

int linux_resolve_argument(struct linux_thread *thread, int slot, int how, struct linux_node *node)
{
    char path[PATH_MAX];
    int error = linux_copy_string(thread, thread->arg[slot + 1].u64, path, sizeof path);
    return error < 0 ? error : linux_resolve_at(thread, thread->arg[slot].i32, path, how, node);
}
