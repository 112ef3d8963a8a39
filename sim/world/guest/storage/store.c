/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/storage/store.h"

#include "core/base/crc32c.h"

#include <assert.h>

/* A batch's head has the magic, its number, its size's checksum, its size, and its records' checksum. */
enum { HEAD_BYTES = 4 + 4 + 4 + 4 + 4, TAGS_MAX = 3 };

static const uint32_t magic = 0x53476c46; /* "FlGS" */
static const char file_name[] = "core/store";
static const char next_name[] = "core/store.next";

enum record_kind { RECORD_VOTE = 1, RECORD_ENTRY, RECORD_TRUNCATE, RECORD_SNAPSHOT, RECORD_END };

enum stage { STAGE_IDLE, STAGE_REWRITE, STAGE_RENAME, STAGE_BATCH, STAGE_FAILING };

struct waiters {
    void **list;
    uint32_t count, capacity;
};

struct tags {
    struct disk_tag *list;
    uint32_t count, capacity;
};

struct guest_store {
    struct guest_store_host host;
    struct guest_kept kept;
    disk_file file;         /* 0 if there is no writable file. */
    uint64_t batch;         /* The next batch number. */
    struct base_buffer out; /* The next batch: its records, */
    struct tags tags;       /* their tags, */
    struct waiters waiting; /* and their waiters. */
    struct waiters writing;
    struct disk_tag rewritten[TAGS_MAX]; /* The contents of the file being rewritten. */
    uint32_t rewritten_count;
    enum stage stage;
    uint32_t open_count; /* Disk operations in flight. */
    uint64_t token;
    uint64_t cleanup_token; /* The operation that removes a stale temporary file. */
    uint64_t writing_last;  /* The last log index of the batch in flight. */
    uint64_t durable;       /* The last durable log index. */
    bool needs_rewrite;
    bool has_stale_file; /* A crash left a temporary file. */
    bool has_failed;
    bool is_broken;
};

static void *grown(const struct base_allocator *allocator, void *list, uint32_t *capacity, size_t size)
{
    uint32_t more = *capacity == 0 ? 8 : *capacity * 2;
    list = base_resize(allocator, list, *capacity * size, more * size);
    *capacity = more;
    return list;
}

static void wait_for(struct guest_store *store, void *waiter)
{
    struct waiters *waiting = &store->waiting;
    if (waiting->count == waiting->capacity) {
        waiting->list =
            grown(store->host.allocator, waiting->list, &waiting->capacity, sizeof *waiting->list);
    }
    waiting->list[waiting->count++] = waiter;
}

static void tag(struct guest_store *store, const struct disk_tag *about)
{
    struct tags *tags = &store->tags;
    if (tags->count == tags->capacity) {
        tags->list = grown(store->host.allocator, tags->list, &tags->capacity, sizeof *tags->list);
    }
    tags->list[tags->count++] = *about;
}

/* Reserves space for the header. */
static void begin_batch(struct base_buffer *batch)
{
    base_buffer_reset(batch);
    (void)base_buffer_extend(batch, HEAD_BYTES);
}

struct guest_store *guest_store_new(const struct guest_store_host *host)
{
    struct guest_store *store = base_zalloc(host->allocator, sizeof *store);
    store->host = *host;
    base_buffer_init(&store->out, host->allocator);
    begin_batch(&store->out);
    guest_kept_init(&store->kept, host->allocator);
    return store;
}

const struct guest_kept *guest_store_kept(const struct guest_store *store)
{
    return &store->kept;
}

uint64_t guest_store_durable(const struct guest_store *store)
{
    return store->durable;
}

/* --- records --- */

static struct base_bytes bytes_of(struct fl_bytes bytes)
{
    return (struct base_bytes){.data = bytes.data, .size = bytes.size};
}

static struct fl_bytes bytes_from(struct base_reader *reader)
{
    struct base_bytes bytes = base_get_bytes(reader);
    return (struct fl_bytes){.data = bytes.data, .size = bytes.size};
}

static void put_vote(struct base_buffer *out, const struct guest_kept *kept)
{
    base_put_u8(out, RECORD_VOTE);
    base_put_u64(out, kept->term);
    base_put_u64(out, kept->vote);
    base_put_u64(out, kept->commit);
}

static void put_entry(struct base_buffer *out, const struct fl_entry *entry)
{
    base_put_u8(out, RECORD_ENTRY);
    base_put_u64(out, entry->index);
    base_put_u64(out, entry->term);
    base_put_u32(out, entry->kind);
    base_put_bytes(out, bytes_of(entry->bytes));
}

static void put_snapshot(struct base_buffer *out, const struct fl_snapshot *snapshot)
{
    base_put_u8(out, RECORD_SNAPSHOT);
    base_put_u64(out, snapshot->index);
    base_put_u64(out, snapshot->term);
    base_put_bytes(out, bytes_of(snapshot->own));
    base_put_bytes(out, bytes_of(snapshot->state));
}

static void get_entry(struct guest_kept *kept, struct base_reader *reader)
{
    struct fl_entry entry = {.index = base_get_u64(reader)};
    entry.term = base_get_u64(reader);
    entry.kind = base_get_u32(reader);
    entry.bytes = bytes_from(reader);
    if (!reader->failed) {
        guest_kept_append(kept, &entry);
    }
}

static void get_snapshot(struct guest_kept *kept, struct base_reader *reader)
{
    struct fl_snapshot snapshot = {.index = base_get_u64(reader)};
    snapshot.term = base_get_u64(reader);
    snapshot.own = bytes_from(reader);
    snapshot.state = bytes_from(reader);
    if (!reader->failed) {
        guest_kept_save(kept, &snapshot, 0);
    }
}

static bool get_record(struct guest_kept *kept, struct base_reader *reader)
{
    switch ((enum record_kind)base_get_u8(reader)) {
    case RECORD_END:
        return true;
    case RECORD_VOTE:
        kept->term = base_get_u64(reader);
        kept->vote = base_get_u64(reader);
        kept->commit = base_get_u64(reader);
        return !reader->failed;
    case RECORD_ENTRY:
        get_entry(kept, reader);
        return !reader->failed;
    case RECORD_TRUNCATE:
        guest_kept_truncate(kept, base_get_u64(reader));
        return !reader->failed;
    case RECORD_SNAPSHOT:
        get_snapshot(kept, reader);
        return !reader->failed;
    }
    return false;
}

/* --- writing --- */

static void put_head(uint8_t *head, uint64_t number, struct base_bytes records)
{
    base_store_u32(head, magic);
    base_store_u32(head + 4, (uint32_t)number);
    base_store_u32(head + 12, (uint32_t)records.size);
    base_store_u32(head + 8, base_crc32c((uint32_t)number, head + 12, 4));
    base_store_u32(head + 16, base_crc32c((uint32_t)number, records.data, records.size));
}

static uint64_t begin_operation(struct guest_store *store)
{
    store->open_count++;
    return ++store->token;
}

static void write_batch(struct guest_store *store, struct base_buffer *batch, const struct disk_tag *tags,
                        uint32_t tag_count)
{
    const struct disk *disk = store->host.disk;
    base_put_u8(batch, RECORD_END); /* Trailing zeros would look like a torn sector. */
    put_head(batch->data, store->batch++,
             (struct base_bytes){.data = batch->data + HEAD_BYTES, .size = batch->size - HEAD_BYTES});
    disk->append(disk->context, begin_operation(store), store->file, base_buffer_view(batch), tags,
                 tag_count);
    disk->sync(disk->context, begin_operation(store), store->file);
}

/* An estimate, to avoid growing the buffer repeatedly. */
static size_t size_of_all(const struct guest_kept *kept)
{
    enum { RECORD_BYTES = 32 };
    size_t size = HEAD_BYTES + 2 * RECORD_BYTES + kept->snapshot.own.size + kept->snapshot.state.size;
    for (uint32_t i = 0; i < kept->count; i++) {
        size += RECORD_BYTES + kept->entries[i].bytes.size;
    }
    return size;
}

/* Writes the whole image to a temporary file. */
static void rewrite(struct guest_store *store)
{
    const struct disk *disk = store->host.disk;
    const struct guest_kept *kept = &store->kept;
    struct base_buffer all;
    base_buffer_init(&all, store->host.allocator);
    (void)base_buffer_extend(&all, size_of_all(kept));
    begin_batch(&all);
    put_vote(&all, kept);
    if (kept->has_snapshot) {
        put_snapshot(&all, &kept->snapshot);
    }
    for (uint32_t i = 0; i < kept->count; i++) {
        put_entry(&all, &kept->entries[i]);
    }
    if (store->has_stale_file) {
        store->cleanup_token = begin_operation(store);
        disk->remove(disk->context, store->cleanup_token, next_name);
    }
    store->has_stale_file = false;
    store->file = disk->create(disk->context, begin_operation(store), next_name);
    store->batch = 1;
    write_batch(store, &all, NULL, 0);
    base_buffer_release(&all);
}

/* Renames only after the sync; otherwise a power loss could keep the name and lose the data. */
static void rename_into_place(struct guest_store *store)
{
    const struct disk *disk = store->host.disk;
    disk->rename(disk->context, begin_operation(store), next_name, file_name);
    disk->sync_directory(disk->context, begin_operation(store), "core");
}

/* Describes the whole image for the checkers. */
static uint32_t tags_of_all(const struct guest_store *store, struct disk_tag tags[TAGS_MAX])
{
    const struct guest_kept *kept = &store->kept;
    uint32_t count = 0;
    tags[count++] = (struct disk_tag){.record = DISK_HARD_STATE,
                                      .term = kept->term,
                                      .vote = kept->vote,
                                      .commit = kept->commit};
    if (kept->has_snapshot) {
        tags[count++] = (struct disk_tag){.record = DISK_SNAPSHOT,
                                          .last_index = kept->snapshot.index,
                                          .term = kept->snapshot.term};
    }
    if (kept->count > 0) {
        const struct fl_entry *last = &kept->entries[kept->count - 1];
        tags[count++] = (struct disk_tag){.record = DISK_ENTRY,
                                          .first_index = kept->entries[0].index,
                                          .last_index = last->index,
                                          .term = last->term};
    }
    return count;
}

static void swap_waiters(struct guest_store *store)
{
    struct waiters held = store->writing;
    store->writing = store->waiting;
    store->waiting = held;
    store->waiting.count = 0;
}

static void begin(struct guest_store *store)
{
    const struct disk *disk = store->host.disk;
    if (store->stage != STAGE_IDLE || store->waiting.count == 0) {
        return;
    }
    swap_waiters(store);
    store->writing_last = guest_kept_last(&store->kept);
    store->has_failed = store->is_broken;
    if (store->is_broken) {
        store->stage = STAGE_FAILING; /* Failures are asynchronous too. */
        disk->sync_directory(disk->context, begin_operation(store), "core");
    } else if (store->needs_rewrite || store->file == 0) {
        store->stage = STAGE_REWRITE;
        store->needs_rewrite = false;
        store->rewritten_count = tags_of_all(store, store->rewritten); /* The image may change. */
        rewrite(store);
    } else {
        store->stage = STAGE_BATCH;
        write_batch(store, &store->out, store->tags.list, store->tags.count);
    }
    begin_batch(&store->out);
    store->tags.count = 0;
}

static void end(struct guest_store *store)
{
    struct waiters over = store->writing;
    enum fl_status status = store->has_failed ? FL_IO_ERROR : FL_OK;
    store->is_broken |= store->has_failed;
    if (!store->has_failed) {
        store->durable = store->writing_last;
    }
    store->stage = STAGE_IDLE;
    store->writing = (struct waiters){0};
    for (uint32_t i = 0; i < over.count; i++) {
        store->host.ended(store->host.context, over.list[i], status);
    }
    base_free(store->host.allocator, over.list, over.capacity * sizeof *over.list);
    begin(store);
}

void guest_store_done(struct guest_store *store, uint64_t token, enum disk_status status)
{
    assert(store->open_count > 0);
    store->open_count--;
    store->has_failed |= status != DISK_OK && token != store->cleanup_token;
    if (store->open_count > 0) {
        return;
    }
    if (store->stage == STAGE_REWRITE && !store->has_failed) {
        store->stage = STAGE_RENAME;
        rename_into_place(store);
        return;
    }
    if (store->stage == STAGE_RENAME && !store->has_failed) {
        /* An empty batch carries the tags, now that the rename is durable. */
        struct base_buffer nothing;
        base_buffer_init(&nothing, store->host.allocator);
        begin_batch(&nothing);
        store->stage = STAGE_BATCH;
        write_batch(store, &nothing, store->rewritten, store->rewritten_count);
        base_buffer_release(&nothing);
        return;
    }
    end(store);
}

void guest_store_vote(struct guest_store *store, uint64_t term, uint64_t vote, uint64_t commit, void *waiter)
{
    store->kept.term = term;
    store->kept.vote = vote;
    store->kept.commit = commit;
    put_vote(&store->out, &store->kept);
    tag(store, &(struct disk_tag){.record = DISK_HARD_STATE, .term = term, .vote = vote, .commit = commit});
    wait_for(store, waiter);
    begin(store);
}

void guest_store_append(struct guest_store *store, const struct fl_entry *entries, size_t count, void *waiter)
{
    for (size_t i = 0; i < count; i++) {
        guest_kept_append(&store->kept, &entries[i]);
        put_entry(&store->out, &entries[i]);
    }
    if (count > 0) {
        tag(store, &(struct disk_tag){.record = DISK_ENTRY,
                                      .first_index = entries[0].index,
                                      .last_index = entries[count - 1].index,
                                      .term = entries[count - 1].term});
    }
    wait_for(store, waiter);
    begin(store);
}

void guest_store_truncate(struct guest_store *store, uint64_t from, void *waiter)
{
    guest_kept_truncate(&store->kept, from);
    base_put_u8(&store->out, RECORD_TRUNCATE);
    base_put_u64(&store->out, from);
    uint64_t last = guest_kept_last(&store->kept);
    tag(store, &(struct disk_tag){.record = DISK_ENTRY,
                                  .first_index = from,
                                  .last_index = last,
                                  .term = guest_kept_term(&store->kept, last)});
    wait_for(store, waiter);
    begin(store);
}

void guest_store_save(struct guest_store *store, const struct fl_snapshot *snapshot, uint64_t first_kept,
                      void *waiter)
{
    guest_kept_save(&store->kept, snapshot, first_kept);
    store->needs_rewrite = true;
    wait_for(store, waiter);
    begin(store);
}

/* --- reading --- */

/* The size has a checksum of its own, because one that reaches past the file's end would look like a torn write. */
static bool is_head_sound(const uint8_t *head)
{
    return base_load_u32(head) == magic &&
           base_load_u32(head + 8) == base_crc32c(base_load_u32(head + 4), head + 12, 4);
}

/* Returns the records of the batch at `at`, or NULL data if it is invalid. */
static struct base_bytes batch_at(struct base_bytes file, size_t at, uint64_t *number)
{
    if (file.size - at < HEAD_BYTES || !is_head_sound(file.data + at)) {
        return (struct base_bytes){0};
    }
    const uint8_t *head = file.data + at;
    uint32_t size = base_load_u32(head + 12);
    *number = base_load_u32(head + 4);
    bool is_whole = file.size - at - HEAD_BYTES >= size &&
                    base_load_u32(head + 16) == base_crc32c((uint32_t)*number, head + HEAD_BYTES, size);
    return is_whole ? (struct base_bytes){.data = head + HEAD_BYTES, .size = size} : (struct base_bytes){0};
}

static bool is_followed(struct base_bytes file, size_t at, uint64_t number)
{
    uint64_t other = 0;
    for (size_t next = at + 1; next + HEAD_BYTES <= file.size; next++) {
        if (batch_at(file, next, &other).data && other > number) {
            return true;
        }
    }
    return false;
}

/* A torn write leaves a short file or zeroed sectors, unlike bit corruption. */
static bool is_torn(struct base_bytes file, size_t at)
{
    enum { SECTOR = 512 };
    uint64_t end = file.size;
    if (file.size - at < HEAD_BYTES) {
        return true;
    }
    if (is_head_sound(file.data + at)) {
        end = at + HEAD_BYTES + base_load_u32(file.data + at + 12);
    }
    if (end > file.size) {
        return true;
    }
    while (at < end) {
        size_t next = (at / SECTOR + 1) * SECTOR;
        bool is_zero = true;
        for (; at < next && at < end; at++) {
            is_zero = is_zero && file.data[at] == 0;
        }
        if (is_zero) {
            return true;
        }
    }
    return false;
}

static const char *parse(struct guest_store *store, struct base_bytes file)
{
    size_t at = 0;
    store->batch = 1;
    while (at < file.size) {
        uint64_t number = 0;
        struct base_bytes records = batch_at(file, at, &number);
        if (!records.data || number != store->batch) {
            store->needs_rewrite = true; /* Never append after a torn batch. */
            /* The first batch cannot be torn: it was synced before the rename. */
            bool is_cut_off = at > 0 && is_torn(file, at) && !is_followed(file, at, store->batch);
            return is_cut_off ? NULL : "the store is damaged";
        }
        struct base_reader reader;
        base_reader_init(&reader, records);
        while (base_reader_left(&reader) > 0) {
            if (!get_record(&store->kept, &reader)) {
                return "the store holds a record that cannot be read";
            }
        }
        store->batch++;
        at += HEAD_BYTES + records.size;
    }

    /* Only a second batch shows that the file's rename is durable. A power loss could otherwise bring the old file back. */
    store->needs_rewrite = store->batch == 2;
    return NULL;
}

const char *guest_store_open(struct guest_store *store)
{
    const struct disk *disk = store->host.disk;
    uint64_t size = 0;
    size_t got = 0;
    disk_file left = 0;
    if (disk->open(disk->context, next_name, &left, &size) == DISK_OK) {
        disk->close(disk->context, left);
        store->has_stale_file = true;
    }
    enum disk_status status = disk->open(disk->context, file_name, &store->file, &size);
    if (status == DISK_NOT_FOUND) {
        return NULL;
    }
    uint8_t *bytes = status == DISK_OK ? base_alloc(store->host.allocator, size + 1) : NULL;
    if (!bytes || disk->read(disk->context, store->file, 0, bytes, size, &got) != DISK_OK) {
        base_free(store->host.allocator, bytes, size + 1);
        return "the store cannot be read";
    }
    const char *damage = parse(store, (struct base_bytes){.data = bytes, .size = got});
    base_free(store->host.allocator, bytes, size + 1);
    store->durable = guest_kept_last(&store->kept);
    return damage;
}

bool guest_store_confirm(struct guest_store *store)
{
    struct disk_tag tags[TAGS_MAX];
    if (store->file == 0) {
        return false;
    }
    uint32_t count = tags_of_all(store, tags);
    for (uint32_t i = 0; i < count; i++) {
        tag(store, &tags[i]);
    }
    wait_for(store, NULL);
    begin(store);
    return true;
}
