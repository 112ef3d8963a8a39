/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/guest.h"

#include "core/member/engine.h"
#include "core/member/engine_work.h"
#include "sim/world/guest/effects/effect_apply.h"
#include "sim/world/guest/effects/effect_record.h"
#include "sim/world/guest/library/asan.h"
#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/library/statics.h"
#include "sim/world/guest/load.h"
#include "sim/world/guest/neutral_log.h"
#include "sim/world/guest/run_state.h"
#include "sim/world/guest/state.h"
#include "sim/world/guest/state_report.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

/* --- the core's steps --- */

static void enter(struct guest *guest)
{
    assert(!guest->is_inside);
    const struct guest_within inside = {.number = guest->number,
                                        .now_ns = guest->now_ns,
                                        .random = guest->machine.random,
                                        .context = guest->machine.context};
    guest->is_inside = true;
    guest->step_bytes = 0;
    guest->step_first = guest->effects.count;
    if (guest_is_object(guest->core)) {
        guest_statics_enter(guest->number);
        guest_within_enter(&inside);
    }
}

static void read_configuration(struct guest *guest)
{
    struct fl_configuration configuration = {0};
    guest_table(guest->core)->configuration(guest->node, &configuration);
    if (memcmp(&configuration, &guest->configuration, sizeof configuration) != 0) {
        guest->configuration = configuration;
        guest->is_configuration_new = true;
    }
}

/* Ends a step. The core's state is read now, and reported in order with the step's effects. */
static void leave(struct guest *guest)
{
    const struct fl_core *core = guest_table(guest->core);
    struct fl_state state = guest_told_nothing();
    if (core->state && guest->node) {
        core->state(guest->node, &state);
    }
    if (core->configuration && guest->node) {
        read_configuration(guest);
    }
    guest_asan_raise();
    guest_within_leave();
    guest->is_inside = false;
    guest_told_put(guest, &state);
}

void guest_call_done(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status)
{
    if (waiter->done->call != waiter->call) {
        guest_breach(guest, "a `done` was freed or overwritten before it was called");
        return;
    }
    enter(guest);
    waiter->done->call(waiter->done, status);
    leave(guest);
}

/* --- timers --- */

static bool is_sooner(const struct guest_timer *a, const struct guest_timer *b)
{
    return a->due_ns != b->due_ns ? a->due_ns < b->due_ns : a->number < b->number;
}

void guest_timer_add(struct guest *guest, uint64_t due_ns, const struct guest_waiter *waiter)
{
    if (guest->timer_count == guest->timer_capacity) {
        uint32_t capacity = guest->timer_capacity == 0 ? 16 : guest->timer_capacity * 2;
        guest->timers =
            base_resize(guest->allocator, guest->timers, guest->timer_capacity * sizeof *guest->timers,
                        capacity * sizeof *guest->timers);
        guest->timer_capacity = capacity;
    }
    const struct guest_timer timer = {.due_ns = due_ns, .number = guest->timer_number++, .waiter = *waiter};
    uint32_t slot = guest->timer_count++;
    for (; slot > 0 && is_sooner(&timer, &guest->timers[(slot - 1) / 2]); slot = (slot - 1) / 2) {
        guest->timers[slot] = guest->timers[(slot - 1) / 2];
    }
    guest->timers[slot] = timer;
}

static struct guest_timer timer_take(struct guest *guest)
{
    struct guest_timer first = guest->timers[0];
    const struct guest_timer last = guest->timers[--guest->timer_count];
    uint32_t slot = 0;
    for (;;) {
        uint32_t child = 2 * slot + 1;
        if (child >= guest->timer_count) {
            break;
        }
        if (child + 1 < guest->timer_count && is_sooner(&guest->timers[child + 1], &guest->timers[child])) {
            child++;
        }
        if (!is_sooner(&guest->timers[child], &last)) {
            break;
        }
        guest->timers[slot] = guest->timers[child];
        slot = child;
    }
    guest->timers[slot] = last;
    return first;
}

static void set_due(struct guest *guest)
{
    uint64_t due_ns = guest->timer_count > 0 ? guest->timers[0].due_ns : HOST_NEVER;
    uint64_t ask_ns = guest_asks_due_ns(&guest->asks);
    due_ns = guest->member_due_ns < due_ns ? guest->member_due_ns : due_ns;
    due_ns = ask_ns > guest->now_ns && ask_ns < due_ns ? ask_ns : due_ns;
    if (due_ns != guest->due_ns) {
        guest->due_ns = due_ns;
        guest->machine.set_due(guest->machine.context, due_ns);
    }
}

/* --- completions --- */

void guest_ready_add(struct guest *guest, const struct guest_waiter *waiter, enum fl_status status)
{
    if (guest->ready_count == guest->ready_capacity) {
        uint32_t capacity = guest->ready_capacity == 0 ? 16 : guest->ready_capacity * 2;
        guest->ready =
            base_resize(guest->allocator, guest->ready, guest->ready_capacity * sizeof *guest->ready,
                        capacity * sizeof *guest->ready);
        guest->ready_capacity = capacity;
    }
    guest->ready[guest->ready_count++] = (struct guest_ready){.waiter = *waiter, .status = status};
}

static void on_written(void *context, void *waiter, enum fl_status status)
{
    struct guest *guest = context;
    struct guest_waiter *own = waiter;
    guest->has_io_error |= status != FL_OK;
    if (!own) {
        guest->is_standing = false;
        if (status != FL_OK) {
            guest_stop(guest, "disk: a blocking write failed");
        }
        return;
    }
    guest_ready_add(guest, own, status);
    base_free(guest->allocator, own, sizeof *own);
}

/* --- scheduling --- */

static bool call_ready(struct guest *guest)
{
    if (guest->ready_count == 0) {
        return false;
    }
    const struct guest_ready ready = guest->ready[0];
    guest->ready_count--;
    memmove(guest->ready, guest->ready + 1, guest->ready_count * sizeof *guest->ready);
    guest_call_done(guest, &ready.waiter, ready.status);
    return true;
}

static bool call_ask(struct guest *guest)
{
    struct guest_ask ask;
    if (!guest_asks_next(&guest->asks, guest->now_ns, &ask)) {
        return false;
    }
    const struct fl_core *core = guest_table(guest->core);
    struct fl_bytes command = {.data = ask.payload.data, .size = ask.payload.size};
    if (!guest->is_raft && ask.kind == GUEST_ASK_PROPOSE) {
        command = guest_neutral_command(guest, command);
    }
    guest_run_state(guest->core)->proposed_bytes += command.size + sizeof(struct guest_effect);
    enter(guest);
    switch (ask.kind) {
    case GUEST_ASK_PROPOSE:
        core->propose(guest->node, ask.request, command);
        break;
    case GUEST_ASK_READ:
        core->read(guest->node, ask.request);
        break;
    case GUEST_ASK_CHANGE:
        core->change(guest->node, ask.request, ask.id, ask.role);
        break;
    case GUEST_ASK_TRANSFER:
        core->transfer(guest->node, ask.request, ask.id);
        break;
    }
    leave(guest);
    return true;
}

/* Runs effects, then completions, then requests, until none is ready or the member blocks. */
void guest_go_on(struct guest *guest)
{
    while (!guest->is_stopped && !guest->is_standing) {
        if (guest->effects.count > 0) {
            guest_deed(guest);
        } else if (!call_ready(guest) && !call_ask(guest)) {
            break;
        }
    }
    if (!guest->is_stopped) {
        set_due(guest);
    }
}

void guest_stop(struct guest *guest, const char *reason)
{
    if (!guest->is_stopped) {
        guest->is_stopped = true;
        guest->machine.stop(guest->machine.context, base_bytes_of(reason));
    }
}

void guest_breach(struct guest *guest, const char *format, ...)
{
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    if (!guest->is_stopped) {
        guest->report.breach(guest->report.context, text);
        guest_stop(guest, "the adapter breaks the contract");
    }
}

/* --- the server's host --- */

static void member_sets_due(void *context, uint64_t due_ns)
{
    struct guest *guest = context;
    guest->member_due_ns = due_ns;
}

static uint64_t pass_random(void *context)
{
    struct guest *guest = context;
    return guest->machine.random(guest->machine.context);
}

static void pass_add_peer(void *context, raft_id id, struct base_bytes url)
{
    struct guest *guest = context;
    guest_meet(guest->core, id);
    guest->machine.add_peer(guest->machine.context, id, url);
}

/* The core may still have to notify a removed member, so it stays reachable until its machine is reused. */
static void pass_remove_peer(void *context, raft_id id)
{
    (void)context;
    (void)id;
}

static void pass_send(void *context, raft_id to, const struct wire_message *message)
{
    struct guest *guest = context;
    guest->machine.send(guest->machine.context, to, message);
}

static void pass_ask(void *context, struct base_bytes url, uint64_t number,
                     const struct wire_message *message)
{
    struct guest *guest = context;
    guest->machine.ask(guest->machine.context, url, number, message);
}

static void pass_reply(void *context, uint64_t connection, const struct wire_message *message)
{
    struct guest *guest = context;
    guest->machine.reply(guest->machine.context, connection, message);
}

static bool pass_is_full(void *context, uint64_t connection)
{
    struct guest *guest = context;
    return guest->machine.is_full(guest->machine.context, connection);
}

static bool pass_is_way_full(void *context, raft_id to)
{
    struct guest *guest = context;
    return guest->machine.is_way_full(guest->machine.context, to);
}

static void pass_set_tick(void *context, uint64_t ticks)
{
    (void)context;
    (void)ticks; /* External cores set their own timers. */
}

static void pass_wake(void *context, enum host_stage stage)
{
    struct guest *guest = context;
    guest->machine.wake(guest->machine.context, stage);
}

static void pass_stop(void *context, struct base_bytes reason)
{
    struct guest *guest = context;
    if (!guest->is_stopped) {
        guest->is_stopped = true;
        guest->machine.stop(guest->machine.context, reason);
    }
}

static const struct host passing = {
    .random = pass_random,
    .add_peer = pass_add_peer,
    .remove_peer = pass_remove_peer,
    .send = pass_send,
    .ask = pass_ask,
    .reply = pass_reply,
    .is_full = pass_is_full,
    .is_way_full = pass_is_way_full,
    .set_tick = pass_set_tick,
    .set_due = member_sets_due,
    .wake = pass_wake,
    .stop = pass_stop,
};

/* The result lasts as long as the incarnation. */
static const char *join_options(const char *options, const struct guest_start *start)
{
    if (!start->arguments || start->arguments[0] == '\0') {
        return options;
    }

    size_t size = strlen(options) + strlen(start->arguments) + sizeof " ";
    char *joined = base_alloc(start->allocator, size);
    (void)snprintf(joined, size, "%s%s%s", options, options[0] != '\0' ? " " : "", start->arguments);
    return joined;
}

struct guest *guest_new(struct guest_core *core, const struct guest_start *start)
{
    struct guest *guest = base_zalloc(start->allocator, sizeof *guest);
    guest->core = core;
    guest->options = join_options(guest_options(core), start);
    guest->allocator = start->allocator;
    guest->machine = *start->host;
    guest->observer = *start->observer;
    guest->report = *start->report;
    guest->number = start->number;
    guest->life = start->life;
    guest->due_ns = HOST_NEVER;
    guest->member_due_ns = HOST_NEVER;
    guest->effects.allocator = start->allocator;
    guest->told = guest_told_nothing();
    guest_asks_init(&guest->asks, start->allocator);
    base_arena_init(&guest->arena, start->allocator);
    guest->is_raft = (guest_table(core)->flags & FL_NOT_RAFT) == 0;
    base_buffer_init(&guest->neutral.command, start->allocator);
    guest->host = passing;
    guest->host.context = guest;
    guest->config = *start->config;
    guest_engine_init(guest);
    guest->config.engine = &guest->engine;
    const struct guest_store_host store = {.context = guest,
                                           .allocator = start->allocator,
                                           .disk = start->disk,
                                           .ended = on_written};
    guest->store = guest_store_new(&store);
    guest->member = member_new(&guest->config, start->allocator, &guest->host, start->disk, start->observer);
    return guest;
}

struct member *guest_member(const struct guest *guest)
{
    return guest->member;
}

bool guest_is_standing(const struct guest *guest)
{
    return guest->is_standing;
}

/* --- inputs --- */

static void start_core(struct guest *guest)
{
    const struct fl_core *core = guest_table(guest->core);
    const struct guest_kept *kept = guest_store_kept(guest->store);
    const struct member_config *config = &guest->config;
    uint64_t peers[RAFT_MEMBERS_MAX];
    bool is_initial = false;
    for (uint32_t i = 0; i < config->peer_count; i++) {
        peers[i] = guest_id_of(base_bytes_of(config->peers[i].url));
        is_initial |= peers[i] == guest->id;
    }
    struct fl_start start = {
        .size = sizeof start,
        .id = guest->id,
        .is_new = is_initial && guest->life == 1,
        .peers = peers,
        .peer_count = config->peer_count,
        .tick_ns = config->tick_ns,
        .heartbeat_ns = config->heartbeat_ticks * config->tick_ns,
        .election_ns = config->election_ticks * config->tick_ns,
        .snapshot_entries = config->snapshot_entries,
        .kept_entries = config->catchup_entries,
        .pre_vote = config->pre_vote,
        .options = guest->options,
        .term = kept->term,
        .vote = kept->vote,
        .commit = kept->commit,
        .snapshot = kept->has_snapshot ? &kept->snapshot : NULL,
        .entries = kept->entries,
        .entry_count = kept->count,
        .shared_random = guest_run_state(guest->core)->shared_random,
        .max_inflight = config->inflight_count_max,
        .max_message = config->message_bytes_max,
        .check_quorum = config->check_quorum,
        .async_storage = config->async_storage,
        .lease_reads = config->read_lease,
    };
    guest->logged = guest_kept_last(kept);
    guest->covered = kept->snapshot.index;
    guest->unrestored = guest->is_raft ? kept->snapshot.index : 0;
    enter(guest);
    guest->node = core->start(&guest->table, &start);
    leave(guest);
}

void guest_begin(struct guest *guest, uint64_t now_ns)
{
    guest->now_ns = now_ns;
    guest_table_init(guest);
    const char *damage = guest_store_open(guest->store);
    if (damage) {
        char text[100];
        (void)snprintf(text, sizeof text, "disk: %s", damage);
        guest_stop(guest, text);
        return;
    }
    const struct guest_kept *kept = guest_store_kept(guest->store);
    guest->id = guest_id_at(guest->core, guest->number, kept->term == 0 && guest_kept_last(kept) == 0);
    guest->engine.id = guest->id;
    guest_meet(guest->core, guest->id);
    guest->is_standing = guest_store_confirm(guest->store);
    member_start(guest->member, now_ns);
    guest->observer.raft.configuration(guest->observer.raft.context, member_configuration(guest->member));
    start_core(guest);
    if (!guest->node && !guest->is_stopped) {
        guest->report.gave_up(guest->report.context, "the core's `start` failed");
        guest_stop(guest, "the core's `start` failed");
        return;
    }
    guest_go_on(guest);
}

void guest_leave(struct guest *guest, uint64_t now_ns)
{
    const struct fl_core *core = guest_table(guest->core);
    guest->now_ns = now_ns;
    guest->is_leaving = true;
    if (!core->leave) {
        guest_stop(guest, "stopped");
        return;
    }
    enter(guest);
    core->leave(guest->node);
    leave(guest);
    guest_go_on(guest);
}

static void receive_core(struct guest *guest, const struct wire_message *message)
{
    if (message->to != guest->id) { /* Addressed to an earlier member on this machine. */
        return;
    }
    const struct raft_message *raft = &message->raft;
    if (raft->type == RAFT_MSG_PROP) { /* A forwarded proposal. */
        const struct raft_entry *entry = &raft->entries[0];
        const struct guest_ask ask = {.kind = GUEST_ASK_PROPOSE,
                                      .is_forwarded = true,
                                      .refusals = (uint32_t)raft->index,
                                      .from_ns = raft->commit == 0 ? 0 : guest->now_ns + raft->commit};
        guest_asks_add(&guest->asks, &ask, (struct base_bytes){.data = entry->data, .size = entry->size});
        return;
    }
    guest->unreachable &= ~(UINT64_C(1) << (message->from % 64));
    guest->heard |= UINT64_C(1) << (message->from % 64);
    enter(guest);
    guest_table(guest->core)
        ->receive(guest->node, message->from,
                  (struct fl_bytes){.data = raft->context.data, .size = raft->context.size});
    leave(guest);
}

void guest_receive(struct guest *guest, uint64_t now_ns, uint64_t connection,
                   const struct wire_message *message)
{
    guest->now_ns = now_ns;
    if (message->kind == WIRE_RAFT) {
        member_engine_count_message(guest->member);
        receive_core(guest, message);
    } else {
        member_receive(guest->member, now_ns, connection, message);
    }
    guest_go_on(guest);
}

void guest_unreachable(struct guest *guest, uint64_t now_ns, raft_id peer)
{
    guest->now_ns = now_ns;
    guest->unreachable |= UINT64_C(1) << (peer % 64);
    guest->heard &= ~(UINT64_C(1) << (peer % 64));
}

void guest_disk_done(struct guest *guest, uint64_t now_ns, uint64_t token, enum disk_status status)
{
    guest->now_ns = now_ns;
    guest_store_done(guest->store, token, status);
    guest_go_on(guest);
}

void guest_due(struct guest *guest, uint64_t now_ns)
{
    guest->now_ns = now_ns;
    guest->due_ns = HOST_NEVER; /* The machine's timer has fired. */
    if (guest->member_due_ns <= now_ns) {
        guest->member_due_ns = HOST_NEVER;
        member_due(guest->member, now_ns);
    }
    guest_go_on(guest);
    while (!guest->is_stopped && !guest->is_standing && guest->timer_count > 0 &&
           guest->timers[0].due_ns <= now_ns) {
        const struct guest_timer timer = timer_take(guest);
        guest_call_done(guest, &timer.waiter, FL_OK);
        guest_go_on(guest);
    }
}

void guest_run(struct guest *guest, uint64_t now_ns, enum host_stage stage)
{
    guest->now_ns = now_ns;
    member_run(guest->member, now_ns, stage);
    guest_go_on(guest);
}

void guest_end(struct guest *guest)
{
    guest->is_stopped = true;
    guest_life_end(guest->core, guest->number);
}
