/* TCP with Linux's default timers and congestion control, and without Nagle's algorithm.
 *
 *   FRESH --connect--> SYN_SENT ------SYN+ACK--> ESTABLISHED --both FINs acknowledged--> CLOSED
 *         a SYN -----> SYN_RECEIVED --ACK------^
 *
 * A reset or a timeout leads to CLOSED from anywhere. A stream outlives its file until then. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NET_TCP_H
#define SIM_SERVERS_LINUX_NET_TCP_H

#include "sim/base/tcp_congestion.h"
#include "sim/servers/linux/net/net.h"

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

enum linux_flight_state {
    LINUX_FLIGHT_SENT,
    LINUX_FLIGHT_SACKED,
    LINUX_FLIGHT_LOST,
    LINUX_FLIGHT_STATE_COUNT
};
enum linux_sender_phase { LINUX_SENDER_OPEN, LINUX_SENDER_RECOVERY, LINUX_SENDER_LOSS };

/* See tcp_sender.c. */
struct linux_sender {
    struct linux_flight *first;
    struct linux_flight *last;
    uint64_t counts[LINUX_FLIGHT_STATE_COUNT];
    uint64_t serial; /* Of the last transmission. */
    uint64_t sent_ns;

    struct sim_round_trip trip;
    uint64_t round_end;
    struct sim_congestion congestion;
    uint64_t used; /* The most segments in flight, until `used_end` is acknowledged. */
    uint64_t used_end;
    uint64_t window_max;

    uint64_t arrived_serial; /* The latest transmission that is known to have arrived. */
    uint64_t arrived_trip_ns;
    bool has_seen_reordering;
    uint64_t reorder_ns; /* When overtaken packets count as lost. */
    uint64_t probe_ns;
    uint64_t probe_end; /* No other probe is sent until this is acknowledged. */

    enum linux_sender_phase phase;
    uint64_t repair_ns; /* When it last left OPEN. */
    uint64_t repair_end;
    struct sim_congestion before_repair;
};

/* What decides whether an acknowledgement is delayed: Linux's icsk_ack. */
struct linux_delayed_ack {
    uint64_t data_ns;       /* When data last arrived; 0: never. */
    uint64_t segment_bytes; /* The peer's segment size, as far as it has shown. */
    uint32_t small_count;   /* Unacknowledged segments below that size. */
    uint32_t quick_count;   /* So many more are acknowledged at once, for the peer's slow start. */
    bool is_interactive;    /* Replies come soon enough to carry the acknowledgement. */
};

/* Times are true times, and a deadline of 0 is not set. */
struct linux_stream {
    struct linux_socket socket;
    enum linux_tcp_state state;
    bool is_initiator;
    bool is_local;
    bool is_connecting; /* connect has not yet reported the outcome. */
    bool is_simulators; /* It belongs to a linux_connection. */
    uint64_t initiator_id;
    uint64_t acceptor_id;
    uint8_t key[8];

    struct linux_queue outgoing; /* From `acknowledged` to `written`. */
    uint64_t written;
    uint64_t acknowledged; /* acknowledged <= sent <= written + 1 */
    uint64_t sent;
    uint64_t peer_window_end;
    uint64_t held_from; /* Until `release_ns`, nothing is sent from here on. */
    uint64_t release_ns;
    bool sees_cuts; /* A cut link stops its ARP requests too. */
    bool was_full;
    struct linux_sender sender;

    uint64_t delivered;
    uint64_t delivered_told;
    uint64_t window_end_told;
    bool has_fin;
    struct linux_segment *early;
    uint64_t early_latest; /* The position of the one that came last. */
    uint32_t echo_us;
    struct linux_delayed_ack delayed;

    uint64_t due_ns; /* Not later than its next timer. */
    uint32_t deadline_slot;
    uint64_t wheel_phase_ns; /* Decides how its timers are rounded. */
    uint32_t backoff;
    uint32_t unanswered_count; /* Retransmissions or probes since the peer was last heard. */
    uint64_t heard_ns;
    uint64_t progress_ns;
    uint64_t retransmit_ns;
    uint64_t acknowledge_ns;
};

/* The time since this end sent the timestamp that `packet` echoes. */
static inline uint64_t linux_tcp_echo_age(const struct linux_packet *packet, uint64_t now)
{
    return (uint32_t)(now / 1000 - packet->echo_us) * UINT64_C(1000);
}

/* --- tcp.c --- */

struct linux_stream *linux_tcp_find(struct linux_kernel *kernel, uint64_t initiator_id, bool is_initiator);
/* Chooses this end's identifier and sends its SYN. */
void linux_tcp_open(struct linux_stream *stream, enum linux_tcp_state state);
/* Closes it with an errno value or 0, and frees it if no file refers to it. */
void linux_tcp_end(struct linux_stream *stream, int error);
void linux_tcp_notify(struct linux_stream *stream, uint32_t events);
void linux_tcp_tap(struct linux_stream *stream, enum linux_tap_kind kind, struct base_bytes bytes);
size_t linux_tcp_send_buffer(const struct linux_stream *stream);
/* Queues bytes regardless of the buffer's size. */
void linux_tcp_queue(struct linux_stream *stream, struct base_bytes bytes);

/* --- tcp_output.c --- */

/* Sends a packet without data. */
void linux_tcp_signal(struct linux_stream *stream, uint32_t flags);
/* Sends these positions as one packet. */
void linux_tcp_send_range(struct linux_stream *stream, uint64_t from, uint64_t end);
/* When a timer that is set now really expires. */
uint64_t linux_tcp_timer_due(const struct linux_stream *stream, uint64_t now, uint64_t delay_ns);
/* Starts the retransmission timer, or starts it again. */
void linux_tcp_restart_timer(struct linux_stream *stream, uint64_t now);
/* Sends what is due and sets the timers. Call after any change. */
void linux_tcp_flush(struct linux_stream *stream);

/* --- tcp_sender.c --- */

/* Sends what is lost and what is new, as far as the windows allow. */
void linux_sender_send(struct linux_stream *stream, uint64_t now);
/* Call for each packet, after updating `acknowledged`. */
void linux_sender_acknowledge(struct linux_stream *stream, const struct linux_packet *packet, uint64_t now);
void linux_sender_fire_timers(struct linux_stream *stream, uint64_t now);
/* The retransmission timer has expired with data in flight. */
void linux_sender_time_out(struct linux_stream *stream, uint64_t now);
void linux_sender_release(struct linux_sender *sender);

/* --- tcp_deadlines.c --- */

void linux_deadline_add(struct linux_stream *stream);
void linux_deadline_set(struct linux_stream *stream, uint64_t due_ns);
void linux_deadline_remove(struct linux_stream *stream);

#endif
