/* An expression depends on the inputs of its calls and on the variables that it reads. A variable depends on the
 * assignment that last replaced it, on those that have run since, and on the conditions around them. A flow that the
 * dependencies do not show, such as one through a second name for a table, is left out. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/slicing/slice.h"

#include "sim/script/diagnostics/expect_values.h"
#include "sim/script/diagnostics/operand.h"
#include "sim/script/slicing/dependencies.h"

/* A slice ends at these limits, so the failure can only be reported where it might have been excused. */
enum { DEPTH_MAX = 1000, QUERIES_MAX = 20000 };

struct slice {
    const struct script_execution *execution;
    lua_State *lua;
    script_slice_visitor visit;
    void *context;
    uint32_t task;
    struct base_arena arena;
    const struct script_dependencies *files[SCRIPT_SOURCES_MAX];
    struct base_map followed; /* Of struct query. */
    unsigned depth;
};

/* Selects among the executions of a line: the last one up to `until`, and all others from `since` on. */
struct period {
    uint64_t since, until;
    uint32_t source;
    uint32_t task; /* Its executions count if it has any, and else those of all tasks. */
};

/* It has no padding, as it is the key of a map. */
struct query {
    const struct script_variable *variable;
    struct base_bytes field;
    struct period period;
};

static const uint32_t all_tasks = UINT32_MAX;
static const struct base_bytes whole = {0};

static void follow_variable(struct slice *slice, const struct script_variable *variable,
                            struct base_bytes field, struct period period);

static struct base_bytes text_of(const struct slice *slice, uint32_t source)
{
    return base_buffer_view(&script_state_of(slice->lua)->sources->items[source].text);
}

static const struct script_dependencies *file_of(struct slice *slice, uint32_t source)
{
    if (!slice->files[source]) {
        slice->files[source] = script_dependencies_read(text_of(slice, source), &slice->arena);
    }
    return slice->files[source];
}

static struct period latest(const struct slice *slice, uint32_t source)
{
    return (struct period){.since = UINT64_MAX, .until = UINT64_MAX, .source = source, .task = slice->task};
}

/* An empty name stands for any. */
static bool names_agree(struct base_bytes a, struct base_bytes b)
{
    return a.size == 0 || b.size == 0 || base_bytes_equal(a, b);
}

/* --- executions --- */

struct executions {
    struct script_line at;
    struct base_map_cursor cursor;
    bool has_own;
};

static struct executions executions_of(const struct slice *slice, const struct script_function *function,
                                       uint32_t line, struct period period)
{
    const struct script_line at = {period.source, function->line, line, period.task};
    return (struct executions){.at = at,
                               .cursor = script_execution_seek(slice->execution, at),
                               .has_own = script_execution_find(slice->execution, at) != NULL};
}

static const struct script_executed_line *next_execution(struct executions *executions)
{
    const struct script_executed_line *line;
    do {
        line = script_execution_next(&executions->cursor, executions->at);
    } while (line && executions->has_own && line->at.task != executions->at.task);
    return line;
}

/* Returns 0 if it has not run. A file's top level runs before the recording begins. */
static uint64_t tick_of(const struct slice *slice, const struct script_assignment *assignment,
                        struct period period)
{
    const struct script_function *function = assignment->value.function;
    uint64_t tick = function->line == 0 ? 1 : 0;
    for (uint32_t number = assignment->line; number <= assignment->last_line; number++) {
        struct executions executions = executions_of(slice, function, number, period);
        for (const struct script_executed_line *line; (line = next_execution(&executions)) != NULL;) {
            if (line->first_tick <= period.until && line->last_tick > tick) {
                tick = line->last_tick;
            }
        }
    }
    return tick < period.until ? tick : period.until;
}

/* --- calls --- */

static bool can_be(const struct script_term *term, const struct script_executed_call *call)
{
    return term->kind == (call->is_index ? SCRIPT_TERM_INDEX : SCRIPT_TERM_CALL) &&
           names_agree(term->callee, call->callee);
}

static bool is_at(const struct script_term *term, struct script_line at)
{
    return term->function->line == at.function_line && (term->line == at.line || term->last_line == at.line);
}

/* The term's position among the calls of its name in its line, or UINT32_MAX if there is no other. */
static uint32_t ordinal_of(const struct script_dependencies *file, const struct script_term *term)
{
    uint32_t count = 0;
    uint32_t ordinal = 0;
    for (const struct script_term *other = file->terms; other; other = other->next) {
        ordinal = other == term ? count : ordinal;
        count += other->line == term->line && other->function == term->function &&
                 base_bytes_equal(other->callee, term->callee);
    }
    return count > 1 && term->callee.size > 0 ? ordinal : UINT32_MAX;
}

static void visit_call_in_line(struct slice *slice, const struct script_term *term, uint32_t number,
                               struct period period, bool must_be_direct)
{
    uint32_t ordinal = ordinal_of(file_of(slice, period.source), term);
    struct executions executions = executions_of(slice, term->function, number, period);
    for (const struct script_executed_line *line; (line = next_execution(&executions)) != NULL;) {
        uint64_t last_tick = 0;
        for (const struct script_executed_call *call = line->calls; call; call = call->earlier) {
            bool is_this_call = can_be(term, call) && (ordinal == UINT32_MAX || ordinal == call->ordinal);
            if (!is_this_call || call->tick > period.until || (must_be_direct && !call->is_direct)) {
                continue;
            }
            if (call->tick < last_tick && call->tick < period.since) {
                break;
            }
            last_tick = call->tick;
            slice->visit(slice->context, call->inputs);
        }
    }
}

static void visit_call(struct slice *slice, const struct script_term *term, struct period period,
                       bool must_be_direct)
{
    visit_call_in_line(slice, term, term->line, period, must_be_direct);
    if (term->last_line != term->line) {
        visit_call_in_line(slice, term, term->last_line, period, must_be_direct);
    }
}

/* --- expressions and variables --- */

/* Returns false for a constant. Of a function that it defines, only the variables from outside count: the inputs
 * that the function produces belong to the calls of it. */
static bool follow_expression(struct slice *slice, const struct script_expression *expression,
                              struct base_bytes field, struct period period)
{
    bool has_terms = false;
    for (const struct script_term *term = *expression->terms; term && term->offset < expression->end;
         term = term->next) {
        if (term->offset < expression->start || !names_agree(term->label, field)) {
            continue;
        }

        bool is_nested = term->function != expression->function;
        has_terms = true;
        if (term->kind != SCRIPT_TERM_READ && !is_nested) {
            visit_call(slice, term, period, false);
        } else if (term->kind == SCRIPT_TERM_READ && term->variable->offset <= expression->start) {
            follow_variable(slice, term->variable, term->field,
                            is_nested ? latest(slice, period.source) : period);
        }
    }
    return has_terms;
}

static void follow_argument(struct slice *slice, const struct script_term *call, uint32_t position,
                            struct period period)
{
    const struct script_expression *argument = call->arguments;
    for (; argument && argument->next && position > 1; position--) {
        argument = argument->next;
    }
    if (argument) {
        (void)follow_expression(slice, argument, whole, period);
    }
}

/* Of several calls of that name in the line, it is the one in which an operand was evaluated last, or else the last. */
static const struct script_term *call_of(struct slice *slice, const struct script_frame *frame)
{
    size_t operand = script_found_last(slice->lua);
    const struct script_term *found = NULL;
    for (const struct script_term *term = file_of(slice, frame->at.source)->terms; term; term = term->next) {
        if (term->kind == SCRIPT_TERM_CALL && is_at(term, frame->at) && can_be(term, &frame->call)) {
            found = term;
            if (term->object.end <= operand && operand < term->offset) {
                break;
            }
        }
    }
    return found;
}

/* Returns false unless the function is running, and the scenario has called it by a name. */
static bool follow_to_caller(struct slice *slice, const struct script_variable *parameter, uint32_t source)
{
    struct script_frame frame = {.level = -1};
    do {
        if (!script_frame_find(slice->lua, frame.level + 1, &frame)) {
            return false;
        }
    } while (frame.at.source != source || frame.at.function_line != parameter->function->line);

    struct script_frame caller;
    bool has_caller = script_frame_find(slice->lua, frame.level + 1, &caller) &&
                      caller.level == frame.level + 1 && caller.call.callee.size > 0;
    const struct script_term *call = has_caller ? call_of(slice, &caller) : NULL;
    if (call) {
        follow_argument(slice, call, parameter->parameter, latest(slice, caller.at.source));
    }
    return call != NULL;
}

static bool passes(struct base_bytes text, const struct script_term *call,
                   const struct script_function *function)
{
    for (const struct script_expression *value = call->arguments; value; value = value->next) {
        if (value->end - value->start == function->name.size && function->name.size > 0 &&
            memcmp(text.data + value->start, function->name.data, function->name.size) == 0) {
            return true;
        }
    }
    return call == function->receiver;
}

/* For a function's parameter or guard. Those of a callback depend on the call that registers it, such as a:on. */
static void follow_entry(struct slice *slice, const struct script_variable *variable, struct period period)
{
    const struct script_function *function = variable->function;
    if (variable->parameter > 0 && follow_to_caller(slice, variable, period.source)) {
        return;
    }

    for (const struct script_term *call = file_of(slice, period.source)->terms; call; call = call->next) {
        bool is_call_of_it = function->name.size > 0 && base_bytes_equal(call->callee, function->name);
        if (passes(text_of(slice, period.source), call, function)) {
            visit_call(slice, call, (struct period){0, UINT64_MAX, period.source, all_tasks}, true);
        } else if (is_call_of_it && variable->parameter > 0) {
            follow_argument(slice, call, variable->parameter, period);
        }
    }
}

/* Any task can run a function that assigns to a variable from outside. A table can change after it was read. */
static struct period period_of(const struct query *query, const struct script_assignment *assignment)
{
    struct period period = query->period;
    if (assignment->value.function != query->variable->function) {
        period.task = all_tasks;
    }
    if (assignment->is_to_table) {
        period.until = UINT64_MAX;
    }
    return period;
}

static const struct script_assignment *last_replacement(const struct slice *slice, const struct query *query,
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

static bool has_run_since(const struct slice *slice, const struct script_variable *guard,
                          struct period period)
{
    for (const struct script_assignment *each = guard->assignments; each; each = each->next) {
        if (tick_of(slice, each, period) >= period.since) {
            return true;
        }
    }
    return guard == guard->function->guard;
}

static void follow_assignments(struct slice *slice, const struct query *query)
{
    uint64_t replaced_tick = 0;
    const struct script_assignment *replacement = last_replacement(slice, query, &replaced_tick);
    for (const struct script_assignment *each = query->variable->assignments; each; each = each->next) {
        struct period period = period_of(query, each);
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

        period.until = tick_of(slice, each, period);
        if (each == replacement || (period.until > 0 && period.until >= period.since)) {
            (void)follow_expression(slice, &each->value, each->is_to_table ? whole : query->field, period);
        }
    }
}

static void follow_variable(struct slice *slice, const struct script_variable *variable,
                            struct base_bytes field, struct period period)
{
    const struct query query = {variable, field, period};
    struct base_bytes key = {(const uint8_t *)&query, sizeof query};
    if (slice->depth == DEPTH_MAX || slice->followed.count == QUERIES_MAX ||
        base_map_get(&slice->followed, key)) {
        return;
    }
    base_map_insert(&slice->followed, base_arena_copy(&slice->arena, key), slice);

    slice->depth++;
    if (variable->parameter > 0 || (variable->function && variable == variable->function->guard)) {
        follow_entry(slice, variable, period);
    }
    follow_assignments(slice, &query);
    slice->depth--;
}

/* --- failures --- */

/* Only the false part of `a and b` counts. A constant, as in `if lost then expect(false) end`, leaves the decision to
 * its guard. */
static void follow_condition(struct slice *slice, struct script_expression condition,
                             const struct script_variable *guard, uint32_t source)
{
    script_operands_conjunct(text_of(slice, source), script_found_last(slice->lua), &condition.start,
                             &condition.end);
    if (!follow_expression(slice, &condition, whole, latest(slice, source))) {
        follow_variable(slice, guard, whole, latest(slice, source));
    }
}

static void follow_last_result(struct slice *slice, const struct script_function *function, uint32_t source)
{
    const struct script_assignment *last = NULL;
    uint64_t last_tick = 0;
    for (const struct script_assignment *each = function->result->assignments; each; each = each->next) {
        uint64_t tick = tick_of(slice, each, latest(slice, source));
        last = tick > last_tick ? each : last;
        last_tick = tick > last_tick ? tick : last_tick;
    }

    if (last) {
        follow_condition(slice, last->value, last->guard, source);
    } else {
        follow_variable(slice, function->guard, whole, latest(slice, source));
    }
}

/* Returns false unless the first argument is a function of the scenario. */
static bool follow_poll(struct slice *slice, const struct script_term *call)
{
    const struct script_sources *sources = script_state_of(slice->lua)->sources;
    lua_Debug record;
    if (!lua_isfunction(slice->lua, 1)) {
        return false;
    }
    lua_pushvalue(slice->lua, 1);
    (void)lua_getinfo(slice->lua, ">S", &record);
    const struct script_source *file = script_source_named(sources, record.source);
    if (!file) {
        return false;
    }

    const uint32_t source = (uint32_t)(file - sources->items);
    const struct script_function *polled = NULL;
    for (const struct script_function *each = file_of(slice, source)->functions; each; each = each->next) {
        bool has_lines =
            each->line == (uint32_t)record.linedefined && each->last_line == (uint32_t)record.lastlinedefined;
        if (has_lines && (!polled || each->receiver == call)) {
            polled = each;
        }
    }
    if (polled) {
        follow_last_result(slice, polled, source);
    }
    return polled != NULL;
}

static bool is_undefined(lua_State *lua, const struct script_variable *variable)
{
    if (!variable || variable->function || variable->assignments) {
        return false;
    }
    lua_pushglobaltable(lua);
    bool is_found = false;
    for (lua_pushnil(lua); lua_next(lua, -2) != 0; lua_pop(lua, 1)) { /* A new string could raise an error. */
        is_found |= lua_type(lua, -2) == LUA_TSTRING &&
                    base_bytes_equal(base_bytes_of(lua_tostring(lua, -2)), variable->name);
    }
    lua_pop(lua, 1);
    return !is_found;
}

/* Lua names only the line of an error that an operator raises. A misspelt global there is cause enough. */
static void follow_line(struct slice *slice, struct script_line at)
{
    const struct script_term *terms = file_of(slice, at.source)->terms;
    for (const struct script_term *term = terms; term; term = term->next) {
        if (is_at(term, at) && is_undefined(slice->lua, term->variable)) {
            return;
        }
    }

    for (const struct script_term *term = terms; term; term = term->next) {
        if (is_at(term, at) && term->kind == SCRIPT_TERM_READ) {
            follow_variable(slice, term->variable, term->field, latest(slice, at.source));
        } else if (is_at(term, at)) {
            visit_call(slice, term, latest(slice, at.source), false);
        }
    }
}

static void follow_failed_call(struct slice *slice, const struct script_term *call,
                               enum script_failure failure, uint32_t source)
{
    const struct period period = latest(slice, source);
    bool is_raised = base_bytes_equal(call->callee, base_bytes_of("error"));
    if (failure == SCRIPT_FAILED_CONDITION && call->arguments) {
        follow_condition(slice, *call->arguments, call->guard, source);
    } else if (failure == SCRIPT_FAILED_ERROR && !is_raised) {
        for (const struct script_expression *value = call->arguments; value; value = value->next) {
            (void)follow_expression(slice, value, whole, period);
        }
    } else if (failure != SCRIPT_FAILED_WAIT || !follow_poll(slice, call)) {
        visit_call(slice, call, period, false);
    }

    if (is_raised || failure == SCRIPT_FAILED_HANG) {
        follow_variable(slice, call->guard, whole, period);
    }
}

void script_slice(const struct script_execution *execution, lua_State *lua, enum script_failure failure,
                  script_slice_visitor visit, void *context)
{
    struct script_frame frame;
    if (!lua_checkstack(lua, LUA_MINSTACK) || !script_frame_find(lua, 0, &frame)) {
        return;
    }

    struct slice slice = {
        .execution = execution, .lua = lua, .visit = visit, .context = context, .task = frame.at.task};
    base_arena_init(&slice.arena, &script_memory);
    base_map_init(&slice.followed, &script_memory);

    const struct script_term *call = call_of(&slice, &frame);
    if (frame.level == 0) {
        follow_line(&slice, frame.at);
    } else if (call) {
        follow_failed_call(&slice, call, failure, frame.at.source);
    }

    base_map_release(&slice.followed);
    base_arena_release(&slice.arena);
}
