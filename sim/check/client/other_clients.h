/* What a server target tells the client-side checkers about clients and proxies that it watches on the network. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_OTHER_CLIENTS_H
#define SIM_CHECK_CLIENT_OTHER_CLIENTS_H

#include "sim/check/check.h"

/* Observed clients are numbered from here, above all machines. */
enum { CHECK_FIRST_OBSERVED_CLIENT = 1 << 16 };

/* A flag of a KV_RANGE, whose `value` then holds a struct check_range_filter. */
enum { CHECK_RANGE_FILTERED = 1 << 16 };

/* Inclusive bounds on the revisions of the records that a range returns; 0 is no bound. */
struct check_range_filter {
    int64_t modified_min, modified_max;
    int64_t created_min, created_max;
};

/* Returns a number for check_client_sent. Messages call the client `name`, such as "a1". */
uint32_t check_observed_client(struct check *check, const char *name);
struct check_proxy_place {
    const char *host;    /* Its machine. */
    const char *program; /* The name of its application or tool. */
    uint16_t port;
};

/* The client's endpoint for `member` is another process, on this port of the member's machine. That process
 * is a client too, so the writes that it forwards are known from its own requests. */
void check_client_proxy(struct check *check, uint32_t client, uint32_t member,
                        struct check_proxy_place place);
enum check_proxy_state { CHECK_NO_PROXY, CHECK_PROXY_RUNS, CHECK_PROXY_ENDED };
enum check_proxy_state check_proxy_state_of(const struct check *check, uint32_t client, uint32_t member);
/* The evidence that the report gives for the allowances that follow: "sh changed a member's files". */
void check_unobserved_because(struct check *check, const char *evidence);

/* An observed client has asked for a transfer of leadership. */
void check_observed_transfer(struct check *check, uint64_t now);

/* A member starts that compacts what is older than `period_ns`, or all but so many `revisions`. 0 is neither. Any
 * member may lead, so the shortest retention applies for the rest of the run. */
void check_retention(struct check *check, uint64_t period_ns, uint64_t revisions);

/* Whether a request that ended with this status may still take effect. */
bool check_outcome_is_unknown(enum base_status status);
/* Either side has closed the connection. */
void check_client_disconnected(struct check *check, uint64_t now, uint32_t client, uint64_t connection);

/* Fragments must have been joined. */
void check_watches_batch(struct check *check, uint64_t now, uint32_t client, uint64_t id,
                         const struct wire_watch *batch);
/* The client has asked for progress on the stream of this watch. */
void check_watch_progress_requested(struct check *check, uint32_t client, uint64_t id);
/* The watch has ended, or its client no longer wants it. */
void check_watch_closed(struct check *check, uint32_t client, uint64_t id);
/* A member has refused the watch. If the client is a proxy, its own clients must hear of that. */
void check_watch_refused(struct check *check, uint64_t now, uint32_t client, uint64_t id);
/* Whether an open watch passes through the proxy that this application or tool runs. */
bool check_is_proxy_of_watch(const struct check *check, const char *program);
/* The process on this machine has ended. A watch through it has lost its connection, even if no reset says so. */
void check_proxy_ended(struct check *check, uint64_t now, const char *program);
/* The client has let flow control stop this watch, so a delay is not the member's fault. */
void check_watch_throttled(struct check *check, uint32_t client, uint64_t id);

/* A call of etcd's lock or election service, whose own requests to the store cross no socket. */
struct check_service_call {
    enum {
        CHECK_SERVICE_ACQUIRE, /* Lock and Campaign. */
        CHECK_SERVICE_PROCLAIM,
        CHECK_SERVICE_RELEASE /* Unlock and Resign. */
    } kind;
    uint32_t client;
    uint32_t member;
    struct base_bytes key; /* "NAME/LEASE" */
    struct base_bytes value;
    int64_t lease;   /* 0 only for Unlock. */
    int64_t created; /* Proclaim and Resign act only on a key with this create_revision. */
};

/* Returns a number for check_service_returned. */
uint64_t check_service_called(struct check *check, uint64_t now, const struct check_service_call *call);
/* Call it once, also if the client has given up. `header` is NULL unless the call succeeded. */
void check_service_returned(struct check *check, uint64_t now, uint64_t number,
                            const struct wire_response *header);

/* Bytes have reached `member`'s server from another member, or from one of the simulator's own clients. */
void check_member_received(struct check *check, uint32_t member, bool is_from_member);
/* Whether a read of this key is in flight to show the member's own copy, and how often its peers have helped before. */
bool check_final_wants_own_copy(const struct check *check, uint32_t member, struct base_bytes key,
                                uint32_t *attempts);

/* The key of Faultline's own final write. */
#define CHECK_PROBE_KEY "faultline/probe"
/* For drivers, since a route such as /kv/{key} takes no slash. */
#define CHECK_FLAT_PROBE_KEY "faultline-probe"
bool check_had_unobserved_client(const struct check *check);
/* In a store without revisions: have unobserved clients kept every write of the scenario from being checked? */
bool check_hides_all_writes(const struct check *check);
/* Whether the member was wiped, and a restored or forced cluster has begun without it. */
bool check_generations_has_left(const struct check *check, uint32_t member);

#endif
