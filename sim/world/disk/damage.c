/* Records the damage that faults really deliver, because only that can excuse a process's exit. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/state.h"
#include "sim/world/disk/volumes.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

const struct sim_disk_damage *sim_disk_damage(const struct sim_disk *disk)
{
    return &disk->damage;
}

void sim_disk_note_status(struct sim_disk *disk, enum disk_status status)
{
    if (status == DISK_IO_ERROR || status == DISK_FULL) {
        struct sim_disk *device = sim_disk_device(disk);
        device->damage.error_count++;
        device->damage.error_ns = device->host->now(device->host->context);
    }
}

static const char *name_of(const struct sim_disk *disk, const struct disk_inode *inode)
{
    for (uint32_t slot = 0; slot < disk->name_count; slot++) {
        if (&disk->inodes[disk->names[slot].inode] == inode) {
            return disk->names[slot].text;
        }
    }
    return "a deleted file";
}

void sim_disk_note_corruption(struct sim_disk *disk, struct disk_inode *inode, uint64_t offset, uint64_t size)
{
    static const char more[] = " and more";
    char *places = sim_disk_device(disk)->damage.places;
    size_t used = strlen(places);
    char place[DISK_NAME_MAX + 48];
    bool is_first = inode->corrupt_end == 0;
    inode->corrupt_first = is_first ? offset : disk_least(inode->corrupt_first, offset);
    inode->corrupt_end = inode->corrupt_end > offset + size ? inode->corrupt_end : offset + size;
    size_t length = (size_t)snprintf(place, sizeof place, "%s%.100s at byte %" PRIu64, used > 0 ? ", " : "",
                                     name_of(disk, inode), offset);
    if (strstr(places, more)) {
        return;
    }
    bool fits = used + length + sizeof more <= sizeof disk->damage.places;
    memcpy(places + used, fits ? place : more, fits ? length + 1 : sizeof more);
}

void sim_disk_note_bad_data(struct sim_disk *disk, bool is_bad)
{
    sim_disk_device(disk)->damage.has_bad_data |= is_bad;
    sim_disk_device(disk)->damage.has_corruption |= is_bad;
}

void sim_disk_note_read(struct sim_disk *disk, const struct disk_inode *inode, uint64_t offset, uint64_t size)
{
    sim_disk_note_bad_data(disk, offset < inode->corrupt_end && offset + size > inode->corrupt_first);
}

void sim_disk_note_power_loss(struct sim_disk *disk)
{
    bool is_dirty = disk->name_change_count > 0;
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        is_dirty |= disk->inodes[slot].reference_count > 0 && disk->inodes[slot].change_count > 0;
    }
    sim_disk_note_bad_data(disk, disk->has_lied && is_dirty);
    disk->has_lied = false;
}
