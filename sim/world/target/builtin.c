/* The built-in core as a target. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/target/guarded.h"
#include "sim/world/target/member_config.h"
#include "sim/world/target/target.h"

static void start(struct sim_machine *machine)
{
    struct sim_member_config told;
    sim_member_config_init(&told, machine);
    machine->as_member.member =
        member_new(&told.config, sim_heap_allocator(machine->heap), &machine->as_member.host,
                   &machine->as_member.platter, &machine->as_member.observer);
    member_start(machine->as_member.member, sim_machine_now(machine));
}

static void stop(struct sim_machine *machine)
{
    member_leave(machine->as_member.member, sim_machine_now(machine));
}

static void kill_member(struct sim_machine *machine)
{
    machine->as_member.member = NULL; /* The world resets the member's heap. */
}

static void receive(struct sim_machine *machine, uint64_t now_ns, uint64_t connection,
                    const struct wire_message *message)
{
    member_receive(machine->as_member.member, now_ns, connection, message);
}

static void peer_unreachable(struct sim_machine *machine, uint64_t now_ns, raft_id peer)
{
    member_unreachable(machine->as_member.member, now_ns, peer);
}

static void due(struct sim_machine *machine, uint64_t now_ns)
{
    member_due(machine->as_member.member, now_ns);
}

static void run_stage(struct sim_machine *machine, uint64_t now_ns, enum host_stage stage)
{
    member_run(machine->as_member.member, now_ns, stage);
}

static void disk_done(struct sim_machine *machine, uint64_t token, enum disk_status status)
{
    member_disk_done(machine->as_member.member, sim_machine_now(machine), token, status);
}

static void client_send(struct sim_machine *client, uint32_t member, uint64_t connection,
                        const struct wire_message *message)
{
    struct sim_frame *frame = sim_frame_new(client->world, client->number, member, connection, message);
    *client->outbox_end = frame;
    client->outbox_end = &frame->next;
}

static void get_status(const struct sim_machine *machine, struct member_status *out)
{
    member_get_status(machine->as_member.member, out);
}

static const struct raft_conf_state *configuration(const struct sim_machine *machine)
{
    return member_configuration(machine->as_member.member);
}

static const struct wire_member *members(const struct sim_machine *machine, uint32_t *count)
{
    return member_list(machine->as_member.member, count);
}

static bool term_at(const struct sim_machine *machine, raft_index index, raft_term *term)
{
    return member_term_at(machine->as_member.member, index, term) == RAFT_OK;
}

static uint64_t hash(const struct sim_machine *machine, bool with_membership)
{
    return with_membership ? member_state_hash(machine->as_member.member)
                           : member_store_hash(machine->as_member.member);
}

static enum base_status read_backup(const struct sim_world *world, struct base_bytes file,
                                    struct member_backup_info *out)
{
    (void)world;
    return member_backup_read(file, out);
}

static bool enable_point(struct sim_world *world, const struct sim_point_match *match)
{
    (void)world;
    return match->verb != SIM_VERB_SYSCALL && match->verb != SIM_VERB_FUNCTION &&
           match->verb != SIM_VERB_SITE;
}

const struct sim_target sim_target_builtin = {
    .name = "the built-in core",
    .capabilities = ~(SIM_CAN(PROCESSES) | SIM_CAN(TLS) | SIM_CAN(AUTH) | SIM_CAN(LOGS) | SIM_CAN(SETS) |
                      SIM_CAN(QUEUES) | SIM_CAN(OPERATIONS) | SIM_CAN(FILE_DAMAGE) |
                      SIM_CAN(SEVERAL_LEADERS) | SIM_CAN(NATIVE) | SIM_CAN(COMPACT)),
    .observations = CHECK_SEES_BUILT_IN,
    .snapshot_directory = "snap",
    .start = start,
    .stop = stop,
    .kill = kill_member,
    .receive = receive,
    .peer_unreachable = peer_unreachable,
    .due = due,
    .stage = run_stage,
    .disk_done = disk_done,
    .client_send = client_send,
    .status = get_status,
    .configuration = configuration,
    .members = members,
    .term_at = term_at,
    .hash = hash,
    .read_backup = read_backup,
    .enable_point = enable_point,
    .perform = sim_guarded_perform,
    .rules = SIM_GUARDED_RULES,
};
