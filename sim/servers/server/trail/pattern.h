/* Finds a value in bytes of an unknown format: as it is, in hexadecimal, or in base64.
 *
 * A few bytes occur by chance. So a short form counts only after its length, or as a whole word outside compressed or
 * encrypted data. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_PATTERN_H
#define SIM_SERVERS_SERVER_TRAIL_PATTERN_H

#include "core/base/bytes.h"

enum {
    SERVER_PATTERN_VALUE_BYTES = 64, /* A longer value is known by its start. */
    SERVER_PATTERN_FORM_BYTES = 2 * SERVER_PATTERN_VALUE_BYTES,
    SERVER_PATTERN_CONTEXT_BYTES = 24,
    /* A caller that searches in pieces lets them overlap by so much. */
    SERVER_PATTERN_MARGIN = SERVER_PATTERN_FORM_BYTES + SERVER_PATTERN_CONTEXT_BYTES,
    SERVER_PATTERN_FORMS_MAX = 6
};

struct server_form {
    uint8_t bytes[SERVER_PATTERN_FORM_BYTES];
    size_t size;
    uint8_t open_bits; /* So many low bits of its last digit of base64 belong to what follows the value. */
};

/* `bytes` has the form's size. */
bool server_form_matches(const struct server_form *form, const uint8_t *bytes);

struct server_pattern {
    struct server_form forms[SERVER_PATTERN_FORMS_MAX]; /* The first is the value itself. */
    uint32_t form_count;                                /* 0 for an empty value. */
    bool is_number;
};

void server_pattern_init(struct server_pattern *pattern, struct base_bytes value);
/* False for one or two bytes, and for a number that could be a term or an index. */
bool server_pattern_is_distinctive(const struct server_pattern *pattern);

struct server_match {
    const struct server_form *form; /* NULL if there is none. */
    size_t end;
};

/* The match that ends first after the offset `after`. */
struct server_match server_pattern_find(const struct server_pattern *pattern, struct base_bytes bytes,
                                        size_t after);

/* Searches for many values in one pass over the bytes, so its cost hardly depends on their number. */
struct server_pattern_index;

/* The patterns are borrowed, and each is distinctive. Release the index with free(). */
struct server_pattern_index *server_pattern_index_new(const struct server_pattern *patterns, uint32_t count);
/* Returns the lowest slot from `first` on whose pattern server_pattern_find would find; or the number of patterns. */
uint32_t server_pattern_index_find(const struct server_pattern_index *index, struct base_bytes bytes,
                                   uint32_t first);

#endif
