/* The definition of recovery, for c:measure_failure and for the end of a run.
 *
 * Probes send reads and writes to single members, at a fixed rate, so that a stall fails as many of them as a refusal of
 * the same length. A member has recovered once it has served the kinds of request that
 * it served before the fault, for a whole period and without a lapse since:
 *
 *     x x x ok ok x x ok ok ok x ok ok ok ok
 *                     ^ recovered here, if the last success was sent a period later
 *
 * A lapse is two failures among four consecutive requests of one kind, so a single failure is none.
 *
 * Most seeds of a fuzzer may end early. As long as no probe of the run has failed, a tenth of the period then suffices,
 * which is two rounds of the final probes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_RECOVERY_H
#define SIM_WORLD_ENDING_RULES_RECOVERY_H

#include "sim/world/ending/rules/probe_record.h"

enum { ENDING_LAPSE_WINDOW = 4 };

struct ending_recovery {
    const struct ending_record *record;
    uint32_t member_count;
    uint64_t election_ns;     /* The longest timeout of any member. */
    bool does_each_serve_all; /* As in etcd and in cores. */
    bool has_final_reads;
    bool may_end_early;
    uint64_t added; /* The members whose addition has succeeded. */
};

/* Whether a tenth of the period suffices. */
bool ending_is_early(const struct ending_recovery *facts);

/* Sets of members have bit n - 1 for member n. */
struct sim_recovery_question {
    uint64_t members;
    uint64_t failed_ns; /* Probes that ended before this show what the members served before the fault. */
    uint64_t repaired_ns;
};

struct sim_recovery_answer {
    uint64_t unrecovered;
    uint64_t unrecovered_reads; /* The unrecovered members whose reads are not sustained. */
    uint64_t failing;           /* The unrecovered members that do not serve at present. */
    uint64_t had_served;        /* Members with a successful probe before the fault, and no slow one. */
    uint64_t recovered_ns;      /* The start of the last member's period, if all have recovered. */
};

/* What one stream has served since the repair. */
struct ending_service {
    bool is_serving;
    bool is_sustained;
    uint64_t since_ns;
    uint32_t success_count, failure_count;
    enum base_status last_error;
};

struct ending_recovery_verdict {
    uint32_t member; /* The first that fails the run, or 0. The next two fields say how. */
    enum sim_access access;
    struct ending_service service;

    bool is_lenient;        /* Only a whole window of failures counted as a lapse, */
    bool has_failed_before; /* because of failures before the fault, or else at every member. */
    bool has_unchecked_member[SIM_ACCESS_COUNT]; /* A member refuses what no client has seen it serve. */
};

/* 10 s, or five election timeouts if those are longer. */
uint64_t ending_period_ns(uint64_t election_ns);
/* The election timeout, or a second if that is longer. */
uint64_t ending_unit_ns(uint64_t election_ns);
/* The members that had kept a probe waiting for over a unit when the fault began. */
uint64_t ending_slow_before(const struct ending_recovery *facts, enum sim_access access, uint64_t failed_ns);

struct sim_recovery_answer ending_recovery_ask(const struct ending_recovery *facts,
                                               struct sim_recovery_question question);
/* Only the `liable` members can fail the run. */
struct ending_recovery_verdict ending_recovery_decide(const struct ending_recovery *facts,
                                                      struct sim_recovery_question question, uint64_t liable);

#endif
