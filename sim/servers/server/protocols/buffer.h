/* Byte buffers used as queues. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PROTOCOLS_BUFFER_H
#define SIM_SERVERS_SERVER_PROTOCOLS_BUFFER_H

#include "core/base/bytes.h"
#include "sim/base/memory.h"

static inline void server_buffer_add(struct base_buffer *buffer, struct base_bytes bytes)
{
    if (bytes.size > 0) {
        memcpy(base_buffer_extend(buffer, bytes.size), bytes.data, bytes.size);
    }
}

/* Removes the first `count` bytes. */
static inline void server_buffer_drop(struct base_buffer *buffer, size_t count)
{
    if (count > 0) {
        buffer->size -= count;
        memmove(buffer->data, buffer->data + count, buffer->size);
    }
}

/* Copies a log line as valid UTF-8, without terminal escape sequences and with spaces for other control
 * characters. Cuts it to fit, and returns its size. */
size_t server_printable(struct base_bytes line, char *out, size_t capacity);

#endif
