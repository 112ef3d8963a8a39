/* The life of a gdb session, and what gdb sees of the simulation.
 *
 * gdb sees one program on one machine. The threads of all processes that run this program appear as threads of a
 * single process, so breakpoints stay valid across a fork or a restart.
 *
 * Going back relies on every pass repeating the same run. The `trail` checks that: the first copy to reach every
 * 64th step stores a digest of the events and all kernels, and later copies compare theirs. A newly found busy
 * loop changes the run, because it is preempted from then on. The trail is then discarded, and the run starts
 * again from step 0. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/session.h"

#include "sim/servers/debug/checkpoints.h"

#include <assert.h>
#include <stdlib.h>

/* Every so many steps, all copies must agree on the digests. */
enum { TRAIL_STEPS = 64, TRAIL_COUNT = 1 << 22 };

struct debug_state debug_state;

static struct trail {
    uint64_t count;
    uint64_t digests[TRAIL_COUNT];
} * trail;

struct server_node *debug_node(void)
{
    return debug_node_named(debug_state.world, debug_state.session->machine);
}

uint32_t debug_threads(struct linux_thread_view **threads)
{
    const struct server_node *node = debug_node();
    *threads = NULL;
    uint32_t all = node ? linux_inspect_threads(node->kernel, threads) : 0;
    uint32_t count = 0;
    for (uint32_t i = 0; i < all; i++) {
        if (strcmp((*threads)[i].program, debug_state.session->program) == 0) {
            (*threads)[count++] = (*threads)[i];
        }
    }
    return count;
}

bool debug_is_shown_running(void)
{
    const struct server_node *node = debug_node();
    return debug_state.is_in_stretch && node && node->kernel == debug_state.kernel &&
           strcmp(debug_state.thread.program, debug_state.session->program) == 0;
}

bool debug_thread(int tid, struct linux_thread_view *thread)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = debug_threads(&threads);
    int running_tid = debug_is_shown_running() ? debug_state.thread.tid : 0;
    int best = 0;
    for (uint32_t i = 0; i < count; i++) {
        int rank = threads[i].tid == tid ? 8 : 1;
        rank +=
            (threads[i].pid == debug_state.session->pid ? 4 : 0) + (threads[i].tid == running_tid ? 2 : 0);
        if (rank > best) {
            best = rank;
            *thread = threads[i];
        }
    }
    free(threads);
    return best > 0;
}

bool debug_choose_process(int pid)
{
    struct debug_session *session = debug_state.session;
    const struct server_node *node = debug_node();
    struct linux_thread_view thread;
    if (!node || !debug_find_process(node, pid, &thread)) {
        return false;
    }
    session->pid = thread.pid;
    (void)snprintf(session->program, sizeof session->program, "%s", thread.program);
    return true;
}

/* --- the run --- */

/* The debugger cannot rule this out: gdb may ask for a breakpoint in the middle of an instruction. */
static void check_trail(const struct sim_world *world)
{
    static bool has_warned;
    uint64_t slot = debug_state.here.step / TRAIL_STEPS - 1;
    uint64_t digest = world->recorder.digest[0];
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        digest += node ? linux_kernel_digest(node->kernel) : 0;
    }
    assert(slot < TRAIL_COUNT);
    assert(slot <= trail->count); /* The run gets nowhere without passing the steps before. */
    if (slot == trail->count) {
        trail->digests[trail->count++] = digest;
    } else if (trail->digests[slot] != digest && !has_warned) {
        has_warned = true;
        fputs(
            "faultline: warning: the run has diverged from its first pass. The program is not deterministic, "
            "reads its own code, or has a breakpoint inside an instruction\n",
            debug_link_console());
    }
}

static void before_step(void *context, struct sim_world *world)
{
    (void)context;
    debug_state.world = world;
    debug_position_set(&debug_state.here, debug_state.here.step + 1, 0);
    if (debug_state.session->mode == DEBUG_IS_DETACHED) {
        return;
    }
    if (debug_state.here.step % TRAIL_STEPS == 0 && debug_state.here.step / TRAIL_STEPS < TRAIL_COUNT) {
        check_trail(world);
    }
    debug_travel_before_step();
}

/* The run is void from the new mark on, and all checkpoints lack it. */
static _Noreturn void repeat_with_marks(const struct sim_preemption *preemption)
{
    struct debug_session *session = debug_state.session;
    session->marks = preemption->current;
    session->has_marks = true;
    session->generation++;
    trail->count = 0;
    if (session->mode != DEBUG_SURVEYS && session->mode != DEBUG_FINDS_TIME) {
        fputs(
            "faultline: the run has found a busy loop, and is stopped before it. It will be preempted now\n",
            debug_link_console());
        session->mode = DEBUG_SEEKS;
        session->stop = (struct debug_stop){.kind = DEBUG_STOP_PLAIN};
        session->steps_back = false;
        debug_position_set(&session->target, debug_state.here.step, 0);
    }
    debug_checkpoints_rewind(0, 0);
}

static void at_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    (void)context;
    debug_state.world = world;
    if (debug_state.session->mode != DEBUG_IS_DETACHED) {
        if (world->target->preemption->must_repeat) {
            repeat_with_marks(world->target->preemption);
        }
        debug_state.outcome = outcome;
        debug_position_set(&debug_state.here, debug_state.here.step + 1, 0);
        debug_travel_at_end();
        debug_state.outcome = NULL;
    }
    debug_state.session->mode = DEBUG_IS_DETACHED;
    linux_trace(NULL);
}

bool debug_session_open(const char *socket_path)
{
    assert(!debug_state.session);
    debug_state.session = debug_shared_allocate(sizeof *debug_state.session);
    trail = debug_shared_allocate(sizeof *trail);
    debug_remote_init();
    debug_files_init();
    return debug_link_open(socket_path);
}

const struct script_observer *debug_session_begin(const struct sim_target *target,
                                                  const struct debug_moment *moment)
{
    static const struct script_observer observer = {NULL, before_step, at_end};
    struct debug_session *session = debug_state.session;
    assert(session);
    session->moment = *moment;
    session->mode = moment->has_time && moment->machine[0] != '\0' ? DEBUG_FINDS_TIME : DEBUG_SURVEYS;
    session->time_ns = moment->time_ns;
    session->pid = moment->pid;
    session->chooses_process = true;
    memcpy(session->machine, moment->machine, sizeof session->machine);
    debug_checkpoints_begin();
    if (session->has_marks) {
        target->preemption->given = session->marks;
    }
    linux_trace(&debug_travel_tracer);
    return &observer;
}

void debug_session_end(int status)
{
    (void)fflush(NULL);
    debug_report_exit(status);
    debug_checkpoints_exit(status);
}
