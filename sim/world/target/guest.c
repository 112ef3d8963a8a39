/* An external core as a target. It runs inside the built-in server, so clients and status work as
 * they do for the built-in core; lifecycle and steps go through sim/world/guest. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/world/guest/library/coverage.h"
#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/load.h"
#include "sim/world/guest/membership.h"
#include "sim/world/guest/run_state.h"
#include "sim/world/target/member_config.h"
#include "sim/world/target/target.h"
#include "sim/world/trap.h"

#include <stdlib.h>

struct guest_target {
    struct sim_target table;
    struct guest_core *core;
    bool is_repeat;
};

static void repeat(const struct sim_target *target, bool is_repeat)
{
    struct guest_target *guest = target->context;
    guest->is_repeat = is_repeat;
    guest_repeat(guest->core, is_repeat);
}

/* A repeat fills fresh memory differently, which exposes reads of uninitialised memory. */
static void begin_run(struct sim_world *world)
{
    const struct guest_target *guest = world->target->context;
    uint8_t pattern = (uint8_t)(world->seed * 0x9d + 0x5b);
    guest_run_begin(guest->core, guest->is_repeat ? (uint8_t)~pattern : pattern);

    /* JSON has 53 bits. No stream is drawn from, so the runs of a core that ignores this number stay the same. */
    guest_run_state(guest->core)->shared_random = base_hash_u64(base_hash_u64(0, world->seed), 1) >> 11;
}

/* A worker exits without ending the incarnations of its last run. */
static void conclude(struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number]->as_member.guest) {
            guest_coverage_write(number);
        }
    }
}

static void on_log(void *context, const char *text)
{
    struct sim_machine *machine = context;
    sim_emit_text(machine->world, SIM_EVENT_NOTE, machine->number, NULL, base_bytes_of(text));
}

static void on_breach(void *context, const char *text)
{
    struct sim_machine *machine = context;
    struct sim_world *world = machine->world;
    check_violate(world->check, CHECK_ADAPTER, world->now_ns, machine->number,
                  "the adapter breaks the contract: %s", text);
}

/* A failed or wiped disk justifies a fatal error; otherwise it is a bug in the core. */
static void on_gave_up(void *context, const char *reason)
{
    struct sim_machine *machine = context;
    struct sim_world *world = machine->world;
    if (!machine->is_harmed && !machine->has_forgotten) {
        check_violate(world->check, CHECK_ASSERTION, world->now_ns, machine->number,
                      "%s stopped with a fatal error: %s", machine->name, reason);
    }
}

static void on_reconfigured(void *context, uint64_t index)
{
    struct sim_machine *machine = context;
    check_reported_configuration(machine->world->check, machine->world->now_ns, machine->number, index);
}

void sim_guest_begin(struct sim_machine *machine, const struct member_config *config, uint64_t local_ns)
{
    const struct guest_target *guest = machine->world->target->context;
    const struct guest_report report = {.context = machine,
                                        .log = on_log,
                                        .breach = on_breach,
                                        .gave_up = on_gave_up,
                                        .reconfigured = on_reconfigured};
    const struct guest_start start = {
        .config = config,
        .allocator = sim_heap_allocator(machine->heap),
        .host = &machine->as_member.host,
        .disk = &machine->as_member.platter,
        .observer = &machine->as_member.observer,
        .report = &report,
        .number = machine->number,
        .life = machine->life,
        .arguments = machine->options.arguments,
    };
    machine->as_member.guest = guest_new(guest->core, &start);
    machine->as_member.member = guest_member(machine->as_member.guest);
    guest_begin(machine->as_member.guest, local_ns);
}

static void start(struct sim_machine *machine)
{
    struct sim_member_config told;
    sim_member_config_init(&told, machine);
    sim_guest_begin(machine, &told.config, sim_machine_now(machine));
}

static void stop(struct sim_machine *machine)
{
    guest_leave(machine->as_member.guest, sim_machine_now(machine));
}

static void kill_member(struct sim_machine *machine)
{
    if (machine->as_member.guest) {
        guest_end(machine->as_member.guest);
    }
    machine->as_member.guest = NULL;
    machine->as_member.member = NULL;
}

static void receive(struct sim_machine *machine, uint64_t now_ns, uint64_t connection,
                    const struct wire_message *message)
{
    if (message->kind == WIRE_RAFT) {
        sim_host_hear(machine, message->raft.from, machine->world->machines[connection >> SIM_SENDER_SHIFT]);
    }
    guest_receive(machine->as_member.guest, now_ns, connection, message);
}

static void peer_unreachable(struct sim_machine *machine, uint64_t now_ns, raft_id peer)
{
    member_unreachable(machine->as_member.member, now_ns, peer);
    guest_unreachable(machine->as_member.guest, now_ns, peer);
}

static void due(struct sim_machine *machine, uint64_t now_ns)
{
    guest_due(machine->as_member.guest, now_ns);
}

static void run_stage(struct sim_machine *machine, uint64_t now_ns, enum host_stage stage)
{
    guest_run(machine->as_member.guest, now_ns, stage);
}

static bool is_blocked(const struct sim_machine *machine)
{
    return machine->as_member.guest && guest_is_standing(machine->as_member.guest);
}

static void disk_done(struct sim_machine *machine, uint64_t token, enum disk_status status)
{
    guest_disk_done(machine->as_member.guest, sim_machine_now(machine), token, status);
}

static const struct wire_member *members(const struct sim_machine *machine, uint32_t *count)
{
    return guest_membership_list(machine->as_member.guest, count);
}

static enum sim_removal removal(const struct sim_machine *machine)
{
    const struct guest_target *guest = machine->world->target->context;
    const struct guest_change *change = guest_membership_removal(guest->core, machine->as_member.member_id);
    return !change ? SIM_NOT_REMOVED : change->is_confirmed ? SIM_REMOVED : SIM_MAYBE_REMOVED;
}

static void close_target(struct sim_target *target)
{
    free(target->context);
}

static uint64_t capabilities_of(const struct fl_core *core)
{
    return SIM_ETCD_SERVICE | SIM_CAN(INTERNALS) | SIM_CAN(EXACT_REPLAY) | SIM_CAN(INTERRUPTED_BOOTSTRAP) |
           (core->change ? SIM_CAN(CHANGE) : 0) | (core->transfer ? SIM_CAN(TRANSFER) : 0) |
           (core->flags & FL_UNORDERED ? SIM_CAN(DATAGRAMS) : 0) |
           (core->flags & FL_STABLE_LEADER ? SIM_CAN(STABLE_LEADER) : 0);
}

struct sim_target *sim_target_guest(struct guest_core *core)
{
    struct guest_target *guest = sim_allocate(sizeof *guest);
    struct sim_target *target = &guest->table;
    guest->core = core;
    guest_within_on_broken(sim_trap_broken);
    *target = sim_target_builtin;
    target->name = "this core";
    target->context = guest;
    target->capabilities =
        capabilities_of(guest_table(core)) | (guest_reports_state(core) ? SIM_CAN(STATE) : 0);
    target->observations = CHECK_SEES_EXTERNAL_CORE;
    if (guest_table(core)->flags & FL_NOT_RAFT) {
        target->observations &= ~(uint32_t)(CHECK_SEES_RAFT_STATE | CHECK_SEES_DISK);
    }
    target->members = members;
    target->removal = removal;
    target->begin_run = begin_run;
    target->conclude = conclude;
    target->repeat = repeat;
    target->close = close_target;
    target->start = start;
    target->stop = stop;
    target->kill = kill_member;
    target->receive = receive;
    target->peer_unreachable = peer_unreachable;
    target->due = due;
    target->stage = run_stage;
    target->is_blocked = is_blocked;
    target->disk_done = disk_done;
    return target;
}

void sim_core_overdue(void)
{
    if (guest_within()) {
        guest_within_broken(SIM_CORE_ENDLESS);
    }
    sim_trap_overdue(SIM_CORE_ENDLESS);
}
