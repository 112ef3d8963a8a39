/* Where checkpoints lie depends on the host's speed. It has no influence on the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/checkpoints.h"

#include "sim/base/child_wait.h"
#include "sim/servers/debug/link.h"
#include "sim/servers/debug/machines.h"

#include <assert.h>
#include <time.h>

/* In CPU time. Going back costs up to twice the spacing; a checkpoint of three etcds costs about 10 ms. */
#define SPACING_NS (100 * SERVER_MS)
#define NEAR_SPACING_NS (8 * SERVER_MS)

/* The spacing grows by a quarter each time, so 40 levels cover an hour. */
enum { DEPTH_MAX = 64, GROWTH_SHARE = 4 };

/* From the copy that has just ended, to the checkpoints above it. */
static struct request {
    enum { REQUEST_NONE, REQUEST_REWIND, REQUEST_EXIT } kind;
    uint64_t step;
    uint64_t time_ns;
    int status;
} * request;

/* This copy's. */
static uint32_t depth;
static uint64_t last_step;
static uint64_t last_cpu_ns;
static uint64_t spacing_ns = SPACING_NS;

static uint64_t cpu_ns(void)
{
    struct timespec own = {0};
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &own);
    return (uint64_t)own.tv_sec * SERVER_SECOND + (uint64_t)own.tv_nsec + sim_children_cpu_ns();
}

/* Returns true in each copy, and false if there was none. */
static bool hold(uint64_t step, uint64_t time_ns)
{
    assert(depth < DEPTH_MAX);
    assert((depth == 0) == (step == 0)); /* The first checkpoint can serve any request. */
    assert(request->kind == REQUEST_NONE);
    (void)fflush(NULL);
    int result;
    while ((result = linux_checkpoint_nest()) == 1 && request->kind == REQUEST_REWIND &&
           (depth == 0 || (step < request->step && time_ns < request->time_ns))) {
    }
    debug_link_adopt();
    if (result == 0) {
        assert(request->kind != REQUEST_EXIT);
        request->kind = REQUEST_NONE;
        depth++;
        last_step = step;
        return true;
    }
    if (result < 0 && request->kind == REQUEST_NONE) {
        return false;
    }
    if (depth == 0 && request->kind != REQUEST_EXIT) {
        fputs("faultline replay: the debugged copy of the run was killed, or could not start\n", stderr);
        debug_link_flush();
    }
    sim_children_exit(request->kind == REQUEST_EXIT ? request->status : DEBUG_EXIT_FAILED);
}

void debug_checkpoints_begin(void)
{
    assert(!request);
    request = debug_shared_allocate(sizeof *request);
    if (!hold(0, 0)) {
        fputs("faultline replay: cannot start a process; raise `ulimit -u`\n", stderr);
        sim_children_exit(DEBUG_EXIT_FAILED);
    }
    last_cpu_ns = cpu_ns();
}

void debug_checkpoint_make(uint64_t step, uint64_t time_ns)
{
    assert(depth > 0);
    assert(step >= last_step);
    if (depth < DEPTH_MAX && step > last_step) {
        (void)hold(step, time_ns);
    }
    spacing_ns += spacing_ns / GROWTH_SHARE;
    last_cpu_ns = cpu_ns();
}

bool debug_checkpoint_is_due(bool is_near)
{
    return cpu_ns() >= last_cpu_ns + (is_near ? NEAR_SPACING_NS : spacing_ns);
}

void debug_checkpoints_tighten(void)
{
    spacing_ns = depth < DEPTH_MAX / 2 ? SPACING_NS : spacing_ns;
}

void debug_checkpoints_rewind(uint64_t step, uint64_t time_ns)
{
    assert(depth > 0);
    (void)fflush(NULL);
    assert(request->kind == REQUEST_NONE); /* Only one copy runs. */
    *request = (struct request){.kind = REQUEST_REWIND, .step = step, .time_ns = time_ns};
    sim_children_exit(0);
}

void debug_checkpoints_exit(int status)
{
    (void)fflush(NULL);
    if (request) {
        *request = (struct request){.kind = REQUEST_EXIT, .status = status};
    }
    sim_children_exit(status);
}
