/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/failure.h"

#include <stddef.h>

/* No fault makes a server give these replies to a valid request. */
static bool is_invalid_request(enum base_status status)
{
    static const enum base_status statuses[] = {
        BASE_REQUEST_TOO_LARGE, BASE_EMPTY_KEY,         BASE_EMPTY_RANGE,         BASE_VALUE_PROVIDED,
        BASE_LEASE_PROVIDED,    BASE_DUPLICATE_KEY,     BASE_TOO_MANY_OPERATIONS, BASE_LEASE_TTL_TOO_LARGE,
        BASE_INVALID,           BASE_PERMISSION_DENIED, BASE_AUTH_FAILED};
    for (size_t i = 0; i < sizeof statuses / sizeof statuses[0]; i++) {
        if (statuses[i] == status) {
            return true;
        }
    }
    return false;
}

static bool is_starting(struct ending_failure failure, uint64_t now_ns)
{
    return failure.is_member_booting || (!failure.has_had_leader && now_ns < 2 * failure.election_ns);
}

/* A timeout of a driver's client may as well mean that this client is broken, so there only a fault explains it. */
void ending_note_failure(struct ending_outcomes *outcomes, struct ending_failure failure, uint64_t now_ns)
{
    enum base_status status = failure.status;
    bool is_our_client = !failure.runs_servers || failure.speaks_etcd;
    bool is_late =
        status == BASE_TIMEOUT || status == BASE_TIMEOUT_CONNECTION_LOST || status == BASE_UNAVAILABLE;

    outcomes->has_failed = true;
    if (is_invalid_request(status)) {
        outcomes->is_broken = true;
    } else if ((is_our_client && (is_late || status == BASE_NO_SPACE)) || failure.has_fault) {
        outcomes->was_hindered = true;
    } else if (is_our_client) {
        outcomes->is_broken |= status == BASE_LEASE_NOT_FOUND || status == BASE_KEY_NOT_FOUND;
    } else {
        outcomes->is_broken |= !is_starting(failure, now_ns);
    }
}
