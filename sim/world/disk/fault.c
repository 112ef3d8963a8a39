/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/disk/observer.h"
#include "sim/world/disk/strict_state.h"
#include "sim/world/disk/volumes.h"
#include "sim/world/disk/watcher.h"

#include <assert.h>
#include <stdlib.h>

struct image_file {
    char *name;
    uint8_t *data;
    uint64_t data_size; /* Zeros follow. */
    uint64_t size;
    struct sim_disk_attributes attributes;
};

struct sim_disk_image {
    uint32_t file_count;
    struct image_file *files;
    bool is_of_root;
};

struct sim_disk *sim_disk_new(const struct sim_disk_host *host, struct sim_random *random)
{
    assert(host->now);
    assert(host->arm);
    struct sim_disk *disk = sim_allocate(sizeof *disk);
    disk->host = host;
    disk->random = random;
    sim_disk_reset(disk);
    return disk;
}

void sim_disk_free(struct sim_disk *disk)
{
    if (!disk) {
        return;
    }
    sim_disk_detach(sim_disk_device(disk));
    for (uint32_t i = 0; i < disk->inode_count; i++) {
        sim_disk_unwritten_evict(&disk->inodes[i]);
    }
    sim_disk_bytes_free(disk);
    for (uint32_t i = 0; i < disk->inode_capacity; i++) {
        free(disk->inodes[i].changes);
        free(disk->inodes[i].saved);
        free(disk->inodes[i].tags);
        free(disk->inodes[i].extents);
    }
    free(disk->inodes);
    free(disk->strict);
    free(disk->names);
    free(disk->name_changes);
    free(disk->directories);
    sim_disk_paths_release(disk);
    free(disk->devices[SIM_DISK_DATA].operations);
    free(disk->devices[SIM_DISK_LOG].operations);
    free(disk);
}

void sim_disk_reset(struct sim_disk *disk)
{
    sim_disk_detach(disk);
    sim_disk_crash(disk);
    sim_disk_wipe(disk);
    sim_disk_paths_release(disk);
    disk->behaviour = (struct sim_disk_behaviour){0};
    disk->inode_count = 0;
    sim_disk_bytes_trim(disk);
    disk->name_change_next = 0;
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        disk->devices[part].free_ns = 0;
        disk->devices[part].stalled_ns = 0;
    }
    disk->has_stalled_operation = false;
    disk->is_log_apart = false;
    disk->armed_ns = UINT64_MAX;
    disk->syncs = 0;
    disk->written_bytes = 0;
    sim_disk_set_bandwidth(disk, 0);
    disk->has_journal = false;
    disk->is_ordered = false;
    sim_disk_set_strict(disk, false);
    disk->journal_committed = 0;
    disk->journal_aged = 0;
    disk->inode_number_last = 0;
    disk->watcher = NULL;
}

static void drop_operations(struct sim_disk *disk, struct disk_device *device)
{
    for (; device->count > 0; device->count--) {
        const struct disk_operation *operation = &device->operations[device->head];
        if (operation->inode != DISK_NO_SLOT) {
            sim_disk_inode_drop(operation->volume ? operation->volume : disk, operation->inode);
        }
        device->head = (device->head + 1) & (device->capacity - 1);
    }
}

void sim_disk_crash(struct sim_disk *disk)
{
    drop_operations(disk, &disk->devices[SIM_DISK_DATA]);
    drop_operations(disk, &disk->devices[SIM_DISK_LOG]);
    disk->armed_ns = UINT64_MAX; /* An event under way may have been meant for the dead. */
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        struct disk_inode *inode = &disk->inodes[slot];
        while (inode->open_count > 0) {
            inode->open_count--;
            sim_disk_inode_drop(disk, slot);
        }
    }
}

/* No process runs: nothing is open and nothing under way. */
static void check_down(const struct sim_disk *disk)
{
    assert(!sim_disk_is_busy(disk));
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        assert(disk->inodes[slot].open_count == 0);
    }
}

/* Space stays reserved if the reservation was synced, or lies within the size that survived. */
static void lose_space(struct sim_disk *disk, struct disk_inode *inode)
{
    uint64_t end = inode->size > inode->allocated_synced ? inode->size : inode->allocated_synced;
    sim_disk_space_set(disk, inode, end, UINT64_MAX, false);
    inode->allocated = inode->allocated_synced;
}

void sim_disk_power_loss(struct sim_disk *disk, struct sim_random *random)
{
    sim_disk_crash(disk);
    sim_disk_note_power_loss(disk);
    sim_disk_choose_mixture(disk, random);
    sim_disk_report(disk, (struct sim_disk_effect){.kind = SIM_DISK_LOSING_POWER});
    sim_disk_lose_and_report_names(disk, random);
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        struct disk_inode *inode = &disk->inodes[slot];
        if (inode->reference_count > 0) {
            sim_disk_file_allocate(disk, inode, 0);
            if (inode->is_spared) {
                sim_disk_file_synced(disk, inode, inode->change_first + inode->change_count);
            }
            sim_disk_file_lose(disk, slot, inode->change_first + inode->change_count, random);
            if (inode->is_sparse) {
                sim_disk_unwritten_evict(inode);
                lose_space(disk, inode);
            }
        }
    }
    disk->journal_committed = disk->name_change_next;
    sim_disk_drop_cache(disk);
    sim_disk_report(disk, (struct sim_disk_effect){.kind = SIM_DISK_LOST_POWER});
}

void sim_disk_wipe(struct sim_disk *disk)
{
    check_down(disk);
    if (sim_disk_stores_on_root(disk)) {
        sim_disk_wipe_root(disk->volume);
    }
    sim_disk_names_clear(disk);
    disk->damage = (struct sim_disk_damage){0};
    disk->has_lied = false;
    assert(disk->used_bytes == 0);
    sim_disk_report(disk, (struct sim_disk_effect){.kind = SIM_DISK_WIPED});
}

/* Is it one of those in the directory whose names end so? */
static bool is_of(const char *name, const struct sim_disk_files *files)
{
    size_t size = strlen(name);
    size_t length = strlen(files->directory);
    size_t ending = strlen(files->ending);
    return size > length + ending && strncmp(name, files->directory, length) == 0 && name[length] == '/' &&
           strcmp(name + size - ending, files->ending) == 0;
}

/* The last of them in order; name_count: none. */
static uint32_t last_name(const struct sim_disk *disk, const struct sim_disk_files *files)
{
    uint32_t last = disk->name_count;
    for (uint32_t i = 0; i < disk->name_count; i++) {
        const char *name = disk->names[i].text;
        if (is_of(name, files) && (last == disk->name_count || strcmp(name, disk->names[last].text) > 0)) {
            last = i;
        }
    }
    return last;
}

static uint64_t bytes_that_can_rot(const struct sim_disk *disk, uint32_t slot)
{
    if (!sim_disk_is_data(disk, slot)) {
        return 0;
    }
    return sim_disk_file_durable_bytes(&disk->inodes[disk->names[slot].inode]);
}

/* In the files from `first` up to `end`, taken as one. */
static uint32_t rot(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count, uint32_t first,
                    uint32_t end)
{
    uint64_t bytes = 0;
    for (uint32_t i = first; i < end; i++) {
        bytes += bytes_that_can_rot(disk, i);
    }
    uint32_t flipped = 0;
    for (; bytes > 0 && flipped < bit_count; flipped++) {
        uint64_t at = sim_random_below(random, bytes);
        uint64_t bit = sim_random_below(random, 8);
        uint32_t name = first;
        struct disk_inode *inode = &disk->inodes[disk->names[first].inode];
        while (at >= bytes_that_can_rot(disk, name)) {
            at -= bytes_that_can_rot(disk, name);
            name++;
            inode = &disk->inodes[disk->names[name].inode];
        }
        uint8_t *byte = sim_disk_byte(inode, at);
        *byte = (uint8_t)(*byte ^ 1u << bit);
        sim_disk_note_corruption(disk, inode, at, 1);
    }
    return flipped;
}

uint32_t sim_disk_rot(struct sim_disk *disk, struct sim_random *random, uint32_t bit_count,
                      const struct sim_disk_files *only)
{
    disk->damage.places[0] = '\0';
    disk = sim_disk_store(disk);
    if (!only) {
        return rot(disk, random, bit_count, 0, disk->name_count);
    }
    if (!only->is_each) {
        uint32_t last = last_name(disk, only);
        return last == disk->name_count ? 0 : rot(disk, random, bit_count, last, last + 1);
    }
    uint32_t flipped = 0;
    for (uint32_t i = 0; i < disk->name_count; i++) {
        flipped += is_of(disk->names[i].text, only) ? rot(disk, random, bit_count, i, i + 1) : 0;
    }
    return flipped;
}

struct sim_disk_image *sim_disk_image(const struct sim_disk *disk)
{
    struct sim_disk_image *image = sim_allocate(sizeof *image);
    if (sim_disk_stores_on_root(disk)) {
        disk = disk->volume;
    }
    image->is_of_root = disk->is_root;
    image->files = sim_allocate(disk->name_count * sizeof image->files[0]);
    for (uint32_t i = 0; i < disk->name_count; i++) {
        const struct disk_inode *inode = &disk->inodes[disk->names[i].inode];
        if (!sim_disk_is_data(disk, i)) {
            continue;
        }
        struct image_file *file = &image->files[image->file_count++];
        size_t name_size = strlen(disk->names[i].text) + 1;
        file->name = memcpy(sim_allocate(name_size), disk->names[i].text, name_size);
        file->size = inode->size;
        file->attributes = inode->attributes;
        file->data_size = inode->is_sparse ? inode->data_end : inode->size;
        file->data = sim_allocate(file->data_size);
        sim_disk_bytes_read(inode, 0, file->data, file->data_size);
    }
    return image;
}

void sim_disk_image_free(struct sim_disk_image *image)
{
    if (!image) {
        return;
    }
    for (uint32_t i = 0; i < image->file_count; i++) {
        free(image->files[i].name);
        free(image->files[i].data);
    }
    free(image->files);
    free(image);
}

void sim_disk_restore(struct sim_disk *disk, const struct sim_disk_image *image)
{
    sim_disk_wipe(disk);
    if (image->is_of_root && disk->volume) {
        disk = disk->volume;
    }
    for (uint32_t i = 0; i < image->file_count; i++) {
        const struct image_file *file = &image->files[i];
        uint32_t slot = sim_disk_inode_new(disk);
        struct disk_inode *inode = &disk->inodes[slot];
        sim_disk_file_write(disk, inode, 0, (struct base_bytes){file->data, file->data_size}, 0);
        sim_disk_file_synced(disk, inode, inode->change_first + inode->change_count);
        sim_disk_file_cut(disk, inode, file->size);
        uint64_t number = inode->attributes.number;
        inode->attributes = file->attributes;
        inode->attributes.number = number;
        sim_disk_name_put(disk, file->name, slot);
        sim_disk_inode_drop(disk, slot);
    }
}
