/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/record.h"

#include "sim/base/memory.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/degrees.h"
#include "sim/world/faults/patterns.h"
#include "sim/world/faults/turns.h"
#include "sim/world/inside.h"
#include "sim/world/native.h"
#include "sim/world/quorums.h"
#include "sim/world/trace/listener.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct sim_fault_record *sim_fault_record_new(const struct sim_link_options *network)
{
    struct sim_fault_record *record = sim_allocate(sizeof *record);
    record->usual_network = *network;
    return record;
}

void sim_fault_record_free(struct sim_fault_record *record)
{
    sim_link_owners_release(&record->link_owners);
    sim_turns_free(record->turns);
    free(record->entries);
    free(record->amounts.items);
    free(record->hindrances.items);
    free(record->events);
    free(record->event_numbers);
    free(record->spans);
    free(record);
}

/* --- failure modes --- */

static bool takes_down(enum sim_fault_kind kind)
{
    enum sim_fault_undo undo = sim_fault_row(kind)->undo;
    return undo == SIM_UNDO_RESTART || undo == SIM_UNDO_RESUME || undo == SIM_UNDO_KUBERNETES;
}

static bool loses_quorum_without(const struct sim_machine *victim)
{
    struct sim_world *world = victim->world;
    uint64_t voters = sim_remaining_voters(world);
    uint64_t available = 0;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *member = world->machines[number];
        bool is_available = member != victim && member->is_alive && !member->is_paused && !member->is_leaving;
        available |= (uint64_t)is_available << (number - 1);
    }
    return (voters >> (victim->number - 1) & 1) != 0 && !sim_can_serve(world, voters, available);
}

static enum sim_failure_mode mode_by_victim(const struct sim_machine *victim, enum sim_fault_kind kind)
{
    const struct sim_world *world = victim->world;
    if (!sim_is_member(victim)) {
        return SIM_MODE_NONE;
    }
    if (world->led_count == 0 && sim_world_can(world, SIM_CAN_LEADER)) {
        return SIM_MODE_BOOTSTRAP;
    }
    if (takes_down(kind) && loses_quorum_without(victim)) {
        return SIM_MODE_MAJORITY;
    }
    return sim_station_of(victim) == SIM_LEADER ? SIM_MODE_LEADER : SIM_MODE_FOLLOWER;
}

static bool has_server(const struct sim_world *world, const struct sim_machine_set *set)
{
    return world->member_count > 0 ? set->members != 0 : set->applications != 0;
}

static enum sim_failure_mode mode_of(const struct sim_world *world, const struct sim_fault_entry *entry)
{
    switch (sim_fault_row(entry->kind)->mode_rule) {
    case SIM_RULE_NONE:
        break;
    case SIM_RULE_BY_VICTIMS:
        return mode_by_victim(sim_machine_at(world, entry->machine), entry->kind);
    case SIM_RULE_PARTITION:
        if (has_server(world, &entry->machines) &&
            (entry->kind == SIM_KIND_ISOLATE || has_server(world, &entry->peers))) {
            return SIM_MODE_PARTITION;
        }
        break;
    case SIM_RULE_BOOTSTRAP:
        return SIM_MODE_BOOTSTRAP;
    }
    return SIM_MODE_NONE;
}

/* Members that fail in the same instant fail together, although the simulation handles them in turn. */
static void share_majority(struct sim_fault_record *record, uint64_t now_ns)
{
    for (uint32_t slot = record->count; slot-- > 0 && record->entries[slot].from_ns == now_ns;) {
        struct sim_fault_entry *entry = &record->entries[slot];
        if (takes_down(entry->kind) && (entry->mode == SIM_MODE_FOLLOWER || entry->mode == SIM_MODE_LEADER)) {
            entry->mode = SIM_MODE_MAJORITY;
        }
    }
}

/* --- entries --- */

static uint32_t owner_for(const struct sim_world *world, enum sim_fault_undo undo)
{
    return undo == SIM_UNDO_HEAL ? world->faults->link_owners.current : 0;
}

static struct sim_fault_entry *find_open(const struct sim_world *world, enum sim_fault_kind kind,
                                         uint32_t machine, uint32_t peer)
{
    const struct sim_fault_record *record = world->faults;
    bool may_exist = record->injected[kind] > 0 || sim_fault_row(kind)->is_reaction;
    for (uint32_t slot = may_exist ? record->count : 0; slot-- > 0;) {
        struct sim_fault_entry *entry = &record->entries[slot];
        if (entry->kind == kind && entry->machine == machine && entry->peer == peer &&
            entry->to_ns > world->now_ns && entry->owner == owner_for(world, sim_fault_row(kind)->undo)) {
            return entry;
        }
    }
    return NULL;
}

bool sim_fault_is_set(const struct sim_world *world, enum sim_fault_kind kind, uint32_t machine,
                      uint32_t peer)
{
    return find_open(world, kind, machine, peer) != NULL;
}

/* A lost volume includes a wipe, and a lost node a power loss. */
static bool is_part_of_another(const struct sim_world *world, const struct sim_fault_entry *part)
{
    if (part->kind != SIM_KIND_WIPE && part->kind != SIM_KIND_POWER_OFF) {
        return false;
    }
    enum sim_fault_kind whole = part->kind == SIM_KIND_WIPE ? SIM_KIND_VOLUME_LOSS : SIM_KIND_NODE_LOSS;
    return find_open(world, whole, part->machine, 0) != NULL;
}

/* Every start of a cluster passes through not_started. */
static bool is_in_summary(const struct sim_world *world, const struct sim_fault_entry *entry)
{
    const struct sim_fault_row *row = sim_fault_row(entry->kind);
    return !row->is_reaction && !row->is_pattern && entry->kind != SIM_KIND_NOT_STARTED &&
           !is_part_of_another(world, entry);
}

/* One call of c:inject is one fault, however many links it covers. */
static void count_in_summary(struct sim_world *world, enum sim_fault_kind kind)
{
    struct sim_fault_record *record = world->faults;
    uint32_t owner = record->link_owners.current;
    if (owner == 0 || owner == SIM_LINK_OWNER_TURNS) {
        sim_count_kind(world, kind);
    } else if (owner > record->counted_owners[kind]) {
        record->counted_owners[kind] = owner;
        sim_count_kind(world, kind);
    }
}

/* Keeps a long run's record small, without losing a fault that is in force. */
static void drop_surplus(struct sim_fault_record *record, uint64_t now_ns)
{
    uint32_t kept = SIM_FAULT_ENTRIES_MAX;
    if (record->count <= kept) {
        return;
    }

    for (uint32_t slot = kept; slot < record->count; slot++) {
        if (record->entries[slot].to_ns > now_ns) {
            record->entries[kept++] = record->entries[slot];
        }
    }
    record->dropped_count += record->count - kept;
    record->count = kept;
}

static void add(struct sim_world *world, struct sim_fault_entry entry)
{
    struct sim_fault_record *record = world->faults;
    if (world->is_healed) { /* What the final checks do to the cluster is no fault. */
        return;
    }
    if (!sim_fault_row(entry.kind)->is_native) {
        (void)sim_use_simulation(world, "the fault ", sim_fault_kind_name(entry.kind));
    }
    entry.from_ns = world->now_ns;
    entry.event = world->recorder.count + 1;
    entry.line = sim_listener_line(&world->recorder);
    entry.is_of_turn = record->is_in_turn;
    entry.down_ns = UINT64_MAX;
    if (entry.machine != 0 && !sim_machine_at(world, entry.machine)->is_alive) {
        entry.down_ns = world->now_ns;
    }
    if (entry.owner == 0) {
        entry.owner = owner_for(world, sim_fault_row(entry.kind)->undo);
    }
    assert(entry.to_ns >= entry.from_ns);
    sim_machine_set_add(&entry.machines, entry.machine);
    sim_machine_set_add(&entry.peers, entry.peer);
    entry.mode = mode_of(world, &entry);
    if (entry.mode == SIM_MODE_MAJORITY) {
        share_majority(record, world->now_ns);
    }
    record->injected[entry.kind] += !sim_fault_row(entry.kind)->is_reaction;
    if (is_in_summary(world, &entry)) {
        count_in_summary(world, entry.kind);
    }
    if (sim_fault_row(entry.kind)->damages) {
        sim_machine_set_add(&record->damaged, entry.machine);
    }
    record->injected_ns[entry.kind] = world->now_ns;
    record->entries = sim_grow(record->entries, &record->capacity, record->count + 1, sizeof entry);
    record->entries[record->count++] = entry;
    drop_surplus(record, world->now_ns);
    sim_fault_patterns_count(world, &entry);
}

static bool has_seen_disk_error(const struct sim_world *world, const struct sim_fault_entry *entry)
{
    const struct sim_disk_damage *damage = sim_disk_damage(sim_machine_at(world, entry->machine)->disk);
    return damage->error_count > 0 && damage->error_ns >= entry->from_ns;
}

/* Has the scenario undone the fault before it could act? A crash acts at once, and so does the pause of a real
 * program, which interrupts its system calls. */
static bool is_undone_at_once(const struct sim_world *world, const struct sim_fault_entry *entry)
{
    enum sim_fault_undo undo = sim_fault_row(entry->kind)->undo;
    bool needs_time = undo == SIM_UNDO_HEAL || undo == SIM_UNDO_RELEASE || undo == SIM_UNDO_SETTING ||
                      (undo == SIM_UNDO_RESUME && !sim_world_can(world, SIM_CAN_PROCESSES));
    return needs_time && entry->from_ns == world->now_ns && !world->faults->is_healing;
}

static void end(struct sim_world *world, struct sim_fault_entry *entry)
{
    world->faults->voided[entry->kind] += is_undone_at_once(world, entry);
    assert(entry->to_ns > world->now_ns);
    entry->to_ns = world->now_ns;
    if (sim_fault_row(entry->kind)->evidence == SIM_EVIDENCE_FAILED_OPERATION) {
        world->faults->has_failed_operation[entry->kind] |= has_seen_disk_error(world, entry);
    }
}

/* --- beginning and ending, of both entries and hindrances --- */

/* A fault of links that names no peer, such as the reset of all connections, affects every link of its machine. */
static struct sim_hindrance hindrance_of(const struct sim_world *world, enum sim_fault_kind kind,
                                         uint32_t machine, uint32_t peer)
{
    const struct sim_fault_row *row = sim_fault_row(kind);
    struct sim_hindrance hindrance = {.from_ns = world->now_ns,
                                      .to_ns = UINT64_MAX,
                                      .kind = kind,
                                      .resource = (enum sim_hindered)row->resources,
                                      .degree = row->degree,
                                      .machine = machine,
                                      .peer = peer,
                                      .owner = owner_for(world, row->undo)};
    if (row->undo == SIM_UNDO_NONE) {
        hindrance.to_ns = world->now_ns;
    }

    sim_machine_set_add(&hindrance.machines, machine);
    sim_machine_set_add(&hindrance.peers, peer);
    if ((row->resources & SIM_HINDERS_LINK) != 0 && machine != 0 && peer == 0) {
        hindrance.peers = SIM_EVERY_MACHINE;
        hindrance.is_mutual = true;
    }
    return hindrance;
}

static struct sim_repair repair_of(enum sim_fault_kind kind, uint32_t machine, uint32_t peer)
{
    return (struct sim_repair){.undo = sim_fault_row(kind)->undo,
                               .kind = kind,
                               .resources = SIM_HINDERS_ALL,
                               .machine = machine,
                               .peer = peer};
}

static void set_entry(struct sim_world *world, enum sim_fault_kind kind, uint32_t machine, uint32_t peer,
                      bool is_on)
{
    struct sim_fault_entry *open = find_open(world, kind, machine, peer);
    if (is_on && !open) {
        uint64_t to_ns = sim_fault_row(kind)->undo == SIM_UNDO_NONE ? world->now_ns : UINT64_MAX;
        add(world, (struct sim_fault_entry){.kind = kind, .machine = machine, .peer = peer, .to_ns = to_ns});
    } else if (!is_on && open) {
        end(world, open);
    }
}

void sim_fault_set(struct sim_world *world, enum sim_fault_kind kind, uint32_t machine, uint32_t peer,
                   bool is_on)
{
    const struct sim_fault_row *row = sim_fault_row(kind);
    set_entry(world, kind, machine, peer, is_on);
    if (row->is_graded || row->is_pattern) {
        return;
    }

    if (is_on) {
        sim_hindrances_begin(&world->faults->hindrances, hindrance_of(world, kind, machine, peer));
    } else {
        sim_hindrances_end(&world->faults->hindrances, repair_of(kind, machine, peer), world->now_ns);
    }
}

void sim_fault_begin(struct sim_machine *machine, enum sim_fault_kind kind)
{
    assert(sim_fault_row(kind)->undo != SIM_UNDO_TIME);
    sim_fault_set(machine->world, kind, machine->number, 0, true);
}

void sim_fault_begin_for(struct sim_machine *machine, enum sim_fault_kind kind, uint64_t duration_ns)
{
    struct sim_world *world = machine->world;
    assert(sim_fault_row(kind)->undo == SIM_UNDO_TIME);
    uint64_t to_ns = duration_ns < UINT64_MAX - world->now_ns ? world->now_ns + duration_ns : UINT64_MAX;
    add(world, (struct sim_fault_entry){.kind = kind, .machine = machine->number, .to_ns = to_ns});
    if (kind == SIM_KIND_DISK_STALL && to_ns > world->faults->stalled_until_ns) {
        world->faults->stalled_until_ns = to_ns;
    }

    struct sim_hindrance hindrance = hindrance_of(world, kind, machine->number, 0);
    hindrance.to_ns = to_ns;
    hindrance.degree = sim_degree_of_duration(world, kind, duration_ns);
    sim_hindrances_begin(&world->faults->hindrances, hindrance);
}

void sim_fault_cut_short(struct sim_machine *machine, enum sim_fault_kind kind, uint64_t planned_ns)
{
    struct sim_world *world = machine->world;
    struct sim_fault_record *record = world->faults;
    assert(sim_fault_row(kind)->undo == SIM_UNDO_TIME);
    struct sim_repair repair = repair_of(kind, machine->number, 0);
    repair.planned_ns = planned_ns;
    sim_hindrances_end(&record->hindrances, repair, world->now_ns);

    for (uint32_t slot = 0; record->injected[kind] > 0 && slot < record->count; slot++) {
        struct sim_fault_entry *entry = &record->entries[slot];
        bool is_open =
            entry->kind == kind && entry->machine == machine->number && entry->to_ns > world->now_ns;
        if (is_open && planned_ns == 0) {
            end(world, entry);
        } else if (is_open && entry->to_ns == planned_ns) {
            end(world, entry);
            return;
        }
    }
}

void sim_fault_isolate(struct sim_machine *machine, struct sim_machine_set others)
{
    struct sim_world *world = machine->world;
    set_entry(world, SIM_KIND_ISOLATE, machine->number, 0, true);

    struct sim_hindrance hindrance = hindrance_of(world, SIM_KIND_ISOLATE, machine->number, 0);
    hindrance.peers = others;
    sim_hindrances_begin(&world->faults->hindrances, hindrance);
}

void sim_fault_undo(struct sim_world *world, enum sim_fault_undo undo, uint32_t machine)
{
    uint32_t owner = owner_for(world, undo);
    struct sim_fault_record *record = world->faults;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        struct sim_fault_entry *entry = &record->entries[slot];
        if (entry->to_ns > world->now_ns && (machine == 0 || entry->machine == machine) &&
            sim_fault_row(entry->kind)->undo == undo && (owner == 0 || entry->owner == owner)) {
            end(world, entry);
        }
    }

    struct sim_repair repair = {.undo = undo,
                                .kind = SIM_KIND_COUNT,
                                .resources = SIM_HINDERS_ALL,
                                .is_everywhere = machine == 0,
                                .machine = machine,
                                .owner = owner};
    sim_hindrances_end(&record->hindrances, repair, world->now_ns);
}

void sim_fault_begin_between(struct sim_world *world, enum sim_fault_kind kind, uint32_t number,
                             uint64_t senders, uint64_t receivers, struct sim_scope links)
{
    assert(number != 0);
    struct sim_hindrance hindrance = hindrance_of(world, kind, 0, 0);
    hindrance.machines = links.senders;
    hindrance.peers = links.receivers;
    hindrance.owner = number;
    sim_hindrances_begin(&world->faults->hindrances, hindrance);

    add(world, (struct sim_fault_entry){.kind = kind,
                                        .machines.members = senders,
                                        .peers.members = receivers,
                                        .owner = number,
                                        .to_ns = UINT64_MAX});
}

void sim_fault_end_between(struct sim_world *world, enum sim_fault_kind kind, uint32_t number)
{
    for (uint32_t slot = 0; slot < world->faults->count; slot++) {
        struct sim_fault_entry *entry = &world->faults->entries[slot];
        if (entry->kind == kind && entry->owner == number) {
            entry->to_ns = world->now_ns;
        }
    }

    struct sim_repair repair = repair_of(kind, 0, 0);
    repair.owner = number;
    sim_hindrances_end(&world->faults->hindrances, repair, world->now_ns);
}

void sim_fault_end_link_settings(struct sim_world *world, uint32_t from, uint32_t to)
{
    assert(from != 0 && to != 0);
    sim_amounts_end(world, from, to);
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (sim_fault_row(kind)->undo == SIM_UNDO_SETTING) {
            set_entry(world, kind, from, to, false);
        }
    }

    struct sim_repair repair = {.undo = SIM_UNDO_SETTING,
                                .kind = SIM_KIND_COUNT,
                                .resources = SIM_HINDERS_LINK,
                                .machine = from,
                                .peer = to};
    sim_hindrances_end(&world->faults->hindrances, repair, world->now_ns);
}

/* The entry of a partition has two sides, but each group is cut off from every other. */
static void hinder_groups(struct sim_world *world, const uint32_t *groups, uint32_t machine_count)
{
    struct sim_machine_set done = {0};
    for (const struct sim_machine *first = NULL; (first = sim_machine_next(world, first));) {
        if (first->number >= machine_count || groups[first->number] == 0 ||
            sim_machine_set_has(&done, first->number)) {
            continue;
        }

        struct sim_hindrance hindrance = hindrance_of(world, SIM_KIND_PARTITION, 0, 0);
        hindrance.is_mutual = true;
        for (const struct sim_machine *one = NULL; (one = sim_machine_next(world, one));) {
            if (one->number < machine_count && groups[one->number] == groups[first->number]) {
                sim_machine_set_add(&hindrance.machines, one->number);
                sim_machine_set_add(&done, one->number);
            } else if (one->number < machine_count && groups[one->number] != 0) {
                sim_machine_set_add(&hindrance.peers, one->number);
            }
        }
        sim_hindrances_begin(&world->faults->hindrances, hindrance);
    }
}

/* The victims are the group with the fewest members and applications. */
void sim_fault_partition(struct sim_world *world, const uint32_t *groups, uint32_t machine_count)
{
    uint32_t smallest = 0;
    uint32_t smallest_size = UINT32_MAX;
    for (const struct sim_machine *one = NULL; (one = sim_machine_next(world, one));) {
        uint32_t group = one->number < machine_count ? groups[one->number] : 0;
        uint32_t size = 0;
        for (const struct sim_machine *other = NULL;
             group != 0 && (other = sim_machine_next(world, other));) {
            size += other->disk && other->number < machine_count && groups[other->number] == group;
        }
        if (group != 0 && size < smallest_size) {
            smallest = group;
            smallest_size = size;
        }
    }
    struct sim_fault_entry entry = {.kind = SIM_KIND_PARTITION, .to_ns = UINT64_MAX};
    for (const struct sim_machine *one = NULL; (one = sim_machine_next(world, one));) {
        if (one->number < machine_count && groups[one->number] != 0) {
            sim_machine_set_add(groups[one->number] == smallest ? &entry.machines : &entry.peers,
                                one->number);
        }
    }
    sim_fault_undo(world, SIM_UNDO_HEAL, 0);
    if (sim_machine_set_count(&entry.peers) > 0) {
        add(world, entry);
        hinder_groups(world, groups, machine_count);
    } else {
        sim_count_miss(world, SIM_KIND_PARTITION);
    }
}

/* --- processes, healing and events --- */

void sim_fault_note_exit(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    struct sim_fault_record *record = world->faults;
    sim_fault_undo(world, SIM_UNDO_RESUME, machine->number);
    sim_fault_cut_short(machine, SIM_KIND_STALL, 0);
    sim_hindrances_end(&record->hindrances, repair_of(SIM_KIND_LOCK_HOLD, machine->number, 0), world->now_ns);
    sim_amounts_note_timer(machine, 0);

    for (uint32_t slot = 0; slot < record->count; slot++) {
        struct sim_fault_entry *entry = &record->entries[slot];
        bool is_open = entry->machine == machine->number && entry->to_ns > world->now_ns;
        if (is_open && entry->down_ns == UINT64_MAX) {
            entry->down_ns = world->now_ns;
        }
    }
}

void sim_fault_note_start(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    struct sim_fault_record *record = world->faults;
    struct sim_fault_entry *late = find_open(world, SIM_KIND_NOT_STARTED, machine->number, 0);
    if (late && late->from_ns == world->now_ns) { /* Members that start together are started in turn. */
        record->injected[SIM_KIND_NOT_STARTED]--;
        record->count--;
        memmove(late, late + 1, (size_t)(record->entries + record->count - late) * sizeof *late);
    }
    sim_fault_undo(world, SIM_UNDO_RESTART, machine->number);
    sim_fault_undo(world, SIM_UNDO_KUBERNETES, machine->number);
    uint32_t initial_count =
        sim_is_member(machine) && !record->has_own_order ? world->options.cluster.members : 0;
    for (uint32_t number = 1; number <= initial_count && number <= world->member_count; number++) {
        if (!world->machines[number]->has_started) {
            sim_fault_begin(world->machines[number], SIM_KIND_NOT_STARTED);
        }
    }
}

void sim_fault_note_healing(struct sim_world *world)
{
    struct sim_fault_record *record = world->faults;
    assert(world->is_healed); /* So no entry is added below. */
    for (uint32_t slot = 0; slot < record->count; slot++) {
        struct sim_fault_entry *entry = &record->entries[slot];
        bool is_of_application = entry->machines.applications != 0 || entry->peers.applications != 0;
        if (entry->to_ns > world->now_ns && is_of_application) {
            end(world, entry); /* Applications end with the scenario. */
        }
    }

    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        const struct sim_fault_row *row = sim_fault_row(kind);
        bool is_cut_short = row->undo == SIM_UNDO_TIME && !row->outlasts_healing;
        for (uint32_t number = 1; is_cut_short && number <= world->member_count; number++) {
            sim_fault_cut_short(world->machines[number], kind, 0);
        }
    }

    for (uint32_t number = 1; number <= world->member_count; number++) {
        sim_fault_note_disk(world->machines[number]);
        sim_fault_note_speed(world->machines[number]);
        sim_amounts_note_timer(world->machines[number], 0);
    }
    sim_fault_note_links(world);
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->role == SIM_ROLE_APPLICATION && !machine->is_alive) {
            sim_amounts_end(world, machine->number, 0);
        }
    }
}

void sim_fault_note_event(struct sim_world *world, enum sim_event_kind kind, uint32_t machine)
{
    struct sim_fault_record *record = world->faults;
    if (record->event_count == SIM_FAULT_EVENTS_MAX) {
        return;
    }
    record->events =
        sim_grow(record->events, &record->event_capacity, record->event_count + 1, sizeof *record->events);
    record->events[record->event_count++] =
        (struct sim_fault_event){.number = world->recorder.count + 1,
                                 .time_ns = world->now_ns,
                                 .machine = machine,
                                 .is_damage = kind == SIM_EVENT_STOPPED || kind == SIM_EVENT_DISK_LOST ||
                                              kind == SIM_EVENT_DISK_DONE};
}

bool sim_fault_has_failed_operation(const struct sim_world *world, enum sim_fault_kind kind)
{
    const struct sim_fault_record *record = world->faults;
    for (uint32_t slot = 0; slot < record->count; slot++) {
        const struct sim_fault_entry *entry = &record->entries[slot];
        if (entry->kind == kind && entry->to_ns > world->now_ns && has_seen_disk_error(world, entry)) {
            return true;
        }
    }
    return record->has_failed_operation[kind];
}

bool sim_fault_has_damaged_another(const struct sim_world *world, uint32_t machine)
{
    struct sim_machine_set with_it = world->faults->damaged;
    sim_machine_set_add(&with_it, machine);
    return sim_machine_set_count(&with_it) > 1;
}

bool sim_fault_is_stopping(const struct sim_world *world, uint32_t machine)
{
    const struct sim_machine *victim = sim_machine_at(world, machine);
    return victim->is_alive && victim->is_leaving && !victim->is_paused;
}

uint32_t sim_fault_incarnation(const struct sim_world *world, uint32_t machine)
{
    return sim_machine_at(world, machine)->life;
}

uint32_t sim_fault_slowdown(const struct sim_world *world, uint32_t machine, uint32_t stage)
{
    const struct sim_machine *victim = sim_machine_at(world, machine);
    uint32_t thousandths = stage < HOST_STAGE_COUNT ? victim->as_member.stages[stage].slow_thousandths
                                                    : victim->slow_thousandths;
    return thousandths == 0 ? SIM_USUAL_PACE : thousandths;
}

void sim_fault_note_slowed_work(struct sim_machine *machine, uint64_t until_ns)
{
    bool had_break = machine->slowed_until_ns < machine->world->now_ns;
    if (had_break) {
        machine->slowed_since_ns = machine->world->now_ns;
        machine->slowed_until_ns = machine->world->now_ns;
    }
    if (until_ns > machine->slowed_until_ns) {
        machine->slowed_until_ns = until_ns;
    }

    uint64_t worked_ns = machine->slowed_until_ns - machine->slowed_since_ns;
    if (worked_ns > machine->slowed_wait_ns) {
        machine->slowed_wait_ns = worked_ns;
    }
}

uint64_t sim_fault_slowed_wait_ns(const struct sim_world *world, uint32_t machine)
{
    return sim_machine_at(world, machine)->slowed_wait_ns;
}
