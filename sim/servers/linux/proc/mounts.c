/* The mount table, in the formats of /proc/PID/mounts and mountinfo. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

enum { PRIVATE_DEVICE = 1, DISK_DEVICE = 2, PROC_DEVICE = 3, SYS_DEVICE = 4 };

struct entry {
    const char *source;
    const char *path;
    const char *type;
    uint32_t device;
    bool is_read_only;
};

struct table {
    const struct linux_proc_request *request;
    bool has_details;
    uint32_t count;
};

static void print_entry(struct table *table, struct entry entry)
{
    const struct linux_proc_request *request = table->request;
    const char *access = entry.is_read_only ? "ro" : "rw";
    if (table->has_details) {
        linux_proc_print(request, "%u 1 0:%u / ", ++table->count, entry.device);
    } else {
        linux_proc_print(request, "%s ", entry.source);
    }
    for (const char *at = entry.path; *at != '\0'; at++) {
        linux_proc_print(request, strchr(" \t\n\\", *at) ? "\\%03o" : "%c", *at);
    }
    if (table->has_details) {
        linux_proc_print(request, " %s - %s %s %s\n", access, entry.type, entry.source, access);
    } else {
        linux_proc_print(request, " %s %s 0 0\n", entry.type, access);
    }
}

static struct entry entry_of(struct linux_files *files, const char *path, bool is_read_only)
{
    const struct linux_volume *volume = linux_volume_of(files, path);
    if (volume == &files->root) {
        return (struct entry){"tmpfs", path, "tmpfs", PRIVATE_DEVICE, is_read_only};
    }
    return (struct entry){linux_volume_is_layer(volume) ? "/dev/vda" : "/dev/vdb", path, "ext4",
                          volume->share ? volume->share->device : DISK_DEVICE, is_read_only};
}

static void print_table(struct table *table)
{
    struct linux_files *files = table->request->kernel->files;
    const struct linux_container_files *container = files->container;
    if (container) {
        print_entry(table, entry_of(files, "/", container->settings.is_read_only));
    } else {
        print_entry(table, (struct entry){"/dev/vda", "/", "ext4", PRIVATE_DEVICE, false});
    }
    print_entry(table, (struct entry){"proc", "/proc", "proc", PROC_DEVICE, false});
    print_entry(table, (struct entry){"sysfs", "/sys", "sysfs", SYS_DEVICE, true});
    if (!container) {
        print_entry(table, (struct entry){"/dev/vdb", LINUX_DISK_PATH, "ext4", DISK_DEVICE, false});
        return;
    }
    print_entry(table, entry_of(files, "/dev", false));
    print_entry(table, entry_of(files, "/dev/shm", false));
    for (uint32_t i = 0; i < container->point_count; i++) {
        const struct linux_mount_point *point = &container->points[i];
        print_entry(table, entry_of(files, point->path, point->mount.is_read_only));
    }
}

void linux_proc_mounts(const struct linux_proc_request *request)
{
    print_table(&(struct table){.request = request});
}

void linux_proc_mount_details(const struct linux_proc_request *request)
{
    print_table(&(struct table){.request = request, .has_details = true});
}
