/* Learns a server's dialect of Raft from a recording of a boot, in which a client writes and a leader is cut off.
 *
 * Each field is found by how it behaves. Its name only decides between fields that have behaved alike throughout. Where
 * that does not help either, or where nothing behaves as Raft demands, the learner declines. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_LEARN_H
#define SIM_SERVERS_DRIVERS_RAFT_LEARN_H

#include "sim/servers/drivers/raft/dialect.h"

enum { DRIVER_DIALECT_TEXT_BYTES = 320 };

struct driver_recording;

struct driver_recording *driver_recording_new(uint32_t member_count, const char *quorums);
/* Accepts NULL. */
void driver_recording_free(struct driver_recording *recording);
/* Both copy their bytes. Beyond 32 MiB, the recording ends. */
void driver_recording_add_piece(struct driver_recording *recording, uint64_t time_ns,
                                const struct server_piece *piece);
void driver_recording_add_value(struct driver_recording *recording, struct base_bytes value);
/* A member has ended. What follows the first such mark counts only if it fits the rest. */
void driver_recording_mark_end(struct driver_recording *recording);

enum { DRIVER_EXAMPLE_BYTES = 200 };

struct driver_refusal_to_learn {
    const char *reason;                 /* Static. */
    bool needs_evidence;                /* A boot with more elections might succeed. */
    char example[DRIVER_EXAMPLE_BYTES]; /* "m1 sent m2 `…`"; empty without any message. */
};

/* Returns NULL, and sets `why`, if the messages are not clearly Raft's. The caller frees the result. */
struct driver_dialect *driver_learn_dialect(const struct driver_recording *recording,
                                            struct driver_refusal_to_learn *why);
/* Returns the static copy of a dialect's separators, or NULL if no dialect has these. */
const char *driver_dialect_separators(const char *text);
/* "`ask` is RequestVote and `append` is AppendEntries, in JSON over UDP" */
void driver_dialect_text(const struct driver_dialect *dialect, char out[DRIVER_DIALECT_TEXT_BYTES]);
/* Writes "m1 sent m2 `…`", with the start of the bytes. */
void driver_quote_message(uint32_t from, uint32_t to, struct base_bytes bytes, char *out, size_t capacity);

#endif
