/* File permissions in a container, after path_resolution(7) and inode(7).
 *
 * One class of a file's mode applies to a process: the owner's, else the group's, else the others'. A privileged
 * process needs none, except some execute bit to run a file. Adding or removing a name is a write to its folder.
 * There are no access control lists, and the fs.protected_* settings are off. /proc, /sys and /dev/fd are open to all. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <unistd.h>

enum { REPORTED_DENIALS_MAX = 4 };

static bool is_checked(const struct linux_process *process, const struct linux_node *node)
{
    return process && linux_container_of(process->kernel) && !process->credentials.is_privileged &&
           node->path[0] != '\0' && !linux_proc_covers(node->path) &&
           !linux_path_after(node->path, "/dev/fd");
}

static bool is_in_group(const struct linux_credentials *own, uint32_t group)
{
    for (uint32_t i = 0; i < own->extra_group_count; i++) {
        if (own->extra_groups[i] == group) {
            return true;
        }
    }
    return own->groups[LINUX_EFFECTIVE] == group;
}

/* A program's own message rarely names the owner and the mode, which the user needs for a remedy. */
static void report_denial(const struct linux_process *process, const struct linux_node *node,
                          const struct sim_disk_attributes *file)
{
    struct linux_container_files *container = process->kernel->files->container;
    if (container->reported_denial_count < REPORTED_DENIALS_MAX) {
        container->reported_denial_count++;
        container->settings.denied(container->settings.context, process->credentials.users[LINUX_EFFECTIVE],
                                   node->path, file);
    }
}

int linux_permit(const struct linux_process *process, const struct linux_node *node, int wanted)
{
    if (!is_checked(process, node)) {
        return 0;
    }
    struct sim_disk_attributes file = linux_overlay_describe(node);
    uint32_t granted = file.mode;
    if (file.user == process->credentials.users[LINUX_EFFECTIVE]) {
        granted >>= 6;
    } else if (is_in_group(&process->credentials, file.group)) {
        granted >>= 3;
    }
    if (((uint32_t)wanted & ~granted) == 0) {
        return 0;
    }
    report_denial(process, node, &file);
    return -EACCES;
}

int linux_permit_owner(const struct linux_process *process, const struct linux_node *node)
{
    if (is_checked(process, node) &&
        linux_overlay_describe(node).user != process->credentials.users[LINUX_EFFECTIVE]) {
        return -EPERM;
    }
    return 0;
}

static void find_folder(const struct linux_node *node, struct linux_node *folder)
{
    assert(node->path[0] == '/');
    size_t size = (size_t)(basename(node->path) - node->path) - 1;
    (void)snprintf(folder->path, sizeof folder->path, "%.*s", (int)linux_max(size, 1), node->path);
    linux_lookup(node->volume->kernel, folder);
}

int linux_permit_entry(const struct linux_node *node)
{
    const struct linux_thread *thread = node->volume->kernel->scheduler.current;
    if (!thread || !is_checked(thread->process, node)) {
        return 0;
    }
    struct linux_node folder;
    find_folder(node, &folder);
    folder.mount_link = node->mount_link;
    int error = linux_container_check_writable(&folder);
    if (error == 0) {
        error = linux_permit(thread->process, &folder, W_OK | X_OK);
    }
    if (error == 0 && node->mode != 0 && (folder.mode & S_ISVTX) &&
        linux_permit_owner(thread->process, &folder) < 0) {
        error = linux_permit_owner(thread->process, node);
    }
    return error;
}

uint32_t linux_permitted_mode(const struct linux_process *process, const struct linux_node *node,
                              uint32_t mode)
{
    if (is_checked(process, node) &&
        !is_in_group(&process->credentials, linux_overlay_describe(node).group)) {
        return mode & ~(uint32_t)S_ISGID;
    }
    return mode;
}

void linux_inherit_group(const struct linux_node *node, struct sim_disk_attributes *attributes)
{
    if (!linux_container_of(node->volume->kernel)) {
        return;
    }
    struct linux_node folder;
    find_folder(node, &folder);
    if (folder.mode & S_ISGID) {
        attributes->group = linux_overlay_describe(&folder).group;
        if (S_ISDIR(attributes->mode)) {
            attributes->mode |= S_ISGID;
        }
    }
}
