/* Writes a message like AppendEntries in each format and framing that sim/servers/server/peers decodes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_SERVERS_RAFT_RULES_ENCODERS_H
#define TESTS_SERVERS_RAFT_RULES_ENCODERS_H

#include "sim/servers/server/protocols/buffer.h"

enum encoding {
    JSON_LINES,
    JSON_VALUES, /* Indented, and without a newline after each. */
    WORD_LINES,
    JSON_AFTER_LENGTHS,
    WORDS_AFTER_LONG_LENGTHS,
    HTTP_SIZED,
    HTTP_CHUNKED,
    NET_RPC,
    GRPC,
    MSGPACK_VALUES,
    MSGPACK_AFTER_LENGTHS,
    MSGPACK_CALLS,
    ENCODING_COUNT
};

struct sample {
    uint64_t term;
    int64_t previous;
    uint32_t entry_count; /* Entry n, from 0, has the term n + 1 and the value. */
    char value[16];
};

/* `number` counts the connection's earlier messages. */
void encode(enum encoding encoding, const struct sample *sample, uint32_t number, struct base_buffer *out);
void encode_json(const struct sample *sample, const char *gap, struct base_buffer *out);
void encode_words(const struct sample *sample, struct base_buffer *out);

#endif
