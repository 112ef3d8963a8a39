/* Volumes that several machines mount. Machines run in turn, so one sim_disk serves as their common page cache.
 *
 * Fault model. A machine meets the faults of its own disk here too: errors, the capacity, lies and misdirected writes.
 * A sync takes as long as one on that disk, and fails with it. Only one machine has unsynced changes at a time: when
 * another one writes, those become durable, as write-back allows. A power loss of that machine tears them, unless
 * another machine has a file of the volume open; the report notes that.
 *
 * A container's layer has only one user, and is a volume on that machine's disk: see sim/world/disk/volumes.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/strict.h"
#include "sim/world/disk/watcher.h"

static void check(const struct linux_share *share)
{
    bool has_writer = false;
    for (const struct linux_volume *view = share->views; view; view = view->next_view) {
        assert(view->share == share);
        assert(view->disk == share->disk); /* One page cache. */
        has_writer |= view->kernel == share->writer;
    }
    assert(has_writer == (share->writer != NULL)); /* Unsynced changes belong to a machine that mounts it. */
}

static struct linux_share *new_share(uint64_t seed, uint32_t number)
{
    struct linux_share *share = sim_allocate(sizeof *share);
    share->host = linux_timeless_disk_host;
    sim_random_init(&share->random, seed, number, 1, SIM_FOR_POWER);
    share->disk = sim_disk_new(&share->host, &share->random);
    sim_disk_use_journal(share->disk);
    share->device = LINUX_FIRST_SHARED_DEVICE + number;
    share->top.mode = S_IFDIR | 0755;
    share->top.modified_ns = share->top.accessed_ns = share->top.changed_ns =
        LINUX_HOST_FILE_SECONDS * (int64_t)LINUX_SECOND;
    return share;
}

struct linux_share *linux_share_new(uint64_t seed, uint32_t number)
{
    assert(number < LINUX_SHARE_COUNT_MAX);
    return new_share(seed, number);
}

struct linux_share *linux_share_new_layer(const struct linux_kernel *kernel)
{
    return new_share(base_hash_u64(kernel->options.seed, kernel->options.machine), LINUX_SHARE_COUNT_MAX);
}

void linux_share_free(struct linux_share *share)
{
    if (share) {
        assert(!share->views);
        assert(!share->locks);
        assert(!share->writer);
        sim_disk_free(share->disk);
        free(share);
    }
}

void linux_share_attach(struct linux_share *share, struct linux_volume *view)
{
    assert(view->kernel);
    assert(!view->share);
    view->share = share;
    view->disk = share->disk;
    view->next_view = share->views;
    share->views = view;
    check(share);
}

void linux_share_detach(struct linux_volume *view)
{
    assert(!view->inodes);
    struct linux_volume **link = &view->share->views;
    while (*link != view) {
        link = &(*link)->next_view;
    }
    *link = view->next_view;
    view->share->writer = view->share->writer == view->kernel ? NULL : view->share->writer;
    check(view->share);
}

struct linux_volume *linux_share_next(const struct linux_files *files, uint32_t *slot)
{
    while (files && files->container && *slot < files->container->point_count) {
        struct linux_volume *view = &files->container->points[(*slot)++].shared;
        if (view->share) {
            return view;
        }
    }
    if (files && files->container && *slot == files->container->point_count) {
        (*slot)++;
        return &files->container->layer;
    }
    return NULL;
}

struct linux_inode *linux_share_next_twin(const struct linux_inode *inode, const struct linux_inode *last)
{
    const struct linux_share *share = inode->volume->share;
    for (struct linux_volume *view = !share ? NULL
                                     : last ? last->volume->next_view
                                            : share->views;
         view; view = view->next_view) {
        for (struct linux_inode *twin = view == inode->volume ? NULL : view->inodes; twin;
             twin = twin->next) {
            if (twin->file == inode->file) {
                return twin;
            }
        }
    }
    return NULL;
}

void linux_shares_enter(struct linux_kernel *kernel)
{
    uint32_t slot = 0;
    for (struct linux_volume *view; (view = linux_share_next(kernel->files, &slot));) {
        sim_disk_watch(view->disk, sim_disk_watcher_of(kernel->options.disk));
        sim_disk_set_ordered(view->disk, kernel->behaviour.has_ordered_names);
        sim_disk_set_strict(view->disk, kernel->behaviour.has_strict_names);
        sim_disk_limit_to_linux(view->disk, kernel->behaviour.has_linux_names);
        if (linux_volume_is_layer(view)) {
            continue;
        }
        const struct sim_disk_behaviour *own = sim_disk_behaviour(kernel->options.disk);
        sim_disk_behave(view->disk, &(struct sim_disk_behaviour){.read_error_ppm = own->read_error_ppm,
                                                                 .write_error_ppm = own->write_error_ppm,
                                                                 .misdirect_ppm = own->misdirect_ppm,
                                                                 .full_bytes = own->full_bytes,
                                                                 .is_lying = own->is_lying});
    }
}

/* The changes are not those of the machine whose faults are in effect. */
static void write_all_back(struct linux_share *share)
{
    struct sim_disk_behaviour behaviour = *sim_disk_behaviour(share->disk);
    sim_disk_behave(share->disk, &(struct sim_disk_behaviour){0});
    for (int round = 0; round < 2; round++) { /* The first only ages recent changes. */
        (void)sim_disk_write_back(share->disk);
    }
    sim_disk_behave(share->disk, &behaviour);
}

void linux_share_changed(struct linux_volume *view)
{
    struct linux_share *share = view->share;
    linux_volume_complete(share->disk);
    if (share->writer && share->writer != view->kernel) {
        write_all_back(share);
    }
    share->writer = view->kernel;
    check(share);
}

void linux_share_sync(struct linux_handle *handle, bool is_data_only)
{
    struct linux_share *share = handle->volume->share;
    linux_volume_ask_sync(handle, 0, is_data_only);
    linux_volume_complete(share->disk);
    for (struct linux_volume *view = share->views; view && sim_disk_behaviour(share->disk)->misdirect_ppm > 0;
         view = view->next_view) {
        for (struct linux_inode *inode = view->inodes; inode; inode = inode->next) {
            if (!inode->has_stores) {
                linux_mirror_refresh(inode, 0, LINUX_FILE_BYTES_MAX);
            }
        }
    }
}

void linux_shares_publish(struct linux_files *files)
{
    uint32_t slot = 0;
    for (struct linux_volume *view; (view = linux_share_next(files, &slot));) {
        for (struct linux_inode *inode = view->inodes; inode; inode = inode->next) {
            if (inode->has_stores && linux_share_next_twin(inode, NULL)) {
                linux_mirror_collect(inode, 0, LINUX_FILE_BYTES_MAX);
            }
        }
    }
}

void linux_shares_power_off(struct linux_files *files)
{
    uint32_t slot = 0;
    for (struct linux_volume *view; (view = linux_share_next(files, &slot));) {
        struct linux_share *share = view->share;
        assert(view->kernel->is_off);
        check(share);
        if (share->writer != view->kernel) {
            continue;
        }
        bool is_in_use = false;
        for (const struct linux_volume *other = share->views; other; other = other->next_view) {
            is_in_use |= other->inodes != NULL;
        }
        if (is_in_use) {
            write_all_back(share);
            (void)snprintf(files->spared_folder, sizeof files->spared_folder, "%s", view->prefix);
        } else {
            linux_volume_tear(view, &share->host, &share->random);
        }
        share->writer = NULL;
    }
}

bool linux_files_are_watched(const struct linux_files *files)
{
    bool is_watched = files->watches != NULL;
    uint32_t slot = 0;
    for (const struct linux_volume *view; !is_watched && (view = linux_share_next(files, &slot));) {
        for (const struct linux_volume *other = view->share->views; other; other = other->next_view) {
            is_watched |= other->kernel->files->watches != NULL;
        }
    }
    return is_watched;
}
