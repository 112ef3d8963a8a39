/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/patterns.h"

#include "sim/world/inside.h"
#include "sim/world/programs/processes.h"

static bool is_in_effect(const struct sim_world *world, const struct sim_fault_entry *entry)
{
    return entry->to_ns > world->now_ns || entry->from_ns == world->now_ns;
}

static bool is_open(const struct sim_world *world, enum sim_fault_kind kind, uint32_t machine, uint32_t peer)
{
    const struct sim_fault_record *record = world->faults;
    for (uint32_t slot = record->count; slot-- > 0;) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        if (entry->kind == kind && entry->machine == machine && entry->peer == peer &&
            entry->to_ns == UINT64_MAX) {
            return true;
        }
    }
    return false;
}

/* Is the victim the last machine of its role that runs, and did this kind of fault take down most of them?
 * It need not be all, since a fuzzer cannot kill a member that another fault has killed before. */
static bool completes_outage(const struct sim_world *world, const struct sim_fault_entry *newest)
{
    const struct sim_machine *victim = sim_machine_at(world, newest->machine);
    uint32_t hit_count = 1;
    uint32_t other_count = 0;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        bool has_own_machine = sim_host_of(world, machine->number) == machine->number;
        if (machine == victim || machine->role != victim->role || !has_own_machine) {
            continue;
        }
        if (machine->is_alive) {
            return false;
        }
        if (is_open(world, newest->kind, machine->number, 0)) {
            hit_count++;
        } else if (machine->killed_by != SIM_DOOM_NONE && !machine->is_wiped) {
            other_count++;
        }
    }
    return victim->disk && hit_count > other_count;
}

static bool are_all_deleted(const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (!is_open(world, SIM_KIND_DELETE, number, 0)) {
            return false;
        }
    }
    return true;
}

static bool completes_lag(const struct sim_world *world, const struct sim_fault_entry *newest)
{
    uint32_t peer_count = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (number == newest->peer || !world->machines[number]->is_alive) {
            continue;
        }
        if (!is_open(world, SIM_KIND_LATE, number, newest->peer)) {
            return false;
        }
        peer_count++;
    }
    return peer_count > 0 && newest->peer <= world->member_count;
}

static bool is_of_network(enum sim_fault_kind kind)
{
    return sim_fault_row(kind)->mode_rule == SIM_RULE_PARTITION || kind == SIM_KIND_LATE;
}

static bool slows_machine(enum sim_fault_kind kind)
{
    return kind == SIM_KIND_PAUSE || kind == SIM_KIND_SLOW || kind == SIM_KIND_DISK_STALL;
}

static bool completes_sick_host(const struct sim_world *world, const struct sim_fault_entry *newest)
{
    const struct sim_fault_record *record = world->faults;
    uint64_t members = newest->machines.members | newest->peers.members;
    for (uint32_t slot = record->count; slot-- > 0;) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        bool is_other_half = (is_of_network(entry->kind) && slows_machine(newest->kind)) ||
                             (slows_machine(entry->kind) && is_of_network(newest->kind));
        if (is_other_half && is_in_effect(world, entry) &&
            ((entry->machines.members | entry->peers.members) & members) != 0) {
            return true;
        }
    }
    return false;
}

static bool hits_client(const struct sim_world *world, const struct sim_fault_entry *newest)
{
    const struct sim_machine *machine = newest->machine != 0 ? sim_machine_at(world, newest->machine) : NULL;
    const struct sim_machine *peer = newest->peer != 0 ? sim_machine_at(world, newest->peer) : NULL;
    return (machine && machine->role == SIM_ROLE_CLIENT) || (peer && peer->role == SIM_ROLE_CLIENT);
}

static bool isolates_one(const struct sim_fault_entry *partition)
{
    const struct sim_machine_set *side = &partition->machines;
    return __builtin_popcountll(side->members) + __builtin_popcountll(side->applications) == 1;
}

void sim_fault_patterns_count(struct sim_world *world, const struct sim_fault_entry *newest)
{
    uint64_t *injected = world->faults->injected;
    enum sim_fault_kind kind = newest->kind;
    bool is_member = newest->machines.members != 0;
    injected[SIM_KIND_CRASH_ALL] += kind == SIM_KIND_CRASH && is_member && completes_outage(world, newest);
    injected[SIM_KIND_BLACKOUT] += kind == SIM_KIND_POWER_OFF && completes_outage(world, newest);
    injected[SIM_KIND_REDEPLOY] += kind == SIM_KIND_RECREATE && is_member && completes_outage(world, newest);
    injected[SIM_KIND_REDEPLOY] += kind == SIM_KIND_DELETE && is_member && are_all_deleted(world);
    injected[SIM_KIND_LAG] += kind == SIM_KIND_LATE && completes_lag(world, newest);
    injected[SIM_KIND_ISOLATE] += kind == SIM_KIND_PARTITION && isolates_one(newest);
    injected[SIM_KIND_SNAPSHOT] += kind == SIM_KIND_ISOLATE && is_member;
    injected[SIM_KIND_CLIENT] += hits_client(world, newest);
    if (is_of_network(kind) || slows_machine(kind)) {
        injected[SIM_KIND_SICK_HOST] += completes_sick_host(world, newest);
    }
}
