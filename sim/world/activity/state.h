/* The parts of a run's activity, shared by the files of this folder. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ACTIVITY_STATE_H
#define SIM_WORLD_ACTIVITY_STATE_H

#include "sim/world/activity/activity.h"
#include "sim/world/inside.h"

/* --- requests.c --- */

enum { SIM_ACTIVITY_BUCKETS = 512, SIM_ACTIVITY_CELLS = 4096 };

/* The requests that agree in all of these. */
struct sim_request_cell {
    uint32_t bucket : 9; /* Of the time at which they were sent. */
    uint32_t member : 7;
    uint32_t is_write : 1;
    uint32_t outcome : 2;
    uint32_t latency_bin : 7; /* floor(2 log2(nanoseconds)) */
    uint32_t count;           /* 0 in an empty slot. */
};

/* A hash table with linear probing, at most half full. */
struct sim_request_table {
    struct sim_request_cell *slots;
    uint32_t capacity; /* A power of two, or 0. */
    uint32_t count;
    uint32_t doublings; /* Of the buckets' width. */
};

void sim_request_table_add(struct sim_request_table *table, struct sim_request_sample sample,
                           uint64_t now_ns);
uint64_t sim_request_table_bucket_ns(const struct sim_request_table *table);
/* Returns a table with the calls in flight added, whose first `count` slots are the cells in order. It cannot be
 * added to; free() its slots. */
struct sim_request_table sim_request_table_finish(const struct sim_world *world);

/* --- members.c --- */

enum { SIM_ACTIVITY_SPANS = 1024 };

enum sim_member_phase {
    SIM_PHASE_DOWN,    /* Has no span. */
    SIM_PHASE_RUNNING, /* Its role is not known yet. */
    SIM_PHASE_FOLLOWER,
    SIM_PHASE_LEADERLESS, /* A candidate, or a follower that knows no leader. */
    SIM_PHASE_LEADER,
    SIM_PHASE_PAUSED
};

struct sim_member_span {
    uint64_t from_ns;
    uint64_t to_ns;
    uint32_t member;
    enum sim_member_phase phase;
};

struct sim_member_spans {
    struct sim_member_span *ended; /* By their end. */
    uint32_t count;
    uint32_t capacity;
    uint64_t shortest_ns; /* Shorter ones were left out. */
    struct {
        uint64_t from_ns;
        enum sim_member_phase phase;
        enum sim_member_phase resumes_as;
    } open[SIM_MEMBERS_MAX + 1];
};

/* --- leases.c --- */

enum { SIM_LEASE_WAYS = 4, SIM_LEASE_SETS = 32, SIM_LEASE_MARKS = 24, SIM_LEASE_REQUESTS = 64 };
enum { SIM_ACTIVITY_LEASES = SIM_LEASE_WAYS * SIM_LEASE_SETS };

/* Beyond the limit, a new time replaces the last one. */
struct sim_lease_marks {
    uint64_t times_ns[SIM_LEASE_MARKS];
    uint32_t count;
};

struct sim_lease_life {
    int64_t id;
    uint64_t ttl_ns;
    uint64_t granted_ns; /* When the grant was sent. */
    uint64_t due_ns;     /* By the acknowledged grant and renewals, each counted from when it was sent. */
    uint64_t extended_due_ns; /* By the latest new leader; 0 if there was none. */
    uint64_t gone_ns;         /* It had ended by then; 0 if that is not known. */
    bool is_revoked;          /* A client has asked for its end. */
    struct sim_lease_marks renewals;
    struct sim_lease_marks extensions;
};

struct sim_lease_request {
    uint64_t id;
    uint64_t sent_ns;
    int64_t lease;
    uint32_t client;
    enum wire_request_kind kind;
};

struct sim_lease_lives {
    struct sim_lease_life *slots[SIM_ACTIVITY_LEASES]; /* Each may be NULL. */
    uint64_t omitted;
    uint64_t last_write_ns;                                 /* When the latest acknowledged write was sent. */
    struct sim_lease_request in_flight[SIM_LEASE_REQUESTS]; /* Oldest first. */
    uint32_t in_flight_count;
};

void sim_lease_lives_extend(struct sim_world *world);

struct sim_activity {
    struct sim_request_table requests;
    struct sim_member_spans members;
    struct sim_lease_lives leases;
};

#endif
