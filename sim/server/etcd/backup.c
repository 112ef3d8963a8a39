/* Reads the revision and index of an etcd snapshot: a bbolt database followed by its SHA-256. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#define BOLT_MAGIC UINT32_C(0xED0CDAED)

/* Byte offsets and sizes in bbolt's format. */
enum {
    PAGE_FLAGS = 8,
    PAGE_COUNT = 10,
    PAGE_HEAD = 16,
    ELEMENT_BYTES = 16,
    BUCKET_HEAD = 16,
    META_MAGIC = 16,
    META_PAGE_SIZE = 24,
    META_ROOT = 32,
    META_TRANSACTION = 64
};
enum { BRANCH_PAGE = 1, DEPTH_MAX = 32 };

struct database {
    struct base_bytes file;
    uint64_t page_bytes;
};

struct pair {
    struct base_bytes key;
    struct base_bytes value;
};

/* At most `size` bytes from `offset` on. Every access goes through here. */
static struct base_bytes slice(struct base_bytes bytes, uint64_t offset, uint64_t size)
{
    if (offset >= bytes.size) {
        return (struct base_bytes){0};
    }
    return (struct base_bytes){bytes.data + offset, size < bytes.size - offset ? size : bytes.size - offset};
}

/* Little-endian; missing bytes are zero. */
static uint64_t integer(struct base_bytes bytes, uint64_t offset, uint64_t size)
{
    struct base_bytes field = slice(bytes, offset, size);
    uint64_t value = 0;
    for (size_t i = 0; i < field.size; i++) {
        value |= (uint64_t)field.data[i] << 8 * i;
    }
    return value;
}

static uint64_t big_endian(struct base_bytes bytes)
{
    return __builtin_bswap64(integer(bytes, 0, 8));
}

static struct base_bytes page_at(const struct database *database, uint64_t number)
{
    return slice(database->file, number * database->page_bytes, UINT64_MAX);
}

/* The last pair of a tree whose key is not greater than `key`. */
static struct pair seek(const struct database *database, struct base_bytes page, struct base_bytes key)
{
    for (int depth = 0; depth < DEPTH_MAX; depth++) {
        bool is_branch = (integer(page, PAGE_FLAGS, 2) & BRANCH_PAGE) != 0;
        struct pair found = {0};
        for (uint64_t i = 0; i < integer(page, PAGE_COUNT, 2); i++) {
            /* Branch: position, key size, child. Leaf: flags, position, key size, value size. */
            struct base_bytes element = slice(page, PAGE_HEAD + i * ELEMENT_BYTES, UINT64_MAX);
            uint64_t position = integer(element, is_branch ? 0 : 4, 4);
            struct base_bytes own = slice(element, position, integer(element, is_branch ? 4 : 8, 4));
            if (base_bytes_compare(own, key) > 0) {
                break;
            }
            found.key = own;
            found.value = is_branch ? page_at(database, integer(element, 8, 8))
                                    : slice(element, position + own.size, integer(element, 12, 4));
        }
        if (!is_branch) {
            return found;
        }
        page = found.value;
    }
    return (struct pair){0};
}

static struct base_bytes get(const struct database *database, struct base_bytes page, const char *key)
{
    struct pair pair = seek(database, page, base_bytes_of(key));
    return base_bytes_equal(pair.key, base_bytes_of(key)) ? pair.value : (struct base_bytes){0};
}

/* A small bucket stores its only page inline. */
static struct base_bytes bucket(const struct database *database, struct base_bytes root, const char *name)
{
    struct base_bytes value = get(database, root, name);
    uint64_t number = integer(value, 0, 8);
    return number != 0 ? page_at(database, number) : slice(value, BUCKET_HEAD, UINT64_MAX);
}

static bool has_checksum(struct base_bytes file)
{
    struct base_sha256 sha;
    uint8_t digest[BASE_SHA256_SIZE];
    if (file.size <= sizeof digest) {
        return false;
    }
    base_sha256_init(&sha);
    base_sha256_put(&sha, slice(file, 0, file.size - sizeof digest));
    base_sha256_end(&sha, digest);
    return memcmp(digest, file.data + file.size - sizeof digest, sizeof digest) == 0;
}

struct member_backup_info etcd_read_database(struct base_bytes file)
{
    const struct database database = {file, integer(file, META_PAGE_SIZE, 4)};
    struct base_bytes second = page_at(&database, 1);
    bool is_second = integer(second, META_TRANSACTION, 8) > integer(file, META_TRANSACTION, 8);
    struct base_bytes root = page_at(&database, integer(is_second ? second : file, META_ROOT, 8));
    struct base_bytes meta = bucket(&database, root, "meta");
    /* Keys are revisions. A compaction may have removed the newest, if it was a deletion. */
    uint64_t written = big_endian(seek(&database, bucket(&database, root, "key"), base_bytes_of("\xff")).key);
    uint64_t compacted = big_endian(get(&database, meta, "finishedCompactRev"));
    uint64_t scheduled = big_endian(get(&database, meta, "scheduledCompactRev"));
    compacted = scheduled > compacted ? scheduled : compacted;
    uint64_t revision = written > compacted ? written : compacted;
    return (struct member_backup_info){.index = big_endian(get(&database, meta, "consistent_index")),
                                       .revision = revision > 0 ? (int64_t)revision : 1};
}

enum base_status etcd_read_backup(struct base_bytes file, struct member_backup_info *out)
{
    if (integer(file, META_MAGIC, 4) != BOLT_MAGIC) {
        return BASE_BACKUP_FOREIGN;
    }
    if (!has_checksum(file)) {
        return BASE_BACKUP_DAMAGED;
    }
    *out = etcd_read_database(file);
    return BASE_OK;
}
