/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/impairments.h"

#include "sim/base/memory.h"
#include "sim/trace/call_text.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { NOTABLE_DRIFT_PPM = 10000, DETAIL_MAX = 40 };

struct scan {
    struct sim_impairments *all;
    const struct sim_world *world;
    uint32_t *seen;
    uint32_t seen_count, seen_capacity;
    uint32_t machine;
    char where[40]; /* "on m2", "from m1 to m2" */
};

static void add_until(struct scan *scan, const char *what, const char *detail, uint64_t to_ns)
{
    struct sim_impairments *all = scan->all;
    struct sim_impairment one = {.from_ns = scan->world->now_ns, .to_ns = to_ns, .machine = scan->machine};
    if (to_ns <= one.from_ns) {
        return;
    }
    (void)snprintf(one.text, sizeof one.text, "%.24s %.30s%s%.39s%s", what, scan->where, *detail ? " (" : "",
                   detail, *detail ? ")" : "");
    scan->seen = sim_grow(scan->seen, &scan->seen_capacity, scan->seen_count + 1, sizeof *scan->seen);
    for (uint32_t i = 0; i < all->open_count; i++) {
        const struct sim_impairment *open = &all->items[all->open[i]];
        if (open->machine == one.machine && open->to_ns == to_ns && strcmp(open->text, one.text) == 0) {
            scan->seen[scan->seen_count++] = all->open[i];
            all->open[i] = all->open[--all->open_count];
            return;
        }
    }
    all->items = sim_grow(all->items, &all->capacity, all->count + 1, sizeof one);
    scan->seen[scan->seen_count++] = all->count;
    all->items[all->count++] = one;
}

static void add_if(struct scan *scan, bool is_there, const char *what, const char *detail)
{
    add_until(scan, what, detail, is_there ? UINT64_MAX : 0);
}

/* `amount` is in ten-thousandths of `unit`, so parts per million print as percent. */
static void add_amount(struct scan *scan, const char *what, int64_t amount, const char *unit)
{
    char detail[DETAIL_MAX];
    if (amount != 0) {
        (void)snprintf(detail, sizeof detail, "%.10g%s", (double)amount / 10000, unit);
        add_if(scan, true, what, detail);
    }
}

static void add_delay(struct scan *scan, const char *what, const struct sim_dist *delay,
                      const struct sim_dist *usual)
{
    static const uint64_t median = UINT64_MAX / 2;
    static const uint64_t tail = UINT64_MAX / 100 * 99;
    char detail[SIM_SPAN_TEXT];
    if (sim_dist_at(delay, median) > sim_dist_at(usual, median) ||
        sim_dist_at(delay, tail) > sim_dist_at(usual, tail)) {
        sim_span_text(sim_dist_at(delay, median), detail);
        add_if(scan, true, what, detail);
    }
}

static void add_slowdown(struct scan *scan, const char *part, uint32_t thousandths)
{
    char what[DETAIL_MAX];
    if (thousandths > SIM_USUAL_PACE) {
        (void)snprintf(what, sizeof what, "%s slowdown", part);
        add_amount(scan, what, (int64_t)thousandths * 10, "x");
    }
}

static void add_rate(struct scan *scan, const char *what, uint32_t ppm, uint32_t usual_ppm)
{
    add_amount(scan, what, ppm > usual_ppm ? ppm : 0, "%");
}

static void scan_link(struct scan *scan, const struct sim_link_options *link)
{
    const struct sim_link_options *usual = &scan->all->network;
    bool is_narrow = usual->bandwidth_bytes == 0 || link->bandwidth_bytes < usual->bandwidth_bytes;
    add_delay(scan, "link delay", &link->latency, &usual->latency);
    add_rate(scan, "packet loss", link->loss_ppm, usual->loss_ppm);
    add_rate(scan, "packet duplication", link->duplicate_ppm, usual->duplicate_ppm);
    add_rate(scan, "packet reordering", link->reorder_ppm, usual->reorder_ppm);
    add_rate(scan, "packet corruption", link->corrupt_ppm, usual->corrupt_ppm);
    add_if(scan, is_narrow && link->bandwidth_bytes > 0, "bandwidth limit", "");
    add_if(scan, sim_link_mtu(link) < sim_link_mtu(usual), "MTU black hole", "");
    add_if(scan, link->queue_frames < usual->queue_frames, "short queue", "");
    add_if(scan, link->window_bytes < usual->window_bytes, "small window", "");
}

static void scan_links(struct scan *scan, const struct sim_machine *from)
{
    const struct sim_world *world = scan->world;
    for (const struct sim_machine *to = NULL; (to = sim_machine_next(world, to));) {
        const struct sim_link *link = sim_has_link(world, from->number, to->number)
                                          ? sim_link_of(world, from->number, to->number)
                                          : NULL;
        if (!link || !(link->is_held || link->options != 0)) {
            continue;
        }
        (void)snprintf(scan->where, sizeof scan->where, "from %.12s to %.12s", from->name, to->name);
        add_if(scan, link->is_held, "held traffic", "");
        if (link->options != 0) {
            scan_link(scan, sim_options_of(world, link));
        }
    }
}

static void scan_disk(struct scan *scan, const struct sim_disk *disk)
{
    const struct sim_disk_behaviour *behaviour = sim_disk_behaviour(disk);
    uint64_t data_ns = sim_disk_stalled_until(disk, SIM_DISK_DATA);
    uint64_t log_ns = sim_disk_stalled_until(disk, SIM_DISK_LOG);
    add_until(scan, "disk stall", "", data_ns);
    add_until(scan, "log disk stall", "", log_ns == data_ns ? 0 : log_ns);
    add_delay(scan, "slow disk writes", &behaviour->write, &scan->world->options.disk.write);
    add_delay(scan, "slow disk syncs", &behaviour->sync, &scan->world->options.disk.sync);
    add_rate(scan, "disk read errors", behaviour->read_error_ppm, 0);
    add_rate(scan, "disk write errors", behaviour->write_error_ppm, 0);
    add_rate(scan, "disk sync errors", behaviour->sync_error_ppm, 0);
    add_rate(scan, "misdirected disk writes", behaviour->misdirect_ppm, 0);
    add_if(scan, behaviour->full_bytes > 0, "disk size limit", "");
    add_if(scan, behaviour->is_lying, "ignored disk syncs", "");
}

static void scan_machine(struct scan *scan, const struct sim_machine *machine)
{
    const struct sim_clock *clock = &machine->clock;
    int64_t drift_ppm = imaxabs(clock->drift_ppm);
    scan->machine = machine->number;
    (void)snprintf(scan->where, sizeof scan->where, "on %.12s", machine->name);
    if (drift_ppm > scan->world->options.drift_ppm || drift_ppm >= NOTABLE_DRIFT_PPM) {
        add_amount(scan, "clock drift", clock->drift_ppm, "%");
    }
    add_until(scan, "clock freeze", "", clock->frozen_until_ns);
    add_amount(scan, "wall clock skew", clock->wall_offset_ns / 100000, " s");
    if (!sim_is_member(machine)) {
        add_if(scan, machine->is_paused, "pause", "");
    }
    if (!machine->disk) {
        return;
    }
    add_until(scan, "timer stall", "", machine->is_alive ? machine->as_member.stalled_until_ns : 0);
    add_slowdown(scan, "CPU", machine->slow_thousandths);
    for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
        add_slowdown(scan, sim_stage_texts[stage], machine->as_member.stages[stage].slow_thousandths);
    }
    scan_disk(scan, machine->disk);
}

struct sim_impairments *sim_impairments_new(const struct sim_world *world)
{
    struct sim_impairments *all = sim_allocate(sizeof *all);
    all->network = world->options.network;
    sim_impairments_update(all, world);
    return all;
}

static uint32_t smaller(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

/* The scenario's own rates last beneath any higher ones, so that restoring them is not a new fault. */
static void scan_network(struct scan *scan)
{
    const struct sim_link_options *now = &scan->world->options.network;
    const struct sim_link_options *usual = &scan->all->network;
    add_rate(scan, "background loss", smaller(now->loss_ppm, usual->loss_ppm), 0);
    add_rate(scan, "background duplication", smaller(now->duplicate_ppm, usual->duplicate_ppm), 0);
    add_rate(scan, "background reordering", smaller(now->reorder_ppm, usual->reorder_ppm), 0);
    add_rate(scan, "background corruption", smaller(now->corrupt_ppm, usual->corrupt_ppm), 0);
    scan_link(scan, now);
}

void sim_impairments_update(struct sim_impairments *all, const struct sim_world *world)
{
    struct scan scan = {.all = all, .world = world, .where = "on all links"};
    scan_network(&scan);
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        scan_machine(&scan, machine);
        scan_links(&scan, machine);
    }
    for (uint32_t i = 0; i < all->open_count; i++) {
        struct sim_impairment *ended = &all->items[all->open[i]];
        ended->to_ns = ended->to_ns < world->now_ns ? ended->to_ns : world->now_ns;
    }
    free(all->open);
    all->open = scan.seen;
    all->open_count = scan.seen_count;
}

void sim_impairments_free(struct sim_impairments *all)
{
    if (all) {
        free(all->items);
        free(all->open);
        free(all);
    }
}
