/* What a line of etcd's log says has happened. Each kind has the wordings of etcd 3.4 and of the later versions. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CLUSTER_LOG_EVENT_H
#define SIM_CLUSTER_LOG_EVENT_H

#include "sim/cluster/evidence.h"
#include "sim/cluster/log_entry.h"

enum etcd_event_kind {
    ETCD_EVENT_NONE,
    /* The writer's own process. */
    ETCD_EVENT_START,
    ETCD_EVENT_HAS_FOLDER, /* It has found a data folder from an earlier start. */
    ETCD_EVENT_FRESH,      /* Its cluster has had no leader yet. It may have data, as after a restore. */
    ETCD_EVENT_PUBLISHED,  /* It serves. `number` is the id of its cluster. */
    ETCD_EVENT_NO_QUORUM,  /* It has waited in vain to publish itself. */
    ETCD_EVENT_STOP,       /* On request. */
    ETCD_EVENT_EXIT,       /* For any reason. */
    ETCD_EVENT_FATAL,
    ETCD_EVENT_BOOTSTRAP_ERROR,
    ETCD_EVENT_MISMATCH,      /* A peer has another cluster's id. Both sides log that, whichever is right. */
    ETCD_EVENT_UNKNOWN_ERROR, /* `number` is the same for lines that differ only in their numbers. */
    ETCD_EVENT_ALARM,         /* It was raised, or has refused a write. `number` is an etcd_alarm. */
    ETCD_EVENT_DISARMED,      /* Likewise. */
    ETCD_EVENT_SLOW_SYNC,     /* It has just ended, after `seconds`. */
    ETCD_EVENT_SLOW_REQUEST,  /* Likewise. */
    ETCD_EVENT_COMPACTED,     /* Up to the revision in `number`. */
    ETCD_EVENT_LATE_HEARTBEAT,
    ETCD_EVENT_REJECTED,  /* A connection failed over a certificate. `number` is an etcd_endpoint. */
    ETCD_EVENT_NO_LEADER, /* A request or a health check has failed for lack of one. */
    /* Raft. `peer` is the leader, and `number` the term. */
    ETCD_EVENT_ELECTED,
    ETCD_EVENT_LOST_LEADER,
    ETCD_EVENT_CAMPAIGN,
    ETCD_EVENT_STEPPED_DOWN,
    ETCD_EVENT_TRANSFER,
    ETCD_EVENT_VOTE_REQUEST, /* To `peer`. */
    ETCD_EVENT_MEMBERSHIP,   /* With `number` voters. */
    /* The link to `peer`. */
    ETCD_EVENT_PEER_DOWN,
    ETCD_EVENT_PROBE_FAILED, /* It repeats while the peer is down, and a little longer. */
    ETCD_EVENT_PEER_UP,
    ETCD_EVENT_PEER_REMOVED
};

enum etcd_alarm { ETCD_ALARM_NO_SPACE, ETCD_ALARM_CORRUPT, ETCD_ALARM_COUNT };
enum etcd_endpoint { ETCD_ENDPOINT_UNKNOWN, ETCD_ENDPOINT_PEER, ETCD_ENDPOINT_CLIENT };

struct etcd_log_event {
    enum etcd_event_kind kind;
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
    bool shows_work;    /* The writer has found a leader, or has carried out a request. */
    const char
        *cause; /* A static text, for a fatal error or one of the bootstrap; NULL if that is unknown. */
    enum etcd_topic topic;
};

struct etcd_log_event etcd_log_event_of(const struct etcd_log_entry *entry);
/* Whether systemd says in this line that the unit of this program has ended. */
bool etcd_log_ends_unit(const struct etcd_log_entry *entry, const char *program);
/* The same for lines that differ only in their numbers. */
uint64_t etcd_log_shape(const struct etcd_log_entry *entry);

#endif
