/* Creating, renaming, linking and removing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <sys/mman.h>
#include <unistd.h>

static_assert(SIM_DISK_NAME_LENGTH_MAX + 1 == PATH_MAX, "a disk can hold any path that was resolved");

static int check_length(const struct linux_node *node, size_t extra)
{
    if (strlen(node->path) + extra > SIM_DISK_NAME_LENGTH_MAX) {
        return linux_unsupported(node->volume->kernel, ENAMETOOLONG, "a path of more than %d bytes",
                                 SIM_DISK_NAME_LENGTH_MAX);
    }
    return 0;
}

static int add_name(struct linux_node *node, disk_file file)
{
    int error = node->mode != 0 ? -EEXIST : linux_container_check_writable(node);
    error = error < 0 ? error : linux_permit_entry(node);
    if (error < 0) {
        return error;
    }
    sim_disk_create(node->volume->disk, 0, file, linux_node_name(node));
    linux_lookup(node->volume->kernel, node);
    error = linux_volume_result(node->volume);
    if (error == 0) {
        linux_event_in_parent(node, IN_CREATE);
    }
    return error;
}

/* The attributes are those of a file that is created at `node`. */
static disk_file reserve_file(const struct linux_node *node, uint32_t mode)
{
    struct sim_disk *disk = node->volume->disk;
    disk_file file = sim_disk_reserve(disk);
    struct sim_disk_attributes *attributes = sim_disk_attributes(disk, file);
    const struct linux_thread *creator = node->volume->kernel->scheduler.current;
    attributes->mode = mode;
    attributes->user = creator ? creator->process->credentials.users[LINUX_EFFECTIVE] : 0;
    attributes->group = creator ? creator->process->credentials.groups[LINUX_EFFECTIVE] : 0;
    linux_inherit_group(node, attributes);
    attributes->modified_ns = attributes->changed_ns = attributes->accessed_ns =
        linux_clock_wall(node->volume->kernel);
    return file;
}

static int create_with(struct linux_node *node, uint32_t mode, const char *content)
{
    struct sim_disk *disk = node->volume->disk;
    disk_file file = reserve_file(node, mode);
    sim_disk_fill(disk, file, base_bytes_of(content));
    int error = add_name(node, file);
    sim_disk_close(disk, file);
    return error;
}

int linux_node_create(struct linux_node *node, uint32_t mode)
{
    return create_with(node, mode, "");
}

int linux_node_create_nameless(struct linux_node *node, uint32_t mode)
{
    if (!S_ISDIR(node->mode)) {
        return -ENOTDIR;
    }
    if (linux_proc_covers(node->path)) {
        return -EOPNOTSUPP;
    }

    /* Permissions and the group are those of an entry in the folder, which Linux also calls "#…". */
    size_t length = strcmp(node->path, "/") == 0 ? 0 : strlen(node->path);
    if (length + sizeof "/#" > sizeof node->path) {
        return -ENAMETOOLONG;
    }
    memcpy(node->path + length, "/#", sizeof "/#");
    node->mode = 0;
    node->host_path[0] = '\0';
    int error = linux_container_check_writable(node);
    error = error < 0 ? error : linux_permit_entry(node);
    if (error < 0) {
        return error;
    }

    node->file = reserve_file(node, mode);
    node->mode = mode;
    node->size = 0;
    return 0;
}

int64_t linux_sys_mkdirat(struct linux_thread *thread)
{
    struct linux_node node;
    int error = linux_resolve_argument(thread, 0, LINUX_MAY_BE_NEW, &node);
    return error < 0
               ? error
               : linux_node_create(&node, S_IFDIR | (thread->arg[2].u32 & 01777 & ~thread->process->umask));
}

int64_t linux_sys_mknodat(struct linux_thread *thread)
{
    struct linux_node node;
    uint32_t kind = thread->arg[2].u32 & S_IFMT ? thread->arg[2].u32 & S_IFMT : S_IFREG;
    if (kind != S_IFREG && kind != S_IFIFO && kind != S_IFSOCK) {
        return kind == S_IFCHR || kind == S_IFBLK || kind == S_IFDIR ? -EPERM : -EINVAL;
    }
    int error = linux_resolve_argument(thread, 0, LINUX_MAY_BE_NEW, &node);
    return error < 0
               ? error
               : linux_node_create(&node, kind | (thread->arg[2].u32 & 07777 & ~thread->process->umask));
}

static int check_simulated(const struct linux_node *node)
{
    return node->file != 0 ? 0 : node->host_path[0] != '\0' ? -EROFS : -EBUSY;
}

static int check_removable(struct linux_node *node, bool as_directory)
{
    int error = linux_permit_entry(node);
    if (error < 0) {
        return error;
    }
    if (as_directory != S_ISDIR(node->mode)) {
        return as_directory ? -ENOTDIR : -EISDIR;
    }
    error = linux_overlay_prepare(node, LINUX_CHANGE_REMOVE);
    if (error < 0) {
        return error;
    }
    bool has_entries = as_directory && sim_disk_longest_below(node->volume->disk, linux_node_name(node)) > 0;
    return has_entries ? -ENOTEMPTY : check_simulated(node);
}

/* How many dots the last component of a path argument consists of, if it is "." or "..". */
static size_t final_dots(struct linux_thread *thread, int slot)
{
    char path[PATH_MAX];
    size_t end = linux_copy_string(thread, thread->arg[slot].u64, path, sizeof path) < 0 ? 0 : strlen(path);
    while (end > 0 && path[end - 1] == '/') {
        end--;
    }
    path[end] = '\0';
    const char *name = basename(path);
    return strcmp(name, ".") == 0 || strcmp(name, "..") == 0 ? strlen(name) : 0;
}

/* The handle keeps the file alive for its events, and reports its deletion when it closes. */
static struct linux_handle *hold(const struct linux_node *node)
{
    return linux_handle_open(node->volume->kernel, node, O_PATH);
}

int64_t linux_sys_unlinkat(struct linux_thread *thread)
{
    struct linux_node node;
    int flags = thread->call == SYS_unlinkat ? thread->arg[2].i32 : 0;
    bool as_directory = flags != 0 || thread->call == SYS_rmdir;
    int error = flags & ~AT_REMOVEDIR ? -EINVAL : linux_resolve_argument(thread, 0, 0, &node);
    size_t dots = error == 0 && as_directory ? final_dots(thread, 1) : 0;
    error = error < 0   ? error
            : dots == 0 ? check_removable(&node, as_directory)
            : dots == 1 ? -EINVAL
                        : -ENOTEMPTY;
    if (error < 0) {
        return error;
    }
    struct linux_handle *handle = hold(&node);
    sim_disk_remove(node.volume->disk, 0, linux_node_name(&node));
    error = linux_volume_result(node.volume);
    if (error == 0 && !as_directory) {
        linux_event_on_self(&node, IN_ATTRIB);
    }
    linux_file_drop(&handle->file);
    if (error == 0) {
        linux_event_in_parent(&node, IN_DELETE);
    }
    return error;
}

static int permit_move(const struct linux_thread *thread, const struct linux_node *from,
                       const struct linux_node *to)
{
    if (to->mode != 0 && linux_node_key(from) == linux_node_key(to)) {
        return 0;
    }
    int error = linux_permit_entry(from);
    if (error == 0) {
        error = linux_permit_entry(to);
    }
    size_t size = (size_t)(basename(from->path) - from->path);
    bool keeps_folder = strncmp(from->path, to->path, size) == 0 && !strchr(to->path + size, '/');
    if (error == 0 && S_ISDIR(from->mode) && !keeps_folder) { /* Its entry ".." changes. */
        error = linux_permit(thread->process, from, W_OK);
    }
    return error;
}

static int resolve_pair(struct linux_thread *thread, int how, struct linux_node *from, struct linux_node *to)
{
    if (thread->call == SYS_rename || thread->call == SYS_link) {
        thread->arg[3] = thread->arg[2];
        thread->arg[2].i64 = AT_FDCWD;
    }
    int error = linux_resolve_argument(thread, 0, how, from);
    error = error < 0 ? error : linux_resolve_argument(thread, 2, LINUX_MAY_BE_NEW, to);
    const struct linux_files *files = thread->kernel->files;
    bool is_link = thread->call == SYS_link || thread->call == SYS_linkat;
    if (error == 0 && (from->volume != to->volume ||
                       linux_mount_point_of(files, from->path) != linux_mount_point_of(files, to->path))) {
        return -EXDEV;
    }
    if (error == 0 && !is_link) {
        error = permit_move(thread, from, to);
    }
    error = error < 0 ? error : linux_overlay_prepare(from, is_link ? LINUX_CHANGE_LINK : LINUX_CHANGE_MOVE);
    if (error == 0 && strcmp(from->path, to->path) == 0) {
        *to = *from;
    }
    return error < 0 ? error : check_simulated(from);
}

static int rename_node(const struct linux_node *from, struct linux_node *to)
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
    struct linux_handle *replaced = to->mode == 0 ? NULL : hold(to);
    sim_disk_rename(from->volume->disk, 0, name, linux_node_name(to));
    error = linux_volume_result(from->volume);
    if (error == 0) {
        to->mode = from->mode;
        linux_event_in_parent(from, IN_MOVED_FROM);
        linux_event_in_parent(to, IN_MOVED_TO);
        if (replaced) {
            linux_event_on_self(to, IN_ATTRIB);
        }
        linux_event_on_self(from, IN_MOVE_SELF);
        linux_volume_publish(from->volume, (struct linux_file_event){.kind = LINUX_FILE_RENAMED,
                                                                     .file = from->file,
                                                                     .old_name = name,
                                                                     .new_name = linux_node_name(to)});
    }
    linux_file_drop(replaced ? &replaced->file : NULL);
    return error;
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
    error = error == 0 && final_dots(thread, 1) + final_dots(thread, 3) > 0 ? -EBUSY : error;
    return error < 0 ? error : flags != 0 && to.mode != 0 ? -EEXIST : rename_node(&from, &to);
}

/* The open file that linkat names by its descriptor or as /proc/PID/fd/N, if it is a simulated one; otherwise NULL. */
static struct linux_handle *find_open_source(struct linux_thread *thread, int flags)
{
    char path[PATH_MAX];
    if (flags == 0 || linux_copy_string(thread, thread->arg[1].u64, path, sizeof path) < 0) {
        return NULL;
    }

    struct linux_file *file = NULL;
    struct linux_node link;
    if (path[0] == '\0' && (flags & AT_EMPTY_PATH)) {
        file = linux_descriptor_file(thread->process, thread->arg[0].i32);
    } else if ((flags & AT_SYMLINK_FOLLOW) && linux_resolve_argument(thread, 0, 0, &link) == 0) {
        file = linux_proc_descriptor(thread->kernel, link.path);
    }
    struct linux_handle *handle = linux_handle_of(file);
    return handle && handle->inode && S_ISREG(handle->mode) ? handle : NULL;
}

static int link_open_file(struct linux_thread *thread, struct linux_handle *handle)
{
    struct linux_node to;
    int error = linux_resolve_argument(thread, 2, LINUX_MAY_BE_NEW, &to);
    if (error < 0 || to.volume != handle->volume) {
        return error < 0 ? error : -EXDEV;
    }

    struct linux_inode *inode = handle->inode;
    bool is_deleted = !inode->is_linkable && sim_disk_link_count(to.volume->disk, inode->file) == 0;
    error = is_deleted && to.mode == 0 ? -ENOENT : add_name(&to, inode->file);
    if (error == 0) {
        inode->is_linkable = false;
        linux_event_on_self(&to, IN_ATTRIB);
    }
    return error;
}

int64_t linux_sys_linkat(struct linux_thread *thread)
{
    int flags = thread->call == SYS_linkat ? thread->arg[4].i32 : 0;
    struct linux_handle *source = find_open_source(thread, flags);
    if (source) {
        return link_open_file(thread, source);
    }

    struct linux_node from;
    struct linux_node to;
    int error = resolve_pair(thread, flags & AT_SYMLINK_FOLLOW ? LINUX_FOLLOW : 0, &from, &to);
    if (error < 0 || S_ISDIR(from.mode)) {
        return error < 0 ? error : -EPERM;
    }
    struct linux_handle *handle = hold(&from);
    if (to.mode == 0) {
        linux_event_on_self(&from, IN_ATTRIB);
    }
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

/* Its name lasts only for this call. */
struct linux_handle *linux_handle_anonymous(struct linux_kernel *kernel, uint64_t size)
{
    struct linux_node node = {.path = "/proc/anonymous"};
    (void)linux_files_install(kernel, node.path, S_IFREG | 0777, (struct base_bytes){0});
    linux_lookup(kernel, &node);
    struct linux_handle *handle = linux_handle_open(kernel, &node, O_RDWR);
    sim_disk_erase(node.volume->disk, linux_node_name(&node));
    sim_disk_truncate(node.volume->disk, 0, node.file, size);
    linux_volume_changed(node.volume);
    return handle;
}

int64_t linux_sys_memfd_create(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_anonymous(thread->kernel, 0);
    return linux_descriptor_add(thread->process, &handle->file,
                                thread->arg[1].u32 & MFD_CLOEXEC ? O_CLOEXEC : 0);
}
