/* Finds the expression that has failed, where the slice begins. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/state.h"

#include "sim/script/diagnostics/expect_values.h"

#include <stdlib.h>

static const struct slice_part whole = {0};

/* Of several calls of that name in the line, it is the one in which an operand was evaluated last, or else the last. */
static const struct script_term *call_of(struct slice *slice, const struct script_frame *frame)
{
    const struct script_term *found = NULL;
    for (const struct script_term *term = slice_terms(slice, frame->at.source); term; term = term->next) {
        if (term->kind == SCRIPT_TERM_CALL && slice_can_be(term, frame)) {
            found = term;
            if (term->object.end <= slice->last_operand && slice->last_operand < term->offset) {
                break;
            }
        }
    }
    return found;
}

/* Lua describes the faulty operand only in its message: "attempt to index a nil value (local 'record')". Returns
 * that name, which may be empty. */
static struct base_bytes operand_named_by(const char *error)
{
    const char *description = strstr(error, " value (");
    const char *name = description ? strchr(description, '\'') : NULL;
    if (!name || name[1] == '?' || strncmp(name, "'integer index'", strlen("'integer index'")) == 0) {
        return (struct base_bytes){0};
    }
    return (struct base_bytes){(const uint8_t *)name + 1, strcspn(name + 1, "'")};
}

/* A reply can be nil or false where the script needs a value, but it never makes a function go missing. */
static void follow_operator_error(struct slice *slice, struct script_line at, const char *error,
                                  struct slice_period period)
{
    const struct base_bytes name = operand_named_by(error);
    if (strstr(error, "attempt to call") || !(strstr(error, " nil") || strstr(error, " boolean"))) {
        return;
    }

    for (const struct script_term *term = slice_terms(slice, at.source); term; term = term->next) {
        if (!slice_is_at(term, at)) {
            continue;
        }
        if (name.size == 0 ||
            (term->kind == SCRIPT_TERM_READ && base_bytes_equal(term->variable->name, name))) {
            slice_follow_term(slice, term, whole, period);
        } else if (term->kind == SCRIPT_TERM_INDEX && base_bytes_equal(term->field, name)) {
            (void)slice_follow_expression(slice, &term->object, (struct slice_part){.field = name}, period);
        }
    }
}

/* Lua's own library names the argument. It counts the object of a method only if it does not know the method's name. */
static void follow_call_error(struct slice *slice, const struct script_term *call, const char *error,
                              struct slice_period period)
{
    static const char lead[] = "bad argument #";
    const char *named = strstr(error, lead);
    bool skips_object = call->arguments == &call->object && !strstr(error, " to '?'");
    const struct script_expression *value = skips_object ? call->object.next : call->arguments;
    for (unsigned long position = 1; value; value = value->next, position++) {
        if (!named || strtoul(named + strlen(lead), NULL, 10) == position) {
            (void)slice_follow_expression(slice, value, whole, period);
        }
    }
}

static void follow_failed_call(struct slice *slice, const struct script_term *call,
                               enum script_failure failure, const char *error, struct slice_period period)
{
    bool has_guard_decided =
        failure == SCRIPT_FAILED_HANG || base_bytes_equal(call->callee, base_bytes_of("error"));
    if (failure == SCRIPT_FAILED_CONDITION && call->arguments) {
        has_guard_decided = !slice_follow_condition(slice, *call->arguments, whole, period);
    } else if (failure != SCRIPT_FAILED_ERROR) {
        slice_follow_term(slice, call, whole, period);
    } else if (!has_guard_decided) {
        follow_call_error(slice, call, error, period);
    }

    if (has_guard_decided) {
        slice_follow_guard(slice, call, period);
    }
}

bool script_slice(const struct script_execution *execution, lua_State *lua, enum script_failure failure,
                  script_slice_visitor visit, void *context)
{
    const struct script_state *state = script_state_of(lua);
    struct script_frame frame;
    if (!lua_checkstack(lua, LUA_MINSTACK) || !script_frame_find(execution, lua, 0, &frame)) {
        return true;
    }

    struct slice slice = {.execution = execution,
                          .sources = state->sources,
                          .last_operand = script_found_last(lua),
                          .visit = visit,
                          .context = context};
    base_arena_init(&slice.arena, &sim_memory);
    base_map_init(&slice.followed, &sim_memory);

    const struct slice_period period = slice_latest(frame.at, frame.activation, UINT64_MAX);
    const struct script_term *call = call_of(&slice, &frame);
    if (frame.level == 0) {
        follow_operator_error(&slice, frame.at, state->run->failure, period);
    } else if (call) {
        follow_failed_call(&slice, call, failure, state->run->failure, period);
    }

    base_map_release(&slice.followed);
    base_arena_release(&slice.arena);
    return slice_is_complete(&slice);
}
