/* Load: clients that call at a rate or in a closed loop, from a stream of their
 * own. Offered evenly: request i at start + i / rate. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_LOAD_H
#define SIM_WORLD_CLIENT_LOAD_H

#include "sim/world/world.h"

enum sim_load_kind {
    SIM_LOAD_PUT,
    SIM_LOAD_GET,
    SIM_LOAD_RANGE,
    SIM_LOAD_DELETE,
    SIM_LOAD_TXN,
    SIM_LOAD_WATCH,
    SIM_LOAD_LEASE,
    SIM_LOAD_LOCK,
    SIM_LOAD_KINDS
};

enum sim_load_pick { SIM_PICK_UNIFORM, SIM_PICK_ZIPF, SIM_PICK_HOT };

enum sim_load_event_kind {
    SIM_LOAD_NEW_CLIENT,
    SIM_LOAD_REQUESTS,
    SIM_LOAD_GRANTED,
    SIM_LOAD_RENEWS, /* From now on, automatically. */
    SIM_LOAD_FORGETS,
    SIM_LOAD_LOCKS
};

/* What one of a load's clients does. Its pointers are borrowed for the call. */
struct sim_load_event {
    enum sim_load_event_kind kind;
    uint64_t time_ns;
    sim_machine_number client;
    sim_machine_number endpoint; /* Of a new client that is pinned. */
    const struct wire_request *request;
    int64_t lease;
    struct base_bytes lock;
};

struct sim_load_listener {
    void (*on_event)(void *context, const struct sim_load_event *event); /* May be NULL. */
    void *context;
};

/* Adds the time. */
void sim_load_tell(const struct sim_load_listener *listener, struct sim_world *world, struct sim_load_event event);

/* Requests that have ended, or that a stall has held back. */
struct sim_load_sample {
    uint64_t latency_ns; /* For a failed request, its client's timeout. */
    uint64_t count;
    uint64_t timeout_ns; /* 0 if the requests were served. */
    bool is_timed;       /* They have ended just now, before the final healing. */
};

struct sim_load_options {
    uint32_t clients;
    uint64_t rate_millihertz;     /* In all; 0: closed loop. */
    uint32_t mix[SIM_LOAD_KINDS]; /* Weights. */
    uint32_t keys;
    enum sim_load_pick pick;
    uint32_t value_bytes;
    bool is_serializable;             /* Reads. */
    struct sim_client_options client; /* Endpoints. */
    bool is_pinned;                   /* Client i talks to endpoint i mod n only. */
    bool is_raw; /* The latencies of a closed loop leave out the requests that it did not send; see latencies.h. */
    void (*on_latency)(void *context, struct sim_load_sample sample); /* May be NULL. */
    void *context;
    struct sim_load_listener listener;
};

struct sim_load_counts {
    uint64_t offered;
    uint64_t ok;
    uint64_t failed;  /* Refused for sure. */
    uint64_t unknown; /* May have happened, or is overdue. */
    uint64_t pending; /* In flight, and not counted above. */
};

struct sim_load;

/* Belongs to the world and ends with it. */
struct sim_load *sim_load_start(struct sim_world *world, const struct sim_load_options *options);
void sim_load_stop(struct sim_load *load);
bool sim_load_is_idle(const struct sim_load *load); /* Stopped, and nothing under way. */
void sim_load_counts(const struct sim_load *load, struct sim_load_counts *out);
/* The latency at a quantile in millionths, ns; 0 without requests. One in flight counts with its wait. */
uint64_t sim_load_latency(struct sim_load *load, uint32_t quantile_ppm);
/* At the end of a run, passes to `on_latency` the requests that are overdue, and those that stalls have held back. */
void sim_loads_report_rest(struct sim_world *world);
void sim_loads_stop_all(struct sim_world *world);
bool sim_loads_are_idle(const struct sim_world *world);
/* For load number `slot`, from the newest; false if there is none. */
bool sim_loads_counts(const struct sim_world *world, uint32_t slot, struct sim_load_counts *out);

/* Which clients a load has made, and what they wait for. */
struct sim_load;
struct sim_world;

/* The load owns the result. */
const uint32_t *sim_load_clients(const struct sim_load *load, uint32_t *count);
/* Whether any load has a request in flight. A wait for a lock or an event does not count. */
bool sim_loads_await_replies(const struct sim_world *world);

#endif
