/* An in-place JSON reader for the process protocol. Values keep their text, so that a core gets its data
 * back unchanged. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_JSON_H
#define SIM_WORLD_GUEST_PROCESS_JSON_H

#include "core/base/bytes.h"

enum { GUEST_JSON_DEPTH_MAX = 200 };

enum guest_json_type {
    GUEST_JSON_NONE, /* Absent. */
    GUEST_JSON_NULL,
    GUEST_JSON_FALSE,
    GUEST_JSON_TRUE,
    GUEST_JSON_NUMBER,
    GUEST_JSON_STRING,
    GUEST_JSON_ARRAY,
    GUEST_JSON_OBJECT
};

struct guest_json {
    enum guest_json_type type;
    const char *text; /* Not terminated. */
    size_t size;
};

/* Parses exactly one value. Returns NULL, or an error with its offset in `at`. */
const char *guest_json_read(const char *text, size_t size, struct guest_json *out, size_t *at);

/* Iterates over an array or object. */
struct guest_json_walk {
    const char *at, *end;
    bool is_object;
};
struct guest_json_walk guest_json_begin(const struct guest_json *whole);
/* `key` is the raw text between the quotes. Returns false at the end. */
bool guest_json_next(struct guest_json_walk *walk, struct guest_json *key, struct guest_json *value);

bool guest_json_is(const struct guest_json *text, const char *word);
/* Accepts integers from 0 to 2^53. */
bool guest_json_u64(const struct guest_json *value, uint64_t *out);
/* Copies a value for display, without backslashes and truncated to fit. */
void guest_json_print(const struct guest_json *value, char *out, size_t size);

/* Encode and decode a base64 string. Decoding returns false for invalid input. */
void guest_json_put_base64(struct base_buffer *out, const void *bytes, size_t size);
bool guest_json_get_base64(const struct guest_json *value, struct base_buffer *out);

#endif
