/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/service/overheard.h"

#include "sim/check/liveness/reply.h"
#include "sim/check/service/service.h"
#include "sim/check/state.h"

#include <inttypes.h>

void check_overheard_request(struct check *check, uint64_t now, struct check_member *member, uint32_t client,
                             const struct wire_request *request)
{
    bool is_renewal = request->kind == WIRE_LEASE_KEEPALIVE;
    if (request->kind == WIRE_WATCH_CREATE) {
        check_watch_create(check, now, client, request);
    } else if (request->kind == WIRE_WATCH_CANCEL) {
        check_watch_cancelled(check, member->number, client, request->watch);
    }
    if (is_renewal || request->kind == WIRE_WATCH_CREATE) {
        check_restraint_request(check, now, member->number, client, request);
    }
    struct check_question question = {
        .member = member->number,
        .client = client,
        .id = request->id,
        .kind = request->kind,
        .since_ns = now,
        .turns = !check_observes(check, CHECK_SEES_TIMING) ? 0 : check_reply_turns(request),
        .has_keys = request->keys,
        .needs_leader = request->require_leader,
        .alarm = request->alarm,
        .watch = request->watch,
        .revision = request->revision,
        .subject = request->kind == WIRE_MEMBER_REMOVE ? request->member.id : RAFT_NONE,
        .lease = request->lease,
        .newest = member->cluster->store.revision,
    };
    check_reply_departure(member, request);
    if (is_renewal) {
        question.promise = check_lease_promise(member->cluster, request);
    }
    check_questions_add(&check->open, &question);
}

void check_overheard_response(struct check *check, uint64_t now, struct check_member *member, uint32_t client,
                              const struct wire_response *response)
{
    const struct check_question *open =
        check_questions_find(&check->open, member->number, client, response->id);
    if (!open) {
        if (response->status != BASE_NO_LEADER) { /* That may also be the end of a watch. */
            check_found(check, member->cluster, CHECK_REPLY, now, member->number,
                        "duplicate or unsolicited reply: m%" PRIu32 " replied to client %" PRIu32
                        " without a pending request (request %" PRIu64 ", \"%s\")",
                        member->number, check_client_number(client), response->id,
                        base_status_text(response->status));
        }
        return;
    }
    const struct check_question question = *open;
    const struct wire_request request = {.kind = question.kind,
                                         .lease = question.lease,
                                         .watch = question.watch};
    check_questions_take(&check->open, open);
    if (question.kind == WIRE_LEASE_KEEPALIVE) {
        const struct check_call call = {.invoke_ns = question.since_ns, .lease = question.promise};
        check_lease_return(check, now, client, &call, &request, response, member->cluster);
    } else if (question.kind == WIRE_WATCH_CREATE && response->status == BASE_OK) {
        check_watch_created(check, now, member->number, client, &request, response);
    }
    check_service_answered(check, now, member, &question, response);
}
