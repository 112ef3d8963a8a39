/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/base64.h"

#include <string.h>

static const char base64_digits[] = SIM_BASE64_DIGITS;

void sim_base64_encode(struct base_bytes bytes, char *out)
{
    for (size_t at = 0; at < bytes.size; at += 3, out += 4) {
        size_t count = bytes.size - at < 3 ? bytes.size - at : 3;
        uint32_t group = 0;
        for (size_t i = 0; i < count; i++) {
            group |= (uint32_t)bytes.data[at + i] << (16 - 8 * i);
        }

        memset(out, '=', 4);
        for (size_t i = 0; i <= count; i++) {
            out[i] = base64_digits[group >> (18 - 6 * i) & 63];
        }
    }
}

size_t sim_base64_decode(struct base_bytes text, uint8_t *out)
{
    size_t size = 0;
    size_t digit_count = 0;
    size_t padding = 0;
    uint32_t bits = 0;
    for (size_t at = 0; at < text.size; at++) {
        const char *digit = memchr(base64_digits, text.data[at], 64);
        if (digit && padding == 0) {
            bits = bits << 6 | (uint32_t)(digit - base64_digits);
            if (digit_count++ % 4 != 0) {
                out[size++] = (uint8_t)(bits >> (4 - digit_count % 4) % 4 * 2);
            }
        } else if (text.data[at] == '=') {
            padding++;
        } else if (text.data[at] != '\r' && text.data[at] != '\n') {
            return SIZE_MAX;
        }
    }

    if (padding > 2 || (digit_count + padding) % 4 != 0) {
        return SIZE_MAX;
    }
    return size;
}
