/* The evidence for CHECK_FACT_SERVED: the cluster served, and each client was served by one cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_EVIDENCE_SERVED_H
#define SIM_WORLD_ENDING_EVIDENCE_SERVED_H

#include "sim/world/ending/rules/access.h"
#include "sim/world/faults/table.h"
#include "sim/world/world.h"

struct sim_machine;

struct sim_served_call {
    uint32_t client; /* Its machine; 0 for a tool, since each run of one has endpoints of its own. */
    enum sim_access access;
    uint64_t sent_ns;
    bool is_for_one;    /* The caller chose the member. */
    bool is_like_probe; /* A get or a put. */
};

/* For one run. */
struct sim_served *sim_served_new(void);
void sim_served_free(struct sim_served *served);

/* Is it one of Faultline's own clients, which make the final write and reads? */
bool sim_client_is_probe(const struct sim_world *world, uint32_t client);

/* Call it before the machine's state changes for the start. */
void sim_served_starting(const struct sim_machine *member);
/* When its latest process started. */
uint64_t sim_served_start_ns(const struct sim_machine *member);
/* The scenario has made it continue alone. That is another cluster, although the id stays. */
void sim_served_forced(const struct sim_machine *member);
/* It starts on a backup that the scenario restored by hand. */
void sim_served_restored(const struct sim_machine *member);
/* The reads of this client are those of c:await_healthy, and not the scenario's own. */
void sim_served_checking_health(struct sim_world *world, uint32_t client);
void sim_served_sent(struct sim_world *world, uint32_t client, enum sim_access access);
/* May find a violation. */
void sim_served_returned(struct sim_world *world, struct sim_served_call call,
                         const struct wire_response *response);
/* A program of the scenario has connected to a member. */
void sim_served_contacted(struct sim_world *world);
/* After healing, a live quorum has made no progress. */
void sim_served_stalled(struct sim_world *world);
/* Its cluster has converged, but the member is still starting. Violates `progress`, unless the scenario is the cause. */
void sim_served_never_started(const struct sim_machine *member);
/* The run has settled, and no cluster has a live quorum. */
void sim_served_lost_quorum(struct sim_world *world);
/* Finds two members of a driver's cluster that both say that they lead. */
bool sim_served_find_rivals(const struct sim_world *world, uint32_t out[2]);
/* Will the final healing restart this member? */
bool sim_member_comes_back(const struct sim_machine *machine);

/* Has a client or program of the scenario used any member? */
bool sim_served_has_workload(const struct sim_world *world);
/* Reports the fact, for a run that has reached its end. */
void sim_served_conclude(struct sim_world *world);

#endif
