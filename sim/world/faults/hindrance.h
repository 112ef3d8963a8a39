/* The one answer to "which fault has hindered these machines, and since when?". Checkers, the audit and the end of a run
 * ask here, and name no kind of fault themselves.
 *
 * A hindrance is a fault together with what it hinders and how badly. Both come from its row in faults.def, and
 * degrees.c lowers the degree of a small amount. The record's entries serve reports. Unlike them, hindrances cover
 * exactly the affected links, include what the scenario has configured and what strikes after the healing, and are
 * never dropped. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_FAULTS_HINDRANCE_H
#define SIM_WORLD_FAULTS_HINDRANCE_H

#include "sim/world/faults/spans.h"

enum { SIM_HINDRANCE_NAME_BYTES = SIM_FAULT_LABEL_BYTES + 32 };

#define SIM_EVERY_MACHINE ((struct sim_machine_set){UINT64_MAX, UINT64_MAX, UINT64_MAX})

struct sim_hindrance {
    uint64_t from_ns;
    uint64_t to_ns; /* UINT64_MAX until it ends, unless it has a duration. */
    enum sim_fault_kind kind;
    enum sim_hindered resource; /* One bit. */
    enum sim_degree degree;
    uint32_t machine, peer, owner; /* As in an entry of the record. */
    /* The victims, or the senders and receivers of links. Both are empty for the whole network and for all names. */
    struct sim_machine_set machines, peers;
    bool is_mutual; /* It also hinders the links from `peers` to `machines`. */
    bool
        is_configured; /* The scenario's options ask for it, as in `network = { loss = 0.01 }`, so it is no fault. */
    uint64_t
        inherited_ns; /* The backoff that an earlier hindrance at this place had left when this one began. */
};

/* Who has retried in vain while a hindrance lasted. Each doubles its pause, so its next attempt can be as far away as the
 * hindrance was long, up to a limit of its own. */
enum sim_backoff {
    SIM_BACKOFF_TCP,    /* Retransmissions, after lost packets or a loss of power: up to 2 minutes. */
    SIM_BACKOFF_CLIENT, /* Also a client's attempts to connect, after any fault: likewise. */
    SIM_BACKOFF_PROGRAM /* Also any program's retries, of which a kubelet's restarts are the slowest: up to 5 minutes. */
};

/* Some machines, and the links from each sender to each receiver. */
struct sim_scope {
    struct sim_machine_set senders, receivers;
    bool ignores_network; /* It is one link with settings of its own. */
};

struct sim_scope sim_scope_among(struct sim_machine_set machines);
struct sim_scope sim_scope_of_machine(uint32_t machine);
/* One direction, and the machines at both ends. */
struct sim_scope sim_scope_of_link(const struct sim_world *world, uint32_t from, uint32_t to);

struct sim_hindrance_query {
    struct sim_scope scope;
    uint32_t resources; /* Of enum sim_hindered. */
    enum sim_degree least;
    uint64_t
        since_ns; /* Only what has lasted beyond this time counts. The present selects what is in force. */
    bool
        counts_configured; /* A configured loss of packets always counts, since it hinders as an injected one does. */
};

/* Returns the matching hindrance that ends last, and of several the worst, or NULL. The result is valid until the next
 * fault or repair. */
const struct sim_hindrance *sim_fault_hindering(const struct sim_world *world,
                                                struct sim_hindrance_query query);
/* Visits every match, starting from NULL. Of equal hindrances that have ended, only the latest is kept. */
const struct sim_hindrance *sim_hindrance_next(const struct sim_world *world,
                                               struct sim_hindrance_query query,
                                               const struct sim_hindrance *previous);
/* When the hindrance's effect ends, which may be after its `to_ns`. UINT64_MAX while it has no end. */
uint64_t sim_hindrance_effect_end_ns(const struct sim_hindrance *hindrance, enum sim_backoff backoff);

struct sim_fault_effect {
    const struct sim_hindrance *hindrance; /* NULL if there is none. */
    uint64_t end_ns;
};

/* Returns the match whose effect ends last. The query's `since_ns` applies to that end. Where connections do not
 * retransmit, TCP adds nothing. If `ends_now`, a hindrance that is still in force counts as just ended. */
struct sim_fault_effect sim_fault_last_effect(const struct sim_world *world, struct sim_hindrance_query query,
                                              enum sim_backoff backoff, bool ends_now);
/* Is a fault in force that stops either machine altogether, or all traffic from one to the
 * other? */
bool sim_fault_blocks_traffic(const struct sim_world *world, uint32_t from, uint32_t to);

/* For an exemption: "storm (all traffic is slow)". The text is the same in every seed. Returns `out`. */
const char *sim_hindrance_name(const struct sim_hindrance *hindrance, char out[SIM_HINDRANCE_NAME_BYTES]);

#endif
