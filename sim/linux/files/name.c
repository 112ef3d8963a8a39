/* Creating, renaming, linking and removing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include <sys/mman.h>

static int check_length(const struct linux_node *node, size_t extra)
{
    if (strlen(linux_node_name(node)) + extra > SIM_DISK_NAME_LENGTH_MAX) {
        return linux_unsupported(node->volume->kernel, ENAMETOOLONG, "a path of more than %d bytes",
                                 SIM_DISK_NAME_LENGTH_MAX);
    }
    return 0;
}

static int add_name(struct linux_node *node, disk_file file)
{
    int error = node->mode != 0 ? -EEXIST : check_length(node, 0);
    if (error < 0) {
        return error;
    }
    sim_disk_create(node->volume->disk, 0, file, linux_node_name(node));
    linux_lookup(node->volume->kernel, node);
    return linux_volume_result(node->volume);
}

static int create_with(struct linux_node *node, uint32_t mode, const char *content)
{
    struct sim_disk *disk = node->volume->disk;
    disk_file file = sim_disk_reserve(disk);
    sim_disk_attributes(disk, file)->mode = mode;
    sim_disk_attributes(disk, file)->modified_ns = linux_clock_wall(node->volume->kernel);
    sim_disk_fill(disk, file, base_bytes_of(content));
    int error = add_name(node, file);
    sim_disk_close(disk, file);
    return error;
}

int linux_node_create(struct linux_node *node, uint32_t mode)
{
    return create_with(node, mode, "");
}

int64_t linux_sys_mkdirat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = linux_resolve_argument(thread, 0, LINUX_MAY_BE_NEW, &node);
    return error < 0
               ? error
               : linux_node_create(&node, S_IFDIR | (thread->arg[2].u32 & 01777 & ~thread->process->umask));
}

static int check_simulated(const struct linux_node *node)
{
    return node->file != 0 ? 0 : node->host_path[0] != '\0' ? -EROFS : -EBUSY;
}

static int check_removable(const struct linux_node *node, bool as_directory)
{
    if (as_directory != S_ISDIR(node->mode)) {
        return as_directory ? -ENOTDIR : -EISDIR;
    }
    bool has_entries = as_directory && sim_disk_longest_below(node->volume->disk, linux_node_name(node)) > 0;
    return has_entries ? -ENOTEMPTY : check_simulated(node);
}

int64_t linux_sys_unlinkat(struct linux_thread *thread)
{
    struct linux_node node;
    int flags = thread->call == SYS_unlinkat ? thread->arg[2].i32 : 0;
    int error = flags & ~AT_REMOVEDIR ? -EINVAL : linux_resolve_argument(thread, 0, 0, &node);
    error = error < 0 ? error : check_removable(&node, flags != 0 || thread->call == SYS_rmdir);
    if (error < 0) {
        return error;
    }
    sim_disk_remove(node.volume->disk, 0, linux_node_name(&node));
    return linux_volume_result(node.volume);
}

static int resolve_pair(struct linux_thread *thread, int how, struct linux_node *from, struct linux_node *to)
{
    if (thread->call == SYS_rename || thread->call == SYS_link) {
        thread->arg[3] = thread->arg[2];
        thread->arg[2].i64 = AT_FDCWD;
    }
    int error = linux_resolve_argument(thread, 0, how, from);
    error = error < 0 ? error : linux_resolve_argument(thread, 2, LINUX_MAY_BE_NEW, to);
    return error < 0 ? error : from->volume != to->volume ? -EXDEV : check_simulated(from);
}

static int rename_node(const struct linux_node *from, const struct linux_node *to)
{
    const char *name = linux_node_name(from);
    size_t length = strlen(name);
    if (from->file == to->file) {
        return 0;
    }
    if (strncmp(linux_node_name(to), name, length) == 0 && linux_node_name(to)[length] == '/') {
        return -EINVAL;
    }
    int error = to->mode == 0 ? 0 : check_removable(to, S_ISDIR(from->mode));
    error =
        error < 0
            ? error
            : check_length(to, linux_max(sim_disk_longest_below(from->volume->disk, name), length) - length);
    if (error < 0) {
        return error;
    }
    sim_disk_rename(from->volume->disk, 0, name, linux_node_name(to));
    return linux_volume_result(from->volume);
}

int64_t linux_sys_renameat(struct linux_thread *thread)
{
    struct linux_node from;
    struct linux_node to;
    int flags = thread->call == SYS_renameat2 ? thread->arg[4].i32 : 0;
    if (flags & ~RENAME_NOREPLACE) {
        return linux_unsupported(thread->kernel, EINVAL, "renameat2 with flags %#x", flags);
    }
    int error = resolve_pair(thread, 0, &from, &to);
    return error < 0 ? error : flags != 0 && to.mode != 0 ? -EEXIST : rename_node(&from, &to);
}

int64_t linux_sys_linkat(struct linux_thread *thread)
{
    struct linux_node from;
    struct linux_node to;
    bool follows = thread->call == SYS_linkat && (thread->arg[4].i32 & AT_SYMLINK_FOLLOW);
    int error = resolve_pair(thread, follows ? LINUX_FOLLOW : 0, &from, &to);
    if (error < 0 || S_ISDIR(from.mode)) {
        return error < 0 ? error : -EPERM;
    }
    struct linux_handle *handle = linux_handle_open(thread->kernel, &from, O_PATH);
    error = add_name(&to, from.file);
    linux_file_drop(&handle->file);
    return error;
}

int64_t linux_sys_symlinkat(struct linux_thread *thread)
{
    char target[PATH_MAX];
    struct linux_node node;
    if (thread->call == SYS_symlink) {
        thread->arg[2] = thread->arg[1];
        thread->arg[1].i64 = AT_FDCWD;
    }
    int error = linux_copy_string(thread, thread->arg[0].u64, target, sizeof target);
    error = error < 0 ? error : linux_resolve_argument(thread, 1, LINUX_MAY_BE_NEW, &node);
    return error < 0 ? error : target[0] == '\0' ? -ENOENT : create_with(&node, S_IFLNK | 0777, target);
}

int64_t linux_sys_readlinkat(struct linux_thread *thread)
{
    char target[PATH_MAX];
    struct linux_node node;
    int error = thread->arg[3].i32 <= 0 ? -EINVAL : linux_resolve_argument(thread, 0, 0, &node);
    error = error < 0 ? error : linux_node_target(&node, thread->process, target);
    return error < 0 ? error
                     : linux_return_bytes(thread, thread->arg[2].u64, target,
                                          linux_min(strlen(target), thread->arg[3].u32));
}

/* A file on the private volume, whose name lasts only for this call. */
int64_t linux_sys_memfd_create(struct linux_thread *thread)
{
    struct linux_node node;
    int error = linux_resolve(thread->kernel, NULL, "/", "memfd:", LINUX_MAY_BE_NEW, &node);
    error = error < 0 ? error : linux_node_create(&node, S_IFREG | 0777);
    if (error < 0) {
        return error;
    }
    struct linux_handle *handle = linux_handle_open(thread->kernel, &node, O_RDWR);
    sim_disk_erase(node.volume->disk, linux_node_name(&node));
    return linux_descriptor_add(thread->process, &handle->file,
                                thread->arg[1].u32 & MFD_CLOEXEC ? O_CLOEXEC : 0);
}
