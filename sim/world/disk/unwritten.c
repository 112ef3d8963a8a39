/* Pages whose write-back failed. Linux marks them clean, so programs still read the new bytes and the
 * next sync succeeds, while the medium keeps the old ones until the page is written again. See Rebello et
 * al., "Can Applications Recover from fsync Failures?", USENIX ATC 2020. They stay cached until the power fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/state.h"

#include "sim/base/memory.h"
#include "sim/world/disk/observer.h"

#include <stdlib.h>

/* What the medium holds of a page. */
struct disk_old_page {
    struct disk_old_page *next;
    uint64_t offset;
    uint8_t bytes[DISK_PAGE_BYTES];
};

static bool touches(const struct disk_change *change, uint64_t page)
{
    return change->size > 0 && change->offset < page + DISK_PAGE_BYTES &&
           page < change->offset + change->size;
}

/* Puts the part of a range that lies in the page there. Without `bytes`, the range is zeros. */
static void overlay(struct disk_old_page *page, uint64_t from, uint64_t end, const uint8_t *bytes)
{
    uint64_t start = from > page->offset ? from : page->offset;
    end = disk_least(end, page->offset + DISK_PAGE_BYTES);
    if (start < end && bytes) {
        memcpy(page->bytes + (start - page->offset), bytes + (start - from), end - start);
    } else if (start < end) {
        memset(page->bytes + (start - page->offset), 0, end - start);
    }
}

static void apply_truncations(struct disk_old_page *page, const struct disk_inode *inode, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        if (inode->changes[i].kind == DISK_CHANGE_TRUNCATE) {
            overlay(page, inode->changes[i].offset, UINT64_MAX, NULL);
        }
    }
}

static void read_medium(struct disk_old_page *page, const struct disk_inode *inode)
{
    for (const struct disk_old_page *old = inode->old_pages; old; old = old->next) {
        if (old->offset == page->offset) {
            memcpy(page->bytes, old->bytes, sizeof page->bytes);
            return;
        }
    }
    if (page->offset < inode->size) {
        sim_disk_bytes_read(inode, page->offset, page->bytes,
                            disk_least(DISK_PAGE_BYTES, inode->size - page->offset));
    }
    for (uint32_t i = inode->change_count; i-- > 0;) {
        const struct disk_change *change = &inode->changes[i];
        overlay(page, change->offset, change->offset + change->size, NULL);
        if (change->saved_size > 0) {
            overlay(page, change->offset, change->offset + change->saved_size,
                    inode->saved + change->saved_at);
        }
    }
}

static bool is_touched(const struct disk_inode *inode, uint32_t count, uint64_t page)
{
    while (count > 0 && !touches(&inode->changes[count - 1], page)) {
        count--;
    }
    return count > 0;
}

void sim_disk_unwritten_fail(struct sim_disk *disk, struct disk_inode *inode, uint64_t upto,
                             struct sim_random *random)
{
    uint32_t count = upto > inode->change_first ? (uint32_t)(upto - inode->change_first) : 0;
    bool loses_all = sim_random_below(random, 2) == 0;
    struct disk_old_page *failed = NULL;
    struct disk_old_page **end = &failed;
    for (uint32_t i = count; i-- > 0;) {
        const struct disk_change *change = &inode->changes[i];
        for (uint64_t at = change->offset / DISK_PAGE_BYTES * DISK_PAGE_BYTES; touches(change, at);
             at += DISK_PAGE_BYTES) {
            bool is_lost = sim_random_below(random, 2) == 0;
            if ((is_lost || loses_all || !failed) && !is_touched(inode, i, at)) {
                *end = sim_allocate(sizeof **end);
                (*end)->offset = at;
                read_medium(*end, inode);
                apply_truncations(*end, inode, count);
                end = &(*end)->next;
            }
        }
    }
    sim_disk_file_synced(disk, inode, upto);
    *end = inode->old_pages;
    inode->old_pages = failed;
}

void sim_disk_unwritten_update(struct disk_inode *inode, uint32_t count)
{
    for (struct disk_old_page **link = &inode->old_pages; *link;) {
        struct disk_old_page *page = *link;
        if (is_touched(inode, count, page->offset)) {
            *link = page->next;
            free(page);
        } else {
            apply_truncations(page, inode, count);
            link = &page->next;
        }
    }
}

void sim_disk_unwritten_evict(struct disk_inode *inode)
{
    uint64_t end = disk_least(inode->size, inode->data_end);
    while (inode->old_pages) {
        struct disk_old_page *page = inode->old_pages;
        if (page->offset < end) {
            sim_disk_bytes_write(inode, page->offset, page->bytes,
                                 disk_least(DISK_PAGE_BYTES, end - page->offset));
        }
        inode->old_pages = page->next;
        free(page);
    }
}

bool sim_disk_range_is_unwritten(const struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end)
{
    for (const struct disk_old_page *page = disk->inodes[file - 1].old_pages; page; page = page->next) {
        if (page->offset < end && from < page->offset + DISK_PAGE_BYTES) {
            return true;
        }
    }
    return false;
}
