/* What is done to machines from outside: by a script, a nemesis, or the operator
 * that both of them play. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/inside.h"

#include "sim/base/memory.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/faults/counts.h"
#include "sim/world/faults/record.h"
#include "sim/world/faults/tear.h"
#include "sim/world/faults/text.h"
#include "sim/world/faults/turns.h"
#include "sim/world/network/pipeline.h"
#include "sim/world/network/retransmission.h"
#include "sim/world/programs/application.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

/* etcd reports its election before it sends anything, so a fault right after await_leader precedes its first appends.
 * That matters only in a new cluster: a follower that has heard of the leader sends it its announcement, and serves
 * nobody until that has timed out. */
static void lose_first_appends(const struct sim_machine *machine)
{
    const struct sim_world *world = machine->world;
    bool is_just_elected = sim_is_member(machine) && machine->is_alive &&
                           machine->as_member.station == SIM_LEADER &&
                           machine->as_member.elected_ns == world->now_ns;
    if (!is_just_elected || !sim_is_like_etcd(world) || member_is_published(machine->as_member.member)) {
        return;
    }
    for (uint32_t peer = 1; peer <= world->member_count; peer++) {
        if (peer != machine->number) {
            sim_link_of(world, machine->number, peer)->cuts++;
        }
    }
}

static void crash(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    lose_first_appends(machine);
    sim_fault_begin(machine, SIM_KIND_CRASH);
    sim_cover(machine, SIM_FAULT_CRASH);
    sim_emit(world, SIM_EVENT_CRASH, machine->number, (uint64_t[]){machine->life});
    sim_machine_end(machine, SIM_DOOM_CRASH, false);
    if (sim_is_member(machine)) {
        check_down(world->check, world->now_ns, machine->number, false);
    }
}

/* Linux writes back a change within a minute. The built-in core has no kernel to do that, and cannot sync its commit
 * index while it is down or paused. An external core's disk stays strict, so that no wait hides a missing sync. */
static void write_back_if_dormant(struct sim_machine *machine)
{
    const uint64_t write_back_ns = UINT64_C(60) * 1000 * 1000 * 1000;
    const struct sim_world *world = machine->world;
    bool is_running = machine->is_alive && !machine->is_paused;
    if (sim_world_can(world, SIM_CAN_MODEL) && !is_running &&
        world->now_ns - machine->stepped_ns >= write_back_ns) {
        sim_disk_flush_files(machine->disk);
    }
}

static void power_off(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    write_back_if_dormant(machine);
    lose_first_appends(machine);
    sim_fault_begin(machine, SIM_KIND_POWER_OFF);
    sim_cover(machine, SIM_FAULT_POWER_OFF);
    sim_emit(world, SIM_EVENT_POWER_OFF, machine->number, (uint64_t[]){machine->life});
    sim_machine_changed(machine, SIM_CHANGE_POWER_OFF);
    sim_pipeline_note_power_loss(machine);
    if (machine->is_alive) {
        sim_machine_end(machine, SIM_DOOM_POWER_OFF, true);
    }
    machine->is_powered = false;
    sim_disk_power_loss(machine->disk, &machine->random_power);
    sim_disk_choose_tear(machine->disk, SIM_TEAR_NONE);
    if (sim_is_member(machine)) {
        check_down(world->check, world->now_ns, machine->number, true);
    }
    world->has_changed = true;
}

void sim_machine_execute(struct sim_machine *machine)
{
    enum sim_doom doom = machine->doom;
    machine->doom = SIM_DOOM_NONE;
    if (doom == SIM_DOOM_CRASH) {
        crash(machine);
    } else if (doom == SIM_DOOM_POWER_OFF) {
        power_off(machine);
    }
}

const char *sim_member_crash(struct sim_world *world, sim_machine_number member)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, member, &why);
    if (!machine) {
        return why;
    }
    if (machine->is_in_step) {
        machine->doom = machine->doom == SIM_DOOM_NONE ? SIM_DOOM_CRASH : machine->doom;
        return NULL;
    }
    crash(machine);
    return NULL;
}

void sim_member_choose_tear(struct sim_world *world, sim_machine_number member, enum sim_disk_tear tear)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_powered) {
        sim_disk_choose_tear(machine->disk, tear);
    }
}

const char *sim_member_power_off(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (!machine->is_powered) {
        return sim_refuse(world, "%s is powered off already", machine->name);
    }
    if (machine->is_in_step) {
        machine->doom = SIM_DOOM_POWER_OFF;
        return NULL;
    }
    power_off(machine);
    return NULL;
}

const char *sim_member_stop(struct sim_world *world, sim_machine_number member)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, member, &why);
    if (!machine) {
        return why;
    }
    if (machine->is_paused) {
        return sim_refuse(world, "%s is paused: resume it before a graceful stop", machine->name);
    }
    if (machine->is_in_step) {
        return sim_refuse(world,
                          "%s cannot stop gracefully at its own injection point; crash it, or use spawn",
                          machine->name);
    }
    world->cost.operator_actions++;
    sim_fault_begin(machine, SIM_KIND_STOP);
    machine->is_leaving = true;
    sim_cover(machine, SIM_FAULT_STOP);
    if (machine->role == SIM_ROLE_APPLICATION) {
        return sim_app_signal(world, member, SIGTERM, "TERM");
    }
    machine->is_in_step = true;
    world->target->stop(machine);
    machine->is_in_step = false;
    sim_machine_begin(machine);
    return NULL;
}

/* A member is told of ticks only when they matter: of those so far it had been, before it stood
 * still. Its local time. */
static uint64_t begin_gap(struct sim_machine *machine)
{
    uint64_t local_ns = sim_machine_now(machine);
    bool stands_still = machine->is_paused || machine->as_member.stalled_until_ns > machine->world->now_ns;
    if (!stands_still && local_ns >= machine->as_member.tick_next_local_ns) {
        machine->as_member.early_ticks =
            (local_ns - machine->as_member.tick_base_ns) / machine->as_member.tick_ns -
            machine->as_member.ticks_told;
    }
    return local_ns;
}

const char *sim_member_pause(struct sim_world *world, sim_machine_number member)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, member, &why);
    if (!machine) {
        return why;
    }
    if (machine->is_paused) {
        return sim_refuse(world, "%s is paused already", machine->name);
    }
    sim_emit(world, SIM_EVENT_PAUSE, member, NULL);
    lose_first_appends(machine);
    sim_turn_see_pause(world, member);
    sim_fault_begin(machine, SIM_KIND_PAUSE);
    sim_cover(machine, SIM_FAULT_PAUSE);
    if (sim_is_member(machine)) {
        machine->as_member.paused_local_ns = begin_gap(machine);
    }
    machine->is_paused = true;
    sim_machine_changed(machine, SIM_CHANGE_PAUSE);
    return NULL;
}

/* The ticks up to the pause count, and one more; those between nobody took. */
static uint64_t ticks_after_gap(struct sim_machine *machine, uint64_t gap_began_ns, uint64_t local_ns)
{
    uint64_t before = 0;
    if (gap_began_ns >= machine->as_member.tick_next_local_ns) {
        before = (gap_began_ns - machine->as_member.tick_base_ns) / machine->as_member.tick_ns -
                 machine->as_member.ticks_told;
    }
    uint64_t passed = (local_ns - machine->as_member.tick_base_ns) / machine->as_member.tick_ns -
                      machine->as_member.ticks_told;
    if (passed <= before) {
        return passed;
    }
    /* The tick number goes on from here as if the lost ones had never been. */
    uint64_t lost = passed - before - 1;
    machine->as_member.tick_base_ns += lost * machine->as_member.tick_ns;
    machine->as_member.tick_next_local_ns += lost * machine->as_member.tick_ns;
    return before + 1;
}

/* After a gap: what waited and the tick come in an order drawn from the stream. */
static void end_gap(struct sim_machine *machine, uint64_t gap_began_ns)
{
    uint64_t local_ns = sim_machine_now(machine);
    uint64_t draw = sim_random_u64(&machine->random_schedule);
    /* etcd reads all its connections at once, and a write takes longer to reach Raft than a peer's message. A
     * deposed leader therefore forwards most writes that have waited for it, and loses a few. */
    bool writes_win_race = draw < UINT64_MAX / 20;
    if (sim_is_like_etcd(machine->world) && !writes_win_race) {
        sim_machine_defer_writes(machine);
    }

    uint64_t ticks = ticks_after_gap(machine, gap_began_ns, local_ns);
    if (ticks > 0 && machine->work_count > 0) {
        machine->as_member.work_before_tick = (uint32_t)(draw % (machine->work_count + 1));
    }
    machine->as_member.tick_timer.due_ns = machine->world->now_ns;
    sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK, machine->world->now_ns);
}

const char *sim_member_resume(struct sim_world *world, sim_machine_number member)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, member, &why);
    if (!machine) {
        return why;
    }
    if (!machine->is_paused) {
        return sim_refuse(world, "%s is not paused", machine->name);
    }
    sim_emit(world, SIM_EVENT_RESUME, member, NULL);
    sim_fault_undo(world, SIM_UNDO_RESUME, member);
    sim_disturb(machine, world->now_ns);
    machine->is_paused = false;
    machine->busy_until_ns = world->now_ns;
    sim_machine_changed(machine, SIM_CHANGE_PAUSE);
    if (sim_world_can(world, SIM_CAN_INTERNALS)) {
        sim_stages_look(machine);
        end_gap(machine, machine->as_member.paused_local_ns);
        sim_machine_begin(machine);
    }
    return NULL;
}

/* Does a disk that behaves so do more than lose what was not synced? */
static bool is_harmful(const struct sim_disk_behaviour *behaviour)
{
    return behaviour->read_error_ppm != 0 || behaviour->write_error_ppm != 0 ||
           behaviour->sync_error_ppm != 0 || behaviour->misdirect_ppm != 0 || behaviour->full_bytes != 0 ||
           behaviour->is_lying;
}

const char *sim_member_wipe(struct sim_world *world, sim_machine_number member)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_alive) {
        return sim_refuse(world, "%s is running: stop it before its directory is deleted", machine->name);
    }
    world->cost.operator_actions++;
    sim_emit(world, SIM_EVENT_WIPE, member, NULL);
    sim_fault_begin(machine, SIM_KIND_WIPE);
    sim_cover(machine, SIM_FAULT_WIPE);
    sim_machine_changed(machine, SIM_CHANGE_WIPE);
    sim_disk_wipe(machine->disk);
    machine->is_wiped = true;
    machine->has_forgotten = true;
    machine->as_member.survivor_count = 0;
    machine->is_harmed = is_harmful(sim_disk_behaviour(machine->disk)); /* The drive is the same. */
    if (!sim_is_member(machine)) {
        return NULL;
    }
    check_wipe(world->check, world->now_ns, member);
    if (sim_disk_behaviour(machine->disk)->is_lying) {
        check_lie(world->check, world->now_ns, member);
    }
    return NULL;
}

const char *sim_member_stall_timer(struct sim_world *world, sim_machine_number member, uint64_t duration_ns)
{
    const char *why = NULL;
    struct sim_machine *machine = sim_live_member(world, member, &why);
    if (!machine) {
        return why;
    }
    sim_emit_text(world, SIM_EVENT_FAULT, member, NULL, base_bytes_of("timer stalled"));
    sim_fault_set(world, SIM_KIND_STALL, member, 0, false); /* The new stall replaces an earlier one. */
    sim_fault_begin_for(machine, SIM_KIND_STALL, duration_ns);
    sim_cover(machine, SIM_FAULT_TIMER);
    if (machine->as_member.stalled_until_ns <= world->now_ns) {
        machine->as_member.stalled_local_ns = begin_gap(machine);
    }
    machine->as_member.stalled_until_ns = world->now_ns + duration_ns;
    sim_amounts_note_timer(machine, machine->as_member.stalled_until_ns);
    sim_disturb(machine, machine->as_member.stalled_until_ns);
    sim_timer_set(machine, &machine->as_member.tick_timer, SIM_ITEM_TICK,
                  machine->as_member.stalled_until_ns);
    return NULL;
}

void sim_machine_unstall(struct sim_machine *machine)
{
    if (machine->as_member.stalled_until_ns != 0 &&
        machine->as_member.stalled_until_ns <= machine->world->now_ns) {
        machine->as_member.stalled_until_ns = 0;
        (void)ticks_after_gap(machine, machine->as_member.stalled_local_ns, sim_machine_now(machine));
    }
}

const char *sim_member_stall_disk(struct sim_world *world, sim_machine_number member, uint32_t part,
                                  uint64_t duration_ns)
{
    static const char *const texts[] = {"data disk stalled", "log disk stalled", "disk stalled"};
    struct sim_machine *machine = sim_machine_at(world, member);
    if (part != SIM_DISK_PART_COUNT && !sim_disk_is_log_apart(machine->disk)) {
        return "stalling one device needs disk = { log_apart = true }";
    }
    world->recorder.span_ns = (int64_t)duration_ns;
    sim_emit_text(world, SIM_EVENT_FAULT, member, NULL, base_bytes_of(texts[part]));
    world->recorder.span_ns = 0;
    sim_fault_begin_for(machine, SIM_KIND_DISK_STALL, duration_ns);
    sim_cover(machine, SIM_FAULT_DISK_STALL);
    sim_disturb(machine, world->now_ns + duration_ns);
    if (part == SIM_DISK_PART_COUNT) {
        sim_disk_stall(machine->disk, duration_ns);
    } else {
        sim_disk_stall_part(machine->disk, (enum sim_disk_part)part, duration_ns);
    }
    sim_amounts_note_disk(machine);
    sim_disk_settle(machine->disk);
    return NULL;
}

const struct sim_disk_behaviour *sim_member_disk(const struct sim_world *world, sim_machine_number member)
{
    return sim_disk_behaviour(sim_machine_at(world, member)->disk);
}

static bool changes_pace(const struct sim_disk_behaviour *before, const struct sim_disk_behaviour *after)
{
    return !sim_delays_are_same(&before->write, &after->write) ||
           !sim_delays_are_same(&before->sync, &after->sync);
}

void sim_member_set_disk(struct sim_world *world, sim_machine_number member,
                         const struct sim_disk_behaviour *behaviour)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    char words[SIM_FAULT_WORDS];
    const struct sim_disk_behaviour *before = sim_disk_behaviour(machine->disk);
    sim_disk_words(before, behaviour, words);
    sim_emit_words(world, SIM_EVENT_FAULT, member, NULL, "disk behaves differently", words);
    if (is_harmful(behaviour) || (!is_harmful(before) && changes_pace(before, behaviour))) {
        sim_cover(machine, SIM_FAULT_DISK);
    } else { /* It ends a fault, or changes nothing. */
        sim_note_disk_fault_end(machine);
        sim_disturb(machine, world->now_ns);
    }
    machine->is_harmed |= is_harmful(behaviour);
    if (behaviour->is_lying && sim_is_member(machine)) {
        check_lie(world->check, world->now_ns, member);
    }
    sim_disk_behave(machine->disk, behaviour);
    sim_fault_note_disk(machine);
}

uint32_t sim_member_rot(struct sim_world *world, sim_machine_number member, uint32_t bit_count,
                        enum sim_rot where)
{
    static const char *const texts[] = {"bits rot", "bits of its newest snapshot rot",
                                        "bits of each of its snapshots rot"};
    struct sim_machine *machine = sim_machine_at(world, member);
    struct sim_disk_files snapshots = {.directory = world->target->snapshot_directory,
                                       .ending = ".snap",
                                       .is_each = where == SIM_ROT_EACH_SNAPSHOT};
    machine->is_harmed = true;
    uint32_t flipped = sim_disk_rot(machine->disk, &machine->random_power, bit_count,
                                    where == SIM_ROT_ANYWHERE ? NULL : &snapshots);
    sim_count_damage(machine, SIM_KIND_BIT_FLIP, flipped > 0);
    const char *places = sim_disk_damage(machine->disk)->places;
    char words[256];
    (void)snprintf(words, sizeof words, "bits rot%s%s",
                   flipped > 0 ? " in " : ", but no such file has synced data", places);
    sim_emit_words(world, SIM_EVENT_FAULT, member, NULL, texts[where], words);
    if (flipped > 0) {
        (void)snprintf(words, sizeof words, "bits were flipped on %s, in %s", machine->name, places);
        check_damaged(world->check, words);
    }
    sim_machine_changed(machine, SIM_CHANGE_FILES);
    return flipped;
}

uint32_t sim_member_image(struct sim_world *world, sim_machine_number member)
{
    world->images = sim_resize(world->images, (world->image_count + 1) * sizeof *world->images);
    world->images[world->image_count] = sim_disk_image(sim_machine_at(world, member)->disk);
    return ++world->image_count;
}

const char *sim_member_restart_from(struct sim_world *world, sim_machine_number member, uint32_t image)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    if (machine->is_alive) {
        return sim_refuse(world, "%s is running already", machine->name);
    }
    if (image == 0 || image > world->image_count) {
        return sim_refuse(world, "there is no image %" PRIu32 ": %" PRIu32 " were taken", image,
                          world->image_count);
    }
    sim_emit_text(world, SIM_EVENT_FAULT, member, NULL, base_bytes_of("directory put back"));
    sim_fault_begin(machine, SIM_KIND_STALE_DISK);
    sim_machine_changed(machine, SIM_CHANGE_WIPE);
    sim_disk_restore(machine->disk, world->images[image - 1]);
    machine->has_forgotten = true;
    machine->as_member.survivor_count = 0;
    if (sim_is_member(machine)) {
        check_wipe(world->check, world->now_ns, member);
    }
    return sim_member_start(world, member, NULL);
}

const char *sim_member_slow(struct sim_world *world, sim_machine_number member, uint32_t thousandths,
                            uint32_t stage)
{
    struct sim_machine *machine = sim_machine_at(world, member);
    bool is_all = stage >= HOST_STAGE_COUNT;
    uint32_t before = is_all ? machine->slow_thousandths : machine->as_member.stages[stage].slow_thousandths;
    if (thousandths == (before == 0 ? SIM_USUAL_PACE : before)) {
        return NULL;
    }
    if (is_all) {
        machine->slow_thousandths = thousandths;
        sim_machine_changed(machine, SIM_CHANGE_SPEED);
    } else {
        sim_stage_set(machine, (enum host_stage)stage, thousandths);
    }
    char text[64];
    (void)snprintf(text, sizeof text, "%s at %" PRIu32 ".%03" PRIu32 SIM_TIMES_USUAL_COST,
                   is_all ? "processor" : sim_stage_texts[stage], thousandths / 1000, thousandths % 1000);
    sim_emit_text(world, SIM_EVENT_FAULT, member, NULL, base_bytes_of(text));
    sim_disturb(machine, world->now_ns);
    sim_fault_note_speed(machine);
    if (thousandths != SIM_USUAL_PACE) {
        sim_cover(machine, SIM_FAULT_SLOW);
    }
    return NULL;
}

uint64_t sim_machine_local(struct sim_world *world, sim_machine_number number)
{
    return sim_machine_now(sim_machine_at(world, number));
}
