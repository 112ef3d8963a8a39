/* Damage to chosen files. It is durable at once, as if done to the medium. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/chosen_files.h"

#include "sim/world/disk/posix.h"
#include "sim/world/disk/state.h"
#include "sim/world/disk/volumes.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

bool sim_disk_file_matches(const struct sim_disk *disk, uint32_t slot, const char *part)
{
    char path[sizeof "/data/" + DISK_NAME_MAX];
    uint32_t mode = disk->inodes[disk->names[slot].inode].attributes.mode; /* 0 on the model's disks. */
    (void)snprintf(path, sizeof path, "%s/%s", disk->is_root ? "" : "/data", disk->names[slot].text);
    return (mode == 0 || S_ISREG(mode)) && sim_disk_is_data(disk, slot) && strstr(path, part) != NULL;
}

const char *sim_disk_name_at(const struct sim_disk *disk, uint32_t slot)
{
    return slot < disk->name_count ? disk->names[slot].text : NULL;
}

static uint64_t durable_bytes_if(const struct sim_disk *disk, uint32_t slot, const char *part)
{
    const struct disk_name *name = &disk->names[slot];
    return sim_disk_file_matches(disk, slot, part) ? sim_disk_file_durable_bytes(&disk->inodes[name->inode])
                                                   : 0;
}

void sim_disk_flush_files(struct sim_disk *disk)
{
    (void)sim_disk_write_back(disk); /* The first round only ages the recent changes. */
    (void)sim_disk_write_back(disk);
    if (disk->volume) {
        sim_disk_flush_files(disk->volume);
    }
}

void sim_disk_rot_files(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count,
                        const char *part)
{
    disk = sim_disk_store(disk);
    uint64_t total = 0;
    sim_disk_device(disk)->damage.places[0] = '\0';
    for (uint32_t slot = 0; slot < disk->name_count; slot++) {
        total += durable_bytes_if(disk, slot, part);
    }
    for (uint32_t i = 0; total > 0 && i < bit_count; i++) {
        uint64_t bit = sim_random_below(random, 8 * total);
        uint32_t slot = 0;
        for (; bit >= 8 * durable_bytes_if(disk, slot, part); slot++) {
            bit -= 8 * durable_bytes_if(disk, slot, part);
        }
        struct disk_inode *inode = &disk->inodes[disk->names[slot].inode];
        *sim_disk_byte(inode, bit / 8) ^= (uint8_t)(1u << bit % 8);
        sim_disk_note_corruption(disk, inode, bit / 8, 1);
    }
}

void sim_disk_truncate_files(struct sim_disk *disk, const char *part, int64_t size)
{
    disk = sim_disk_store(disk);
    for (uint32_t slot = 0; slot < disk->name_count; slot++) {
        struct disk_inode *inode = &disk->inodes[disk->names[slot].inode];
        if (sim_disk_file_matches(disk, slot, part)) {
            assert(inode->open_count == 0);
            sim_disk_file_synced(disk, inode, inode->change_first + inode->change_count);
            uint64_t written = sim_disk_file_durable_bytes(inode);
            uint64_t kept = size >= 0 ? (uint64_t)size : written - disk_least(written, (uint64_t)-size);
            sim_disk_note_bad_data(disk, kept < inode->size);
            sim_disk_file_cut(disk, inode, disk_least(kept, inode->size));
        }
    }
}

void sim_disk_remove_files(struct sim_disk *disk, const char *part)
{
    disk = sim_disk_store(disk);
    for (uint32_t slot = disk->name_count; slot-- > 0;) {
        struct disk_name name = disk->names[slot];
        if (sim_disk_file_matches(disk, slot, part)) {
            sim_disk_name_remove(disk, name.text);
            sim_disk_note_bad_data(disk, true);
        }
    }
    sim_disk_names_commit(disk, disk->name_change_next);
}

const char *sim_disk_name_of(const struct sim_disk *disk, disk_file file)
{
    for (uint32_t i = 0; i < disk->name_count; i++) {
        if (disk->names[i].inode + 1 == file) {
            return disk->names[i].text;
        }
    }
    return NULL;
}
