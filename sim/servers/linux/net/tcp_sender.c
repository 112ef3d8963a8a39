/* Which bytes a TCP stream sends next: new ones as the windows allow, and lost ones again.
 *
 * Each packet in flight has a record. It counts as lost once a later packet has arrived and a little more time has
 * passed, and a probe elicits that evidence for the last packets (RACK-TLP, RFC 8985).
 *
 *   OPEN --a loss--> RECOVERY: a smaller window      any --a timeout--> LOSS: slow start from one segment
 *
 * Both end when all that was sent before them is acknowledged. They are undone if a timestamp shows that the
 * original had arrived (RFC 3522), so a slow link is not filled with copies. Recovery reduces the window at once
 * (RFC 6675), where Linux takes a round. Loopback loses nothing, and has no congestion window.
 *
 * Invariants:
 * - The records cover `acknowledged` to `sent`, in order and without gaps.
 * - `counts` has the number of their segments in each state. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/net/tcp.h"

#include "sim/base/tcp_timers.h"
#include "sim/servers/linux/kernel.h"

enum { DUPLICATE_THRESHOLD = 3, BURST_SEGMENTS_MIN = 2 };

/* One packet, which may stand for several segments, as with segmentation offload. */
struct linux_flight {
    struct linux_flight *next;
    uint64_t from;
    uint64_t end;
    uint64_t sent_ns;
    uint64_t serial; /* Of its last transmission. */
    enum linux_flight_state state;
    bool is_retransmitted;
};

/* --- the records --- */

static uint64_t segments_of(const struct linux_flight *flight)
{
    return (flight->end - flight->from + LINUX_MSS_BYTES - 1) / LINUX_MSS_BYTES;
}

static void set_state(struct linux_sender *sender, struct linux_flight *flight, enum linux_flight_state state)
{
    assert(sender->counts[flight->state] >= segments_of(flight));
    sender->counts[flight->state] -= segments_of(flight);
    sender->counts[state] += segments_of(flight);
    flight->state = state;
}

static void set_range(struct linux_sender *sender, struct linux_flight *flight, uint64_t from, uint64_t end)
{
    assert(from <= end);
    sender->counts[flight->state] -= segments_of(flight);
    flight->from = from;
    flight->end = end;
    sender->counts[flight->state] += segments_of(flight);
}

/* Leaves `flight` with at most this many segments. */
static void split(struct linux_sender *sender, struct linux_flight *flight, uint64_t count)
{
    if (count == 0 || segments_of(flight) <= count) {
        return;
    }
    struct linux_flight *rest = sim_allocate(sizeof *rest);
    *rest = *flight;
    rest->from = flight->from + count * LINUX_MSS_BYTES;
    flight->end = rest->from;
    flight->next = rest;
    if (sender->last == flight) {
        sender->last = rest;
    }
}

/* Small lost packets are resent as one segment (tcp_retrans_try_collapse). */
static void collapse(struct linux_sender *sender, struct linux_flight *flight)
{
    while (flight->next && flight->next->state == LINUX_FLIGHT_LOST &&
           flight->next->end - flight->from <= LINUX_MSS_BYTES) {
        struct linux_flight *next = flight->next;
        set_range(sender, flight, flight->from, next->end);
        set_range(sender, next, next->end, next->end);
        flight->next = next->next;
        if (sender->last == next) {
            sender->last = flight;
        }
        free(next);
    }
}

static void drop_first(struct linux_sender *sender)
{
    struct linux_flight *flight = sender->first;
    set_range(sender, flight, flight->end, flight->end);
    sender->first = flight->next;
    if (!sender->first) {
        sender->last = NULL;
    }
    free(flight);
}

void linux_sender_release(struct linux_sender *sender)
{
    while (sender->first) {
        drop_first(sender);
    }
    assert(sender->counts[LINUX_FLIGHT_SENT] == 0);
}

/* --- sending --- */

static void transmit(struct linux_stream *stream, struct linux_flight *flight, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    set_state(sender, flight, LINUX_FLIGHT_SENT);
    flight->sent_ns = now;
    flight->serial = ++sender->serial;
    sender->sent_ns = now;
    if (stream->acknowledged >= sender->used_end || sender->counts[LINUX_FLIGHT_SENT] >= sender->used) {
        sender->used = sender->counts[LINUX_FLIGHT_SENT];
        sender->used_end = stream->sent;
    }
    linux_tcp_send_range(stream, flight->from, flight->end);
}

/* The segments that the next packet may have. Linux sends what its pacing rate carries in a millisecond
 * (tcp_tso_autosize), so a slow link gets small packets. */
static uint64_t quota(const struct linux_stream *stream)
{
    const struct linux_sender *sender = &stream->sender;
    if (stream->is_local) {
        return UINT32_MAX;
    }
    uint64_t window = sender->congestion.window;
    uint64_t rate_percent = window < sender->congestion.threshold / 2 ? 200 : 120;
    uint64_t burst = window * rate_percent * (LINUX_MS / 100) / linux_max(sender->trip.smoothed_ns, 1);
    uint64_t room = window - linux_min(window, sender->counts[LINUX_FLIGHT_SENT]);
    return linux_min(room, linux_max(burst, BURST_SEGMENTS_MIN));
}

/* What exceeds one frame crosses the network in several, which a receiver merges in any grouping. */
static uint64_t next_end(struct linux_stream *stream, uint64_t count)
{
    uint64_t from = stream->sent;
    uint64_t ready = stream->release_ns != 0 ? stream->held_from : stream->written;
    uint64_t limit = from + linux_min(count * LINUX_MSS_BYTES, LINUX_SEGMENT_BYTES);
    uint64_t end = linux_min(linux_min(ready, stream->peer_window_end), limit);
    if (end > from + LINUX_MSS_BYTES && !stream->is_local) {
        struct sim_random *random = &stream->socket.file.kernel->network.random;
        return from + LINUX_MSS_BYTES * sim_random_between(random, 1, (end - from) / LINUX_MSS_BYTES);
    }
    bool has_fin = stream->socket.is_write_shut && end == stream->written;
    return end + has_fin;
}

static bool maybe_send_new(struct linux_stream *stream, uint64_t count, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    uint64_t end = count > 0 ? next_end(stream, count) : 0;
    if (end <= stream->sent) {
        return false;
    }
    struct linux_flight *flight = sim_allocate(sizeof *flight);
    *flight = (struct linux_flight){.state = LINUX_FLIGHT_SENT};
    set_range(sender, flight, stream->sent, end);
    if (sender->last) {
        sender->last->next = flight;
    } else {
        sender->first = flight;
    }
    sender->last = flight;
    stream->sent = end;
    transmit(stream, flight, now);
    return true;
}

static void resend(struct linux_stream *stream, struct linux_flight *flight, uint64_t count, uint64_t now)
{
    split(&stream->sender, flight, count);
    collapse(&stream->sender, flight);
    flight->is_retransmitted = true;
    transmit(stream, flight, now);
}

static void resend_lost(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    for (struct linux_flight *flight = sender->first; flight && sender->counts[LINUX_FLIGHT_LOST] > 0;
         flight = flight->next) {
        if (flight->state != LINUX_FLIGHT_LOST) {
            continue;
        }
        /* The oldest byte holds up all others, so it does not wait for the window. */
        bool is_oldest = flight == sender->first;
        uint64_t count = linux_max(quota(stream), is_oldest);
        if (count == 0) {
            return;
        }
        resend(stream, flight, count, now);
        if (is_oldest) {
            linux_tcp_restart_timer(stream, now);
        }
    }
}

static void schedule_probe(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    bool is_in_order = sender->phase == LINUX_SENDER_OPEN && sender->counts[LINUX_FLIGHT_SACKED] == 0;
    sender->probe_ns = 0;
    if (!sender->first || !is_in_order || stream->is_local || stream->acknowledged < sender->probe_end) {
        return;
    }
    if (stream->retransmit_ns == 0) {
        linux_tcp_restart_timer(stream, now);
    }
    uint64_t delay_ns = sim_round_trip_probe_delay(&sender->trip, sender->counts[LINUX_FLIGHT_SENT]);
    sender->probe_ns = linux_min(linux_tcp_timer_due(stream, now, delay_ns), stream->retransmit_ns);
}

void linux_sender_send(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    resend_lost(stream, now);
    if (stream->sent >= stream->written + stream->socket.is_write_shut) {
        return;
    }

    uint64_t timeout_ns = sim_round_trip_timeout(&sender->trip);
    if (!sender->first && now - sender->sent_ns > timeout_ns) {
        sim_congestion_restart(&sender->congestion, (now - sender->sent_ns) / timeout_ns);
        sender->sent_ns = now;
    }
    while (maybe_send_new(stream, quota(stream), now)) {
        schedule_probe(stream, now);
    }
}

/* --- losses --- */

static void begin_repair(struct linux_stream *stream, enum linux_sender_phase phase, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    if (sender->phase == LINUX_SENDER_OPEN) {
        sender->before_repair = sender->congestion;
        sender->repair_ns = now;
        sim_congestion_reduce(&sender->congestion);
    }
    sender->phase = phase;
    sender->repair_end = stream->sent;
    sender->probe_ns = 0;
    sender->probe_end = 0;
}

static void undo_repair(struct linux_sender *sender)
{
    sender->has_seen_reordering |= sender->phase == LINUX_SENDER_RECOVERY;
    sender->congestion = sender->before_repair;
    sender->phase = LINUX_SENDER_OPEN;
    for (struct linux_flight *flight = sender->first; flight; flight = flight->next) {
        if (flight->state == LINUX_FLIGHT_LOST) {
            set_state(sender, flight, LINUX_FLIGHT_SENT);
        }
    }
}

/* RFC 8985 §6.2, steps 4 and 5. */
static void detect_losses(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    uint64_t sacked_count = sender->counts[LINUX_FLIGHT_SACKED];
    sender->reorder_ns = 0;
    if (sender->phase == LINUX_SENDER_OPEN && sacked_count == 0) {
        return;
    }

    bool is_evident = sender->phase != LINUX_SENDER_OPEN || sacked_count >= DUPLICATE_THRESHOLD;
    uint64_t patience_ns = is_evident && !sender->has_seen_reordering ? 0 : sender->trip.min_ns / 4;
    for (struct linux_flight *flight = sender->first; flight; flight = flight->next) {
        if (flight->state != LINUX_FLIGHT_SENT || flight->serial >= sender->arrived_serial) {
            continue;
        }
        uint64_t due_ns = flight->sent_ns + sender->arrived_trip_ns + patience_ns;
        if (due_ns <= now) {
            set_state(sender, flight, LINUX_FLIGHT_LOST);
        } else {
            sender->reorder_ns = linux_max(sender->reorder_ns, due_ns + SIM_TCP_TIMER_MARGIN_NS);
        }
    }
    if (sender->phase == LINUX_SENDER_OPEN && sender->counts[LINUX_FLIGHT_LOST] > 0) {
        begin_repair(stream, LINUX_SENDER_RECOVERY, now);
    }
}

void linux_sender_time_out(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    assert(sender->first);
    begin_repair(stream, LINUX_SENDER_LOSS, now);
    sender->congestion.window = 1;
    sender->reorder_ns = 0;

    /* A receiver that still had the oldest byte would have acknowledged it (RFC 2018 §8). */
    bool has_reneged = sender->first->state == LINUX_FLIGHT_SACKED;
    for (struct linux_flight *flight = sender->first; flight; flight = flight->next) {
        if (flight->state == LINUX_FLIGHT_SENT || has_reneged) {
            set_state(sender, flight, LINUX_FLIGHT_LOST);
        }
    }
    resend(stream, sender->first, 1, now);
}

void linux_sender_fire_timers(struct linux_stream *stream, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    if (sender->reorder_ns != 0 && sender->reorder_ns <= now) {
        detect_losses(stream, now);
        linux_sender_send(stream, now);
    }
    if (sender->probe_ns != 0 && sender->probe_ns <= now) {
        assert(sender->last);
        if (!maybe_send_new(stream, 1, now)) {
            split(sender, sender->last, segments_of(sender->last) - 1);
            resend(stream, sender->last, 1, now);
        }
        sender->probe_ns = 0;
        sender->probe_end = stream->sent;
        linux_tcp_restart_timer(stream, now);
    }
}

/* --- acknowledgements --- */

/* What one acknowledgement reports for the first time. */
struct arrivals {
    uint64_t count;
    uint64_t longest_trip_ns; /* Of those that were sent only once. */
    bool has_retransmission;
};

static void note_arrival(struct linux_sender *sender, const struct linux_flight *flight, uint64_t now,
                         struct arrivals *arrivals)
{
    uint64_t trip_ns = now - flight->sent_ns;
    arrivals->count += segments_of(flight);
    arrivals->has_retransmission |= flight->is_retransmitted;
    if (!flight->is_retransmitted) {
        arrivals->longest_trip_ns = linux_max(arrivals->longest_trip_ns, trip_ns);
    }
    bool was_original = flight->is_retransmitted && trip_ns < sender->trip.min_ns;
    if (flight->serial > sender->arrived_serial && !was_original) {
        sender->arrived_serial = flight->serial;
        sender->arrived_trip_ns = trip_ns;
    }
}

static struct arrivals take_arrivals(struct linux_stream *stream, const struct linux_packet *packet,
                                     uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    struct arrivals arrivals = {0};
    while (sender->first && sender->first->from < stream->acknowledged) {
        struct linux_flight *flight = sender->first;
        if (flight->state != LINUX_FLIGHT_SACKED) {
            note_arrival(sender, flight, now, &arrivals);
        }
        if (flight->end <= stream->acknowledged) {
            drop_first(sender);
        } else {
            set_range(sender, flight, stream->acknowledged, flight->end);
        }
    }
    for (struct linux_flight *flight = sender->first; flight && flight->end <= packet->sack_end;
         flight = flight->next) {
        if (flight->from >= packet->sack_from && flight->state != LINUX_FLIGHT_SACKED) {
            note_arrival(sender, flight, now, &arrivals);
            set_state(sender, flight, LINUX_FLIGHT_SACKED);
        }
    }
    return arrivals;
}

static void sample(struct linux_stream *stream, uint64_t trip_ns)
{
    struct linux_sender *sender = &stream->sender;
    bool ends_round = stream->acknowledged > sender->round_end;
    sim_round_trip_sample(&sender->trip, trip_ns, ends_round);
    if (ends_round) {
        sender->round_end = stream->sent;
    }
}

void linux_sender_acknowledge(struct linux_stream *stream, const struct linux_packet *packet, uint64_t now)
{
    struct linux_sender *sender = &stream->sender;
    bool advances = sender->first && sender->first->from < stream->acknowledged;
    struct arrivals arrivals = take_arrivals(stream, packet, now);
    assert((sender->first == NULL) == (stream->acknowledged == stream->sent));
    if (!advances && arrivals.count == 0) {
        return;
    }

    /* Karn's rule: only the timestamp tells which copy of a retransmitted packet has arrived. */
    uint64_t echo_age_ns = linux_tcp_echo_age(packet, now);
    if (arrivals.count > 0 && !arrivals.has_retransmission) {
        sample(stream, arrivals.longest_trip_ns);
    } else if (advances) {
        sample(stream, echo_age_ns);
    }

    if (sender->phase != LINUX_SENDER_OPEN && advances && echo_age_ns > now - sender->repair_ns + LINUX_US) {
        undo_repair(sender);
    } else if (stream->acknowledged >= sender->repair_end) {
        sender->phase = LINUX_SENDER_OPEN;
    }
    detect_losses(stream, now);
    if (sender->phase != LINUX_SENDER_RECOVERY) {
        sim_congestion_grow(&sender->congestion, arrivals.count, sender->used, now);
        sender->window_max = linux_max(sender->window_max, sender->congestion.window);
    }
    schedule_probe(stream, now);
}
