/* Reads the wire format of Protocol Buffers. Libprotobuf-c cannot, without a descriptor.
 *
 * The format does not tell a string from a nested message. Bytes that parse as a message therefore keep both readings:
 * they have their text and their children. Only their kind is a guess, from whether they are printable. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/formats.h"

#include "sim/base/varint.h"

#include <ctype.h>

enum { VARINT = 0, FIXED64 = 1, BYTES = 2, FIXED32 = 5 };
enum { FIELD_NUMBER_MAX = (1 << 29) - 1, FIELDS_MAX = 64 };

struct field {
    uint64_t number;
    uint32_t form;
    uint64_t value;
    struct base_bytes bytes;
};

static struct field take_field(struct base_reader *reader)
{
    uint64_t tag = sim_get_varint(reader);
    struct field field = {.number = tag >> 3, .form = (uint32_t)(tag & 7)};
    if (field.form == VARINT || field.form == BYTES) {
        field.value = sim_get_varint(reader);
    } else if (field.form == FIXED64) {
        field.value = base_get_u64(reader);
    } else if (field.form == FIXED32) {
        field.value = base_get_u32(reader);
    } else {
        reader->failed = true;
    }

    reader->failed |= field.number == 0 || field.number > FIELD_NUMBER_MAX;
    reader->failed |= field.form == BYTES && field.value > base_reader_left(reader);
    if (field.form == BYTES && !reader->failed) {
        field.bytes = (struct base_bytes){reader->data + reader->at, (size_t)field.value};
        reader->at += field.bytes.size;
    }
    return field;
}

/* The limit on distinct fields keeps the search for a repeated one short. */
static bool is_message(struct base_bytes bytes)
{
    uint64_t numbers[FIELDS_MAX];
    uint32_t count = 0;
    struct base_reader reader;
    base_reader_init(&reader, bytes);
    while (!reader.failed && base_reader_left(&reader) > 0) {
        uint64_t number = take_field(&reader).number;
        uint32_t slot = 0;
        while (slot < count && numbers[slot] != number) {
            slot++;
        }
        if (slot == FIELDS_MAX) {
            return false;
        }
        numbers[slot] = number;
        count += slot == count;
    }
    return !reader.failed;
}

static bool is_printable(struct base_bytes bytes)
{
    size_t at = 0;
    while (at < bytes.size && isprint(bytes.data[at])) {
        at++;
    }
    return at == bytes.size;
}

static struct server_value *value_of_field(struct server_values *values, struct server_value *message,
                                           uint64_t number)
{
    struct server_value *value = message->first;
    while (value && value->key != number) {
        value = value->next;
    }
    if (!value) {
        value = server_value_add(values, message);
        value->key = number;
    }
    return value;
}

static void read_fields(struct server_values *values, struct base_bytes bytes, uint32_t depth,
                        struct server_value *out)
{
    struct base_reader reader;
    base_reader_init(&reader, bytes);
    while (base_reader_left(&reader) > 0 && !values->is_full) {
        struct field field = take_field(&reader);
        struct server_value *value = value_of_field(values, out, field.number);
        if (field.form != BYTES) {
            value->kind = SERVER_VALUE_NUMBER;
            value->number = (int64_t)field.value;
            continue;
        }

        value->kind = SERVER_VALUE_LIST;
        struct server_value *item = server_value_add(values, value);
        server_value_set_text(item, field.bytes);
        if (depth < SERVER_PATH_STEPS_MAX && is_message(field.bytes)) {
            read_fields(values, field.bytes, depth + 1, item);
            if (field.bytes.size == 0 || !is_printable(field.bytes)) {
                item->kind = SERVER_VALUE_OBJECT;
            }
        }
    }
}

bool server_protobuf_read(struct server_values *values, struct base_bytes bytes, struct server_value *out)
{
    if (!is_message(bytes)) {
        return false;
    }
    out->kind = SERVER_VALUE_OBJECT;
    read_fields(values, bytes, 0, out);
    return true;
}
