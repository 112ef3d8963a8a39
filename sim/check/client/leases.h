/* What the client-side checkers know about a lease. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_LEASES_H
#define SIM_CHECK_CLIENT_LEASES_H

#include "sim/check/client/state.h"

#define CHECK_TTL_MAX_S INT64_C(1000000000) /* Longer than any run, and safe to convert to nanoseconds. */

#define CHECK_OUTDATED_LOOKUP                                                                                \
    "a member in an old term answered a lookup of a lease from outdated state; that reply alone is "         \
    "unchecked"

/* The leader of `term` had less than `ttl_s` + 1 seconds left when `reply` arrived. */
struct seen_countdown {
    uint64_t stamp; /* 0 if a renewal may have taken effect since. */
    int64_t ttl_s;
    raft_term term;
    struct seen_witness reply;
};

enum { SEEN_WATCHED_KEYS = 8 };

/* The state of the checker's own reads of a lease; see lease_reads.h. */
struct seen_lease_watch {
    struct seen_key *keys[SEEN_WATCHED_KEYS]; /* Some of those that no read has shown as deleted. */
    uint32_t key_count;
    struct seen_key *detached; /* A key that has left the lease, and is yet to be read; or NULL. */
    uint64_t turn_ns;          /* Its entry in the queue; 0 if it has none. */
    uint64_t asked_ns;         /* When the last read was sent, */
    uint64_t answered_ns;      /* and the last that succeeded. */
    uint64_t found_ns;         /* The same for any client's read that found a key. */
    uint64_t concluded_ns;     /* When it was seen gone. */
    uint32_t in_flight;
    bool is_reading_detached;
    bool is_in_sample, is_left_out;
    bool has_had_key, is_seen_alive, is_seen_gone; /* The report has counted it. */
};

struct seen_lease {
    int64_t id;
    uint64_t stamp;
    const struct seen_cluster *cluster; /* That acknowledged `promise`. */
    struct check_promise promise;       /* The one that ends last. */
    struct seen_witness renewal;        /* The grant or renewal that acknowledged it. */
    int64_t requested_s;
    int64_t granted_s;         /* 0 until the grant is acknowledged. */
    struct seen_witness grant; /* That acknowledgement, */
    int64_t grant_revision;    /* and its revision. */
    uint32_t grant_count;      /* Above 1, the id may stand for several leases. */
    uint64_t reused_stamp;     /* When a grant of a new lease with this id was acknowledged; 0 if never, */
    int64_t reused_revision;   /* and at which revision. */
    uint32_t revocations;      /* Sent, and not rejected. */
    uint64_t revoked_stamp;    /* When the first was acknowledged; 0 before, */
    struct seen_witness revocation; /* and in which reply. */
    bool is_shared;                 /* An unobserved client has named it. */
    uint64_t refreshed_ns;          /* The last time that a grant or renewal was sent or acknowledged. */
    uint32_t open_renewals;         /* Sent, and not acknowledged. */
    uint32_t denied_renewals;       /* Those of them that found no lease. */
    uint64_t renewed_stamp;         /* When the last one was acknowledged. */
    struct seen_countdown countdown;
    uint64_t first_renewed_ns; /* The first renewal since the last election; before that, an earlier time. */
    uint64_t gone_ns;          /* It had ended by this time; 0 if unknown. */
    int64_t gone_revision;     /* The same as a revision. */
    struct seen_witness gone;  /* The reply that showed one of its keys as deleted. */
    uint64_t retired_ns;       /* When it had to have expired unseen; 0 before. See lease_queue.h. */
    uint64_t listed_by;        /* The process that last listed it, */
    uint64_t listed_stamp;     /* and when. */
    struct seen_witness listing;
    struct seen_lease_watch watch;
};

/* Adds the record if there is none, which moves the others. */
struct seen_lease *check_lease_of(struct check_clients *clients, int64_t id);
void check_add_revocation(struct check_clients *clients, struct check_finding *finding,
                          const struct seen_lease *lease);
/* Forgets what the lease's former cluster has said about its end. */
void check_lease_move(struct seen_lease *lease, const struct seen_cluster *cluster);
/* Whether the clients saw everything that was done to the lease in this cluster. */
bool check_lease_is_tracked(const struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_lease *lease);
/* Checks the ids, granted TTLs and lists of a successful reply, before leases.c learns from it. */
void check_lease_fields(struct check_clients *clients, const struct seen_cluster *cluster,
                        const struct seen_request *request, const struct wire_response *response);
/* In true time, on the fastest clock that may count it. */
uint64_t check_lease_earliest_end(const struct check_clients *clients, struct check_promise promise);
/* Whether the promise forbids the lease to have ended by `at_ns`. If only a fast clock permits that, `checkers` get an
 * exemption. */
bool check_lease_must_last(const struct check_clients *clients, uint64_t checkers,
                           const struct seen_lease *lease, struct check_promise promise, uint64_t at_ns);
/* Adds the operands and the witness of a grant or renewal. Returns a clause that describes it. */
const char *check_add_renewal(struct check_clients *clients, struct check_finding *finding,
                              const struct seen_lease *lease, struct check_promise promise,
                              struct seen_witness renewal);
bool check_has_kept_leader(const struct check_clients *clients, const struct seen_countdown *since);
/* Checks a reply to TimeToLive that shows a tracked lease as existing. */
void check_lease_lookup(struct check_clients *clients, struct seen_cluster *cluster,
                        const struct seen_request *request, const struct wire_response *response,
                        struct seen_lease *lease);

#endif
