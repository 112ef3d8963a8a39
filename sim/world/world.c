/* The world: the queue, the machines, and nothing that happens beside them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/environment.h"
#include "sim/check/ledger.h"
#include "sim/check/raft/preconditions.h"
#include "sim/check/verdict.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/activity/activity.h"
#include "sim/world/client/operation.h"
#include "sim/world/disk_paths.h"
#include "sim/world/ending/ending.h"
#include "sim/world/ending/evidence/served.h"
#include "sim/world/faults/clocks.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/member_options.h"

#include "sim/base/memory.h"
#include "sim/world/client/lease_reader.h"
#include "sim/world/faults/degrees.h"
#include "sim/world/network/message_faults.h"
#include "sim/world/programs/application.h"
#include "sim/world/faults/text.h"
#include "sim/world/network/retransmission.h"
#include "sim/world/network/sites.h"
#include "sim/world/steps/steps.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TIMER_BLOCK = 64 };

void sim_emit_text(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                   const uint64_t *fields, struct base_bytes text)
{
    if (sim_activity_follows(kind)) {
        sim_activity_event(world, kind, machine, fields);
    }
    if (sim_fault_follows(kind)) {
        sim_fault_note_event(world, kind, machine);
    }
    sim_record(&world->recorder, world->now_ns, kind, machine, fields, text);
}

void sim_emit_words(struct sim_world *world, enum sim_event_kind kind, uint32_t machine,
                    const uint64_t *fields, const char *text, const char *words)
{
    world->recorder.words = words;
    sim_emit_text(world, kind, machine, fields, base_bytes_of(text));
    world->recorder.words = NULL;
}

/* The first event of a run says how many machines are members: the others are
 * clients. Late enough for a sink that was added to a new world to hear it. */
void sim_announce(struct sim_world *world)
{
    if (world->recorder.count == 0) {
        sim_emit(world, SIM_EVENT_WORLD, 0, (uint64_t[]){world->member_count, world->seed});
    }
}

enum sim_station sim_station_of(const struct sim_machine *machine)
{
    return !sim_is_member(machine) ? SIM_CLIENT : machine->is_alive ? machine->as_member.station : SIM_DOWN;
}

void sim_cover(struct sim_machine *machine, enum sim_fault fault)
{
    struct sim_world *world = machine->world;
    world->coverage.faults[fault][sim_station_of(machine)]++;
    world->about_until_ns[fault] = world->now_ns + SIM_ABOUT_ELECTIONS * world->options.cluster.election_ns;
    sim_disturb(machine, world->now_ns);
}

void sim_cover_asked(struct sim_machine *machine, const struct wire_request *request)
{
    struct sim_world *world = machine->world;
    enum sim_ask ask;
    sim_count_request(world, request);
    if (!sim_ask_of(request, &ask)) {
        return;
    }
    sim_count_operation(world, ask);
    sim_cover_operation(machine, ask);
}

const struct sim_coverage *sim_world_coverage(const struct sim_world *world)
{
    return &world->coverage;
}

void sim_emit(struct sim_world *world, enum sim_event_kind kind, uint32_t machine, const uint64_t *fields)
{
    if (sim_activity_follows(kind)) {
        sim_activity_event(world, kind, machine, fields);
    }
    if (sim_fault_follows(kind)) {
        sim_fault_note_event(world, kind, machine);
    }
    sim_record(&world->recorder, world->now_ns, kind, machine, fields, (struct base_bytes){0});
}

void sim_push(struct sim_world *world, uint64_t time_ns, enum sim_item_kind kind, uint32_t machine,
              void *data, uint64_t value)
{
    assert(time_ns >= world->now_ns);
    const struct sim_item item = {
        .time_ns = time_ns, .kind = kind, .machine = machine, .data = data, .value = value};
    sim_queue_push(world->queue, &item);
}

struct sim_machine *sim_machine_at(const struct sim_world *world, uint32_t number)
{
    assert(sim_machine_find(world, number));
    return world->machines[number];
}

uint32_t sim_number_of(const struct sim_world *world, uint64_t member_id)
{
    for (uint32_t i = world->id_count; i > 0; i--) {
        if (world->ids[i - 1].id == member_id) {
            return world->ids[i - 1].number;
        }
    }
    return 0;
}

sim_machine_number sim_member_of(const struct sim_world *world, uint64_t member_id)
{
    return sim_number_of(world, member_id);
}

static uint32_t number_of(void *context, uint64_t id)
{
    return sim_number_of(context, id);
}

void sim_learn_id(struct sim_world *world, uint64_t member_id, uint32_t number)
{
    if (sim_number_of(world, member_id) == number) {
        return;
    }
    world->ids = sim_grow(world->ids, &world->id_capacity, world->id_count + 1, sizeof *world->ids);
    world->ids[world->id_count++] = (struct sim_id){.id = member_id, .number = number};
}

static uint64_t disk_now(void *context)
{
    struct sim_machine *machine = context;
    return machine->world->now_ns;
}

static void disk_arm(void *context, uint64_t time_ns)
{
    struct sim_machine *machine = context;
    sim_push(machine->world, time_ns, SIM_ITEM_DISK, machine->number, NULL, machine->life);
}

static void disk_written(void *context, const struct disk_tag *tag)
{
    struct sim_machine *machine = context;
    check_written(machine->world->check, machine->world->now_ns, machine->number, tag);
}

static void disk_durable(void *context, const struct disk_tag *tag)
{
    struct sim_machine *machine = context;
    check_durable(machine->world->check, machine->world->now_ns, machine->number, tag);
}

static void disk_survived(void *context, const struct disk_tag *tag)
{
    struct sim_machine *machine = context;
    machine->as_member.survivors =
        sim_grow(machine->as_member.survivors, &machine->as_member.survivor_capacity,
                 machine->as_member.survivor_count + 1, sizeof *machine->as_member.survivors);
    machine->as_member.survivors[machine->as_member.survivor_count++] = *tag;
}

static void disk_lost(void *context, disk_file file, uint64_t offset, uint64_t size_bytes)
{
    struct sim_machine *machine = context;
    char path[320] = "a deleted file";
    const char *name = machine->world->recorder.sinks ? sim_disk_name_of(machine->disk, file) : NULL;
    if (name) {
        (void)snprintf(path, sizeof path, "%s%s",
                       sim_world_can(machine->world, SIM_CAN_PROCESSES) ? "/data/" : "", name);
    }
    sim_emit_words(machine->world, SIM_EVENT_DISK_LOST, machine->number,
                   (uint64_t[]){file, offset, size_bytes}, "", path);
}

static void disk_make(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    const struct sim_disk_options *usual = sim_usual_disk(&world->options, machine->number);
    const struct sim_disk_behaviour behaviour = {
        .write = usual->write,
        .sync = usual->sync,
    };
    machine->disk_host = (struct sim_disk_host){
        .context = machine,
        .now = disk_now,
        .arm = disk_arm,
        .written = disk_written,
        .durable = disk_durable,
        .survived = disk_survived,
        .lost = disk_lost,
    };
    sim_random_init(&machine->random_disk, world->seed, machine->number, 0, SIM_FOR_DISK);
    sim_random_init(&machine->random_power, world->seed, machine->number, 0, SIM_FOR_POWER);
    if (machine->disk) {
        sim_disk_reset(machine->disk);
    } else {
        machine->disk = sim_disk_new(&machine->disk_host, &machine->random_disk);
    }
    sim_disk_behave(machine->disk, &behaviour);
    sim_disk_narrate(machine->disk, &sim_machine_disk_narrator);
    sim_disk_set_bandwidth(machine->disk, usual->bandwidth_bytes);
    sim_disk_set_log_apart(machine->disk, usual->is_log_apart);
    if (world->steps) {
        sim_steps_add_disk(machine);
    }
}

static const struct sim_cluster_options *options_of(const struct sim_world *world, uint32_t number)
{
    bool is_own = number <= SIM_MEMBERS_MAX && world->options.has_member[number];
    return is_own ? &world->options.member[number] : &world->options.cluster;
}

static void clock_make(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    struct sim_random random;
    sim_random_init(&random, world->seed, machine->number, 0, SIM_FOR_CLOCK);
    uint64_t draw = sim_random_below(&random, 2 * (uint64_t)world->options.drift_ppm + 1);
    int64_t drift_ppm = (int64_t)draw - (int64_t)world->options.drift_ppm;
    uint64_t offset_ns = sim_random_below(&random, UINT64_C(1000000000000));
    sim_clock_init(&machine->clock, world->now_ns, offset_ns, drift_ppm);
    sim_machine_report_clock(machine);
}

/* Memory of an earlier machine of the same kind, or new. */
static struct sim_machine *machine_take(struct sim_world *world, enum sim_role role)
{
    struct sim_machine **at = &world->spare;
    while (*at && (*at)->role != role) {
        at = &(*at)->next;
    }
    struct sim_machine *machine = *at;
    if (!machine) {
        return sim_allocate(sizeof *machine);
    }
    *at = machine->next;
    struct sim_machine kept = *machine;
    *machine = (struct sim_machine){
        .disk = kept.disk,
        .heap = kept.heap,
        .as_member.survivors = kept.as_member.survivors,
        .as_member.survivor_capacity = kept.as_member.survivor_capacity,
        .work = kept.work,
        .work_capacity = kept.work_capacity,
        .as_member.connections = kept.as_member.connections,
        .as_member.connection_capacity = kept.as_member.connection_capacity,
        .as_client.calls = kept.as_client.calls,
        .as_client.call_capacity = kept.as_client.call_capacity,
        .as_client.watchers = kept.as_client.watchers,
        .as_client.watcher_capacity = kept.as_client.watcher_capacity,
        .as_client.kept = kept.as_client.kept,
        .as_client.kept_capacity = kept.as_client.kept_capacity,
        .as_client.lockers = kept.as_client.lockers,
        .as_client.locker_capacity = kept.as_client.locker_capacity,
        .out = kept.out,
        .in = kept.in,
    };
    return machine;
}

static void links_make(struct sim_machine *machine)
{
    size_t size = (sim_last_link(machine) + 1) * sizeof *machine->out;
    if (!machine->out) {
        machine->out = sim_allocate(size);
        machine->in = sim_is_member(machine) ? NULL : sim_allocate(size);
    } else {
        memset(machine->out, 0, size);
        if (machine->in) {
            memset(machine->in, 0, size);
        }
    }
}

/* Judges call clients by the same numbers. */
static_assert((int)SIM_MEMBERS_MAX == (int)RAFT_MEMBERS_MAX,
              "members of a world are those of a configuration");

static void member_make(struct sim_machine *machine)
{
    snprintf(machine->name, sizeof machine->name, "m%u", machine->number);
    machine->options = *options_of(machine->world, machine->number);
    machine->slow_thousandths = SIM_USUAL_PACE;
    disk_make(machine);
    if (!machine->heap) {
        machine->heap = sim_heap_new();
    }
    sim_host_init(machine);
    sim_observer_init(machine);
    sim_platter_init(machine);
}

static void application_make(struct sim_machine *machine)
{
    snprintf(machine->name, sizeof machine->name, "a%u", sim_client_number(machine->number));
    machine->options = machine->world->options.cluster;
    machine->slow_thousandths = SIM_USUAL_PACE;
    machine->is_alive = false;
    disk_make(machine);
    /* The checkers follow only the disks of members. */
    machine->disk_host.written = NULL;
    machine->disk_host.durable = NULL;
    machine->disk_host.survived = NULL;
}

static uint32_t take_number(struct sim_world *world, enum sim_role role)
{
    if (role == SIM_ROLE_MEMBER) {
        assert(world->member_count < SIM_MEMBERS_MAX);
        return ++world->member_count;
    }
    if (role == SIM_ROLE_APPLICATION) {
        assert(world->apps.count < SIM_APPS_MAX);
        return SIM_MACHINES_MAX + ++world->apps.count;
    }
    assert(world->machine_count + 1 < SIM_MACHINES_MAX);
    return ++world->machine_count;
}

struct sim_machine *sim_machine_new(struct sim_world *world, enum sim_role role)
{
    bool is_member = role == SIM_ROLE_MEMBER;
    uint32_t number = take_number(world, role);
    if (number >= world->machine_capacity) {
        world->machine_capacity = 2 * number;
        world->machines = sim_resize(world->machines, world->machine_capacity * sizeof *world->machines);
    }
    struct sim_machine *machine = machine_take(world, role);
    world->machines[number] = machine;
    machine->world = world;
    machine->number = number;
    machine->role = role;
    machine->is_powered = true;
    machine->is_alive = !is_member;
    machine->outbox_end = &machine->outbox;
    machine->cpu_event_ns = UINT64_MAX;
    machine->as_member.tick_timer = (struct sim_soft_timer){UINT64_MAX, UINT64_MAX};
    machine->due_timer = (struct sim_soft_timer){UINT64_MAX, UINT64_MAX};
    sim_site_assign(machine);
    links_make(machine);
    clock_make(machine);
    sim_random_init(&machine->as_member.random_raft, world->seed, machine->number, 1, SIM_FOR_RAFT);
    sim_random_init(&machine->random_network, world->seed, machine->number, 1, SIM_FOR_NETWORK);
    sim_random_init(&machine->random_corrupt, world->seed, machine->number, 0, SIM_FOR_CORRUPT);
    sim_random_init(&machine->random_schedule, world->seed, machine->number, 0, SIM_FOR_SCHEDULE);
    switch (role) {
    case SIM_ROLE_MEMBER:
        member_make(machine);
        break;
    case SIM_ROLE_CLIENT:
        snprintf(machine->name, sizeof machine->name, "c%u", sim_client_number(machine->number));
        break;
    case SIM_ROLE_DISCOVERY:
        snprintf(machine->name, sizeof machine->name, "discovery");
        break;
    case SIM_ROLE_APPLICATION:
        application_make(machine);
        break;
    }
    if (world->faults) {
        sim_link_cover_new_machine(world, number);
    }
    return machine;
}

/* The ring's 64 buckets should span the usual delay. */
static uint64_t bucket_ns(const struct sim_options *options)
{
    uint64_t usual_ns = sim_dist_at(&options->network.latency, UINT64_MAX / 16 * 15) +
                        sim_dist_at(&options->disk.sync, UINT64_MAX / 2);
    return usual_ns / 32 < 1000 ? 1000 : usual_ns / 32;
}

static void check_make(struct sim_world *world)
{
    const struct check_options options = sim_check_options(world, &world->options.cluster);
    check_reset(world->check, &options);
    world->lease_reader = sim_lease_reader_new(world);
}

static void options_fill(struct sim_cluster_options *cluster)
{
    if (cluster->tick_ns == 0) {
        cluster->tick_ns = cluster->heartbeat_ns;
    }
    if (cluster->election_spread_ns == 0) {
        cluster->election_spread_ns = cluster->election_ns;
    }
    if (cluster->learners_max < cluster->learners) {
        cluster->learners_max = cluster->learners;
    }
}

void sim_member_options(const struct sim_world *world, sim_machine_number member,
                        struct sim_cluster_options *out)
{
    *out = sim_machine_at(world, member)->options;
    out->tick_ns = out->tick_ns == out->heartbeat_ns ? 0 : out->tick_ns;
    out->election_spread_ns = out->election_spread_ns == out->election_ns ? 0 : out->election_spread_ns;
}

const char *sim_member_configure(struct sim_world *world, sim_machine_number member,
                                 const struct sim_cluster_options *options)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_alive) {
        return sim_refuse(world, "%s is running already", machine->name);
    }
    world->options.member[member] = *options;
    world->options.has_member[member] = true;
    const char *refusal = sim_options_check(&world->options, world->text, sizeof world->text);
    if (!refusal) {
        machine->options = *options;
        options_fill(&machine->options);
    }
    world->options.member[member] = machine->options;
    return refusal;
}

static void populate(struct sim_world *world, const struct sim_options *options, uint64_t seed)
{
    world->options = *options;
    options_fill(&world->options.cluster);
    for (uint32_t number = 1; number <= SIM_MEMBERS_MAX; number++) {
        options_fill(&world->options.member[number]);
    }
    world->seed = seed;
    world->served = sim_served_new();
    world->ending = sim_ending_new(options);
    world->faults = sim_fault_record_new(&options->network);
    world->activity = sim_activity_new();
    world->watch_looks_to_skip = 0;
    memset(&world->snapshots, 0, sizeof world->snapshots);
    world->target = world->options.target = sim_target_or_default(options->target);
    if (world->target->begin_run) {
        world->target->begin_run(world);
    }
    world->now_ns = 0;
    sim_amounts_note_link(world, 0, 0, &options->network);
    sim_degrees_note_link(world, 0, 0, &options->network);
    world->machine_count = SIM_MEMBERS_MAX;
    world->member_count = 0;
    memset(world->machines, 0, (SIM_MEMBERS_MAX + 1) * sizeof *world->machines);
    world->completions_end = &world->completions;
    sim_recorder_init(&world->recorder, seed);
    world->recorder.number_of = number_of;
    world->recorder.number_context = world;
    sim_random_init(&world->random, seed, 0, 0, SIM_FOR_WORLD);
    check_make(world);
    for (uint32_t i = 0; i < options->cluster.members + options->cluster.learners; i++) {
        (void)sim_machine_new(world, SIM_ROLE_MEMBER);
    }
}

struct sim_world *sim_world_new(const struct sim_options *options, uint64_t seed)
{
    struct sim_world *world = sim_allocate(sizeof *world);
    world->queue = sim_queue_new(bucket_ns(options));
    world->pool = sim_pool_new();
    world->check = check_new();
    world->client_heap = sim_heap_new();
    world->machine_capacity = 2 * SIM_MEMBERS_MAX;
    world->machines = sim_allocate(world->machine_capacity * sizeof *world->machines);
    populate(world, options, seed);
    return world;
}

/* Take back what a run has used; memory stays for the next. */
static void depopulate(struct sim_world *world)
{
    if (world->target->end_run) {
        world->target->end_run(world);
    }
    if (world->steps) {
        sim_steps_free(world);
    }
    sim_loads_drop(world);
    sim_served_free(world->served);
    free(world->ending);
    sim_lease_reader_free(world->lease_reader);
    sim_activity_free(world->activity);
    world->holds = NULL;
    struct sim_item item;
    while (sim_queue_pop(world->queue, &item)) {
        if (item.kind == SIM_ITEM_FRAME || item.kind == SIM_ITEM_REPLY) {
            sim_frame_free(world, item.data);
        }
    }
    sim_dams_drop(world);
    sim_message_faults_free(world);
    sim_retransmission_release(world);
    while (world->completions) {
        struct sim_completion *completion = world->completions;
        world->completions = completion->next;
        sim_pool_give(world->pool, completion);
    }
    sim_apps_drop_reports(world);
    for (struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        sim_machine_drop_work(machine);
        sim_stages_release(machine);
        if (machine->role == SIM_ROLE_CLIENT) {
            sim_client_drop(machine);
        }
        if (machine->is_alive && sim_is_member(machine)) {
            world->target->kill(machine);
        }
        if (machine->heap) {
            sim_heap_reset(machine->heap);
        }
        machine->next = world->spare;
        world->spare = machine;
    }
    for (uint32_t i = 0; i < world->image_count; i++) {
        sim_disk_image_free(world->images[i]);
    }
    free(world->images);
    world->images = NULL;
    world->image_count = 0;
    sim_fault_record_free(world->faults);
    sim_heap_reset(world->client_heap);
    world->timer_free = NULL;
    for (uint32_t block = 0; block < world->timer_block_count; block++) {
        for (uint32_t i = 0; i < TIMER_BLOCK; i++) {
            world->timers[block][i].next = world->timer_free;
            world->timers[block][i].number = 0;
            world->timer_free = &world->timers[block][i];
        }
    }
}

static void machine_free(struct sim_machine *machine)
{
    if (machine->disk) {
        sim_disk_free(machine->disk);
    }
    sim_heap_free(machine->heap);
    free(machine->as_member.survivors);
    free(machine->work);
    free(machine->as_member.connections);
    free(machine->as_client.calls);
    free(machine->as_client.watchers);
    free(machine->as_client.kept);
    free(machine->as_client.lockers);
    free(machine->out);
    free(machine->in);
    free(machine);
}

void sim_world_free(struct sim_world *world)
{
    depopulate(world);
    while (world->spare) {
        struct sim_machine *machine = world->spare;
        world->spare = machine->next;
        machine_free(machine);
    }
    for (uint32_t block = 0; block < world->timer_block_count; block++) {
        free(world->timers[block]);
    }
    free(world->timers);
    free(world->machines);
    free(world->ids);
    free(world->led);
    free(world->links);
    check_free(world->check);
    sim_heap_free(world->client_heap);
    sim_pool_free(world->pool);
    sim_queue_free(world->queue);
    free(world);
}

void sim_world_reset(struct sim_world *world, const struct sim_options *options, uint64_t seed)
{
    depopulate(world);
    sim_queue_reset(world->queue, bucket_ns(options));
    struct sim_world kept = *world;
    memset(world, 0, sizeof *world);
    world->queue = kept.queue;
    world->pool = kept.pool;
    world->check = kept.check;
    world->client_heap = kept.client_heap;
    world->machines = kept.machines;
    world->machine_capacity = kept.machine_capacity;
    world->spare = kept.spare;
    world->ids = kept.ids;
    world->id_capacity = kept.id_capacity;
    world->links = kept.links;
    world->link_capacity = kept.link_capacity;
    world->led = kept.led;
    world->led_capacity = kept.led_capacity;
    world->timers = kept.timers;
    world->timer_block_count = kept.timer_block_count;
    world->timer_free = kept.timer_free;
    populate(world, options, seed);
}

uint64_t sim_world_now(const struct sim_world *world)
{
    return world->now_ns;
}

struct sim_recorder *sim_world_recorder(struct sim_world *world)
{
    return &world->recorder;
}

struct check *sim_world_check(struct sim_world *world)
{
    return world->check;
}

const struct sim_options *sim_world_options(const struct sim_world *world)
{
    return &world->options;
}

static void tell_disk_done(struct sim_machine *machine, const struct sim_disk_done *done)
{
    char words[SIM_FAULT_WORDS];
    const uint64_t fields[] = {done->token & UINT32_MAX, done->status};
    if (done->status == DISK_FULL || done->status == DISK_IO_ERROR) {
        sim_fault_note_event(machine->world, SIM_EVENT_DISK_DONE, machine->number);
    }
    if (!machine->world->recorder.sinks) {
        sim_emit(machine->world, SIM_EVENT_DISK_DONE, machine->number, fields);
        return;
    }
    sim_disk_done_words(done, words);
    sim_append_operation_paths(words, sizeof words, machine, done);
    machine->world->recorder.span_ns = (int64_t)done->took_ns;
    sim_emit_words(machine->world, SIM_EVENT_DISK_DONE, machine->number, fields, "", words);
    machine->world->recorder.span_ns = 0;
}

static void disk_event(struct sim_machine *machine)
{
    struct sim_disk_done done;
    while (sim_disk_take(machine->disk, &done)) {
        tell_disk_done(machine, &done);
        if (sim_world_can(machine->world, SIM_CAN_PROCESSES)) {
            machine->world->target->disk_done(machine, done.token, done.status);
        } else if (machine->is_alive) {
            struct sim_work work = {.kind = SIM_WORK_DISK, .value = done.status, .token = done.token};
            sim_machine_input(machine, &work);
        }
    }
    sim_disk_settle(machine->disk);
}

static void timer_event(struct sim_world *world, const struct sim_item *item)
{
    struct sim_timer *timer = item->data;
    if (timer->number != item->value) {
        return; /* Cancelled. */
    }
    void (*fire)(void *context) = timer->fire;
    void *context = timer->context;
    timer->number = 0;
    timer->next = world->timer_free;
    world->timer_free = timer;
    fire(context);
}

static void dispatch(struct sim_world *world, const struct sim_item *item)
{
    struct sim_machine *machine = item->machine == 0 ? NULL : world->machines[item->machine];
    switch ((enum sim_item_kind)item->kind) {
    case SIM_ITEM_FRAME:
        sim_machine_arrive(machine, item->data);
        break;
    case SIM_ITEM_TICK:
    case SIM_ITEM_DUE:
        if (item->value == machine->life && machine->is_alive) {
            sim_machine_timer(machine, (enum sim_item_kind)item->kind);
        }
        break;
    case SIM_ITEM_CPU:
        if (item->value == machine->life) {
            sim_machine_cpu(machine);
        }
        break;
    case SIM_ITEM_STAGE:
        if (item->value == machine->life && machine->is_alive) {
            sim_machine_stage(machine);
        }
        break;
    case SIM_ITEM_REPLY:
        sim_machine_input(machine, &(struct sim_work){.kind = SIM_WORK_FRAME, .frame = item->data});
        break;
    case SIM_ITEM_WAKE:
        world->target->wake(machine);
        break;
    case SIM_ITEM_DISK:
        disk_event(machine);
        break;
    case SIM_ITEM_TIMER:
        timer_event(world, item);
        break;
    }
}

void sim_world_halt(struct sim_world *world, enum sim_halt halt, const char *format, ...)
{
    if (world->halt == SIM_HALT_NONE) {
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(world->halt_reason, sizeof world->halt_reason, format, arguments);
        va_end(arguments);
        sim_environment_hide_in(world->halt_reason, sizeof world->halt_reason, SIM_HIDE_LONG);
        world->halt = halt;
    }
}

enum sim_halt sim_world_halted(const struct sim_world *world, const char **reason)
{
    if (reason) {
        *reason = world->halt_reason;
    }
    return world->halt;
}

void sim_world_conclude(struct sim_world *world)
{
    if (world->steps) {
        sim_steps_conclude(world);
    }
    check_ledger_close(world->check);
    sim_operations_explain(world);
    sim_fault_counts_conclude(world);
    if (world->target->conclude) {
        world->target->conclude(world);
    }
    if (!sim_world_can(world, SIM_CAN_PROCESSES)) { /* A server does this before it explains its findings. */
        check_deferred_conclude(world->check);
    }
    if (world->is_settled) {
        sim_served_conclude(world);
    }
    /* A core's exits are checked as they happen, and settling has waited for the members that live. */
    if (world->is_settled && !sim_world_can(world, SIM_CAN_PROCESSES)) {
        check_fact_shown(world->check, CHECK_FACT_PROCESSES);
    }
}

uint64_t sim_world_next_ns(struct sim_world *world)
{
    return sim_queue_next_ns(world->queue);
}

/* `faultline debug` sets a breakpoint here, so link-time optimisation must keep the function. */
__attribute__((noinline, used)) bool sim_world_step(struct sim_world *world)
{
    struct sim_item item;
    if (world->target->await_step) {
        world->target->await_step(world);
    }
    if (world->halt != SIM_HALT_NONE) {
        return false;
    }
    if (!sim_queue_pop(world->queue, &item)) {
        /* A core that has set no timer has nothing more to do, and is judged by that. */
        bool is_waiting = world->is_healed && !world->is_settled && world->now_ns < world->settle_deadline_ns;
        world->now_ns = is_waiting ? world->settle_deadline_ns : world->now_ns;
        return is_waiting;
    }
    assert(item.time_ns >= world->now_ns);
    world->now_ns = item.time_ns;
    world->event_count++;
    dispatch(world, &item);
    if (world->now_ns >= world->reach_look_ns && sim_world_can(world, SIM_CAN_INTERNALS)) {
        sim_reach_look(world);
    }
    return true;
}

bool sim_world_take_changed(struct sim_world *world)
{
    bool has_changed = world->has_changed;
    world->has_changed = false;
    return has_changed;
}

static struct sim_timer *timer_take(struct sim_world *world)
{
    if (!world->timer_free) {
        struct sim_timer *block = sim_allocate(TIMER_BLOCK * sizeof *block);
        world->timers = sim_resize(world->timers, (world->timer_block_count + 1) * sizeof *world->timers);
        world->timers[world->timer_block_count++] = block;
        for (uint32_t i = 0; i < TIMER_BLOCK; i++) {
            block[i].next = world->timer_free;
            world->timer_free = &block[i];
        }
    }
    struct sim_timer *timer = world->timer_free;
    world->timer_free = timer->next;
    return timer;
}

uint64_t sim_world_at(struct sim_world *world, uint64_t time_ns, void (*fire)(void *context), void *context)
{
    struct sim_timer *timer = timer_take(world);
    *timer = (struct sim_timer){.number = ++world->timer_number, .fire = fire, .context = context};
    sim_push(world, time_ns, SIM_ITEM_TIMER, 0, timer, timer->number);
    return timer->number;
}

void sim_world_cancel(struct sim_world *world, uint64_t number)
{
    for (uint32_t block = 0; number != 0 && block < world->timer_block_count; block++) {
        for (uint32_t i = 0; i < TIMER_BLOCK; i++) {
            struct sim_timer *timer = &world->timers[block][i];
            if (timer->number == number) {
                timer->number = 0; /* Its event finds another number and does nothing. */
                timer->next = world->timer_free;
                world->timer_free = timer;
                return;
            }
        }
    }
}

void sim_world_points(struct sim_world *world, sim_point_reached reach, void *context)
{
    world->reach = reach;
    world->reach_context = context;
}

void sim_world_note(struct sim_world *world, const char *text)
{
    sim_announce(world);
    sim_emit_text(world, SIM_EVENT_NOTE, 0, NULL, base_bytes_of(text));
}

void sim_world_cost(const struct sim_world *world, struct sim_cost *out)
{
    *out = world->cost;
    out->time_ns = world->now_ns;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        out->syncs += sim_disk_syncs(world->machines[number]->disk);
        out->disk_bytes += sim_disk_written_bytes(world->machines[number]->disk);
    }
}

uint64_t sim_world_events(const struct sim_world *world)
{
    return world->event_count;
}
