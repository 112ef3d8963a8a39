/* Early expiry: a lease that no client has revoked is gone, with its keys, while at least a quarter of its
 * last acknowledged TTL remains. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/plant/state.h"

#include <inttypes.h>

#define TTL_SECONDS_MAX INT64_C(1000000)
#define SAFE_NS_PER_SECOND UINT64_C(750000000)

static struct plant_lease *lease_of(struct plant *plant, int64_t id)
{
    struct plant_attempt *now = &plant->now;
    for (uint32_t slot = 0; slot < now->lease_count; slot++) {
        if (now->leases[slot].id == id) {
            return &now->leases[slot];
        }
    }
    if (now->lease_count == PLANT_LEASES_MAX) {
        return NULL;
    }
    now->leases[now->lease_count] = (struct plant_lease){.id = id};
    return &now->leases[now->lease_count++];
}

void plant_leases_sent(struct plant *plant, const struct plant_request *request)
{
    struct plant_lease *lease = request->kind == WIRE_LEASE_REVOKE ? lease_of(plant, request->lease) : NULL;
    if (lease) {
        lease->is_revoked = true;
    }
}

bool plant_lease_is_gone(struct plant *plant, const struct plant_request *request, int64_t id)
{
    const struct plant_lease *lease = lease_of(plant, id);
    if (lease && !lease->is_revoked && plant->world->now_ns < lease->safe_until_ns &&
        plant_is_due(plant, PLANT_EARLY_EXPIRY)) {
        plant->now.ended_lease = id;
        plant_describe(plant, request->member, "from now on, lease %" PRIx64 " is gone with its keys",
                       (uint64_t)id);
    }
    return id != 0 && id == plant->now.ended_lease;
}

void plant_leases_replied(struct plant *plant, const struct plant_request *request,
                          struct wire_response *reply)
{
    bool is_grant = request->kind == WIRE_LEASE_GRANT;
    bool is_renewal = request->kind == WIRE_LEASE_KEEPALIVE && reply->ttl_s > 0;
    bool is_query = request->kind == WIRE_LEASE_TIME_TO_LIVE && reply->ttl_s >= 0;
    if ((is_renewal || is_query) && plant_lease_is_gone(plant, request, request->lease)) {
        reply->status = is_renewal ? BASE_LEASE_NOT_FOUND : BASE_OK;
        reply->ttl_s = is_renewal ? 0 : -1;
        reply->granted_s = 0;
        reply->key_count = 0;
        return;
    }
    struct plant_lease *lease = is_grant     ? lease_of(plant, reply->lease)
                                : is_renewal ? lease_of(plant, request->lease)
                                             : NULL;
    if (lease && reply->ttl_s > 0 && reply->ttl_s < TTL_SECONDS_MAX) {
        lease->safe_until_ns = request->sent_ns + (uint64_t)reply->ttl_s * SAFE_NS_PER_SECOND;
    }
}
