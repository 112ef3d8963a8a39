/* A period is fault-free if all of this holds:
 *
 * - All members are healthy and connected, and the leader is stable.
 * - Links lose at most 0.1 % of messages and have no bandwidth limit, and a heartbeat's round trip fits in half an
 *   election timeout.
 * - Clocks drift by at most 1 %.
 * - There was no administrative request for 5 s.
 *
 * Without loss, overload or slow syncs, `prompt` allows a request at most 9 network delays, 12 syncs, 3 ms and its
 * estimated queueing time. Followers apply it within two more heartbeats. A request may time out if its member
 * installs a snapshot instead of applying it. A call has no bound if its lease can expire within 1 s or, after a
 * checkpoint, within 1 s plus the bound. A call that fails at the client counts only if its deadline was at least 3 s
 * and covers the bound. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/fault_free.h"

#include "sim/check/limits.h"
#include "sim/check/liveness/renewal_streams.h"
#include "sim/check/state.h"

#include <inttypes.h>

/* An administrative request may take this long to have an effect. */
#define REQUEST_NS UINT64_C(5000000000)
/* Allows for the sum of small delays. Waiting for a heartbeat takes ten times as long. */
#define SLACK_NS UINT64_C(1000000)
/* With a longer queue the cluster may be overloaded, so that requests time out. */
#define QUEUE_NS_MAX UINT64_C(100000000)

void check_calm_release(struct check_calm *calm)
{
    check_questions_release(&calm->questions);
    check_questions_release(&calm->overtaken);
    check_questions_release(&calm->renewals);
    *calm = (struct check_calm){0};
}

void check_calm_reset(struct check_calm *calm)
{
    check_questions_reset(&calm->questions);
    check_questions_reset(&calm->overtaken);
    check_questions_reset(&calm->renewals);
    *calm = (struct check_calm){.questions = calm->questions,
                                .overtaken = calm->overtaken,
                                .renewals = calm->renewals};
}

bool check_calm_since(const struct check *check, uint64_t from_ns)
{
    const struct check_calm *calm = &check->calm;
    uint64_t begun_ns = calm->since_ns > calm->moved_ns ? calm->since_ns : calm->moved_ns;
    bool is_asked = calm->asked_ns != 0 && from_ns < calm->asked_ns + REQUEST_NS + calm->rest.patience_ns;
    return calm->is_at_rest && !is_asked && from_ns >= begun_ns + calm->rest.patience_ns;
}

void check_disturbed(struct check *check)
{
    check->calm.is_at_rest = false;
    check_questions_reset(&check->calm.overtaken);
}

/* --- steady --- */

void check_calm_role(struct check *check, uint64_t now, const struct check_member *member,
                     enum raft_role role, raft_term term)
{
    struct check_calm *calm = &check->calm;
    bool campaigns = role == RAFT_CANDIDATE || role == RAFT_PRE_CANDIDATE;
    bool steps_down = member->role == RAFT_LEADER && role != RAFT_LEADER;
    if (role == member->role && term == member->term) {
        /* check_vote has already recorded the new term. A member that campaigns again has no leader. */
        calm->moved_ns = campaigns ? now : calm->moved_ns;
        return;
    }
    if ((campaigns || steps_down) && check_calm_since(check, now)) {
        uint64_t begun_ns = calm->since_ns > calm->moved_ns ? calm->since_ns : calm->moved_ns;
        check_found(check, member->cluster, CHECK_STEADY, now, member->number,
                    "unstable leadership: m%" PRIu32 " %s term %" PRIu64
                    ", although the leader was stable, with no fault or administrative request, for %s",
                    member->number, campaigns ? "started an election after" : "stepped down in", member->term,
                    check_seconds(check, now - begun_ns));
    }
    calm->moved_ns = now;
}

void check_calm_moved(struct check *check, uint64_t now)
{
    check->calm.moved_ns = now;
}

/* --- prompt --- */

static uint64_t queue_ns(const struct check_calm *calm, uint64_t now)
{
    return calm->drained_ns > now ? calm->drained_ns - now : 0;
}

void check_calm_add_work(struct check *check, uint64_t now, uint64_t count)
{
    struct check_calm *calm = &check->calm;
    calm->work_ns += count * calm->rest.service_ns;
    calm->drained_ns = now + queue_ns(calm, now) + count * calm->rest.service_ns;
    if (queue_ns(calm, now) > QUEUE_NS_MAX) {
        calm->overloaded_ns = calm->drained_ns;
    }
}

bool check_calm_is_prompt(const struct check *check, uint64_t from_ns)
{
    return check->calm.rest.answer_ns != 0 && from_ns >= check->calm.overloaded_ns &&
           check_calm_since(check, from_ns);
}

uint64_t check_latency_bound_ns(const struct check *check)
{
    /* A forwarded request queues on its member, on the leader, and on its member again. */
    return check->calm.rest.answer_ns + 3 * QUEUE_NS_MAX;
}

/* Whether the reply depends only on messages, syncs and CPU time. */
static bool has_latency_bound(const struct check *check, uint64_t now, const struct check_member *member,
                              const struct wire_request *request)
{
    switch (request->kind) {
    case WIRE_KV:
    case WIRE_LEASE_GRANT:
    case WIRE_LEASE_REVOKE:
    case WIRE_LEASE_LEASES:
    case WIRE_WATCH_CREATE:
    case WIRE_MEMBER_LIST:
    case WIRE_MEMBER_UPDATE:
    case WIRE_MEMBER_PROMOTE:
    case WIRE_STATUS:
        return true;
    case WIRE_COMPACT:
        return !request->physical;
    case WIRE_LEASE_KEEPALIVE:
    case WIRE_LEASE_TIME_TO_LIVE: /* For an expiring lease, the server waits until it is revoked. */
        return check_lease_lasts(check, now, member->cluster, request->lease, REQUEST_NS / 5) ||
               check_lease_is_over(now, member->cluster, request->lease, REQUEST_NS / 5);
    case WIRE_LEASE_CHECKPOINT:
    case WIRE_WATCH_CANCEL:
    case WIRE_WATCH_PROGRESS:
    case WIRE_MEMBER_ADD:
    case WIRE_MEMBER_REMOVE:
    case WIRE_MEMBER_PUBLISH:
    case WIRE_MOVE_LEADER:
    case WIRE_ALARM:
    case WIRE_HASH_KV:
    case WIRE_MEMBER_CHANGE:
    case WIRE_BACKUP:
    case WIRE_DEFRAGMENT:
    case WIRE_OPERATION:
    case WIRE_REQUEST_KIND_COUNT:
        return false;
    }
    return false;
}

/* Whether the request may change the leader or the membership, or block a member. */
static bool is_administrative(enum wire_request_kind kind)
{
    return kind == WIRE_MOVE_LEADER || kind == WIRE_DEFRAGMENT || kind == WIRE_BACKUP ||
           kind == WIRE_MEMBER_ADD || kind == WIRE_MEMBER_REMOVE || kind == WIRE_MEMBER_CHANGE;
}

void check_calm_request(struct check *check, uint64_t now, const struct check_member *member, uint32_t client,
                        const struct wire_request *request)
{
    struct check_calm *calm = &check->calm;
    if (is_administrative(request->kind)) {
        calm->asked_ns = now;
    }
    uint64_t work_done_ns = calm->work_ns - queue_ns(calm, now);
    check_calm_add_work(check, now, 1);
    if (!check_calm_is_prompt(check, now) || !has_latency_bound(check, now, member, request)) {
        return;
    }
    check_questions_add(&calm->questions, &(struct check_question){.member = member->number,
                                                                   .client = client,
                                                                   .id = request->id,
                                                                   .kind = request->kind,
                                                                   .since_ns = now,
                                                                   .work_done_ns = work_done_ns});
}

/* Applies the latency bound if no fault occurred while the request waited. */
static void verify_latency(struct check *check, uint64_t now, const struct check_question *pending,
                           const char *what)
{
    const struct check_calm *calm = &check->calm;
    uint64_t waited_ns = now - pending->since_ns;
    uint64_t bound_ns = calm->rest.answer_ns + calm->work_ns - pending->work_done_ns;
    if (!check_calm_is_prompt(check, pending->since_ns)) {
        return;
    }
    check_arm(check, CHECK_PROMPT);
    if (waited_ns > bound_ns + SLACK_NS) {
        waited_ns = now - check_stream_turn_ns(check, now, pending);
    }
    if (waited_ns > bound_ns + SLACK_NS) {
        check_found(check, check_member(check, pending->member)->cluster, CHECK_PROMPT, now, pending->member,
                    "latency bound exceeded: m%" PRIu32
                    " %s a request (%s) after %s, expected at most %s in a fault-free period",
                    pending->member, what, wire_request_text(pending->kind), check_seconds(check, waited_ns),
                    check_seconds(check, bound_ns));
    }
}

/* Whether the status reports temporary unavailability. */
static bool is_unavailable(enum base_status status)
{
    switch ((int)status) {
    case BASE_TIMEOUT:
    case BASE_TIMEOUT_LEADER_FAIL:
    case BASE_TIMEOUT_CONNECTION_LOST:
    case BASE_LEADER_CHANGED:
    case BASE_NO_LEADER:
    case BASE_UNAVAILABLE:
    case BASE_PROPOSAL_DROPPED:
        return true;
    default:
        return false;
    }
}

void check_calm_response(struct check *check, uint64_t now, const struct check_member *member,
                         uint32_t client, const struct wire_response *response)
{
    struct check_questions *questions = &check->calm.questions;
    const struct check_question *pending =
        check_questions_find(questions, member->number, client, response->id);
    if (pending) {
        verify_latency(check, now, pending, "answered");
        if (is_unavailable(response->status) && check_calm_is_prompt(check, pending->since_ns) &&
            !check_stream_has_failed(check, now, pending)) {
            check_found(check, member->cluster, CHECK_PROMPT, now, member->number,
                        "unavailable without a fault: m%" PRIu32 " rejected a request (%s) with \"%s\"",
                        member->number, wire_request_text(pending->kind), base_status_text(response->status));
        }
        check_questions_take(questions, pending);
    }
}

void check_calm_installed(struct check *check, uint32_t member)
{
    struct check_calm *calm = &check->calm;
    for (uint32_t slot = 0; slot < calm->questions.count; slot++) {
        const struct check_question *question = &calm->questions.list[slot];
        if (question->member == member) {
            check_questions_add(&calm->overtaken, question);
        }
    }
    check_questions_forget(&calm->questions, member, 0);
}

/* Whether a snapshot has overtaken a request of this call. Each such request explains one timeout. */
static bool take_overtaken(struct check_calm *calm, uint32_t client, enum wire_request_kind kind,
                           uint64_t since_ns)
{
    for (uint32_t slot = 0; slot < calm->overtaken.count; slot++) {
        const struct check_question *question = &calm->overtaken.list[slot];
        bool is_of_call =
            question->since_ns >= since_ns && question->since_ns - since_ns <= calm->rest.answer_ns;
        if (question->client == client && question->kind == kind && is_of_call) {
            check_questions_take(&calm->overtaken, question);
            return true;
        }
    }
    return false;
}

void check_unserved(struct check *check, uint64_t now, uint32_t client, const struct wire_request *request,
                    enum base_status status, uint64_t since_ns)
{
    bool is_plain = request->kind == WIRE_KV || request->kind == WIRE_LEASE_GRANT ||
                    request->kind == WIRE_LEASE_LEASES || request->kind == WIRE_MEMBER_LIST;
    if (!is_plain || !check_calm_is_prompt(check, since_ns) ||
        !(is_unavailable(status) || status == BASE_NOT_SUPPORTED_FOR_LEARNER)) {
        return;
    }
    if (status == BASE_TIMEOUT && take_overtaken(&check->calm, client, request->kind, since_ns)) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PROMPT),
                    "a request timed out because its member installed a snapshot instead of applying it");
        return;
    }

    check_found(check, NULL, CHECK_PROMPT, now, client,
                "unavailable without a fault: client %" PRIu32 "'s call (%s), made at %s, failed with \"%s\"",
                check_client_number(client), wire_request_text(request->kind), check_seconds(check, since_ns),
                base_status_text(status));
}

void check_calm_forget(struct check *check, uint32_t member, uint32_t client)
{
    check_questions_forget(&check->calm.questions, member, client);
    check_questions_forget(&check->calm.renewals, member, client);
}

/* Every member must have applied what was committed at the previous sample. */
static void verify_followers(struct check *check, uint64_t now)
{
    const struct check_calm *calm = &check->calm;
    bool is_due = calm->leader != 0 && check_calm_is_prompt(check, calm->look_ns);
    for (uint32_t number = 1; number < check->member_capacity && is_due; number++) {
        const struct check_member *member = check->members[number];
        if (member && member->is_up && member->is_applied_known && member->applied < calm->committed) {
            check_found(check, member->cluster, CHECK_PROMPT, now, number,
                        "follower lags without a fault: m%" PRIu32 " has applied entry %" PRIu64
                        ", but %s ago m%" PRIu32 " had committed %" PRIu64,
                        number, member->applied, check_seconds(check, now - calm->look_ns), calm->leader,
                        calm->committed);
            return;
        }
    }
}

/* Samples the leader's commit index. */
static void note_commit(struct check *check, uint64_t now)
{
    struct check_calm *calm = &check->calm;
    calm->leader = 0;
    for (uint32_t number = 1; number < check->member_capacity; number++) {
        const struct check_member *member = check->members[number];
        if (member && member->is_up && member->role == RAFT_LEADER) {
            calm->leader = number;
            calm->committed = member->commit;
            calm->look_ns = now;
            calm->work_done_ns = calm->work_ns - queue_ns(calm, now);
        }
    }
}

/* The most entries that a member has yet to apply. */
static uint64_t backlog_count(const struct check *check)
{
    raft_index last = 0;
    raft_index applied = UINT64_MAX;
    for (uint32_t number = 1; number < check->member_capacity; number++) {
        const struct check_member *member = check->members[number];
        if (member && member->is_up) {
            last = member->log.index > last ? member->log.index : last;
            applied = member->applied < applied ? member->applied : applied;
        }
    }
    return last > applied ? last - applied : 0;
}

/* Only the leader's present cluster expires leases. Its machine may also have led one that a recovery has replaced. */
static void verify_leases(struct check *check, uint64_t now)
{
    uint32_t leader = check->calm.leader;
    if (leader == 0) {
        return;
    }

    struct check_cluster *cluster = check->members[leader]->cluster;
    if (cluster && cluster->lease.primary == leader) {
        check_lease_rest(check, now, cluster);
    }
}

void check_rest(struct check *check, uint64_t now, const struct check_rest *rest)
{
    struct check_calm *calm = &check->calm;
    calm->rest = *rest;
    if (!calm->is_at_rest) {
        check_calm_add_work(check, now, backlog_count(check));
        calm->since_ns = now;
        calm->leader = 0;
    }
    calm->is_at_rest = true;
    if (check_calm_since(check, now)) {
        check_arm(check, CHECK_STEADY);
        verify_leases(check, now);
    }
    for (uint32_t slot = calm->questions.count; slot > 0; slot--) {
        const struct check_question *pending = &calm->questions.list[slot - 1];
        if (now - pending->since_ns > rest->answer_ns) {
            verify_latency(check, now, pending, "has not answered");
        }
    }
    uint64_t lag_ns = rest->answer_ns + 2 * rest->heartbeat_ns + calm->work_ns - calm->work_done_ns;
    if (calm->leader == 0 || calm->look_ns < calm->overloaded_ns || now - calm->look_ns > lag_ns) {
        verify_followers(check, now);
        note_commit(check, now);
    }
}
