/* Mapped files. sim_disk's memory cannot be mapped into a tracee, so a mapped file has a copy in a
 * window of the arena. Writes go to both. Stores through a mapping are found by comparing the two
 * before anything reads or syncs the disk's bytes, and become ordinary unsynced writes.
 *
 * A large file that is only read through its mappings, as bbolt's is, needs no comparison. The disk then keeps its
 * bytes in the window itself, even after the last close: a server that restarts maps the file again. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/bandwidth.h"

#include <sys/mman.h>
#include <unistd.h>

enum { CHUNK_BYTES = 1 << 15, LARGE_FILE_BYTES = 4 << 20 };

/* The window of a closed file, in which the disk still keeps the bytes. */
struct linux_kept_window {
    struct sim_disk_kept_storage base;
    uint64_t window;
    uint8_t *storage;
};

static void require(struct linux_inode *inode, bool is_done)
{
    if (!is_done) {
        linux_abandon(inode->volume->kernel, "the host has no memory for a mapped file: %s", strerror(errno));
    }
}

static int arena_fd(const struct linux_inode *inode)
{
    return inode->volume->kernel->arena.fd;
}

static void clear(struct linux_inode *inode, uint64_t from, uint64_t end)
{
    require(inode, fallocate(arena_fd(inode), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE,
                             (off_t)(inode->window + from), (off_t)(end - from)) == 0);
}

static bool needs_copy(const struct linux_inode *inode)
{
    return inode->has_stores || inode->is_only_mapped || inode->volume->share;
}

static void maybe_unite(struct linux_inode *inode)
{
    struct sim_disk *disk = inode->volume->disk;
    if (inode->storage || needs_copy(inode) || sim_disk_data_end(disk, inode->file) < LARGE_FILE_BYTES) {
        return;
    }
    void *storage = mmap(NULL, LINUX_FILE_BYTES_MAX, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_NORESERVE,
                         arena_fd(inode), (off_t)inode->window);
    if (storage != MAP_FAILED) {
        inode->storage = storage;
        sim_disk_set_storage(disk, inode->file, storage);
    }
}

void linux_mirror_separate(struct linux_inode *inode)
{
    if (inode->storage) {
        sim_disk_set_storage(inode->volume->disk, inode->file, NULL);
        (void)munmap(inode->storage, LINUX_FILE_BYTES_MAX);
        inode->storage = NULL;
    }
}

static void release_window(struct sim_disk_kept_storage *base)
{
    struct linux_kept_window *kept = (struct linux_kept_window *)base;
    (void)madvise(kept->storage, LINUX_FILE_BYTES_MAX, MADV_REMOVE);
    (void)munmap(kept->storage, LINUX_FILE_BYTES_MAX);
    free(kept);
}

static void keep_window(struct linux_inode *inode)
{
    struct linux_kept_window *kept = sim_allocate(sizeof *kept);
    *kept = (struct linux_kept_window){.base.release = release_window,
                                       .window = inode->window,
                                       .storage = inode->storage};
    (void)sim_disk_keep_storage(inode->volume->disk, inode->file, &kept->base);
}

/* Uses the file's kept window again if it can serve, and otherwise moves the bytes out of it. */
static void take_kept_window(struct linux_inode *inode)
{
    struct sim_disk *disk = inode->volume->disk;
    struct linux_kept_window *kept =
        (struct linux_kept_window *)sim_disk_keep_storage(disk, inode->file, NULL);
    if (!kept) {
        return;
    }

    if (needs_copy(inode)) {
        sim_disk_set_storage(disk, inode->file, NULL);
        release_window(&kept->base);
        return;
    }

    inode->window = kept->window;
    inode->storage = kept->storage;
    free(kept);
}

static void refresh_own(struct linux_inode *inode, uint64_t from, uint64_t end)
{
    if (inode->window == 0) {
        return;
    }
    uint8_t bytes[CHUNK_BYTES];
    uint64_t data_end = linux_min(end, sim_disk_data_end(inode->volume->disk, inode->file));
    maybe_unite(inode);
    if (inode->storage && from < data_end) {
        sim_disk_peek(inode->volume->disk, inode->file, from, NULL, data_end - from);
        from = data_end;
    }
    for (size_t size; from < data_end; from += size) {
        size = linux_min(sizeof bytes, data_end - from);
        sim_disk_peek(inode->volume->disk, inode->file, from, bytes, size);
        require(inode, pwrite(arena_fd(inode), bytes, size, (off_t)(inode->window + from)) == (ssize_t)size);
    }
    if (from < end) {
        clear(inode, from, end);
    }
}

static void refresh_twins(struct linux_inode *inode, uint64_t from, uint64_t end)
{
    for (struct linux_inode *twin = NULL; (twin = linux_share_next_twin(inode, twin));) {
        refresh_own(twin, from, end);
    }
}

void linux_mirror_refresh(struct linux_inode *inode, uint64_t from, uint64_t end)
{
    refresh_own(inode, from, end);
    refresh_twins(inode, from, end);
}

uint64_t linux_mirror_open(struct linux_inode *inode)
{
    struct linux_kernel *kernel = inode->volume->kernel;
    if (inode->window == 0) {
        if (++kernel->files->last_window >= LINUX_WINDOW_COUNT) {
            linux_abandon(kernel, "programs have mapped more than a million files");
        }
        inode->window = kernel->files->last_window * LINUX_WINDOW_BYTES;
        take_kept_window(inode);
        memset(kernel->hints.stale, 0xff,
               sizeof kernel->hints.stale); /* Its writes are no longer predictable. */
        refresh_own(inode, 0, LINUX_FILE_BYTES_MAX);
        linux_volume_changed(inode->volume);
    }
    return inode->window;
}

static void collect_chunk(struct linux_inode *inode, uint64_t from, size_t size)
{
    uint8_t mapped[CHUNK_BYTES];
    uint8_t cached[CHUNK_BYTES];
    require(inode, pread(arena_fd(inode), mapped, size, (off_t)(inode->window + from)) == (ssize_t)size);
    sim_disk_peek(inode->volume->disk, inode->file, from, cached, size);
    for (size_t at = 0; at < size; at += PAGE_SIZE) {
        struct base_bytes page = {mapped + at, linux_min(PAGE_SIZE, size - at)};
        if (memcmp(page.data, cached + at, page.size) != 0) {
            linux_digest(inode->volume->kernel, page.data, page.size);
            sim_disk_poke(inode->volume->disk, inode->file, from + at, page);
            (void)sim_disk_transfer(inode->volume->disk, inode->file, page.size);
            refresh_twins(inode, from + at, from + at + page.size);
            linux_times_update(inode->volume->kernel, sim_disk_attributes(inode->volume->disk, inode->file),
                               IN_MODIFY);
            linux_volume_changed(inode->volume);
        }
    }
}

void linux_mirror_collect(struct linux_inode *inode, uint64_t from, uint64_t end)
{
    if (inode->window == 0 || !inode->has_stores) {
        return;
    }
    uint64_t size = sim_disk_file_size(inode->volume->disk, inode->file);
    end = linux_min((end + PAGE_SIZE - 1) & PAGE_MASK, size);
    for (from &= PAGE_MASK; from < end; from += CHUNK_BYTES) {
        off_t data =
            lseek(arena_fd(inode), (off_t)(inode->window + from), SEEK_DATA); /* Holes are untouched. */
        from = data < 0 ? end : (uint64_t)data - inode->window;
        if (from < end) {
            collect_chunk(inode, from, linux_min(CHUNK_BYTES, end - from));
        }
    }
}

void linux_mirror_close(struct linux_inode *inode)
{
    if (inode->storage) {
        assert(!inode->has_stores);
        keep_window(inode);
    } else if (inode->window != 0) {
        linux_mirror_collect(inode, 0, LINUX_FILE_BYTES_MAX);
        clear(inode, 0, LINUX_WINDOW_BYTES);
    }
}
