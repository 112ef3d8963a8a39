/* Decides whether the scenario's own conditions explain a failed request. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_FAILURE_H
#define SIM_WORLD_ENDING_RULES_FAILURE_H

#include "core/base/status.h"

#include <stdbool.h>
#include <stdint.h>

struct ending_outcomes {
    bool has_succeeded;
    bool has_failed;
    bool is_asserted;  /* An assertion has tested the result of a request that failed. */
    bool was_hindered; /* The scenario's faults or limits explain a failure, */
    bool is_broken;    /* or one would have happened without them. */
};

struct ending_failure {
    enum base_status status;
    bool runs_servers, speaks_etcd;
    bool has_fault; /* A fault came before the reply. */
    bool is_member_booting;
    bool has_had_leader;
    uint64_t election_ns;
};

void ending_note_failure(struct ending_outcomes *outcomes, struct ending_failure failure, uint64_t now_ns);

#endif
