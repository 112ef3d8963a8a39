/* Client machines: a client of the core on a machine of its own, and the calls that
 * scripts and loads make through it. Every call and answer is part of the history.
 *
 *   call ──▶ INVOKE ──▶ client ──▶ … ──▶ done ──(step over)──▶ RETURN ──▶ caller
 */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/details.h"
#include "sim/world/trace/listener.h"
#include "sim/world/inside.h"

#include "core/client/modes.h"
#include "core/client/waits.h"
#include "sim/base/memory.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/workloads/operations.h"
#include "sim/world/activity/activity.h"
#include "sim/world/client/final_reads.h"
#include "sim/world/client/operation.h"
#include "sim/world/ending/evidence/refusals.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/ending/evidence/used.h"
#include "sim/world/faults/record.h"
#include "sim/world/plant/plant.h"
#include "sim/world/programs/pods.h"
#include "sim/world/ending/recovery/recovery.h"
#include "sim/world/network/sites.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static uint64_t client_random(void *context)
{
    struct sim_machine *machine = context;
    return sim_random_u64(&machine->as_member.random_raft);
}

/* Is the endpoint's member still to be found at the address the client knows? */
static bool lives_there(const struct sim_machine *machine, uint32_t endpoint)
{
    uint32_t member = machine->as_client.endpoints[endpoint];
    return machine->as_client.proxies[member - 1] != 0 ||
           sim_machine_at(machine->world, member)->address == machine->as_client.endpoint_addresses[endpoint];
}

static void record_attempt(const struct sim_machine *machine, uint32_t member,
                           const struct wire_message *message)
{
    const struct sim_recorder *recorder = &machine->world->recorder;
    if (!recorder->attempt && !recorder->listener) {
        return;
    }
    struct sim_attempt attempt = {.time_ns = machine->world->now_ns,
                                  .client = machine->number,
                                  .message = message};
    uint64_t own =
        message->kind == WIRE_REQUEST ? client_call_of(machine->as_client.client, message->request.id) : 0;
    for (uint32_t slot = 0; own != 0 && slot < machine->as_client.call_count; slot++) {
        const struct sim_call *call = &machine->as_client.calls[slot];
        /* A call that is sent at once has not been given the client's number yet. */
        if (call->call == own || (call->call == 0 && attempt.call == 0)) {
            attempt.call = call->number;
        }
    }

    if (recorder->listener) {
        recorder->listener->attempt(recorder->listener->context, &attempt, member);
    }
    if (recorder->attempt) {
        recorder->attempt(recorder->attempt_context, &attempt);
    }
}

static void client_send(void *context, uint32_t endpoint, uint64_t connection,
                        const struct wire_message *message)
{
    struct sim_machine *machine = context;
    assert(endpoint < machine->as_client.endpoint_count);
    if (message->kind == WIRE_HELLO && !sim_client_pass_service(machine, connection)) {
        return;
    }
    if (!lives_there(machine, endpoint)) {
        return; /* Nobody answers where it lived before. */
    }
    struct sim_world *world = machine->world;
    uint32_t member = machine->as_client.endpoints[endpoint];
    bool is_told =
        machine->as_client.told_members == 0 || (machine->as_client.told_members >> (member - 1) & 1) != 0;
    if (message->kind == WIRE_HELLO && !is_told) {
        check_strayed(world->check, world->now_ns, member, machine->number);
    } else if (message->kind == WIRE_GOODBYE && is_told && !machine->as_client.is_hanging_up &&
               client_is_connected(machine->as_client.client, endpoint) &&
               client_is_current(machine->as_client.client, endpoint, connection) &&
               world->now_ns > machine->as_client.notice_ns &&
               sim_hearing_is_in_time(machine, member, machine->as_client.ping_timeout_ns)) {
        check_deserted(world->check, world->now_ns, member, machine->number,
                       world->now_ns - machine->as_client.notice_ns);
    }
    record_attempt(machine, member, message);
    if (message->kind == WIRE_REQUEST) {
        sim_activity_sent(world, machine->number, &message->request);
    }
    check_client_sent(world->check, world->now_ns, machine->number, member, connection, message);
    if (world->plant) {
        plant_sent(world->plant, machine->number, member, connection, message);
    }
    world->target->client_send(machine, member, connection, message);
}

static void client_set_due(void *context, uint64_t due_ns)
{
    struct sim_machine *machine = context;
    sim_timer_set(machine, &machine->due_timer, SIM_ITEM_DUE,
                  due_ns == CLIENT_NEVER ? UINT64_MAX : sim_clock_true(&machine->clock, due_ns));
}

static struct sim_completion *completion_put(struct sim_machine *machine, const struct wire_message *message)
{
    struct sim_world *world = machine->world;
    size_t head = (sizeof(struct sim_completion) + 15) & ~(size_t)15;
    size_t size = head + wire_flat_size(message);
    struct sim_completion *completion = sim_pool_take(world->pool, size);
    *completion = (struct sim_completion){.size_bytes = (uint32_t)size, .machine = machine->number};
    completion->message = wire_flatten(message, (unsigned char *)completion + head);
    *world->completions_end = completion;
    world->completions_end = &completion->next;
    return completion;
}

static void client_done(void *context, uint64_t call, const struct wire_response *response, bool is_unknown)
{
    struct wire_message message = {.kind = WIRE_RESPONSE, .response = *response};
    struct sim_completion *completion = completion_put(context, &message);
    completion->call = call;
    completion->is_unknown = is_unknown;
}

static int compare_watch(const void *key, const void *item)
{
    uint64_t watch = *(const uint64_t *)key;
    const struct sim_watcher *watcher = item;
    return (watch > watcher->watch) - (watch < watcher->watch);
}

/* The caller's watcher; NULL: it has asked for none of that number, or has cancelled it. */
static struct sim_watcher *watcher_of(const struct sim_machine *machine, uint64_t watch)
{
    if (machine->as_client.watcher_count == 0) {
        return NULL;
    }
    return bsearch(&watch, machine->as_client.watchers, machine->as_client.watcher_count,
                   sizeof *machine->as_client.watchers, compare_watch);
}

static void client_watched(void *context, uint64_t watch, const struct wire_watch *batch)
{
    const struct sim_machine *machine = context;
    if (watch < CLIENT_OWN_WATCHES && !watcher_of(machine, watch)) {
        check_violate(machine->world->check, CHECK_WATCH, machine->world->now_ns, machine->number,
                      "client %" PRIu32 " received events for watch %" PRIu64 " after cancelling it",
                      sim_client_number(machine->number), watch);
    }
    struct wire_message message = {.kind = WIRE_WATCH, .watch = *batch};
    struct sim_completion *completion = completion_put(context, &message);
    completion->watch = watch;
}

/* A script may wait for this. */
static void client_watching(void *context, uint64_t watch)
{
    const struct sim_machine *machine = context;
    check_watching(machine->world->check, machine->number, watch);
    machine->world->has_changed = true;
}

static void client_locked(void *context, uint64_t lock, enum base_status status, int64_t revision,
                          bool is_unknown)
{
    struct wire_message message = {.kind = WIRE_RESPONSE,
                                   .response = {.status = status, .revision = revision}};
    struct sim_completion *completion = completion_put(context, &message);
    completion->lock = lock;
    completion->is_unknown = is_unknown;
}

static void complete_call(struct sim_world *world, struct sim_machine *machine,
                          const struct sim_completion *completion)
{
    uint32_t slot = 0;
    while (slot < machine->as_client.call_count && machine->as_client.calls[slot].call != completion->call) {
        slot++;
    }
    assert(slot < machine->as_client.call_count); /* Answered once. */
    struct sim_call call = machine->as_client.calls[slot];
    const struct wire_response *response = &completion->message->response;
    world->recorder.asked = &call.request->request;
    world->recorder.answer = response;
    world->recorder.took_ns = world->now_ns - call.began_ns;
    sim_emit(world, SIM_EVENT_RETURN, machine->number,
             (uint64_t[]){call.number, response->status, completion->is_unknown, (uint64_t)response->revision,
                          sim_machine_now(machine)});
    world->recorder.asked = NULL;
    world->recorder.answer = NULL;
    world->recorder.took_ns = 0;
    machine->as_client.calls[slot] = machine->as_client.calls[--machine->as_client.call_count];
    sim_activity_call(machine, &call,
                      sim_request_outcome_of(response->status == BASE_OK, completion->is_unknown));
    bool is_operation = call.request->request.kind == WIRE_OPERATION;
    /* That a member was begun anew long ago it may only find by the call. */
    if (response->status != BASE_OK && !call.is_for_one && !is_operation &&
        sim_hearing_had_way(machine, machine->as_client.made_ns)) {
        check_unserved(world->check, world->now_ns, machine->number, &call.request->request, response->status,
                       call.began_ns);
    }
    sim_used_returned(world, machine->number, &call.request->request, response);
    sim_refusals_see(machine, &call, response);
    const struct wire_request *asked = &call.request->request;
    bool is_like_probe = asked->kind == WIRE_KV && (asked->op.kind == KV_RANGE || asked->op.kind == KV_PUT);
    sim_served_returned(world,
                        (struct sim_served_call){.client = machine->number,
                                                 .access = sim_access_of(&call.request->request),
                                                 .sent_ns = call.began_ns,
                                                 .is_for_one = call.is_for_one,
                                                 .is_like_probe = is_like_probe},
                        response);
    if (is_operation) {
        sim_operation_returned(machine, call.number, response, completion->is_unknown);
    } else {
        check_return(world->check, world->now_ns, machine->number, call.number, &call.request->request,
                     response, completion->is_unknown);
    }
    world->has_changed = true;
    if (call.done) {
        call.done(call.context, response, completion->is_unknown);
    }
    sim_pool_give(world->pool, call.request);
}

static void complete_watch(struct sim_world *world, struct sim_machine *machine,
                           const struct sim_completion *completion)
{
    check_watched(world->check, world->now_ns, machine->number, completion->watch,
                  &completion->message->watch);
    world->has_changed = true;
    const struct sim_watcher *watcher = watcher_of(machine, completion->watch);
    if (watcher) {
        watcher->batch(watcher->context, &completion->message->watch);
    }
}

static void complete_lock(struct sim_world *world, struct sim_machine *machine,
                          const struct sim_completion *completion)
{
    const struct wire_response *response = &completion->message->response;
    world->has_changed = true;
    for (uint32_t i = 0; i < machine->as_client.locker_count; i++) {
        if (machine->as_client.lockers[i].lock == completion->lock) {
            struct sim_locker locker = machine->as_client.lockers[i];
            machine->as_client.lockers[i] = machine->as_client.lockers[--machine->as_client.locker_count];
            locker.done(locker.context, response->status, response->revision, completion->is_unknown);
            return;
        }
    }
}

void sim_completions_run(struct sim_world *world)
{
    while (world->completions) {
        struct sim_completion *completion = world->completions;
        world->completions = completion->next;
        if (!world->completions) {
            world->completions_end = &world->completions;
        }
        struct sim_machine *machine = world->machines[completion->machine];
        if (completion->call != 0) {
            complete_call(world, machine, completion);
        } else if (completion->lock != 0) {
            complete_lock(world, machine, completion);
        } else {
            complete_watch(world, machine, completion);
        }
        sim_pool_give(world->pool, completion);
    }
}

static uint64_t key_digest(const struct wire_request *request)
{
    uint64_t hash = UINT64_C(14695981039346656037);
    for (size_t i = 0; i < request->op.key.size; i++) {
        hash = (hash ^ request->op.key.data[i]) * UINT64_C(1099511628211);
    }
    return hash ^ (uint64_t)request->lease;
}

/* No program asks for these by itself. */
static bool is_operators(enum wire_request_kind kind)
{
    return kind == WIRE_MEMBER_ADD || kind == WIRE_MEMBER_REMOVE || kind == WIRE_MEMBER_UPDATE ||
           kind == WIRE_MEMBER_PROMOTE || kind == WIRE_MEMBER_CHANGE || kind == WIRE_MOVE_LEADER;
}

static uint64_t call_note(struct sim_machine *machine, const struct wire_request *request, sim_call_done done,
                          void *context)
{
    struct sim_world *world = machine->world;
    machine->as_client.calls = sim_grow(machine->as_client.calls, &machine->as_client.call_capacity,
                                        machine->as_client.call_count + 1, sizeof *machine->as_client.calls);
    struct wire_message message = {.kind = WIRE_REQUEST, .request = *request};
    size_t size = wire_flat_size(&message);
    struct sim_call *call = &machine->as_client.calls[machine->as_client.call_count++];
    *call = (struct sim_call){
        .number = ++world->call_number,
        .done = done,
        .context = context,
        .request = wire_flatten(&message, sim_pool_take(world->pool, size)),
        .request_bytes = (uint32_t)size,
        .began_ns = world->now_ns,
    };
    sim_served_sent(world, machine->number, sim_access_of(request));
    sim_used_sent(world, machine->number, request);
    world->cost.operator_actions += is_operators(request->kind);
    world->recorder.asked = request;
    sim_emit(world, SIM_EVENT_INVOKE, machine->number,
             (uint64_t[]){call->number, request->kind, key_digest(request), sim_machine_now(machine)});
    world->recorder.asked = NULL;
    if (request->kind == WIRE_OPERATION) {
        check_operation_invoked(world->check, world->now_ns, machine->number, call->number,
                                &request->operation);
    } else {
        check_invoke(world->check, world->now_ns, machine->number, call->number, request);
    }
    world->is_reconfigured |= request->kind == WIRE_MEMBER_CHANGE || request->kind == WIRE_MEMBER_ADD ||
                              request->kind == WIRE_MEMBER_REMOVE || request->kind == WIRE_MEMBER_PROMOTE ||
                              request->kind == WIRE_MEMBER_UPDATE;
    return call->number;
}

/* A call that the client makes on its own account, for a lock: nobody waits for it
 * here, but it is part of the history. */
static void client_asked(void *context, uint64_t call, const struct wire_request *request)
{
    struct sim_machine *machine = context;
    (void)call_note(machine, request, NULL, NULL);
    machine->as_client.calls[machine->as_client.call_count - 1].call = call;
}

/* Before a call into the client from outside its machine's own steps, */
static struct client *enter(struct sim_machine *machine)
{
    machine->is_in_step = true;
    return machine->as_client.client;
}

/* and after it. */
static void settle(struct sim_machine *machine)
{
    machine->is_in_step = false;
    sim_machine_begin(machine);
    sim_completions_run(machine->world);
}

uint64_t sim_members_open(const struct sim_world *world)
{
    uint64_t open = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (sim_member_is_current(world, number) && world->machines[number]->end != MEMBER_END_REMOVED) {
            open |= UINT64_C(1) << (number - 1);
        }
    }
    return open;
}

sim_machine_number sim_client_new(struct sim_world *world, const struct sim_client_options *options)
{
    sim_announce(world);
    struct sim_machine *machine = sim_machine_new(world, SIM_ROLE_CLIENT);
    sim_site_assign_client(machine, options);
    machine->as_client.endpoint_count = options->endpoint_count;
    for (uint32_t i = 0; i < options->endpoint_count; i++) {
        machine->as_client.endpoints[i] = options->endpoints[i];
    }
    uint64_t open = options->endpoint_count == 0 ? sim_members_open(world) : 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if ((open >> (number - 1) & 1) != 0) {
            machine->as_client.endpoints[machine->as_client.endpoint_count++] = number;
        }
    }
    for (uint32_t i = 0; i < machine->as_client.endpoint_count; i++) {
        machine->as_client.endpoint_addresses[i] =
            (uint8_t)sim_machine_at(world, machine->as_client.endpoints[i])->address;
    }
    uint64_t request_ns = UINT64_C(5000000000) + 2 * world->options.cluster.election_ns;
    struct client_config config = {
        .endpoint_count = machine->as_client.endpoint_count,
        .timeout_ns = options->timeout_ns == 0 ? 2 * request_ns : options->timeout_ns,
        .keepalive_every_ns = options->keepalive_every_ns,
        .keepalive_timeout_ns = options->keepalive_timeout_ns,
        .keepalive_floor_ns = options->keepalive_floor_ns,
        .keepalive_idle = options->keepalive_idle,
        .redial_max_ns = options->reconnect_ns,
        .send_bytes_max = options->send_bytes_max,
        .renews_in_turn = options->renews_in_turn,
    };
    memcpy(machine->as_client.ports, options->ports, sizeof options->ports);
    memcpy(machine->as_client.proxies, options->proxies, sizeof options->proxies);
    memcpy(machine->as_client.user, options->user, sizeof options->user);
    memcpy(machine->as_client.password, options->password, sizeof options->password);
    if (options->user[0] != '\0') {
        check_client_user(world->check, world->now_ns, machine->number, options->user);
    }
    machine->as_client.timeout_ns = config.timeout_ns;
    machine->as_client.made_ns = world->now_ns;
    machine->as_client.ping_timeout_ns =
        config.keepalive_timeout_ns != 0 ? config.keepalive_timeout_ns : UINT64_MAX;
    machine->as_client.has_fast_pings =
        options->keepalive_floor_ns != 0 && options->keepalive_every_ns < SIM_GRPC_KEEPALIVE_MIN_NS;
    machine->as_client.client_host = (struct client_host){
        .context = machine,
        .random = client_random,
        .send = client_send,
        .set_due = client_set_due,
        .done = client_done,
        .watched = client_watched,
        .watching = client_watching,
        .asked = client_asked,
        .locked = client_locked,
    };
    machine->as_client.client =
        client_new(&config, sim_heap_allocator(world->client_heap), &machine->as_client.client_host);
    uint64_t silence_ns = client_silence_ns(machine->as_client.client);
    machine->as_client.pause_ns = client_pause_ns(machine->as_client.client);
    machine->as_client.notice_ns = silence_ns == 0 ? 0 : silence_ns + machine->as_client.pause_ns;
    client_start(enter(machine), sim_machine_now(machine));
    settle(machine);
    return machine->number;
}

/* The endpoint that is this member, where it lives by now; the count of them: none is. */
static uint32_t endpoint_of(const struct sim_machine *machine, sim_machine_number member)
{
    uint32_t endpoint = 0;
    while (endpoint < machine->as_client.endpoint_count &&
           !(machine->as_client.endpoints[endpoint] == member && lives_there(machine, endpoint))) {
        endpoint++;
    }
    return endpoint;
}

/* One whose number can stand for another member, or the next. */
static uint32_t endpoint_free(const struct sim_machine *machine, uint32_t known, const bool *is_used)
{
    uint32_t endpoint = 0;
    while (endpoint < known &&
           (is_used[endpoint] || !client_endpoint_is_free(machine->as_client.client, endpoint))) {
        endpoint++;
    }
    return endpoint < known ? endpoint : machine->as_client.endpoint_count;
}

void sim_client_endpoints(struct sim_world *world, sim_machine_number client, uint64_t members)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    (void)sim_client_leave_service(world, client);
    uint32_t known = machine->as_client.endpoint_count; /* To the client, so far. */
    bool is_used[SIM_MEMBERS_MAX] = {false};
    for (uint32_t number = 1; number <= world->member_count; number++) {
        uint32_t endpoint = endpoint_of(machine, number);
        if ((members >> (number - 1) & 1) == 0) {
            continue;
        }
        if (endpoint == machine->as_client.endpoint_count) {
            endpoint = endpoint_free(machine, known, is_used);
        }
        if (endpoint == SIM_MEMBERS_MAX) {
            continue; /* So many addresses are still in use. */
        }
        machine->as_client.endpoint_count += endpoint == machine->as_client.endpoint_count;
        machine->as_client.endpoints[endpoint] = number;
        machine->as_client.endpoint_addresses[endpoint] = (uint8_t)sim_machine_at(world, number)->address;
        is_used[endpoint] = true;
    }
    machine->as_client.told_members = members;
    client_set_endpoints(enter(machine), sim_machine_now(machine), is_used,
                         machine->as_client.endpoint_count);
    settle(machine);
}

void sim_operation_complete(struct sim_machine *client, uint64_t call, const struct wire_response *response,
                            bool is_unknown)
{
    client_done(client, SIM_PERFORMED_CALL | call, response, is_unknown);
}

/* Offers the call that was noted last to the target. */
static bool is_performed(struct sim_machine *machine, uint32_t member, const struct wire_request *request)
{
    const struct sim_target *target = machine->world->target;
    if (request->kind != WIRE_OPERATION || !target->perform) {
        return false;
    }
    struct sim_call *call = &machine->as_client.calls[machine->as_client.call_count - 1];
    call->call = SIM_PERFORMED_CALL | call->number;
    return target->perform(machine, member, call->number, &request->operation);
}

uint64_t sim_client_call(struct sim_world *world, sim_machine_number client,
                         const struct wire_request *request, sim_call_done done, void *context)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    uint64_t number = call_note(machine, request, done, context);
    if (is_performed(machine, 0, request)) {
        return number;
    }
    machine->as_client.calls[machine->as_client.call_count - 1].call =
        client_call(enter(machine), sim_machine_now(machine), request);
    settle(machine);
    return number;
}

uint64_t sim_client_call_at(struct sim_world *world, sim_machine_number client, sim_machine_number member,
                            const struct wire_request *request, sim_call_done done, void *context)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    if (sim_client_leave_service(world, client)) { /* A Service cannot be asked for one member. */
        sim_client_endpoints(world, client, sim_members_open(world));
    }
    uint32_t endpoint = endpoint_of(machine, member);
    if (endpoint == machine->as_client.endpoint_count ||
        client_endpoint_is_free(machine->as_client.client, endpoint)) {
        return 0;
    }
    uint64_t number = call_note(machine, request, done, context);
    if (is_performed(machine, member, request)) {
        return number;
    }
    machine->as_client.calls[machine->as_client.call_count - 1].call =
        client_call_at(enter(machine), sim_machine_now(machine), endpoint, request);
    machine->as_client.calls[machine->as_client.call_count - 1].is_for_one = true;
    machine->as_client.calls[machine->as_client.call_count - 1].only_member = member;
    settle(machine);
    return number;
}

uint64_t sim_client_watch(struct sim_world *world, sim_machine_number client,
                          const struct wire_request *create, sim_watch_batch batch, void *context)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    machine->as_client.watchers =
        sim_grow(machine->as_client.watchers, &machine->as_client.watcher_capacity,
                 machine->as_client.watcher_count + 1, sizeof *machine->as_client.watchers);
    uint64_t watch = ++machine->as_client.watch_number;
    machine->as_client.watchers[machine->as_client.watcher_count++] =
        (struct sim_watcher){.watch = watch, .batch = batch, .context = context};
    sim_used_sent(world, client, &(struct wire_request){.kind = WIRE_WATCH_CREATE});
    client_watch(enter(machine), sim_machine_now(machine), watch, create);
    settle(machine);
    return watch;
}

bool sim_client_watch_has_begun(struct sim_world *world, sim_machine_number client, uint64_t watch)
{
    return client_watch_has_begun(sim_machine_at(world, client)->as_client.client, watch);
}

bool sim_client_has_watch(struct sim_world *world, sim_machine_number client, uint64_t watch)
{
    return watcher_of(sim_machine_at(world, client), watch) ||
           sim_client_watch_has_begun(world, client, watch);
}

uint64_t sim_client_timeout(struct sim_world *world, sim_machine_number client)
{
    return sim_machine_at(world, client)->as_client.timeout_ns;
}

void sim_client_watch_cancel(struct sim_world *world, sim_machine_number client, uint64_t watch)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    struct sim_watcher *watcher = watcher_of(machine, watch);
    if (watcher) {
        const struct sim_watcher *last = &machine->as_client.watchers[--machine->as_client.watcher_count];
        memmove(watcher, watcher + 1, (size_t)(last - watcher) * sizeof *watcher);
        client_watch_cancel(enter(machine), sim_machine_now(machine), watch);
        settle(machine);
    }
}

void sim_client_watch_progress(struct sim_world *world, sim_machine_number client, uint64_t watch)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    client_watch_progress(enter(machine), sim_machine_now(machine), watch);
    settle(machine);
}

uint64_t sim_client_lock(struct sim_world *world, sim_machine_number client, struct base_bytes name,
                         int64_t lease, uint64_t within_ns, sim_lock_done done, void *context)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    machine->as_client.lockers =
        sim_grow(machine->as_client.lockers, &machine->as_client.locker_capacity,
                 machine->as_client.locker_count + 1, sizeof *machine->as_client.lockers);
    uint64_t lock = client_lock(enter(machine), sim_machine_now(machine), name, lease, within_ns);
    machine->as_client.lockers[machine->as_client.locker_count++] =
        (struct sim_locker){.lock = lock, .done = done, .context = context};
    settle(machine);
    return lock;
}

void sim_client_lock_abandon(struct sim_world *world, sim_machine_number client, uint64_t lock)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    client_lock_abandon(enter(machine), sim_machine_now(machine), lock);
    settle(machine);
}

static void keep_no_more(struct sim_machine *machine, int64_t lease)
{
    for (uint32_t i = machine->as_client.kept_count; i > 0; i--) {
        if (machine->as_client.kept[i - 1].lease == lease) {
            machine->as_client.kept[i - 1] = machine->as_client.kept[--machine->as_client.kept_count];
        }
    }
}

static void note_lease_given_up(void *context, int64_t lease)
{
    const struct sim_machine *machine = context;
    if (!sim_details_are_wanted(&machine->world->recorder)) {
        return;
    }

    struct sim_event event = {.time_ns = machine->world->now_ns,
                              .kind = SIM_EVENT_LEASE_GIVEN_UP,
                              .machine = machine->number,
                              .fields = {(uint64_t)lease}};
    uint32_t endpoint = client_renewal_endpoint(machine->as_client.client);
    if (endpoint != CLIENT_NO_ENDPOINT) {
        event.fields[1] = machine->as_client.endpoints[endpoint];
    }
    sim_details_record(&machine->world->recorder, event);
}

void sim_client_lease_keep(struct sim_world *world, sim_machine_number client, int64_t lease, int64_t ttl_s,
                           uint64_t until_ns)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    keep_no_more(machine, lease);
    machine->as_client.kept = sim_grow(machine->as_client.kept, &machine->as_client.kept_capacity,
                                       machine->as_client.kept_count + 1, sizeof *machine->as_client.kept);
    machine->as_client.kept[machine->as_client.kept_count++] =
        (struct sim_kept_lease){.lease = lease, .ttl_ns = (uint64_t)ttl_s * UINT64_C(1000000000)};
    client_report_given_up_leases(machine->as_client.client, note_lease_given_up);
    client_lease_keep(enter(machine), sim_machine_now(machine), lease, ttl_s, until_ns);
    settle(machine);
}

void sim_client_disable_retries(struct sim_world *world, uint32_t client)
{
    client_disable_retries(sim_machine_at(world, client)->as_client.client);
}

void sim_client_aim_lease_stream(struct sim_world *world, uint32_t client, uint32_t endpoint)
{
    client_aim_lease_stream(sim_machine_at(world, client)->as_client.client, endpoint);
}

void sim_client_poll_leases(struct sim_world *world, uint32_t client)
{
    client_poll_leases(sim_machine_at(world, client)->as_client.client);
}

void sim_client_lease_forget(struct sim_world *world, sim_machine_number client, int64_t lease)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    keep_no_more(machine, lease);
    client_lease_forget(machine->as_client.client, lease);
}

uint64_t sim_client_lease_deadline(struct sim_world *world, sim_machine_number client, int64_t lease)
{
    return client_lease_deadline(sim_machine_at(world, client)->as_client.client, lease);
}

const char *sim_client_pause(struct sim_world *world, sim_machine_number client)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    if (machine->is_paused) {
        return "is paused already";
    }
    machine->is_paused = true;
    sim_fault_begin(machine, SIM_KIND_PAUSE);
    sim_emit(world, SIM_EVENT_PAUSE, client, NULL);
    sim_machine_changed(machine, SIM_CHANGE_PAUSE);
    return NULL;
}

const char *sim_client_resume(struct sim_world *world, sim_machine_number client)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    if (!machine->is_paused) {
        return "is not paused";
    }
    machine->is_paused = false;
    sim_disturb(machine, world->now_ns);
    sim_fault_undo(world, SIM_UNDO_RESUME, client);
    sim_emit(world, SIM_EVENT_RESUME, client, NULL);
    sim_machine_changed(machine, SIM_CHANGE_PAUSE);
    settle(machine);
    return NULL;
}

void sim_client_disconnect(struct sim_world *world, sim_machine_number client)
{
    struct sim_machine *machine = sim_machine_at(world, client);
    sim_fault_begin(machine, SIM_KIND_DISCONNECT);
    machine->as_client.is_hanging_up = true;
    client_disconnect(enter(machine), sim_machine_now(machine));
    machine->as_client.is_hanging_up = false;
    settle(machine);
}

void sim_client_arrive(struct sim_machine *machine, const struct sim_frame *frame)
{
    /* Also if the member has moved, so that the client never sees the reset. */
    if (frame->is_reset) {
        check_client_disconnected(machine->world->check, machine->world->now_ns, machine->number,
                                  frame->connection);
    }
    uint32_t endpoint = endpoint_of(machine, frame->from);
    if (endpoint == machine->as_client.endpoint_count) {
        return;
    }
    uint64_t local_ns = sim_machine_now(machine);
    if (frame->is_reset) {
        client_reset(machine->as_client.client, local_ns, endpoint, frame->connection);
        return;
    }
    struct plant *plant = machine->world->plant;
    const struct wire_message *message =
        plant ? plant_received(plant, machine->number, frame->from, frame->connection, frame->message)
              : frame->message;
    if (message) {
        record_attempt(machine, frame->from, message);
        if (message->kind == WIRE_RESPONSE) {
            sim_activity_received(machine->world, machine->number, &message->response);
            sim_recovery_note_attempt(machine->world, message->response.status);
        }
        check_client_received(machine->world->check, machine->world->now_ns, machine->number, message);
        client_receive(machine->as_client.client, local_ns, endpoint, frame->connection, message);
    }
}

bool sim_client_is_with(const struct sim_machine *machine, sim_machine_number member)
{
    uint32_t endpoint = endpoint_of(machine, member);
    return endpoint < machine->as_client.endpoint_count &&
           client_is_connected(machine->as_client.client, endpoint);
}

void sim_client_due(struct sim_machine *machine)
{
    client_due(machine->as_client.client, sim_machine_now(machine));
}

void sim_client_drop(struct sim_machine *machine)
{
    for (uint32_t i = 0; i < machine->as_client.call_count; i++) {
        sim_pool_give(machine->world->pool, machine->as_client.calls[i].request);
    }
    machine->as_client.call_count = 0;
    machine->as_client.watcher_count = 0;
    machine->as_client.locker_count = 0;
    machine->as_client.kept_count = 0;
    machine->as_client.client = NULL; /* Its memory is the clients' heap. */
}
