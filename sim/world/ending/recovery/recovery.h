/* The definition of recovery, for c:measure_failure and for the end of a run.
 *
 * Probes send reads and writes to single members. A member has recovered once it has served the kinds of request that
 * it served before the fault, for a whole period and without a lapse since:
 *
 *     x x x ok ok x x ok ok ok x ok ok ok ok
 *                     ^ recovered here, if the last success was sent a period later
 *
 * A lapse is two failures among four consecutive requests of one kind, so a single failure is none. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RECOVERY_RECOVERY_H
#define SIM_WORLD_ENDING_RECOVERY_RECOVERY_H

#include "sim/world/ending/evidence/served.h"

/* Sets of members have bit n - 1 for member n. */
struct sim_recovery_question {
    uint64_t members;
    uint64_t failed_ns; /* Probes that ended before this show what the members served before the fault. */
    uint64_t repaired_ns;
};

struct sim_recovery_answer {
    uint64_t unrecovered;
    uint64_t failing;      /* Those of them that are not merely waiting for the period to pass. */
    uint64_t had_served;   /* Members with a successful probe before the fault, and no slow one. */
    uint64_t recovered_ns; /* The start of the last member's period, if all have recovered. */
};

struct sim_recovery *sim_recovery_new(void);
void sim_recovery_free(struct sim_recovery *recovery);

/* 10 s, or five election timeouts if those are longer. */
uint64_t sim_recovery_period_ns(const struct sim_world *world);
/* The time that probes may add to a run, beyond the scenario's limit. */
uint64_t sim_recovery_allowance_ns(const struct sim_world *world);
/* Whether the network is configured to lose or corrupt packets. */
bool sim_recovery_is_lossy(const struct sim_world *world);
/* Whether a link between members lacks the bandwidth to send its queue within a tenth of an election timeout. */
bool sim_recovery_is_congested(const struct sim_world *world);

/* Records a probe, and returns its slot for sim_recovery_returned. */
uint32_t sim_recovery_sent(struct sim_world *world, uint32_t member, enum sim_access access);
void sim_recovery_returned(struct sim_world *world, uint32_t member, enum sim_access access, uint32_t slot,
                           enum base_status status);
/* Any client's request has ended. Without probes, these show what the members served before the first fault. */
void sim_recovery_note_reply(struct sim_world *world, struct sim_served_call call,
                             const struct wire_response *response);
/* A client has received an answer, after which it may retry. */
void sim_recovery_note_attempt(struct sim_world *world, enum base_status status);

struct sim_recovery_answer sim_recovery_ask(const struct sim_world *world,
                                            struct sim_recovery_question question);
/* Turns the answer into a verdict, when all members have recovered or the time is up. Only the `liable` members can
 * fail the run. */
void sim_recovery_decide(struct sim_world *world, struct sim_recovery_question question, uint64_t liable);

/* --- caller.c: see core/client/modes.h --- */

void sim_client_disable_retries(struct sim_world *world, uint32_t client);
void sim_client_poll_leases(struct sim_world *world, uint32_t client);

/* --- final_probes.c --- */

/* Poll this after healing, while `members` have converged, until it returns true. It makes the final reads, and probes
 * the members of a real server that have not shown their recovery since the last fault. */
bool sim_final_probes_done(struct sim_world *world, uint64_t members);
/* The probed members have failed. Once in a run, this removes the slow disks, links and clocks that outlast healing, and
 * returns true if there were any. The probes then begin again. */
bool sim_final_probes_retry(struct sim_world *world);

#endif
