/* Parses EDN and JSON values, one at a time, into trees that point into the text. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_DATUM_H
#define SIM_CHECK_HISTORIES_DATUM_H

#include "core/base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

enum check_datum_kind {
    CHECK_DATUM_NIL,
    CHECK_DATUM_WORD,   /* A keyword (without its colon), a symbol, true or false. */
    CHECK_DATUM_NUMBER, /* As written. */
    CHECK_DATUM_TEXT,   /* Without its quotes; escapes are not decoded. */
    CHECK_DATUM_LIST,   /* Vectors, lists and sets. */
    CHECK_DATUM_MAP,    /* Alternating names and values. */
};

/* Limits, well above what real histories need. */
enum { CHECK_DEPTH_MAX = 200, CHECK_DATA_MAX = 1 << 22 };

#define CHECK_DATUM_NONE UINT32_MAX

struct check_datum {
    enum check_datum_kind kind;
    uint32_t line;
    uint32_t first; /* The first child, or CHECK_DATUM_NONE. */
    uint32_t next;  /* The next sibling. */
    uint32_t count; /* The number of children. */
    struct base_bytes text;
};

/* A text and the parser's position in it. */
struct check_data {
    const char *bytes;
    size_t at;
    size_t end;
    uint32_t line; /* Of `at`, from 1. */
    struct check_datum *all;
    uint32_t count;
    uint32_t capacity;
    char error[160]; /* What was found, and what was expected; at `line`. */
};

void check_data_release(struct check_data *data);
/* The next byte; -1 at the end. */
int check_data_peek(const struct check_data *data);
/* Skips white space, commas and comments. */
void check_data_skip(struct check_data *data);
/* Skips JSON's colon after a name. In EDN, a colon after a string name and a space starts a keyword
 * instead. */
void check_data_skip_colon(struct check_data *data);
/* Parses one value, invalidating earlier ones. Returns NULL and sets `error` on failure. */
const struct check_datum *check_data_read(struct check_data *data);
/* The child at `place`, or NULL. */
const struct check_datum *check_datum_part(const struct check_data *data, const struct check_datum *list,
                                           uint32_t place);

/* Sets `error`, with the found text made printable. Always returns false. */
bool check_data_refuse(struct check_data *data, struct base_bytes found, const char *expected);
/* The same for the text at `at`. */
bool check_data_refuse_here(struct check_data *data, const char *expected);

#endif
