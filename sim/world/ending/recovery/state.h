/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RECOVERY_STATE_H
#define SIM_WORLD_ENDING_RECOVERY_STATE_H

#include "sim/world/ending/evidence/state.h"
#include "sim/world/ending/recovery/recovery.h"

enum { RECOVERY_ACCESS_COUNT = SIM_ACCESS_WRITE + 1 };

struct recovery_probe {
    uint64_t sent_ns;
    uint64_t ended_ns; /* UINT64_MAX while it is in flight. */
    enum base_status status;
};

/* The probes of one kind to one member, in the order in which they were sent. */
struct recovery_stream {
    struct recovery_probe *probes;
    uint32_t count, capacity;
    uint64_t fastest_before_ns; /* Of any client, before the first fault; 0 without one. */
};

/* A final probe in flight. */
struct recovery_call {
    struct recovery_call *next;
    struct sim_machine *member;
    enum sim_access access;
    uint32_t slot;
};

struct sim_recovery {
    struct recovery_stream streams[RECOVERY_ACCESS_COUNT][SIM_MEMBERS_MAX + 1];
    /* The members that served any client before the first fault, and whether one of them then failed a request. */
    uint64_t served_before[RECOVERY_ACCESS_COUNT];
    bool was_unreliable;
    uint64_t successes_before[RECOVERY_ACCESS_COUNT];
    bool has_retried_before; /* An attempt failed after the first of those. */
    uint32_t leader_before;

    /* Of all clients and probes so far. */
    uint64_t served_ever[RECOVERY_ACCESS_COUNT];
    uint64_t fastest_ns[RECOVERY_ACCESS_COUNT];

    uint64_t failed_ns;        /* Of the scenario's measurement; 0 without one. */
    uint64_t confirmed;        /* Members whose recovery it has shown, */
    uint64_t confirmed_faults; /* after so many faults. */
    bool has_probes;
    struct {
        struct sim_recovery_question question;
        uint64_t next_ns;
        struct recovery_call *calls;
        uint64_t waiting[RECOVERY_ACCESS_COUNT]; /* The members that still lack their probe of this round. */
        uint64_t fastest_ns[RECOVERY_ACCESS_COUNT][SIM_MEMBERS_MAX + 1]; /* 0 before the first success. */
    } final;
};

static inline uint64_t recovery_bit(uint32_t member)
{
    return UINT64_C(1) << (member - 1);
}

/* A `shortest_ns` of 0 stands for none. */
static inline void recovery_keep_shortest(uint64_t *shortest_ns, uint64_t latency_ns)
{
    if (*shortest_ns == 0 || latency_ns < *shortest_ns) {
        *shortest_ns = latency_ns;
    }
}

/* The election timeout, or a second if that is longer. */
uint64_t recovery_unit_ns(const struct sim_world *world);
/* The members that had kept a probe waiting for over a unit when the fault began. */
uint64_t recovery_slow_before(const struct sim_world *world, enum sim_access access, uint64_t failed_ns);

#endif
