/* Selects the executions of a line that concern one instance of a variable. Each call of a function, and each
 * iteration of a loop, has its own instances. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/state.h"

struct slice_period slice_latest(struct script_line at, const struct script_activation *activation,
                                 uint64_t until)
{
    return (struct slice_period){.since = UINT64_MAX,
                                 .until = until,
                                 .source = at.source,
                                 .task = at.task,
                                 .scope = {activation, 0, UINT64_MAX}};
}

/* A function and its closure can begin in one line, so the functions around them must agree too. */
bool slice_runs(const struct script_activation *activation, const struct script_function *function)
{
    for (; activation; activation = activation->creation.activation, function = function->outer) {
        if (!function || function->line != activation->function_line) {
            return false;
        }
    }
    return true;
}

static bool encloses(const struct script_activation *activation, const struct script_function *function)
{
    while (function && !slice_runs(activation, function)) {
        function = function->outer;
    }
    return function != NULL;
}

static bool includes(struct slice *slice, struct slice_period period, struct script_moment moment)
{
    const struct slice_scope scope = period.scope;
    slice->comparisons++;
    if (moment.tick > period.until) {
        return false;
    }
    if (!scope.owner || !moment.activation) {
        return true;
    }

    bool is_own = moment.activation == scope.owner;
    while (moment.activation && moment.activation != scope.owner) {
        moment = moment.activation->creation;
    }
    return moment.activation && (is_own || moment.tick >= scope.from) && moment.tick < scope.to;
}

struct script_executions slice_executions(const struct slice *slice, const struct script_function *function,
                                          uint32_t line, struct slice_period period)
{
    return script_executions_of(slice->execution,
                                (struct script_line){period.source, function->line, line, period.task});
}

const struct script_call_event *slice_next_event(struct slice *slice, const struct script_call_event *event,
                                                 struct slice_period period)
{
    while (event && !includes(slice, period, event->moment)) {
        event = event->earlier;
    }
    return event;
}

/* The declaration's line begins an instance each time that it is entered. */
static void find_iteration(struct slice *slice, const struct script_variable *variable, uint64_t tick,
                           struct slice_period *period)
{
    struct script_executions executions =
        slice_executions(slice, variable->function, variable->line_in_loop, *period);
    const struct script_executed_line *line = script_executions_next(&executions);
    for (const struct script_entry *entry = line ? &line->entered : NULL; entry; entry = entry->earlier) {
        slice->comparisons++;
        if (entry->moment.activation != period->scope.owner) {
            continue;
        }
        if (entry->moment.tick <= tick) {
            period->scope.from = period->since == UINT64_MAX ? entry->moment.tick : 0;
            return;
        }
        period->scope.to = entry->moment.tick;
    }
}

struct slice_period slice_period_of_variable(struct slice *slice, const struct script_variable *variable,
                                             struct slice_period period)
{
    struct script_moment use = {period.scope.owner, period.until};
    while (use.activation && !encloses(use.activation, variable->function)) {
        use = use.activation->creation;
    }

    bool is_local =
        use.activation && variable->name.size > 0 && slice_runs(use.activation, variable->function);
    if (is_local || use.activation != period.scope.owner) {
        period.scope = (struct slice_scope){use.activation, 0, UINT64_MAX};
    }
    if (is_local) {
        period.task = use.activation->task;
    }
    if (is_local && variable->line_in_loop > 0) {
        find_iteration(slice, variable, use.tick, &period);
    }
    return period;
}

/* What the executions of an assignment have in common. */
struct summary {
    struct script_moment last;
    const struct script_activation *recent; /* Of one from `since` on. */
    bool has_several_activations;
};

/* Returns whether an earlier execution can still change the summary. */
static bool summarize(struct slice *slice, struct summary *summary, const struct script_function *function,
                      struct slice_period period, struct script_moment moment)
{
    if (!includes(slice, period, moment) || !slice_runs(moment.activation, function)) {
        return true;
    }
    if (moment.tick > summary->last.tick) {
        summary->last = moment;
    }
    if (moment.tick < period.since) {
        return false;
    }

    summary->has_several_activations |= summary->recent && summary->recent != moment.activation;
    summary->recent = moment.activation;
    return !summary->has_several_activations;
}

struct slice_period slice_period_of_assignment(struct slice *slice,
                                               const struct script_assignment *assignment,
                                               struct slice_period period)
{
    const struct script_function *function = assignment->value.function;
    bool precedes_recording = function->line == 0;
    struct summary summary = {.last.tick = precedes_recording ? 1 : 0};

    for (uint32_t number = assignment->line; number <= assignment->last_line; number++) {
        struct script_executions executions = slice_executions(slice, function, number, period);
        for (const struct script_executed_line *line; (line = script_executions_next(&executions)) != NULL;) {
            const struct script_entry *entry = &line->entered;
            while (entry && summarize(slice, &summary, function, period, entry->moment)) {
                entry = entry->earlier;
            }

            const struct script_call_event *event = line->events;
            while (event && summarize(slice, &summary, function, period, event->moment)) {
                event = event->earlier;
            }
        }
    }

    period.until = summary.last.tick;
    if (summary.last.activation && !summary.has_several_activations) {
        period.scope = (struct slice_scope){summary.last.activation, 0, UINT64_MAX};
    }
    return period;
}
