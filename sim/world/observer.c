/* What a member tells its observer goes to the recorder, to the judges, and to the points
 * at which a scenario acts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/raft/id_set.h"
#include "sim/base/memory.h"
#include "sim/world/trace/call_text.h"
#include "sim/world/activity/activity.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/inside.h"
#include "sim/world/maintenance.h"

#include <string.h>

/* Killed in this step: what it still believes to do has not happened. */
static bool is_over(const struct sim_machine *machine)
{
    return machine->doom != SIM_DOOM_NONE;
}

static bool has_members(const struct sim_world *world, uint64_t cluster_id)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        if (world->machines[number]->as_member.cluster_id == cluster_id) {
            return true;
        }
    }
    return false;
}

void sim_host_led(struct sim_world *world, uint64_t cluster_id)
{
    /* A cluster that was wiped supersedes no other. The bootstrap after it may bring an earlier id back. */
    while (world->led_count > 0 && !has_members(world, world->led[world->led_count - 1])) {
        world->led_count--;
    }

    for (uint32_t i = 0; i < world->led_count; i++) {
        if (world->led[i] == cluster_id) {
            return;
        }
    }
    world->led = sim_grow(world->led, &world->led_capacity, world->led_count + 1, sizeof *world->led);
    world->led[world->led_count++] = cluster_id;
}

static enum sim_station station_of(const struct sim_machine *machine, enum raft_role role)
{
    switch (role) {
    case RAFT_LEADER:
        return SIM_LEADER;
    case RAFT_CANDIDATE:
        return SIM_CANDIDATE;
    case RAFT_PRE_CANDIDATE:
        return SIM_PRE_CANDIDATE;
    case RAFT_FOLLOWER:
        break;
    }
    return machine->as_member.is_learner ? SIM_LEARNER : SIM_FOLLOWER;
}

static void on_role(void *context, enum raft_role role, raft_term term, raft_id leader)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->has_changed = true;
    sim_emit(world, SIM_EVENT_ROLE, machine->number, (uint64_t[]){role, term, leader});
    machine->as_member.station = station_of(machine, role);
    check_role(world->check, world->now_ns, machine->number, role, term, leader);
    if (role == RAFT_LEADER) {
        machine->as_member.elected_ns = world->now_ns;
        sim_host_led(world, machine->as_member.cluster_id);
    }
    sim_machine_notice(machine, SIM_VERB_ROLE, sim_point_role(role), term, 0);
}

static void on_vote(void *context, raft_term term, raft_id vote)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->has_changed = true;
    sim_emit(world, SIM_EVENT_VOTE, machine->number, (uint64_t[]){term, vote});
    check_vote(world->check, world->now_ns, machine->number, term, vote);
}

static void on_append(void *context, const struct raft_entry *entry)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->cost.entries++;
    machine->as_member.appended++;
    if (entry->index > world->snapshots.highest_indexes[machine->number]) {
        world->snapshots.highest_indexes[machine->number] = entry->index;
    }
    machine->as_member.appended_bytes += entry->size;
    world->recorder.entry = entry;
    sim_emit(world, SIM_EVENT_APPEND, machine->number, (uint64_t[]){entry->index, entry->term, entry->size});
    check_append(world->check, world->now_ns, machine->number, entry);
}

static void on_truncate(void *context, raft_index index)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_TRUNCATE, machine->number, (uint64_t[]){index});
    check_truncate(world->check, world->now_ns, machine->number, index);
}

static void on_commit(void *context, raft_index index)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->has_changed = true;
    sim_emit(world, SIM_EVENT_COMMIT, machine->number, (uint64_t[]){index});
    check_commit(world->check, world->now_ns, machine->number, index);
    sim_machine_notice(machine, SIM_VERB_COMMIT, 0, 0, index);
}

static void on_restore(void *context, const struct raft_snapshot *snapshot)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->has_changed = true;
    sim_emit(world, SIM_EVENT_SNAPSHOT, machine->number, (uint64_t[]){snapshot->index, snapshot->term, 1});
    world->snapshots.is_transferred |= snapshot->index > world->snapshots.highest_indexes[machine->number];
    check_restore(world->check, world->now_ns, machine->number, snapshot);
}

static void on_configuration(void *context, const struct raft_conf_state *configuration)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->recorder.configuration = configuration;
    machine->as_member.is_learner = raft_id_set_has(&configuration->learners, machine->as_member.member_id);
    if (sim_world_can(world, SIM_CAN_CONFIGURATION) || configuration->voters.count > 0) {
        sim_emit(world, SIM_EVENT_CONFIGURATION, machine->number,
                 (uint64_t[]){configuration->voters.count, configuration->learners.count});
    }
    if (machine->as_member.station == SIM_FOLLOWER || machine->as_member.station == SIM_LEARNER) {
        machine->as_member.station = machine->as_member.is_learner ? SIM_LEARNER : SIM_FOLLOWER;
    }
    check_configuration(world->check, world->now_ns, machine->number, configuration);
}

static void on_match(void *context, raft_id peer, raft_index match)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    check_match(machine->world->check, machine->world->now_ns, machine->number, peer, match);
}

static void on_identity(void *context, uint64_t cluster_id, raft_id member_id)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    machine->has_forgotten &= member_id == machine->as_member.member_id;
    machine->as_member.cluster_id = cluster_id;
    machine->as_member.member_id = member_id;
    machine->as_member.is_booting = false;
    sim_learn_id(world, member_id, machine->number);
    sim_emit(world, SIM_EVENT_IDENTITY, machine->number, (uint64_t[]){cluster_id, member_id});
    check_identity(world->check, world->now_ns, machine->number, cluster_id, member_id);
    if (machine->as_member.restore) {
        check_restoring(world->check, machine->number);
    }
}

/* What nobody synced and recovery found all the same is durable from here on. */
static void tell_survivors(struct sim_machine *machine, const struct raft_status_report *status)
{
    struct sim_world *world = machine->world;
    for (uint32_t i = 0; i < machine->as_member.survivor_count; i++) {
        const struct disk_tag *tag = &machine->as_member.survivors[i];
        raft_term term = 0;
        bool is_found = true;
        if (tag->record == DISK_HARD_STATE) {
            is_found = tag->term == status->hard_state.term && tag->vote == status->hard_state.vote;
        } else if (tag->record == DISK_ENTRY) {
            is_found = member_term_at(machine->as_member.member, tag->last_index, &term) == RAFT_OK &&
                       term == tag->term;
        }
        if (is_found) {
            check_durable(world->check, world->now_ns, machine->number, tag);
        }
    }
    machine->as_member.survivor_count = 0;
}

static void on_started(void *context, const struct raft_status_report *status)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_recovered *recovered = &machine->world->recorder.recovered;
    *recovered = (struct sim_recovered){.count = recovered->count + 1,
                                        .term = status->hard_state.term,
                                        .vote = status->hard_state.vote,
                                        .commit = status->hard_state.commit,
                                        .last_index = status->last_index,
                                        .machine = machine->number};
    sim_disaster_started(machine);
    check_restarted(machine->world->check, machine->world->now_ns, machine->number, status);
    tell_survivors(machine, status);
}

static void on_step(void *context, const char *word)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    sim_emit_text(machine->world, SIM_EVENT_BOOT_STEP, machine->number, NULL, base_bytes_of(word));
    if (strcmp(word, "joined") == 0) {
        check_joined(machine->world->check, machine->world->now_ns, machine->number);
    }
    if (strcmp(word, "forced") == 0) {
        sim_served_forced(machine);
        check_forced(machine->world->check, machine->world->now_ns, machine->number);
    }
    const struct sim_point point = {.when = SIM_POINT_AT,
                                    .verb = SIM_VERB_BOOTSTRAP,
                                    .kinds = sim_point_step(word),
                                    .word = word,
                                    .machine = machine->number};
    (void)sim_machine_pass(machine, &point);
}

static uint64_t apply_kinds(const struct raft_entry *entry, const struct wire_proposal *proposal)
{
    enum sim_point_apply kind = SIM_APPLY_EMPTY;
    if (entry->type != RAFT_ENTRY_NORMAL) {
        kind = SIM_APPLY_CONF_CHANGE;
    } else if (proposal && proposal->request.kind == WIRE_KV) {
        switch (proposal->request.op.kind) {
        case KV_PUT:
            kind = SIM_APPLY_PUT;
            break;
        case KV_DELETE_RANGE:
            kind = SIM_APPLY_DELETE;
            break;
        case KV_TXN:
        case KV_RANGE:
            kind = SIM_APPLY_TXN;
            break;
        }
    } else if (proposal && proposal->request.kind == WIRE_COMPACT) {
        kind = SIM_APPLY_COMPACT;
    } else if (proposal && proposal->request.kind == WIRE_LEASE_GRANT) {
        kind = SIM_APPLY_GRANT;
    } else if (proposal && proposal->request.kind == WIRE_LEASE_REVOKE) {
        kind = SIM_APPLY_REVOKE;
    } else if (proposal) {
        return 0;
    }
    return UINT64_C(1) << kind;
}

static void on_applying(void *context, const struct raft_entry *entry, const struct wire_proposal *proposal)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    const struct sim_point point = {.when = SIM_POINT_BEFORE,
                                    .verb = SIM_VERB_APPLY,
                                    .kinds = apply_kinds(entry, proposal),
                                    .machine = machine->number,
                                    .term = entry->term,
                                    .index = entry->index};
    (void)sim_machine_pass(machine, &point);
}

static void on_apply(void *context, const struct raft_entry *entry, const struct wire_proposal *proposal,
                     enum base_status status, int64_t revision)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    world->has_changed = true;
    char words[SIM_CALL_TEXT] = "";
    if (world->recorder.sinks && proposal) {
        sim_call_text(&proposal->request, words);
    }
    sim_emit_words(world, SIM_EVENT_APPLY, machine->number,
                   (uint64_t[]){entry->index, entry->term, status, (uint64_t)revision}, "",
                   words[0] != '\0' ? words : NULL);
    const struct wire_request *applied = proposal && status == BASE_OK ? &proposal->request : NULL;
    if (applied && applied->kind == WIRE_COMPACT) {
        sim_record_compaction(machine, (uint64_t)applied->revision);
    } else if (applied && applied->kind == WIRE_ALARM && applied->alarm != WIRE_ALARM_LIST) {
        sim_record_alarm(machine, applied->member.id, (enum wire_alarm)applied->alarm, entry->index);
    }
    if (proposal && proposal->request.kind == WIRE_LEASE_REVOKE && status == BASE_OK) {
        sim_activity_lease_gone(world, proposal->request.lease);
    }
    check_apply(world->check, world->now_ns, machine->number, entry, proposal, status, revision);
    const struct sim_point point = {.when = SIM_POINT_AFTER,
                                    .verb = SIM_VERB_APPLY,
                                    .kinds = apply_kinds(entry, proposal),
                                    .machine = machine->number,
                                    .term = entry->term,
                                    .index = entry->index};
    (void)sim_machine_pass(machine, &point);
}

static void on_change(void *context, const struct kv_event *event, int64_t sub)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    check_change(machine->world->check, machine->world->now_ns, machine->number, event, sub);
}

static void on_promote(void *context, raft_term term, uint64_t leases)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_PROMOTE, machine->number, (uint64_t[]){term, leases});
    check_promote(world->check, world->now_ns, machine->number, term, leases);
    sim_machine_notice(machine, SIM_VERB_PROMOTE, 0, term, 0);
}

static void on_demote(void *context, raft_term term)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_DEMOTE, machine->number, (uint64_t[]){term});
    check_demote(world->check, world->now_ns, machine->number, term);
    sim_machine_notice(machine, SIM_VERB_DEMOTE, 0, term, 0);
}

static void on_renew(void *context, int64_t lease, int64_t ttl_s)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_RENEW, machine->number, (uint64_t[]){(uint64_t)lease, (uint64_t)ttl_s});
    check_renew(world->check, world->now_ns, machine->number, lease, ttl_s);
}

static void on_expire(void *context, int64_t lease)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_EXPIRE, machine->number, (uint64_t[]){(uint64_t)lease});
    check_expire(world->check, world->now_ns, machine->number, lease);
}

static void on_snapshot(void *context, raft_index index, raft_term term, uint64_t hash, bool installed)
{
    struct sim_machine *machine = context;
    if (is_over(machine)) {
        return;
    }
    struct sim_world *world = machine->world;
    sim_emit(world, SIM_EVENT_SNAPSHOT, machine->number, (uint64_t[]){index, term, installed});
    world->snapshots.is_taken = true;
    world->snapshots.is_transferred |= installed && index > world->snapshots.highest_indexes[machine->number];
    check_snapshot(world->check, world->now_ns, machine->number, index, term, hash, installed);
    sim_machine_notice(machine, SIM_VERB_SNAPSHOT, 0, term, index);
}

void sim_observer_init(struct sim_machine *machine)
{
    machine->as_member.observer = (struct host_observer){
        .context = machine,
        .raft = {.context = machine,
                 .role = on_role,
                 .vote = on_vote,
                 .append = on_append,
                 .truncate = on_truncate,
                 .commit = on_commit,
                 .restore = on_restore,
                 .configuration = on_configuration,
                 .match = on_match},
        .identity = on_identity,
        .started = on_started,
        .step = on_step,
        .applying = on_applying,
        .apply = on_apply,
        .change = on_change,
        .promote = on_promote,
        .demote = on_demote,
        .renew = on_renew,
        .expire = on_expire,
        .snapshot = on_snapshot,
    };
}
