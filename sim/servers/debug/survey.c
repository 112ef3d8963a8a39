/* Chooses where to look for a violation. That is just before the step that revealed it. But a process that
 * has died is then gone, so for an exit it is that process's last instruction. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include <assert.h>

static bool is_later(const struct debug_stretch *a, const struct debug_stretch *b)
{
    return a->step != b->step ? a->step > b->step : a->stretch > b->stretch;
}

void debug_survey_note(struct debug_survey *survey, struct debug_stretch stretch)
{
    assert(stretch.kernel); /* NULL marks a free slot. */
    assert(stretch.stretch > 0);
    struct debug_stretch *oldest = survey->last;
    for (struct debug_stretch *old = survey->last; old < survey->last + DEBUG_SURVEY_COUNT; old++) {
        assert(!old->kernel || is_later(&stretch, old));
        if (!old->kernel || (old->kernel == stretch.kernel && old->pid == stretch.pid)) {
            *old = stretch;
            return;
        }
        oldest = is_later(oldest, old) ? old : oldest;
    }
    *oldest = stretch;
}

/* Of the machine's processes that have ended, or of that one. */
static const struct debug_stretch *last_of_dead(const struct debug_survey *survey,
                                                const struct server_node *node, int pid)
{
    const struct debug_stretch *found = NULL;
    for (const struct debug_stretch *old = survey->last; old < survey->last + DEBUG_SURVEY_COUNT; old++) {
        struct linux_thread_view thread;
        if (old->kernel == node->kernel && (pid == 0 || old->pid == pid) &&
            (!found || is_later(old, found)) && !debug_find_process(node, old->pid, &thread)) {
            found = old;
        }
    }
    return found;
}

bool debug_survey_locate(const struct debug_survey *survey, const struct sim_world *world,
                         const struct script_outcome *outcome, const struct debug_moment *moment,
                         struct debug_spot *spot)
{
    if (outcome->verdict == SCRIPT_HELD || outcome->verdict == SCRIPT_INAPPLICABLE) {
        fprintf(stderr,
                "faultline: the run has no violation to look at; give a machine and a time, such as %s@2s\n",
                debug_default_machine(world));
        return false;
    }
    const struct server_node *blamed = debug_node_blamed(world, outcome);
    const struct server_node *node =
        moment->machine[0] != '\0' ? debug_node_named(world, moment->machine) : blamed;
    if (!node && moment->machine[0] != '\0') {
        fputs("faultline: ", stderr);
        debug_complain_of_machine(stderr, world, moment->machine);
        return false;
    }
    bool is_violated = outcome->verdict == SCRIPT_VIOLATED;
    *spot = (struct debug_spot){.kind = is_violated || moment->has_time ? DEBUG_AT_TIME : DEBUG_AT_END,
                                .pid = moment->pid,
                                .time_ns = moment->has_time ? moment->time_ns : outcome->violation.time_ns};
    (void)snprintf(spot->machine, sizeof spot->machine, "%s", node ? node->machine->name : "");
    struct linux_thread_view thread;
    bool is_exit = is_violated && outcome->violation.judge == CHECK_ASSERTION && node == blamed;
    /* If the main process lives, only a child's crash has a last instruction; an assertion ends no process. */
    int pid = is_exit && node && moment->pid == 0 && debug_find_process(node, 0, &thread)
                  ? node->evidence.fatal_pid
                  : moment->pid;
    bool is_dead = node && (pid != 0 || !debug_find_process(node, 0, &thread));
    const struct debug_stretch *last =
        is_exit && is_dead && !moment->has_time ? last_of_dead(survey, node, pid) : NULL;
    if (last) {
        spot->kind = DEBUG_AFTER_STRETCH;
        spot->pid = last->pid;
        spot->step = last->step;
        spot->stretch = last->stretch;
    }
    return true;
}
