/* One line of JSON, read in place: a value keeps its text, so what a core sent comes back to it as
 * it was. For lockstep alone: files of people are read by a library. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_GUEST_PROCESS_JSON_H
#define SIM_GUEST_PROCESS_JSON_H

#include "core/base/bytes.h"

enum { GUEST_JSON_DEPTH_MAX = 200 };

enum guest_json_type {
    GUEST_JSON_NONE, /* It is not there. */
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

/* A whole text that holds one value. NULL, or what is wrong with it; `at` says where. */
const char *guest_json_read(const char *text, size_t size, struct guest_json *out, size_t *at);

/* The parts of an array or an object, in their order. */
struct guest_json_walk {
    const char *at, *end;
    bool is_object;
};
struct guest_json_walk guest_json_begin(const struct guest_json *whole);
/* `key` is as it stands between its quotes. false: that was the last one. */
bool guest_json_next(struct guest_json_walk *walk, struct guest_json *key, struct guest_json *value);

bool guest_json_is(const struct guest_json *text, const char *word);
/* A whole number from 0 to 2^53. */
bool guest_json_u64(const struct guest_json *value, uint64_t *out);
/* A string without escapes but the usual ones, for people; cut off where it is too long. */
void guest_json_print(const struct guest_json *value, char *out, size_t size);

/* Base64 between quotes, and back. false: it is none. */
void guest_json_put_base64(struct base_buffer *out, const void *bytes, size_t size);
bool guest_json_get_base64(const struct guest_json *value, struct base_buffer *out);

#endif
