/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/counts.h"

#include "sim/check/evidence.h"
#include "sim/world/disk/disk.h"
#include "sim/world/ending/evidence/intent.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/native.h"

#include <stdio.h>

bool sim_is_injected(uint32_t number)
{
    return number != SIM_FAULT_COUNT + SIM_FRAME_SEVER && number != SIM_FAULT_COUNT + SIM_FRAME_OVERFLOW;
}

void sim_count_fault(struct sim_world *world, const char *kind)
{
    if (!world->is_healed) {
        check_evidence_count(world->check, CHECK_EVIDENCE_FAULT, kind, 1);
    }
}

void sim_count_kind(struct sim_world *world, enum sim_fault_kind kind)
{
    check_evidence_count(world->check, CHECK_EVIDENCE_INJECTED, sim_fault_kind_name(kind), 1);
}

/* A client retries its request, and each attempt arrives here. */
static void record_operation(struct sim_world *world, enum sim_fault_kind kind)
{
    static const uint64_t retry_ns = 1000000000;
    const struct sim_fault_record *record = world->faults;
    if (record->injected[kind] == 0 || world->now_ns - record->injected_ns[kind] > retry_ns) {
        sim_fault_set(world, kind, 0, 0, true);
    }
}

void sim_count_operation(struct sim_world *world, enum sim_ask ask)
{
    static const struct {
        const char *count;
        enum sim_fault_kind kind;
    } operations[SIM_ASK_COUNT] = {[SIM_ASK_ADD] = {"membership change", SIM_KIND_MEMBERSHIP},
                                   [SIM_ASK_REMOVE] = {"membership change", SIM_KIND_MEMBERSHIP},
                                   [SIM_ASK_PROMOTE] = {"membership change", SIM_KIND_MEMBERSHIP},
                                   [SIM_ASK_CHANGE] = {"membership change", SIM_KIND_MEMBERSHIP},
                                   [SIM_ASK_UPDATE] = {"membership change", SIM_KIND_UPDATE_MEMBER},
                                   [SIM_ASK_MOVE_LEADER] = {"leader transfer", SIM_KIND_MOVE_LEADER},
                                   [SIM_ASK_DEFRAG] = {"defragmentation", SIM_KIND_DEFRAG}};
    if (operations[ask].count) {
        sim_count_fault(world, operations[ask].count);
        record_operation(world, operations[ask].kind);
    }
    /* Workloads compact too, so it is neither drawn nor enough to make a run one with faults. */
    world->faults->injected[SIM_KIND_COMPACT] += ask == SIM_ASK_COMPACT;
}

void sim_cover_operation(struct sim_machine *member, enum sim_ask ask)
{
    struct sim_world *world = member->world;
    uint32_t active_faults = 0;
    for (int fault = 0; fault < SIM_FAULT_COUNT; fault++) {
        active_faults |= (uint32_t)(world->now_ns < world->about_until_ns[fault]) << fault;
    }
    if (active_faults == 0) {
        active_faults = UINT32_C(1) << SIM_CALM;
    }

    world->coverage.asked[ask][sim_station_of(member)] |= active_faults;
}

/* The record gets no entry, because a fuzzer asks for hundreds of compactions, and none hinders a member. */
void sim_count_compaction(struct sim_machine *member)
{
    struct sim_world *world = member->world;
    sim_cover_operation(member, SIM_ASK_COMPACT);

    if (!world->is_healed) {
        sim_count_fault(world, "compaction");
        sim_count_kind(world, SIM_KIND_COMPACT);
        world->faults->injected[SIM_KIND_COMPACT]++;
    }
}

void sim_count_request(struct sim_world *world, const struct wire_request *request)
{
    struct sim_fault_record *record = world->faults;
    if (world->now_ns < record->stalled_until_ns && !world->is_healed) {
        record->has_write_during_stall |=
            request->kind == WIRE_OPERATION || (request->kind == WIRE_KV && request->op.kind != KV_RANGE);
    }
}

void sim_count_pattern(struct sim_world *world, enum sim_fault_kind kind)
{
    struct sim_fault_record *record = world->faults;
    const struct sim_fault_row *row = sim_fault_row(kind);
    bool is_of_cuts = kind == SIM_KIND_PARTITION || kind == SIM_KIND_ISOLATE;
    enum sim_fault_kind part = is_of_cuts ? SIM_KIND_CUT : row->part;
    if (kind == SIM_KIND_REDEPLOY) { /* Only the fuzzer of manifests has to report it. */
        part = SIM_KIND_DELETE;
    }
    if ((row->is_pattern || is_of_cuts) && record->injected[part] > 0 &&
        record->injected_ns[part] == world->now_ns) {
        record->injected[kind]++;
    }
}

void sim_count_miss(struct sim_world *world, enum sim_fault_kind kind)
{
    world->faults->was_missed[kind] |= !world->is_healed;
}

void sim_count_nemesis(struct sim_world *world)
{
    world->faults->has_nemesis = true;
}

static void note_idle_fault(struct sim_world *world, const char *what)
{
    check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s", what);
    check_evidence_count(world->check, CHECK_EVIDENCE_IDLE_FAULT_NOTE, what, 1);
}

void sim_count_damage(struct sim_machine *machine, enum sim_fault_kind kind, bool has_effect)
{
    if (!sim_use_simulation(machine->world, "the fault ", sim_fault_kind_name(kind))) {
        return;
    }

    if (has_effect) {
        sim_fault_begin(machine, kind);
        sim_cover(machine, SIM_FAULT_ROT);
    } else {
        sim_count_miss(machine->world, kind);
        sim_disturb(machine, machine->world->now_ns);
        note_idle_fault(machine->world, "bit rot flipped nothing, because its files had no synced data");
    }
}

void sim_note_disk_fault_end(const struct sim_machine *machine)
{
    const struct sim_disk_behaviour *behaviour = sim_disk_behaviour(machine->disk);
    bool may_fail = behaviour->read_error_ppm != 0 || behaviour->write_error_ppm != 0 ||
                    behaviour->sync_error_ppm != 0 || behaviour->full_bytes != 0;
    if (may_fail && sim_disk_damage(machine->disk)->error_count == 0) {
        note_idle_fault(machine->world, "a disk was set to fail or be full, but no operation failed");
    }
}

/* `kind` is as for sim_count_fault, or NULL for any. */
static bool has_count(const struct sim_world *world, const char *kind)
{
    return check_has_evidence(world->check, CHECK_EVIDENCE_FAULT, kind);
}

/* The coverage counts a stall when it begins, although an idle disk never notices it. */
static bool has_taken_effect(const struct sim_world *world, uint32_t number)
{
    if (number != SIM_FAULT_DISK_STALL) {
        return sim_coverage_total(&world->coverage, number) > 0;
    }
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->disk && sim_disk_has_stalled_operation(machine->disk)) {
            return true;
        }
    }
    return false;
}

bool sim_has_fault(const struct sim_world *world)
{
    for (uint32_t number = 0; sim_coverage_name(number); number++) {
        if (sim_is_injected(number) && has_taken_effect(world, number)) {
            return true;
        }
    }
    return has_count(world, NULL);
}

bool sim_has_fault_named(const struct sim_world *world, const char *kind)
{
    return has_count(world, kind);
}

/* The coverage has no place for a fault of a packet. */
bool sim_has_fault_of(const struct sim_world *world, uint32_t number)
{
    return has_taken_effect(world, number) || sim_has_fault_named(world, sim_coverage_name(number));
}

static bool has_sent_snapshot(const struct sim_world *world)
{
    const struct wire_message snapshot = {.kind = WIRE_RAFT, .raft.type = RAFT_MSG_SNAP};
    uint32_t count = 0;
    for (uint32_t from = 0; from < SIM_STATION_COUNT; from++) {
        for (uint32_t to = 0; to < SIM_STATION_COUNT; to++) {
            count |= world->coverage.passed[sim_coverage_message(&snapshot)][from][to];
        }
    }
    return count != 0;
}

bool sim_has_fault_kind(const struct sim_world *world, enum sim_fault_kind kind)
{
    bool was_injected = world->faults->injected[kind] > world->faults->voided[kind];
    if (kind == SIM_KIND_BLACKOUT) {
        was_injected &= world->faults->injected[SIM_KIND_POWER_OFF] > 0;
    }
    switch (sim_fault_row(kind)->evidence) {
    case SIM_EVIDENCE_NONE:
        break;
    case SIM_EVIDENCE_STALLED_OPERATION:
        return was_injected && has_taken_effect(world, SIM_FAULT_DISK_STALL);
    case SIM_EVIDENCE_FAILED_OPERATION:
        return sim_fault_has_failed_operation(world, kind);
    case SIM_EVIDENCE_LOST_MESSAGE: /* Also by the loss rate that the network had from the start. */
        return sim_has_fault_of(world, SIM_FAULT_COUNT + SIM_FRAME_LOSE);
    case SIM_EVIDENCE_SENT_SNAPSHOT:
        return was_injected && has_sent_snapshot(world);
    }
    return was_injected;
}

/* Was each such fault undone in the instant in which it began? */
static bool never_lasted(const struct sim_fault_record *record, enum sim_fault_kind kind)
{
    return record->voided[kind] > 0 && record->voided[kind] == record->injected[kind];
}

bool sim_fault_kind_is_due(const struct sim_world *world, enum sim_fault_kind kind)
{
    const struct sim_fault_record *record = world->faults;
    const struct sim_fault_row *row = sim_fault_row(kind);
    if (never_lasted(record, kind)) {
        return true;
    }
    /* A loss rate acts on every packet, even if chance spares them all. */
    if (!row->method || row->evidence == SIM_EVIDENCE_LOST_MESSAGE) {
        return false;
    }
    /* Then the run has shown that writes do not wait for that disk. */
    if (kind == SIM_KIND_DISK_STALL && record->has_write_during_stall && !sim_has_fault_kind(world, kind)) {
        return false;
    }
    return (record->injected[kind] > 0 || record->was_missed[kind]) &&
           !(record->has_nemesis && sim_has_fault(world));
}

void sim_fault_counts_conclude(struct sim_world *world)
{
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        if (never_lasted(world->faults, kind)) {
            char what[CHECK_LIMIT_TEXT_MAX];
            (void)snprintf(what, sizeof what, "the fault %s was undone before any time had passed",
                           sim_fault_kind_name(kind));
            note_idle_fault(world, what);
        }
    }
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        if (machine->disk) {
            sim_note_disk_fault_end(machine);
        }
    }
    if (sim_coverage_total(&world->coverage, SIM_FAULT_DISK_STALL) > 0 &&
        !has_taken_effect(world, SIM_FAULT_DISK_STALL)) {
        note_idle_fault(world, "a disk was stalled, but no operation had to wait");
    }
    if (world->target->choices.is_fuzzing && !sim_has_fault(world)) {
        check_evidence_count(world->check, CHECK_EVIDENCE_RUNS_WITHOUT_FAULT, "", 1);
    }
}
