/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/posix.h"

#include "sim/world/disk/observer.h"
#include "sim/world/disk/state.h"
#include "sim/world/disk/volumes.h"

#include <assert.h>

static_assert(SIM_DISK_NAME_LENGTH_MAX + 1 == DISK_NAME_MAX, "a name and its terminator");

static struct disk_inode *inode_at(const struct sim_disk *disk, disk_file file)
{
    assert(file > 0);
    assert(file <= disk->inode_count);
    assert(disk->inodes[file - 1].reference_count > 0);
    return &disk->inodes[file - 1];
}

void sim_disk_use_journal(struct sim_disk *disk)
{
    disk->has_journal = true;
}

void sim_disk_set_ordered(struct sim_disk *disk, bool is_ordered)
{
    disk->is_ordered = is_ordered;
}

uint64_t sim_disk_file_space(const struct sim_disk *disk, disk_file file)
{
    return sim_disk_file_used_bytes(inode_at(disk, file));
}

uint64_t sim_disk_seek(const struct sim_disk *disk, disk_file file, uint64_t offset, bool wants_data)
{
    return sim_disk_space_seek(inode_at(disk, file), offset, wants_data);
}

disk_file sim_disk_find(const struct sim_disk *disk, const char *name)
{
    uint32_t slot = sim_disk_name_find(disk, name);
    return slot == DISK_NO_SLOT ? 0 : slot + 1;
}

struct sim_disk_attributes *sim_disk_attributes(struct sim_disk *disk, disk_file file)
{
    return &inode_at(disk, file)->attributes;
}

uint64_t sim_disk_file_size(const struct sim_disk *disk, disk_file file)
{
    return inode_at(disk, file)->size;
}

uint64_t sim_disk_data_end(const struct sim_disk *disk, disk_file file)
{
    return inode_at(disk, file)->data_end;
}

uint32_t sim_disk_link_count(const struct sim_disk *disk, disk_file file)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < disk->name_count; i++) {
        count += disk->names[i].inode + 1 == file;
    }
    return count;
}

static bool is_below(const char *name, const char *directory)
{
    size_t length = strlen(directory);
    return length == 0 || (strncmp(name, directory, length) == 0 && name[length] == '/');
}

size_t sim_disk_longest_below(const struct sim_disk *disk, const char *directory)
{
    size_t longest = 0;
    for (uint32_t i = 0; i < disk->name_count; i++) {
        const char *name = disk->names[i].text;
        if (is_below(name, directory) && strlen(name) > longest) {
            longest = strlen(name);
        }
    }
    return longest;
}

enum disk_status sim_disk_last_status(const struct sim_disk *disk)
{
    return disk->last_status;
}

void sim_disk_adopt_status(struct sim_disk *disk, const struct sim_disk *other)
{
    sim_disk_note_status(disk, other->last_status);
}

uint64_t sim_disk_last_written_bytes(const struct sim_disk *disk)
{
    return disk->last_written_bytes;
}

bool sim_disk_write_back(struct sim_disk *disk)
{
    const struct sim_disk *device = sim_disk_device(disk);
    uint64_t now = device->host->now(device->host->context);
    if (device->behaviour.is_lying || device->behaviour.sync_error_ppm > 0 ||
        device->devices[SIM_DISK_DATA].stalled_ns > now || device->devices[SIM_DISK_LOG].stalled_ns > now) {
        return true;
    }
    sim_disk_names_commit(disk, disk->journal_aged);
    disk->journal_aged = disk->name_change_next;
    bool is_dirty = disk->name_change_count > 0;
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        struct disk_inode *inode = &disk->inodes[slot];
        if (inode->reference_count > 0) {
            sim_disk_file_synced(disk, inode, inode->aged_upto);
            inode->aged_upto = inode->change_first + inode->change_count;
            is_dirty = is_dirty || inode->change_count > 0;
        }
    }
    sim_disk_report(disk, (struct sim_disk_effect){.kind = SIM_DISK_WRITTEN_BACK});
    return is_dirty;
}

void sim_disk_peek(struct sim_disk *disk, disk_file file, uint64_t offset, void *bytes, size_t size)
{
    assert(offset + size <= inode_at(disk, file)->size);
    sim_disk_note_read(disk, inode_at(disk, file), offset, size);
    if (bytes) {
        sim_disk_bytes_read(inode_at(disk, file), offset, bytes, size);
    }
}

void sim_disk_poke(struct sim_disk *disk, disk_file file, uint64_t offset, struct base_bytes bytes)
{
    sim_disk_file_write(disk, sim_disk_inode_of(disk, file), offset, bytes, 0);
}

void sim_disk_clear(struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end, bool frees)
{
    static const uint8_t zeros[16 * DISK_PAGE_BYTES];
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    uint64_t data_end = disk_least(end, inode->data_end);
    for (uint64_t at = from; (at = sim_disk_space_seek(inode, at, true)) < data_end; at += sizeof zeros) {
        sim_disk_file_write(disk, inode, at,
                            (struct base_bytes){zeros, disk_least(sizeof zeros, data_end - at)}, 0);
    }
    sim_disk_space_set(disk, inode, from, end, !frees);
}

void sim_disk_fill(struct sim_disk *disk, disk_file file, struct base_bytes bytes)
{
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    sim_disk_file_forget(inode);
    sim_disk_file_cut(disk, inode, 0);
    sim_disk_unwritten_evict(inode);
    sim_disk_space_set(disk, inode, 0, UINT64_MAX, false);
    sim_disk_file_put(disk, inode, 0, bytes.data, bytes.size);
}

void sim_disk_extend(struct sim_disk *disk, disk_file file, uint64_t size)
{
    struct disk_inode *inode = inode_at(disk, file);
    assert(size >= inode->size);
    sim_disk_file_cut(disk, inode, size);
    sim_disk_space_set(disk, inode, 0, size, true);
}

void sim_disk_install(struct sim_disk *disk, disk_file file, const char *name)
{
    sim_disk_names_commit(disk, disk->name_change_next);
    inode_at(disk, file)->is_spared |= sim_disk_spares_name(disk, name);
    sim_disk_name_put(disk, name, file - 1);
}

bool sim_disk_move(struct sim_disk *disk, const char *from, const char *to)
{
    for (uint32_t i = 0; i < disk->name_count; i++) {
        const char *name = disk->names[i].text;
        bool is_moved = is_below(name, from) || strcmp(name, from) == 0;
        if (is_moved && strlen(name) - strlen(from) + strlen(to) > SIM_DISK_NAME_LENGTH_MAX) {
            return false;
        }
    }
    sim_disk_name_rename(disk, from, to);
    sim_disk_names_commit(disk, disk->name_change_next);
    return true;
}

void sim_disk_erase(struct sim_disk *disk, const char *name)
{
    for (uint32_t i = disk->name_count; i-- > 0;) {
        struct disk_name entry = disk->names[i];
        if (is_below(entry.text, name) || strcmp(entry.text, name) == 0) {
            sim_disk_name_remove(disk, entry.text);
        }
    }
    sim_disk_names_commit(disk, disk->name_change_next);
}

void sim_disk_erase_chosen(struct sim_disk *disk, bool (*is_chosen)(void *context, const char *name),
                           void *context)
{
    for (uint32_t slot = disk->name_count; slot-- > 0;) {
        struct disk_name name = disk->names[slot];
        if (is_chosen(context, name.text)) {
            sim_disk_name_remove(disk, name.text);
        }
    }
    sim_disk_names_commit(disk, disk->name_change_next);
}
