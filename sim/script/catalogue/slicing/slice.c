/* An expression depends on the variables that it reads, and on the inputs or returned expressions of its calls. A
 * variable depends on the assignment that last replaced it, on those that have run since, and on the conditions around
 * them. A flow that the dependencies do not show, such as a write through a second name for a table, is left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/state.h"

#include "sim/script/syntax/operands.h"

/* A slice ends at these limits, so a failure may be reported that a longer search would excuse. */
enum { DEPTH_MAX = 500, STEPS_MAX = 1000000, STEPS_PER_DESCENT = 20, COMPARISONS_MAX = 100000000 };

/* It has no padding, as it is the key of a map. */
struct query {
    const struct script_variable *variable;
    struct base_bytes field;
    struct slice_period period;
};

static const uint32_t all_tasks = UINT32_MAX;
static const struct base_bytes whole = {0};

static void follow_variable(struct slice *slice, const struct script_variable *variable,
                            struct base_bytes field, struct slice_period period);

const struct script_term *slice_terms(struct slice *slice, uint32_t source)
{
    if (!slice->terms[source]) {
        slice->terms[source] = script_dependencies_read(slice->sources->items[source].tree, &slice->arena);
    }
    return slice->terms[source];
}

static bool is_exhausted(const struct slice *slice)
{
    return slice->steps >= STEPS_MAX || slice->comparisons >= COMPARISONS_MAX;
}

bool slice_is_complete(const struct slice *slice)
{
    return !slice->was_too_deep && !is_exhausted(slice);
}

/* If it returns true, the caller decrements the depth afterwards. */
static bool descend(struct slice *slice)
{
    bool may_descend = slice->depth < DEPTH_MAX && !is_exhausted(slice);
    slice->was_too_deep |= slice->depth >= DEPTH_MAX;
    slice->depth += may_descend;
    slice->steps += may_descend ? STEPS_PER_DESCENT : 0;
    return may_descend;
}

/* An empty name stands for any. */
static bool names_agree(struct base_bytes a, struct base_bytes b)
{
    return a.size == 0 || b.size == 0 || base_bytes_equal(a, b);
}

/* Of its last execution; 0 if it has not run. */
static uint64_t tick_of(struct slice *slice, const struct script_assignment *assignment,
                        struct slice_period period)
{
    period.since = UINT64_MAX;
    return slice_period_of_assignment(slice, assignment, period).until;
}

/* --- calls --- */

bool slice_is_at(const struct script_term *term, struct script_line at)
{
    return term->function->line == at.function_line && (term->line == at.line || term->last_line == at.line);
}

bool slice_can_be(const struct script_term *term, const struct script_frame *frame)
{
    return term->kind == (frame->is_index ? SCRIPT_TERM_INDEX : SCRIPT_TERM_CALL) &&
           slice_is_at(term, frame->at) && names_agree(term->callee, frame->callee) &&
           slice_runs(frame->activation, term->function);
}

/* Calls of one name in one line differ in their order. Lua forgets the name in a tail call. */
static bool is_call_of(struct slice *slice, const struct script_term *term, const struct script_frame *caller)
{
    if (!slice_can_be(term, caller)) {
        return false;
    }

    uint32_t count = 0;
    uint32_t ordinal = 0;
    for (const struct script_term *other = slice_terms(slice, caller->at.source); other;
         other = other->next) {
        slice->comparisons++;
        ordinal = other == term ? count : ordinal;
        count += slice_can_be(other, caller) && other->callee.size > 0;
    }
    return count == 1 || term->callee.size == 0 || caller->callee.size == 0 || ordinal == caller->ordinal;
}

/* The last expression of a list gives all remaining values. Reduces `position` to that among its results. */
static const struct script_expression *value_at(const struct script_expression *value, uint32_t *position)
{
    for (; value->next && *position > 0; --*position) {
        value = value->next;
    }
    return value;
}

/* A constant, as in `if lost then return false end`, depends on the condition that has selected it. */
static void follow_returns(struct slice *slice, const struct script_function *function,
                           const struct script_call_event *event, struct slice_part part)
{
    const struct slice_period period =
        slice_latest(event->returned_at, event->returned_from, event->moment.tick - 1);
    bool has_statement = false;
    for (const struct script_assignment *each = function->result->assignments; each; each = each->next) {
        if (each->line > event->returned_at.line || each->last_line < event->returned_at.line) {
            continue;
        }

        struct slice_part own = part;
        const struct script_expression *value = value_at(&each->value, &own.result);
        has_statement = true;
        if (!slice_follow_condition(slice, *value, own, period)) {
            follow_variable(slice, each->guard, whole, period);
        }
    }
    if (!has_statement) {
        follow_variable(slice, function->guard, whole, period);
    }
}

static void follow_result(struct slice *slice, const struct script_call_event *event, struct slice_part part)
{
    const struct script_function *followed = NULL;
    if (!descend(slice)) {
        return;
    }

    for (const struct script_term *term = slice_terms(slice, event->returned_at.source); term;
         term = term->next) {
        if (term->function->line == event->returned_at.function_line && term->function != followed &&
            slice_runs(event->returned_from, term->function)) {
            followed = term->function;
            follow_returns(slice, followed, event, part);
        }
    }
    slice->depth--;
}

/* A call such as `eventually` gets several results from a function, of which the last counts. */
static void follow_events(struct slice *slice, const struct script_term *term,
                          const struct script_executed_line *line, struct slice_part part,
                          struct slice_period period)
{
    uint64_t call_tick = UINT64_MAX;
    uint64_t returned_call_tick = UINT64_MAX;
    for (const struct script_call_event *event = slice_next_event(slice, line->events, period);
         event && !is_exhausted(slice); event = slice_next_event(slice, event->earlier, period)) {
        if (call_tick != UINT64_MAX && event->call_tick != call_tick && event->moment.tick < period.since) {
            return;
        }
        if (!is_call_of(slice, term, &event->caller)) {
            continue;
        }

        call_tick = event->call_tick;
        if (event->returned_at.line == 0) {
            slice->visit(slice->context, event->inputs);
        } else if (returned_call_tick != call_tick) {
            returned_call_tick = call_tick;
            follow_result(slice, event, event->caller.level == 1 ? part : (struct slice_part){0});
        }
    }
}

void slice_follow_term(struct slice *slice, const struct script_term *term, struct slice_part part,
                       struct slice_period period)
{
    if (term->kind == SCRIPT_TERM_READ) {
        follow_variable(slice, term->variable, term->field.size > 0 ? term->field : part.field, period);
        return;
    }

    for (uint32_t number = term->line; number <= term->last_line; number++) {
        struct script_executions executions = slice_executions(slice, term->function, number, period);
        for (const struct script_executed_line *line; (line = script_executions_next(&executions)) != NULL;) {
            follow_events(slice, term, line, part, period);
        }
    }
}

/* --- expressions --- */

static bool calls_own_function(const struct slice *slice, const struct script_term *call,
                               struct slice_period period)
{
    struct script_executions executions = slice_executions(slice, call->function, call->line, period);
    const struct script_executed_line *line = script_executions_next(&executions);
    for (const struct script_call_event *event = line ? line->events : NULL; event; event = event->earlier) {
        if (call->callee.size > 0 && base_bytes_equal(call->callee, event->caller.callee)) {
            return event->returned_at.line > 0 && event->caller.level == 1;
        }
    }
    return false;
}

/* An argument of the scenario's own function counts only if the result leads back to it. */
static bool is_left_to_callee(const struct slice *slice, const struct script_term *term, size_t end,
                              struct slice_period period)
{
    for (const struct script_term *call = term->next; call && call->offset < end; call = call->next) {
        if (call->kind == SCRIPT_TERM_CALL && call->object.start <= term->offset &&
            calls_own_function(slice, call, period)) {
            return true;
        }
    }
    return false;
}

/* What is wanted of the term, if `part` is wanted of the expression. */
static struct slice_part part_of(const struct script_term *term, const struct script_expression *expression,
                                 struct slice_part part)
{
    const struct script_term *next = term->next;
    if (next && next->offset < expression->end) {
        bool is_indexed = next->kind == SCRIPT_TERM_INDEX && next->object.end == term->offset + 1;
        return (struct slice_part){.field = is_indexed ? next->field : whole};
    }
    size_t start = term->kind == SCRIPT_TERM_READ ? term->offset : term->object.start;
    bool is_iterator = term->kind == SCRIPT_TERM_CALL && term->object.start == term->object.end;
    return is_iterator || start == expression->start ? part : (struct slice_part){0};
}

bool slice_follow_expression(struct slice *slice, const struct script_expression *expression,
                             struct slice_part part, struct slice_period period)
{
    bool has_terms = false;
    for (const struct script_term *term = *expression->terms; term && term->offset < expression->end;
         term = term->next) {
        if (term->offset < expression->start || term->function != expression->function) {
            continue;
        }

        bool is_other_field =
            term->label.table == expression->start && !names_agree(term->label.name, part.field);
        has_terms = true;
        if (!is_other_field && !is_left_to_callee(slice, term, expression->end, period)) {
            slice_follow_term(slice, term, part_of(term, expression, part), period);
        }
    }
    return has_terms;
}

bool slice_follow_condition(struct slice *slice, struct script_expression condition, struct slice_part part,
                            struct slice_period period)
{
    if (condition.node) {
        condition.node = script_conjunct_at(condition.node, slice->last_operand);
        condition.start = condition.node->start;
        condition.end = condition.node->end;
    }
    return slice_follow_expression(slice, &condition, part, period);
}

/* --- a function's parameters and entry --- */

void slice_follow_argument(struct slice *slice, const struct script_term *call, uint32_t position,
                           struct base_bytes field, struct slice_period period)
{
    if (call->arguments) {
        const struct script_expression *value = value_at(call->arguments, &position);
        (void)slice_follow_expression(slice, value, (struct slice_part){field, position}, period);
    }
}

void slice_follow_guard(struct slice *slice, const struct script_term *term, struct slice_period period)
{
    follow_variable(slice, term->guard, whole, period);
    if (term->guard == term->function->guard) {
        follow_variable(slice, term->function->entry, whole, period);
    }
}

static void follow_caller(struct slice *slice, const struct query *query,
                          const struct script_call_event *entry)
{
    const struct slice_period period =
        slice_latest(entry->caller.at, entry->caller.activation, entry->moment.tick - 1);
    const struct script_term *call = NULL;
    for (const struct script_term *term = slice_terms(slice, period.source); term; term = term->next) {
        bool is_better = !call || term->callee.size > 0 || entry->caller.callee.size == 0;
        call = is_better && is_call_of(slice, term, &entry->caller) ? term : call;
    }

    if (call && query->variable->is_parameter) {
        bool is_direct = entry->caller.level == 1; /* The arguments of pcall begin with the function. */
        slice_follow_argument(slice, call, query->variable->position + !is_direct, query->field, period);
    } else if (call) {
        slice_follow_guard(slice, call, period);
    }
}

/* Functions that begin in one line share their list of entries. */
static const struct script_call_event *next_entry(struct slice *slice, const struct script_call_event *entry,
                                                  const struct query *query)
{
    entry = slice_next_event(slice, entry, query->period);
    while (entry && !slice_runs(entry->moment.activation, query->variable->function)) {
        entry = slice_next_event(slice, entry->earlier, query->period);
    }
    return entry;
}

/* Returns false if the scenario has not called the function. */
static bool follow_callers(struct slice *slice, const struct query *query)
{
    bool has_caller = false;
    struct script_executions executions =
        slice_executions(slice, query->variable->function, 0, query->period);
    for (const struct script_executed_line *line; (line = script_executions_next(&executions)) != NULL;) {
        const struct script_call_event *last = next_entry(slice, line->events, query);
        for (const struct script_call_event *entry = last;
             entry && (entry == last || entry->moment.tick >= query->period.since) && !is_exhausted(slice);
             entry = next_entry(slice, entry->earlier, query)) {
            follow_caller(slice, query, entry);
            has_caller = true;
        }
    }
    return has_caller;
}

static bool passes(const struct script_term *call, const struct script_function *function)
{
    for (const struct script_expression *value = call->arguments; value; value = value->next) {
        if (script_node_has_kind(value->node, SCRIPT_NODE_NAME) &&
            base_bytes_equal(value->node->token, function->name)) {
            return true;
        }
    }
    return call == function->receiver;
}

/* A callback depends on the call that has registered it, such as a:on. That a function has not run depends on the
 * conditions around its calls. */
static void follow_entry(struct slice *slice, const struct query *query)
{
    const struct script_function *function = query->variable->function;
    const struct slice_period ever = {.until = UINT64_MAX, .source = query->period.source, .task = all_tasks};
    if (follow_callers(slice, query)) {
        return;
    }

    for (const struct script_term *call = slice_terms(slice, ever.source); call; call = call->next) {
        if (passes(call, function)) {
            slice_follow_term(slice, call, (struct slice_part){0}, ever);
        } else if (function->name.size > 0 && base_bytes_equal(call->callee, function->name)) {
            slice_follow_guard(slice, call, query->period);
        }
    }
}

/* --- variables --- */

/* Any task can run a function that assigns to a variable from outside. A table can change after it was read. */
static struct slice_period period_of(const struct query *query, const struct script_assignment *assignment)
{
    struct slice_period period = query->period;
    if (assignment->value.function != query->variable->function) {
        period.task = all_tasks;
    }
    if (assignment->is_to_table) {
        period.until = UINT64_MAX;
    }
    return period;
}

static const struct script_assignment *last_replacement(struct slice *slice, const struct query *query,
                                                        uint64_t *tick)
{
    const struct script_assignment *last = NULL;
    for (const struct script_assignment *each = query->variable->assignments; each; each = each->next) {
        if (each->replaces && (each->field.size == 0 || base_bytes_equal(each->field, query->field))) {
            uint64_t own_tick = tick_of(slice, each, period_of(query, each));
            last = own_tick > *tick ? each : last;
            *tick = own_tick > *tick ? own_tick : *tick;
        }
    }
    return last;
}

static bool has_run_since(struct slice *slice, const struct script_variable *guard,
                          struct slice_period period)
{
    for (const struct script_assignment *each = guard->assignments; each; each = each->next) {
        if (tick_of(slice, each, period) >= period.since) {
            return true;
        }
    }
    return guard == guard->function->entry;
}

/* A local variable has no value from an earlier call of its function. */
static uint64_t entry_tick(struct slice *slice, const struct query *query)
{
    const struct script_assignment entry = {.value.function = query->variable->function};
    return query->variable->function ? tick_of(slice, &entry, query->period) : 0;
}

static void follow_assignments(struct slice *slice, const struct query *query)
{
    uint64_t replaced_tick = 0;
    const struct script_assignment *replacement = last_replacement(slice, query, &replaced_tick);
    if (!replacement) {
        replaced_tick = entry_tick(slice, query);
    }

    for (const struct script_assignment *each = query->variable->assignments; each; each = each->next) {
        struct slice_period period = period_of(query, each);
        slice->steps++;
        if (is_exhausted(slice)) {
            return;
        }
        if (!names_agree(each->field, query->field)) {
            continue;
        }
        if (each != replacement && replaced_tick < period.since) {
            period.since = replaced_tick;
        }

        /* A condition counts even if it has kept the assignment from running. */
        for (const struct script_variable *guard = each->guard;
             guard && guard != query->variable->guard && guard != query->variable; guard = guard->guard) {
            if (each == replacement || has_run_since(slice, guard, period)) {
                follow_variable(slice, guard, whole, period);
            }
        }

        period = slice_period_of_assignment(slice, each, period);
        if (each == replacement || (period.until > 0 && period.until >= period.since)) {
            const struct slice_part part = {each->is_to_table ? whole : query->field, each->result};
            (void)slice_follow_expression(slice, &each->value, part, period);
        }
    }
}

static void follow_variable(struct slice *slice, const struct script_variable *variable,
                            struct base_bytes field, struct slice_period period)
{
    const struct query query = {variable, field, slice_period_of_variable(slice, variable, period)};
    struct base_bytes key = {(const uint8_t *)&query, sizeof query};
    if (base_map_get(&slice->followed, key) || !descend(slice)) {
        return;
    }
    base_map_insert(&slice->followed, base_arena_copy(&slice->arena, key), slice);

    if (variable->is_parameter || (variable->function && variable == variable->function->entry)) {
        follow_entry(slice, &query);
    }
    follow_assignments(slice, &query);
    slice->depth--;
}
