/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/rules/access.h"

#include "sim/check/workloads/writes.h"

enum sim_access sim_access_of(const struct wire_request *request)
{
    if (request->kind == WIRE_KV || request->kind == WIRE_OPERATION) {
        return check_request_writes(request) ? SIM_ACCESS_WRITE : SIM_ACCESS_READ;
    }
    if (request->kind == WIRE_LEASE_GRANT || request->kind == WIRE_LEASE_REVOKE) {
        return SIM_ACCESS_WRITE;
    }
    if (request->kind == WIRE_LEASE_KEEPALIVE || request->kind == WIRE_LEASE_TIME_TO_LIVE ||
        request->kind == WIRE_LEASE_LEASES) {
        return SIM_ACCESS_READ;
    }
    return SIM_ACCESS_NONE;
}
