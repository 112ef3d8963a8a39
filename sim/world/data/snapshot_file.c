/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/world/data/snapshot_file.h"

#include "core/base/sha256.h"
#include "sim/base/memory.h"
#include "sim/base/varint.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define EXPECTED ", expected a file of `etcdctl snapshot save`"
#define REVISION_MAX (INT64_MAX / 2)

enum { SECTOR_BYTES = 512 };

bool sim_snapshot_has_checksum(struct base_bytes bytes)
{
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    if (bytes.size <= sizeof digest) {
        return false;
    }
    bytes.size -= sizeof digest;
    base_sha256_init(&sha);
    base_sha256_put(&sha, bytes);
    base_sha256_end(&sha, digest);
    return memcmp(digest, bytes.data + bytes.size, sizeof digest) == 0;
}

int64_t sim_snapshot_compacted(const struct bolt_file *database)
{
    struct base_bytes meta = sim_bolt_bucket(database, "meta");
    uint64_t finished = sim_bolt_number(sim_bolt_get(database, meta, "finishedCompactRev"));
    uint64_t scheduled = sim_bolt_number(sim_bolt_get(database, meta, "scheduledCompactRev"));
    return (int64_t)(scheduled > finished ? scheduled : finished);
}

/* 0 if there is no record. */
static int64_t newest_record_revision(const struct bolt_file *database)
{
    return (int64_t)sim_bolt_number(sim_bolt_seek(database, sim_bolt_bucket(database, "key"), "\xff").key);
}

/* A compaction may have removed the newest record, if it was a deletion. */
int64_t sim_snapshot_revision(const struct bolt_file *database)
{
    int64_t written = newest_record_revision(database);
    int64_t compacted = sim_snapshot_compacted(database);
    int64_t revision = written > compacted ? written : compacted;
    return revision > 0 ? revision : 1;
}

/* etcdutl adds the bump to the newest record's revision (unsafeGetLatestRevision), which can be below the store's. */
int64_t sim_snapshot_bump(const struct bolt_file *database, int64_t requested)
{
    uint64_t shortfall =
        (uint64_t)sim_snapshot_revision(database) - (uint64_t)newest_record_revision(database);
    return (uint64_t)requested > shortfall ? requested - (int64_t)shortfall : 0;
}

/* --- contents --- */

/* mvccpb.KeyValue. protobuf-c would copy every value, and these must stay in the mapped file. */
static bool decode_record(struct base_bytes bytes, struct kv_record *out)
{
    enum { KEY = 0x0a, CREATED = 0x10, MODIFIED = 0x18, VERSION = 0x20, VALUE = 0x2a, LEASE = 0x30 };
    struct base_reader reader;
    base_reader_init(&reader, bytes);
    while (!reader.failed && base_reader_left(&reader) > 0) {
        uint64_t tag = sim_get_varint(&reader);
        uint64_t number = sim_get_varint(&reader);
        if ((tag == KEY || tag == VALUE) && number <= base_reader_left(&reader)) {
            *(tag == KEY ? &out->key : &out->value) = (struct base_bytes){bytes.data + reader.at, number};
            reader.at += number;
        } else if (tag == CREATED) {
            out->create_revision = (int64_t)number;
        } else if (tag == MODIFIED) {
            out->mod_revision = (int64_t)number;
        } else if (tag == VERSION) {
            out->version = (int64_t)number;
        } else if (tag == LEASE) {
            out->lease = (int64_t)number;
        } else {
            return false;
        }
    }
    return !reader.failed;
}

/* A record of any revision. */
struct change {
    struct kv_record record;
    uint32_t order;
    bool is_deletion;
};

struct changes {
    struct change *items;
    uint32_t count;
    uint32_t capacity;
    int64_t newest;
};

static bool add_change(void *context, struct bolt_pair pair)
{
    struct changes *changes = context;
    struct change change = {.order = changes->count,
                            .is_deletion = pair.key.size == SIM_REVISION_KEY_BYTES + 1};
    uint64_t revision = sim_bolt_number(pair.key);
    bool is_revision =
        (change.is_deletion || pair.key.size == SIM_REVISION_KEY_BYTES) && revision < REVISION_MAX;
    if (!is_revision || !decode_record(pair.value, &change.record)) {
        return false;
    }
    if (change.record.key.size == 0) { /* `snapshot restore --bump-revision` leaves an empty record. */
        return true;
    }

    changes->items = sim_grow(changes->items, &changes->capacity, changes->count + 1, sizeof change);
    changes->items[changes->count++] = change;
    changes->newest = (int64_t)revision;
    return change.is_deletion || change.record.mod_revision == (int64_t)revision;
}

static bool add_lease(void *context, struct bolt_pair pair)
{
    struct sim_snapshot_file *file = context;
    file->leases = sim_grow(file->leases, &file->lease_capacity, file->lease_count + 1, sizeof *file->leases);
    file->leases[file->lease_count++] = (int64_t)sim_bolt_number(pair.key);
    return pair.key.size == sizeof *file->leases;
}

static int compare_changes(const void *a, const void *b)
{
    const struct change *left = a;
    const struct change *right = b;
    int order = base_bytes_compare(left->record.key, right->record.key);
    return order != 0 ? order : (left->order > right->order) - (left->order < right->order);
}

static void keep_latest(struct changes *changes, struct sim_snapshot_file *file)
{
    if (changes->count == 0) {
        return;
    }
    qsort(changes->items, changes->count, sizeof *changes->items, compare_changes);
    for (uint32_t slot = 0; slot < changes->count; slot++) {
        const struct change *change = &changes->items[slot];
        bool is_latest =
            slot + 1 == changes->count || !base_bytes_equal(change->record.key, change[1].record.key);
        if (is_latest && !change->is_deletion) {
            file->records = sim_grow(file->records, &file->record_capacity, file->record_count + 1,
                                     sizeof *file->records);
            file->records[file->record_count++] = change->record;
        }
        sim_private_values_add(&file->values, change->record.value);
    }
    sim_private_values_sort(&file->values);
}

const char *sim_snapshot_parse(struct base_bytes bytes, struct sim_snapshot_file *out)
{
    *out = (struct sim_snapshot_file){.database = sim_bolt_open(bytes)};
    const struct bolt_file *database = &out->database;
    uint64_t page_bytes = database->page_bytes;
    if (page_bytes < SECTOR_BYTES || bytes.size % page_bytes != 0 || bytes.size < 2 * page_bytes) {
        return "the snapshot is damaged: its size is no whole number of pages";
    }
    struct base_bytes keys = sim_bolt_bucket(database, "key");
    struct base_bytes leases = sim_bolt_bucket(database, "lease");
    if (keys.size == 0 || leases.size == 0 || sim_bolt_bucket(database, "meta").size == 0) {
        return "found a bbolt database without etcd's buckets" EXPECTED;
    }

    struct changes changes = {0};
    bool is_good = sim_bolt_walk(database, keys, add_change, &changes) &&
                   sim_bolt_walk(database, leases, add_lease, out) &&
                   sim_snapshot_revision(database) < REVISION_MAX;
    if (is_good && changes.count > 0) { /* The branches' keys must lead to the newest record. */
        is_good = changes.newest <= sim_snapshot_revision(database);
    }
    keep_latest(&changes, out);
    free(changes.items);
    return is_good ? NULL : "the snapshot is damaged: it has a malformed page or record";
}

void sim_snapshot_release(struct sim_snapshot_file *file)
{
    free(file->records);
    free(file->leases);
    free(file->values.hashes);
}

/* --- the host's file --- */

static const char *map_file(const char *path, struct base_bytes *out)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        return strerror(errno);
    }

    struct stat status;
    const char *error = NULL;
    if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) {
        error = "found no regular file" EXPECTED;
    } else if (status.st_size == 0) {
        error = "found an empty file" EXPECTED;
    } else {
        out->size = (size_t)status.st_size;
        out->data = mmap(NULL, out->size, PROT_READ, MAP_PRIVATE, fd, 0);
        error = out->data == MAP_FAILED ? strerror(errno) : NULL;
    }
    (void)close(fd);
    return error;
}

static const char *verify_and_parse(struct base_bytes bytes, struct sim_snapshot_file *out)
{
    if (!sim_bolt_has_magic(bytes)) {
        return "found no etcd snapshot" EXPECTED;
    }
    if (bytes.size % SECTOR_BYTES == 0) {
        return "found a database without a checksum, such as a member's own or a truncated snapshot" EXPECTED;
    }
    if (!sim_snapshot_has_checksum(bytes)) {
        return "the snapshot is damaged or truncated: its SHA-256 checksum does not match";
    }
    return sim_snapshot_parse((struct base_bytes){bytes.data, bytes.size - BASE_SHA256_SIZE}, out);
}

const struct sim_snapshot_file *sim_snapshot_open(const char *path, const char **error)
{
    static struct sim_snapshot_file *opened;
    for (const struct sim_snapshot_file *file = opened; file; file = file->next) {
        if (strcmp(file->path, path) == 0) {
            return file;
        }
    }

    struct base_bytes bytes = {0};
    *error = map_file(path, &bytes);
    if (*error) {
        return NULL;
    }
    struct sim_snapshot_file file = {0};
    *error = verify_and_parse(bytes, &file);
    if (*error) {
        sim_snapshot_release(&file);
        (void)munmap((void *)(uintptr_t)bytes.data, bytes.size);
        return NULL;
    }

    file.path = memcpy(sim_allocate(strlen(path) + 1), path, strlen(path) + 1);
    file.checksum = (struct base_bytes){bytes.data + bytes.size - BASE_SHA256_SIZE, BASE_SHA256_SIZE};
    file.next = opened;
    opened = sim_allocate(sizeof *opened);
    *opened = file;
    return opened;
}
