/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/calls.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { ERROR_COUNT = 64, ERROR_BYTES = 120 };

struct campaign_calls {
    struct driver_error {
        uint64_t time_ns;
        uint32_t client;
        char text[ERROR_BYTES]; /* "m1: REASON" */
    } errors[ERROR_COUNT];      /* A ring. */
    uint64_t error_count;
};

struct campaign_calls *campaign_calls_new(void)
{
    return sim_allocate(sizeof(struct campaign_calls));
}

/* sim/servers/drivers/runtime.lua writes "driver: OPERATION on m1: REASON". */
void campaign_calls_learn(struct campaign_calls *calls, const struct sim_event *log_line)
{
    char line[2 * ERROR_BYTES];
    int start = 0;
    int end = 0;
    if (log_line->machine <= SIM_MEMBERS_MAX || sim_is_app_number(log_line->machine)) {
        return;
    }
    (void)snprintf(line, sizeof line, "%.*s", (int)log_line->text.size, (const char *)log_line->text.data);
    (void)sscanf(line, "driver: %*s on %nm%*[0-9]:%n", &start, &end);
    if (end > 0) {
        struct driver_error *error = &calls->errors[calls->error_count++ % ERROR_COUNT];
        *error = (struct driver_error){.time_ns = log_line->time_ns, .client = log_line->machine};
        (void)snprintf(error->text, sizeof error->text, "%s", line + start);
    }
}

/* --- suspicion --- */

static bool is_membership(enum wire_request_kind kind)
{
    return kind == WIRE_MEMBER_ADD || kind == WIRE_MEMBER_REMOVE || kind == WIRE_MEMBER_UPDATE ||
           kind == WIRE_MEMBER_PROMOTE;
}

bool campaign_call_is_maintenance(const struct wire_request *request)
{
    return request->kind == WIRE_DEFRAGMENT || request->kind == WIRE_MOVE_LEADER ||
           is_membership(request->kind);
}

static bool changes_key(const struct kv_op *op, struct base_bytes key)
{
    if (op->kind == KV_PUT || op->range_end.size == 0) {
        return base_bytes_equal(op->key, key);
    }
    bool is_endless = op->range_end.size == 1 && op->range_end.data[0] == 0;
    return base_bytes_compare(op->key, key) <= 0 &&
           (is_endless || base_bytes_compare(key, op->range_end) < 0);
}

/* Returns whether the operation may write, and sets `is_on_key` if it may write a named key. */
static bool find_writes(const struct campaign_subject *subject, const struct kv_op *op, bool *is_on_key)
{
    bool is_write = op->kind == KV_PUT || op->kind == KV_DELETE_RANGE;
    for (uint32_t i = 0; is_write && i < subject->key_count; i++) {
        *is_on_key |= changes_key(op, base_bytes_of(subject->keys[i]));
    }
    const struct kv_txn *txn = op->kind == KV_TXN ? op->txn : NULL;
    for (uint32_t i = 0; txn && i < txn->success_count + txn->failure_count; i++) {
        is_write |=
            find_writes(subject,
                        i < txn->success_count ? &txn->success[i] : &txn->failure[i - txn->success_count],
                        is_on_key);
    }
    return is_write;
}

static bool is_quoted(const struct campaign_subject *subject, struct base_bytes text)
{
    uint32_t i = 0;
    while (i < subject->key_count && !base_bytes_equal(text, base_bytes_of(subject->keys[i]))) {
        i++;
    }
    return i < subject->key_count;
}

/* Every fault produces these, and they say nothing about the request. */
static bool is_unavailable(enum base_status status)
{
    return status == BASE_TIMEOUT || status == BASE_TIMEOUT_LEADER_FAIL ||
           status == BASE_TIMEOUT_CONNECTION_LOST || status == BASE_LEADER_CHANGED ||
           status == BASE_NO_LEADER || status == BASE_NOT_LEADER || status == BASE_STOPPED ||
           status == BASE_UNAVAILABLE || status == BASE_CANCELED;
}

uint32_t campaign_call_suspicion(const struct campaign_subject *subject, const struct wire_request *request,
                                 const struct wire_response *answer, bool is_unknown)
{
    if (campaign_call_is_maintenance(request)) {
        return (is_membership(request->kind) ? CAMPAIGN_MEMBERSHIP : 0U) |
               (answer ? 0U : CAMPAIGN_MAINTENANCE);
    }
    if (answer && answer->status == BASE_OK) {
        const struct kv_op *op = &request->op;
        bool is_put = request->kind == WIRE_KV && op->kind == KV_PUT;
        return is_put && is_quoted(subject, op->key) && is_quoted(subject, op->value) ? CAMPAIGN_NAMED_WRITE
                                                                                      : 0U;
    }
    bool is_on_key = false;
    bool is_rejected = answer && !is_unavailable(answer->status);
    if ((answer && !is_rejected && !is_unknown) || request->kind != WIRE_KV ||
        !find_writes(subject, &request->op, &is_on_key)) {
        return 0;
    }
    return (is_rejected ? CAMPAIGN_REJECTED : CAMPAIGN_UNRESOLVED) | (is_on_key ? CAMPAIGN_ON_KEY : 0U) |
           (request->op.kind == KV_TXN ? CAMPAIGN_TRANSACTION : 0U);
}

/* --- text --- */

void campaign_call_add_target(const struct campaign_story *timeline, const struct wire_request *request,
                              char *text, size_t size)
{
    uint64_t id = campaign_call_is_maintenance(request) ? request->member.id : 0;
    uint32_t member = campaign_names_member(&timeline->names, id);
    size_t used = strlen(text);
    if (member != 0) {
        (void)snprintf(text + used, size - used, " (m%" PRIu32 ")", member);
    } else if (id != 0) {
        (void)snprintf(text + used, size - used, " (%" PRIx64 ")", id);
    }
}

static const struct driver_error *last_error(const struct campaign_calls *calls, uint32_t client,
                                             uint64_t since_ns)
{
    for (uint64_t i = calls->error_count; i > 0 && i + ERROR_COUNT > calls->error_count; i--) {
        const struct driver_error *error = &calls->errors[(i - 1) % ERROR_COUNT];
        if (error->client == client && error->time_ns > since_ns) {
            return error;
        }
    }
    return NULL;
}

uint32_t campaign_call_add_source(const struct campaign_story *timeline, const struct sim_event *event,
                                  char *text, size_t size)
{
    const struct sim_recorder *recorder = timeline->sink.recorder;
    const struct sim_reply_source *reply = &recorder->reply;
    size_t used = strlen(text);
    bool has_own_reason = recorder->answer->status == BASE_OK || recorder->answer->data.size > 0;
    const struct driver_error *error =
        has_own_reason ? NULL
                       : last_error(timeline->calls, event->machine, event->time_ns - recorder->took_ns);
    if (error) {
        (void)snprintf(text + used, size - used, CAMPAIGN_DRIVER_MARK "%s", error->text);
        return CAMPAIGN_DRIVER_ERROR;
    }
    bool is_noted = reply->client == event->machine && reply->time_ns == event->time_ns;
    uint32_t member =
        is_noted ? reply->member : campaign_names_member(&timeline->names, recorder->answer->member_id);
    if (is_noted && reply->port != 0) {
        (void)snprintf(text + used, size - used, ", from %c%" PRIu32 ":%u", sim_machine_letter(member),
                       sim_client_number(member), (unsigned)reply->port);
    } else if (member != 0) {
        (void)snprintf(text + used, size - used, ", from m%" PRIu32, member);
    }
    return 0;
}
