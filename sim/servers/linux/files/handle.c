/* Open files: reading, writing, resizing and syncing. A write returns at once, as into a page
 * cache. It occupies the device, so the next sync pays for it.
 *
 * A handle is one open(), with its position and flags. All handles of a file on a volume share one inode, which keeps
 * the file on the simulated disk after its last name is gone. A handle without an inode is read from the host or
 * generated, as in /proc; an image's file is copied to the volume before it can be written.
 *
 * A mapped file has a second copy, its mirror. To keep the two coherent, a read first collects the mirror's changes,
 * and a change refreshes the mirror. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/control.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/io/terminal.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/strict.h"

#include <sys/uio.h>
#include <unistd.h>

/* `file` is open on the disk, and the inode will close it. */
static struct linux_inode *add_inode(struct linux_volume *volume, disk_file file)
{
    struct linux_inode *inode = sim_allocate(sizeof *inode);
    *inode = (struct linux_inode){.next = volume->inodes, .volume = volume, .file = file};
    volume->inodes = inode;
    return inode;
}

static struct linux_inode *open_inode(const struct linux_node *node)
{
    struct linux_volume *volume = node->volume;
    struct linux_inode *inode = volume->inodes;
    while (inode && inode->file != node->file) {
        inode = inode->next;
    }
    if (!inode) {
        disk_file file = 0;
        enum disk_status status = sim_disk_open(volume->disk, linux_node_name(node), &file, &(uint64_t){0});
        assert(status == DISK_OK);
        inode = add_inode(volume, file);
        for (struct linux_inode *twin = NULL; (twin = linux_share_next_twin(inode, twin));) {
            linux_mirror_collect(twin, 0, LINUX_FILE_BYTES_MAX);
        }
    }
    inode->reference_count++;
    return inode;
}

static void close_inode(struct linux_inode *inode, uint64_t key)
{
    if (!inode || --inode->reference_count > 0) {
        return;
    }
    linux_mirror_close(inode);
    struct linux_files *files = inode->volume->kernel->files;
    if (linux_files_are_watched(files) && sim_disk_link_count(inode->volume->disk, inode->file) == 0) {
        linux_event_deleted(files, key);
    }
    sim_disk_close(inode->volume->disk, inode->file);
    struct linux_inode **link = &inode->volume->inodes;
    while (*link != inode) {
        link = &(*link)->next;
    }
    *link = inode->next;
    free(inode);
}

uint64_t linux_handle_size(const struct linux_handle *handle)
{
    return handle->inode ? sim_disk_file_size(handle->volume->disk, handle->inode->file) : handle->host_size;
}

uint64_t linux_handle_offset(const struct linux_handle *handle, bool writes, const struct linux_io *io)
{
    bool appends = writes && ((handle->file.flags & O_APPEND) || io->appends);
    return appends ? linux_handle_size(handle) : io->has_offset ? io->offset : handle->position;
}

/* Whether a file or folder takes the time of the machine's disk. `inode` may be NULL. */
static bool is_on_device(const struct linux_volume *volume, const struct linux_inode *inode)
{
    if (inode && sim_disk_spares_file(volume->disk, inode->file)) {
        return false;
    }
    return volume->disk == volume->kernel->options.disk || volume->share ||
           sim_disk_has_carrier(volume->disk);
}

/* A further volume has no device of its own, so it uses the machine's. */
static uint64_t occupy_device(const struct linux_inode *inode, uint64_t size)
{
    struct sim_disk *disk = inode->volume->kernel->options.disk;
    if (inode->volume->disk == disk) {
        return sim_disk_transfer(disk, inode->file, size);
    }
    return disk && is_on_device(inode->volume, inode) ? sim_disk_transfer(disk, 0, size) : 0;
}

void linux_inode_fetch(const struct linux_inode *inode, uint64_t offset, uint64_t size)
{
    struct linux_kernel *kernel = inode->volume->kernel;
    if (!linux_kernel_is_in_call(kernel)) {
        return;
    }
    uint64_t wait_ns =
        occupy_device(inode, sim_disk_cache_range(inode->volume->disk, inode->file, offset, size));
    if (wait_ns > 0) {
        linux_deschedule(kernel->scheduler.current, wait_ns);
    }
}

/* A read from the start generates the text again. */
static int64_t read_generated(struct linux_handle *handle, uint64_t offset, struct linux_io *io)
{
    if (linux_proc_is_memory(handle->path)) {
        return linux_proc_read_memory(handle->file.kernel, handle->path, offset, io->bytes, io->size);
    }

    if (offset == 0 || handle->text.size == 0) {
        linux_queue_release(&handle->text);
        int error = linux_proc_read(handle->file.kernel, NULL, handle->path, &handle->text);
        if (error < 0) {
            return error;
        }
    }
    size_t size = linux_min(io->size, handle->text.size - linux_min(offset, handle->text.size));
    if (size > 0) {
        memcpy(io->bytes, handle->text.front + offset, size);
    }
    return (int64_t)size;
}

static int64_t handle_read(struct linux_file *file, struct linux_io *io)
{
    struct linux_handle *handle = (struct linux_handle *)file;
    uint64_t offset = linux_handle_offset(handle, false, io);
    int64_t count;
    if (S_ISDIR(handle->mode)) {
        return -EISDIR;
    }
    if (handle->inode) {
        size_t got = 0;
        linux_mirror_collect(handle->inode, offset, offset + io->size);
        enum disk_status status =
            sim_disk_read(handle->volume->disk, handle->inode->file, offset, io->bytes, io->size, &got);
        count = status == DISK_OK ? (int64_t)got : -EIO;
        linux_inode_fetch(handle->inode, offset, got);
    } else if (handle->host_path[0] == '\0') {
        count = read_generated(handle, offset, io);
    } else {
        count = linux_host_read(handle->host_path, offset, io->bytes, io->size);
        linux_times_fix_cache(handle->host_path, offset, io->bytes, count < 0 ? 0 : (size_t)count);
    }
    if (count > 0) {
        linux_event_on_handle(handle, IN_ACCESS);
    }
    handle->position += count > 0 && !io->has_offset ? (uint64_t)count : 0;
    return count;
}

/* Only the current thread changes files. */
static uint64_t size_limit(const struct linux_handle *handle)
{
    return handle->file.kernel->scheduler.current->process->limits[RLIMIT_FSIZE].rlim_cur;
}

static int check_size(const struct linux_handle *handle, uint64_t size)
{
    struct linux_thread *thread = handle->file.kernel->scheduler.current;
    if (size > size_limit(handle)) {
        linux_signal_send(thread->process, thread, SIGXFSZ,
                          (struct linux_signal_origin){SI_USER, thread->process->pid, 0});
        return -EFBIG;
    }
    return size < LINUX_FILE_BYTES_MAX
               ? 0
               : linux_unsupported(handle->file.kernel, EFBIG, "a file of 4 GiB or more");
}

static int modified(struct linux_handle *handle)
{
    linux_event_on_handle(handle, IN_MODIFY);
    return linux_volume_result(handle->volume);
}

static void publish(const struct linux_handle *handle, struct linux_file_event event)
{
    event.file = handle->inode ? handle->inode->file : 0;
    linux_volume_publish(handle->volume, event);
}

static int64_t handle_write(struct linux_file *file, struct linux_io *io)
{
    struct linux_handle *handle = (struct linux_handle *)file;
    struct sim_disk *disk = handle->volume->disk;
    uint64_t offset = linux_handle_offset(handle, true, io);
    if (!handle->inode && linux_proc_is_memory(handle->path)) {
        return linux_unsupported(file->kernel, EIO, "a write to /proc/PID/mem");
    }
    if (io->size == 0 || !handle->inode) {
        return (int64_t)io->size; /* Generated files ignore what is written. */
    }
    io->size = offset < size_limit(handle) ? linux_min(io->size, size_limit(handle) - offset) : io->size;
    if (check_size(handle, offset + io->size) < 0) {
        return -EFBIG;
    }
    if (handle->owes_error) {
        handle->owes_error = false;
        return -EIO;
    }
    sim_disk_write(disk, 0, handle->inode->file, offset, (struct base_bytes){io->bytes, io->size}, NULL, 0);
    int error = modified(handle);
    uint64_t count = error < 0 ? sim_disk_last_written_bytes(disk) : io->size;
    if (disk != file->kernel->options.disk) {
        (void)occupy_device(handle->inode, count);
    }
    linux_mirror_refresh(handle->inode, offset, offset + count);
    handle->position = io->has_offset ? handle->position : offset + count;
    handle->owes_error = count > 0 && error == -EIO;
    if (count > 0) {
        publish(handle,
                (struct linux_file_event){.kind = LINUX_FILE_WRITTEN, .offset = offset, .size = count});
    }
    return count > 0 ? (int64_t)count : error;
}

static size_t handle_available(struct linux_file *file)
{
    const struct linux_handle *handle = (struct linux_handle *)file;
    return linux_handle_size(handle) - handle->position;
}

static void handle_close(struct linux_file *file)
{
    struct linux_handle *handle = (struct linux_handle *)file;
    linux_locks_release(handle, handle);
    if (!(file->flags & O_PATH) && linux_files_are_watched(file->kernel->files)) {
        linux_event_on_handle(handle, file->flags & O_ACCMODE ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
    }
    close_inode(handle->inode, handle->key);
    linux_queue_release(&handle->text);
    linux_directory_forget(handle);
    free(handle->entries);
    free(handle->path);
    free(handle->host_path);
    free(handle);
}

/* A predicted write reaches the file late, which a mapping would show. */
static bool has_predictable_writes(const struct linux_handle *handle)
{
    int flags = handle->file.flags;
    bool is_plain = (flags & O_ACCMODE) != O_RDONLY && !(flags & (O_APPEND | O_DSYNC | O_DIRECT | O_PATH));
    return is_plain && handle->inode && handle->inode->window == 0 && !handle->owes_error &&
           handle->volume->disk == handle->file.kernel->options.disk &&
           handle->position < LINUX_FILE_BYTES_MAX / 2;
}

static void handle_describe(struct linux_file *file, struct linux_hint *hint)
{
    const struct linux_handle *handle = (struct linux_handle *)file;
    hint->knows_position = true;
    hint->position = (int64_t)handle->position;
    hint->room_bytes = has_predictable_writes(handle) ? LINUX_PREDICTION_COUNT_MAX * LINUX_RECORD_BYTES : 0;
}

static const struct linux_file_type handle_type = {S_IFREG,          handle_read,  handle_write,   NULL,
                                                   handle_available, handle_close, handle_describe};

struct linux_handle *linux_handle_open(struct linux_kernel *kernel, const struct linux_node *node, int flags)
{
    struct linux_handle *handle = linux_file_new(kernel, &handle_type, sizeof *handle, flags);
    handle->mode = node->mode;
    handle->key = linux_node_key(node);
    handle->volume = node->volume;
    if (node->file != 0) {
        handle->inode = open_inode(node);
        handle->sync_error_count = handle->inode->sync_error_count;
    } else {
        handle->path = linux_copy_text(node->path);
        handle->host_path = linux_copy_text(node->host_path);
        handle->host_size = node->size;
        linux_node_note_use(node);
    }
    return handle;
}

struct linux_handle *linux_handle_of(struct linux_file *file)
{
    return file && file->type == &handle_type ? (struct linux_handle *)file : NULL;
}

void linux_file_path(struct linux_file *file, char path[PATH_MAX])
{
    const struct linux_handle *handle = linux_handle_of(file);
    const char *name =
        handle && handle->inode ? sim_disk_name(handle->volume->disk, handle->inode->file) : "";
    if (linux_is_terminal(file)) {
        linux_terminal_path(file, path);
    } else if (handle && name[0] != '\0') {
        (void)snprintf(path, PATH_MAX, "%s/%s", handle->volume->prefix, name);
    } else {
        (void)snprintf(path, PATH_MAX, "%s", handle && handle->path ? handle->path : "");
    }
}

/* --- sizes --- */

static int resize(struct linux_handle *handle, uint64_t size)
{
    if (size > INT64_MAX || (size > linux_handle_size(handle) && check_size(handle, size) < 0)) {
        return size > INT64_MAX ? -EINVAL : -EFBIG;
    }
    uint64_t old = linux_handle_size(handle);
    sim_disk_truncate(handle->volume->disk, 0, handle->inode->file, size);
    int error = modified(handle);
    if (error == 0) {
        linux_mirror_refresh(handle->inode, linux_min(old, size), LINUX_FILE_BYTES_MAX);
        publish(handle, (struct linux_file_event){.kind = LINUX_FILE_RESIZED});
    }
    return error;
}

static bool is_writable(const struct linux_handle *handle)
{
    return handle && handle->inode && (handle->file.flags & O_ACCMODE) != O_RDONLY;
}

int64_t linux_sys_ftruncate(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    if (linux_is_report_file(thread->file)) {
        return 0;
    }
    return is_writable(handle) ? resize(handle, thread->arg[1].u64) : -EINVAL;
}

static int resize_node(struct linux_kernel *kernel, const struct linux_node *node, uint64_t size)
{
    if (!S_ISREG(node->mode) || node->file == 0) {
        return S_ISDIR(node->mode) ? -EISDIR : node->file == 0 ? -EROFS : -EINVAL;
    }
    struct linux_handle *handle = linux_handle_open(kernel, node, O_PATH);
    int error = resize(handle, size);
    linux_file_drop(&handle->file);
    return error;
}

/* Comes before the image's file is copied, which a refused call must not cause. */
static int permit_open(const struct linux_node *node, int flags)
{
    int wanted = (flags & O_ACCMODE) == O_WRONLY ? 0 : R_OK;
    if (flags & O_PATH) {
        return 0;
    }
    if (flags & (O_ACCMODE | O_TRUNC)) {
        if (S_ISREG(node->mode) && linux_container_check_writable(node) < 0) {
            return -EROFS;
        }
        wanted |= W_OK;
    }
    return linux_permit(node->volume->kernel->scheduler.current->process, node, wanted);
}

int64_t linux_sys_truncate(struct linux_thread *thread)
{
    struct linux_node node;
    int error = linux_resolve_argument(thread, 0, LINUX_FOLLOW, &node);
    if (error == 0 && S_ISREG(node.mode)) {
        error = permit_open(&node, O_WRONLY);
    }
    error = error < 0 || !S_ISREG(node.mode) ? error : linux_overlay_prepare(&node, LINUX_CHANGE_CONTENT);
    return error < 0 ? error : resize_node(thread->kernel, &node, thread->arg[2].u64);
}

static void clear_range(struct linux_handle *handle, uint64_t from, uint64_t end, bool frees)
{
    linux_mirror_collect(handle->inode, from, linux_min(end, LINUX_FILE_BYTES_MAX));
    sim_disk_clear(handle->volume->disk, handle->inode->file, from, end, frees);
    linux_mirror_refresh(handle->inode, linux_min(from, LINUX_FILE_BYTES_MAX),
                         linux_min(end, LINUX_FILE_BYTES_MAX));
    linux_event_on_handle(handle, IN_MODIFY);
    linux_volume_changed(handle->volume);
}

int64_t linux_sys_fallocate(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    int mode = thread->arg[1].i32;
    uint64_t end = thread->arg[2].u64 + thread->arg[3].u64;
    if (thread->arg[2].i64 < 0 || thread->arg[3].i64 <= 0) {
        return -EINVAL;
    }
    if (!is_writable(handle)) {
        return handle ? -EBADF : -ESPIPE;
    }
    if (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE)) {
        return linux_unsupported(thread->kernel, EOPNOTSUPP, "fallocate with mode %#x", mode);
    }
    if (mode & FALLOC_FL_PUNCH_HOLE) {
        if (mode != (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)) {
            return -EOPNOTSUPP;
        }
        clear_range(handle, thread->arg[2].u64, end, true);
        return 0;
    }
    if (check_size(handle, end) < 0) {
        return -EFBIG;
    }
    sim_disk_reserve_range(handle->volume->disk, handle->inode->file, thread->arg[2].u64, end);
    int error = linux_volume_result(handle->volume);
    if (error == 0 && (mode & FALLOC_FL_ZERO_RANGE)) {
        clear_range(handle, thread->arg[2].u64, end, false);
    }
    return error == 0 && !(mode & FALLOC_FL_KEEP_SIZE) && end > linux_handle_size(handle)
               ? resize(handle, end)
               : error;
}

int64_t linux_sys_lseek(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    if (!handle) {
        return S_ISCHR(thread->file->type->mode) ? 0 : -ESPIPE;
    }
    uint64_t size = linux_handle_size(handle);
    uint64_t position = thread->arg[1].u64;
    uint32_t whence = thread->arg[2].u32;
    if ((whence == SEEK_DATA || whence == SEEK_HOLE) && position >= size) {
        return -ENXIO;
    }
    position += whence == SEEK_CUR ? handle->position : whence == SEEK_END ? size : 0;
    if (whence > SEEK_HOLE || position > INT64_MAX) {
        return -EINVAL;
    }
    if (whence >= SEEK_DATA && handle->inode) {
        linux_mirror_collect(handle->inode, position, size);
        position = sim_disk_seek(handle->volume->disk, handle->inode->file, position, whence == SEEK_DATA);
    } else if (whence == SEEK_HOLE) {
        position = size;
    }
    if (whence == SEEK_DATA && position >= size) {
        return -ENXIO;
    }
    handle->position = position;
    return (int64_t)handle->position;
}

/* --- opening --- */

static int prepare_existing(struct linux_kernel *kernel, struct linux_node *node, int flags)
{
    if ((flags & O_CREAT) && (flags & O_EXCL)) {
        return -EEXIST;
    }
    if (S_ISDIR(node->mode)) {
        return flags & (O_ACCMODE | O_CREAT | O_TRUNC) ? -EISDIR : permit_open(node, flags);
    }
    if (flags & (O_DIRECTORY | O_PATH)) {
        return flags & O_DIRECTORY ? -ENOTDIR : 0;
    }
    if (!S_ISREG(node->mode)) {
        return S_ISLNK(node->mode) ? -ELOOP : S_ISSOCK(node->mode) ? -ENXIO : permit_open(node, flags);
    }
    if (node->file == 0 && node->host_path[0] == '\0') {
        return (flags & O_ACCMODE) && !(node->mode & 0200) ? -EACCES : 0;
    }
    int error = permit_open(node, flags);
    if (error == 0 && (flags & (O_ACCMODE | O_TRUNC))) {
        error = linux_overlay_prepare(node, LINUX_CHANGE_CONTENT);
    }
    if (error < 0 || (node->file == 0 && (flags & O_ACCMODE))) {
        return error < 0 ? error : -EROFS;
    }
    return flags & O_TRUNC ? resize_node(kernel, node, 0) : 0;
}

/* A path that ends with a slash names a directory, which open cannot create. */
static int create(struct linux_node *node, const char *path, uint32_t mode)
{
    return path[strlen(path) - 1] == '/' ? -EISDIR : linux_node_create(node, S_IFREG | mode);
}

static struct linux_file *open_device(struct linux_process *process, struct linux_node *node, int flags)
{
    struct linux_file *file = linux_device_open(process, basename(node->path), flags);
    bool is_new = file && file->reference_count == 1; /* /dev/stdout gives a file that is already open. */
    if (is_new) {
        file->identity = (struct linux_identity){linux_node_key(node), node->mode};
    }
    return file;
}

/* O_TMPFILE: a file on the folder's volume that has no name until linkat gives it one. */
static int64_t open_nameless(struct linux_thread *thread, int flags, uint32_t mode)
{
    if ((flags & O_ACCMODE) == O_RDONLY || (flags & O_CREAT)) {
        return -EINVAL;
    }

    struct linux_node node;
    int error = linux_resolve_argument(thread, 0, flags & O_NOFOLLOW ? 0 : LINUX_FOLLOW, &node);
    if (error == 0) {
        error = linux_node_create_nameless(&node, S_IFREG | mode);
    }
    if (error < 0) {
        return error;
    }

    add_inode(node.volume, node.file)->is_linkable = !(flags & O_EXCL);
    struct linux_handle *handle = linux_handle_open(thread->kernel, &node, flags);
    return linux_descriptor_add(thread->process, &handle->file, flags);
}

int64_t linux_sys_openat(struct linux_thread *thread)
{
    bool is_creat = thread->call == SYS_creat;
    int flags = is_creat ? O_CREAT | O_WRONLY | O_TRUNC : thread->arg[2].i32;
    flags &= flags & O_PATH ? O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW : ~0;
    uint32_t mode = thread->arg[is_creat ? 2 : 3].u32 & 07777 & ~thread->process->umask;
    if ((flags & O_TMPFILE) == O_TMPFILE) {
        return open_nameless(thread, flags, mode);
    }
    bool follows = !(flags & O_NOFOLLOW) && !((flags & O_CREAT) && (flags & O_EXCL));
    if (thread->is_retry) {
        return linux_pipe_await(thread, flags);
    }
    struct linux_node node;
    char path[PATH_MAX];
    int how = (follows ? LINUX_FOLLOW : 0) | (flags & O_CREAT ? LINUX_MAY_BE_NEW : 0);
    int error = linux_copy_string(thread, thread->arg[1].u64, path, sizeof path);
    error = error < 0 ? error : linux_resolve_at(thread, thread->arg[0].i32, path, how, &node);
    if (error == 0) {
        error = node.mode == 0 ? create(&node, path, mode) : prepare_existing(thread->kernel, &node, flags);
    }
    if (error < 0) {
        return error;
    }
    if (!(flags & O_PATH)) {
        linux_event_on_node(&node, IN_OPEN);
    }
    if (S_ISFIFO(node.mode) && !(flags & O_PATH)) {
        return linux_pipe_open(thread, (struct linux_identity){linux_node_key(&node), node.mode}, flags);
    }
    if (S_ISCHR(node.mode) && linux_terminal_mode(thread->kernel, node.path) != 0) {
        return linux_terminal_open(thread->process, node.path, flags);
    }
    struct linux_file *file = S_ISCHR(node.mode) ? open_device(thread->process, &node, flags)
                                                 : &linux_handle_open(thread->kernel, &node, flags)->file;
    return file ? linux_descriptor_add(thread->process, file, flags) : -ENXIO;
}

/* --- syncing --- */

/* Would Linux call vfs_fsync_range with `datasync`? The flags of an asynchronous request are not considered. */
static bool is_data_only(const struct linux_thread *thread, const struct linux_handle *handle)
{
    if (thread->call == SYS_fdatasync || thread->call == SYS_msync) {
        return true;
    }
    if (thread->call == SYS_fsync || (thread->call == SYS_pwritev2 && (thread->arg[5].i32 & RWF_SYNC))) {
        return false;
    }
    return (handle->file.flags & O_SYNC) != O_SYNC;
}

static int64_t sync_handle(struct linux_thread *thread, struct linux_handle *handle)
{
    struct linux_wait *wait = &thread->wait;
    struct sim_disk *disk = thread->kernel->options.disk;
    bool is_shared = handle->volume->share && !sim_disk_has_carrier(handle->volume->disk);
    bool is_of_host = !handle->inode && !S_ISDIR(handle->mode);
    if ((is_of_host && !handle->volume->share) || !is_on_device(handle->volume, handle->inode)) {
        return 0;
    }
    if (wait->is_done) {
        wait->is_done = false;
        wait->ticket = 0;
        if (is_shared && wait->error == 0) {
            linux_share_sync(handle, is_data_only(thread, handle));
        }
        if (!handle->inode) {
            return -wait->error;
        }
        /* Each open file learns of a failure once, whichever sync met it: see Linux's errseq_t. */
        handle->inode->sync_error_count += wait->error != 0;
        bool has_failed = handle->sync_error_count != handle->inode->sync_error_count;
        handle->sync_error_count = handle->inode->sync_error_count;
        return has_failed ? -EIO : 0;
    }
    if (wait->ticket == 0) {
        wait->ticket = ++thread->kernel->scheduler.last_ticket;
        if (is_shared || is_of_host) { /* These only wait for the machine's disk. */
            sim_disk_sync_directory(disk, wait->ticket, "");
        } else {
            linux_volume_ask_sync(handle, wait->ticket, is_data_only(thread, handle));
        }
    }
    return linux_block(thread, LINUX_UNINTERRUPTIBLE, 0, 0);
}

int64_t linux_handle_sync(struct linux_thread *thread, struct linux_handle *handle)
{
    if (thread->wait.ticket == 0) {
        publish(handle, (struct linux_file_event){.kind = LINUX_FILE_SYNC_BEGUN});
    }
    int64_t result = sync_handle(thread, handle);
    if (result == 0) {
        publish(handle, (struct linux_file_event){.kind = LINUX_FILE_SYNCED});
    }
    return result;
}

int64_t linux_sys_fsync(struct linux_thread *thread)
{
    if (thread->file->flags & O_PATH) {
        return -EBADF;
    }
    struct linux_handle *handle = linux_handle_of(thread->file);
    return handle ? linux_handle_sync(thread, handle) : linux_is_report_file(thread->file) ? 0 : -EINVAL;
}
