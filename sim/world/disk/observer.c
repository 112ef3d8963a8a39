/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/observer.h"

#include "sim/base/memory.h"
#include "sim/world/disk/state.h"

#include <assert.h>
#include <stdlib.h>

void sim_disk_narrate(struct sim_disk *disk, const struct sim_disk_narrator *narrator)
{
    disk->narrator = narrator;
}

void sim_disk_observe(struct sim_disk *disk, const struct sim_disk_observer *observer)
{
    disk->observer = observer;
}

static const struct sim_disk *carrier_of(const struct sim_disk *disk)
{
    if (disk->carrier) {
        return disk->carrier;
    }
    return disk;
}

void sim_disk_report(const struct sim_disk *disk, struct sim_disk_effect effect)
{
    const struct sim_disk_observer *observer = carrier_of(disk)->observer;
    if (observer) {
        observer->see(carrier_of(disk)->host->context, disk, effect);
    }
}

/* --- paths --- */

static bool is_narrated(const struct sim_disk *disk)
{
    const struct sim_disk_narrator *narrator = carrier_of(disk)->narrator;
    return narrator && narrator->is_listening(carrier_of(disk)->host->context);
}

void sim_disk_name_change(struct sim_disk *disk, disk_file file, const char *name, const char *new_name)
{
    disk->change_name = NULL;
    disk->change_new_name = NULL;
    if (!is_narrated(disk)) {
        return;
    }

    if (name) {
        disk->change_name = sim_disk_path_intern(disk, name);
    } else {
        disk->change_name = sim_disk_name_of(disk, file);
    }
    if (new_name) {
        disk->change_new_name = sim_disk_path_intern(disk, new_name);
    }
}

void sim_disk_lose_and_report_names(struct sim_disk *disk, struct sim_random *random)
{
    if (disk->name_change_count == 0 || !is_narrated(disk)) {
        sim_disk_names_lose(disk, random);
        return;
    }

    uint32_t count = 0;
    struct disk_name *before = sim_allocate((disk->name_count + 1) * sizeof *before);
    for (uint32_t slot = 0; slot < disk->name_count; slot++) {
        if (!disk->inodes[disk->names[slot].inode].is_spared) {
            before[count++] = disk->names[slot];
        }
    }

    sim_disk_names_lose(disk, random);

    const struct sim_disk_narrator *narrator = carrier_of(disk)->narrator;
    for (uint32_t slot = 0; slot < count; slot++) {
        if (sim_disk_name_find(disk, before[slot].text) != before[slot].inode) {
            narrator->name_lost(carrier_of(disk)->host->context, before[slot].text, disk->carrier != NULL);
        }
    }
    free(before);
}

/* --- files --- */

const struct sim_disk *sim_disk_attached_volume(const struct sim_disk *disk)
{
    return disk->volume;
}

disk_file sim_disk_last_file(const struct sim_disk *disk)
{
    return disk->inode_count;
}

struct sim_file_view sim_disk_view(const struct sim_disk *disk, disk_file file)
{
    assert(file > 0);
    if (file > disk->inode_count || disk->inodes[file - 1].reference_count == 0) {
        return (struct sim_file_view){0};
    }

    const struct disk_inode *inode = &disk->inodes[file - 1];
    return (struct sim_file_view){.number = inode->attributes.number,
                                  .data_end = disk_least(inode->size, inode->data_end),
                                  .is_installed = inode->is_installed || inode->is_spared};
}

void sim_disk_view_bytes(const struct sim_disk *disk, disk_file file, uint64_t offset, uint8_t *out,
                         size_t size)
{
    assert(offset + size <= sim_disk_view(disk, file).data_end);
    sim_disk_bytes_read(&disk->inodes[file - 1], offset, out, size);
}

bool sim_disk_range_is_durable(const struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end)
{
    const struct disk_inode *inode = &disk->inodes[file - 1];
    for (uint32_t slot = 0; slot < inode->change_count; slot++) {
        const struct disk_change *change = &inode->changes[slot];
        if (change->offset < end && from < change->offset + change->size) {
            return false;
        }
    }
    return !sim_disk_range_is_unwritten(disk, file, from, end);
}

bool sim_disk_name_is_durable(const struct sim_disk *disk, disk_file file)
{
    for (uint32_t slot = 0; slot < disk->name_change_count; slot++) {
        const struct disk_name_change *change = &disk->name_changes[slot];
        if (change->inode + 1 == file && change->kind != DISK_NAME_REMOVE) {
            return false;
        }
    }
    return true;
}
