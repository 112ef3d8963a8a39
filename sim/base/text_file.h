/* Reads text as editors, shells and spreadsheets save it.
 *
 * A byte order mark selects UTF-16 or UTF-32, and anything else is taken as UTF-8. Nothing is guessed. The result has no
 * mark, and each line end (LF, CR LF or CR) is a newline. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_TEXT_FILE_H
#define SIM_BASE_TEXT_FILE_H

#include "core/base/bytes.h"

#include <iconv.h>

#define SIM_TEXT_EXPECTED "text in UTF-8, or in UTF-16 with a byte order mark"
#define SIM_TEXT_UNDECODABLE "found bytes that do not fit the byte order mark, expected " SIM_TEXT_EXPECTED

/* For a file that arrives in pieces. Zero-initialise it. */
struct sim_decoder {
    struct base_buffer rest; /* Bytes that are not decoded yet. */
    bool knows_encoding;
    bool has_converter; /* UTF-8 needs none. */
    iconv_t converter;
    bool follows_return;
};

/* Appends the piece's text to `out`. An empty piece ends the file. Returns false if the bytes do not fit the encoding. */
bool sim_decoder_add(struct sim_decoder *decoder, struct base_bytes piece, struct base_buffer *out);
void sim_decoder_release(struct sim_decoder *decoder);

/* These return a whole text, for free(). They refuse a zero byte, and then return NULL and set `why`. */
char *sim_decode_text(struct base_bytes bytes, const char **why);
/* `why` is valid until the next call. */
char *sim_read_text(const char *path, size_t bytes_max, const char **why);

#endif
