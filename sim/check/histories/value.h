/* Canonical text for values, independent of spacing and escapes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_VALUE_H
#define SIM_CHECK_HISTORIES_VALUE_H

#include "sim/check/histories/datum.h"

/* A reusable buffer; all zero is empty. */
struct check_value_buffer {
    char *bytes;
    size_t capacity;
};

void check_value_buffer_release(struct check_value_buffer *buffer);
/* The result is valid until the next call, and no longer than the datum. */
struct base_bytes check_value_text(struct check_value_buffer *buffer, const struct check_datum *datum);
/* Also sorts maps and sets, whose order stores do not preserve. For comparison, not for display. */
struct base_bytes check_value_identity(struct check_value_buffer *buffer, const struct check_data *data,
                                       const struct check_datum *datum);
/* A suffix that distinguishes a value of this kind from the string with the same text. */
struct base_bytes check_value_type_tag(enum check_datum_kind kind);
/* Does the value of a write's completion say what was stored, rather than merely acknowledge it? */
bool check_value_is_stored(const struct check_datum *datum);

#endif
