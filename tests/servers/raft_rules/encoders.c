/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/raft_rules/encoders.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#define ADD(out, literal)                                                                                    \
    server_buffer_add(out, (struct base_bytes){(const uint8_t *)(literal), sizeof(literal) - 1})

__attribute__((format(printf, 2, 3))) static void add_text(struct base_buffer *out, const char *format, ...)
{
    char text[200];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    server_buffer_add(out, base_bytes_of(text));
}

static void add_big_endian(struct base_buffer *out, uint64_t number, uint32_t size)
{
    while (size-- > 0) {
        base_put_u8(out, (uint8_t)(number >> 8 * size));
    }
}

/* Moves `part` to the end of `out`. */
static void add_part(struct base_buffer *out, struct base_buffer *part)
{
    server_buffer_add(out, base_buffer_view(part));
    base_buffer_release(part);
    base_buffer_init(part, &sim_memory);
}

void encode_json(const struct sample *sample, const char *gap, struct base_buffer *out)
{
    add_text(out, "{\"note\":\"}]\\\"\",%s\"Term\":%" PRIu64 ",%s\"Previous\":%" PRId64 ",\"Entries\":[", gap,
             sample->term, gap, sample->previous);
    for (uint32_t slot = 0; slot < sample->entry_count; slot++) {
        add_text(out, "%s%s{\"Term\":%" PRIu32 ",\"Value\":\"%s\"}", slot > 0 ? "," : "", gap, slot + 1,
                 sample->value);
    }
    ADD(out, "]}");
}

void encode_words(const struct sample *sample, struct base_buffer *out)
{
    add_text(out, "APPEND %" PRIu64 "  previous=%" PRId64, sample->term, sample->previous);
    for (uint32_t slot = 0; slot < sample->entry_count; slot++) {
        add_text(out, " %" PRIu32 " %s", slot + 1, sample->value);
    }
}

/* --- gob --- */

static void add_unsigned(struct base_buffer *out, uint64_t number)
{
    uint32_t size = 1;
    if (number >= 0x80) {
        size = (uint32_t)(71 - __builtin_clzll(number)) / 8;
        base_put_u8(out, (uint8_t)(0x100 - size));
    }
    add_big_endian(out, number, size);
}

static void add_signed(struct base_buffer *out, int64_t number)
{
    add_unsigned(out, number < 0 ? ~(uint64_t)number << 1 | 1 : (uint64_t)number << 1);
}

static void add_string(struct base_buffer *out, const char *text)
{
    add_unsigned(out, strlen(text));
    server_buffer_add(out, base_bytes_of(text));
}

static void add_segment(struct base_buffer *out, struct base_buffer *segment)
{
    add_unsigned(out, segment->size);
    add_part(out, segment);
}

/* Without names, it defines a slice of the first type. */
static void define(struct base_buffer *out, int64_t id, const char *name, const char *const *names,
                   const int64_t *types, uint32_t count)
{
    struct base_buffer segment = {.allocator = &sim_memory};
    add_signed(&segment, -id);
    base_put_u8(&segment, names ? 3 : 2);
    ADD(&segment, "\1\1");
    add_string(&segment, name);
    ADD(&segment, "\1");
    add_signed(&segment, id);
    ADD(&segment, "\0\1");
    if (names) {
        add_unsigned(&segment, count);
    } else {
        add_signed(&segment, types[0]);
    }

    for (uint32_t slot = 0; names && slot < count; slot++) {
        ADD(&segment, "\1");
        add_string(&segment, names[slot]);
        ADD(&segment, "\1");
        add_signed(&segment, types[slot]);
        ADD(&segment, "\0");
    }
    ADD(&segment, "\0\0");
    add_segment(out, &segment);
}

static void encode_call(const struct sample *sample, uint32_t number, struct base_buffer *out)
{
    enum { INT = 2, UINT = 3, STRING = 6, REQUEST = 64, ARGUMENTS, ENTRY, ENTRIES };
    struct base_buffer segment = {.allocator = &sim_memory};
    if (number == 0) {
        define(out, REQUEST, "Request", (const char *[]){"ServiceMethod", "Seq"}, (int64_t[]){STRING, UINT},
               2);
    }
    add_signed(&segment, REQUEST);
    ADD(&segment, "\1\013Raft.Append\1");
    add_unsigned(&segment, number);
    ADD(&segment, "\0");
    add_segment(out, &segment);

    if (number == 0) {
        define(out, ARGUMENTS, "Arguments", (const char *[]){"Term", "Previous", "Entries"},
               (int64_t[]){UINT, INT, ENTRIES}, 3);
        define(out, ENTRIES, "[]Entry", NULL, (int64_t[]){ENTRY}, 1);
        define(out, ENTRY, "Entry", (const char *[]){"Term", "Value"}, (int64_t[]){UINT, STRING}, 2);
    }
    add_signed(&segment, ARGUMENTS);
    ADD(&segment, "\1");
    add_unsigned(&segment, sample->term);
    ADD(&segment, "\1");
    add_signed(&segment, sample->previous);
    ADD(&segment, "\1");
    add_unsigned(&segment, sample->entry_count);
    for (uint32_t slot = 0; slot < sample->entry_count; slot++) {
        ADD(&segment, "\1");
        add_unsigned(&segment, slot + 1);
        ADD(&segment, "\1");
        add_string(&segment, sample->value);
        ADD(&segment, "\0");
    }
    ADD(&segment, "\0");
    add_segment(out, &segment);
}

/* --- gRPC --- */

static void add_varint(struct base_buffer *out, uint64_t number)
{
    for (; number >= 0x80; number >>= 7) {
        base_put_u8(out, (uint8_t)(number | 0x80));
    }
    base_put_u8(out, (uint8_t)number);
}

static void encode_protobuf(const struct sample *sample, struct base_buffer *out)
{
    struct base_buffer entry = {.allocator = &sim_memory};
    ADD(out, "\x08");
    add_varint(out, sample->term);
    ADD(out, "\x10");
    add_varint(out, (uint64_t)sample->previous);
    for (uint32_t slot = 0; slot < sample->entry_count; slot++) {
        ADD(&entry, "\x08");
        add_varint(&entry, slot + 1);
        ADD(&entry, "\x12");
        add_string(&entry, sample->value);
        ADD(out, "\x1a");
        add_varint(out, entry.size);
        add_part(out, &entry);
    }
}

static void add_frame(struct base_buffer *out, uint8_t type, uint8_t flags, uint32_t stream,
                      struct base_bytes payload)
{
    add_big_endian(out, payload.size, 3);
    base_put_u8(out, type);
    base_put_u8(out, flags);
    add_big_endian(out, stream, 4);
    server_buffer_add(out, payload);
}

/* The message is cut into two frames. */
static void encode_grpc(const struct sample *sample, uint32_t number, struct base_buffer *out)
{
    enum { DATA = 0, HEADERS = 1, SETTINGS = 4, END_STREAM = 1, END_HEADERS = 4 };
    struct base_buffer part = {.allocator = &sim_memory};
    struct base_buffer message = {.allocator = &sim_memory};
    if (number == 0) {
        ADD(out, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        add_frame(out, SETTINGS, 0, 0, (struct base_bytes){0});
    }
    add_frame(out, HEADERS, END_HEADERS, 2 * number + 1,
              base_bytes_of("\x83\x86\x04\x0c/Raft/Append\x01\x02m1\x0f\x10\020application/grpc"));

    encode_protobuf(sample, &part);
    add_big_endian(&message, part.size, 5);
    add_part(&message, &part);
    size_t half = message.size / 2;
    add_frame(out, DATA, 0, 2 * number + 1, (struct base_bytes){message.data, half});
    add_frame(out, DATA, END_STREAM, 2 * number + 1,
              (struct base_bytes){message.data + half, message.size - half});
    base_buffer_release(&message);
}

/* --- MessagePack --- */

static void add_short_string(struct base_buffer *out, const char *text)
{
    base_put_u8(out, (uint8_t)(0xa0 | strlen(text)));
    server_buffer_add(out, base_bytes_of(text));
}

static void encode_msgpack(const struct sample *sample, struct base_buffer *out)
{
    ADD(out, "\x83\xa4Term\xcf");
    add_big_endian(out, sample->term, 8);
    ADD(out, "\xa8Previous\xd3");
    add_big_endian(out, (uint64_t)sample->previous, 8);
    add_short_string(out, "Entries");
    ADD(out, "\xdd");
    add_big_endian(out, sample->entry_count, 4);
    for (uint32_t slot = 0; slot < sample->entry_count; slot++) {
        ADD(out, "\x82\xa4Term\xce");
        add_big_endian(out, slot + 1, 4);
        add_short_string(out, "Value");
        add_short_string(out, sample->value);
    }
}

void encode(enum encoding encoding, const struct sample *sample, uint32_t number, struct base_buffer *out)
{
    struct base_buffer body = {.allocator = &sim_memory};
    if (encoding == WORD_LINES || encoding == WORDS_AFTER_LONG_LENGTHS) {
        encode_words(sample, &body);
    } else if (encoding < NET_RPC) {
        encode_json(sample, encoding == JSON_VALUES ? "\n  " : "", &body);
    } else if (encoding >= MSGPACK_VALUES) {
        encode_msgpack(sample, &body);
    }

    if (encoding == JSON_AFTER_LENGTHS || encoding == MSGPACK_AFTER_LENGTHS) {
        add_big_endian(out, body.size, 4);
    } else if (encoding == MSGPACK_CALLS) {
        base_put_u8(out, 0);
    } else if (encoding == WORDS_AFTER_LONG_LENGTHS) {
        base_put_u64(out, body.size);
    } else if (encoding == HTTP_SIZED) {
        add_text(out, "POST /raft/append?from=1 HTTP/1.1\r\nContent-Length: %zu\r\n\r\n", body.size);
    } else if (encoding == HTTP_CHUNKED) {
        add_text(out, "POST /raft/append HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n%zx\r\n", body.size);
    }
    add_part(out, &body);

    if (encoding == JSON_LINES || encoding == WORD_LINES) {
        ADD(out, "\n");
    } else if (encoding == HTTP_CHUNKED) {
        ADD(out, "\r\n0\r\n\r\n");
    } else if (encoding == NET_RPC) {
        encode_call(sample, number, out);
    } else if (encoding == GRPC) {
        encode_grpc(sample, number, out);
    }
}
