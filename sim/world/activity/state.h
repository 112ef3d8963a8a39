/* The parts of a run's activity, shared by the files of this folder. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ACTIVITY_STATE_H
#define SIM_WORLD_ACTIVITY_STATE_H

#include "sim/world/activity/activity.h"
#include "sim/world/activity/requests.h"
#include "sim/world/inside.h"

/* --- members.c --- */

enum { SIM_ACTIVITY_SPANS = 1024 };

enum sim_member_phase {
    SIM_PHASE_DOWN,    /* Has no span. */
    SIM_PHASE_RUNNING, /* Its role is not known yet. */
    SIM_PHASE_FOLLOWER,
    SIM_PHASE_LEARNER,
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
        uint64_t wiped_ns;
    } open[SIM_MEMBERS_MAX + 1];
};

/* --- leases.c --- */

enum { SIM_LEASE_WAYS = 4, SIM_LEASE_SETS = 32, SIM_LEASE_MARKS = 24, SIM_LEASE_REQUESTS = 64 };
enum { SIM_ACTIVITY_LEASES = SIM_LEASE_WAYS * SIM_LEASE_SETS };

/* At the limit, the times are thinned out. */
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

/* A member has become the leader. It knows no lease from before it was wiped. */
void sim_lease_lives_extend(struct sim_world *world, uint64_t wiped_ns);

struct sim_activity {
    struct sim_request_table requests;
    struct sim_member_spans members;
    struct sim_lease_lives leases;
    struct sim_holder_span *holders; /* NULL without a lock check. */
    uint32_t holder_count;
    bool has_write_gap;
    uint64_t write_gap_from_ns, write_gap_to_ns;
    bool is_recording;
    uint64_t recording_ns; /* See sim_activity_begin_recording. */
};

#endif
