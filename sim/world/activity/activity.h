/* What clients saw during a run, over time: the data behind the activity plot.
 *
 * Every run accumulates it, since a failure is known only at the end. It therefore has a fixed bound on memory,
 * emits no event and draws no random number. scenarios/manual/reference/formats.md describes the encoded form. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ACTIVITY_ACTIVITY_H
#define SIM_WORLD_ACTIVITY_ACTIVITY_H

#include "sim/world/trace/record.h"

struct sim_world;

/* Results files store these numbers. */
enum sim_request_outcome {
    SIM_REQUEST_OK,
    SIM_REQUEST_FAILED,
    SIM_REQUEST_UNKNOWN,   /* It timed out or lost its connection, and may have taken effect. */
    SIM_REQUEST_IN_FLIGHT, /* The run ended first. */
    SIM_REQUEST_OUTCOME_COUNT
};

struct sim_request_sample {
    uint64_t sent_ns;
    uint32_t member; /* The client's only endpoint; 0 if it has several, or is a program. */
    bool is_write;
    enum sim_request_outcome outcome;
};

/* For one run. */
struct sim_activity *sim_activity_new(void);
void sim_activity_free(struct sim_activity *activity);

/* A read or write ends now. */
void sim_activity_request(struct sim_world *world, struct sim_request_sample sample);
/* The same for a call of one of the simulator's own clients. Administration is not counted. */
struct sim_machine;
struct sim_call;
void sim_activity_call(const struct sim_machine *client, const struct sim_call *call,
                       enum sim_request_outcome outcome);

static inline enum sim_request_outcome sim_request_outcome_of(bool is_ok, bool is_unknown)
{
    if (is_ok) {
        return SIM_REQUEST_OK;
    }
    return is_unknown ? SIM_REQUEST_UNKNOWN : SIM_REQUEST_FAILED;
}

/* Can an event of this kind change a member's state? The test is inline because every event passes it. */
static inline bool sim_activity_follows(enum sim_event_kind kind)
{
    return kind <= SIM_EVENT_ROLE || kind == SIM_EVENT_CONFIGURATION;
}
void sim_activity_event(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                        const uint64_t *fields);

/* Leases are followed through messages, because a client renews them without making calls. `client` is any
 * number under which request ids are unique. */
void sim_activity_sent(struct sim_world *world, uint32_t client, const struct wire_request *request);
void sim_activity_received(struct sim_world *world, uint32_t client, const struct wire_response *response);
/* A core has applied the lease's revocation. */
void sim_activity_lease_gone(struct sim_world *world, int64_t lease);

/* A load that records its latencies starts. A figure over time begins here, even if no request succeeds for a while. */
void sim_activity_begin_recording(struct sim_world *world);

/* A measurement has found its longest time without an acknowledged write. It may be empty. */
void sim_activity_write_gap(struct sim_world *world, uint64_t from_ns, uint64_t to_ns);

/* Returns the run so far as JSON, for free(). */
char *sim_activity_encode(const struct sim_world *world);

/* Who held the lock of a lock check, and who worked. */
struct sim_world;

enum sim_holder_state { SIM_HOLDER_HOLDS, SIM_HOLDER_WORKS, SIM_HOLDER_STALE, SIM_HOLDER_STATE_COUNT };

/* As results files store them. Ends with NULL. */
extern const char *const sim_holder_state_names[SIM_HOLDER_STATE_COUNT + 1];

struct sim_holder_span {
    uint32_t app; /* 1 for a1. */
    enum sim_holder_state state;
    uint64_t from_ns;
    uint64_t to_ns;
};

void sim_activity_holder(struct sim_world *world, struct sim_holder_span span);

#endif
