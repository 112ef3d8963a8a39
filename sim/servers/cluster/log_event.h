/* What a line of etcd's log says has happened. Each kind has the wordings of etcd 3.4 and of the later versions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_LOG_EVENT_H
#define SIM_SERVERS_CLUSTER_LOG_EVENT_H

#include "sim/servers/cluster/evidence.h"
#include "sim/servers/cluster/log_entry.h"

enum cluster_event_kind {
    CLUSTER_EVENT_NONE,
    /* The writer's own process. */
    CLUSTER_EVENT_START,
    CLUSTER_EVENT_HAS_FOLDER, /* It has found a data folder from an earlier start. */
    CLUSTER_EVENT_FRESH,      /* Its cluster has had no leader yet. It may have data, as after a restore. */
    CLUSTER_EVENT_PUBLISHED,  /* It serves. `number` is the id of its cluster. */
    CLUSTER_EVENT_NO_QUORUM,  /* It has waited in vain to publish itself. */
    CLUSTER_EVENT_STOP,       /* On request. */
    CLUSTER_EVENT_EXIT,       /* For any reason. */
    CLUSTER_EVENT_FATAL,
    CLUSTER_EVENT_BOOTSTRAP_ERROR,
    CLUSTER_EVENT_MISMATCH, /* A peer has another cluster's id. Both sides log that, whichever is right. */
    CLUSTER_EVENT_UNKNOWN_ERROR, /* `number` is the same for lines that differ only in their numbers. */
    CLUSTER_EVENT_ALARM,         /* It was raised, or has refused a write. `number` is an cluster_alarm. */
    CLUSTER_EVENT_DISARMED,      /* Likewise. */
    CLUSTER_EVENT_SLOW_SYNC,     /* It has just ended, after `seconds`. */
    CLUSTER_EVENT_SLOW_REQUEST,  /* Likewise. */
    CLUSTER_EVENT_COMPACTED,     /* Up to the revision in `number`. */
    CLUSTER_EVENT_LATE_HEARTBEAT,
    CLUSTER_EVENT_REJECTED,  /* A connection failed over a certificate. `number` is an etcd_endpoint. */
    CLUSTER_EVENT_NO_LEADER, /* A request or a health check has failed for lack of one. */
    /* Raft. `peer` is the leader, and `number` the term. */
    CLUSTER_EVENT_ELECTED,
    CLUSTER_EVENT_LOST_LEADER,
    CLUSTER_EVENT_CAMPAIGN,
    CLUSTER_EVENT_STEPPED_DOWN,
    CLUSTER_EVENT_TRANSFER,
    CLUSTER_EVENT_VOTE_REQUEST, /* To `peer`. */
    CLUSTER_EVENT_MEMBERSHIP,   /* With `number` voters. */
    /* The link to `peer`. */
    CLUSTER_EVENT_PEER_DOWN,
    CLUSTER_EVENT_PROBE_FAILED, /* It repeats while the peer is down, and a little longer. */
    CLUSTER_EVENT_PEER_UP,
    CLUSTER_EVENT_PEER_REMOVED
};

enum cluster_alarm { CLUSTER_ALARM_NO_SPACE, CLUSTER_ALARM_CORRUPT, CLUSTER_ALARM_COUNT };
enum etcd_endpoint { CLUSTER_ENDPOINT_UNKNOWN, CLUSTER_ENDPOINT_PEER, CLUSTER_ENDPOINT_CLIENT };

struct cluster_log_event {
    enum cluster_event_kind kind;
    uint64_t self; /* Member ids; 0 if the line has none. */
    uint64_t peer;
    uint64_t former_leader;
    uint64_t number;
    double seconds;
    bool is_refused; /* The peer's machine answered that no process listens. */
    bool is_about_certificate;
    bool is_removal; /* The writer exits because it is no longer a member. */
    bool
        is_announced; /* The line says that an alarm was raised. Only a version that logs this also logs its end. */
    double timed_out_s; /* For how long a request waited before it timed out, or 0. */
    bool shows_writes;  /* Only a cluster that accepts writes logs this. */
    bool shows_work;    /* The writer has found a leader, or has carried out a request. */
    const char
        *cause; /* A static text, for a fatal error or one of the bootstrap; NULL if that is unknown. */
    enum cluster_topic topic;
};

struct cluster_log_event cluster_log_event_of(const struct cluster_log_entry *entry);
/* Whether systemd says in this line that the unit of this program has ended. */
bool cluster_log_ends_unit(const struct cluster_log_entry *entry, const char *program);
/* The same for lines that differ only in their numbers. */
uint64_t cluster_log_shape(const struct cluster_log_entry *entry);

#endif
