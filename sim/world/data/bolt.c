/* The layout is that of bbolt's page.go and db.go, format version 2. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/data/bolt.h"

#include <assert.h>

#define MAGIC UINT32_C(0xED0CDAED)

/* Byte offsets and sizes. */
enum { PAGE_FLAGS = 8, PAGE_COUNT = 10, PAGE_OVERFLOW = 12, PAGE_HEAD = 16, ELEMENT_BYTES = 16 };
enum {
    META_MAGIC = 16,
    META_VERSION = 20,
    META_PAGE_SIZE = 24,
    META_ROOT = 32,
    META_FREELIST = 48,
    META_PAGE_COUNT = 56,
    META_TRANSACTION = 64,
    META_CHECKSUM = 72
};
enum { BRANCH_PAGE = 1, LEAF_PAGE = 2, META_PAGE = 4, VERSION = 2, DEPTH_MAX = 32 };

/* --- reading --- */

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

uint64_t sim_bolt_number(struct base_bytes bytes)
{
    return __builtin_bswap64(integer(bytes, 0, 8));
}

static struct base_bytes page_at(const struct bolt_file *file, uint64_t number)
{
    return slice(file->bytes, number * file->page_bytes, UINT64_MAX);
}

static bool is_branch(struct base_bytes page)
{
    return (integer(page, PAGE_FLAGS, 2) & BRANCH_PAGE) != 0;
}

/* A branch's element is position, key size and child. A leaf's is flags, position, key size and value size. */
static struct bolt_pair pair_at(const struct bolt_file *file, struct base_bytes page, uint64_t slot)
{
    struct base_bytes element = slice(page, PAGE_HEAD + slot * ELEMENT_BYTES, UINT64_MAX);
    if (is_branch(page)) {
        return (struct bolt_pair){slice(element, integer(element, 0, 4), integer(element, 4, 4)),
                                  page_at(file, integer(element, 8, 8))};
    }
    uint64_t position = integer(element, 4, 4);
    struct base_bytes key = slice(element, position, integer(element, 8, 4));
    return (struct bolt_pair){key, slice(element, position + key.size, integer(element, 12, 4))};
}

/* A small bucket stores its only page inline. */
static struct base_bytes top_page(const struct bolt_file *file, struct base_bytes bucket)
{
    uint64_t number = integer(bucket, 0, 8);
    return number != 0 ? page_at(file, number) : slice(bucket, BOLT_BUCKET_BYTES, UINT64_MAX);
}

bool sim_bolt_has_magic(struct base_bytes bytes)
{
    return integer(bytes, META_MAGIC, 4) == MAGIC;
}

struct bolt_file sim_bolt_open(struct base_bytes bytes)
{
    struct bolt_file file = {.bytes = bytes, .page_bytes = integer(bytes, META_PAGE_SIZE, 4)};
    struct base_bytes second = page_at(&file, 1);
    bool is_second = integer(second, META_TRANSACTION, 8) > integer(bytes, META_TRANSACTION, 8);
    file.root = slice(is_second ? second : bytes, META_ROOT, BOLT_BUCKET_BYTES);
    return file;
}

struct bolt_pair sim_bolt_seek(const struct bolt_file *file, struct base_bytes bucket, const char *key)
{
    struct base_bytes page = top_page(file, bucket);
    for (int depth = 0; depth < DEPTH_MAX; depth++) {
        struct bolt_pair found = {0};
        for (uint64_t slot = 0; slot < integer(page, PAGE_COUNT, 2); slot++) {
            struct bolt_pair pair = pair_at(file, page, slot);
            if (base_bytes_compare(pair.key, base_bytes_of(key)) > 0) {
                break;
            }
            found = pair;
        }
        if (!is_branch(page)) {
            return found;
        }
        page = found.value;
    }
    return (struct bolt_pair){0};
}

struct base_bytes sim_bolt_get(const struct bolt_file *file, struct base_bytes bucket, const char *key)
{
    struct bolt_pair pair = sim_bolt_seek(file, bucket, key);
    return base_bytes_equal(pair.key, base_bytes_of(key)) ? pair.value : (struct base_bytes){0};
}

struct base_bytes sim_bolt_bucket(const struct bolt_file *file, const char *name)
{
    return sim_bolt_get(file, file->root, name);
}

struct walk {
    const struct bolt_file *file;
    bool (*visit)(void *context, struct bolt_pair pair);
    void *context;
    struct base_bytes last_key;
};

/* Keys must ascend and only the top page may be empty, so no page is visited twice. */
static bool walk_page(struct walk *walk, struct base_bytes page, int depth)
{
    uint64_t flags = integer(page, PAGE_FLAGS, 2);
    uint64_t count = integer(page, PAGE_COUNT, 2);
    bool is_good =
        (flags == BRANCH_PAGE || flags == LEAF_PAGE) && depth < DEPTH_MAX && (count > 0 || depth == 0);
    for (uint64_t slot = 0; is_good && slot < count; slot++) {
        struct bolt_pair pair = pair_at(walk->file, page, slot);
        if (flags == BRANCH_PAGE) {
            is_good = walk_page(walk, pair.value, depth + 1);
        } else {
            is_good = base_bytes_compare(pair.key, walk->last_key) > 0 && walk->visit(walk->context, pair);
            walk->last_key = pair.key;
        }
    }
    return is_good;
}

bool sim_bolt_walk(const struct bolt_file *file, struct base_bytes bucket,
                   bool (*visit)(void *context, struct bolt_pair pair), void *context)
{
    return walk_page(&(struct walk){.file = file, .visit = visit, .context = context}, top_page(file, bucket),
                     0);
}

/* --- writing --- */

void sim_bolt_add_page(struct bolt_writer *writer, enum bolt_page_kind kind, const struct bolt_pair *pairs,
                       uint32_t count, uint8_t reference[BOLT_BUCKET_BYTES])
{
    assert(count < UINT16_MAX);
    assert(writer->bytes.size % writer->page_bytes == 0);
    uint64_t size = PAGE_HEAD;
    for (uint32_t slot = 0; slot < count; slot++) {
        size += ELEMENT_BYTES + pairs[slot].key.size + (kind == BOLT_BRANCH ? 0 : pairs[slot].value.size);
    }

    uint64_t number = writer->bytes.size / writer->page_bytes;
    uint64_t overflow = (size - 1) / writer->page_bytes;
    size = (overflow + 1) * writer->page_bytes;
    uint8_t *page = memset(base_buffer_extend(&writer->bytes, size), 0, size);
    base_store_u64(page, number);
    base_store_u32(page + PAGE_FLAGS, (kind == BOLT_BRANCH ? BRANCH_PAGE : LEAF_PAGE) | count << 16);
    base_store_u32(page + PAGE_OVERFLOW, (uint32_t)overflow);

    uint8_t *element = page + PAGE_HEAD;
    uint8_t *end = element + (size_t)count * ELEMENT_BYTES;
    for (uint32_t slot = 0; slot < count; slot++, element += ELEMENT_BYTES) {
        const struct bolt_pair *pair = &pairs[slot];
        uint8_t *place = kind == BOLT_BRANCH ? element : element + 4;
        base_store_u32(place, (uint32_t)(end - element));
        base_store_u32(place + 4, (uint32_t)pair->key.size);
        memcpy(end, pair->key.data, pair->key.size);
        end += pair->key.size;

        if (kind == BOLT_BRANCH) {
            memcpy(element + 8, pair->value.data, 8);
        } else {
            base_store_u32(element, kind == BOLT_BUCKETS);
            base_store_u32(element + 12, (uint32_t)pair->value.size);
            memcpy(end, pair->value.data, pair->value.size);
            end += pair->value.size;
        }
    }

    memset(reference, 0, BOLT_BUCKET_BYTES);
    base_store_u64(reference, number);
}

static uint64_t fnv1a(const uint8_t *bytes, size_t size)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ bytes[i]) * UINT64_C(0x100000001b3);
    }
    return hash;
}

void sim_bolt_commit(struct bolt_writer *writer, const struct bolt_pair *buckets, uint32_t count)
{
    assert(writer->bytes.size >= 2 * writer->page_bytes);
    uint8_t root[BOLT_BUCKET_BYTES];
    sim_bolt_add_page(writer, BOLT_BUCKETS, buckets, count, root);

    for (uint64_t number = 0; number < 2; number++) {
        uint8_t *meta = memset(writer->bytes.data + number * writer->page_bytes, 0, writer->page_bytes);
        base_store_u64(meta, number);
        base_store_u32(meta + PAGE_FLAGS, META_PAGE);
        base_store_u32(meta + META_MAGIC, MAGIC);
        base_store_u32(meta + META_VERSION, VERSION);
        base_store_u32(meta + META_PAGE_SIZE, (uint32_t)writer->page_bytes);
        memcpy(meta + META_ROOT, root, sizeof root);
        base_store_u64(meta + META_FREELIST, UINT64_MAX);
        base_store_u64(meta + META_PAGE_COUNT, writer->bytes.size / writer->page_bytes);
        base_store_u64(meta + META_TRANSACTION, number);
        base_store_u64(meta + META_CHECKSUM, fnv1a(meta + META_MAGIC, META_CHECKSUM - META_MAGIC));
    }
}
