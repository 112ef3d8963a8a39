/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/sdk/sdk.h"

#include "sim/base/affixes.h"
#include "sim/base/encoding.h"

#include <stdlib.h>

#define REPLACEMENT "\\ufffd"

/* The code unit of a \u escape at `at`, or -1. */
static long escape_at(struct base_bytes text, size_t at)
{
    char digits[5] = "";
    if (at > text.size || text.size - at < 6 || !sim_bytes_have_at(text, at, "\\u")) {
        return -1;
    }
    memcpy(digits, text.data + at + 2, 4);
    return strspn(digits, "0123456789abcdefABCDEF") == 4 ? strtol(digits, NULL, 16) : -1;
}

/* The length of the valid UTF-8 sequence at `at`, or 0. */
static size_t sequence_at(struct base_bytes text, size_t at)
{
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    uint8_t first = text.data[at];
    size_t size = first >= 0xf8 ? 0 : first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 0;
    uint32_t code = first & (0x7fu >> size);
    for (size_t i = 1; i < size; i++) {
        if (at + i >= text.size || !sim_encoding_is_continuation(text.data[at + i])) {
            return 0;
        }
        code = code << 6 | (text.data[at + i] & 0x3fu);
    }
    return code >= least[size] && code <= 0x10ffff && (code & ~0x7ffu) != 0xd800 ? size : 0;
}

/* Both return how many bytes they take, and set `other` if those are to be replaced. */
static size_t take_in_string(struct base_bytes text, size_t at, const char **other)
{
    long unit = escape_at(text, at);
    if (unit >= 0xd800 && unit <= 0xdfff) {
        long next = escape_at(text, at + 6);
        bool is_pair = unit < 0xdc00 && next >= 0xdc00 && next <= 0xdfff;
        *other = is_pair ? NULL : REPLACEMENT;
        return is_pair ? 12 : 6;
    }
    if (text.data[at] >= 0x80 || text.data[at] < ' ') {
        size_t size = sequence_at(text, at);
        *other = size > 0 ? NULL : REPLACEMENT;
        return size > 0 ? size : 1;
    }
    return text.data[at] == '\\' && at + 1 < text.size ? 2 : 1;
}

static size_t take_outside(struct base_bytes text, size_t at, const char **other)
{
    static const char *const words[] = {"-Infinity", "Infinity", "NaN", "-inf", "inf", "-nan", "nan"};
    for (size_t i = 0; i < sizeof words / sizeof words[0]; i++) {
        if (sim_bytes_have_at(text, at, words[i])) {
            *other = "null";
            return strlen(words[i]);
        }
    }
    return 1;
}

void server_json_repair(struct base_bytes text, struct base_buffer *out)
{
    bool is_in_string = false;
    for (size_t at = 0, size; at < text.size; at += size) {
        const char *other = NULL;
        size = is_in_string ? take_in_string(text, at, &other) : take_outside(text, at, &other);
        is_in_string ^= text.data[at] == '"';
        server_buffer_add(out, other ? base_bytes_of(other) : (struct base_bytes){text.data + at, size});
    }
}
