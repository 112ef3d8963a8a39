/* SPDX-License-Identifier: Apache-2.0
 *
 * Whole numbers of eight bytes, little-endian; a text or a buffer is its length and its bytes. A
 * message begins with its type. */
#include "wire.h"

#include "release.h"

#include <stdlib.h>
#include <string.h>

struct writer {
    uint8_t *data;
    size_t size, capacity;
};

struct reader {
    const uint8_t *data;
    size_t left;
    bool failed;
};

static void put_raw(struct writer *writer, const void *data, size_t size)
{
    if (writer->size + size > writer->capacity) {
        writer->capacity = 2 * (writer->size + size);
        writer->data = realloc(writer->data, writer->capacity);
        if (writer->data == NULL)
            abort();
    }
    if (size > 0)
        memcpy(writer->data + writer->size, data, size);
    writer->size += size;
}

static void put(struct writer *writer, uint64_t value)
{
    uint8_t bytes[8];
    for (size_t i = 0; i < sizeof bytes; i++)
        bytes[i] = (uint8_t)(value >> (8 * i));
    put_raw(writer, bytes, sizeof bytes);
}

static void put_buffer(struct writer *writer, const void *data, size_t size)
{
    put(writer, size);
    put_raw(writer, data, size);
}

static const uint8_t *get_raw(struct reader *reader, size_t size)
{
    if (reader->failed || size > reader->left) {
        reader->failed = true;
        return NULL;
    }
    const uint8_t *data = reader->data;
    reader->data += size;
    reader->left -= size;
    return data;
}

static uint64_t get(struct reader *reader)
{
    const uint8_t *bytes = get_raw(reader, 8);
    uint64_t value = 0;
    for (size_t i = 0; bytes != NULL && i < 8; i++)
        value |= (uint64_t)bytes[i] << (8 * i);
    return value;
}

/* Allocates at least one byte, because the library expects a non-NULL buffer. */
static void *own(size_t size)
{
    void *data = raft_malloc(size > 0 ? size : 1);
    if (data == NULL)
        abort();
    return data;
}

static struct raft_buffer get_buffer(struct reader *reader)
{
    uint64_t size = get(reader);
    const uint8_t *data = get_raw(reader, size);
    if (data == NULL)
        return (struct raft_buffer){0};
    struct raft_buffer buffer = {.base = own(size), .len = size};
    memcpy(buffer.base, data, size);
    return buffer;
}

static void put_configuration(struct writer *writer, const struct raft_configuration *configuration)
{
    put(writer, configuration->n);
    for (unsigned i = 0; i < configuration->n; i++) {
        const struct raft_server *server = &configuration->servers[i];
        put(writer, server->id);
        put(writer, (uint64_t)server->role);
        put_buffer(writer, server->address, strlen(server->address) + 1);
    }
}

static void get_configuration(struct reader *reader, struct raft_configuration *configuration)
{
    raft_configuration_init(configuration);
    for (uint64_t left = get(reader); left > 0 && !reader->failed; left--) {
        uint64_t id = get(reader);
        uint64_t role = get(reader);
        uint64_t size = get(reader);
        const uint8_t *address = get_raw(reader, size);
        if (address == NULL || size == 0 || address[size - 1] != 0 ||
            raft_configuration_add(configuration, id, (const char *)address, (int)role) != 0)
            reader->failed = true;
    }
    if (reader->failed)
        raft_configuration_close(configuration);
}

static void put_entries(struct writer *writer, const struct raft_append_entries *append)
{
    put(writer, append->n_entries);
    for (unsigned i = 0; i < append->n_entries; i++) {
        const struct raft_entry *entry = &append->entries[i];
        put(writer, entry->term);
        put(writer, entry->type);
        put_buffer(writer, entry->buf.base, entry->buf.len);
    }
}

/* A message's entries share one allocation, which the library frees through the first entry. */
static void get_entries(struct reader *reader, struct raft_append_entries *append)
{
    uint64_t count = get(reader);
    append->entries = NULL;
    append->n_entries = 0;
    if (count == 0 || count > reader->left)
        return;
    struct raft_entry *entries = own(count * sizeof *entries);
    uint8_t *batch = own(reader->left);
    uint8_t *end = batch;
    for (uint64_t i = 0; i < count && !reader->failed; i++) {
        struct raft_entry *entry = &entries[i];
        *entry = (struct raft_entry){.term = get(reader), .batch = batch};
        entry->type = (unsigned short)get(reader);
        uint64_t size = get(reader);
        const uint8_t *data = get_raw(reader, size);
        entry->buf = (struct raft_buffer){.base = end, .len = size};
        if (data != NULL)
            memcpy(end, data, size);
        end += data != NULL ? size : 0;
    }
    if (reader->failed) {
        raft_free(batch);
        raft_free(entries);
        return;
    }
    append->entries = entries;
    append->n_entries = (unsigned)count;
}

static void put_request_vote(struct writer *writer, const struct raft_request_vote *vote)
{
    put(writer, vote->term);
    put(writer, vote->candidate_id);
    put(writer, vote->last_log_index);
    put(writer, vote->last_log_term);
    put(writer, vote->disrupt_leader);
    put(writer, vote->pre_vote);
}

static void get_request_vote(struct reader *reader, struct raft_request_vote *vote)
{
    vote->term = get(reader);
    vote->candidate_id = get(reader);
    vote->last_log_index = get(reader);
    vote->last_log_term = get(reader);
    vote->disrupt_leader = get(reader) != 0;
    vote->pre_vote = get(reader) != 0;
}

static void put_install_snapshot(struct writer *writer, const struct raft_install_snapshot *install)
{
    put(writer, install->term);
    put(writer, install->last_index);
    put(writer, install->last_term);
    put(writer, install->conf_index);
    put_configuration(writer, &install->conf);
    put_buffer(writer, install->data.base, install->data.len);
}

static void get_install_snapshot(struct reader *reader, struct raft_install_snapshot *install)
{
    install->term = get(reader);
    install->last_index = get(reader);
    install->last_term = get(reader);
    install->conf_index = get(reader);
    get_configuration(reader, &install->conf);
    install->data = get_buffer(reader);
}

static void put_append_entries(struct writer *writer, const struct raft_append_entries *append)
{
    put(writer, append->term);
    put(writer, append->prev_log_index);
    put(writer, append->prev_log_term);
    put(writer, append->leader_commit);
    put_entries(writer, append);
}

static void get_append_entries(struct reader *reader, struct raft_append_entries *append)
{
    append->term = get(reader);
    append->prev_log_index = get(reader);
    append->prev_log_term = get(reader);
    append->leader_commit = get(reader);
    get_entries(reader, append);
}

struct fl_bytes wire_encode(const struct raft_message *message)
{
    struct writer writer = {0};
    put(&writer, message->type);
    if (RELEASE_HAS_EXTENSION)
        put(&writer, release_extension(message));
    switch (message->type) {
    case RAFT_APPEND_ENTRIES:
        put_append_entries(&writer, &message->append_entries);
        break;
    case RAFT_APPEND_ENTRIES_RESULT:
        put(&writer, message->append_entries_result.term);
        put(&writer, message->append_entries_result.rejected);
        put(&writer, message->append_entries_result.last_log_index);
        break;
    case RAFT_REQUEST_VOTE:
        put_request_vote(&writer, &message->request_vote);
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        put(&writer, message->request_vote_result.term);
        put(&writer, message->request_vote_result.vote_granted);
        put(&writer, message->request_vote_result.pre_vote);
        break;
    case RAFT_INSTALL_SNAPSHOT:
        put_install_snapshot(&writer, &message->install_snapshot);
        break;
    case RAFT_TIMEOUT_NOW:
        put(&writer, message->timeout_now.term);
        put(&writer, message->timeout_now.last_log_index);
        put(&writer, message->timeout_now.last_log_term);
        break;
    default:
        abort(); /* A type that neither supported release has. */
    }
    return (struct fl_bytes){writer.data, writer.size};
}

bool wire_decode(struct fl_bytes bytes, struct raft_message *message)
{
    struct reader reader = {.data = bytes.data, .left = bytes.size};
    message->type = (unsigned short)get(&reader);
    if (RELEASE_HAS_EXTENSION)
        release_set_extension(message, get(&reader));
    switch (message->type) {
    case RAFT_APPEND_ENTRIES:
        get_append_entries(&reader, &message->append_entries);
        break;
    case RAFT_APPEND_ENTRIES_RESULT:
        message->append_entries_result.term = get(&reader);
        message->append_entries_result.rejected = get(&reader);
        message->append_entries_result.last_log_index = get(&reader);
        break;
    case RAFT_REQUEST_VOTE:
        get_request_vote(&reader, &message->request_vote);
        break;
    case RAFT_REQUEST_VOTE_RESULT:
        message->request_vote_result.term = get(&reader);
        message->request_vote_result.vote_granted = get(&reader) != 0;
        message->request_vote_result.pre_vote = get(&reader);
        break;
    case RAFT_INSTALL_SNAPSHOT:
        get_install_snapshot(&reader, &message->install_snapshot);
        break;
    case RAFT_TIMEOUT_NOW:
        message->timeout_now.term = get(&reader);
        message->timeout_now.last_log_index = get(&reader);
        message->timeout_now.last_log_term = get(&reader);
        break;
    default:
        return false;
    }
    return !reader.failed;
}

struct wire_summary wire_summary(const struct raft_message *message)
{
    switch (message->type) {
    case RAFT_APPEND_ENTRIES: {
        const struct raft_append_entries *append = &message->append_entries;
        return (struct wire_summary){append->n_entries > 0 ? "MsgApp" : "MsgHeartbeat", append->term,
                                     append->prev_log_index + append->n_entries};
    }
    case RAFT_APPEND_ENTRIES_RESULT: {
        const struct raft_append_entries_result *result = &message->append_entries_result;
        return (struct wire_summary){"MsgAppResp", result->term, result->last_log_index};
    }
    case RAFT_REQUEST_VOTE: {
        const struct raft_request_vote *vote = &message->request_vote;
        return (struct wire_summary){vote->pre_vote ? "MsgPreVote" : "MsgVote", vote->term,
                                     vote->last_log_index};
    }
    case RAFT_REQUEST_VOTE_RESULT: {
        const struct raft_request_vote_result *result = &message->request_vote_result;
        return (struct wire_summary){(int)result->pre_vote == RELEASE_PRE_VOTE ? "MsgPreVoteResp"
                                                                               : "MsgVoteResp",
                                     result->term, 0};
    }
    case RAFT_INSTALL_SNAPSHOT:
        return (struct wire_summary){"MsgSnap", message->install_snapshot.term,
                                     message->install_snapshot.last_index};
    case RAFT_TIMEOUT_NOW:
        return (struct wire_summary){"MsgTimeoutNow", message->timeout_now.term,
                                     message->timeout_now.last_log_index};
    default:
        return (struct wire_summary){"unknown", 0, 0};
    }
}

struct fl_bytes wire_encode_configuration(const struct raft_configuration *configuration, raft_index index)
{
    struct writer writer = {0};
    put(&writer, index);
    put_configuration(&writer, configuration);
    return (struct fl_bytes){writer.data, writer.size};
}

bool wire_decode_configuration(struct fl_bytes bytes, struct raft_configuration *configuration,
                               raft_index *index)
{
    struct reader reader = {.data = bytes.data, .left = bytes.size};
    *index = get(&reader);
    get_configuration(&reader, configuration);
    return !reader.failed;
}
