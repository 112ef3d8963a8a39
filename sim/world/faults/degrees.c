/* The limits of mild faults. Within them, a correct system serves as usual, and only the checkers of timing notice.
 * scenarios/manual/reference/faults.md lists these limits. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/degrees.h"

#include "sim/world/disk/bandwidth.h"
#include "sim/world/faults/record.h"
#include "sim/world/faults/text.h"
#include "sim/world/inside.h"
#include "sim/world/network/retransmission.h"

#include <assert.h>
#include <inttypes.h>

enum {
    MILD_DELAYS_PER_ELECTION = 20,
    MILD_SYNCS_PER_ELECTION = 100, /* A member may sync for each entry while it catches up. */
    MILD_LOSS_PPM = 1000,          /* At this rate, five consecutive heartbeats are practically never lost. */
    HEAVY_LOSS_PPM = 500000,       /* From here on, TCP hardly gets through. */
    MILD_SLOWDOWN = 2,
    HARMLESS_DRIFT_PPM = 10000,
    MILD_DRIFT_PPM = 100000,
};

#define MILD_BANDWIDTH_BYTES (UINT64_C(100) << 20)
/* Clients and applications have timeouts that do not grow with the cluster's. */
#define ELECTION_MAX_NS UINT64_C(2000000000)

/* A machine, a link or the whole network. */
struct site {
    struct sim_world *world;
    uint32_t machine, peer;
};

struct setting {
    enum sim_fault_kind kind;
    enum sim_hindered resource;
    enum sim_degree degree;
    bool is_configured;
};

static void note_setting(struct site site, struct setting setting)
{
    assert(sim_fault_row(setting.kind)->is_graded);
    struct sim_hindrance_list *list = &site.world->faults->hindrances;
    if (setting.degree == SIM_DEGREE_HARMLESS && list->open_count == 0) {
        return;
    }

    struct sim_hindrance hindrance = {.from_ns = site.world->now_ns,
                                      .to_ns = UINT64_MAX,
                                      .kind = setting.kind,
                                      .resource = setting.resource,
                                      .degree = setting.degree,
                                      .machine = site.machine,
                                      .peer = site.peer,
                                      .is_configured = setting.is_configured};
    sim_machine_set_add(&hindrance.machines, site.machine);
    sim_machine_set_add(&hindrance.peers, site.peer);
    sim_hindrances_replace(list, hindrance);
}

/* --- amounts --- */

static enum sim_degree degree_if(bool is_there, enum sim_degree degree)
{
    if (is_there) {
        return degree;
    }
    return SIM_DEGREE_HARMLESS;
}

static enum sim_degree slows_unless(bool is_mild)
{
    if (is_mild) {
        return SIM_DEGREE_MILD;
    }
    return SIM_DEGREE_SLOWS;
}

static uint64_t election_ns(const struct sim_world *world)
{
    if (world->options.cluster.election_ns > ELECTION_MAX_NS) {
        return ELECTION_MAX_NS;
    }
    return world->options.cluster.election_ns;
}

/* Any delay or limit adds up over the gigabytes of `data`. */
static bool has_much_data(const struct sim_world *world)
{
    return world->options.data.size_bytes > 0;
}

/* At the 99th percentile. */
static uint64_t added_ns(const struct sim_dist *delay, const struct sim_dist *usual)
{
    static const uint64_t tail = UINT64_MAX / 100 * 99;
    uint64_t delay_ns = sim_dist_at(delay, tail);
    uint64_t usual_ns = sim_dist_at(usual, tail);
    if (delay_ns < usual_ns) {
        return 0;
    }
    return delay_ns - usual_ns;
}

static enum sim_degree degree_of_loss(uint32_t ppm)
{
    if (ppm >= HEAVY_LOSS_PPM) {
        return SIM_DEGREE_DEGRADES;
    }
    return degree_if(ppm > 0, slows_unless(ppm <= MILD_LOSS_PPM));
}

/* A rate of 0 is unlimited. */
static enum sim_degree degree_of_bandwidth(const struct sim_world *world, uint64_t rate_bytes)
{
    return degree_if(rate_bytes != 0,
                     slows_unless(rate_bytes >= MILD_BANDWIDTH_BYTES && !has_much_data(world)));
}

enum sim_degree sim_degree_of_duration(const struct sim_world *world, enum sim_fault_kind kind,
                                       uint64_t duration_ns)
{
    bool can_cause_election = duration_ns > election_ns(world) / 2;
    if (can_cause_election) {
        return sim_fault_row(kind)->degree;
    }
    return SIM_DEGREE_MILD;
}

/* --- settings --- */

static void note_latency(struct site site, const struct sim_dist *latency, const struct sim_dist *usual)
{
    struct setting setting = {.kind = SIM_KIND_LATE, .resource = SIM_HINDERS_LATENCY};
    if (site.machine == 0) {
        setting.kind = SIM_KIND_STORM;
    }

    if (sim_delay_is_longer(latency, usual)) {
        bool is_short = added_ns(latency, usual) <= election_ns(site.world) / MILD_DELAYS_PER_ELECTION;
        setting.degree = slows_unless(is_short && !has_much_data(site.world));
    }
    note_setting(site, setting);
}

void sim_degrees_note_link(struct sim_world *world, uint32_t from, uint32_t to,
                           const struct sim_link_options *link)
{
    const struct sim_link_options *usual = &world->faults->usual_network;
    const struct site site = {world, from, to};
    note_latency(site, &link->latency, &usual->latency);

    bool is_narrower = sim_bandwidth_is_lower(link->bandwidth_bytes, usual->bandwidth_bytes);
    bool is_black_hole = sim_link_mtu(link) < SIM_ETHERNET_MTU_BYTES;
    bool has_less_room = link->queue_frames < usual->queue_frames || link->window_bytes < usual->window_bytes;
    const struct setting settings[] = {
        {SIM_KIND_LOSS, SIM_HINDERS_DELIVERY, degree_of_loss(link->loss_ppm),
         link->loss_ppm <= usual->loss_ppm},
        {SIM_KIND_MTU, SIM_HINDERS_DELIVERY, degree_if(is_black_hole, SIM_DEGREE_DEGRADES),
         sim_link_mtu(link) >= sim_link_mtu(usual)},
        {SIM_KIND_BAD_LINK, SIM_HINDERS_DELIVERY, degree_of_loss(link->corrupt_ppm),
         link->corrupt_ppm <= usual->corrupt_ppm},
        {SIM_KIND_BAD_LINK, SIM_HINDERS_ORDER, degree_if(link->reorder_ppm > 0, SIM_DEGREE_MILD),
         link->reorder_ppm <= usual->reorder_ppm},
        {SIM_KIND_BAD_LINK, SIM_HINDERS_UNIQUENESS, degree_if(link->duplicate_ppm > 0, SIM_DEGREE_MILD),
         link->duplicate_ppm <= usual->duplicate_ppm},
        {SIM_KIND_BAD_LINK, SIM_HINDERS_BANDWIDTH, degree_of_bandwidth(world, link->bandwidth_bytes),
         !is_narrower},
        {SIM_KIND_BAD_LINK, SIM_HINDERS_BUFFER, degree_if(has_less_room, SIM_DEGREE_SLOWS), false},
    };
    for (size_t slot = 0; slot < sizeof settings / sizeof settings[0]; slot++) {
        note_setting(site, settings[slot]);
    }
}

void sim_degrees_note_disk(struct sim_machine *machine)
{
    struct sim_world *world = machine->world;
    const struct sim_disk_behaviour *disk = sim_disk_behaviour(machine->disk);
    const struct sim_disk_options *usual = sim_usual_disk(&world->options, machine->number);
    struct setting setting = {.kind = SIM_KIND_DISK_SLOW, .resource = SIM_HINDERS_DISK};

    /* Even a shorter delay may have a longer tail than the timing checkers allow for. */
    if (!sim_delays_are_same(&disk->write, &usual->write) ||
        !sim_delays_are_same(&disk->sync, &usual->sync)) {
        uint64_t delay_ns = added_ns(&disk->write, &usual->write) + added_ns(&disk->sync, &usual->sync);
        setting.degree = slows_unless(delay_ns <= election_ns(world) / MILD_SYNCS_PER_ELECTION);
    }
    note_setting((struct site){world, machine->number, 0}, setting);

    uint64_t rate_bytes = sim_disk_bandwidth(machine->disk);
    bool is_narrow = sim_bandwidth_is_lower(rate_bytes, usual->bandwidth_bytes);
    setting.kind = SIM_KIND_DISK_BANDWIDTH;
    setting.degree = degree_if(is_narrow, degree_of_bandwidth(world, rate_bytes));
    note_setting((struct site){world, machine->number, 0}, setting);
}

void sim_degrees_note_speed(struct sim_machine *machine)
{
    bool is_changed = machine->slow_thousandths != SIM_USUAL_PACE || machine->as_member.slow_stages != 0;
    bool is_mild = machine->slow_thousandths <= MILD_SLOWDOWN * SIM_USUAL_PACE;
    for (uint32_t stage = 0; stage < HOST_STAGE_COUNT; stage++) {
        is_mild &= machine->as_member.stages[stage].slow_thousandths <= MILD_SLOWDOWN * SIM_USUAL_PACE;
    }

    struct setting setting = {SIM_KIND_SLOW, SIM_HINDERS_CPU, degree_if(is_changed, slows_unless(is_mild)),
                              false};
    note_setting((struct site){machine->world, machine->number, 0}, setting);
}

void sim_degrees_note_clock(struct sim_machine *machine)
{
    int64_t drift_ppm = imaxabs(machine->clock.drift_ppm);
    struct setting setting = {.kind = SIM_KIND_DRIFT,
                              .resource = SIM_HINDERS_CLOCK,
                              .degree = degree_if(drift_ppm > HARMLESS_DRIFT_PPM,
                                                  slows_unless(drift_ppm <= MILD_DRIFT_PPM)),
                              .is_configured = drift_ppm <= machine->world->options.drift_ppm};
    note_setting((struct site){machine->world, machine->number, 0}, setting);
}
