/* stat, permissions and times. Outside a container, one user owns everything, and needs only execute permission. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"

#include <linux/magic.h>
#include <sys/statfs.h>
#include <unistd.h>

enum { BLOCK_BYTES = 4096, SECOND_NS = 1000000000 };

#define UNLIMITED_DISK_BYTES (UINT64_C(256) << 30)

void linux_node_of_file(struct linux_file *file, struct linux_node *node)
{
    const struct linux_handle *handle = linux_handle_of(file);
    linux_file_path(file, node->path);
    node->is_of_system = false; /* Opening the file has saved it. */
    (void)snprintf(node->host_path, PATH_MAX, "%s", handle && handle->host_path ? handle->host_path : "");
    node->volume = handle ? handle->volume : &file->kernel->files->root;
    node->file = handle && handle->inode ? handle->inode->file : 0;
    node->size = handle ? linux_handle_size(handle) : 0;
    node->mode = handle ? handle->mode : file->type->mode | 0600;
    node->number =
        handle || linux_is_terminal(file) ? 0 : file->number; /* ttyname compares it with its path's. */
    node->mount_link = 0;

    node->opened_key = file->identity.key;
    if (node->opened_key != 0) {
        node->mode = file->identity.mode;
    }
}

static int node_of_file(struct linux_file *file, struct linux_node *node)
{
    if (file) {
        linux_node_of_file(file, node);
    }
    return file ? 0 : -EBADF;
}

static dev_t device_of(const struct linux_node *node)
{
    if (node->volume->share) {
        return node->volume->share->device;
    }
    return node->number != 0 ? 3 : node->volume == &node->volume->kernel->files->root ? 1 : 2;
}

uint64_t linux_node_key(const struct linux_node *node)
{
    return linux_node_number(node) << LINUX_DEVICE_BITS | device_of(node);
}

static struct timespec timespec_of(int64_t ns)
{
    int64_t rest = (ns % SECOND_NS + SECOND_NS) % SECOND_NS;
    return (struct timespec){(ns - rest) / SECOND_NS, rest};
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
        .st_dev = device_of(&node),
        .st_ino = linux_node_number(&node),
        .st_nlink = 1,
        .st_mode = node.mode,
        .st_uid = LINUX_USER_ID,
        .st_gid = LINUX_USER_ID,
        .st_size = S_ISDIR(node.mode) ? BLOCK_BYTES : (off_t)node.size,
        .st_blksize = BLOCK_BYTES,
    };
    if (node.opened_key != 0) {
        status.st_dev = node.opened_key % (UINT64_C(1) << LINUX_DEVICE_BITS);
        status.st_ino = node.opened_key >> LINUX_DEVICE_BITS;
    }
    if (S_ISDIR(node.mode) && linux_proc_covers(node.path)) {
        status.st_size =
            0; /* Since Linux 6.2, any other size of /proc/PID/fd is the number of descriptors. */
    }
    status.st_atime = status.st_mtime = status.st_ctime = LINUX_HOST_FILE_SECONDS;
    for (struct linux_inode *inode = node.volume->inodes; inode; inode = inode->next) {
        linux_mirror_collect(inode, 0,
                             inode->file == node.file ? node.size : 0); /* Stores change its times. */
    }
    const struct sim_disk_attributes *attributes = linux_attributes(node.volume, node.file, node.path);
    if (attributes) {
        status.st_mode = attributes->mode;
        status.st_atim = timespec_of(attributes->accessed_ns);
        status.st_mtim = timespec_of(attributes->modified_ns);
        status.st_ctim = timespec_of(attributes->changed_ns);
    }
    if (thread->kernel->files->container) {
        struct sim_disk_attributes owner = linux_overlay_describe(&node);
        bool is_generated = !attributes && node.host_path[0] == '\0';
        status.st_uid = is_generated ? thread->process->credentials.users[LINUX_EFFECTIVE] : owner.user;
        status.st_gid = is_generated ? thread->process->credentials.groups[LINUX_EFFECTIVE] : owner.group;
    }
    if (node.file != 0) {
        status.st_nlink = sim_disk_link_count(node.volume->disk, node.file);
    }
    uint64_t used = node.file != 0 ? sim_disk_file_space(node.volume->disk, node.file) : node.size;
    status.st_blocks = (blkcnt_t)((used + BLOCK_BYTES - 1) / BLOCK_BYTES * (BLOCK_BYTES / 512));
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
    struct statfs status = {.f_type = linux_path_after(node.path, "/proc")  ? PROC_SUPER_MAGIC
                                      : linux_path_after(node.path, "/sys") ? SYSFS_MAGIC
                                                                            : EXT4_SUPER_MAGIC,
                            .f_bsize = BLOCK_BYTES,
                            .f_blocks = total / BLOCK_BYTES,
                            .f_bfree = free_blocks,
                            .f_bavail = free_blocks,
                            .f_files = 1 << 24,
                            .f_ffree = 1 << 23,
                            .f_namelen = NAME_MAX,
                            .f_frsize = BLOCK_BYTES};
    const struct linux_files *files = thread->kernel->files;
    if (files->container && node.volume == &files->root && !linux_proc_covers(node.path)) {
        status.f_type = TMPFS_MAGIC;
    }
    return linux_copy_out(thread, operands(thread)[0].u64, &status, sizeof status);
}

static int check_writable(const struct linux_node *node)
{
    if (node->volume->kernel->files->container) {
        return linux_container_check_writable(node);
    }
    return node->host_path[0] != '\0' && !S_ISDIR(node->mode) ? -EROFS : 0;
}

static int check_access(struct linux_thread *thread, int wanted, int flags)
{
    struct linux_node node;
    int error = find_subject(thread, flags, &node);
    if (error < 0) {
        return error;
    }
    bool may_search = S_ISDIR(node.mode) && thread->process->credentials.is_privileged;
    if ((wanted & X_OK) && !(node.mode & 0111) && !may_search) {
        return -EACCES;
    }
    if ((wanted & W_OK) && check_writable(&node) < 0) {
        return -EROFS;
    }
    return linux_permit(thread->process, &node, wanted);
}

/* As on Linux, the real ids replace the effective ones during the call. */
int64_t linux_sys_faccessat(struct linux_thread *thread)
{
    int wanted = thread->arg[2].i32;
    int flags = thread->call == SYS_faccessat2 ? thread->arg[3].i32 : 0;
    if (wanted & ~(R_OK | W_OK | X_OK)) {
        return -EINVAL;
    }
    struct linux_credentials *own = &thread->process->credentials;
    struct linux_credentials saved = *own;
    if (!(flags & AT_EACCESS)) {
        own->users[LINUX_EFFECTIVE] = own->users[LINUX_REAL];
        own->groups[LINUX_EFFECTIVE] = own->groups[LINUX_REAL];
        own->is_privileged = own->users[LINUX_REAL] == 0;
    }
    int error = check_access(thread, wanted, flags);
    *own = saved;
    return error;
}

int64_t linux_sys_fchmodat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = find_subject(thread, 0, &node);
    error = error < 0 ? error : linux_overlay_prepare(&node, LINUX_CHANGE_ATTRIBUTES);
    error = error < 0 ? error : linux_permit_owner(thread->process, &node);
    struct sim_disk_attributes *attributes =
        error < 0 ? NULL : linux_attributes(node.volume, node.file, node.path);
    if (attributes) {
        attributes->mode = (node.mode & S_IFMT) |
                           linux_permitted_mode(thread->process, &node, operands(thread)[0].u32 & 07777);
        linux_event_on_node(&node, IN_ATTRIB);
    }
    return error < 0 ? error : check_writable(&node);
}

static int change_owner(const struct linux_thread *thread, struct linux_node *node, uint32_t user,
                        uint32_t group)
{
    struct sim_disk_attributes old = {.user = LINUX_USER_ID, .group = LINUX_USER_ID};
    old = thread->kernel->files->container ? linux_overlay_describe(node) : old;
    int error = linux_overlay_prepare(node, LINUX_CHANGE_ATTRIBUTES);
    if (error < 0 || !linux_credentials_may_chown(&thread->process->credentials, &old, user, group)) {
        return error < 0 ? error : -EPERM;
    }
    struct sim_disk_attributes *attributes = linux_attributes(node->volume, node->file, node->path);
    if (attributes) {
        attributes->user = user == UINT32_MAX ? attributes->user : user;
        attributes->group = group == UINT32_MAX ? attributes->group : group;
        if (!S_ISDIR(attributes->mode)) { /* A program must not gain its new owner's rights. */
            attributes->mode &= ~(uint32_t)(attributes->mode & S_IXGRP ? S_ISUID | S_ISGID : S_ISUID);
        }
    }
    return 0;
}

int64_t linux_sys_fchownat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = find_subject(thread,
                             thread->call == SYS_fchownat ? thread->arg[4].i32
                             : thread->call == SYS_lchown ? AT_SYMLINK_NOFOLLOW
                                                          : 0,
                             &node);
    error = error < 0 ? error : change_owner(thread, &node, operands(thread)[0].u32, operands(thread)[1].u32);
    if (error == 0) {
        linux_event_on_node(&node, IN_ATTRIB);
    }
    return error;
}

static bool is_valid_time(struct timespec time)
{
    return time.tv_nsec == UTIME_NOW || time.tv_nsec == UTIME_OMIT ||
           (time.tv_nsec >= 0 && time.tv_nsec < SECOND_NS);
}

/* Like a file system, it clamps what it cannot store. */
static void set_time(struct linux_kernel *kernel, int64_t *ns, struct timespec time)
{
    int64_t limit = INT64_MAX / SECOND_NS - 1;
    int64_t seconds = time.tv_sec > limit ? limit : time.tv_sec < -limit ? -limit : time.tv_sec;
    if (time.tv_nsec != UTIME_OMIT) {
        *ns = time.tv_nsec == UTIME_NOW ? linux_clock_wall(kernel) : seconds * SECOND_NS + time.tv_nsec;
    }
}

int64_t linux_sys_utimensat(struct linux_thread *thread)
{
    struct linux_node node;
    struct timespec times[2] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
    uint64_t address = thread->arg[2].u64;
    int error = find_subject(thread, thread->arg[1].u64 == 0 ? AT_EMPTY_PATH : thread->arg[3].i32, &node);
    error = error < 0 || address == 0 ? error : linux_copy_struct(thread, address, times, sizeof times);
    error = error < 0 || (is_valid_time(times[0]) && is_valid_time(times[1])) ? error : -EINVAL;
    if (error < 0 || (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT)) {
        return error;
    }
    error = linux_overlay_prepare(&node, LINUX_CHANGE_ATTRIBUTES);
    if (error == 0 && linux_permit_owner(thread->process, &node) < 0) {
        bool is_touch = times[0].tv_nsec == UTIME_NOW && times[1].tv_nsec == UTIME_NOW;
        error = is_touch ? linux_permit(thread->process, &node, W_OK) : -EPERM;
    }
    struct sim_disk_attributes *attributes =
        error < 0 ? NULL : linux_attributes(node.volume, node.file, node.path);
    if (attributes) {
        set_time(thread->kernel, &attributes->accessed_ns, times[0]);
        set_time(thread->kernel, &attributes->modified_ns, times[1]);
        linux_event_on_node(&node, IN_ATTRIB);
    }
    return error < 0 ? error : check_writable(&node);
}
