/* The ledger shows that no operation was dropped: recorded = checked + exempt.
 *
 * An operation is a key-value request, a general operation, a call about a lease or the membership, or a delivery
 * of a watch's events, whose outcome became known. It is recorded where it
 * enters the checkers, and counted as checked only where its check has finished, which may be much later. Code that
 * skips one must name an exemption. No count is derived from the others, so a path that forgets an operation leaves
 * the run not judged.
 *
 * Searches run only when a history has grown by an eighth, so the newest operations are usually unchecked. Whatever
 * ends checking must call check_last_pass first. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_LEDGER_H
#define SIM_CHECK_LEDGER_H

#include "sim/check/check.h"

/* The ways into the checkers. Each must balance by itself. */
enum check_account {
    CHECK_ACCOUNT_APPLIED, /* Calls, compared with the applied entries. */
    CHECK_ACCOUNT_TRAFFIC, /* Replies, in the client-side checkers. */
    CHECK_ACCOUNT_WORKLOADS,
    CHECK_ACCOUNT_COUNT
};

enum check_exemption {
    CHECK_EXEMPT_NONE,
    CHECK_EXEMPT_DISABLED,
    CHECK_EXEMPT_CUSTOM,
    CHECK_EXEMPT_DATA_LOSS,
    CHECK_EXEMPT_NEW_HISTORY,
    CHECK_EXEMPT_UNOBSERVED,
    CHECK_EXEMPT_UNKNOWN_STATE,
    CHECK_EXEMPT_NO_REGISTER,
    CHECK_EXEMPT_CAPACITY,
    CHECK_EXEMPT_COUNT
};

void check_ledger_reset(struct check *check);
/* The checker of a request about a lease or the membership; CHECK_COUNT for any other. */
enum check_judge check_ledger_checker(enum wire_request_kind kind);
/* Counts one operation as checked by `checker`, or as exempt if that would not report a violation. */
void check_ledger_settle_by(struct check *check, enum check_account account, enum check_judge checker);
void check_ledger_record(struct check *check, enum check_account account);
/* Counts operations as exempt, or with CHECK_EXEMPT_NONE as checked. */
void check_ledger_settle(struct check *check, enum check_account account, enum check_exemption exemption,
                         uint64_t count);
/* Checks the operations that still wait for it. It may find a violation. */
void check_last_pass(struct check *check);
/* At any end of a run: makes a last pass, adds the tallies, and reports the fact as missing unless they add up. */
void check_ledger_close(struct check *check);

#endif
