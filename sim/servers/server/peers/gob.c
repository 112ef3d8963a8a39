/* Reads a stream of Go's encoding/gob, which defines each type before its first value, and so names its fields.
 *
 * The stream is a series of segments, each after its length. A definition normally has a segment of its own. One that a
 * value of an interface type needs ends the segment in the middle of the outer value, which goes on in the next. The
 * reader therefore ignores the borders of segments, and skips a length after each definition. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/peers/formats.h"

#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <stdlib.h>

/* The ids that every stream knows. */
enum { BOOL = 1, INT, UINT, FLOAT, BYTES, STRING, COMPLEX, INTERFACE };
enum { WIRE_TYPE = 16, ARRAY_TYPE, COMMON_TYPE, SLICE_TYPE, STRUCT_TYPE, FIELD_TYPE, FIELD_LIST, MAP_TYPE };
enum { MARSHALER_TYPE = 24, FIRST_USER_ID = 64, TYPES_MAX = 256, FIELDS_MAX = 256 };

enum form { STRUCT, LIST, MAP, OPAQUE };

struct field {
    const char *name;
    int64_t type;
};

struct type {
    int64_t id;
    enum form form;
    int64_t key;
    int64_t element;
    const struct field *fields;
    uint32_t field_count;
};

#define STRUCT_OF(number, list)                                                                              \
    {                                                                                                        \
        .id = (number), .fields = (list), .field_count = sizeof(list) / sizeof((list)[0])                    \
    }

static const struct field wire_fields[] = {{"list", ARRAY_TYPE},       {"list", SLICE_TYPE},
                                           {"struct", STRUCT_TYPE},    {"map", MAP_TYPE},
                                           {"opaque", MARSHALER_TYPE}, {"opaque", MARSHALER_TYPE},
                                           {"opaque", MARSHALER_TYPE}};
static const struct field array_fields[] = {{"common", COMMON_TYPE}, {"element", INT}, {"length", INT}};
static const struct field named_id_fields[] = {{"name", STRING}, {"id", INT}};
static const struct field slice_fields[] = {{"common", COMMON_TYPE}, {"element", INT}};
static const struct field struct_fields[] = {{"common", COMMON_TYPE}, {"fields", FIELD_LIST}};
static const struct field map_fields[] = {{"common", COMMON_TYPE}, {"key", INT}, {"element", INT}};
static const struct field marshaler_fields[] = {{"common", COMMON_TYPE}};

/* The types in which definitions are written. */
static const struct type meta_types[] = {STRUCT_OF(WIRE_TYPE, wire_fields),
                                         STRUCT_OF(ARRAY_TYPE, array_fields),
                                         STRUCT_OF(COMMON_TYPE, named_id_fields),
                                         STRUCT_OF(SLICE_TYPE, slice_fields),
                                         STRUCT_OF(STRUCT_TYPE, struct_fields),
                                         STRUCT_OF(FIELD_TYPE, named_id_fields),
                                         {.id = FIELD_LIST, .form = LIST, .element = FIELD_TYPE},
                                         STRUCT_OF(MAP_TYPE, map_fields),
                                         STRUCT_OF(MARSHALER_TYPE, marshaler_fields)};

struct server_gob {
    struct base_arena arena; /* The memory of the fields and their names. */
    struct type *types;
    uint32_t type_count, type_capacity;
};

struct reading {
    struct server_gob *gob;
    struct server_values *values;
    struct base_bytes rest;
    enum server_scan state; /* SERVER_SCAN_COMPLETE until something fails. */
};

struct server_gob *server_gob_new(void)
{
    struct server_gob *gob = sim_allocate(sizeof *gob);
    base_arena_init(&gob->arena, &sim_memory);
    return gob;
}

void server_gob_free(struct server_gob *gob)
{
    if (gob) {
        base_arena_release(&gob->arena);
        free(gob->types);
        free(gob);
    }
}

/* --- numbers and bytes --- */

static bool is_good(const struct reading *reading)
{
    return reading->state == SERVER_SCAN_COMPLETE;
}

static bool demand(struct reading *reading, bool condition, enum server_scan otherwise)
{
    if (!condition && is_good(reading)) {
        reading->state = otherwise;
    }
    return is_good(reading);
}

static bool has_bytes(struct reading *reading, uint64_t size)
{
    return demand(reading, size <= SERVER_MESSAGE_BYTES_MAX, SERVER_SCAN_MALFORMED) &&
           demand(reading, size <= reading->rest.size, SERVER_SCAN_MORE);
}

static struct base_bytes take_bytes(struct reading *reading, uint64_t size)
{
    if (!has_bytes(reading, size)) {
        return (struct base_bytes){0};
    }
    struct base_bytes taken = {reading->rest.data, (size_t)size};
    reading->rest = (struct base_bytes){taken.data + size, reading->rest.size - taken.size};
    return taken;
}

/* A large number has its negated size in front. */
static uint64_t take_unsigned(struct reading *reading)
{
    struct base_bytes bytes = take_bytes(reading, 1);
    if (bytes.size == 1 && bytes.data[0] >= 0x80) {
        uint32_t size = 0x100U - bytes.data[0];
        (void)demand(reading, size <= sizeof(uint64_t), SERVER_SCAN_MALFORMED);
        bytes = take_bytes(reading, size);
    }

    uint64_t number = 0;
    for (size_t at = 0; at < bytes.size; at++) {
        number = number << 8 | bytes.data[at];
    }
    return number;
}

static int64_t take_signed(struct reading *reading)
{
    uint64_t number = take_unsigned(reading);
    if (number & 1) {
        return (int64_t) ~(number >> 1);
    }
    return (int64_t)(number >> 1);
}

/* Waits for the whole segment, so that a large value is not read again for each piece of it. */
static void take_segment_length(struct reading *reading)
{
    (void)has_bytes(reading, take_unsigned(reading));
}

/* --- types --- */

static const struct type *find_type(const struct server_gob *gob, int64_t id)
{
    if (id >= WIRE_TYPE && id <= MARSHALER_TYPE) {
        assert(meta_types[id - WIRE_TYPE].id == id);
        return &meta_types[id - WIRE_TYPE];
    }
    for (uint32_t slot = 0; slot < gob->type_count; slot++) {
        if (gob->types[slot].id == id) {
            return &gob->types[slot];
        }
    }
    return NULL;
}

static int64_t number_named(const struct server_value *parent, const char *name)
{
    int64_t number = 0;
    (void)server_value_number(server_value_named(parent, name), &number);
    return number;
}

static const struct field *keep_fields(struct base_arena *arena, const struct server_value *list)
{
    struct field *fields = base_arena_alloc(arena, list->count * sizeof *fields);
    for (const struct server_value *item = list->first; item; item = item->next) {
        char *copy = memset(base_arena_alloc(arena, SERVER_FIELD_NAME_BYTES), 0, SERVER_FIELD_NAME_BYTES);
        const struct server_value *name = server_value_named(item, "name");
        for (size_t at = 0; name && at < name->text.size && at + 1 < SERVER_FIELD_NAME_BYTES; at++) {
            copy[at] = (char)name->text.data[at];
        }
        fields[item->key] = (struct field){copy, number_named(item, "id")};
    }
    return fields;
}

/* A call that has waited for more bytes meets the same definitions again. */
static void define(struct reading *reading, int64_t id, const struct server_value *wire)
{
    static const char *const forms[] = {
        [STRUCT] = "struct", [LIST] = "list", [MAP] = "map", [OPAQUE] = "opaque"};
    struct server_gob *gob = reading->gob;
    const struct server_value *fields = server_value_named(wire->first, "fields");
    bool is_valid = id >= FIRST_USER_ID && wire->count == 1 && gob->type_count < TYPES_MAX &&
                    !reading->values->is_full && (!fields || fields->count <= FIELDS_MAX);
    if (!demand(reading, is_valid, SERVER_SCAN_MALFORMED) || find_type(gob, id)) {
        return;
    }

    struct type type = {.id = id,
                        .key = number_named(wire->first, "key"),
                        .element = number_named(wire->first, "element")};
    while (!server_value_named(wire, forms[type.form])) {
        type.form++;
    }
    if (fields && fields->count > 0) {
        type.fields = keep_fields(&gob->arena, fields);
        type.field_count = fields->count;
    }
    gob->types = sim_grow(gob->types, &gob->type_capacity, gob->type_count + 1, sizeof *gob->types);
    gob->types[gob->type_count++] = type;
}

/* --- values --- */

static void read_value(struct reading *reading, int64_t id, uint32_t depth, struct server_value *out);

/* Reads the definitions before a value, and returns the id of its type. */
static int64_t read_type_id(struct reading *reading, uint32_t depth)
{
    int64_t id = take_signed(reading);
    while (id < 0 && demand(reading, id > INT32_MIN, SERVER_SCAN_MALFORMED)) {
        struct server_value *wire = server_value_add(reading->values, NULL);
        read_value(reading, WIRE_TYPE, depth + 1, wire);
        if (is_good(reading)) {
            define(reading, -id, wire);
        }
        take_segment_length(reading);
        id = take_signed(reading);
    }
    return id;
}

/* Any outermost value but a struct is written as the only field of one. */
static void read_outermost(struct reading *reading, int64_t id, uint32_t depth, struct server_value *out)
{
    const struct type *type = find_type(reading->gob, id);
    if (!type || type->form != STRUCT) {
        (void)demand(reading, take_unsigned(reading) == 0, SERVER_SCAN_MALFORMED);
    }
    read_value(reading, id, depth + 1, out);
}

static void read_interface(struct reading *reading, uint32_t depth, struct server_value *out)
{
    struct base_bytes type_name = take_bytes(reading, take_unsigned(reading));
    if (type_name.size > 0) {
        int64_t id = read_type_id(reading, depth);
        take_segment_length(reading);
        read_outermost(reading, id, depth, out);
    }
}

/* Each field has its distance from the one before in front, and 0 ends the struct. */
static void read_struct(struct reading *reading, struct type type, uint32_t depth, struct server_value *out)
{
    out->kind = SERVER_VALUE_OBJECT;
    uint64_t passed_count = 0;
    for (uint64_t step; (step = take_unsigned(reading)) != 0;) {
        if (!demand(reading, step <= type.field_count - passed_count, SERVER_SCAN_MALFORMED)) {
            return;
        }
        passed_count += step;
        const struct field *field = &type.fields[passed_count - 1];
        read_value(reading, field->type, depth + 1,
                   server_value_add_named(reading->values, out, base_bytes_of(field->name)));
    }
}

/* A map becomes a list in which keys and elements alternate. */
static void read_list(struct reading *reading, struct type type, uint32_t depth, struct server_value *out)
{
    out->kind = SERVER_VALUE_LIST;
    for (uint64_t left_count = take_unsigned(reading); left_count > 0 && is_good(reading); left_count--) {
        if (type.form == MAP) {
            read_value(reading, type.key, depth + 1, server_value_add(reading->values, out));
        }
        read_value(reading, type.element, depth + 1, server_value_add(reading->values, out));
    }
}

static void read_value(struct reading *reading, int64_t id, uint32_t depth, struct server_value *out)
{
    const struct type *type = find_type(reading->gob, id);
    bool is_known = type || (id >= BOOL && id <= INTERFACE);
    if (!demand(reading, is_known && depth < SERVER_VALUE_DEPTH_MAX, SERVER_SCAN_MALFORMED)) {
        return;
    }

    if (id == BOOL) {
        out->kind = SERVER_VALUE_FLAG;
        out->number = take_unsigned(reading) != 0;
    } else if (id == INT) {
        out->kind = SERVER_VALUE_NUMBER;
        out->number = take_signed(reading);
    } else if (id == UINT) {
        out->kind = SERVER_VALUE_NUMBER;
        out->number = (int64_t)take_unsigned(reading);
    } else if (id == FLOAT || id == COMPLEX) { /* No field of Raft is one, so it stays null. */
        for (int part = 0; part <= (id == COMPLEX); part++) {
            (void)take_unsigned(reading);
        }
    } else if (id == INTERFACE) {
        read_interface(reading, depth, out);
    } else if (!type || type->form == OPAQUE) {
        server_value_set_text(out, take_bytes(reading, take_unsigned(reading)));
    } else if (type->form == STRUCT) {
        read_struct(reading, *type, depth, out);
    } else {
        read_list(reading, *type, depth, out);
    }
}

enum server_scan server_gob_read(struct server_gob *gob, struct server_values *values,
                                 struct base_bytes *rest, struct server_value *out)
{
    struct reading reading = {gob, values, *rest, SERVER_SCAN_COMPLETE};
    take_segment_length(&reading);
    read_outermost(&reading, read_type_id(&reading, 0), 0, out);
    if (is_good(&reading)) {
        *rest = reading.rest;
    }
    return reading.state;
}
