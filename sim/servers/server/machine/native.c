/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/native.h"

#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/servers/linux/native/native.h"
#include "sim/servers/server/state.h"
#include "sim/world/faults/counts.h"

#include <stdio.h>

/* A run that waits takes no CPU time, so the usual budget would never end it. */
enum { MINUTES_MAX = 15 };

enum { START_SECONDS = 5 };

struct linux_native_run *server_native_run(const struct sim_world *world)
{
    return ((const struct server_run *)world->target_state)->native;
}

static bool is_starting(const struct sim_world *world)
{
    bool is_early = world->now_ns < START_SECONDS * SERVER_SECOND;
    for (enum sim_fault_kind kind = 0; is_early && kind < SIM_KIND_COUNT; kind++) {
        is_early = !sim_has_fault_kind(world, kind);
    }
    return is_early;
}

static void await_step(struct sim_world *world)
{
    if (is_starting(world)) { /* Members that start together compete for the CPUs on an idle host too. */
        linux_native_forget_cpu_waits(server_native_run(world));
    }
    if (world->now_ns > MINUTES_MAX * (60 * SERVER_SECOND)) {
        sim_world_halt(world, SIM_HALT_UNJUDGED, "the native run had not ended after %d minutes",
                       MINUTES_MAX);
    }
    while (world->halt == SIM_HALT_NONE &&
           !linux_native_wait(server_native_run(world), sim_world_next_ns(world))) {
    }
}

bool server_make_native(struct sim_target *copy, char error[SERVER_ERROR_MAX])
{
    struct server *server = copy->context;
    struct linux_error cause;
    if (!linux_native_enter(&cause)) {
        (void)snprintf(error, SERVER_ERROR_MAX, "%s", cause.text);
        return false;
    }

    (void)snprintf(server->native_name, sizeof server->native_name, "%s (native)", copy->name);
    copy->name = server->native_name;
    copy->capabilities |= SIM_CAN(NATIVE);
    copy->observations &= ~(uint32_t)CHECK_SEES_SYNCS;
    copy->await_step = await_step;
    copy->fork = NULL;
    copy->stacks = NULL;
    copy->inputs = NULL;
    return true;
}

/* Delays are measured against the election timeout, but no host keeps threads to a few milliseconds. */
static uint64_t window_ns(const struct sim_world *world)
{
    const uint64_t shortest_ns = 200 * SERVER_MS;
    return world->options.cluster.election_ns > shortest_ns ? world->options.cluster.election_ns
                                                            : shortest_ns;
}

void server_native_begin_run(struct sim_world *world)
{
    if (sim_world_can(world, SIM_CAN_NATIVE)) {
        ((struct server_run *)world->target_state)->native = linux_native_run_new(window_ns(world));
    }
}

static void note_omissions(struct sim_world *world)
{
    check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_SYNCS, "", "");
    if (sim_has_fault_kind(world, SIM_KIND_POWER_OFF)) {
        check_limit(world->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(DURABILITY),
                    "a native power loss keeps unsynced data");
    }
    if (world->options.cluster.thread_delay_ns > 0) {
        check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_THREAD_DELAY, "", "");
    }
}

/* These rules of safety checkers are deadlines, which a starved server can miss. */
static bool is_deadline(const struct check_finding *finding)
{
    static const char *const rules[] = {"lease did not expire", "watch stalled"};
    for (size_t i = 0; finding->rule && i < sizeof rules / sizeof rules[0]; i++) {
        if (strcmp(finding->rule, rules[i]) == 0) {
            return true;
        }
    }
    return finding->is_hang;
}

/* A scenario's own expectation may be about time. */
static bool has_broken_safety(const struct check *check)
{
    const struct check_violation *violation = check_first(check);
    if (!violation || violation->judge == CHECK_EXPECT ||
        check_info(violation->judge)->kind != CHECK_CLASS_SAFETY) {
        return false;
    }
    const struct check_finding *finding = check_finding_of(check, violation);
    return !finding || !is_deadline(finding);
}

/* A safety violation stands however late anything was, since requests count from before they were really sent, and replies
 * from after they really came. */
static void check_host(struct sim_world *world)
{
    const uint64_t window = window_ns(world);
    const struct linux_native_delays whole = linux_native_delays(server_native_run(world), false);
    bool is_busy = whole.lateness_ns > window / 2 || whole.cpu_wait_ns > window / 4 * 3;

    /* A scenario's deadline may be far shorter than the election timeout, so less is enough to doubt a failure. */
    const struct linux_native_delays recent = linux_native_delays(server_native_run(world), true);
    bool was_just_busy = recent.lateness_ns > window / 10 || recent.cpu_wait_ns > window / 4;
    bool is_in_doubt = is_busy || (was_just_busy && check_first(world->check));
    if (!is_in_doubt || has_broken_safety(world->check)) {
        return;
    }

    const struct linux_native_delays delays = is_busy ? whole : recent;
    sim_world_halt(
        world, SIM_HALT_UNJUDGED,
        "the host was too busy for timing and liveness to be judged, and no safety rule was broken. Events "
        "were up to %.2f s late, and a thread waited %.2f s of %.2f s for a CPU; use fewer --jobs or an idle "
        "host",
        (double)delays.lateness_ns / 1e9, (double)delays.cpu_wait_ns / 1e9, (double)window_ns(world) / 1e9);
}

void server_native_conclude(struct sim_world *world)
{
    if (server_native_run(world)) {
        note_omissions(world);
        check_host(world);
    }
}

void server_native_end_run(struct sim_world *world)
{
    if (server_native_run(world)) {
        linux_native_run_free(server_native_run(world));
    }
}
