/* stat, permissions and times. One user owns everything, and only execute permission is enforced. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <unistd.h>

enum { BLOCK_BYTES = 4096 };

#define UNLIMITED_DISK_BYTES (UINT64_C(256) << 30)

static int node_of_file(struct linux_file *file, struct linux_node *node)
{
    if (!file) {
        return -EBADF;
    }
    const struct linux_handle *handle = linux_handle_of(file);
    linux_file_path(file, node->path);
    (void)snprintf(node->host_path, PATH_MAX, "%s", handle && handle->host_path ? handle->host_path : "");
    node->volume = handle ? handle->volume : &file->kernel->files->root;
    node->file = handle && handle->inode ? handle->inode->file : 0;
    node->size = handle ? linux_handle_size(handle) : 0;
    node->mode = handle ? handle->mode : file->type->mode | 0600;
    return 0;
}

/* The file that the first arguments name, by descriptor or by path. */
static int find_subject(struct linux_thread *thread, int flags, struct linux_node *node)
{
    char path[PATH_MAX];
    int fd = thread->arg[0].i32;
    path[0] = '\0';
    if (thread->file) {
        return node_of_file(thread->file, node);
    }
    int error = (flags & AT_EMPTY_PATH) && thread->arg[1].u64 == 0
                    ? 0
                    : linux_copy_string(thread, thread->arg[1].u64, path, sizeof path);
    if (error == 0 && path[0] == '\0' && (flags & AT_EMPTY_PATH)) {
        return node_of_file(fd == AT_FDCWD ? thread->process->directory
                                           : linux_descriptor_file(thread->process, fd),
                            node);
    }
    return error < 0
               ? error
               : linux_resolve_at(thread, fd, path, flags & AT_SYMLINK_NOFOLLOW ? 0 : LINUX_FOLLOW, node);
}

/* The arguments after the subject. */
static const union linux_argument *operands(const struct linux_thread *thread)
{
    return thread->arg + (thread->file ? 1 : 2);
}

int64_t linux_sys_newfstatat(struct linux_thread *thread)
{
    struct linux_node node;
    int flags = thread->call == SYS_newfstatat ? thread->arg[3].i32
                : thread->call == SYS_lstat    ? AT_SYMLINK_NOFOLLOW
                                               : 0;
    int error = find_subject(thread, flags, &node);
    if (error < 0) {
        return error;
    }
    struct stat status = {
        .st_dev = node.volume == &thread->kernel->files->root ? 1 : 2,
        .st_ino = linux_node_number(&node),
        .st_nlink = 1,
        .st_mode = node.mode,
        .st_uid = LINUX_USER_ID,
        .st_gid = LINUX_USER_ID,
        .st_size = S_ISDIR(node.mode) ? BLOCK_BYTES : (off_t)node.size,
        .st_blksize = BLOCK_BYTES,
        .st_blocks = (blkcnt_t)((node.size + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / 512)),
        .st_mtim = {.tv_sec = 1},
    };
    if (node.file != 0) {
        const struct sim_disk_attributes *attributes = sim_disk_attributes(node.volume->disk, node.file);
        status.st_mode = attributes->mode;
        status.st_nlink = sim_disk_link_count(node.volume->disk, node.file);
        status.st_mtim =
            (struct timespec){attributes->modified_ns / 1000000000, attributes->modified_ns % 1000000000};
    }
    status.st_atim = status.st_mtim;
    status.st_ctim = status.st_mtim;
    return linux_copy_out(thread, operands(thread)[0].u64, &status, sizeof status);
}

int64_t linux_sys_statfs(struct linux_thread *thread)
{
    struct linux_node node;
    int error = find_subject(thread, 0, &node);
    if (error < 0) {
        return error;
    }
    uint64_t total = sim_disk_behaviour(node.volume->disk)->full_bytes;
    total = total == 0 ? UNLIMITED_DISK_BYTES : total;
    uint64_t free_blocks = (total - linux_min(total, sim_disk_used_bytes(node.volume->disk))) / BLOCK_BYTES;
    struct statfs status = {.f_type = EXT4_SUPER_MAGIC,
                            .f_bsize = BLOCK_BYTES,
                            .f_blocks = total / BLOCK_BYTES,
                            .f_bfree = free_blocks,
                            .f_bavail = free_blocks,
                            .f_files = 1 << 24,
                            .f_ffree = 1 << 23,
                            .f_namelen = NAME_MAX,
                            .f_frsize = BLOCK_BYTES};
    return linux_copy_out(thread, operands(thread)[0].u64, &status, sizeof status);
}

static int check_writable(const struct linux_node *node)
{
    return node->host_path[0] != '\0' && !S_ISDIR(node->mode) ? -EROFS : 0;
}

int64_t linux_sys_faccessat(struct linux_thread *thread)
{
    struct linux_node node;
    int wanted = thread->arg[2].i32;
    int error = wanted & ~(R_OK | W_OK | X_OK)
                    ? -EINVAL
                    : find_subject(thread, thread->call == SYS_faccessat2 ? thread->arg[3].i32 : 0, &node);
    if (error < 0 || ((wanted & X_OK) && !(node.mode & 0111))) {
        return error < 0 ? error : -EACCES;
    }
    return wanted & W_OK ? check_writable(&node) : 0;
}

int64_t linux_sys_fchmodat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = find_subject(thread, 0, &node);
    if (error == 0 && node.file != 0) {
        sim_disk_attributes(node.volume->disk, node.file)->mode =
            (node.mode & S_IFMT) | (operands(thread)[0].u32 & 07777);
    }
    return error < 0 ? error : check_writable(&node);
}

int64_t linux_sys_fchownat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = find_subject(thread, thread->call == SYS_fchownat ? thread->arg[4].i32 : 0, &node);
    for (int i = 0; i < 2 && error == 0; i++) {
        int id = operands(thread)[i].i32;
        error = id == -1 || id == LINUX_USER_ID ? 0 : -EPERM;
    }
    return error;
}

int64_t linux_sys_utimensat(struct linux_thread *thread)
{
    struct linux_node node;
    struct timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
    uint64_t address = thread->arg[2].u64;
    uint64_t ns = (uint64_t)linux_clock_wall(thread->kernel);
    int error = find_subject(thread, thread->arg[1].u64 == 0 ? AT_EMPTY_PATH : thread->arg[3].i32, &node);
    error = error < 0 || address == 0 ? error : linux_copy_struct(thread, address, times, sizeof times);
    if (error < 0 || times[1].tv_nsec == UTIME_OMIT) {
        return error;
    }
    error = times[1].tv_nsec == UTIME_NOW ? 0 : linux_time_in(thread, address + sizeof times[0], 1, &ns);
    if (error == 0 && node.file != 0) {
        sim_disk_attributes(node.volume->disk, node.file)->modified_ns = (int64_t)ns;
    }
    return error < 0 ? error : check_writable(&node);
}
