/* Listing directories, and the working directory. Like ext4, a listing follows a seeded hash of the names. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/host_image.h"
#include "sim/base/host_uses.h"
#include "sim/servers/linux/kernel.h"

#include "core/base/hash.h"

#include <dirent.h>
#include <unistd.h>

void linux_directory_forget(struct linux_handle *handle)
{
    while (handle->entry_count > 0) {
        free(handle->entries[--handle->entry_count]);
    }
}

static void add_entry(void *visitor, const char *name)
{
    struct linux_handle *handle = visitor;
    handle->entries =
        sim_grow(handle->entries, &handle->entry_capacity, handle->entry_count + 1, sizeof(char *));
    handle->entries[handle->entry_count++] = linux_copy_text(name);
}

static void add_mounted(struct linux_handle *handle, const struct linux_mount *mount, const char *path)
{
    char host_path[PATH_MAX];
    struct stat status;
    bool is_there = linux_mount_translate(mount, path, host_path) &&
                    (!mount->is_image || (lstat(host_path, &status) == 0 && S_ISDIR(status.st_mode)));
    if (is_there) {
        sim_host_uses_note(SIM_HOST_LISTING, host_path);
    }
    if (is_there && linux_mount_is_of_system(mount)) {
        sim_host_image_note(SIM_HOST_LISTING, path, host_path);
    }

    DIR *directory = is_there ? opendir(host_path) : NULL;
    if (directory) {
        for (const struct dirent *entry; (entry = readdir(directory));) {
            add_entry(handle, entry->d_name);
        }
        (void)closedir(directory);
    }

    /* The folders on the way to a mount exist too. */
    const char *rest = strcmp(path, "/") == 0 ? mount->path : linux_path_after(mount->path, path);
    if (rest && rest[0] == '/') {
        char name[NAME_MAX + 1];
        (void)snprintf(name, sizeof name, "%.*s", (int)strcspn(rest + 1, "/"), rest + 1);
        add_entry(handle, name);
    }
}

static uint64_t rank_of(const char *name, const struct linux_options *options)
{
    if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0) {
        return 0;
    }
    return options ? base_hash_bytes(base_hash_u64(options->seed, options->machine), base_bytes_of(name))
                   : strlen(name);
}

/* Without `options`, numbers ascend, as in /proc. */
static int compare_names(const void *a, const void *b, void *options)
{
    const char *names[2] = {*(char *const *)a, *(char *const *)b};
    uint64_t ranks[2] = {rank_of(names[0], options), rank_of(names[1], options)};
    return ranks[0] != ranks[1] ? (ranks[0] < ranks[1] ? -1 : 1) : strcmp(names[0], names[1]);
}

/* Gathers candidates. The reader skips duplicates, and names that do not exist when it gets there. */
static void gather(struct linux_handle *handle, const struct linux_node *node)
{
    linux_directory_forget(handle);
    add_entry(handle, ".");
    add_entry(handle, "..");
    (void)sim_disk_list(node->volume->disk, linux_node_name(node), add_entry, handle);
    for (const struct linux_mount *mount = handle->file.kernel->files->mounts; mount; mount = mount->next) {
        add_mounted(handle, mount, node->path);
    }
    linux_proc_list(handle->file.kernel, node->path, add_entry, handle);
    qsort_r(handle->entries, handle->entry_count, sizeof(char *), compare_names,
            linux_proc_covers(node->path) ? NULL : &handle->file.kernel->options);
}

int64_t linux_sys_getdents64(struct linux_thread *thread)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    struct linux_node node;
    int error = linux_resolve_at(thread, thread->arg[0].i32, ".", LINUX_UNCHECKED, &node);
    if (error < 0) {
        return error;
    }
    if (handle->position == 0 || handle->entry_count == 0) {
        gather(handle, &node);
    }
    size_t capacity = linux_min(thread->arg[2].u32, LINUX_STREAM_BYTES);
    uint8_t *bytes = linux_buffer(thread->kernel, capacity);
    size_t size = 0;
    for (; handle->position < handle->entry_count; handle->position++) {
        const char *name = handle->entries[handle->position];
        if ((handle->position > 0 && strcmp(name, handle->entries[handle->position - 1]) == 0) ||
            linux_resolve_at(thread, thread->arg[0].i32, name, LINUX_UNCHECKED, &node) < 0) {
            continue;
        }
        struct dirent64 entry;
        memset(&entry, 0, sizeof entry);
        entry.d_ino = linux_node_number(&node);
        entry.d_off = (off_t)handle->position + 1;
        entry.d_reclen = (unsigned short)((offsetof(struct dirent64, d_name) + strlen(name) + 8) / 8 * 8);
        entry.d_type = (unsigned char)IFTODT(node.mode);
        memcpy(entry.d_name, name, strlen(name));
        if (size + entry.d_reclen > capacity) {
            break;
        }
        memcpy(bytes + size, &entry, entry.d_reclen);
        size += entry.d_reclen;
    }
    return size == 0 && handle->position < handle->entry_count
               ? -EINVAL
               : linux_return_bytes(thread, thread->arg[1].u64, bytes, size);
}

int64_t linux_sys_getcwd(struct linux_thread *thread)
{
    char path[PATH_MAX];
    linux_file_path(thread->process->directory, path);
    size_t size = strlen(path) + 1;
    if (size == 1 || size > thread->arg[1].u64) {
        return size == 1 ? -ENOENT : -ERANGE;
    }
    return linux_return_bytes(thread, thread->arg[0].u64, path, size);
}

int64_t linux_sys_chdir(struct linux_thread *thread)
{
    struct linux_node node;
    int error = thread->file ? linux_resolve_at(thread, thread->arg[0].i32, ".", 0, &node)
                             : linux_resolve_argument(thread, 0, LINUX_FOLLOW, &node);
    if (error < 0 || !S_ISDIR(node.mode)) {
        return error < 0 ? error : -ENOTDIR;
    }
    if (linux_permit(thread->process, &node, X_OK) < 0) {
        return -EACCES;
    }
    linux_file_drop(thread->process->directory);
    thread->process->directory = &linux_handle_open(thread->kernel, &node, O_RDONLY)->file;
    return 0;
}
