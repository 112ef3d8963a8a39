/* Performs the actions of replay --at, such as printing stacks.
 *
 *   VISIT_SURVEYS --end of a run--> VISIT_APPROACHES --the spot is reached--> VISIT_IS_OVER
 *
 * If the moment depends on the violation, a first run finds it (survey.c), and a second run stops there. With both
 * a machine and a time given, the first run is skipped. The caller repeats the run for as long as
 * debug_visit_observer returns an observer. The actions are performed at most once. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

struct debug_visit {
    enum { VISIT_SURVEYS, VISIT_APPROACHES, VISIT_IS_OVER } phase;
    bool has_failed;
    struct debug_moment moment;
    const struct debug_action *actions;
    uint32_t action_count;
    struct debug_spot spot;
    struct script_observer observer;
    struct linux_tracer tracer;

    /* Of the current run. */
    struct sim_world *world;
    uint64_t step;
    uint32_t stretch;
    int running_tid;
    struct debug_survey survey;
};

static bool perform(const struct debug_subject *subject, const struct debug_action *action)
{
    if (action->kind != DEBUG_STACKS && !subject->node) {
        fprintf(stderr, "faultline: the violation names no machine; choose one with --at, such as --at %s\n",
                debug_default_machine(subject->world));
        return false;
    }
    switch (action->kind) {
    case DEBUG_STACKS:
        return debug_print_stacks(subject);
    case DEBUG_CORE_FILE:
        return debug_write_core(subject, action->argument);
    case DEBUG_RUN:
        return debug_run_command(subject, action->argument);
    case DEBUG_COPY:
        return debug_copy_out(subject, action->argument);
    }
    return false;
}

static void act(struct debug_visit *visit)
{
    const struct debug_spot *spot = &visit->spot;
    struct linux_thread_view thread;
    struct debug_subject subject = {.world = visit->world,
                                    .node = debug_node_named(visit->world, spot->machine),
                                    .pid = spot->pid,
                                    .running_tid = visit->running_tid,
                                    .out = stdout,
                                    .errors = stderr};
    assert(visit->phase == VISIT_APPROACHES);
    visit->phase = VISIT_IS_OVER;
    visit->has_failed = true;
    if (!subject.node && spot->machine[0] != '\0') {
        fputs("faultline: ", stderr);
        debug_complain_of_machine(stderr, visit->world, spot->machine);
    } else if (subject.node && spot->pid != 0 && !debug_find_process(subject.node, spot->pid, &thread)) {
        fprintf(stderr, "faultline: found %s:%d, expected one of the processes at that time\n", spot->machine,
                spot->pid);
        debug_print_processes(stderr, subject.node);
    } else {
        visit->has_failed = false;
        for (uint32_t i = 0; i < visit->action_count; i++) {
            (void)fflush(stdout);
            visit->has_failed |= !perform(&subject, &visit->actions[i]);
        }
    }
}

static enum linux_attention begins(void *context, struct linux_kernel *kernel,
                                   const struct linux_thread_view *thread)
{
    struct debug_visit *visit = context;
    const struct debug_spot *spot = &visit->spot;
    visit->stretch++;
    if (visit->phase == VISIT_SURVEYS) {
        debug_survey_note(&visit->survey,
                          (struct debug_stretch){kernel, thread->pid, visit->stretch, visit->step});
    }
    if (visit->phase != VISIT_APPROACHES || spot->kind != DEBUG_AFTER_STRETCH || visit->step != spot->step) {
        return LINUX_ATTEND_NONE;
    }
    visit->running_tid = thread->tid;
    return visit->stretch == spot->stretch ? LINUX_ATTEND_TRACE : LINUX_ATTEND_EXACT;
}

static void stopped(void *context, const struct linux_trap *trap, struct linux_probe *probe)
{
    const struct debug_visit *visit = context;
    assert(visit->spot.kind == DEBUG_AFTER_STRETCH);
    assert(visit->stretch == visit->spot.stretch);
    (void)probe;
    if (trap->kind == LINUX_TRAP_END) {
        act(context);
    }
}

static void before_step(void *context, struct sim_world *world)
{
    struct debug_visit *visit = context;
    visit->world = world;
    visit->stretch = 0;
    if (visit->step++ == 0) {
        linux_trace(&visit->tracer);
    }
    if (visit->phase == VISIT_APPROACHES && visit->spot.kind == DEBUG_AT_TIME &&
        sim_world_next_ns(world) >= visit->spot.time_ns) {
        act(visit);
    }
}

static void at_end(void *context, struct sim_world *world, const struct script_outcome *outcome)
{
    struct debug_visit *visit = context;
    char times[2][32];
    linux_trace(NULL);
    visit->world = world;
    visit->step = 0;
    if (world->target->preemption->must_repeat) {
        visit->survey = (struct debug_survey){0};
    } else if (visit->phase == VISIT_SURVEYS) {
        visit->has_failed =
            !debug_survey_locate(&visit->survey, world, outcome, &visit->moment, &visit->spot);
        visit->phase = visit->has_failed ? VISIT_IS_OVER : VISIT_APPROACHES;
        if (!visit->has_failed && visit->spot.kind == DEBUG_AT_END) {
            act(visit);
        }
    } else if (visit->phase == VISIT_APPROACHES && visit->spot.kind == DEBUG_AT_TIME &&
               visit->spot.time_ns <= world->now_ns) {
        act(visit);
    } else if (visit->phase == VISIT_APPROACHES) {
        fprintf(stderr, "faultline: found the time %s, but the run ends at %s\n",
                debug_time_text(visit->spot.time_ns, times[0]), debug_time_text(world->now_ns, times[1]));
        visit->phase = VISIT_IS_OVER;
        visit->has_failed = true;
    }
}

struct debug_visit *debug_visit_new(const struct debug_moment *moment, const struct debug_action *actions,
                                    uint32_t count)
{
    struct debug_visit *visit = sim_allocate(sizeof *visit);
    visit->moment = *moment;
    visit->actions = actions;
    visit->action_count = count;
    visit->observer = (struct script_observer){visit, before_step, at_end};
    visit->tracer = (struct linux_tracer){visit, begins, stopped};
    if (moment->has_time && moment->machine[0] != '\0') {
        visit->phase = VISIT_APPROACHES;
        visit->spot =
            (struct debug_spot){.kind = DEBUG_AT_TIME, .pid = moment->pid, .time_ns = moment->time_ns};
        memcpy(visit->spot.machine, moment->machine, sizeof moment->machine);
    }
    return visit;
}

const struct script_observer *debug_visit_observer(struct debug_visit *visit)
{
    return visit && visit->phase != VISIT_IS_OVER ? &visit->observer : NULL;
}

bool debug_visit_free(struct debug_visit *visit)
{
    bool is_done = !visit || (visit->phase == VISIT_IS_OVER && !visit->has_failed);
    free(visit);
    return is_done;
}
