/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/protocols/buffer.h"

#include "sim/base/utf8.h"

#include "sim/base/memory.h"

/* ECMA-48: a control sequence ends with a byte from '@' to '~'; a command string ends with BEL or ESC '\'. */
static size_t escape_size(const uint8_t *at, size_t left)
{
    size_t size = 2;
    if (at[0] != '\033' || left < 2) {
        return 0;
    }
    if (at[1] == '[') {
        while (size < left && (at[size] < '@' || at[size] > '~')) {
            size++;
        }
    } else if (at[1] == ']') {
        while (size < left && at[size] != '\a' && !(at[size] == '\\' && at[size - 1] == '\033')) {
            size++;
        }
    } else if (at[1] != '(') {
        return size;
    }
    return size < left ? size + 1 : left;
}

size_t server_printable(struct base_bytes line, char *out, size_t capacity)
{
    size_t used = 0;
    for (size_t at = 0; at < line.size;) {
        const uint8_t *next = line.data + at;
        bool is_plain = *next >= ' ' && *next < 0x80;
        if (is_plain && used + 1 < capacity) {
            out[used++] = (char)line.data[at++];
            continue;
        }

        size_t skipped = escape_size(next, line.size - at);
        size_t size = *next < 0x80 ? 1 : check_utf8_size(next, line.size - at);
        const char *text = size == 0 ? CHECK_UTF8_REPLACEMENT : *next < ' ' ? " " : (const char *)next;
        size_t text_size = skipped > 0 ? 0 : size == 0 ? strlen(CHECK_UTF8_REPLACEMENT) : size;
        if (used + text_size >= capacity) {
            break;
        }
        memcpy(out + used, text, text_size);
        used += text_size;
        at += skipped > 0 ? skipped : size > 0 ? size : 1;
    }
    out[used] = '\0';
    return used;
}
