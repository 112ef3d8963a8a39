/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/volumes.h"

#include "sim/world/disk/posix.h"
#include "sim/world/disk/state.h"

#include <assert.h>
#include <string.h>
#include <sys/stat.h>

void sim_disk_attach(struct sim_disk *carrier, struct sim_disk *volume, enum sim_volume_kind kind)
{
    assert(!carrier->carrier);
    assert(!volume->carrier);
    sim_disk_detach(carrier);

    carrier->volume = volume;
    volume->carrier = carrier;
    volume->is_root = kind == SIM_VOLUME_ROOT;
    volume->watcher = carrier->watcher;
}

/* The volume's syncs keep their places in the queue, but have no effect any more. */
static void disown_syncs(struct disk_device *device)
{
    for (uint32_t place = 0; place < device->count; place++) {
        struct disk_operation *operation =
            &device->operations[(device->head + place) & (device->capacity - 1)];
        if (!operation->volume) {
            continue;
        }

        if (operation->inode != DISK_NO_SLOT) {
            sim_disk_inode_drop(operation->volume, operation->inode);
        }
        operation->kind = DISK_OPERATION_OTHER;
        operation->inode = DISK_NO_SLOT;
        operation->volume = NULL;
        operation->name = NULL;
    }
}

void sim_disk_detach(struct sim_disk *carrier)
{
    struct sim_disk *volume = carrier->volume;
    if (!volume) {
        return;
    }

    disown_syncs(&carrier->devices[SIM_DISK_DATA]);
    disown_syncs(&carrier->devices[SIM_DISK_LOG]);
    volume->carrier = NULL;
    volume->watcher = NULL;
    carrier->volume = NULL;
}

bool sim_disk_has_carrier(const struct sim_disk *disk)
{
    return disk->carrier != NULL;
}

void sim_disk_mark_installed(struct sim_disk *disk, disk_file file)
{
    sim_disk_inode_of(disk, file)->is_installed = true;
}

static bool is_within(const char *name, const char *folder)
{
    size_t length = strlen(folder);
    return strncmp(name, folder, length) == 0 && (name[length] == '/' || name[length] == '\0');
}

bool sim_disk_spares_name(const struct sim_disk *disk, const char *name)
{
    if (!disk->has_journal) {
        return false;
    }
    if (disk->is_root && (is_within(name, "dev") || is_within(name, "proc") || is_within(name, "sys"))) {
        return true;
    }

    for (const char *part = name; *part != '\0'; part += strspn(part, "/")) {
        if (is_within(part, "__pycache__")) {
            return true;
        }
        part += strcspn(part, "/");
    }
    return false;
}

bool sim_disk_spares_file(const struct sim_disk *disk, disk_file file)
{
    return file != 0 && disk->inodes[file - 1].is_spared;
}

/* Syncs tell data from a pid file or a log. Without any, only an unused /data decides for the root. */
bool sim_disk_stores_on_root(const struct sim_disk *carrier)
{
    const struct sim_disk *root = carrier->volume;
    if (!root || !root->is_root || carrier->syncs > 0) {
        return false;
    }
    return root->syncs > 0 || carrier->inode_number_last == 0;
}

bool sim_disk_has_data_on_root(const struct sim_disk *carrier, const char *name)
{
    const struct sim_disk *root = carrier->volume;
    if (!sim_disk_stores_on_root(carrier) || sim_disk_spares_name(root, name)) {
        return false;
    }

    uint32_t inode = sim_disk_name_find(root, name);
    if (inode != DISK_NO_SLOT) {
        return !root->inodes[inode].is_installed || S_ISDIR(root->inodes[inode].attributes.mode);
    }
    uint32_t count = root->name_change_count;
    return count > 0 && strcmp(root->name_changes[count - 1].name, name) == 0;
}

struct sim_disk *sim_disk_store(struct sim_disk *disk)
{
    return sim_disk_stores_on_root(disk) ? disk->volume : disk;
}

bool sim_disk_is_data(const struct sim_disk *disk, uint32_t slot)
{
    const struct disk_inode *inode = &disk->inodes[disk->names[slot].inode];
    return !inode->is_installed && !inode->is_spared;
}

struct sim_disk *sim_disk_device(struct sim_disk *disk)
{
    return disk->carrier ? disk->carrier : disk;
}

const struct sim_disk_behaviour *sim_disk_faults(const struct sim_disk *disk)
{
    static const struct sim_disk_behaviour none = {0};
    if (disk->is_sparing) {
        return &none;
    }
    return disk->carrier ? &disk->carrier->behaviour : &disk->behaviour;
}

/* Entries come before their folder, which stays if one of them does. */
static bool is_wiped(void *context, const char *name)
{
    const struct sim_disk *root = context;
    const struct disk_inode *inode = &root->inodes[sim_disk_name_find(root, name)];
    return !inode->is_installed && !inode->is_spared && sim_disk_longest_below(root, name) == 0;
}

void sim_disk_wipe_root(struct sim_disk *root)
{
    assert(root->is_root);
    sim_disk_erase_chosen(root, is_wiped, root);
    root->has_lied = false;
}

static bool is_cleared_at_boot(void *context, const char *name)
{
    const struct sim_disk *root = context;
    const struct disk_inode *inode = &root->inodes[sim_disk_name_find(root, name)];
    return is_within(name, "run") && !inode->is_installed && sim_disk_longest_below(root, name) == 0;
}

void sim_disk_clear_run_folder(struct sim_disk *root)
{
    if (root->is_root && sim_disk_longest_below(root, "run") > 0) {
        sim_disk_erase_chosen(root, is_cleared_at_boot, root);
    }
}
