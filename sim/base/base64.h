/* Base64 of RFC 4648, section 4. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_BASE64_H
#define SIM_BASE_BASE64_H

#include "core/base/bytes.h"

#define SIM_BASE64_DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
#define SIM_BASE64_SIZE(byte_count) (((byte_count) + 2) / 3 * 4)

/* Writes SIM_BASE64_SIZE digits, with padding and without a terminating zero. */
void sim_base64_encode(struct base_bytes bytes, char *out);
/* `out` has room for as many bytes as the text. Line breaks may stand anywhere, as for Go's decoder. Returns the number
 * of bytes, or SIZE_MAX for any other character or wrong padding. */
size_t sim_base64_decode(struct base_bytes text, uint8_t *out);

#endif
