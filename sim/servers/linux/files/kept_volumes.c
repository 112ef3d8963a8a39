/* Volumes that outlast their container, which the next container may mount elsewhere.
 *
 * The machine's disk has a mounted volume under its mount path (see container.h). Between containers, the volume is
 * moved to its `kept` name, which no path reaches:
 *
 *     an init container, at /work       work/conf/a.cfg
 *     between containers                .v1/conf/a.cfg
 *     subPath conf, at /etc/app         etc/app/a.cfg
 *
 * A move makes the disk's names durable, as the next commit of a journal would. Unsynced data stays unsynced.
 * A file cannot be in two places, so a second mount of the same files is a symbolic link to the first. Its mode
 * marks it as a mount, and says whether a path through it may be written. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"

static void install(struct linux_kernel *kernel, struct sim_disk *disk, const char *name,
                    struct sim_disk_attributes wanted, const char *content)
{
    disk_file file = sim_disk_reserve(disk);
    struct sim_disk_attributes *attributes = sim_disk_attributes(disk, file);
    attributes->mode = wanted.mode;
    attributes->user = wanted.user;
    attributes->group = wanted.group;
    attributes->modified_ns = attributes->changed_ns = attributes->accessed_ns =
        kernel->host.wall(kernel->host.context);
    sim_disk_fill(disk, file, base_bytes_of(content));
    sim_disk_install(disk, file, name);
    sim_disk_close(disk, file);
}

static int move(struct sim_disk *disk, const char *from, const char *to)
{
    if (sim_disk_find(disk, from) == 0) {
        return 0; /* The disk was wiped. */
    }
    return sim_disk_move(disk, from, to) ? 0 : -ENAMETOOLONG;
}

/* As the kubelet does for a subPath, it gives missing folders the permissions of the volume's top. */
int linux_kept_prepare(struct linux_kernel *kernel, const struct linux_container_mount *mount)
{
    struct sim_disk *disk = kernel->files->data.disk;
    struct sim_disk_attributes folder = {.mode = S_IFDIR | 0755};
    char name[SIM_DISK_NAME_LENGTH_MAX + 1];
    if (strlen(mount->kept) >= sizeof name) {
        return -ENAMETOOLONG;
    }
    linux_mount_describe(mount, &folder);
    for (size_t size = 0; mount->kept[size] != '\0';) {
        size += 1 + strcspn(mount->kept + size + 1, "/");
        (void)snprintf(name, sizeof name, "%.*s", (int)size, mount->kept);
        if (sim_disk_find(disk, name) == 0) {
            install(kernel, disk, name, folder, "");
        }
    }
    return 0;
}

bool linux_kept_is_file(const struct linux_kernel *kernel, const struct linux_container_mount *mount)
{
    struct sim_disk *disk = kernel->files->data.disk;
    disk_file file = mount->kept ? sim_disk_find(disk, mount->kept) : 0;
    return file != 0 && !S_ISDIR(sim_disk_attributes(disk, file)->mode);
}

int linux_kept_mount(struct linux_kernel *kernel, const struct linux_mount_point *point)
{
    return move(kernel->files->data.disk, point->mount.kept, point->path + 1);
}

int linux_kept_link(struct linux_kernel *kernel, const struct linux_container_mount *mount)
{
    struct linux_container_files *container = kernel->files->container;
    struct linux_node node;
    int error = linux_resolve(kernel, NULL, "/", mount->path, LINUX_MAY_BE_NEW, &node);
    if (error < 0) {
        return error;
    }
    if (strcmp(node.path, mount->link) == 0) {
        return 0; /* The first mount shows the same files there. */
    }
    sim_disk_erase(node.volume->disk, linux_node_name(&node));
    install(kernel, node.volume->disk, linux_node_name(&node),
            (struct sim_disk_attributes){.mode = mount->is_read_only ? LINUX_READ_ONLY_MOUNT_LINK
                                                                     : LINUX_WRITABLE_MOUNT_LINK},
            mount->link);
    if (node.volume == &kernel->files->data) {
        container->links[container->link_count++] = linux_copy_text(linux_node_name(&node));
    }
    return 0;
}

bool linux_kernel_remove_container(struct linux_kernel *kernel, struct linux_error *error)
{
    struct linux_files *files = kernel->files;
    struct linux_container_files *container = files->container;
    assert(!kernel->processes);
    for (uint32_t i = 0; i < container->link_count; i++) {
        sim_disk_erase(files->data.disk, container->links[i]);
    }
    for (uint32_t i = container->point_count; i-- > 0;) { /* Inner ones first. */
        const struct linux_mount_point *point = &container->points[i];
        if (point->mount.kind == LINUX_MOUNT_MEMORY) {
            sim_disk_erase(files->root.disk, point->path + 1);
        } else if (point->mount.kept && move(files->data.disk, point->path + 1, point->mount.kept) < 0) {
            return linux_fail(error, "cannot unmount %s: %s", point->path, strerror(ENAMETOOLONG));
        }
    }
    linux_container_free(files);
    files->container = NULL;
    return true;
}

void linux_kernel_discard_volume(struct linux_kernel *kernel, const char *kept)
{
    struct linux_files *files = linux_files_of(kernel);
    assert(!files->container);
    sim_disk_erase(files->data.disk, kept);
}

/* After SetVolumeOwnership in Kubernetes' pkg/volume/volume_linux.go. */
void linux_kernel_regroup_volume(struct linux_kernel *kernel, const char *kept, uint32_t group,
                                 bool trusts_root)
{
    enum { FILE_BITS = 0660, FOLDER_BITS = S_ISGID | 0770 };
    struct sim_disk *disk = linux_files_of(kernel)->data.disk;
    disk_file top = sim_disk_find(disk, kept);
    const struct sim_disk_attributes *root = top != 0 ? sim_disk_attributes(disk, top) : NULL;
    if (!root || (trusts_root && root->group == group && (root->mode & FOLDER_BITS) == FOLDER_BITS)) {
        return;
    }

    const char *name;
    for (uint32_t slot = 0; (name = sim_disk_name_at(disk, slot)); slot++) {
        if (linux_path_after(name, kept)) {
            struct sim_disk_attributes *attributes = sim_disk_attributes(disk, sim_disk_find(disk, name));
            attributes->group = group;
            attributes->mode |= S_ISDIR(attributes->mode) ? FOLDER_BITS : FILE_BITS;
        }
    }
}
