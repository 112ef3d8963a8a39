/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/encoding.h"

#include <string.h>

size_t sim_encoding_character_start(const void *text, size_t offset)
{
    const unsigned char *bytes = text;
    while (offset > 0 && sim_encoding_is_continuation(bytes[offset])) {
        offset--;
    }
    return offset;
}

size_t sim_encoding_length(const char *text)
{
    size_t length = 0;
    for (; *text != '\0'; text++) {
        length += !sim_encoding_is_continuation(*text);
    }
    return length;
}

size_t sim_encoding_mark_size(const void *text, size_t size)
{
    static const unsigned char mark[] = {0xef, 0xbb, 0xbf};
    if (size < sizeof mark || memcmp(text, mark, sizeof mark) != 0) {
        return 0;
    }
    return sizeof mark;
}
