/* The TCP connections that a checked application has opened to other machines. A check judges from them whether its
 * program uses the store, and shows them with a finding. A time of 0 means never. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_CONNECTION_LOG_H
#define SIM_WORLD_PROGRAMS_CONNECTION_LOG_H

#include <stdbool.h>
#include <stdint.h>

enum { SIM_LOGGED_TAIL_BYTES = 96 };

/* HTTP/2's control frames are no data. */
struct sim_logged_connection {
    uint64_t id;
    uint32_t peer;
    uint16_t port;
    bool is_established;
    bool awaits_reply;
    uint64_t opened_ns;
    uint64_t sent_ns;
    uint64_t received_ns;
    uint64_t control_ns;     /* When the last control frame arrived, such as the answer to a ping. */
    uint64_t received_bytes; /* The size of the last data that arrived, */
    uint8_t tail[SIM_LOGGED_TAIL_BYTES]; /* and its end. */
};

struct sim_logged_peer {
    uint32_t peer;
    uint64_t closed_count;
    uint64_t answered_count;           /* The closed connections that had received data. */
    struct sim_logged_connection last; /* The closed connection that received data last. */
};

struct sim_connection_log {
    struct sim_logged_connection *open; /* In the order of their opening. */
    uint32_t open_count;
    struct sim_logged_peer *peers;
    uint32_t peer_count;
    uint64_t attempt_count; /* Connections and datagrams. */
    uint64_t reply_count;   /* How often data has arrived after the application had sent some. */
    uint64_t received_ns;
};

#endif
