/* Passes what clients send and receive to the checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"
#include "sim/check/observe/filter.h"

void check_invoke(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    if (is_told(check, CHECK_HISTORY)) {
        check_history_invoke(check, now, call, request);
    }
    if (is_told(check, CHECK_LEASE)) {
        check_lease_invoke(check, request);
        check_restraint_invoke(check, now, client, request);
    }
}

void check_return(struct check *check, uint64_t now, uint32_t client, uint64_t call,
                  const struct wire_request *request, const struct wire_response *response, bool is_unknown)
{
    if (!sees(check, CHECK_SEES_APPLY)) {
        return;
    }
    if (is_told(check, CHECK_HISTORY)) {
        if ((request->kind == WIRE_KV || check_ledger_checker(request->kind) != CHECK_COUNT) && !is_unknown) {
            check_ledger_record(check, CHECK_ACCOUNT_APPLIED);
        }
        check->answered = request;
        check_history_return(check, now, client, call, request, response, is_unknown);
        check->answered = NULL;
    }
}

void check_watched(struct check *check, uint64_t now, uint32_t client, uint64_t watch,
                   const struct wire_watch *batch)
{
    check_watches_batch(check, now, client, watch, batch);
    if (sees(check, CHECK_SEES_APPLY) && is_told(check, CHECK_WATCH)) {
        check_watch_batch(check, now, client, watch, batch);
        if (batch->event_count > 0) {
            check_ledger_record(check, CHECK_ACCOUNT_APPLIED);
            check_ledger_settle_by(check, CHECK_ACCOUNT_APPLIED, CHECK_WATCH);
        }
    }
}

void check_lock_acquired(struct check *check, uint64_t now, uint32_t client, struct base_bytes name,
                         int64_t revision)
{
    if (is_told(check, CHECK_LOCK)) {
        check_lock_take(check, now, client, name, revision);
    }
}

void check_lock_released(struct check *check, uint64_t now, uint32_t client, struct base_bytes name)
{
    if (is_told(check, CHECK_LOCK)) {
        check_lock_leave(check, now, client, name);
    }
}
