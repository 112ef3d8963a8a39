/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text_file.h"

#include "sim/base/file_guard.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MARK_BYTES_MAX = 4, PIECE_BYTES = 1 << 16 };

/* The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
static const struct {
    const char *bytes;
    size_t size;
    const char *encoding;
} marks[] = {{"\xff\xfe\0\0", 4, "UTF-32LE"},
             {"\0\0\xfe\xff", 4, "UTF-32BE"},
             {"\xff\xfe", 2, "UTF-16LE"},
             {"\xfe\xff", 2, "UTF-16BE"},
             {"\xef\xbb\xbf", 3, NULL}};

static void consume(struct base_buffer *rest, size_t size)
{
    assert(size <= rest->size);
    rest->size -= size;
    memmove(rest->data, rest->data + size, rest->size);
}

/* Returns false if the C library lacks that encoding. */
static bool take_mark(struct sim_decoder *decoder)
{
    struct base_buffer *rest = &decoder->rest;
    decoder->knows_encoding = true;
    for (size_t slot = 0; slot < sizeof marks / sizeof marks[0]; slot++) {
        if (rest->size < marks[slot].size || memcmp(rest->data, marks[slot].bytes, marks[slot].size) != 0) {
            continue;
        }

        consume(rest, marks[slot].size);
        if (!marks[slot].encoding) {
            return true;
        }
        decoder->converter = iconv_open("UTF-8", marks[slot].encoding);
        decoder->has_converter = decoder->converter != (iconv_t)-1;
        return decoder->has_converter;
    }
    return true;
}

/* A character that the piece has cut stays in `rest`. */
static bool convert(struct sim_decoder *decoder, struct base_buffer *out)
{
    struct base_buffer *rest = &decoder->rest;
    if (!decoder->has_converter) {
        memcpy(base_buffer_extend(out, rest->size), rest->data, rest->size);
        rest->size = 0;
        return true;
    }

    char *from = (char *)rest->data;
    size_t left = rest->size;
    size_t room = rest->size / 2 * 3;
    char *to = (char *)base_buffer_extend(out, room);
    bool is_valid = iconv(decoder->converter, &from, &left, &to, &room) != (size_t)-1 || errno == EINVAL;
    out->size -= room;
    consume(rest, rest->size - left);
    return is_valid;
}

static void end_lines_with_newlines(struct sim_decoder *decoder, struct base_buffer *out, size_t start)
{
    if (!decoder->follows_return && !memchr(out->data + start, '\r', out->size - start)) {
        return;
    }

    size_t end = out->size;
    out->size = start;
    for (size_t at = start; at < end; at++) {
        uint8_t byte = out->data[at];
        if (byte == '\r') {
            out->data[out->size++] = '\n';
        } else if (byte != '\n' || !decoder->follows_return) {
            out->data[out->size++] = byte;
        }
        decoder->follows_return = byte == '\r';
    }
}

bool sim_decoder_add(struct sim_decoder *decoder, struct base_bytes piece, struct base_buffer *out)
{
    bool is_end = piece.size == 0;
    decoder->rest.allocator = &sim_memory;
    uint8_t *room = base_buffer_extend(&decoder->rest, piece.size);
    if (!is_end) {
        memcpy(room, piece.data, piece.size);
    }

    if (!decoder->knows_encoding) {
        if (decoder->rest.size < MARK_BYTES_MAX && !is_end) {
            return true;
        }
        if (!take_mark(decoder)) {
            return false;
        }
    }

    size_t start = out->size;
    bool is_valid = convert(decoder, out);
    end_lines_with_newlines(decoder, out, start);
    return is_valid && !(is_end && decoder->rest.size > 0);
}

void sim_decoder_release(struct sim_decoder *decoder)
{
    if (decoder->has_converter) {
        (void)iconv_close(decoder->converter);
    }
    base_buffer_release(&decoder->rest);
}

char *sim_decode_text(struct base_bytes bytes, const char **why)
{
    struct sim_decoder decoder = {0};
    struct base_buffer text = {.allocator = &sim_memory};
    bool is_valid =
        sim_decoder_add(&decoder, bytes, &text) && sim_decoder_add(&decoder, (struct base_bytes){0}, &text);
    sim_decoder_release(&decoder);

    if (!is_valid) {
        *why = SIM_TEXT_UNDECODABLE;
    } else if (memchr(text.data, '\0', text.size)) {
        *why = "found a zero byte, expected " SIM_TEXT_EXPECTED;
    } else {
        base_put_u8(&text, '\0');
        return (char *)text.data;
    }
    base_buffer_release(&text);
    return NULL;
}

char *sim_read_text(const char *path, size_t bytes_max, const char **why)
{
    FILE *file = fopen(path, "rb");
    if (!file) {
        *why = strerror(errno);
        return NULL;
    }
    sim_guard_input(path);

    struct base_buffer bytes = {.allocator = &sim_memory};
    while (bytes.size <= bytes_max && !feof(file) && !ferror(file)) {
        size_t size = fread(base_buffer_extend(&bytes, PIECE_BYTES), 1, PIECE_BYTES, file);
        bytes.size -= PIECE_BYTES - size;
    }

    static char too_large[64];
    char *text = NULL;
    if (ferror(file)) {
        *why = strerror(errno);
    } else if (bytes.size > bytes_max) {
        (void)snprintf(too_large, sizeof too_large, "found more than %zu KiB, the limit", bytes_max >> 10);
        *why = too_large;
    } else {
        text = sim_decode_text(base_buffer_view(&bytes), why);
    }
    (void)fclose(file);
    base_buffer_release(&bytes);
    return text;
}
