/* Reads a machine's files without any effect. A program's read would collect the stores of mappings into the
 * page cache, which changes times, the digest, and what a power loss may keep. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/stretch.h"

#include <unistd.h>

static_assert(LINUX_INSPECT_PATH_BYTES == PATH_MAX, "host paths are copied whole");

static int find(struct linux_kernel *kernel, const char *path, struct linux_node *node)
{
    if (!kernel->files) { /* Creating them now would give them another time. */
        return ENOENT;
    }
    int error = -linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, node);
    if (error == 0 && (linux_proc_covers(node->path) || !(S_ISREG(node->mode) || S_ISDIR(node->mode)))) {
        return ENOTSUP;
    }
    return error;
}

int linux_emulated_inspect_file(struct linux_kernel *kernel, const char *path, struct linux_file_view *file)
{
    struct linux_node node;
    int error = find(kernel, path, &node);
    if (error == 0) {
        file->is_directory = S_ISDIR(node.mode);
        file->size = file->is_directory ? 0 : node.size;
        file->inode = linux_node_number(&node);
        (void)snprintf(file->host_path, sizeof file->host_path, "%s", node.file == 0 ? node.host_path : "");
    }
    return error;
}

/* The mirror has both what was written and what was stored. */
static const struct linux_inode *find_mirror(const struct linux_node *node)
{
    const struct linux_inode *inode = node->file != 0 ? node->volume->inodes : NULL;
    while (inode && !(inode->file == node->file && inode->window != 0 && inode->has_stores)) {
        inode = inode->next;
    }
    return inode;
}

int linux_emulated_inspect_read(struct linux_kernel *kernel, const char *path, uint64_t offset, void *bytes,
                                size_t *size)
{
    struct linux_node node;
    int error = find(kernel, path, &node);
    if (error != 0 || S_ISDIR(node.mode)) {
        return error != 0 ? error : EISDIR;
    }
    *size = offset < node.size ? linux_min(*size, node.size - offset) : 0;
    const struct linux_inode *inode = find_mirror(&node);
    if (*size == 0) {
        return 0;
    }
    if (inode) {
        return pread(kernel->arena.fd, bytes, *size, (off_t)(inode->window + offset)) == (ssize_t)*size ? 0
                                                                                                        : EIO;
    }
    int64_t count = node.file != 0 ? linux_node_read(&node, offset, bytes, *size)
                                   : linux_host_read(node.host_path, offset, bytes, *size);
    *size = count < 0 ? 0 : (size_t)count;
    return count < 0 ? (int)-count : 0;
}

const char *linux_inspect_root(const struct linux_kernel *kernel)
{
    return kernel->files ? kernel->files->image.root : NULL;
}

int linux_emulated_inspect_list(struct linux_kernel *kernel, const char *path,
                                void (*visit)(void *context, const char *name), void *context)
{
    struct linux_node node;
    int error = find(kernel, path, &node);
    if (error != 0 || !S_ISDIR(node.mode)) {
        return error != 0 ? error : ENOTDIR;
    }
    if (node.volume && node.volume->disk) {
        (void)sim_disk_list(node.volume->disk, linux_node_name(&node), visit, context);
    }
    return 0;
}
