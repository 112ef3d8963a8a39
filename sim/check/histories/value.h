/* One text for equal values, however they were spaced and escaped. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_VALUE_H
#define SIM_CHECK_HISTORIES_VALUE_H

#include "sim/check/histories/datum.h"

/* Where such a text is made; zero is an empty one. */
struct check_value_buffer {
    char *bytes;
    size_t capacity;
};

void check_value_buffer_release(struct check_value_buffer *buffer);
/* The datum's text; it lives until the next one is made, or as long as the datum's. */
struct base_bytes check_value_text(struct check_value_buffer *buffer, const struct check_datum *datum);
/* The same text for maps and sets that differ in nothing but their order, which stores do not keep.
 * For comparing: it is not what was written. */
struct base_bytes check_value_identity(struct check_value_buffer *buffer, const struct check_data *data,
                                       const struct check_datum *datum);
/* A suffix that distinguishes a value of this kind from the string with the same text. */
struct base_bytes check_value_type_tag(enum check_datum_kind kind);
/* Does the value of a write's completion say what was stored, rather than merely acknowledge it? */
bool check_value_is_stored(const struct check_datum *datum);

#endif
