/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/markup.h"

#include "sim/base/utf8.h"

#include <assert.h>
#include <limits.h>
#include <stdbool.h>

size_t check_markup_character(const char *text, size_t left, const char **written)
{
    assert(left > 0);
    const unsigned char *at = (const unsigned char *)text;
    size_t size = check_utf8_size(at, left);
    bool is_control = (*at < ' ' && *at != '\t' && *at != '\n') || *at == 0x7f;
    bool is_noncharacter = size == 3 && at[0] == 0xef && at[1] == 0xbf && at[2] >= 0xbe;

    *written = size == 0 || is_control || is_noncharacter ? CHECK_UTF8_REPLACEMENT : NULL;
    return size > 0 ? size : 1;
}

void check_markup_put(FILE *out, const char *text, size_t size)
{
    static const char *const entities[UCHAR_MAX + 1] = {
        ['&'] = "&amp;", ['<'] = "&lt;", ['>'] = "&gt;", ['"'] = "&quot;", ['\''] = "&#39;"};
    for (size_t at = 0; at < size;) {
        const char *written = NULL;
        size_t step = check_markup_character(text + at, size - at, &written);
        if (!written) {
            written = entities[(unsigned char)text[at]];
        }

        if (written) {
            (void)fputs(written, out);
        } else {
            (void)fwrite(text + at, 1, step, out);
        }
        at += step;
    }
}
