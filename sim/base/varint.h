/* Reads the integers of Protocol Buffers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_VARINT_H
#define SIM_BASE_VARINT_H

#include "core/base/bytes.h"

/* The reader fails on one of more than ten bytes. */
static inline uint64_t sim_get_varint(struct base_reader *reader)
{
    uint64_t value = 0;
    for (uint32_t shift = 0; shift < 64; shift += 7) {
        uint8_t byte = base_get_u8(reader);
        value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            return value;
        }
    }
    reader->failed = true;
    return 0;
}

#endif
