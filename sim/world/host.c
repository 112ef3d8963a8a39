/* The table through which a member sees its machine: what it asks is recorded in the
 * outbox. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "sim/world/data/durations.h"
#include "sim/world/steps/steps.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static uint64_t host_random(void *context)
{
    struct sim_machine *machine = context;
    return sim_random_u64(&machine->as_member.random_raft);
}

/* The digits from `*at` on, which moves behind them. */
static uint32_t number_at(struct base_bytes text, size_t *at)
{
    uint32_t number = 0;
    for (; *at < text.size && text.data[*at] >= '0' && text.data[*at] <= '9'; (*at)++) {
        number = number * 10 + (uint32_t)(text.data[*at] - '0');
    }
    return number;
}

/* "http://m3:2380" is machine 3, "http://m3-1:2380" the same once it has moved; of several
 * places the first. */
static uint32_t number_of_url(const struct sim_world *world, struct base_bytes url, uint32_t *address)
{
    *address = 0;
    if (base_bytes_equal(url, base_bytes_of(SIM_REGISTRY_URL))) {
        return world->registry;
    }
    if (url.size < 9 || memcmp(url.data, "http://m", 8) != 0) {
        return 0;
    }
    size_t at = 8;
    uint32_t number = number_at(url, &at);
    if (at < url.size && url.data[at] == '-') {
        at++;
        *address = number_at(url, &at);
    }
    return number <= world->member_count ? number : 0;
}

static void host_add_peer(void *context, raft_id id, struct base_bytes url)
{
    struct sim_machine *machine = context;
    uint32_t address = 0;
    uint32_t number = number_of_url(machine->world, url, &address);
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        if (machine->as_member.peers[i].id == id) {
            machine->as_member.peers[i].number = number;
            machine->as_member.peers[i].address = address;
            return;
        }
    }
    if (number != 0 && machine->as_member.peer_count < SIM_MEMBERS_MAX) {
        machine->as_member.peers[machine->as_member.peer_count++] =
            (struct sim_peer){.id = id, .number = number, .address = address};
    }
}

void sim_host_hear(struct sim_machine *machine, raft_id id, const struct sim_machine *peer)
{
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        if (machine->as_member.peers[i].id == id) {
            return;
        }
    }
    char url[32];
    sim_member_url(machine->world, peer->number, url);
    host_add_peer(machine, id, base_bytes_of(url));
}

static void host_remove_peer(void *context, raft_id id)
{
    struct sim_machine *machine = context;
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        if (machine->as_member.peers[i].id == id) {
            machine->as_member.peer_count--;
            memmove(&machine->as_member.peers[i], &machine->as_member.peers[i + 1],
                    (machine->as_member.peer_count - i) * sizeof machine->as_member.peers[0]);
            return;
        }
    }
}

/* Pass a point; false when the process is over by now. */
bool sim_machine_pass(struct sim_machine *machine, const struct sim_point *point)
{
    struct sim_world *world = machine->world;
    if (world->steps && point->verb == SIM_VERB_SEND && point->when == SIM_POINT_AFTER) {
        sim_steps_note_output(machine, point->peer, sim_coverage_message_text((uint32_t)__builtin_ctzll(point->kinds)));
    }
    if (world->reach && machine->doom == SIM_DOOM_NONE) {
        bool was_reached = world->is_reached;
        world->is_reached = true;
        world->reach(world->reach_context, point);
        world->is_reached = was_reached;
    }
    return machine->doom == SIM_DOOM_NONE;
}

void sim_machine_notice(struct sim_machine *machine, enum sim_point_verb verb, uint64_t kinds, uint64_t term,
                        uint64_t index)
{
    const struct sim_point point = {.when = SIM_POINT_AT,
                                    .verb = verb,
                                    .kinds = kinds,
                                    .machine = machine->number,
                                    .term = term,
                                    .index = index};
    (void)sim_machine_pass(machine, &point);
}

static void outbox_put(struct sim_machine *machine, struct sim_frame *frame)
{
    const struct wire_message *message = frame->message;
    bool is_raft = message->kind == WIRE_RAFT;
    struct sim_point point = {
        .when = SIM_POINT_BEFORE,
        .verb = SIM_VERB_SEND,
        .kinds = sim_point_message(message->kind, is_raft ? message->raft.type : 0),
        .machine = machine->number,
        .peer = frame->to,
        .term = is_raft ? message->raft.term : 0,
        .index = is_raft ? message->raft.index : 0,
    };
    if (!sim_machine_pass(machine, &point)) {
        sim_frame_free(machine->world, frame);
        return;
    }
    if (message->kind == WIRE_SNAPSHOT_CHUNK) {
        sim_frame_window(machine->world, frame);
    }
    frame->next = NULL;
    *machine->outbox_end = frame;
    machine->outbox_end = &frame->next;
    point.when = SIM_POINT_AFTER;
    (void)sim_machine_pass(machine, &point);
}

static bool lives_there(const struct sim_world *world, const struct sim_peer *peer)
{
    return peer->number != 0 && world->machines[peer->number] &&
           world->machines[peer->number]->address == peer->address;
}

bool sim_host_knows(const struct sim_machine *machine, const struct sim_machine *peer)
{
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        if (machine->as_member.peers[i].number == peer->number &&
            lives_there(machine->world, &machine->as_member.peers[i])) {
            return true;
        }
    }
    return false;
}

/* Where a peer lives; 0: its address is nobody's, or our own. Raft's messages go over
 * streams that their receiver has opened (etcd: rafthttp's streamReader), so whoever has
 * moved gets them as long as it knows where we are; snapshots it does not get. */
static uint32_t number_of_peer(const struct sim_machine *machine, raft_id id, bool is_stream)
{
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        const struct sim_peer *peer = &machine->as_member.peers[i];
        if (peer->id != id) {
            continue;
        }
        if (peer->number == machine->number || peer->number == 0) {
            return 0;
        }
        bool is_reached = lives_there(machine->world, peer) ||
                          (is_stream && sim_host_knows(machine->world->machines[peer->number], machine));
        return is_reached ? peer->number : 0;
    }
    return 0;
}

/* Each question has a connection of its own. */
static uint64_t question_connection(const struct sim_machine *machine, uint64_t number)
{
    return (uint64_t)(machine->life & SIM_LIFE_MASK) << SIM_QUESTION_BITS |
           (number & ((UINT64_C(1) << SIM_QUESTION_BITS) - 1));
}

static void host_send(void *context, raft_id to, const struct wire_message *message)
{
    struct sim_machine *machine = context;
    /* etcd passes a change of the membership on as a proposal, one of Raft's messages. */
    bool is_stream = message->kind == WIRE_RAFT || message->kind == WIRE_CHANGE_FORWARD;
    uint32_t number = number_of_peer(machine, to, is_stream);
    if (number != 0 && message->kind == WIRE_RAFT &&
        !sim_data_admit(machine, machine->world->machines[number], &message->raft)) {
        return;
    }
    uint64_t connection = 0;
    if (message->kind == WIRE_LEASE_FORWARD) {
        connection = question_connection(machine, message->request.id);
    }
    if (number != 0) {
        outbox_put(machine, sim_frame_new(machine->world, machine->number, number, connection, message));
    }
}

static bool host_is_way_full(void *context, raft_id to)
{
    struct sim_machine *machine = context;
    uint32_t number = number_of_peer(machine, to, false);
    return number != 0 && (sim_data_is_arriving(machine->world->machines[number]) ||
                           sim_stream_is_full(machine->world, machine->number, number));
}

static void host_ask(void *context, struct base_bytes url, uint64_t number,
                     const struct wire_message *message)
{
    struct sim_machine *machine = context;
    struct sim_peer asked = {0};
    asked.number = number_of_url(machine->world, url, &asked.address);
    uint32_t to = asked.number;
    if (to == 0 || to == machine->number ||
        !(to == machine->world->registry || lives_there(machine->world, &asked))) {
        return; /* Nobody will ever answer there. */
    }
    machine->as_member.asked_number = number;
    machine->as_member.asked_whom = to;
    uint64_t connection = question_connection(machine, number);
    outbox_put(machine, sim_frame_new(machine->world, machine->number, to, connection, message));
}

static void host_reply(void *context, uint64_t connection, const struct wire_message *message)
{
    struct sim_machine *machine = context;
    uint32_t to = (uint32_t)(connection >> 40);
    uint64_t number = connection & ((UINT64_C(1) << 40) - 1);
    assert(to >= 1 && to <= machine->world->machine_count);
    bool is_open = to <= machine->world->member_count;
    for (uint32_t i = 0; i < machine->as_member.connection_count && !is_open; i++) {
        is_open = machine->as_member.connections[i].client == to &&
                  machine->as_member.connections[i].number == number;
    }
    if (is_open) {
        struct sim_frame *frame = sim_frame_new(machine->world, machine->number, to, number, message);
        if (to > machine->world->member_count) {
            sim_frame_window(machine->world, frame);
        }
        outbox_put(machine, frame);
    }
}

static bool host_is_full(void *context, uint64_t connection)
{
    struct sim_machine *machine = context;
    uint32_t client = (uint32_t)(connection >> 40);
    bool is_full = sim_stream_is_full(machine->world, machine->number, client);
    if (is_full) {
        sim_link_of(machine->world, machine->number, client)->full_ns = machine->world->now_ns;
    }
    return is_full;
}

static void host_set_tick(void *context, uint64_t ticks)
{
    struct sim_machine *machine = context;
    uint64_t number = ticks > UINT64_MAX / 2 ? UINT64_MAX : machine->as_member.ticks_told + ticks;
    if (number == machine->as_member.tick_due && machine->as_member.tick_timer.due_ns != UINT64_MAX) {
        return;
    }
    machine->as_member.tick_due = number;
    uint64_t due_ns = UINT64_MAX;
    uint64_t first_ns = machine->as_member.tick_base_ns + machine->as_member.tick_ns;
    if (number != UINT64_MAX && number <= (UINT64_MAX - first_ns) / machine->as_member.tick_ns) {
        due_ns = sim_clock_true(&machine->clock, first_ns + (number - 1) * machine->as_member.tick_ns);
    }
    if (due_ns < machine->as_member.stalled_until_ns) {
        due_ns = machine->as_member.stalled_until_ns;
    }
    sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK, due_ns);
}

static void host_set_due(void *context, uint64_t due_ns)
{
    struct sim_machine *machine = context;
    sim_timer_set(machine, &machine->due_timer, SIM_ITEM_DUE,
                  due_ns == HOST_NEVER ? UINT64_MAX : sim_clock_true(&machine->clock, due_ns));
}

static void host_wake(void *context, enum host_stage stage)
{
    struct sim_machine *machine = context;
    if ((machine->as_member.woken & 1u << stage) != 0 || machine->doom != SIM_DOOM_NONE) {
        return;
    }
    machine->as_member.woken |= 1u << stage;
    struct sim_work work = {.kind = SIM_WORK_STAGE, .value = stage};
    sim_machine_later(machine, &work);
}

static void host_stop(void *context, struct base_bytes reason)
{
    struct sim_machine *machine = context;
    if (machine->doom != SIM_DOOM_NONE) {
        return; /* Nobody is there any more to say so. */
    }
    machine->is_stopping = true;
    machine->end = member_end_of(reason);
    snprintf(machine->exit, sizeof machine->exit, "%.*s", (int)reason.size, (const char *)reason.data);
    sim_emit_text(machine->world, SIM_EVENT_STOPPED, machine->number, NULL, reason);
}

void sim_host_init(struct sim_machine *machine)
{
    machine->as_member.host = (struct host){
        .context = machine,
        .random = host_random,
        .add_peer = host_add_peer,
        .remove_peer = host_remove_peer,
        .send = host_send,
        .ask = host_ask,
        .reply = host_reply,
        .is_full = host_is_full,
        .is_way_full = host_is_way_full,
        .set_tick = host_set_tick,
        .set_due = host_set_due,
        .wake = host_wake,
        .stop = host_stop,
    };
}
