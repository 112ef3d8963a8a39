/* Decides whether the cluster served.
 *
 * The evidence is a successful write of the scenario's workload, or a successful read if no write failed. Faultline's
 * final write shows only that the cluster works, so it counts only if no request of the scenario had an outcome. The reads
 * of c:await_healthy likewise count only if no read of the scenario had one.
 *
 * A scenario may break its cluster on purpose (intent.h), or assert that a request fails. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_SERVED_H
#define SIM_WORLD_ENDING_RULES_SERVED_H

#include "sim/check/check.h"
#include "sim/world/ending/rules/failure.h"
#include "sim/world/ending/rules/intent.h"

/* What the run has recorded. */
struct ending_history {
    struct ending_outcomes reads, writes; /* These cover the scenario's workload. */
    bool has_started;                     /* Any member. */
    bool has_sent;
    bool was_healthy; /* A read of c:await_healthy has succeeded. */
    bool has_stalled;
    bool lacks_quorum; /* At the end. */
};

struct ending_run {
    struct ending_scenario scenario;
    struct ending_history history;
    struct check_plan plan;
    uint64_t guarantees; /* The driver's, as bits of checkers. */
    uint32_t member_count;
    bool has_had_leader;
    bool has_fault;
    bool has_written; /* The final write has succeeded. */
};

enum ending_outcome {
    ENDING_SERVED,
    ENDING_SERVED_FINAL_WRITE, /* No request of the scenario had an outcome. */

    /* The scenario has no workload, and nothing is demanded. */
    ENDING_IDLE_WITHOUT_MEMBERS,
    ENDING_IDLE_AFTER_FAULTS,
    ENDING_IDLE_WITHOUT_GUARANTEE,

    /* The rest need an excuse. */
    ENDING_WRITES_FAILED,
    ENDING_READS_FAILED,
    ENDING_UNANSWERED,
    ENDING_NEVER_SERVED,
    ENDING_STALLED,
    ENDING_QUORUM_LOST
};

struct ending_ruling {
    enum ending_outcome outcome;
    enum ending_excuse excuse;
    enum sim_intent remedy; /* What the scenario would have to declare. */
};

/* A driver may run a program that is no store, and so has no use for the final write. */
bool ending_guarantees_service(uint64_t guarantees);
/* Whether the cluster served at all. */
struct ending_ruling ending_rule_on_workload(const struct ending_run *run);
/* Whether the cluster still served after healing. The outcome is one of the last two, or ENDING_SERVED for no objection. */
struct ending_ruling ending_rule_on_outage(const struct ending_run *run);

#endif
