/* Decides whether a scenario means an outcome that would otherwise suggest a mistake in it.
 *
 * The scenario says so with `intends` or `tolerance`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_INTENT_H
#define SIM_WORLD_ENDING_RULES_INTENT_H

#include <stdbool.h>
#include <stdint.h>

enum sim_intent {
    SIM_INTENT_NO_QUORUM,
    SIM_INTENT_REFUSED_START,
    SIM_INTENT_SEVERAL_CLUSTERS,
    SIM_INTENT_FAILED_REQUESTS,
    SIM_INTENT_IDLE_FAULT,
    SIM_INTENT_IDLE_TRIGGER,
    SIM_INTENT_SKIPPED_ASSERTION,
    SIM_INTENT_IGNORED_OPTION,
    SIM_INTENT_EXPIRED_WAIT,
    SIM_INTENT_COUNT
};

struct ending_scenario {
    uint32_t intents; /* A bit for each. */
    bool is_fuzzer;   /* Its faults are random, so it cannot say which requests they will break. */
    bool exceeds_tolerance, is_lossy;
    bool is_trial; /* --exhaust has injected a fault. Such a run has its own rules, in steps/service.c. */
};

enum ending_excuse {
    ENDING_NO_EXCUSE,
    ENDING_TOLERATED,
    ENDING_INTENDED,
    ENDING_ASSERTED, /* An assertion has tested the result of a failed request. */
    ENDING_PROGRESS_DISABLED,
    ENDING_HINDERED /* The faults and limits of a fuzzer, or of --exhaust, explain the failures. */
};

bool ending_intends(struct ending_scenario scenario, enum sim_intent intent);
enum ending_excuse ending_excuse_of(struct ending_scenario scenario, enum sim_intent intent);

#endif
