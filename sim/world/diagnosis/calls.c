/* Keeps the journal's calls: the requests of all clients, each with its last attempt, and the writes among them.
 * Automatic renewals, waits for a watch and the requests of real programs have no events, but are calls here too. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/waits.h"
#include "sim/base/bulk_hash.h"
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/inside.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>

static struct diagnosis_call *call_at(const struct diagnosis *diagnosis, uint32_t call)
{
    assert(call >= 1 && call <= diagnosis->calls.count);
    return &diagnosis->calls.items[call - 1];
}

/* --- requests --- */

static bool is_local(const struct wire_request *request)
{
    if (request->kind == WIRE_KV) {
        return request->op.kind == KV_RANGE && (request->op.flags & KV_SERIALIZABLE) != 0;
    }
    return request->kind == WIRE_STATUS || request->kind == WIRE_DEFRAGMENT || request->kind == WIRE_BACKUP ||
           request->kind == WIRE_HASH_KV;
}

static struct base_bytes first_key(const struct kv_op *op)
{
    if (op->kind == KV_TXN && op->txn->compare_count > 0) {
        return op->txn->compares[0].key;
    }
    return op->key;
}

static int64_t lease_of(const struct wire_request *request)
{
    const struct kv_op *op = &request->op;
    if (request->kind != WIRE_KV) {
        return request->lease;
    }
    if (op->kind == KV_TXN && op->txn->success_count > 0) {
        return op->txn->success[0].lease;
    }
    return op->lease;
}

static uint32_t added_member(const struct diagnosis *diagnosis, const struct wire_request *request)
{
    for (uint32_t member = 1;
         request->kind == WIRE_MEMBER_ADD && member <= sim_member_count(diagnosis->world); member++) {
        char url[32];
        sim_member_url(diagnosis->world, member, url);
        if (base_bytes_equal(request->member.peer_url, base_bytes_of(url))) {
            return member;
        }
    }
    return 0;
}

/* Returns 0 if the journal has no room. */
static uint32_t add_call(struct diagnosis *diagnosis, enum diagnosis_origin origin, uint32_t client,
                         const struct wire_request *request)
{
    bool is_dispensable = origin != DIAGNOSIS_BY_SCRIPT && origin != DIAGNOSIS_BY_WATCHER;
    if (diagnosis->calls.count >= (is_dispensable ? DIAGNOSIS_LOAD_CALLS_MAX : DIAGNOSIS_RECORDS_MAX)) {
        diagnosis->lacks_calls = true;
        return 0;
    }

    char text[SIM_CALL_TEXT];
    sim_call_text(request, text);
    struct diagnosis_call call = {.number = diagnosis->world->call_number,
                                  .origin = origin,
                                  .kind = request->kind,
                                  .text = diagnosis_copy_text(diagnosis, base_bytes_of(text)),
                                  .client = client,
                                  .sent_ns = sim_world_now(diagnosis->world),
                                  .returned_ns = DIAGNOSIS_NEVER,
                                  .answered_ns = DIAGNOSIS_NEVER,
                                  .may_write = request->kind == WIRE_KV && request->op.kind != KV_RANGE,
                                  .is_local = is_local(request),
                                  .is_delete =
                                      request->kind == WIRE_KV && request->op.kind == KV_DELETE_RANGE,
                                  .requires_leader = request->require_leader,
                                  .asked_ttl_s = request->ttl_s,
                                  .lease = lease_of(request),
                                  .asked_revision =
                                      request->kind == WIRE_KV ? request->op.revision : request->revision,
                                  .target_id = request->member.id,
                                  .added_member = added_member(diagnosis, request),
                                  .key = base_arena_copy(&diagnosis->arena, first_key(&request->op))};

    diagnosis->calls.items =
        sim_grow(diagnosis->calls.items, &diagnosis->calls.capacity, diagnosis->calls.count + 1, sizeof call);
    diagnosis->calls.items[diagnosis->calls.count++] = call;
    return diagnosis->calls.count;
}

/* A call with events is the first that has its number. Returns 0 if the journal lacks it. */
static uint32_t find_call(const struct diagnosis *diagnosis, uint64_t number)
{
    uint32_t low = 0;
    uint32_t high = diagnosis->calls.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (diagnosis->calls.items[middle].number < number) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }

    const struct diagnosis_call *call = diagnosis->calls.items + low;
    bool is_found =
        low < diagnosis->calls.count && call->number == number && call->origin <= DIAGNOSIS_BY_LOAD;
    return is_found ? low + 1 : 0;
}

/* --- writes and reads --- */

/* `result` is NULL if the outcome is unknown. A transaction then counts as successful. */
static void add_writes(struct diagnosis *diagnosis, uint32_t call, const struct kv_op *op,
                       const struct kv_result *result)
{
    if (op->kind == KV_TXN) {
        bool has_succeeded = !result || result->succeeded;
        const struct kv_op *branch = has_succeeded ? op->txn->success : op->txn->failure;
        uint32_t count = has_succeeded ? op->txn->success_count : op->txn->failure_count;
        for (uint32_t slot = 0; slot < count; slot++) {
            bool has_result = result && slot < result->result_count;
            add_writes(diagnosis, call, &branch[slot], has_result ? &result->results[slot] : NULL);
        }
        return;
    }

    bool has_counts = sim_world_can(diagnosis->world, SIM_CAN_REVISIONS);
    bool is_idle = op->kind == KV_DELETE_RANGE && result && has_counts && result->count == 0;
    if (op->kind == KV_RANGE || is_idle || !diagnosis_has_room(diagnosis, diagnosis->writes.count)) {
        return;
    }

    const struct diagnosis_write write = {.call = call,
                                          .is_delete = op->kind == KV_DELETE_RANGE,
                                          .keeps_lease = (op->flags & KV_IGNORE_LEASE) != 0,
                                          .keeps_value = (op->flags & KV_IGNORE_VALUE) != 0,
                                          .key = base_arena_copy(&diagnosis->arena, op->key),
                                          .range_end = base_arena_copy(&diagnosis->arena, op->range_end),
                                          .value_hash = sim_bulk_hash(0, op->value),
                                          .lease = op->lease};
    diagnosis->writes.items = sim_grow(diagnosis->writes.items, &diagnosis->writes.capacity,
                                       diagnosis->writes.count + 1, sizeof write);
    diagnosis->writes.items[diagnosis->writes.count++] = write;
}

static const struct diagnosis_read *copy_read(struct diagnosis *diagnosis, const struct kv_op *op,
                                              const struct kv_result *result)
{
    uint32_t count = result->record_count < DIAGNOSIS_FOUND_MAX ? result->record_count : DIAGNOSIS_FOUND_MAX;
    struct diagnosis_found *found = base_arena_alloc(&diagnosis->arena, (count + 1) * sizeof *found);
    for (uint32_t slot = 0; slot < count; slot++) {
        const struct kv_record *record = &result->records[slot];
        found[slot] =
            (struct diagnosis_found){.key = base_arena_copy(&diagnosis->arena,
                                                            op->range_end.size == 0 ? op->key : record->key),
                                     .value_hash = sim_bulk_hash(0, record->value),
                                     .revision = record->mod_revision,
                                     .lease = record->lease};
    }

    struct diagnosis_read *read = base_arena_alloc(&diagnosis->arena, sizeof *read);
    *read =
        (struct diagnosis_read){.key = base_arena_copy(&diagnosis->arena, op->key),
                                .range_end = base_arena_copy(&diagnosis->arena, op->range_end),
                                .found = found,
                                .found_count = count,
                                .is_whole = count == result->record_count && result->count <= (int64_t)count,
                                .has_values = (op->flags & KV_KEYS_ONLY) == 0};
    return read;
}

/* --- replies --- */

void diagnosis_note_endpoints(const struct diagnosis *diagnosis, struct diagnosis_call *call)
{
    const struct sim_client_state *client = &sim_machine_at(diagnosis->world, call->client)->as_client;
    for (uint32_t slot = 0; slot < client->endpoint_count; slot++) {
        call->endpoints |= diagnosis_bit(client->endpoints[slot]);
    }
    for (uint32_t slot = 0; slot < client->call_count; slot++) {
        if (client->calls[slot].number == call->number && client->calls[slot].is_for_one) {
            call->endpoints = diagnosis_bit(client->calls[slot].only_member);
        }
    }

    call->dialled_ns = diagnosis->dials[call->client].time_ns;
    call->dialled_member = diagnosis->dials[call->client].member;
}

static void take_reply(struct diagnosis_call *call, const struct wire_response *response)
{
    call->status = response->status;
    call->revision = response->revision;
    call->ttl_s = response->ttl_s;
    if (call->kind == WIRE_LEASE_GRANT) {
        call->lease = response->lease;
    }
}

static void end_call(struct diagnosis *diagnosis, const struct sim_event *event)
{
    const struct sim_recorder *recorder = sim_world_recorder(diagnosis->world);
    uint32_t number = find_call(diagnosis, event->fields[0]);
    if (number == 0) {
        return;
    }

    struct diagnosis_call *call = call_at(diagnosis, number);
    take_reply(call, recorder->answer);
    call->returned_ns = event->time_ns;
    call->is_unknown = event->fields[2] != 0;
    if (call->member == 0 || call->status != BASE_OK) {
        diagnosis_note_endpoints(diagnosis, call);
    }
    for (uint32_t member = 1; call->member == 0 && member <= sim_member_count(diagnosis->world); member++) {
        diagnosis_note_announcement(diagnosis, member);
    }

    /* A driver may pass a request on to the member that a redirect names. */
    const struct sim_reply_source *source = &recorder->reply;
    if (source->client == event->machine && source->time_ns == event->time_ns &&
        source->member <= SIM_MEMBERS_MAX && source->member != 0 && call->status == BASE_OK) {
        call->member = source->member;
    }

    const struct kv_op *op = &recorder->asked->op;
    bool is_ok = call->status == BASE_OK;
    if (call->kind != WIRE_KV || (!is_ok && !call->is_unknown)) {
        return;
    }
    add_writes(diagnosis, number, op, is_ok ? &recorder->answer->result : NULL);
    call->has_failed_comparison = is_ok && op->kind == KV_TXN && !recorder->answer->result.succeeded;
    if (is_ok && op->kind == KV_RANGE && op->revision <= 0) {
        call->read = copy_read(diagnosis, op, &recorder->answer->result);
    }
}

void diagnosis_take_call(struct diagnosis *diagnosis, const struct sim_event *event, struct sim_cause cause)
{
    if (event->kind == SIM_EVENT_RETURN) {
        end_call(diagnosis, event);
        return;
    }

    enum diagnosis_origin origin = DIAGNOSIS_BY_SCRIPT;
    if (cause.kind == SIM_CAUSE_WORKLOAD) {
        origin = DIAGNOSIS_BY_LOAD;
    }
    diagnosis->last_call =
        add_call(diagnosis, origin, event->machine, sim_world_recorder(diagnosis->world)->asked);
    if (diagnosis->last_call != 0 && cause.step != 0) {
        call_at(diagnosis, diagnosis->last_call)->line = cause.line;
    }
}

int64_t diagnosis_last_lease(const struct diagnosis *diagnosis)
{
    if (diagnosis->last_call == 0) {
        return 0;
    }
    return call_at(diagnosis, diagnosis->last_call)->lease;
}

/* --- attempts --- */

/* The key of an attempt in the journal's map. */
struct attempt_key {
    uint64_t client, request_id;
};

struct known_attempt {
    struct attempt_key key;
    uint32_t call;
};

static struct base_bytes bytes_of_key(const struct attempt_key *key)
{
    return (struct base_bytes){(const uint8_t *)key, sizeof *key};
}

static void take_request(struct diagnosis *diagnosis, const struct sim_attempt *attempt, uint32_t member)
{
    const struct wire_request *request = &attempt->message->request;
    uint32_t number = 0;
    if (attempt->call != 0) {
        number = find_call(diagnosis, attempt->call);
    } else if (request->kind == WIRE_LEASE_KEEPALIVE) {
        number = add_call(diagnosis, DIAGNOSIS_BY_KEEPER, attempt->client, request);
    }
    if (number == 0 || call_at(diagnosis, number)->kind != request->kind) {
        return;
    }

    struct diagnosis_call *call = call_at(diagnosis, number);
    if (call->answered_ns != DIAGNOSIS_NEVER) {
        call->earlier_status = call->attempt_status;
        call->earlier_member = call->member;
    }
    if (call->origin == DIAGNOSIS_BY_KEEPER) {
        diagnosis_note_endpoints(diagnosis, call);
    }
    call->member = member;
    call->request_id = request->id;
    call->attempted_ns = attempt->time_ns;
    call->answered_ns = DIAGNOSIS_NEVER;

    struct known_attempt *known = base_arena_alloc(&diagnosis->arena, sizeof *known);
    *known = (struct known_attempt){{attempt->client, request->id}, number};
    (void)base_map_remove(&diagnosis->attempts, bytes_of_key(&known->key));
    base_map_insert(&diagnosis->attempts, bytes_of_key(&known->key), known);
}

static void take_response(struct diagnosis *diagnosis, const struct sim_attempt *attempt)
{
    const struct wire_response *response = &attempt->message->response;
    const struct known_attempt *known =
        base_map_remove(&diagnosis->attempts,
                        bytes_of_key(&(struct attempt_key){attempt->client, response->id}));
    if (!known || call_at(diagnosis, known->call)->request_id != response->id) {
        return;
    }

    struct diagnosis_call *call = call_at(diagnosis, known->call);
    call->answered_ns = attempt->time_ns;
    call->attempt_status = response->status;
    if (call->origin == DIAGNOSIS_BY_KEEPER) {
        take_reply(call, response);
        call->returned_ns = attempt->time_ns;
    }
}

void diagnosis_take_attempt(struct diagnosis *diagnosis, const struct sim_attempt *attempt, uint32_t member)
{
    assert(attempt->client <= SIM_MACHINES_MAX);
    enum wire_kind kind = attempt->message->kind;
    if (kind == WIRE_REQUEST) {
        take_request(diagnosis, attempt, member);
    } else if (kind == WIRE_RESPONSE) {
        take_response(diagnosis, attempt);
    } else if (kind == WIRE_HELLO) {
        diagnosis->dials[attempt->client].time_ns = attempt->time_ns;
        diagnosis->dials[attempt->client].member = member;
    }
}

void diagnosis_take_observed(struct diagnosis *diagnosis, const struct wire_request *request)
{
    bool is_read = request->kind == WIRE_KV && request->op.kind == KV_RANGE;
    uint32_t number = is_read ? 0 : add_call(diagnosis, DIAGNOSIS_BY_PROGRAM, 0, request);
    if (number == 0) {
        return;
    }

    call_at(diagnosis, number)->is_unknown = true;
    if (request->kind == WIRE_KV) {
        add_writes(diagnosis, number, &request->op, NULL);
    }
}

/* --- watches --- */

struct watch_search {
    const struct sim_machine *client;
    struct diagnosis_call *call;
};

static void see_wait(void *context, const struct client_wait *wait)
{
    const struct watch_search *search = context;
    if (wait->kind != CLIENT_WAIT_WATCH || !base_bytes_equal(wait->request->op.key, search->call->key)) {
        return;
    }

    search->call->member = 0;
    if (wait->endpoint != CLIENT_NO_ENDPOINT) {
        search->call->member = search->client->as_client.endpoints[wait->endpoint];
    }
    if (wait->next_revision != 0) {
        search->call->asked_revision = wait->next_revision;
    }
}

static void locate_watch(struct diagnosis *diagnosis, struct diagnosis_call *call)
{
    struct watch_search search = {sim_machine_at(diagnosis->world, call->client), call};
    client_visit_waits(search.client->as_client.client, see_wait, &search);
    diagnosis_note_endpoints(diagnosis, call);
    call->attempted_ns = call->sent_ns;

    /* A real server's revision is that of its last answer to a probe, which may be old. */
    bool is_revision_current = sim_world_can(diagnosis->world, SIM_CAN_REVISIONS) &&
                               !sim_world_can(diagnosis->world, SIM_CAN_PROCESSES);
    if (call->member != 0 && is_revision_current) {
        struct sim_member_view view;
        sim_member_view(diagnosis->world, call->member, false, &view);
        call->revision = view.revision;
    }
}

uint32_t diagnosis_begin_watch(struct diagnosis *diagnosis, uint32_t client,
                               const struct wire_request *request, uint32_t line)
{
    uint32_t number = add_call(diagnosis, DIAGNOSIS_BY_WATCHER, client, request);
    if (number != 0) {
        struct diagnosis_call *call = call_at(diagnosis, number);
        call->line = line;
        call->read = copy_read(diagnosis, &request->op, &(struct kv_result){0});
        locate_watch(diagnosis, call);
    }
    return number;
}

void diagnosis_end_watch(struct diagnosis *diagnosis, uint32_t call, enum base_status status)
{
    if (call != 0) {
        locate_watch(diagnosis, call_at(diagnosis, call));
        call_at(diagnosis, call)->status = status;
        call_at(diagnosis, call)->returned_ns = sim_world_now(diagnosis->world);
    }
}

/* --- looking up --- */

uint32_t diagnosis_last_call(const struct diagnosis *diagnosis)
{
    return diagnosis->last_call;
}

bool diagnosis_is_acknowledged(const struct diagnosis_call *call, uint64_t time_ns)
{
    return call->returned_ns <= time_ns && call->status == BASE_OK;
}

bool diagnosis_is_revocation_requested(const struct diagnosis *diagnosis, int64_t lease)
{
    enum { RECENT_COUNT = 1 << 14 }; /* A member proposes a revocation soon after its request. */
    uint32_t oldest = diagnosis->calls.count > RECENT_COUNT ? diagnosis->calls.count - RECENT_COUNT : 0;
    for (uint32_t slot = diagnosis->calls.count; slot-- > oldest;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        if (call->kind == WIRE_LEASE_REVOKE && call->lease == lease && call->returned_ns == DIAGNOSIS_NEVER) {
            return true;
        }
    }
    return false;
}

const struct diagnosis_call *diagnosis_last_request(const struct diagnosis *diagnosis,
                                                    enum wire_request_kind kind, uint32_t member,
                                                    struct diagnosis_period period)
{
    for (uint32_t slot = diagnosis->calls.count; slot-- > 0;) {
        const struct diagnosis_call *call = &diagnosis->calls.items[slot];
        bool has_succeeded = call->returned_ns != DIAGNOSIS_NEVER && call->status == BASE_OK;
        bool is_within = call->sent_ns <= period.to_ns && call->returned_ns >= period.from_ns;
        if (call->kind != kind || !is_within || (!has_succeeded && call->origin != DIAGNOSIS_BY_PROGRAM)) {
            continue;
        }

        /* A member that was added again has another id. */
        if (member == 0 ||
            (call->target_id != 0 &&
             call->target_id == diagnosis_state_at(diagnosis, member, period.to_ns)->member_id)) {
            return call;
        }
    }
    return NULL;
}
