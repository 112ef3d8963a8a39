/* The preconditions of Raft's proofs, on cores. A core breaks one long before that costs a write, so a fuzzer meets them
 * much sooner. The findings are deferred (sim/check/deferred.h), so a run that does suffer the damage reports that.
 *
 * An external core may store and send things differently. It gets only the rule on which its safety depends in any
 * case: a candidate's quorums overlap those of the newest configuration in its log. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_PRECONDITIONS_H
#define SIM_CHECK_RAFT_PRECONDITIONS_H

#include "sim/check/deferred.h"

struct check_member;

/* The member answers reads on the strength of its lease, so no quorum confirms them. Call it after check_start. */
void check_uses_lease_reads(struct check *check, uint32_t number);

/* --- log_preconditions.c --- */

/* The detail is the member's name, followed by the formatted text. */
void check_precondition_report(struct check *check, uint64_t now, const struct check_member *member,
                               enum check_judge checker, const char *rule, const char *format, ...)
    __attribute__((format(printf, 6, 7)));
void check_preconditions_append(struct check *check, uint64_t now, const struct check_member *member,
                                const struct raft_entry *entry);
void check_preconditions_send(struct check *check, uint64_t now, struct check_member *member,
                              const struct raft_message *message);

/* --- configuration_preconditions.c --- */

/* The member has committed an entry with its present configuration. */
void check_preconditions_configuration(struct check_member *member);
void check_preconditions_restart(struct check *check, uint64_t now, struct check_member *member);
void check_preconditions_campaign(struct check *check, uint64_t now, struct check_member *member);

#endif
