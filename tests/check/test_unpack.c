/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/check/histories/unpack.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>
#include <zstd.h>

static const char plain[] = "{:process 0}\nh\xc3\xa9\xf0\x9f\x98\x80\n";

/* The file's bytes, read again. */
static bool unpack(const void *bytes, size_t size, struct check_file_text *text)
{
    char path[] = "/tmp/faultline-unpack-XXXXXX";
    int file = mkstemp(path);
    cr_assert(file >= 0 && write(file, bytes, size) == (ssize_t)size);
    close(file);
    bool is_read = check_unpack(path, text);
    unlink(path);
    return is_read;
}

static void gives_plain(const void *bytes, size_t size)
{
    struct check_file_text text;
    cr_assert(unpack(bytes, size, &text), "%s", text.error);
    cr_assert_eq(text.size, strlen(plain));
    cr_assert_eq(memcmp(text.bytes, plain, text.size), 0);
    free(text.bytes);
}

static void refused(const void *bytes, size_t size, const char *error)
{
    struct check_file_text text;
    cr_assert_not(unpack(bytes, size, &text));
    cr_assert_str_eq(text.error, error);
}

static size_t pack(const void *bytes, size_t size, unsigned char *out, size_t capacity)
{
    z_stream stream = {0};
    cr_assert_eq(deflateInit2(&stream, 9, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
    stream.next_in = (Bytef *)(uintptr_t)bytes;
    stream.avail_in = (uInt)size;
    stream.next_out = out;
    stream.avail_out = (uInt)capacity;
    cr_assert_eq(deflate(&stream, Z_FINISH), Z_STREAM_END);
    deflateEnd(&stream);
    return capacity - stream.avail_out;
}

Test(check_unpack, plain_text)
{
    gives_plain(plain, strlen(plain));
}

Test(check_unpack, gzip_one_after_the_other)
{
    unsigned char packed[400];
    size_t size = pack(plain, 5, packed, sizeof packed);
    size += pack(plain + 5, strlen(plain) - 5, packed + size, sizeof packed - size);
    gives_plain(packed, size);
    refused(packed, size - 4, "found a gzip file that is truncated or damaged, expected an intact file");
}

Test(check_unpack, zstd)
{
    char packed[400];
    size_t size = ZSTD_compress(packed, sizeof packed, plain, strlen(plain), 3);
    gives_plain(packed, size);
    refused(packed, size - 4, "found a zstd file that is truncated or damaged, expected an intact file");
}

Test(check_unpack, utf16_needs_its_mark)
{
    struct check_file_text text;
    cr_assert(unpack("\xff\xfeh\0\xe9\0\x3d\xd8\x00\xde\n\0", 12, &text));
    cr_assert_eq(text.size, 8);
    cr_assert_eq(memcmp(text.bytes, "h\xc3\xa9\xf0\x9f\x98\x80\n", text.size), 0);
    free(text.bytes);
    cr_assert_not(unpack("\0{\0:\0p", 6, &text));
}

Test(check_unpack, lines_may_end_in_a_return)
{
    struct check_file_text text;
    cr_assert(unpack("a\rb\r", 4, &text));
    cr_assert_eq(memcmp(text.bytes, "a\nb\n", 4), 0);
    free(text.bytes);
}

/* 200 MiB of the same byte: refused long before it is all there. */
Test(check_unpack, what_grows_beyond_measure_is_refused)
{
    enum { SIZE = 200 << 20, ROOM = 1 << 20 };
    char *bytes = malloc(SIZE);
    unsigned char *packed = malloc(ROOM);
    memset(bytes, ' ', SIZE);
    size_t size = pack(bytes, SIZE, packed, ROOM);
    refused(packed, size, "found a compressed file that grows more than 500-fold, expected a history");
    free(bytes);
    free(packed);
}

Test(check_unpack, others_are_named)
{
    refused("PK\x03\x04....", 8,
            "found a zip archive, expected text in UTF-8, or in UTF-16 with a byte order mark, plain or "
            "compressed with gzip or zstd");
    refused("\x7f"
            "ELF\x02\x01\x01\0\0\0",
            10,
            "found a NUL byte, expected text in UTF-8, or in UTF-16 with a byte order mark, plain or "
            "compressed with gzip or zstd");
    struct check_file_text text;
    cr_assert_not(check_unpack("/nowhere/at/all", &text));
    cr_assert_str_eq(text.error, "found No such file or directory, expected a file that can be read");
    cr_assert_not(check_unpack("/tmp", &text));
}
