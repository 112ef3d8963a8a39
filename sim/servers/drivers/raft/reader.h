/* Reads decoded messages in a dialect, and pairs each reply with the requests that it may answer.
 *
 * A call's id or a connection often leaves one request. Otherwise the reply's term, the index that it acknowledges and the
 * fields that it echoes narrow them down. No order of replies is assumed. If several requests remain, the reply proves only
 * what all of them would prove, and entitles its receiver to what any of them would. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DRIVERS_RAFT_READER_H
#define SIM_SERVERS_DRIVERS_RAFT_READER_H

#include "sim/servers/drivers/raft/dialect.h"

/* A message on its way. */
struct driver_note {
    struct check_shown_message message;
    uint64_t connection;
    uint64_t channel;
    uint64_t echo;
    /* The message says nothing, like the empty reply to a call that carries a message one way. */
    bool is_ignored;
};

enum driver_reading {
    DRIVER_READ,
    DRIVER_READ_AS_UNKNOWN, /* The message may still be a snapshot or a forwarded request. */
    DRIVER_HAS_TERM_ZERO,   /* An append of a leader without an election, which counts as unknown. */
    DRIVER_HAS_NEW_FIELD, /* So far likewise: the message has an append's kind, and more than an append's fields. */
    DRIVER_UNREADABLE /* Likewise, but the message may also be any of Raft's. */
};

struct driver_reader;

/* Borrows the dialect. */
struct driver_reader *driver_reader_new(const struct driver_dialect *dialect);
void driver_reader_free(struct driver_reader *reader);
/* Fills in the zeroed note, except for its stamp. The entries of an append are borrowed until the next call. */
enum driver_reading driver_reader_read(struct driver_reader *reader,
                                       const struct server_peer_message *message, struct driver_note *out,
                                       struct check_shown_entries *entries);
/* After DRIVER_HAS_NEW_FIELD: reads the known fields as an append, which may also bring the state that precedes it. */
enum driver_reading driver_reader_read_extended(struct driver_reader *reader, const struct server_value *body,
                                                struct driver_note *out, struct check_shown_entries *entries);
/* A request stays open from its arrival until it is answered, or until one of the next two. */
void driver_reader_see_arrival(struct driver_reader *reader, const struct driver_note *note, uint32_t moment);
void driver_reader_see_restart(struct driver_reader *reader, uint32_t member);
void driver_reader_see_close(struct driver_reader *reader, uint32_t member, uint32_t peer,
                             uint64_t connection);

#endif
