/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/database.h"

#include "core/base/crc32c.h"
#include "core/member/answers.h"
#include "core/member/self.h"

enum {
    STEP_BYTES = 16 * 1024, /* bbolt writes pages anew: four of them for the least change. */
    COPY_BYTES = 64 * 1024, /* Of one turn. */
    ENTRY_BYTES = 512       /* Copied in the time that an entry takes: some 100 MB a second. */
};

/* What a file without gaps would take. */
static uint64_t needed_bytes(const struct member *member)
{
    return (kv_size_bytes(member->kv) + member->config.ballast_bytes + STEP_BYTES) / STEP_BYTES * STEP_BYTES;
}

void member_database_grow(struct member *member)
{
    struct member_database *database = &member->database;
    uint64_t bytes = needed_bytes(member);
    if (bytes > database->bytes) {
        database->bytes = bytes;
    }
    if (database->file != 0 && database->commit_ns == 0) {
        database->commit_ns = member->now_ns + member->config.commit_interval_ns;
    }
}

void member_database_replaced(struct member *member)
{
    if (!member->boot.is_over) {
        member_database_grow(member); /* Read back from our own disk. */
        return;
    }
    member->database.bytes = member->database.received_bytes; /* etcd copies the leader's file. */
    member_database_grow(member);
}

bool member_database_has_room(const struct member *member, uint64_t cost)
{
    uint64_t quota = member->config.quota_bytes;
    return cost == 0 || quota == 0 || member->database.bytes + cost < quota;
}

/* --- its file: how large it is stands in it, and so much room is held for it --- */

enum { TOKEN_CREATED = 1, TOKEN_ALLOCATED, TOKEN_WRITTEN, TOKEN_COMMITTED, TOKEN_NAMED, TOKEN_PAGES };

/* The file holds its size, the last applied entry, and a checksum. Up to release 0.11.0, it held only the size. */
enum { INDEX_OFFSET = 8, TERM_OFFSET = 16, CHECKSUM_OFFSET = 24, RECORD_BYTES = 28 };

static const char file_name[] = "db";

static void read_record(const struct disk *disk, struct member_database *database)
{
    uint8_t record[RECORD_BYTES];
    size_t got = 0;
    if (disk->read(disk->context, database->file, 0, record, sizeof record, &got) != DISK_OK ||
        got < INDEX_OFFSET) {
        return;
    }

    database->bytes = base_load_u64(record);
    if (got == sizeof record &&
        base_load_u32(record + CHECKSUM_OFFSET) == base_crc32c(0, record, CHECKSUM_OFFSET)) {
        database->opened_index = base_load_u64(record + INDEX_OFFSET);
        database->opened_term = base_load_u64(record + TERM_OFFSET);
    }
}

void member_database_open(struct member *member)
{
    struct member_database *database = &member->database;
    const struct disk *disk = member->disk;
    uint64_t size = 0;
    if (member->config.commit_interval_ns == 0) {
        return;
    }
    bool is_new = disk->open(disk->context, file_name, &database->file, &size) != DISK_OK;
    if (is_new) {
        database->file = disk->create(disk->context, TOKEN_CREATED, file_name);
    }
    /* An earlier process may have ended before this sync. */
    disk->sync_directory(disk->context, TOKEN_NAMED, "");
    if (!is_new) {
        read_record(disk, database);
    }
}

raft_index member_database_applied(const struct member *member)
{
    const struct member_database *database = &member->database;
    raft_term term = 0;
    bool is_in_log =
        raft_term_at(member->raft, database->opened_index, &term) == RAFT_OK && term == database->opened_term;
    return is_in_log ? database->opened_index : 0;
}

static void encode_record(const struct member *member, uint8_t record[RECORD_BYTES])
{
    /* A restarted member applies its log again, and may not get as far as before without a leader. */
    raft_index earlier = member_database_applied(member);
    raft_index applied = member->apply.applied > earlier ? member->apply.applied : earlier;
    raft_term term = 0; /* Stays 0 if a snapshot has replaced the entry. */
    (void)raft_term_at(member->raft, applied, &term);

    base_store_u64(record, member->database.bytes);
    base_store_u64(record + INDEX_OFFSET, applied);
    base_store_u64(record + TERM_OFFSET, term);
    base_store_u32(record + CHECKSUM_OFFSET, base_crc32c(0, record, CHECKSUM_OFFSET));
}

void member_database_done(struct member *member, uint64_t token, enum disk_status status)
{
    static const char *const doings[] = {
        [TOKEN_CREATED] = "db: create: found ",       [TOKEN_ALLOCATED] = "db: allocate: found ",
        [TOKEN_WRITTEN] = "db: write: found ",        [TOKEN_COMMITTED] = "db: sync: found ",
        [TOKEN_NAMED] = "db: sync directory: found ", [TOKEN_PAGES] = "db: sync: found ",
    };
    if (status != DISK_OK) {
        struct wal_text text = {0};
        wal_text_put(&text, doings[token]);
        wal_text_put(&text, status == DISK_FULL ? "the disk is full" : "an error of the disk");
        member_stop(member, MEMBER_END_DISK, text.bytes);
    } else if (token == TOKEN_PAGES) { /* bbolt syncs its pages, and then its meta page. */
        member->disk->sync(member->disk->context, TOKEN_COMMITTED, member->database.file);
    } else if (token == TOKEN_COMMITTED) {
        member->database.is_committing = false;
        member_apply_wake(member);
    }
}

bool member_database_is_committing(const struct member *member)
{
    return member->database.is_committing;
}

static void commit(struct member *member)
{
    struct member_database *database = &member->database;
    const struct disk *disk = member->disk;
    database->commit_ns = 0;
    database->is_committing = true;
    uint8_t bytes[RECORD_BYTES];
    encode_record(member, bytes);
    disk->allocate(disk->context, TOKEN_ALLOCATED, database->file, database->bytes);
    disk->write(disk->context, TOKEN_WRITTEN, database->file, 0,
                (struct base_bytes){.data = bytes, .size = sizeof bytes}, NULL, 0);
    disk->sync(disk->context, TOKEN_PAGES, database->file);
}

void member_database_due(struct member *member)
{
    if (member_database_due_ns(member) <= member->now_ns) {
        commit(member);
    }
}

void member_database_close(struct member *member)
{
    if (member->database.commit_ns != 0) {
        commit(member);
    }
}

uint64_t member_database_due_ns(const struct member *member)
{
    const struct member_database *database = &member->database;
    return database->commit_ns == 0 || database->is_committing ? HOST_NEVER : database->commit_ns;
}

/* --- defragmentation --- */

void member_defragment_request(struct member *member, uint64_t connection, const struct wire_request *request)
{
    struct member_database *database = &member->database;
    if (database->asker_count == MEMBER_ASKED_MAX) {
        member_respond(member, connection, request->id, BASE_TOO_MANY_REQUESTS, NULL);
        return;
    }
    if (database->asker_count == 0) {
        database->copy_left = database->bytes;
    }
    database->askers[database->asker_count++] =
        (struct member_asker){.connection = connection, .request_id = request->id};
    member_apply_wake(member);
}

bool member_is_defragmenting(const struct member *member)
{
    return member->database.asker_count > 0;
}

void member_defragment_run(struct member *member)
{
    struct member_database *database = &member->database;
    uint64_t copied = database->copy_left < COPY_BYTES ? database->copy_left : COPY_BYTES;
    database->copy_left -= copied;
    member->work.entries += 1 + copied / ENTRY_BYTES;
    if (database->copy_left > 0) {
        return;
    }
    database->bytes = needed_bytes(member);
    for (uint32_t i = 0; i < database->asker_count; i++) {
        member_respond(member, database->askers[i].connection, database->askers[i].request_id, BASE_OK, NULL);
    }
    database->asker_count = 0;
}
