/* TCP with Linux's default timers, and without congestion control or Nagle's algorithm.
 *
 *   FRESH --connect--> SYN_SENT ------SYN+ACK--> ESTABLISHED --both FINs acknowledged--> CLOSED
 *         a SYN -----> SYN_RECEIVED --ACK------^
 *
 * A reset or a timeout leads to CLOSED from anywhere. A stream outlives its file until then. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_LINUX_NET_TCP_H
#define SIM_LINUX_NET_TCP_H

#include "sim/linux/net/net.h"

enum linux_tcp_state {
    LINUX_TCP_FRESH,
    LINUX_TCP_SYN_SENT,
    LINUX_TCP_SYN_RECEIVED,
    LINUX_TCP_ESTABLISHED,
    LINUX_TCP_CLOSED
};

/* One that arrived ahead of its turn. */
struct linux_segment {
    struct linux_segment *next; /* Ascending. */
    uint64_t sequence;
    bool has_fin;
    size_t size;
    uint8_t bytes[];
};

/* Times are true times, and a deadline of 0 is not set. */
struct linux_stream {
    struct linux_socket socket;
    enum linux_tcp_state state;
    bool is_initiator;
    bool is_connecting; /* connect has not yet reported the outcome. */
    bool is_simulators; /* It belongs to a linux_connection. */
    uint64_t initiator_id;
    uint64_t acceptor_id;
    uint8_t key[8];

    struct linux_queue outgoing; /* From `acknowledged` to `written`. */
    uint64_t written;
    uint64_t acknowledged; /* acknowledged <= sent <= sent_max <= written + 1 */
    uint64_t sent;
    uint64_t sent_max;
    uint64_t peer_window_end;
    uint64_t held_from; /* Until `release_ns`, nothing is sent from here on. */
    uint64_t release_ns;
    bool sees_cuts; /* A cut link stops its ARP requests too. */
    bool was_full;
    bool has_filled_gap;

    uint64_t delivered;
    uint64_t delivered_told;
    uint64_t window_end_told;
    bool has_fin;
    struct linux_segment *early;

    uint64_t round_trip_ns; /* Smoothed. */
    uint64_t timed_end;     /* The acknowledgement of this position gives a sample; 0: none. */
    uint64_t timed_ns;
    uint32_t backoff;
    uint32_t unanswered_count; /* Retransmissions or probes since the peer was last heard. */
    uint64_t heard_ns;
    uint64_t progress_ns;
    uint64_t retransmit_ns;
    uint64_t acknowledge_ns;
};

/* --- tcp.c --- */

struct linux_stream *linux_tcp_find(struct linux_kernel *kernel, uint64_t initiator_id, bool is_initiator);
/* Chooses this end's identifier and sends its SYN. */
void linux_tcp_open(struct linux_stream *stream, enum linux_tcp_state state);
/* Closes it with an errno value or 0, and frees it if no file refers to it. */
void linux_tcp_end(struct linux_stream *stream, int error);
void linux_tcp_notify(struct linux_stream *stream, uint32_t events);
void linux_tcp_tap(struct linux_stream *stream, enum linux_tap_kind kind, struct base_bytes bytes);
/* Queues bytes regardless of the buffer's size. */
void linux_tcp_queue(struct linux_stream *stream, struct base_bytes bytes);

/* --- tcp_output.c --- */

/* Sends a packet without data. */
void linux_tcp_signal(struct linux_stream *stream, uint32_t flags);
/* Sends the segment that starts at `from`, and returns its end; `from` if there is none. */
uint64_t linux_tcp_send_segment(struct linux_stream *stream, uint64_t from);
/* Sends what is due and sets the timers. Call after any change. */
void linux_tcp_flush(struct linux_stream *stream);

#endif
