/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/data/durations.h"

#include "core/member/database.h"
#include "sim/world/disk/bandwidth.h"

#include <assert.h>

enum {
    INDEX_BYTES_PER_SECOND = 500 << 20, /* etcd rebuilds its index of keys from the whole database. */
    DEFRAGMENT_STEP_BYTES = 64 * 1024,  /* See core/member/database.c. */
    ALLOWED_TRANSFERS =
        4, /* A cold start, a snapshot, and a second one if the log has moved on; and a margin. */
    LONG_BACKLOG_NS = 100000000,
};

static uint64_t greater(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

uint64_t sim_data_modelled_bytes(const struct sim_world *world)
{
    return sim_world_can(world, SIM_CAN_MODEL) ? world->options.data.size_bytes : 0;
}

static uint64_t indexing_ns(const struct sim_machine *machine)
{
    uint32_t speed = machine->world->options.cpu.speed_thousandths;
    uint64_t usual_ns = sim_transfer_ns(machine->world->options.data.size_bytes, INDEX_BYTES_PER_SECOND);
    return usual_ns / (speed != 0 ? speed : SIM_USUAL_PACE) * machine->slow_thousandths;
}

/* --- the member's own disk --- */

uint64_t sim_data_prepare_start(struct sim_machine *machine)
{
    struct sim_member_state *member = &machine->as_member;
    uint64_t size_bytes = sim_data_modelled_bytes(machine->world);
    if (size_bytes == 0) {
        return 0;
    }

    member->data_term = 0;
    member->data_arrival_ns = 0;
    bool is_empty = !machine->has_started || machine->is_wiped;
    if (is_empty) {
        member->has_data = !member->boot.state || strcmp(member->boot.state, "existing") != 0;
    }
    if (!member->has_data || (is_empty && !member->restore)) {
        return 0;
    }

    bool uses_disk = !machine->is_powered || member->restore;
    return sim_disk_transfer(machine->disk, 0, uses_disk ? size_bytes : 0) + indexing_ns(machine);
}

void sim_data_wait(struct sim_machine *machine, uint64_t duration_ns)
{
    if (duration_ns == 0) {
        return;
    }
    machine->busy_until_ns = greater(machine->busy_until_ns, machine->world->now_ns + duration_ns);
    sim_disturb(machine, machine->busy_until_ns);

    /* Otherwise it would get all of these ticks at once, and campaign before it has read the leader's heartbeats. */
    if (machine->as_member.stalled_until_ns == 0) {
        machine->as_member.stalled_local_ns = sim_machine_now(machine);
    }
    machine->as_member.stalled_until_ns =
        greater(machine->as_member.stalled_until_ns, machine->busy_until_ns);
}

void sim_data_note_read(struct sim_machine *machine, disk_file file, uint64_t offset, uint64_t size_bytes)
{
    if (sim_disk_bandwidth(machine->disk) != 0) {
        uint64_t missing_bytes = sim_disk_cache_range(machine->disk, file, offset, size_bytes);
        sim_data_wait(machine, sim_disk_transfer(machine->disk, file, missing_bytes));
    }
}

void sim_data_note_write(struct sim_machine *machine)
{
    uint64_t backlog_ns = sim_disk_backlog_ns(machine->disk);
    if (backlog_ns > SIM_USUAL_BACKLOG_NS) {
        sim_disturb(machine, machine->world->now_ns + backlog_ns);
    }
}

uint64_t sim_data_apply_ns(const struct sim_machine *machine)
{
    if (!member_is_defragmenting(machine->as_member.member)) {
        return 0;
    }
    return sim_transfer_ns(DEFRAGMENT_STEP_BYTES, sim_disk_bandwidth(machine->disk));
}

/* --- from the leader to a follower --- */

/* The follower writes while it receives, so the slowest of window, link and disk decides. */
static uint64_t transfer_ns(const struct sim_machine *from, const struct sim_machine *to)
{
    const struct sim_world *world = from->world;
    const struct sim_link_options *there = sim_options_of(world, &from->out[to->number]);
    const struct sim_link_options *back = sim_options_of(world, &to->out[from->number]);
    uint64_t size_bytes = world->options.data.size_bytes;
    assert(size_bytes > 0);

    uint64_t round_ns =
        sim_dist_at(&there->latency, UINT64_MAX / 2) + sim_dist_at(&back->latency, UINT64_MAX / 2);
    uint64_t duration_ns = size_bytes / world->options.cluster.socket_buffer_bytes * round_ns;
    duration_ns = greater(duration_ns, sim_transfer_ns(size_bytes, there->bandwidth_bytes));
    duration_ns = greater(duration_ns, sim_transfer_ns(size_bytes, sim_disk_bandwidth(to->disk)));
    return duration_ns + indexing_ns(to);
}

uint64_t sim_data_allowance_ns(const struct sim_world *world)
{
    uint64_t longest_ns = 0;
    for (uint32_t from = 1; world->options.data.size_bytes > 0 && from <= world->member_count; from++) {
        for (uint32_t to = 1; to <= world->member_count; to++) {
            longest_ns = greater(longest_ns, transfer_ns(world->machines[from], world->machines[to]));
        }
    }
    return ALLOWED_TRANSFERS * longest_ns;
}

static void begin_transfer(const struct sim_machine *from, struct sim_machine *to, raft_term term)
{
    to->as_member.data_term = term;
    to->as_member.data_arrival_ns = to->world->now_ns + transfer_ns(from, to);
    sim_disturb(to, to->as_member.data_arrival_ns);
}

bool sim_data_admit(const struct sim_machine *from, struct sim_machine *to,
                    const struct raft_message *message)
{
    struct sim_member_state *member = &to->as_member;
    if (sim_data_modelled_bytes(from->world) == 0 || !to->is_alive) {
        return true;
    }

    bool is_snapshot = message->type == RAFT_MSG_SNAP;
    bool is_first_append = message->type == RAFT_MSG_APP && message->index == 0 && !member->has_data;
    bool is_new_leader = message->term > member->data_term;
    /* A snapshot takes over a transfer that began before the leader compacted its log. */
    if (is_snapshot ? is_new_leader || !sim_data_is_arriving(to) : is_first_append && is_new_leader) {
        begin_transfer(from, to, message->term);
    }

    member->has_data |= member->data_term != 0 && !sim_data_is_arriving(to);
    return !is_first_append || member->has_data;
}

bool sim_data_is_arriving(const struct sim_machine *machine)
{
    return machine->as_member.data_arrival_ns > machine->world->now_ns;
}

bool sim_data_is_busy(const struct sim_machine *machine)
{
    bool is_loading = sim_data_modelled_bytes(machine->world) > 0 &&
                      machine->busy_until_ns > machine->world->now_ns + LONG_BACKLOG_NS;
    return is_loading || sim_data_is_arriving(machine) ||
           sim_disk_backlog_ns(machine->disk) > LONG_BACKLOG_NS;
}
