/* A torn write: what a power loss, or a failed sync, leaves of a file's unsynced writes.
 * That is any set of 512-byte sectors, each as it was after one of the writes to it; a
 * sector is never torn. The size is that after some number of the changes; where the size
 * survives and the bytes do not, there are zeros. Synced bytes are never harmed.
 *
 * A file can also end inside a write, at the end of a page. Linux writes back pages, not
 * calls, and journals the size after each batch of them: see mpage_map_and_submit_extent
 * in fs/ext4/inode.c, and xfs_setfilesize in fs/xfs/xfs_aops.c. XFS does so as each batch
 * completes, in any order, so a later part of a write can survive without an earlier one.
 *
 * All changes are undone, newest first; then each is done again as far as it survives. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"
#include "sim/world/disk/posix.h"
#include "sim/world/disk/watcher.h"

#include <assert.h>
#include <stdlib.h>

/* How much of one change gets through. */
enum survival { SURVIVES, IS_LOST, SURVIVES_TO, SURVIVES_BY_SECTOR, SURVIVAL_COUNT, SURVIVES_AS_CHOSEN };

/* One file while its changes are undone and partly done again. */
struct loss {
    struct sim_disk *disk;
    struct disk_inode *inode;
    struct sim_random *random;
    uint8_t *again;     /* The bytes of all changes, in order. */
    uint64_t *again_at; /* Where each one's begin. */
    uint8_t *is_dead;   /* By sector from first_sector: an older state stays. */
    uint64_t first_sector;
    uint32_t size_count; /* So many changes have their size on the medium. */
    /* A chosen tear: only the sectors in this range survive of the last change. Otherwise both are 0. */
    uint64_t kept_first, kept_end;
    uint64_t hole_end; /* The offset after the only lost sector, or 0. */
};

/* Undo all changes, newest first, keeping what they had written. */
static void undo_all(struct loss *loss)
{
    struct disk_inode *inode = loss->inode;
    for (uint32_t i = inode->change_count; i-- > 0;) {
        const struct disk_change *change = &inode->changes[i];
        sim_disk_bytes_read(inode, change->offset, loss->again + loss->again_at[i], change->size);
        sim_disk_file_cut(loss->disk, inode, change->size_before);
        if (change->saved_size > 0) {
            sim_disk_bytes_write(inode, change->offset, inode->saved + change->saved_at, change->saved_size);
            sim_disk_space_set(loss->disk, inode, change->offset, change->offset + change->saved_size, true);
        }
    }
    sim_disk_unwritten_evict(inode);
}

/* Does the sector get what change `i` wrote? Once it did not, it stays behind: a
 * sector on the medium shows the file as it was at one instant. */
static bool sector_survives(struct loss *loss, uint64_t sector, enum survival survival, uint64_t sector_cut)
{
    uint8_t *is_dead = &loss->is_dead[sector - loss->first_sector];
    bool survives = survival == SURVIVES || (survival == SURVIVES_TO && sector < sector_cut);
    if (survival == SURVIVES_BY_SECTOR) {
        survives = sim_random_below(loss->random, 2) == 0;
    }
    if (survival == SURVIVES_AS_CHOSEN) {
        survives = sector >= loss->kept_first && sector < loss->kept_end;
    }
    if (!survives) {
        *is_dead = 1;
    }
    return *is_dead == 0;
}

/* Do one change again as far as it survives; true when all of it does. The file
 * may be longer meanwhile than its size on the medium says: see settle_size. */
static bool redo_part(struct loss *loss, uint32_t i, enum survival survival)
{
    const struct disk_change *change = &loss->inode->changes[i];
    if (change->kind == DISK_CHANGE_TRUNCATE) {
        if (i < loss->size_count) {
            sim_disk_file_cut(loss->disk, loss->inode, change->offset);
        }
        return i < loss->size_count;
    }
    bool all = i < loss->size_count || change->offset + change->size <= change->size_before;
    if (change->size == 0) {
        return all;
    }
    uint64_t first = change->offset / DISK_SECTOR_BYTES;
    uint64_t last = (change->offset + change->size - 1) / DISK_SECTOR_BYTES;
    uint64_t sector_cut = sim_random_between(loss->random, first, last + 1);
    for (uint64_t sector = first; sector <= last; sector++) {
        if (!sector_survives(loss, sector, survival, sector_cut)) {
            all = false;
            continue;
        }
        uint64_t from = sector == first ? change->offset : sector * DISK_SECTOR_BYTES;
        uint64_t end = disk_least((sector + 1) * DISK_SECTOR_BYTES, change->offset + change->size);
        sim_disk_file_put(loss->disk, loss->inode, from,
                          loss->again + loss->again_at[i] + (from - change->offset), end - from);
    }
    return all;
}

/* The size after the first size_count changes. */
static uint64_t size_on_medium(const struct loss *loss, uint64_t size)
{
    for (uint32_t i = 0; i < loss->size_count; i++) {
        const struct disk_change *change = &loss->inode->changes[i];
        uint64_t end = change->offset + change->size;
        size = change->kind == DISK_CHANGE_TRUNCATE || end > size ? end : size;
    }
    return size;
}

/* Truncations are journalled: exactly the committed ones survive. Returns how many changes can
 * reach the medium, since a write after a lost shrink went to blocks that the file does not own. */
static uint32_t follow_journal(struct loss *loss, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct disk_change *change = &loss->inode->changes[i];
        if (change->kind != DISK_CHANGE_TRUNCATE) {
            continue;
        }
        if (change->journal_at < loss->disk->journal_committed) {
            loss->size_count = loss->size_count > i ? loss->size_count : i + 1;
            continue;
        }
        loss->size_count = loss->size_count < i ? loss->size_count : i;
        if (change->offset < change->size_before) {
            return i;
        }
    }
    return count;
}

/* Half the time, the file ends inside the first write whose size is lost. The draws come from a copy of the
 * stream, so that they shift no others. */
static uint64_t draw_size_inside(const struct loss *loss, uint64_t size)
{
    const struct disk_change *change = &loss->inode->changes[loss->size_count];
    uint64_t from = change->offset > size ? change->offset : size;
    uint64_t end = change->offset + change->size;
    uint32_t page_count = end > from ? sim_disk_page_count(from, end - from) : 0;
    if (page_count < 2) {
        return size;
    }

    struct sim_random aside = *loss->random;
    sim_random_init(&aside, sim_random_u64(&aside), 0, 0, SIM_FOR_POWER);
    bool is_inside = sim_random_below(&aside, 2) == 0;
    uint64_t kept_pages = sim_random_between(&aside, 1, page_count - 1);
    return is_inside ? (from / DISK_PAGE_BYTES + kept_pages) * DISK_PAGE_BYTES : size;
}

/* Sets the sectors that survive of the last change, if the watcher tears it. Returns the file's size. */
static uint64_t choose_tear(struct loss *loss, const struct disk_change *last, uint64_t size)
{
    enum sim_disk_tear tear = sim_disk_chosen_tear(loss->disk);
    uint32_t page_count = sim_disk_page_count(last->offset, last->size);
    if (tear == SIM_TEAR_NONE || tear == SIM_TEAR_SECTOR || page_count < 2) {
        return size;
    }

    uint64_t head_pages = tear == SIM_TEAR_PAGE ? 1 : page_count / 2;
    uint64_t cut = (last->offset / DISK_PAGE_BYTES + head_pages) * DISK_PAGE_BYTES;
    assert(cut > last->offset);
    assert(cut < last->offset + last->size);
    if (tear == SIM_TEAR_TAIL) {
        loss->kept_first = cut / DISK_SECTOR_BYTES;
        loss->kept_end = UINT64_MAX;
        return size;
    }
    loss->kept_end = cut / DISK_SECTOR_BYTES;
    return cut > last->size_before ? cut : last->size_before;
}

/* Keeps the sector from the medium that has the middle byte of the first `count` changes. */
static void lose_middle_sector(struct loss *loss, uint32_t count)
{
    const struct disk_change *changes = loss->inode->changes;
    uint64_t middle = (loss->again_at[count - 1] + changes[count - 1].size) / 2;
    for (uint32_t i = 0; i < count; i++) {
        if (middle < loss->again_at[i] + changes[i].size) {
            uint64_t sector = (changes[i].offset + middle - loss->again_at[i]) / DISK_SECTOR_BYTES;
            loss->is_dead[sector - loss->first_sector] = 1;
            loss->hole_end = (sector + 1) * DISK_SECTOR_BYTES;
            return;
        }
    }
}

/* A random loss may leave any sectors of a change, so the host hears of the whole change. */
static void report_loss(const struct loss *loss, uint32_t slot, const struct disk_change *change)
{
    uint64_t from = change->offset;
    uint64_t end = change->offset + change->size;
    if (loss->hole_end != 0 && from < loss->hole_end && end > loss->hole_end - DISK_SECTOR_BYTES) {
        from = loss->hole_end - disk_least(loss->hole_end - from, DISK_SECTOR_BYTES);
        end = disk_least(end, loss->hole_end);
    }
    loss->disk->host->lost(loss->disk->host->context, slot + 1, from, end - from);
}

/* Which changes survive is drawn for the file first (none, all, or each for
 * itself), then for each change. Answers how many of the first survive whole. */
static uint32_t redo_some(struct loss *loss, uint32_t slot, uint32_t count)
{
    uint64_t of_file = sim_disk_choose_data(loss->disk, sim_random_below(loss->random, 8), 0, 2);
    uint64_t size_count = sim_random_below(loss->random, (uint64_t)count + 1);
    loss->size_count = of_file < 2 ? 0 : of_file == 2 ? count : (uint32_t)size_count;
    uint32_t reachable = loss->disk->has_journal ? follow_journal(loss, count) : count;
    uint64_t size = size_on_medium(loss, loss->inode->size);
    /* A core's log ends at the first record that is not whole, so zeros and a short file are alike to it. */
    if (loss->disk->has_journal && of_file > 2 && loss->size_count < reachable) {
        size = draw_size_inside(loss, size);
    }
    size = choose_tear(loss, &loss->inode->changes[count - 1], size);
    if (sim_disk_chosen_tear(loss->disk) == SIM_TEAR_SECTOR) {
        lose_middle_sector(loss, count);
    }
    uint32_t whole = 0;
    for (uint32_t i = 0; i < count; i++) {
        uint64_t of_change = sim_random_below(loss->random, SURVIVAL_COUNT);
        enum survival survival = of_file < 2 ? IS_LOST : of_file == 2 ? SURVIVES : (enum survival)of_change;
        if (i + 1 == count && loss->kept_end > 0) {
            survival = SURVIVES_AS_CHOSEN;
        }
        bool all = redo_part(loss, i, i < reachable ? survival : IS_LOST);
        if (all && whole == i) {
            whole++;
        }
        const struct disk_change *change = &loss->inode->changes[i];
        if (!all && loss->disk->host->lost) {
            report_loss(loss, slot, change);
        }
    }
    sim_disk_file_cut(loss->disk, loss->inode, size);
    return whole;
}

static void prepare(struct loss *loss)
{
    struct disk_inode *inode = loss->inode;
    uint64_t bytes = 0;
    uint64_t end = 0;
    uint64_t start = UINT64_MAX;
    loss->again_at = sim_allocate(inode->change_count * sizeof loss->again_at[0]);
    for (uint32_t i = 0; i < inode->change_count; i++) {
        const struct disk_change *change = &inode->changes[i];
        loss->again_at[i] = bytes;
        bytes += change->size;
        start = disk_least(start, change->offset);
        end = change->offset + change->size > end ? change->offset + change->size : end;
    }
    loss->again = sim_allocate(bytes);
    loss->first_sector = start / DISK_SECTOR_BYTES;
    loss->is_dead = sim_allocate(end / DISK_SECTOR_BYTES - loss->first_sector + 1);
}

/* Changes that were asked after the failed sync happen again on what is left. */
static void redo_later(struct loss *loss, uint32_t first)
{
    struct disk_inode *inode = loss->inode;
    uint32_t count = inode->change_count - first;
    struct disk_change *changes = sim_allocate(count * sizeof changes[0]);
    memcpy(changes, inode->changes + first, count * sizeof changes[0]);
    uint32_t tag_base = first > 0 ? inode->changes[first - 1].tag_end : 0;
    uint32_t tag_count = inode->tag_count - tag_base;
    struct disk_tag *tags = sim_allocate(tag_count * sizeof tags[0]);
    if (tag_count > 0) {
        memcpy(tags, inode->tags + tag_base, tag_count * sizeof tags[0]);
    }
    sim_disk_file_forget(inode);
    inode->change_first -= count;
    uint32_t tag_at = tag_base;
    for (uint32_t i = 0; i < count; i++) {
        if (changes[i].kind == DISK_CHANGE_TRUNCATE) {
            sim_disk_file_truncate(loss->disk, inode, changes[i].offset);
        } else {
            struct base_bytes bytes = {loss->again + loss->again_at[first + i], changes[i].size};
            sim_disk_file_write(loss->disk, inode, changes[i].offset, bytes, changes[i].misdirect);
        }
        sim_disk_file_tag(inode, tags + (tag_at - tag_base), changes[i].tag_end - tag_at);
        tag_at = changes[i].tag_end;
    }
    free(tags);
    free(changes);
}

void sim_disk_file_lose(struct sim_disk *disk, uint32_t slot, uint64_t upto, struct sim_random *random)
{
    struct disk_inode *inode = &disk->inodes[slot];
    if (upto <= inode->change_first) {
        return;
    }
    uint32_t count = (uint32_t)(upto - inode->change_first);
    assert(count <= inode->change_count);
    struct loss loss = {.disk = disk, .inode = inode, .random = random};
    prepare(&loss);
    undo_all(&loss);
    uint32_t whole = redo_some(&loss, slot, count);
    uint32_t survivors = whole > 0 ? inode->changes[whole - 1].tag_end : 0;
    for (uint32_t i = 0; disk->host->survived && i < survivors; i++) {
        disk->host->survived(disk->host->context, &inode->tags[i]);
    }
    if (count < inode->change_count) {
        redo_later(&loss, count);
    } else {
        sim_disk_file_forget(inode);
    }
    free(loss.again);
    free(loss.again_at);
    free(loss.is_dead);
}

bool sim_disk_has_unsynced_write(const struct sim_disk *disk, disk_file file)
{
    assert(file > 0 && file <= disk->inode_count);

    const struct disk_inode *inode = &disk->inodes[file - 1];
    for (uint32_t slot = 0; slot < inode->change_count; slot++) {
        if (inode->changes[slot].size > 0) {
            return true;
        }
    }
    return false;
}
