/* An amount is kept as reports show it, so a change that is too small to show starts no new one.
 *
 * `explain` and `replay --without` number the calls that start an amount. A change of these rules therefore changes
 * what a printed command line does. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/amounts.h"

#include "sim/base/memory.h"
#include "sim/world/disk/bandwidth.h"
#include "sim/world/faults/record.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"
#include "sim/world/trace/call_text.h"
#include "sim/world/trace/listener.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { NOTABLE_DRIFT_PPM = 10000 };

enum aspect {
    NETWORK_DELAY,
    LINK_DELAY,
    LOSS,
    DUPLICATION,
    REORDERING,
    CORRUPTION,
    BANDWIDTH,
    MTU,
    QUEUE,
    WINDOW,
    DRIFT,
    FREEZE,
    SKEW,
    TIMER_STALL,
    DISK_STALL,
    LOG_DISK_STALL,
    SLOW_WRITES,
    SLOW_SYNCS,
    DISK_BANDWIDTH,
    READ_ERRORS,
    WRITE_ERRORS,
    SYNC_ERRORS,
    MISDIRECTION,
    SIZE_LIMIT,
    IGNORED_SYNCS,
    SLOW_CPU,
    SLOW_STAGE, /* The first of HOST_STAGE_COUNT, which share this row. */
    ASPECT_COUNT
};

static_assert(SLOW_STAGE + HOST_STAGE_COUNT <= 64, "aspects fit in the bits of a word");

static const struct {
    enum sim_fault_kind kind;
    const char *name; /* On its own. */
    const char *lead; /* Of the amount's text, which follows the label of its kind. */
} aspects[ASPECT_COUNT] = {
    [NETWORK_DELAY] = {SIM_KIND_STORM, "link delay", ""},
    [LINK_DELAY] = {SIM_KIND_LATE, "link delay", ""},
    [LOSS] = {SIM_KIND_LOSS, "packet loss", ""},
    [DUPLICATION] = {SIM_KIND_BAD_LINK, "packet duplication", "duplication "},
    [REORDERING] = {SIM_KIND_BAD_LINK, "packet reordering", "reordering "},
    [CORRUPTION] = {SIM_KIND_BAD_LINK, "packet corruption", "corruption "},
    [BANDWIDTH] = {SIM_KIND_BAD_LINK, "bandwidth limit", "bandwidth limit"},
    [MTU] = {SIM_KIND_MTU, "MTU black hole", ""},
    [QUEUE] = {SIM_KIND_BAD_LINK, "short queue", "short queue"},
    [WINDOW] = {SIM_KIND_BAD_LINK, "small window", "small window"},
    [DRIFT] = {SIM_KIND_DRIFT, "clock drift", ""},
    [FREEZE] = {SIM_KIND_FREEZE, "clock freeze", ""},
    [SKEW] = {SIM_KIND_SKEW, "wall clock skew", ""},
    [TIMER_STALL] = {SIM_KIND_STALL, "timer stall", ""},
    [DISK_STALL] = {SIM_KIND_DISK_STALL, "disk stall", ""},
    [LOG_DISK_STALL] = {SIM_KIND_DISK_STALL, "log disk stall", "log disk"},
    [SLOW_WRITES] = {SIM_KIND_DISK_SLOW, "slow disk writes", "write "},
    [SLOW_SYNCS] = {SIM_KIND_DISK_SLOW, "slow disk syncs", "sync "},
    [DISK_BANDWIDTH] = {SIM_KIND_DISK_BANDWIDTH, "disk bandwidth limit", ""},
    [READ_ERRORS] = {SIM_KIND_DISK_ERROR, "disk read errors", "reads "},
    [WRITE_ERRORS] = {SIM_KIND_DISK_ERROR, "disk write errors", "writes "},
    [SYNC_ERRORS] = {SIM_KIND_DISK_ERROR, "disk sync errors", "syncs "},
    [MISDIRECTION] = {SIM_KIND_MISDIRECT, "misdirected disk writes", ""},
    [SIZE_LIMIT] = {SIM_KIND_DISK_FULL, "disk size limit", ""},
    [IGNORED_SYNCS] = {SIM_KIND_DISK_LIE, "ignored disk syncs", ""},
    [SLOW_CPU] = {SIM_KIND_SLOW, "CPU slowdown", "CPU "},
    [SLOW_STAGE] = {SIM_KIND_SLOW, " slowdown", " "},
};

static uint32_t row_of(uint32_t aspect)
{
    return aspect < SLOW_STAGE ? aspect : SLOW_STAGE;
}

/* What precedes the words of the aspect's row. */
static const char *stage_of(uint32_t aspect)
{
    return aspect < SLOW_STAGE ? "" : sim_stage_texts[aspect - SLOW_STAGE];
}

const struct sim_fault_amounts *sim_fault_amounts(const struct sim_world *world)
{
    return &world->faults->amounts;
}

bool sim_amounts_have_used(const struct sim_world *world, const char *name)
{
    for (uint32_t aspect = 0; aspect < SLOW_STAGE; aspect++) {
        if ((world->faults->amounts.used_aspects >> aspect & 1) && strcmp(aspects[aspect].name, name) == 0) {
            return true;
        }
    }
    return false;
}

bool sim_amounts_cover(enum sim_fault_kind kind)
{
    for (uint32_t row = 0; row < ASPECT_COUNT; row++) {
        if (aspects[row].kind == kind) {
            return true;
        }
    }
    return false;
}

void sim_amount_name(const struct sim_world *world, const struct sim_fault_amount *amount, char *out,
                     size_t size)
{
    const char *name = aspects[row_of(amount->aspect)].name;
    if (amount->machine == 0) {
        (void)snprintf(out, size, "%s on all links", name);
    } else if (amount->peer == 0) {
        (void)snprintf(out, size, "%s%s on %s", stage_of(amount->aspect), name,
                       sim_machine_at(world, amount->machine)->name);
    } else {
        (void)snprintf(out, size, "%s from %s to %s", name, sim_machine_at(world, amount->machine)->name,
                       sim_machine_at(world, amount->peer)->name);
    }
}

/* --- the list --- */

/* A machine, a link or the whole network. */
struct place {
    struct sim_world *world;
    uint32_t machine, peer;
};

static struct place place_of(const struct sim_machine *machine)
{
    return (struct place){machine->world, machine->number, 0};
}

static struct sim_fault_amount *find_open(struct place place, uint32_t aspect)
{
    const struct sim_fault_amounts *all = &place.world->faults->amounts;
    bool may_exist = (all->used_aspects >> aspect & 1) != 0;
    for (uint32_t slot = may_exist ? all->count : 0; slot-- > 0;) {
        struct sim_fault_amount *amount = &all->items[slot];
        if (amount->aspect == aspect && amount->machine == place.machine && amount->peer == place.peer) {
            return amount->to_ns > place.world->now_ns ? amount : NULL;
        }
    }
    return NULL;
}

static void drop_ended(struct sim_fault_amounts *all, uint64_t now_ns)
{
    uint32_t kept = 0;
    for (uint32_t slot = 0; slot < all->count; slot++) {
        if (all->items[slot].to_ns > now_ns) {
            all->items[kept++] = all->items[slot];
        }
    }
    all->has_dropped |= kept < all->count;
    all->count = kept;
}

static void clear(struct place place, uint32_t aspect)
{
    struct sim_fault_amount *open = find_open(place, aspect);
    if (open) {
        open->to_ns = place.world->now_ns;
    }
}

/* Returns the amount if it is new, and otherwise NULL. A time that has passed ends the aspect. */
static struct sim_fault_amount *set_until(struct place place, uint32_t aspect, const char *size,
                                          uint64_t to_ns)
{
    struct sim_fault_amounts *all = &place.world->faults->amounts;
    uint64_t now_ns = place.world->now_ns;
    if (to_ns <= now_ns) {
        clear(place, aspect);
        return NULL;
    }

    struct sim_fault_amount amount = {.from_ns = now_ns,
                                      .to_ns = to_ns,
                                      .kind = aspects[row_of(aspect)].kind,
                                      .aspect = aspect,
                                      .machine = place.machine,
                                      .peer = place.peer};
    (void)snprintf(amount.text, sizeof amount.text, "%s%s%s", stage_of(aspect), aspects[row_of(aspect)].lead,
                   size);
    const struct sim_fault_amount *open = find_open(place, aspect);
    if (open && open->to_ns == to_ns && strcmp(open->text, amount.text) == 0) {
        return NULL;
    }

    clear(place, aspect);
    if (all->count >= SIM_FAULT_AMOUNTS_MAX) {
        drop_ended(all, now_ns);
    }
    amount.serial = ++all->serial;
    amount.line = sim_listener_line(&place.world->recorder);
    all->used_aspects |= UINT64_C(1) << aspect;
    all->items = sim_grow(all->items, &all->capacity, all->count + 1, sizeof amount);
    all->items[all->count] = amount;
    return &all->items[all->count++];
}

static void set_if(struct place place, uint32_t aspect, bool is_there)
{
    (void)set_until(place, aspect, "", is_there ? UINT64_MAX : 0);
}

/* `value` is in ten-thousandths of `unit`, so parts per million print as percent. 0 ends the aspect. */
static struct sim_fault_amount *set_value(struct place place, uint32_t aspect, int64_t value,
                                          const char *unit)
{
    if (value == 0) {
        clear(place, aspect);
        return NULL;
    }
    char size[SIM_FAULT_AMOUNT_BYTES];
    (void)snprintf(size, sizeof size, "%.10g%s", (double)value / 10000, unit);
    return set_until(place, aspect, size, UINT64_MAX);
}

static const uint64_t median = UINT64_MAX / 2;

bool sim_delay_is_longer(const struct sim_dist *delay, const struct sim_dist *usual)
{
    static const uint64_t tail = UINT64_MAX / 100 * 99;
    return sim_dist_at(delay, median) > sim_dist_at(usual, median) ||
           sim_dist_at(delay, tail) > sim_dist_at(usual, tail);
}

bool sim_bandwidth_is_lower(uint64_t rate_bytes, uint64_t usual_bytes)
{
    return rate_bytes > 0 && (usual_bytes == 0 || rate_bytes < usual_bytes);
}

static void set_delay(struct place place, uint32_t aspect, const struct sim_dist *delay,
                      const struct sim_dist *usual)
{
    if (!sim_delay_is_longer(delay, usual)) {
        clear(place, aspect);
        return;
    }
    char size[SIM_SPAN_TEXT];
    sim_span_text(sim_dist_at(delay, median), size);
    struct sim_fault_amount *amount = set_until(place, aspect, size, UINT64_MAX);
    if (amount) {
        amount->is_median = sim_dist_at(delay, 0) != sim_dist_at(delay, UINT64_MAX);
    }
}

void sim_amounts_end(struct sim_world *world, uint32_t machine, uint32_t peer)
{
    for (uint32_t aspect = 0; aspect < SLOW_STAGE + HOST_STAGE_COUNT; aspect++) {
        clear((struct place){world, machine, peer}, aspect);
    }
}

/* --- settings --- */

/* The whole network also has the rate that the scenario configured. A link has only one that exceeds it. */
static void set_link_rate(struct place place, uint32_t aspect, uint32_t ppm, uint32_t usual_ppm)
{
    bool is_shown = place.machine == 0 || ppm > usual_ppm;
    bool was_there = find_open(place, aspect) != NULL;
    struct sim_fault_amount *amount = set_value(place, aspect, is_shown ? ppm : 0, "%");
    if (amount) {
        amount->is_repair = was_there && ppm == usual_ppm;
    }
}

void sim_amounts_note_link(struct sim_world *world, uint32_t from, uint32_t to,
                           const struct sim_link_options *link)
{
    const struct sim_link_options *usual = &world->faults->usual_network;
    const struct place place = {world, from, to};
    set_delay(place, from == 0 ? NETWORK_DELAY : LINK_DELAY, &link->latency, &usual->latency);
    set_link_rate(place, LOSS, link->loss_ppm, usual->loss_ppm);
    set_link_rate(place, DUPLICATION, link->duplicate_ppm, usual->duplicate_ppm);
    set_link_rate(place, REORDERING, link->reorder_ppm, usual->reorder_ppm);
    set_link_rate(place, CORRUPTION, link->corrupt_ppm, usual->corrupt_ppm);
    set_if(place, BANDWIDTH, sim_bandwidth_is_lower(link->bandwidth_bytes, usual->bandwidth_bytes));
    set_if(place, MTU, sim_link_mtu(link) < sim_link_mtu(usual));
    set_if(place, QUEUE, link->queue_frames < usual->queue_frames);
    set_if(place, WINDOW, link->window_bytes < usual->window_bytes);
}

void sim_amounts_note_disk(struct sim_machine *machine)
{
    const struct place place = place_of(machine);
    const struct sim_disk_behaviour *disk = sim_disk_behaviour(machine->disk);
    const struct sim_disk_options *usual = sim_usual_disk(&machine->world->options, machine->number);
    uint64_t data_ns = sim_disk_stalled_until(machine->disk, SIM_DISK_DATA);
    uint64_t log_ns = sim_disk_stalled_until(machine->disk, SIM_DISK_LOG);
    (void)set_until(place, DISK_STALL, "", data_ns);
    (void)set_until(place, LOG_DISK_STALL, "", log_ns == data_ns ? 0 : log_ns);

    set_delay(place, SLOW_WRITES, &disk->write, &usual->write);
    set_delay(place, SLOW_SYNCS, &disk->sync, &usual->sync);
    uint64_t rate_bytes = sim_disk_bandwidth(machine->disk);
    bool is_narrow = sim_bandwidth_is_lower(rate_bytes, usual->bandwidth_bytes);
    (void)set_value(place, DISK_BANDWIDTH, (int64_t)(is_narrow * rate_bytes / 1024 * 10000), " KiB/s");
    (void)set_value(place, READ_ERRORS, disk->read_error_ppm, "%");
    (void)set_value(place, WRITE_ERRORS, disk->write_error_ppm, "%");
    (void)set_value(place, SYNC_ERRORS, disk->sync_error_ppm, "%");
    (void)set_value(place, MISDIRECTION, disk->misdirect_ppm, "%");
    set_if(place, SIZE_LIMIT, disk->full_bytes > 0);
    set_if(place, IGNORED_SYNCS, disk->is_lying);
}

static void set_slowdown(struct place place, uint32_t aspect, uint32_t thousandths)
{
    (void)set_value(place, aspect, thousandths > SIM_USUAL_PACE ? (int64_t)thousandths * 10 : 0, "x");
}

void sim_amounts_note_speed(struct sim_machine *machine)
{
    set_slowdown(place_of(machine), SLOW_CPU, machine->slow_thousandths);
    for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
        set_slowdown(place_of(machine), SLOW_STAGE + stage,
                     machine->as_member.stages[stage].slow_thousandths);
    }
}

void sim_amounts_note_clock(struct sim_machine *machine)
{
    const struct place place = place_of(machine);
    const struct sim_clock *clock = &machine->clock;
    int64_t drift_ppm = imaxabs(clock->drift_ppm);
    bool is_notable = drift_ppm > machine->world->options.drift_ppm || drift_ppm >= NOTABLE_DRIFT_PPM;
    (void)set_value(place, DRIFT, is_notable ? clock->drift_ppm : 0, "%");
    (void)set_until(place, FREEZE, "", clock->frozen_until_ns);
    (void)set_value(place, SKEW, clock->wall_offset_ns / 100000, " s");
}

void sim_amounts_note_timer(struct sim_machine *machine, uint64_t until_ns)
{
    (void)set_until(place_of(machine), TIMER_STALL, "", until_ns);
}
