/* Just enough of HTTP/2 and Protocol Buffers for one unary call on a connection. The request's headers are not decoded, so
 * its fields are the operation, the key and the value. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "server.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

enum { PREFACE_BYTES = 24, FRAME_HEAD_BYTES = 9, PREFIX_BYTES = 5 };
enum { DATA = 0, HEADERS = 1, SETTINGS = 4, END_STREAM = 1, END_HEADERS = 4 };

/* Each part is shorter than 128 bytes, so one byte holds its length. */
struct bytes {
    uint8_t data[400];
    size_t size;
};

static void put(struct bytes *out, const void *data, size_t size)
{
    memcpy(out->data + out->size, data, size);
    out->size += size;
}

static void put_counted(struct bytes *out, const void *data, size_t size)
{
    out->data[out->size++] = (uint8_t)size;
    put(out, data, size);
}

static void put_frame(struct bytes *out, uint8_t type, uint8_t flags, struct bytes payload)
{
    put(out, (uint8_t[]){0, 0, (uint8_t)payload.size, type, flags, 0, 0, 0, type != SETTINGS},
        FRAME_HEAD_BYTES);
    put(out, payload.data, payload.size);
}

static struct bytes header(const char *name, const char *value)
{
    struct bytes out = {.size = 1};
    put_counted(&out, name, strlen(name));
    put_counted(&out, value, strlen(value));
    return out;
}

/* As in proto3, a field with its default value is left out. */
static void put_number(struct bytes *out, int field, int number)
{
    if (number != 0) {
        out->data[out->size++] = (uint8_t)(field << 3);
    }
    for (; number != 0; number >>= 7) {
        out->data[out->size++] = (uint8_t)((number & 0x7f) | (number > 0x7f) << 7);
    }
}

static void put_field(struct bytes *out, int field, const void *data, size_t size)
{
    if (size > 0) {
        out->data[out->size++] = (uint8_t)(field << 3 | 2);
        put_counted(out, data, size);
    }
}

/* Returns the status. Some dialects have theirs only in the message. */
static const char *choose_fields(enum outcome outcome, const char *value, struct bytes *out)
{
    static const char *const statuses[] = {
        [STORED] = "0", [FOUND] = "0", [ABSENT] = "5", [NOT_LEADER] = "14", [TIMED_OUT] = "4"};
    if (option_is("words", "counters")) {
        struct bytes inner = {0};
        put_number(&inner, 1, raft.term);
        put_number(&inner, 2, raft.applied);
        put_number(&inner, 3, raft.id - 1);
        put_field(&inner, 4, value, strlen(value));
        put_field(out, 1, inner.data, inner.size);
        return statuses[outcome];
    }

    put_field(out, 2, value, strlen(value));
    if (option_is("words", "flag")) {
        put_number(out, 1, outcome < NOT_LEADER);
    } else if (option_is("words", "code")) {
        put_number(out, 1, outcome == FOUND ? STORED : (int)outcome);
    } else if (option_is("words", "odd")) {
        put_number(out, 3 + (int)outcome, 1);
    } else {
        return statuses[outcome];
    }
    return "0";
}

void grpc_greet(int fd)
{
    struct bytes out = {0};
    put_frame(&out, SETTINGS, 0, (struct bytes){0});
    (void)send(fd, out.data, out.size, MSG_NOSIGNAL);
}

void grpc_reply(int fd, enum outcome outcome, const char *value)
{
    struct bytes message = {.size = PREFIX_BYTES};
    const char *status = choose_fields(outcome, value, &message);
    message.data[PREFIX_BYTES - 1] = (uint8_t)(message.size - PREFIX_BYTES);

    struct bytes out = {0};
    put_frame(&out, HEADERS, END_HEADERS, header(":status", "200"));
    if (strcmp(status, "0") == 0) {
        put_frame(&out, DATA, 0, message);
    }
    put_frame(&out, HEADERS, END_HEADERS | END_STREAM, header("grpc-status", status));
    (void)send(fd, out.data, out.size, MSG_NOSIGNAL);
}

static void read_fields(const uint8_t *at, const uint8_t *end, struct entry *out)
{
    for (; end - at >= 2 && at[1] <= end - at - 2; at += 2 + at[1]) {
        if (at[0] >> 3 == 1) {
            out->operation = (enum operation)at[2];
        } else {
            snprintf(at[0] >> 3 == 2 ? out->key : out->value, WORD_BYTES, "%.*s", at[1],
                     (const char *)at + 2);
        }
    }
}

bool grpc_parse(const uint8_t *bytes, size_t size, struct entry *out)
{
    for (size_t at = PREFACE_BYTES; at + FRAME_HEAD_BYTES <= size;) {
        size_t end = at + FRAME_HEAD_BYTES + (size_t)(bytes[at + 1] << 8 | bytes[at + 2]);
        if (end <= size && bytes[at + 3] == DATA) {
            read_fields(bytes + at + FRAME_HEAD_BYTES + PREFIX_BYTES, bytes + end, out);
            return true;
        }
        at = end;
    }
    return false;
}
