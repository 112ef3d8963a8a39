/* A disk: fault model, and the device.
 *
 * The device serves one operation after another: each is done its latency after
 * the one before it. What it does to the page cache it does at once, so a process
 * reads what it wrote; a process that dies loses nothing but the answers.
 *
 * A sync puts what was changed before it was asked on the medium at the instant it
 * completes, and not before. A power loss leaves of all else any part:
 *  - of a file's unsynced writes any set of sectors: torn_write.c;
 *  - of the unsynced changes of names any part that makes sense alone: a lost
 *    creation loses the file with all that was synced of it, a lost rename leaves
 *    both names as they were, a lost removal brings the file back.
 * A write that fails may have written a prefix; then the file takes no more until
 * it is opened again. A failed sync loses what a power loss might, or nothing, and
 * shows it: the page cache has what the medium has. A full disk takes what fits
 * and refuses the rest; room that was allocated is there even then, and only a
 * power loss takes it back. A read that fails harms nothing. A lying disk answers
 * syncs and does nothing; the first honest sync makes good. Rot flips bits of what
 * is durable; a misdirected write puts a synced sector on another durable one.
 * Neither is ever reported: checksums must find them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/disk/disk.h"

#include "sim/base/memory.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/observer.h"
#include "sim/world/disk/posix.h"
#include "sim/world/disk/state.h"
#include "sim/world/disk/strict_state.h"
#include "sim/world/disk/volumes.h"
#include "sim/world/disk/watcher.h"

#include <assert.h>
#include <stdlib.h>

enum { PPM_ALL = 1000000 };

static void check(const struct disk_device *device)
{
    assert(device->count <= device->capacity);
    assert((device->capacity & (device->capacity - 1)) == 0);
}

static uint64_t now_ns(const struct sim_disk *disk)
{
    return disk->host->now(disk->host->context);
}

static uint64_t later(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

/* Two chances from one draw, each of 32 bits. */
static bool upper_chance(uint64_t draw, uint32_t ppm)
{
    return (draw >> 32) * PPM_ALL >> 32 < ppm;
}

static bool lower_chance(uint64_t draw, uint32_t ppm)
{
    return (draw & UINT32_MAX) * PPM_ALL >> 32 < ppm;
}

/* --- operations under way --- */

static struct disk_operation *operation_at(const struct disk_device *device, uint32_t place)
{
    assert(place < device->count);
    return &device->operations[(device->head + place) & (device->capacity - 1)];
}

static void grow_operations(struct disk_device *device)
{
    uint32_t capacity = device->capacity == 0 ? 16 : device->capacity * 2;
    struct disk_operation *operations = sim_allocate(capacity * sizeof operations[0]);
    for (uint32_t i = 0; i < device->count; i++) {
        operations[i] = *operation_at(device, i);
    }
    free(device->operations);
    device->operations = operations;
    device->capacity = capacity;
    device->head = 0;
}

static struct disk_device *device_of(struct sim_disk *disk, bool is_log)
{
    return &disk->devices[is_log && disk->is_log_apart ? SIM_DISK_LOG : SIM_DISK_DATA];
}

/* Is a component "wal", or "wal.tmp", under which name etcd creates that directory? */
static bool has_wal_component(const char *name)
{
    for (size_t size; *name != '\0'; name += size + (name[size] == '/')) {
        size = strcspn(name, "/");
        if ((size == 3 || size == 7) && memcmp(name, "wal.tmp", size) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_log_name(const struct sim_disk *disk, const char *name)
{
    if (disk->has_journal) {
        return has_wal_component(name);
    }
    const char *end = strchr(name, '/');
    size_t size = end ? (size_t)(end - name) : strlen(name);
    return (size == 3 && memcmp(name, "wal", 3) == 0) || (size == 4 && memcmp(name, "core", 4) == 0);
}

static struct disk_operation *ask(struct sim_disk *disk, bool is_log, uint64_t token, uint64_t latency_ns,
                                  enum disk_status status)
{
    struct disk_device *device = device_of(disk, is_log);
    if (device->count == device->capacity) {
        grow_operations(device);
    }
    uint64_t start = later(later(now_ns(disk), device->free_ns), device->stalled_ns);
    disk->has_stalled_operation |= device->stalled_ns > now_ns(disk);
    device->free_ns = start + latency_ns;
    device->count++;
    sim_disk_note_status(disk, status);
    struct disk_operation *operation = operation_at(device, device->count - 1);
    *operation = (struct disk_operation){
        .token = token,
        .due_ns = device->free_ns,
        .status = status,
        .inode = DISK_NO_SLOT,
        .directory = DISK_NO_SLOT,
        .takes_time = latency_ns > 0,
        .asked_ns = now_ns(disk),
    };
    check(device);
    return operation;
}

static void note_write_status(struct sim_disk *disk, enum disk_status status)
{
    if (status == DISK_IO_ERROR || status == DISK_FULL) {
        struct sim_disk *device = sim_disk_device(disk);
        device->damage.failed_write_count++;
        device->damage.failed_write_ns = device->host->now(device->host->context);
    }
}

static void ask_write(struct sim_disk *disk, const char *verb, bool is_log, uint64_t token,
                      enum disk_status status)
{
    uint64_t latency = sim_dist_draw(&disk->behaviour.write, disk->random);
    struct disk_operation *operation = ask(disk, is_log, token, latency, status);
    note_write_status(disk, status);
    operation->verb = verb;
    operation->name = disk->change_name;
    operation->new_name = disk->change_new_name;
    disk->last_status = status;
    sim_disk_watch_after(disk, disk->ticket);
}

static struct disk_operation pop_operation(struct disk_device *device)
{
    struct disk_operation operation = *operation_at(device, 0);
    device->head = (device->head + 1) & (device->capacity - 1);
    device->count--;
    return operation;
}

/* The fault model of posix.h. A file's sync fails only for its data. */
static void finish_journalled(struct sim_disk *disk, const struct disk_operation *operation)
{
    bool is_file = operation->kind == DISK_OPERATION_SYNC;
    if (operation->status == DISK_OK ? operation->is_lie : !is_file) {
        return;
    }
    if (disk->strict) {
        sim_disk_strict_synced(disk, operation);
    } else if (disk->is_ordered) {
        sim_disk_names_commit(disk, operation->journal_end);
    } else {
        const char *directory = is_file ? NULL : sim_disk_name(disk, operation->inode + 1);
        if (!is_file && operation->inode == DISK_NO_SLOT && operation->directory != DISK_NO_SLOT) {
            directory = disk->directories[operation->directory].text; /* An image or a mount has it. */
        }
        sim_disk_names_commit_own(disk, operation->inode, directory, operation->journal_end);
    }
    if (is_file && operation->status == DISK_OK) {
        sim_disk_file_synced(disk, &disk->inodes[operation->inode], operation->upto);
    } else if (is_file) {
        struct sim_random random;
        sim_random_init(&random, operation->chance, 0, 0, SIM_FOR_DISK);
        sim_disk_unwritten_fail(disk, &disk->inodes[operation->inode], operation->upto, &random);
    }
}

/* What a sync does to the medium, now that it completes. */
static void finish(struct sim_disk *disk, const struct disk_operation *operation)
{
    if (operation->kind == DISK_OPERATION_OTHER) {
        return;
    }
    disk->syncs++;
    disk->has_lied |= operation->is_lie;
    sim_disk_device(disk)->damage.has_bad_data |= operation->status == DISK_IO_ERROR;
    sim_disk_device(disk)->damage.failed_sync_count += operation->status == DISK_IO_ERROR;
    if (disk->has_journal) {
        finish_journalled(disk, operation);
        return;
    }
    bool is_effective = operation->status == DISK_OK && !operation->is_lie;
    if (operation->kind == DISK_OPERATION_SYNC_DIRECTORY) {
        if (is_effective) {
            sim_disk_names_synced(disk, operation->directory, operation->upto);
        }
        return;
    }
    if (is_effective) {
        sim_disk_file_synced(disk, &disk->inodes[operation->inode], operation->upto);
    } else if (operation->status == DISK_IO_ERROR && (operation->chance & 1) == 1) {
        struct sim_random random;
        sim_random_init(&random, operation->chance, 0, 0, SIM_FOR_DISK);
        sim_disk_file_lose(disk, operation->inode, operation->upto, &random);
    }
}

static void finish_and_report(struct sim_disk *disk, const struct disk_operation *operation)
{
    finish(disk, operation);
    if (operation->is_of_write) {
        note_write_status(disk, operation->status);
    }
    if (operation->kind != DISK_OPERATION_OTHER) {
        struct sim_disk_effect effect = {.kind = SIM_DISK_SYNCED, .file = operation->inode + 1};
        if (operation->is_lie || operation->status != DISK_OK) {
            effect.kind = SIM_DISK_SYNC_FAILED;
        }
        sim_disk_report(disk, effect);
    }
}

void sim_disk_tie_sync_to_write(struct sim_disk *disk, uint64_t token)
{
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        for (uint32_t place = 0; place < disk->devices[part].count; place++) {
            struct disk_operation *operation = operation_at(&disk->devices[part], place);
            operation->is_of_write |= operation->token == token && operation->kind == DISK_OPERATION_SYNC;
        }
    }
}

void sim_disk_finish_tied_syncs(struct sim_disk *disk)
{
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        for (uint32_t place = 0; place < disk->devices[part].count; place++) {
            const struct disk_operation *operation = operation_at(&disk->devices[part], place);
            if (operation->is_of_write) {
                finish_and_report(operation->volume ? operation->volume : disk, operation);
            }
        }
    }
}

/* The device whose first operation is complete the earliest, or NULL. */
static struct disk_device *first_done(struct sim_disk *disk, uint64_t now)
{
    struct disk_device *first = NULL;
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        struct disk_device *device = &disk->devices[part];
        bool is_done = device->count > 0 && operation_at(device, 0)->due_ns <= now;
        if (is_done && (!first || operation_at(device, 0)->due_ns < operation_at(first, 0)->due_ns)) {
            first = device;
        }
    }
    return first;
}

bool sim_disk_take(struct sim_disk *disk, struct sim_disk_done *out)
{
    uint64_t now = now_ns(disk);
    if (now >= disk->armed_ns) {
        disk->armed_ns = UINT64_MAX;
    }
    struct disk_device *device = first_done(disk, now);
    if (!device) {
        return false;
    }
    if (operation_at(device, 0)->volume) {
        disk = operation_at(device, 0)->volume;
    }
    if (!sim_disk_watch_before(disk, operation_at(device, 0)->ticket)) {
        return false;
    }
    struct disk_operation operation = pop_operation(device);
    finish_and_report(disk, &operation);
    sim_disk_watch_after(disk, operation.ticket);
    if (operation.inode != DISK_NO_SLOT) {
        sim_disk_inode_drop(disk, operation.inode);
    }
    *out = (struct sim_disk_done){.token = operation.token,
                                  .status = operation.status,
                                  .verb = operation.verb,
                                  .name = operation.name,
                                  .new_name = operation.new_name,
                                  .is_on_volume = operation.volume != NULL,
                                  .took_ns = now - operation.asked_ns};
    return true;
}

/* The first operation that takes time answers for those before it; if none does,
 * the last one. */
static void settle_device(struct sim_disk *disk, const struct disk_device *device)
{
    if (device->count == 0) {
        return;
    }
    uint32_t place = 0;
    while (place + 1 < device->count && !operation_at(device, place)->takes_time) {
        place++;
    }
    uint64_t due = later(operation_at(device, place)->due_ns, now_ns(disk));
    if (due < disk->armed_ns) {
        disk->armed_ns = due;
        disk->host->arm(disk->host->context, due);
    }
}

void sim_disk_settle(struct sim_disk *disk)
{
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        settle_device(disk, &disk->devices[part]);
    }
}

uint64_t sim_disk_stalled_until(const struct sim_disk *disk, enum sim_disk_part part)
{
    return disk->devices[part].stalled_ns;
}

bool sim_disk_has_stalled_operation(const struct sim_disk *disk)
{
    return disk->has_stalled_operation;
}

void sim_disk_unstall(struct sim_disk *disk)
{
    uint64_t now = now_ns(disk);
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        struct disk_device *device = &disk->devices[part];
        if (device->stalled_ns <= now) {
            continue;
        }
        uint64_t left = device->stalled_ns - now;
        device->stalled_ns = now;
        for (uint32_t i = 0; i < device->count; i++) {
            operation_at(device, i)->due_ns -= left; /* All of them wait for the stall's end at least. */
        }
        device->free_ns -= left;
    }
    sim_disk_settle(disk);
}

static uint64_t earlier_by(uint64_t time_ns, uint64_t saved_ns, uint64_t earliest_ns)
{
    if (time_ns <= earliest_ns) {
        return time_ns;
    }
    return time_ns - disk_least(saved_ns, time_ns - earliest_ns);
}

void sim_disk_hasten(struct sim_disk *disk, uint64_t saved_ns)
{
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        struct disk_device *device = &disk->devices[part];
        uint64_t earliest_ns = later(now_ns(disk), device->stalled_ns);
        for (uint32_t i = 0; i < device->count; i++) {
            struct disk_operation *operation = operation_at(device, i);
            operation->due_ns = earlier_by(operation->due_ns, saved_ns, earliest_ns);
        }
        device->free_ns = earlier_by(device->free_ns, saved_ns, earliest_ns);
    }
    sim_disk_settle(disk);
}

void sim_disk_stall_part(struct sim_disk *disk, enum sim_disk_part part, uint64_t duration_ns)
{
    struct disk_device *device = &disk->devices[part];
    uint64_t now = now_ns(disk);
    uint64_t from = later(now, device->stalled_ns);
    uint64_t until = now + duration_ns;
    if (until <= from) {
        return;
    }
    device->stalled_ns = until;
    disk->has_stalled_operation |= device->count > 0;
    for (uint32_t i = 0; i < device->count; i++) {
        struct disk_operation *operation = operation_at(device, i);
        operation->due_ns = later(operation->due_ns, from) + (until - from);
    }
    device->free_ns = later(device->free_ns, from) + (until - from);
}

void sim_disk_stall(struct sim_disk *disk, uint64_t duration_ns)
{
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        sim_disk_stall_part(disk, (enum sim_disk_part)part, duration_ns);
    }
}

void sim_disk_set_log_apart(struct sim_disk *disk, bool is_apart)
{
    assert(!sim_disk_is_busy(disk));
    disk->is_log_apart = is_apart;
}

bool sim_disk_is_log_apart(const struct sim_disk *disk)
{
    return disk->is_log_apart;
}

/* --- bytes --- */

enum disk_status sim_disk_open(struct sim_disk *disk, const char *name, disk_file *file, uint64_t *size_bytes)
{
    uint32_t slot = sim_disk_name_find(disk, name);
    if (slot == DISK_NO_SLOT) {
        return DISK_NOT_FOUND;
    }
    sim_disk_inode_keep(disk, slot);
    disk->inodes[slot].open_count++;
    disk->inodes[slot].has_failed = false;
    disk->inodes[slot].is_log = is_log_name(disk, name);
    *file = slot + 1;
    *size_bytes = disk->inodes[slot].size;
    return DISK_OK;
}

uint64_t sim_disk_size(const struct sim_disk *disk, const char *name)
{
    uint32_t slot = sim_disk_name_find(disk, name);
    return slot == DISK_NO_SLOT ? 0 : disk->inodes[slot].size;
}

enum disk_status sim_disk_read(struct sim_disk *disk, disk_file file, uint64_t offset, void *bytes,
                               size_t size, size_t *got)
{
    const struct disk_inode *inode = sim_disk_inode_of(disk, file);
    bool fails = sim_random_ppm(disk->random, sim_disk_device(disk)->behaviour.read_error_ppm);
    if (fails && !inode->is_installed && !inode->is_spared) {
        sim_disk_note_status(disk, DISK_IO_ERROR);
        return DISK_IO_ERROR;
    }
    uint64_t left = offset < inode->size ? inode->size - offset : 0;
    *got = left < size ? (size_t)left : size;
    sim_disk_note_read(disk, inode, offset, *got);
    sim_disk_bytes_read(inode, offset, bytes, *got);
    return DISK_OK;
}

void sim_disk_close(struct sim_disk *disk, disk_file file)
{
    sim_disk_inode_of(disk, file)->open_count--;
    sim_disk_inode_drop(disk, file - 1);
}

disk_file sim_disk_reserve(struct sim_disk *disk)
{
    uint32_t slot = sim_disk_inode_new(disk);
    disk->inodes[slot].open_count = 1;
    return slot + 1;
}

/* How far a failing write of `size` bytes gets. */
static size_t partial(uint64_t draw, size_t size)
{
    struct sim_random random;
    sim_random_init(&random, draw, 0, 0, SIM_FOR_DISK);
    return (size_t)sim_random_below(&random, (uint64_t)size + 1);
}

/* Linux copies whole pages into its cache. So a write over existing data that fails has stopped between two pages, and
 * a program may rely on a small record that it overwrites in place. The zeros of a preallocated file are such data. */
static size_t stop_between_pages(const struct sim_disk *disk, const struct disk_inode *inode, uint64_t offset,
                                 size_t size)
{
    uint64_t end = offset + size;
    if (!disk->has_journal || end >= inode->size) {
        return size;
    }

    uint64_t page_start = end - end % DISK_PAGE_BYTES;
    return page_start > offset ? (size_t)(page_start - offset) : 0;
}

/* How much more space a file needs to hold a range. */
static uint64_t space_needed(struct sim_disk *disk, const struct disk_inode *inode, uint64_t from,
                             uint64_t end)
{
    if (inode->is_sparse) {
        return sim_disk_space_prepare(disk, inode, from, end);
    }
    uint64_t held = sim_disk_file_used_bytes(inode);
    return end > held ? end - held : 0;
}

void sim_disk_write(struct sim_disk *disk, uint64_t token, disk_file file, uint64_t offset,
                    struct base_bytes bytes, const struct disk_tag *tags, uint32_t tag_count)
{
    struct sim_disk_change change = {.verb = "write",
                                     .file = file,
                                     .page_count = sim_disk_page_count(offset, bytes.size)};
    if (!sim_disk_watch_begin(disk, change)) {
        return;
    }
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    const struct sim_disk_behaviour *behaviour = sim_disk_faults(disk);
    uint64_t draw = sim_random_u64(disk->random);
    bool fails = upper_chance(draw, behaviour->write_error_ppm) || inode->has_failed;
    bool goes_astray = lower_chance(draw, behaviour->misdirect_ppm);
    uint64_t more = space_needed(disk, inode, offset, offset + bytes.size);
    bool is_full = behaviour->full_bytes > 0 && more > 0 && disk->used_bytes + more > behaviour->full_bytes;
    if (!fails && !is_full) {
        disk->written_bytes += bytes.size;
        (void)sim_disk_transfer(disk, file, bytes.size);
        sim_disk_file_write(disk, inode, offset, bytes, goes_astray ? draw : 0);
        sim_disk_file_tag(inode, tags, tag_count);
        for (uint32_t i = 0; disk->host->written && i < tag_count; i++) {
            disk->host->written(disk->host->context, &tags[i]);
        }
        ask_write(disk, "write", inode->is_log, token, DISK_OK);
        return;
    }
    if (!inode->has_failed) {
        uint64_t lacking = is_full ? disk->used_bytes + more - behaviour->full_bytes : 0;
        lacking = inode->is_sparse ? disk_least(lacking, more) : lacking;
        size_t fitting = lacking < bytes.size ? bytes.size - (size_t)lacking : 0;
        size_t drawn = stop_between_pages(disk, inode, offset, partial(draw, fitting));
        if (is_full) {
            fitting = stop_between_pages(disk, inode, offset, fitting);
        }
        size_t size = fails ? sim_disk_choose_data(disk, drawn, 0, fitting) : fitting;
        disk->last_written_bytes = size;
        if (size > 0) {
            sim_disk_file_write(disk, inode, offset, (struct base_bytes){bytes.data, size}, 0);
        }
    }
    ask_write(disk, "write", inode->is_log, token, fails ? DISK_IO_ERROR : DISK_FULL);
    inode->has_failed = !disk->has_journal;
}

void sim_disk_append(struct sim_disk *disk, uint64_t token, disk_file file, struct base_bytes bytes,
                     const struct disk_tag *tags, uint32_t tag_count)
{
    sim_disk_write(disk, token, file, sim_disk_inode_of(disk, file)->size, bytes, tags, tag_count);
}

void sim_disk_truncate(struct sim_disk *disk, uint64_t token, disk_file file, uint64_t size_bytes)
{
    if (!sim_disk_watch_begin(disk, (struct sim_disk_change){.verb = "truncate", .file = file})) {
        return;
    }
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    uint64_t draw = sim_random_u64(disk->random);
    bool fails = upper_chance(draw, sim_disk_faults(disk)->write_error_ppm) || inode->has_failed;
    if (fails) {
        inode->has_failed = !disk->has_journal;
    } else {
        sim_disk_file_truncate(disk, inode, size_bytes);
    }
    ask_write(disk, "truncate", inode->is_log, token, fails ? DISK_IO_ERROR : DISK_OK);
}

static void allocate(struct sim_disk *disk, uint64_t token, disk_file file, uint64_t from,
                     uint64_t size_bytes)
{
    if (!sim_disk_watch_begin(disk, (struct sim_disk_change){.verb = "allocate", .file = file})) {
        return;
    }
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    uint64_t draw = sim_random_u64(disk->random);
    bool fails = upper_chance(draw, sim_disk_faults(disk)->write_error_ppm) || inode->has_failed;
    uint64_t more = space_needed(disk, inode, from, size_bytes);
    uint64_t full = sim_disk_faults(disk)->full_bytes;
    bool is_full = full > 0 && more > 0 && disk->used_bytes + more > full;
    if (!fails && !is_full) {
        sim_disk_space_set(disk, inode, from, size_bytes, true);
        sim_disk_file_allocate(disk, inode,
                               inode->is_sparse ? later(inode->allocated, size_bytes) : size_bytes);
    }
    ask_write(disk, "allocate", inode->is_log, token, fails ? DISK_IO_ERROR : is_full ? DISK_FULL : DISK_OK);
}

void sim_disk_allocate(struct sim_disk *disk, uint64_t token, disk_file file, uint64_t size_bytes)
{
    allocate(disk, token, file, 0, size_bytes);
}

void sim_disk_hold_log_room(struct sim_disk *disk, disk_file file, uint64_t size_bytes)
{
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    if (inode->is_log && inode->allocated != size_bytes) {
        sim_disk_file_allocate(disk, inode, size_bytes);
    }
}

void sim_disk_reserve_range(struct sim_disk *disk, disk_file file, uint64_t from, uint64_t end)
{
    allocate(disk, 0, file, from, end);
}

/* A sync of whatever kind; the caller fills in of what. */
static struct disk_operation *ask_sync(struct sim_disk *disk, bool is_log, uint64_t token, disk_file file,
                                       const char *directory)
{
    uint32_t ticket = sim_disk_watch_request(
        disk, (struct sim_disk_change){.verb = "sync", .file = file, .name = directory, .is_sync = true});
    struct sim_disk *device = sim_disk_device(disk);
    uint64_t chance = sim_random_u64(device->random);
    uint64_t latency = sim_dist_draw(&device->behaviour.sync, device->random);
    bool fails = upper_chance(chance, device->behaviour.sync_error_ppm);
    struct disk_operation *operation = ask(device, is_log, token, latency, fails ? DISK_IO_ERROR : DISK_OK);
    operation->volume = disk->carrier ? disk : NULL;
    operation->chance = chance;
    operation->is_lie = device->behaviour.is_lying;
    operation->verb = "fsync";
    operation->name = disk->change_name;
    operation->ticket = ticket;
    operation->journal_next = disk->name_change_next;
    return operation;
}

static void sync_file(struct sim_disk *disk, uint64_t token, disk_file file, bool is_data_only)
{
    const struct disk_inode *inode = sim_disk_inode_of(disk, file);
    struct disk_operation *operation = ask_sync(disk, inode->is_log, token, file, NULL);
    operation->kind = DISK_OPERATION_SYNC;
    operation->inode = file - 1;
    operation->journal_end = inode->journal_end;
    operation->upto = inode->change_first + inode->change_count;
    operation->is_data_only = is_data_only;
    sim_disk_inode_keep(disk, file - 1);
}

void sim_disk_sync(struct sim_disk *disk, uint64_t token, disk_file file)
{
    sync_file(disk, token, file, false);
}

void sim_disk_sync_data(struct sim_disk *disk, uint64_t token, disk_file file)
{
    sync_file(disk, token, file, true);
}

/* --- names --- */

enum disk_status sim_disk_list(struct sim_disk *disk, const char *directory,
                               void (*visit)(void *visitor, const char *name), void *visitor)
{
    size_t length = strlen(directory);
    if (length > 0 && sim_disk_directory_find(disk, directory) == DISK_NO_SLOT) {
        return DISK_NOT_FOUND;
    }
    for (uint32_t i = 0; i < disk->name_count; i++) {
        const char *bare = disk->names[i].text;
        if (length > 0) {
            if (strncmp(bare, directory, length) != 0 || bare[length] != '/') {
                continue;
            }
            bare += length + 1;
        }
        if (!strchr(bare, '/')) {
            visit(visitor, bare);
        }
    }
    return DISK_OK;
}

/* Creation, renaming and removal all fail like writes, and then do nothing. */
static bool name_fails(struct sim_disk *disk)
{
    uint64_t draw = sim_random_u64(disk->random);
    return upper_chance(draw, sim_disk_faults(disk)->write_error_ppm);
}

void sim_disk_create(struct sim_disk *disk, uint64_t token, disk_file file, const char *name)
{
    if (!sim_disk_watch_begin(disk, (struct sim_disk_change){.verb = "create", .name = name})) {
        return;
    }
    struct disk_inode *inode = sim_disk_inode_of(disk, file);
    enum disk_status status = DISK_OK;
    bool fails = name_fails(disk);
    inode->is_log = is_log_name(disk, name);
    if (fails) {
        status = DISK_IO_ERROR;
    } else if (sim_disk_name_find(disk, name) != DISK_NO_SLOT) {
        status = DISK_EXISTS;
    } else {
        inode->is_spared |= disk->is_sparing;
        sim_disk_name_create(disk, name, file - 1);
    }
    inode->has_failed = inode->has_failed || (status != DISK_OK && !disk->has_journal);
    ask_write(disk, "create", inode->is_log, token, status);
}

void sim_disk_rename(struct sim_disk *disk, uint64_t token, const char *from, const char *to)
{
    if (!sim_disk_watch_begin(disk,
                              (struct sim_disk_change){.verb = "rename", .name = from, .new_name = to})) {
        return;
    }
    bool fails = name_fails(disk);
    bool is_there = sim_disk_name_find(disk, from) != DISK_NO_SLOT;
    if (is_there && !fails) {
        sim_disk_name_rename(disk, from, to);
    }
    enum disk_status status = fails ? DISK_IO_ERROR : is_there ? DISK_OK : DISK_NOT_FOUND;
    ask_write(disk, "rename", is_log_name(disk, to), token, status);
}

void sim_disk_remove(struct sim_disk *disk, uint64_t token, const char *name)
{
    if (!sim_disk_watch_begin(disk, (struct sim_disk_change){.verb = "remove", .name = name})) {
        return;
    }
    bool fails = name_fails(disk);
    bool is_there = sim_disk_name_find(disk, name) != DISK_NO_SLOT;
    if (is_there && !fails) {
        sim_disk_name_remove(disk, name);
    }
    enum disk_status status = fails ? DISK_IO_ERROR : is_there ? DISK_OK : DISK_NOT_FOUND;
    ask_write(disk, "remove", is_log_name(disk, name), token, status);
}

void sim_disk_sync_directory(struct sim_disk *disk, uint64_t token, const char *directory)
{
    struct disk_operation *operation = ask_sync(disk, is_log_name(disk, directory), token, 0, directory);
    operation->directory = sim_disk_directory_find(disk, directory);
    operation->upto = disk->name_change_next;
    operation->journal_end = disk->name_change_next;
    if (operation->directory == DISK_NO_SLOT && !disk->has_journal) {
        operation->status = DISK_NOT_FOUND;
        return;
    }
    operation->kind = DISK_OPERATION_SYNC_DIRECTORY;
    operation->inode = disk->has_journal ? sim_disk_name_find(disk, directory) : DISK_NO_SLOT;
    if (operation->inode != DISK_NO_SLOT) {
        sim_disk_inode_keep(disk, operation->inode);
    }
}

/* --- the table --- */

static enum disk_status table_list(void *context, const char *directory,
                                   void (*visit)(void *visitor, const char *name), void *visitor)
{
    return sim_disk_list(context, directory, visit, visitor);
}

static enum disk_status table_open(void *context, const char *name, disk_file *file, uint64_t *size_bytes)
{
    return sim_disk_open(context, name, file, size_bytes);
}

static enum disk_status table_read(void *context, disk_file file, uint64_t offset, void *bytes, size_t size,
                                   size_t *got)
{
    return sim_disk_read(context, file, offset, bytes, size, got);
}

static void table_close(void *context, disk_file file)
{
    sim_disk_close(context, file);
}

static disk_file table_create(void *context, uint64_t token, const char *name)
{
    disk_file file = sim_disk_reserve(context);
    sim_disk_create(context, token, file, name);
    return file;
}

static void table_append(void *context, uint64_t token, disk_file file, struct base_bytes bytes,
                         const struct disk_tag *tags, uint32_t tag_count)
{
    sim_disk_append(context, token, file, bytes, tags, tag_count);
}

static void table_write(void *context, uint64_t token, disk_file file, uint64_t offset,
                        struct base_bytes bytes, const struct disk_tag *tags, uint32_t tag_count)
{
    sim_disk_write(context, token, file, offset, bytes, tags, tag_count);
}

static void table_truncate(void *context, uint64_t token, disk_file file, uint64_t size_bytes)
{
    sim_disk_truncate(context, token, file, size_bytes);
}

static void table_allocate(void *context, uint64_t token, disk_file file, uint64_t size_bytes)
{
    sim_disk_allocate(context, token, file, size_bytes);
}

static void table_sync(void *context, uint64_t token, disk_file file)
{
    sim_disk_sync(context, token, file);
}

static void table_rename(void *context, uint64_t token, const char *from, const char *to)
{
    sim_disk_rename(context, token, from, to);
}

static void table_remove(void *context, uint64_t token, const char *name)
{
    sim_disk_remove(context, token, name);
}

static void table_sync_directory(void *context, uint64_t token, const char *directory)
{
    sim_disk_sync_directory(context, token, directory);
}

const struct disk *sim_disk_table(struct sim_disk *disk)
{
    disk->table = (struct disk){
        .context = disk,
        .list = table_list,
        .open = table_open,
        .read = table_read,
        .close = table_close,
        .create = table_create,
        .append = table_append,
        .write = table_write,
        .truncate = table_truncate,
        .allocate = table_allocate,
        .sync = table_sync,
        .rename = table_rename,
        .remove = table_remove,
        .sync_directory = table_sync_directory,
    };
    return &disk->table;
}

/* --- numbers --- */

void sim_disk_behave(struct sim_disk *disk, const struct sim_disk_behaviour *behaviour)
{
    disk->behaviour = *behaviour;
}

const struct sim_disk_behaviour *sim_disk_behaviour(const struct sim_disk *disk)
{
    return &disk->behaviour;
}

uint64_t sim_disk_used_bytes(const struct sim_disk *disk)
{
    return disk->used_bytes - sim_disk_space_removed(disk);
}

uint64_t sim_disk_written_bytes(const struct sim_disk *disk)
{
    return disk->written_bytes;
}

uint64_t sim_disk_syncs(const struct sim_disk *disk)
{
    return disk->syncs;
}

bool sim_disk_is_busy(const struct sim_disk *disk)
{
    return disk->devices[SIM_DISK_DATA].count > 0 || disk->devices[SIM_DISK_LOG].count > 0;
}

uint64_t sim_disk_waiting_since(const struct sim_disk *disk)
{
    uint64_t since_ns = UINT64_MAX;
    for (uint32_t part = 0; part < SIM_DISK_PART_COUNT; part++) {
        const struct disk_device *device = &disk->devices[part];
        if (device->count > 0 && device->operations[device->head].asked_ns < since_ns) {
            since_ns = device->operations[device->head].asked_ns;
        }
    }
    return since_ns;
}

const char *sim_disk_name(const struct sim_disk *disk, disk_file file)
{
    const char *name = sim_disk_name_of(disk, file);
    if (!name) {
        return "";
    }
    return name;
}
