/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/process/event.h"

#include <inttypes.h>
#include <stdio.h>

static void put(struct base_buffer *out, const char *text, size_t size)
{
    memcpy(base_buffer_extend(out, size), text, size);
}

static void put_text(struct base_buffer *out, const char *text)
{
    put(out, text, strlen(text));
}

static void put_number(struct base_buffer *out, uint64_t value)
{
    char text[24];
    put(out, text, (size_t)snprintf(text, sizeof text, "%" PRIu64, value));
}

static void put_field(struct base_buffer *out, const char *field)
{
    put_text(out, out->size > 0 && out->data[out->size - 1] == '{' ? "\"" : ",\"");
    put_text(out, field);
    put_text(out, "\":");
}

static void put_flag(struct base_buffer *out, const char *field, bool value)
{
    put_field(out, field);
    put_text(out, value ? "true" : "false");
}

void guest_event_begin(struct base_buffer *out, const char *event, uint64_t now_ns)
{
    put_text(out, "{");
    guest_event_text(out, "event", event);
    guest_event_number(out, "now", now_ns);
}

void guest_event_number(struct base_buffer *out, const char *field, uint64_t value)
{
    put_field(out, field);
    put_number(out, value);
}

/* Escapes the value, since user options can contain any character. */
void guest_event_text(struct base_buffer *out, const char *field, const char *value)
{
    put_field(out, field);
    put_text(out, "\"");
    for (; *value; value++) {
        char escaped[8];
        unsigned char byte = (unsigned char)*value;
        if (byte < ' ') {
            put(out, escaped, (size_t)snprintf(escaped, sizeof escaped, "\\u%04x", byte));
        } else {
            put(out, "\\", byte == '"' || byte == '\\');
            put(out, value, 1);
        }
    }
    put_text(out, "\"");
}

void guest_event_bytes(struct base_buffer *out, const char *field, struct fl_bytes value)
{
    put_field(out, field);
    guest_json_put_base64(out, value.data, value.size);
}

void guest_event_raw(struct base_buffer *out, const char *field, struct fl_bytes value)
{
    put_field(out, field);
    if (value.size > 0) {
        put(out, value.data, value.size);
    } else {
        put_text(out, "null");
    }
}

static void put_entry(struct base_buffer *out, const struct fl_entry *entry)
{
    put_text(out, "{");
    guest_event_number(out, "index", entry->index);
    guest_event_number(out, "term", entry->term);
    guest_event_number(out, "kind", entry->kind);
    (entry->kind == 0 ? guest_event_bytes : guest_event_raw)(out, "bytes", entry->bytes);
    put_text(out, "}");
}

static void put_snapshot(struct base_buffer *out, const struct fl_snapshot *snapshot)
{
    put_field(out, "snapshot");
    if (!snapshot) {
        put_text(out, "null");
        return;
    }
    put_text(out, "{");
    guest_event_number(out, "index", snapshot->index);
    guest_event_number(out, "term", snapshot->term);
    guest_event_raw(out, "own", snapshot->own);
    guest_event_bytes(out, "state", snapshot->state);
    put_text(out, "}");
}

void guest_event_start(struct base_buffer *out, uint64_t now_ns, uint64_t random,
                       const struct fl_start *start)
{
    guest_event_begin(out, "start", now_ns);
    guest_event_number(out, "version", 1); /* Extensions are negotiated through `offers`. */
    guest_event_number(out, "random", random);
    guest_event_number(out, "id", start->id);
    put_text(out, start->is_new ? ",\"is_new\":true,\"peers\":[" : ",\"is_new\":false,\"peers\":[");
    for (size_t i = 0; i < start->peer_count; i++) {
        put_text(out, i == 0 ? "" : ",");
        put_number(out, start->peers[i]);
    }
    put_text(out, "]");
    guest_event_number(out, "tick_ns", start->tick_ns);
    guest_event_number(out, "heartbeat_ns", start->heartbeat_ns);
    guest_event_number(out, "election_ns", start->election_ns);
    guest_event_number(out, "snapshot_entries", start->snapshot_entries);
    guest_event_number(out, "kept_entries", start->kept_entries);
    put_flag(out, "pre_vote", start->pre_vote);
    guest_event_text(out, "options", start->options);
    guest_event_number(out, "term", start->term);
    guest_event_number(out, "vote", start->vote);
    guest_event_number(out, "commit", start->commit);
    put_snapshot(out, start->snapshot);
    put_text(out, ",\"entries\":[");
    for (size_t i = 0; i < start->entry_count; i++) {
        put_text(out, i == 0 ? "" : ",");
        put_entry(out, &start->entries[i]);
    }
    put_text(out, "]");

    guest_event_number(out, "shared_random", start->shared_random);
    guest_event_number(out, "max_inflight", start->max_inflight);
    guest_event_number(out, "max_message", start->max_message);
    put_flag(out, "check_quorum", start->check_quorum);
    put_flag(out, "async_storage", start->async_storage);
    put_flag(out, "lease_reads", start->lease_reads);
}

void guest_event_end(struct base_buffer *out)
{
    put_text(out, "}\n");
}

const char *guest_status_word(enum fl_status status)
{
    static const char *const words[] = {[FL_OK] = "ok",
                                        [FL_REFUSED] = "refused",
                                        [FL_LOST] = "lost",
                                        [FL_IO_ERROR] = "io_error",
                                        [FL_UNREACHABLE] = "unreachable"};
    return words[status];
}

const char *guest_role_word(enum fl_role role)
{
    static const char *const words[] = {[FL_FOLLOWER] = "follower",
                                        [FL_CANDIDATE] = "candidate",
                                        [FL_LEADER] = "leader",
                                        [FL_LEARNER] = "learner",
                                        [FL_REMOVED] = "removed"};
    return words[role];
}
