/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_STATE_H
#define SIM_WORLD_ENDING_EVIDENCE_STATE_H

#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/inside.h"

/* A cluster, as seen through one of its members. */
struct served_cluster {
    uint64_t id;
    uint32_t epoch;  /* How many forced restarts preceded it. With the id, this identifies it. */
    uint32_t member; /* 0: there is no cluster. */
    uint32_t voter_count;
};

struct served_member {
    uint32_t epoch;
    bool started_empty;    /* Its machine then has the former cluster's id while it boots. */
    uint64_t recovered_ns; /* When a restore or forced restart made its data; 0 if none did. */
    uint64_t started_ns;
    raft_index
        applied; /* By an earlier process on the same data, with its entry of `configurations`; or 0. */
};

struct served_client {
    struct served_cluster cluster; /* That served it last, */
    uint64_t since_ns;             /* and first did so then. */
    uint64_t written_ns;           /* Of its last successful write. */
    bool was_served;
};

struct served_outcomes {
    bool has_succeeded;
    bool has_failed;
    bool was_hindered; /* The scenario's faults or limits explain a failure, */
    bool is_broken;    /* or one would have happened without them. */
};

enum served_workload_kind {
    SERVED_GET,
    SERVED_PUT,
    SERVED_DELETE,
    SERVED_TXN,
    SERVED_GRANT,
    SERVED_KEEPALIVE,
    SERVED_REVOKE,
    SERVED_WATCH,
    SERVED_ADD_MEMBER,
    SERVED_REMOVE_MEMBER,
    SERVED_PROMOTE,
    SERVED_CHANGE_MEMBERS,
    SERVED_TRANSFER,
    SERVED_COMPACT,
    SERVED_TRANSACT, /* From here on, general operations. */
    SERVED_APPEND,
    SERVED_ADD,
    SERVED_ENQUEUE,
    SERVED_DEQUEUE,
    SERVED_WORKLOAD_COUNT
};

struct served_workload {
    bool was_sent;
    bool was_refused; /* Every time; only for administrative requests. */
    bool is_asserted; /* Since its first request. */
    struct served_outcomes outcomes;
    uint64_t failed_ns;   /* Of the last failure. */
    uint32_t doubt_count; /* Failures whose client had written successfully since the one before. */
};

struct sim_served {
    struct served_member members[SIM_MEMBERS_MAX + 1];
    struct raft_conf_state *configurations[SIM_MEMBERS_MAX + 1]; /* See configurations.h. */
    struct served_client *clients;                               /* By machine. */
    uint32_t client_count, client_capacity;
    struct sim_recovery *recovery;
    struct served_streak *streaks; /* See refusals.c; NULL until it is needed. */
    uint32_t epoch;
    struct served_outcomes reads, writes; /* Of the scenario's workload. */
    bool has_started;                     /* Any member. */
    bool has_sent;
    bool was_contacted;
    bool has_stalled;
    /* An assertion says nothing about what comes after it. */
    bool is_start_asserted;   /* One has followed the last start of an empty member, */
    bool is_request_asserted; /* or the first request. */
    uint64_t assertion_count;
    uint64_t asserted_lost; /* The members whose loss the scenario has asserted; see outage.c. */
    bool lacks_quorum;      /* At the end. */
    struct served_workload workloads[SERVED_WORKLOAD_COUNT];
    bool has_generator;  /* c:load or c:workload was called, */
    bool has_sent_since; /* and some request was sent afterwards. */
    uint32_t intents;
    bool is_strict;
    uint64_t asserted_ns; /* Of the last assertion. */
};

/* served.c */
void served_note_failure(const struct sim_world *world, struct served_outcomes *outcomes,
                         enum base_status status);
/* Returns false if the scenario has not said that it expects this. */
bool served_maybe_waive(struct sim_world *world, enum sim_intent intent, bool is_asserted, const char *what);
bool served_guarantees_service(const struct sim_world *world);

/* outage.c */
void served_check_outage(struct sim_world *world);
void served_check_refusals(struct sim_world *world);

/* clusters.c */
struct served_client *served_client_at(struct sim_served *served, uint32_t number);
void served_check_client(struct sim_world *world, struct sim_served_call call,
                         const struct wire_response *response);
/* Finds two clusters with leaders, of which neither has replaced the other. */
bool served_find_split(const struct sim_world *world, struct served_cluster out[2]);

#endif
