/* What the files of this folder share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_STATE_H
#define SIM_WORLD_ENDING_EVIDENCE_STATE_H

#include "sim/world/ending/evidence/intent.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/rules/fate.h"
#include "sim/world/ending/rules/split.h"
#include "sim/world/ending/rules/usage.h"
#include "sim/world/inside.h"

struct served_member {
    uint32_t epoch;
    bool started_empty;    /* Its machine then has the former cluster's id while it boots. */
    uint64_t recovered_ns; /* When a restore or forced restart made its data; 0 if none did. */
    uint64_t started_ns;
    raft_index
        applied; /* By an earlier process on the same data, with its entry of `configurations`; or 0. */
    bool is_exit_awaited, is_exit_from_disk; /* These describe the latest process; see exits.h. */
};

/* An exit that a wait for all live members has met. */
struct served_exit {
    bool is_met;
    uint32_t life;
    struct ending_exit facts;
    char words[sizeof((struct sim_machine *)0)->exit];
};

struct served_client {
    struct ending_client last;
    uint64_t written_ns; /* When the client's last write succeeded. */
    bool was_served;
};

struct sim_served {
    struct served_member members[SIM_MEMBERS_MAX + 1];
    struct raft_conf_state *configurations[SIM_MEMBERS_MAX + 1]; /* See configurations.h. */
    struct served_exit exits[SIM_MEMBERS_MAX + 1];
    struct served_client *clients; /* By machine. */
    uint32_t client_count, client_capacity;
    struct sim_recovery *recovery;
    struct ending_streak *streaks; /* See refusals.c; NULL until it is needed. */
    uint32_t epoch;
    struct ending_history history;
    uint32_t health_client; /* Sends the reads of c:await_healthy. */
    struct ending_outcomes health_reads;
    bool was_contacted;
    struct ending_workload workloads[ENDING_WORKLOAD_COUNT];
    bool has_generator;  /* c:load or c:workload was called, */
    bool has_sent_since; /* and some request was sent afterwards. */
    uint32_t intents;
    bool is_fuzzer;
};

static inline enum sim_removal served_removal_of(const struct sim_machine *member)
{
    const struct sim_target *target = member->world->target;
    return target->removal ? target->removal(member) : SIM_NOT_REMOVED;
}

/* intent.c */
struct ending_scenario served_observe_scenario(const struct sim_world *world);

/* served.c */
struct ending_failure served_observe_failure(const struct sim_world *world, enum base_status status);
struct ending_run served_observe_run(const struct sim_world *world);

/* outage.c */
struct ending_fate served_observe_fate(const struct sim_machine *member);
void served_check_refusals(struct sim_world *world);

/* exits.c */
void served_check_exit(struct sim_world *world, uint32_t number);

/* clusters.c */
struct served_client *served_client_at(struct sim_served *served, uint32_t number);
void served_check_client(struct sim_world *world, struct sim_served_call call,
                         const struct wire_response *response);
/* Finds two clusters with leaders, of which neither has replaced the other. */
bool served_find_split(const struct sim_world *world, struct ending_identity out[2]);

#endif
