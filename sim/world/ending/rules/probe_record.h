/* The record from which recovery is decided: every probe, and a summary of what other clients were served. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_PROBE_RECORD_H
#define SIM_WORLD_ENDING_RULES_PROBE_RECORD_H

#include "sim/world/ending/rules/access.h"
#include "sim/world/ending/rules/member_set.h"

struct ending_probe {
    uint64_t sent_ns;
    uint64_t ended_ns; /* UINT64_MAX while it is in flight. */
    enum base_status status;
};

/* The probes of one kind to one member, in the order in which they were sent. */
struct ending_stream {
    struct ending_probe *probes;
    uint32_t count, capacity;
    uint64_t fastest_before_ns; /* The shortest latency of any client before the first fault, or 0. */
};

/* Zeros are a valid start. */
struct ending_record {
    struct ending_stream streams[SIM_ACCESS_COUNT][SIM_MEMBERS_MAX + 1];
    /* The members that served any client before the first fault, and whether one of them then failed a request. */
    uint64_t served_before[SIM_ACCESS_COUNT];
    bool was_unreliable;
    uint64_t successes_before[SIM_ACCESS_COUNT];
    bool has_retried_before; /* An attempt failed after the first of those. */
    uint32_t leader_before;

    /* These fields cover all clients and probes so far. */
    uint64_t served_ever[SIM_ACCESS_COUNT];
    uint64_t fastest_ns[SIM_ACCESS_COUNT];
};

struct ending_reply {
    uint32_t member; /* 0 if it is unknown. */
    enum sim_access access;
    enum base_status status;
    uint64_t latency_ns;
    bool is_before_faults;
    bool is_like_probe; /* A get or a put. */
};

/* A `shortest_ns` of 0 stands for none. */
static inline void ending_keep_shortest(uint64_t *shortest_ns, uint64_t latency_ns)
{
    if (*shortest_ns == 0 || latency_ns < *shortest_ns) {
        *shortest_ns = latency_ns;
    }
}

void ending_record_release(struct ending_record *record);

/* Returns the probe's slot in the stream. */
uint32_t ending_record_sent(struct ending_stream *stream, uint64_t now_ns);
/* A probe or another client's request has ended. */
void ending_record_reply(struct ending_record *record, struct ending_reply reply);
/* A client has received an answer, after which it may retry. */
void ending_record_attempt(struct ending_record *record, enum base_status status, bool is_before_faults);
/* Learns which members serve which requests, from a reply before the first fault. `leader` is 0 without one. */
void ending_record_baseline(struct ending_record *record, struct ending_reply reply, uint32_t leader);

#endif
