/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/final_write.h"

struct ending_write_outcome ending_write_outcome_of(struct ending_write_reply reply)
{
    struct ending_write_outcome outcome = {.state = ENDING_WRITE_DUE};
    outcome.has_succeeded = reply.status == BASE_OK && !reply.is_unknown;
    outcome.needs_credentials =
        reply.status == BASE_INVALID && reply.speaks_etcd && reply.runs_servers && !reply.has_written;

    bool is_last = reply.has_written || !reply.is_reconfigured || reply.is_deployment;
    if (outcome.has_succeeded && is_last) {
        outcome.state = ENDING_WRITE_ANSWERED;
    }
    return outcome;
}

uint32_t ending_choose_writer(uint64_t voters, uint64_t suspects, uint64_t seed)
{
    suspects &= voters;
    if (suspects != 0) {
        voters = suspects;
    }
    if (voters == 0) {
        return 0;
    }

    for (uint64_t skipped = seed % (uint64_t)__builtin_popcountll(voters); skipped > 0; skipped--) {
        voters &= voters - 1;
    }
    return (uint32_t)__builtin_ctzll(voters) + 1;
}
