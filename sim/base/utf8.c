/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/utf8.h"

#include "sim/base/encoding.h"

#include <stdbool.h>

/* The second byte tells the forms that are too long, and surrogates and beyond. */
size_t check_utf8_size(const unsigned char *at, size_t left)
{
    unsigned char lead = at[0];
    size_t size = lead < 0x80 ? 1 : lead >= 0xc2 && lead < 0xe0 ? 2 : (lead & 0xf0) == 0xe0 ? 3 : 4;
    if ((lead >= 0x80 && (lead < 0xc2 || lead > 0xf4)) || size > left) {
        return 0;
    }
    for (size_t i = 1; i < size; i++) {
        if (!sim_encoding_is_continuation(at[i])) {
            return 0;
        }
    }
    bool is_bad = (lead == 0xe0 && at[1] < 0xa0) || (lead == 0xed && at[1] >= 0xa0) ||
                  (lead == 0xf0 && at[1] < 0x90) || (lead == 0xf4 && at[1] >= 0x90);
    return is_bad ? 0 : size;
}

size_t check_utf8_put(char *out, uint32_t code)
{
    if (code < 0x80) {
        out[0] = (char)code;
        return 1;
    }
    size_t size = code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    for (size_t i = size; i > 1; i--, code >>= 6) {
        out[i - 1] = (char)(0x80 | (code & 0x3f));
    }
    out[0] = (char)((0xf00u >> size & 0xf0) | code);
    return size;
}

/* Control characters, and those that turn the direction of what follows. */
static bool is_printable(const unsigned char *at, size_t size)
{
    return size == 1   ? (at[0] >= ' ' && at[0] != 0x7f) || at[0] == '\t'
           : size == 2 ? at[0] != 0xc2 || at[1] >= 0xa0
           : size == 3 ? !(at[0] == 0xe2 && ((at[1] == 0x80 && at[2] >= 0xa8 && at[2] <= 0xae) ||
                                             (at[1] == 0x81 && at[2] >= 0xa6 && at[2] <= 0xa9)))
                       : size == 4;
}

size_t check_utf8_print(char *out, size_t capacity, const unsigned char *text, size_t size)
{
    static const char digits[] = "0123456789abcdef";
    size_t end = 0;
    for (size_t at = 0; at < size;) {
        size_t step = check_utf8_size(text + at, size - at);
        bool is_shown = step > 0 && is_printable(text + at, step);
        step = step > 0 ? step : 1;
        if (end + (is_shown ? step : 4 * step) >= capacity) {
            break;
        }
        for (size_t i = 0; i < step; i++, at++) {
            if (is_shown) {
                out[end++] = (char)text[at];
            } else {
                out[end++] = '\\';
                out[end++] = 'x';
                out[end++] = digits[text[at] >> 4];
                out[end++] = digits[text[at] & 15];
            }
        }
    }
    out[end] = '\0';
    return end;
}
