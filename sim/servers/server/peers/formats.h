/* The decoders of single messages: JSON, words, MessagePack, Protocol Buffers and gob. Each accepts any bytes, and needs no schema. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_PEERS_FORMATS_H
#define SIM_SERVERS_SERVER_PEERS_FORMATS_H

#include "sim/servers/server/peers/value.h"

enum server_scan { SERVER_SCAN_MORE, SERVER_SCAN_COMPLETE, SERVER_SCAN_MALFORMED };

/* --- json.c --- */

/* Finds the end of an object or array in bytes that arrive in pieces. Zero-initialise it for each value. */
struct server_json_scanner {
    size_t size; /* Scanned so far. */
    uint32_t depth;
    bool is_in_string;
    bool is_escaped;
};

bool server_json_begins(struct base_bytes bytes);
/* `bytes` has all of the value so far, from its opening bracket on. */
enum server_scan server_json_scan(struct server_json_scanner *scanner, struct base_bytes bytes);
/* Gives `out` the content of an object or array. Returns false, and leaves it alone, for other bytes. */
bool server_json_read(struct server_values *values, struct base_bytes bytes, struct server_value *out);
/* An envelope may have its payload as a string of JSON, or of that in base64. Replaces such strings with their content. */
void server_json_expand(struct server_values *values, struct server_value *root);

/* --- words.c --- */

/* Returns false unless the bytes start as text does. If the tab is among the separators, several in a row count as one.
 * Otherwise a word may be empty. */
bool server_words_read(struct server_values *values, struct base_bytes line, const char *separators,
                       struct server_value *out);

/* --- msgpack.c --- */

/* Finds the end of a value in bytes that arrive in pieces. Zero-initialise it for each value. */
struct server_msgpack_scanner {
    size_t size;         /* Scanned so far. */
    uint64_t open_count; /* The values that are still to come. */
};

/* Whether the first byte is that of a map or an array. */
static inline bool server_msgpack_begins(struct base_bytes bytes)
{
    return bytes.size > 0 && ((bytes.data[0] & 0xe0) == 0x80 || (bytes.data[0] & 0xfc) == 0xdc);
}

/* `bytes` has all of the value so far. */
enum server_scan server_msgpack_scan(struct server_msgpack_scanner *scanner, struct base_bytes bytes);
/* Returns false, and leaves `out` alone, unless the bytes are exactly one value. Texts borrow from them. */
bool server_msgpack_read(struct server_values *values, struct base_bytes bytes, struct server_value *out);

/* --- protobuf.c --- */

/* The wire format does not say which fields repeat, so each field of bytes becomes a list. */
bool server_protobuf_read(struct server_values *values, struct base_bytes bytes, struct server_value *out);

/* --- gob.c --- */

/* The types that one direction of a connection has defined. */
struct server_gob;

struct server_gob *server_gob_new(void);
/* Accepts NULL. */
void server_gob_free(struct server_gob *gob);
/* Takes a value, and the definitions before it, from the front of `rest`. After SERVER_SCAN_MORE, repeat the call with
 * more bytes and another `out`. */
enum server_scan server_gob_read(struct server_gob *gob, struct server_values *values,
                                 struct base_bytes *rest, struct server_value *out);

#endif
