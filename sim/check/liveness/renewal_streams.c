/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/renewal_streams.h"

#include "sim/check/liveness/fault_free.h"
#include "sim/check/state.h"

#define SECOND_NS UINT64_C(1000000000)

/* The table has the open renewals. Under these ids, which no request has, it also has the latest time at which the
 * member answered a renewal of the stream in that way. */
#define LATEST_ANSWER UINT64_MAX
#define LATEST_ERROR (UINT64_MAX - 1)
/* A delayed renewal arrived before the fault-free period, or was queued too long. */
#define LATEST_DELAYED (UINT64_MAX - 2)

static void note(struct check *check, uint64_t now, uint32_t member, uint32_t client, uint64_t id)
{
    check_questions_add(&check->calm.renewals, &(struct check_question){.member = member,
                                                                        .client = client,
                                                                        .id = id,
                                                                        .since_ns = now});
}

static const struct check_question *find(const struct check *check, const struct check_question *request,
                                         uint64_t id)
{
    return check_questions_find(&check->calm.renewals, request->member, request->client, id);
}

void check_stream_request(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                          const struct wire_request *request)
{
    if (request->is_streamed) {
        note(check, now, member, client, request->id);
    }
}

/* A client renews a third of the TTL after the last reply. So a lease lapses only if this renewal or the one before it
 * takes another third, and here the renewals of other leases were served first. */
static bool was_queued_too_long(const struct check *check, uint64_t now, const struct check_question *renewal,
                                uint64_t ttl_ns)
{
    return check_stream_turn_ns(check, now, renewal) > renewal->since_ns &&
           now - renewal->since_ns >= ttl_ns / 3;
}

void check_stream_response(struct check *check, uint64_t now, uint32_t member, uint32_t client,
                           const struct wire_response *response)
{
    struct check_questions *renewals = &check->calm.renewals;
    const struct check_question *open = check_questions_find(renewals, member, client, response->id);
    if (!open) {
        return;
    }

    bool is_delayed = !check_calm_is_prompt(check, open->since_ns);
    if (response->ttl_s > 0) {
        is_delayed |= was_queued_too_long(check, now, open, (uint64_t)response->ttl_s * SECOND_NS);
    }
    check_questions_take(renewals, open);
    note(check, now, member, client, LATEST_ANSWER);
    if (response->status != BASE_OK && response->status != BASE_LEASE_NOT_FOUND) {
        note(check, now, member, client, LATEST_ERROR);
    }
    if (is_delayed) {
        note(check, now, member, client, LATEST_DELAYED);
    }
}

/* A client's ids grow with each request. */
static bool has_predecessor(const struct check *check, const struct check_question *request)
{
    const struct check_questions *renewals = &check->calm.renewals;
    for (uint32_t slot = 0; slot < renewals->count; slot++) {
        const struct check_question *other = &renewals->list[slot];
        if (other->member == request->member && other->client == request->client && other->id < request->id) {
            return true;
        }
    }
    return false;
}

uint64_t check_stream_turn_ns(const struct check *check, uint64_t now, const struct check_question *request)
{
    if (!find(check, request, request->id)) {
        return request->since_ns;
    }
    if (has_predecessor(check, request)) {
        return now;
    }

    const struct check_question *answer = find(check, request, LATEST_ANSWER);
    if (answer && answer->since_ns > request->since_ns) {
        return answer->since_ns;
    }
    return request->since_ns;
}

bool check_stream_has_failed(const struct check *check, uint64_t now, const struct check_question *request)
{
    const struct check_question *error = find(check, request, LATEST_ERROR);
    return find(check, request, request->id) && error && error->since_ns == now;
}

bool check_stream_was_blocked(const struct check *check, uint64_t now, uint32_t client, uint64_t held_ns,
                              uint64_t ttl_ns)
{
    const struct check_questions *renewals = &check->calm.renewals;
    for (uint32_t slot = 0; slot < renewals->count; slot++) {
        const struct check_question *row = &renewals->list[slot];
        bool blocks = row->id < LATEST_DELAYED && (!check_calm_is_prompt(check, row->since_ns) ||
                                                   was_queued_too_long(check, now, row, ttl_ns));
        bool has_blocked = row->id == LATEST_DELAYED && row->since_ns + ttl_ns >= held_ns;
        if (row->client == client && (blocks || has_blocked)) {
            return true;
        }
    }
    return false;
}
