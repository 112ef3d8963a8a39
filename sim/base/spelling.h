/* Finds a value in a text that may write each of its bytes as a URL, JSON or a string literal does, up to three times over. Encoders disagree
 * about which bytes they escape, so no list of whole forms can be complete. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_SPELLING_H
#define SIM_BASE_SPELLING_H

#include "core/base/bytes.h"

struct sim_spelled {
    size_t value_size; /* So many bytes of the value */
    size_t text_size;  /* take so many of the text. */
};

/* The longest start of `value` with which `text` begins. */
struct sim_spelled sim_spelling_match(struct base_bytes text, struct base_bytes value);
/* Whether a spelling of any value can begin with this byte, apart from the value's own first one. */
bool sim_spelling_is_escape(uint8_t byte);
/* The size of the unfinished escape with which `text` begins, as where a message was cut; or 0. */
size_t sim_spelling_unfinished_size(struct base_bytes text);

#endif
