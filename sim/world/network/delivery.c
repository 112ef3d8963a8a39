/* Delivery of frames to a machine: losses at arrival, client connections, and dispatch to the
 * member, the client or the discovery service. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "sim/base/memory.h"
#include "sim/world/network/message_type.h"
#include "sim/world/network/retransmission.h"

#include <string.h>

static uint64_t connection_of(const struct sim_frame *frame)
{
    /* Never 0, and tells apart a client's connections one after the other. */
    return (uint64_t)frame->from << SIM_SENDER_SHIFT |
           (frame->connection & ((UINT64_C(1) << SIM_SENDER_SHIFT) - 1));
}

static struct sim_connection *connection_find(struct sim_machine *machine, const struct sim_frame *frame)
{
    for (uint32_t i = 0; i < machine->as_member.connection_count; i++) {
        struct sim_connection *connection = &machine->as_member.connections[i];
        if (connection->client == frame->from && connection->number == frame->connection) {
            return connection;
        }
    }
    return NULL;
}

static void connection_open(struct sim_machine *machine, const struct sim_frame *frame)
{
    machine->as_member.connections =
        sim_grow(machine->as_member.connections, &machine->as_member.connection_capacity,
                 machine->as_member.connection_count + 1, sizeof *machine->as_member.connections);
    machine->as_member.connections[machine->as_member.connection_count++] =
        (struct sim_connection){.client = frame->from, .number = frame->connection};
}

static void connection_close(struct sim_machine *machine, struct sim_connection *connection)
{
    uint32_t slot = (uint32_t)(connection - machine->as_member.connections);
    check_hung_up(machine->world->check, machine->number, connection->client);
    machine->as_member.connection_count--;
    memmove(connection, connection + 1, (machine->as_member.connection_count - slot) * sizeof *connection);
}

static void send_to_client(struct sim_machine *machine, const struct sim_connection *connection,
                           enum wire_kind kind)
{
    const struct wire_message message = {.kind = kind, .refusal.status = BASE_TOO_MANY_REQUESTS};
    sim_network_send(machine->world, sim_frame_new(machine->world, machine->number, connection->client,
                                                   connection->number, &message));
}

/* etcd's gRPC server ends a connection without streams at its fourth ping since the last reply (grpc-go: handlePing).
 * It also limits pings to one in 5 s, but a client sends real ones at most every 10 s. */
static void enforce_ping_policy(struct sim_machine *machine, struct sim_connection *connection,
                                const struct wire_message *message)
{
    enum { IDLE_PINGS_MAX = 3 };
    if (message->kind == WIRE_REQUEST) {
        connection->idle_ping_count = 0;
        connection->has_renewals |= message->request.is_streamed;
        connection->watch_count += message->request.kind == WIRE_WATCH_CREATE;
        connection->watch_count -= message->request.kind == WIRE_WATCH_CANCEL && connection->watch_count > 0;
    }

    bool is_idle = connection->watch_count == 0 && !connection->has_renewals;
    bool is_real_ping =
        message->kind == WIRE_PING && !machine->world->machines[connection->client]->as_client.has_fast_pings;
    if (is_real_ping && is_idle && ++connection->idle_ping_count > IDLE_PINGS_MAX) {
        send_to_client(machine, connection, WIRE_REFUSAL);
        send_to_client(machine, connection, WIRE_GOODBYE);
    }
}

/* A member accepts a client's frame only on an open connection. */
static bool admit(struct sim_machine *machine, const struct sim_frame *frame)
{
    struct sim_connection *connection = connection_find(machine, frame);
    if (frame->message->kind == WIRE_HELLO) {
        if (!connection) {
            connection_open(machine, frame);
        }
        return true;
    }
    if (!connection) {
        if (frame->message->kind != WIRE_GOODBYE) {
            sim_network_reset(machine->world, machine->number, frame->from, frame->connection);
        }
        return false;
    }
    if (frame->message->kind == WIRE_GOODBYE) {
        connection_close(machine, connection);
    } else {
        enforce_ping_policy(machine, connection, frame->message);
    }
    return true;
}

static void emit_receive(struct sim_machine *machine, const struct sim_frame *frame)
{
    struct sim_world *world = machine->world;
    if (frame->is_reset) {
        sim_emit(world, SIM_EVENT_RESET, machine->number, (uint64_t[]){frame->from});
    } else if (frame->message->kind == WIRE_RAFT) {
        const struct raft_message *raft = &frame->message->raft;
        world->recorder.message = raft;
        sim_emit(world, SIM_EVENT_RECEIVE, machine->number,
                 (uint64_t[]){frame->from, sim_event_message_type(raft), raft->term, raft->index,
                              raft->commit});
    } else {
        sim_emit(world, SIM_EVENT_RECEIVE_STREAM, machine->number,
                 (uint64_t[]){frame->from, frame->message->kind});
    }
}

static uint64_t peer_id(const struct sim_machine *machine, uint32_t number)
{
    for (uint32_t i = 0; i < machine->as_member.peer_count; i++) {
        if (machine->as_member.peers[i].number == number) {
            return machine->as_member.peers[i].id;
        }
    }
    return RAFT_NONE;
}

/* Returns false if the scenario killed the process at this point. */
static bool receive_point(struct sim_machine *machine, const struct sim_frame *frame,
                          enum sim_point_when when)
{
    if (machine->world->reach && machine->doom == SIM_DOOM_NONE) {
        const struct wire_message *message = frame->message;
        const struct sim_point point = {
            .when = when,
            .verb = SIM_VERB_RECEIVE,
            .kinds = sim_point_message(message->kind, message->kind == WIRE_RAFT ? message->raft.type : 0),
            .machine = machine->number,
            .peer = frame->from,
            .term = message->kind == WIRE_RAFT ? message->raft.term : 0,
            .index = message->kind == WIRE_RAFT ? message->raft.index : 0,
        };
        return sim_machine_pass(machine, &point);
    }
    return machine->doom == SIM_DOOM_NONE;
}

/* A peer's process ended, or a query to it was refused. */
static void receive_peer_reset(struct sim_machine *machine, const struct sim_frame *frame, uint64_t local_ns)
{
    uint64_t number = frame->connection & ((UINT64_C(1) << SIM_QUESTION_BITS) - 1);
    if (number == 0 && frame->from == machine->as_member.asked_whom) {
        number = machine->as_member.asked_number;
    }
    if (number != 0) {
        member_unanswered(machine->as_member.member, local_ns, number);
    }
    uint64_t id = frame->connection == 0 ? peer_id(machine, frame->from) : RAFT_NONE;
    if (id != RAFT_NONE) {
        machine->world->target->peer_unreachable(machine, local_ns, id);
    }
}

static bool is_peer(const struct sim_world *world, uint32_t number)
{
    return world->machines[number]->role != SIM_ROLE_CLIENT;
}

/* A peer is gone, or a client's connection is broken. */
static void receive_reset(struct sim_machine *machine, const struct sim_frame *frame, uint64_t local_ns)
{
    if (is_peer(machine->world, frame->from)) {
        receive_peer_reset(machine, frame, local_ns);
        return;
    }
    struct sim_connection *connection = connection_find(machine, frame);
    if (connection) {
        const struct wire_message goodbye = {.kind = WIRE_GOODBYE};
        connection_close(machine, connection);
        machine->world->target->receive(machine, local_ns, connection_of(frame), &goodbye);
    }
}

void sim_machine_receive(struct sim_machine *machine, struct sim_frame *frame, uint64_t local_ns)
{
    struct sim_world *world = machine->world;
    emit_receive(machine, frame);
    if (frame->message) {
        const struct sim_machine *sender = world->machines[frame->from];
        uint32_t kind = sim_coverage_message(frame->message);
        world->coverage.passed[kind][sim_station_of(sender)][sim_station_of(machine)]++;
    }
    if (machine->role == SIM_ROLE_DISCOVERY) {
        sim_registry_arrive(machine, frame);
    } else if (machine->role == SIM_ROLE_CLIENT) {
        sim_client_arrive(machine, frame);
    } else if (frame->is_reset) {
        receive_reset(machine, frame, local_ns);
    } else if (!receive_point(machine, frame, SIM_POINT_BEFORE)) {
        /* Killed before it could take it. */
    } else if (is_peer(world, frame->from)) {
        if (!machine->as_member.is_booting && sim_world_can(world, SIM_CAN_RAFT_MESSAGES)) {
            check_receive(world->check, world->now_ns, machine->number, frame->from, frame->message);
        }
        world->target->receive(machine, local_ns, connection_of(frame), frame->message);
    } else if (admit(machine, frame)) {
        if (frame->message->kind == WIRE_REQUEST) {
            machine->as_member.served++;
            sim_cover_asked(machine, &frame->message->request);
        }
        if (!machine->as_member.is_booting) {
            check_receive(world->check, world->now_ns, machine->number, frame->from, frame->message);
        }
        world->target->receive(machine, local_ns, connection_of(frame), frame->message);
    }
    if (sim_is_member(machine) && !frame->is_reset) {
        (void)receive_point(machine, frame, SIM_POINT_AFTER);
    }
    sim_frame_free(world, frame);
}

/* A machine without power acknowledges nothing, so the client's kernel retransmits after 200 ms,
 * 400 ms and so on. Once the machine is back, the client gets a reset. */
static bool maybe_retransmit(struct sim_machine *machine, struct sim_frame *frame)
{
    enum { ATTEMPTS_MAX = 10 }; /* Nearly four minutes. */
    bool is_kept = !frame->is_reset && !machine->is_powered && frame->attempts < ATTEMPTS_MAX &&
                   (frame->message->kind == WIRE_REQUEST || frame->message->kind == WIRE_PING) &&
                   !sim_is_member(machine->world->machines[frame->from]) && frame->connection != 0;
    if (is_kept) {
        uint64_t pause_ns = UINT64_C(200000000) << frame->attempts++;
        sim_push(machine->world, machine->world->now_ns + pause_ns, SIM_ITEM_FRAME, machine->number, frame,
                 0);
    }
    return is_kept;
}

/* A reply uses the connection of its query, so it never reaches a later incarnation. */
static bool is_for_earlier_incarnation(const struct sim_machine *machine, const struct sim_frame *frame)
{
    bool is_answer = frame->message &&
                     (frame->message->kind == WIRE_PEER_ANSWER || frame->message->kind == WIRE_LEASE_ANSWER);
    return is_answer && frame->connection != 0 &&
           frame->connection >> SIM_QUESTION_BITS != (machine->life & SIM_LIFE_MASK);
}

void sim_machine_arrive(struct sim_machine *machine, struct sim_frame *frame)
{
    struct sim_world *world = machine->world;
    if (frame->is_packet) {
        if (!sim_frame_is_lost(world, frame) && !frame->is_corrupt) {
            world->target->packet(machine, sim_packet_bytes(frame));
        }
        sim_frame_free(world, frame);
        return;
    }
    const struct sim_link *link = sim_link_of(world, frame->from, frame->to);
    if (sim_retransmission_is_on(world) || link->stalls || sim_options_of(world, link)->mtu_bytes != 0) {
        sim_retransmission_arrive(world, frame);
    } else {
        sim_machine_deliver(machine, frame);
    }
}

void sim_machine_deliver(struct sim_machine *machine, struct sim_frame *frame)
{
    struct sim_world *world = machine->world;
    if (!machine->is_powered && !sim_frame_is_lost(world, frame) && maybe_retransmit(machine, frame)) {
        return;
    }
    bool is_lost =
        sim_frame_is_lost(world, frame) || !machine->is_powered || is_for_earlier_incarnation(machine, frame);
    if (!is_lost && !machine->is_alive) {
        if (frame->connection != 0 && !frame->is_reset) {
            /* No process listens, so the connection is refused. */
            sim_network_reset(world, machine->number, frame->from, frame->connection);
        }
        is_lost = true;
    }
    if (is_lost || !sim_stream_arrive(world, frame)) {
        sim_frame_free(world, frame);
        return;
    }
    struct sim_work work = {.kind = SIM_WORK_FRAME, .frame = frame};
    sim_machine_input(machine, &work);
}
