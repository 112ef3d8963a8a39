/* The bytes of files, in pieces of one size: a file grows without moving, and what a deleted
 * one leaves serves the next. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"
#include "sim/base/trim.h"
#include "sim/world/disk/posix.h"

#include <assert.h>
#include <stdlib.h>

enum {
    PIECE_BYTES = 1 << 15,
    MOVED_PIECES = 1024,
    SPARE_MAX = 64 /* So many pieces of each disk go from seed to seed. */
};

/* A piece that no file has. */
struct disk_piece {
    struct disk_piece *next;
};

static uint8_t *take(struct sim_disk *disk)
{
    struct disk_piece *piece = disk->spare;
    if (!piece) {
        return sim_resize(NULL, PIECE_BYTES);
    }
    disk->spare = piece->next;
    disk->spare_count--;
    return (uint8_t *)piece;
}

void sim_disk_bytes_hold(struct sim_disk *disk, struct disk_inode *inode, uint64_t size)
{
    uint64_t count = (size + PIECE_BYTES - 1) / PIECE_BYTES;
    assert(count <= UINT32_MAX);
    if (count <= inode->piece_count) {
        return;
    }
    inode->pieces = sim_grow(inode->pieces, &inode->piece_capacity, (uint32_t)count, sizeof inode->pieces[0]);
    while (inode->piece_count < count) {
        inode->pieces[inode->piece_count++] = inode->is_sparse ? NULL : take(disk);
    }
}

void sim_disk_bytes_drop(struct sim_disk *disk, struct disk_inode *inode)
{
    if (inode->kept_storage) {
        inode->kept_storage->release(inode->kept_storage);
        inode->kept_storage = NULL;
        inode->storage = NULL;
        inode->piece_count = 0;
    }

    assert(!inode->storage);
    free(inode->is_cached);
    inode->is_cached = NULL;
    inode->cold_end = 0;
    while (inode->piece_count > 0) {
        struct disk_piece *piece = (struct disk_piece *)(void *)inode->pieces[--inode->piece_count];
        if (inode->is_sparse) {
            free(piece);
            continue;
        }
        piece->next = disk->spare;
        disk->spare = piece;
        disk->spare_count++;
    }
}

static void spare_down_to(struct sim_disk *disk, uint32_t count)
{
    while (disk->spare_count > count) {
        struct disk_piece *piece = disk->spare;
        disk->spare = piece->next;
        disk->spare_count--;
        free(piece);
    }
}

void sim_disk_bytes_trim(struct sim_disk *disk)
{
    spare_down_to(disk, SPARE_MAX);
}

void sim_disk_bytes_free(struct sim_disk *disk)
{
    for (uint32_t slot = 0; slot < disk->inode_capacity; slot++) {
        sim_disk_bytes_drop(disk, &disk->inodes[slot]);
        free(disk->inodes[slot].pieces);
    }
    spare_down_to(disk, 0);
}

static uint8_t *new_piece(uint8_t *storage, uint64_t offset)
{
    if (!storage) {
        return sim_allocate(PIECE_BYTES);
    }

    sim_memory_populate(storage + offset, PIECE_BYTES);
    return storage + offset;
}

uint8_t *sim_disk_byte(const struct disk_inode *inode, uint64_t offset)
{
    assert(offset / PIECE_BYTES < inode->piece_count);
    uint8_t **piece = &inode->pieces[offset / PIECE_BYTES];
    if (!*piece) {
        *piece = new_piece(inode->storage, offset - offset % PIECE_BYTES);
    }
    return *piece + offset % PIECE_BYTES;
}

static void move_pieces(struct disk_inode *inode, uint8_t *storage)
{
    assert(!inode->kept_storage);
    assert(inode->is_sparse);
    assert(!storage != !inode->storage);
    for (uint64_t slot = 0; slot < inode->piece_count; slot++) {
        uint8_t *old = inode->pieces[slot];
        uint64_t offset = slot * PIECE_BYTES;
        inode->pieces[slot] = NULL;
        if (old && offset < inode->size) {
            uint8_t *piece = new_piece(storage, offset);
            inode->pieces[slot] = memcpy(piece, old, disk_least(PIECE_BYTES, inode->size - offset));
        }
        if (storage) {
            sim_free_to_host(old, PIECE_BYTES);
        }
        if (storage && ((slot + 1) % MOVED_PIECES == 0 || slot + 1 == inode->piece_count)) {
            sim_memory_trim();
        }
    }
    inode->storage = storage;
}

void sim_disk_set_storage(struct sim_disk *disk, disk_file file, uint8_t *storage)
{
    move_pieces(sim_disk_inode_of(disk, file), storage);
}

void sim_disk_leave_kept_storage(struct sim_disk *disk)
{
    for (uint32_t slot = 0; slot < disk->inode_count; slot++) {
        struct disk_inode *inode = &disk->inodes[slot];
        struct sim_disk_kept_storage *kept = inode->kept_storage;
        if (kept) {
            inode->kept_storage = NULL;
            move_pieces(inode, NULL);
            kept->release(kept);
        }
    }
}

struct sim_disk_kept_storage *sim_disk_keep_storage(struct sim_disk *disk, disk_file file,
                                                    struct sim_disk_kept_storage *kept)
{
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    struct sim_disk_kept_storage *previous = inode->kept_storage;
    assert(!kept || (inode->storage && !previous));
    inode->kept_storage = kept;
    return previous;
}

static bool is_hole(const struct disk_inode *inode, uint64_t offset)
{
    assert(offset / PIECE_BYTES < inode->piece_count);
    return !inode->pieces[offset / PIECE_BYTES];
}

/* How many of `size` bytes at `offset` stand in one piece. */
static size_t run_of(uint64_t offset, uint64_t size)
{
    return (size_t)disk_least(PIECE_BYTES - offset % PIECE_BYTES, size);
}

void sim_disk_bytes_read(const struct disk_inode *inode, uint64_t offset, uint8_t *bytes, uint64_t size)
{
    for (size_t run; size > 0; offset += run, bytes += run, size -= run) {
        run = run_of(offset, size);
        if (is_hole(inode, offset)) {
            memset(bytes, 0, run);
        } else {
            memcpy(bytes, sim_disk_byte(inode, offset), run);
        }
    }
}

void sim_disk_bytes_write(struct disk_inode *inode, uint64_t offset, const uint8_t *bytes, uint64_t size)
{
    if (size > 0 && offset + size > inode->data_end) {
        inode->data_end = offset + size;
    }
    for (size_t run; size > 0; offset += run, bytes += run, size -= run) {
        run = run_of(offset, size);
        memcpy(sim_disk_byte(inode, offset), bytes, run);
    }
}

void sim_disk_bytes_zero(struct disk_inode *inode, uint64_t from, uint64_t end)
{
    for (size_t run; from < end; from += run) {
        run = run_of(from, end - from);
        if (!is_hole(inode, from)) {
            memset(sim_disk_byte(inode, from), 0, run);
        }
    }
}
