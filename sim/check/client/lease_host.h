/* What the client-side checker of leases needs from the simulation: when faults last hindered the cluster, and reads of
 * its own at both ends of a lease. Without a host, as in a C program that feeds the checkers itself, it sends no read,
 * and takes the cluster for hindered until the final reads begin. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_LEASE_HOST_H
#define SIM_CHECK_CLIENT_LEASE_HOST_H

#include "sim/check/check.h"

enum { CHECK_DISTURBANCE_NAME_BYTES = 160 };

struct check_disturbance_query {
    uint32_t lagging_member; /* Its reply may come from its own, older state; 0 for a linearizable one. */
    bool has_open_renewal;   /* A fault of a client or of its link may still deliver it. */
};

struct check_disturbance {
    uint64_t until_ns; /* 0 if there was none. It is in the future while the fault lasts. */
    char name[CHECK_DISTURBANCE_NAME_BYTES];
};

struct check_lease_host {
    uint64_t grace_ns;     /* How late a lease may end; 0 is 30 s. */
    bool has_etcds_timers; /* They give the grace period instead. */
    bool is_sticky;        /* A put without a lease may leave its key attached. */
    double ttl_factor;     /* A lease may last so many times its TTL; 0 is 1. */
    void *context;
    /* The last fault that may have kept the cluster from ending a lease. */
    struct check_disturbance (*find_disturbance)(void *context, struct check_disturbance_query query);
    /* Asks for a call of check_lease_reads_send at this time or before. NULL: the checker sends no read. */
    void (*wake_at)(void *context, uint64_t time_ns);
    /* Starts a read, and returns false if it cannot. The host reports its end with check_lease_reads_returned. */
    bool (*read)(void *context, int64_t lease, struct base_bytes key);
};

/* Call it after check_reset. */
void check_leases_attach(struct check *check, struct check_lease_host host);

/* Sends the reads that are due. */
void check_lease_reads_send(struct check *check, uint64_t now);
void check_lease_reads_returned(struct check *check, uint64_t now, int64_t lease, uint64_t took_ns,
                                bool is_served);
/* Whether a read is still to come for a lease that was due soon after `since_ns`, and that nobody has renewed since. */
bool check_lease_reads_are_awaited(const struct check *check, uint64_t since_ns);
/* Whether only a fault in force has kept a reply from being a finding, since the last call. */
bool check_leases_take_held_up(struct check *check);

#endif
