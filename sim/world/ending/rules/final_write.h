/* The rules of Faultline's final write. A leader alone is no progress, so the healed cluster must accept a write. If the
 * scenario has changed the membership, the cluster must then accept one more change. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_FINAL_WRITE_H
#define SIM_WORLD_ENDING_RULES_FINAL_WRITE_H

#include "core/base/status.h"
#include "sim/world/ending/rules/member_set.h"

/* The values of the world's probe_state, which is installed. */
enum ending_write_state { ENDING_WRITE_DUE = 0, ENDING_WRITE_IN_FLIGHT = 1, ENDING_WRITE_ANSWERED = 2 };

struct ending_write_reply {
    enum base_status status;
    bool is_unknown;
    bool has_written; /* An earlier request has succeeded, so this one was the change of membership. */
    bool is_reconfigured;
    bool is_deployment; /* A deployment manages its own membership. */
    bool speaks_etcd, runs_servers;
};

struct ending_write_outcome {
    enum ending_write_state state;
    bool has_succeeded;
    bool needs_credentials;
};

struct ending_write_outcome ending_write_outcome_of(struct ending_write_reply reply);
/* The seed chooses one of the voters, among the suspects if any of them is one. Returns 0 without voters. */
uint32_t ending_choose_writer(uint64_t voters, uint64_t suspects, uint64_t seed);

#endif
