/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/check/histories/unpack.h"

#include "sim/base/text_file.h"
#include "sim/check/histories/sheet.h"
#include "sim/check/table.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <zlib.h>
#include <zstd.h>

enum { PIECE = 1 << 16, UNPACKED_FREE = 64 << 20 };

/* The input stream and its decompressed output. */
struct source {
    FILE *file;
    unsigned char piece[PIECE];
    size_t size; /* Of what was read last. */
    uint64_t total;
    unsigned char unpacked[PIECE];
    struct sim_decoder decoder;
    struct base_buffer decoded;
    struct check_file_text *text;
};

static bool refuse(struct check_file_text *text, const char *found, const char *expected)
{
    (void)snprintf(text->error, sizeof text->error, "found %s, expected %s", found, expected);
    return false;
}

static bool read_piece(struct source *source)
{
    source->size = fread(source->piece, 1, PIECE, source->file);
    source->total += source->size;
    return source->size > 0;
}

static bool is_within_limit(struct check_file_text *text, uint64_t size)
{
    return size <= CHECK_TEXT_MAX || refuse(text, "more than 8 GiB of text", "a smaller history");
}

/* Decodes a piece, which is empty only at the end. Returns false beyond a limit. */
static bool add_piece(struct source *source, const unsigned char *bytes, size_t size)
{
    struct check_file_text *text = source->text;
    if (!sim_decoder_add(&source->decoder, (struct base_bytes){bytes, size}, &source->decoded)) {
        (void)snprintf(text->error, sizeof text->error, SIM_TEXT_UNDECODABLE);
        return false;
    }

    size = source->decoded.size;
    if (size > UNPACKED_FREE && size / CHECK_UNPACKED_MAX > source->total) {
        return refuse(text, "a compressed file that grows more than 500-fold", "a history");
    }
    return is_within_limit(text, size);
}

static bool read_plain(struct source *source)
{
    struct stat status;
    if (fstat(fileno(source->file), &status) == 0) {
        if (!is_within_limit(source->text, (uint64_t)status.st_size)) {
            return false;
        }
        base_buffer_grow(&source->decoded,
                         (size_t)status.st_size + 1); /* Growing would copy it several times. */
    }
    for (; source->size > 0; (void)read_piece(source)) {
        if (!add_piece(source, source->piece, source->size)) {
            return false;
        }
    }
    return true;
}

/* Compressed streams may be concatenated. */
static bool read_gzip(struct source *source)
{
    z_stream stream = {0};
    int status = inflateInit2(&stream, 15 + 16);
    bool is_whole = status == Z_OK;
    do {
        stream.next_in = source->piece;
        stream.avail_in = (uInt)source->size;
        while (is_whole && (stream.avail_in > 0 || (stream.avail_out == 0 && status != Z_STREAM_END))) {
            if (status == Z_STREAM_END) {
                (void)inflateReset(&stream);
            }
            stream.next_out = source->unpacked;
            stream.avail_out = PIECE;
            status = inflate(&stream, Z_NO_FLUSH);
            if (stream.avail_out < PIECE && !add_piece(source, source->unpacked, PIECE - stream.avail_out)) {
                (void)inflateEnd(&stream);
                return false;
            }
            if (status == Z_BUF_ERROR && stream.avail_in == 0) {
                status = Z_OK;
                break;
            }
            is_whole = status == Z_OK || status == Z_STREAM_END;
        }
    } while (is_whole && read_piece(source));
    (void)inflateEnd(&stream);
    return (is_whole && status == Z_STREAM_END) ||
           refuse(source->text, "a gzip file that is truncated or damaged", "an intact file");
}

static bool read_zstd(struct source *source)
{
    unsigned long long declared = ZSTD_getFrameContentSize(source->piece, source->size);
    if (declared < ZSTD_CONTENTSIZE_ERROR && !is_within_limit(source->text, declared)) {
        return false;
    }
    ZSTD_DStream *stream = ZSTD_createDStream();
    size_t left = 1;
    bool is_whole = stream != NULL;
    do {
        ZSTD_inBuffer in = {source->piece, source->size, 0};
        ZSTD_outBuffer out = {NULL, PIECE, PIECE};
        while (is_whole && (in.pos < in.size || (out.pos == out.size && left != 0))) {
            out = (ZSTD_outBuffer){source->unpacked, PIECE, 0};
            size_t before = in.pos;
            left = ZSTD_decompressStream(stream, &out, &in);
            if (out.pos > 0 && !add_piece(source, source->unpacked, out.pos)) {
                (void)ZSTD_freeDStream(stream);
                return false;
            }
            is_whole = !ZSTD_isError(left);
            if (out.pos == 0 && in.pos == before) {
                break;
            }
        }
    } while (is_whole && read_piece(source));
    (void)ZSTD_freeDStream(stream);
    return (is_whole && left == 0) ||
           refuse(source->text, "a zstd file that is truncated or damaged", "an intact file");
}

static bool is_text(struct check_file_text *text)
{
    static const struct {
        const char *magic;
        size_t size;
        const char *found;
    } others[] = {{"BZh", 3, "a bzip2 file"},
                  {"\xfd"
                   "7zXZ",
                   5, "an xz file"},
                  {"PK\x03\x04", 4, "a zip archive"}};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        if (text->size >= others[i].size && memcmp(text->bytes, others[i].magic, others[i].size) == 0) {
            return refuse(text, others[i].found, SIM_TEXT_EXPECTED ", plain or compressed with gzip or zstd");
        }
    }
    const char *zero = text->size > 0 ? memchr(text->bytes, '\0', text->size) : NULL;
    if (zero) {
        text->line = 1;
        for (const char *at = text->bytes; at < zero; at++) {
            text->line += *at == '\n';
        }
        return refuse(text, "a NUL byte", SIM_TEXT_EXPECTED ", plain or compressed with gzip or zstd");
    }
    return true;
}

bool check_unpack(const char *path, struct check_file_text *text)
{
    *text = (struct check_file_text){0};
    struct source *source = check_resize(NULL, 1, sizeof *source);
    *source = (struct source){.file = strcmp(path, "-") == 0 ? stdin : fopen(path, "rb"), .text = text};
    source->decoded.allocator = &sim_memory;
    bool is_read = source->file != NULL;
    if (is_read) {
        (void)read_piece(source);
        bool is_gzip = source->size > 2 && memcmp(source->piece, "\x1f\x8b", 2) == 0;
        bool is_zstd = source->size > 4 && (memcmp(source->piece, "\x28\xb5\x2f\xfd", 4) == 0 ||
                                            memcmp(source->piece, "\x50\x2a\x4d\x18", 4) == 0); /* pzstd */
        is_read = is_gzip ? read_gzip(source) : is_zstd ? read_zstd(source) : read_plain(source);
    }
    if (!source->file || ferror(source->file)) {
        is_read = refuse(text, strerror(errno), "a file that can be read");
    }
    if (source->file && source->file != stdin) {
        (void)fclose(source->file);
    }
    is_read = is_read && add_piece(source, NULL, 0);
    text->bytes = (char *)source->decoded.data;
    text->size = source->decoded.size;
    sim_decoder_release(&source->decoder);
    free(source);

    is_read = is_read && is_text(text) && check_sheet_unfold(text);
    if (!is_read) {
        free(text->bytes);
        text->bytes = NULL;
        text->size = 0;
    }
    return is_read;
}
