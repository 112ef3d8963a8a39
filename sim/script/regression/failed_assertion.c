/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/regression/failed_assertion.h"

#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/base/utf8.h"
#include "sim/script/run/inputs.h"
#include "sim/script/strict/calls.h"
#include "sim/script/strict/handlers.h"
#include "sim/script/tape/events.h"
#include "sim/script/tape/tape.h"

#include <stdio.h>

enum { CALL_TEXT_BYTES = 100, NAME_BYTES = CALL_TEXT_BYTES + 16 };

/* A shrunk file has its modules before its script, so equal calls are numbered in that order. The originals of those
 * modules may still lie beside the shrunk file, and must not count first. */
enum order { MODULES_FIRST, SCRIPT_FIRST };

struct call {
    const struct script_source *source;
    const struct script_node *node; /* NULL if there is no such call. */
};

struct named_call {
    char name[NAME_BYTES]; /* "" if none is declared. */
    struct call call;
};

struct declaration {
    bool is_stated; /* The files of 0.11.0 do not say whether an assertion failed. */
    struct named_call assertion, caller;
    uint32_t source_count; /* When the names were looked up. A run may require further files. */
    bool was_reached;
};

/* The registry key of the declaration. */
static const char declaration_key;

/* --- names --- */

static void write_text(struct call call, char out[NAME_BYTES])
{
    struct base_bytes text = script_node_text(call.source->tree, call.node);
    size_t size = 0;
    while (size < text.size && text.data[size] != '\n' && text.data[size] != '\r') {
        size++;
    }
    (void)check_utf8_print(out, CALL_TEXT_BYTES, text.data, size);
}

/* Visits all calls. Begin with zeros. */
static bool next_call(const struct script_sources *sources, enum order order, struct call *call)
{
    size_t first = order == MODULES_FIRST ? 1 % sources->count : 0;
    for (;;) {
        if (call->node) {
            call->node = script_node_after(call->node, call->source->tree->root);
        } else {
            size_t slot = call->source ? (size_t)(call->source - sources->items + 1) % sources->count : first;
            if (call->source && slot == first) {
                return false;
            }
            call->source = &sources->items[slot];
            call->node = call->source->tree ? call->source->tree->root : NULL;
        }

        if (script_node_is_call(call->node)) {
            return true;
        }
    }
}

static void write_name(const struct script_sources *sources, enum order order, struct call call,
                       char out[NAME_BYTES])
{
    write_text(call, out);
    unsigned number = 1;
    for (struct call earlier = {0}; next_call(sources, order, &earlier) && earlier.node != call.node;) {
        char text[NAME_BYTES];
        write_text(earlier, text);
        number += strcmp(text, out) == 0;
    }

    if (number > 1) {
        sim_text_append(out, NAME_BYTES, " #%u", number);
    }
}

static struct call call_named(const struct script_sources *sources, const char *wanted)
{
    for (struct call call = {0}; wanted[0] != '\0' && next_call(sources, SCRIPT_FIRST, &call);) {
        char name[NAME_BYTES];
        write_text(call, name);
        if (!sim_starts_with(wanted, name)) {
            continue;
        }

        write_name(sources, SCRIPT_FIRST, call, name);
        if (strcmp(name, wanted) == 0) {
            return call;
        }
    }
    return (struct call){0};
}

/* --- the failing run --- */

/* The first call, or the first assertion, that the frame's function has on its current line. */
static struct call call_in(const struct script_source *source, const lua_Debug *frame, bool is_assertion)
{
    const struct script_node *root = source->tree ? source->tree->root : NULL;
    for (const struct script_node *node = root; node; node = script_node_after(node, root)) {
        if (node->line != (uint32_t)frame->currentline || !script_node_is_call(node)) {
            continue;
        }

        struct script_assertion_call assertion;
        const struct script_node *function = script_node_function(node);
        bool is_in_function = function && function->first->line == (uint32_t)frame->linedefined;
        if (is_in_function && (!is_assertion || script_assertion_call_read(node, &assertion))) {
            return (struct call){source, node};
        }
    }
    return (struct call){0};
}

static void record_name(struct script_state *state, const char *key, struct call call)
{
    if (call.node) {
        char name[NAME_BYTES];
        write_name(state->sources, MODULES_FIRST, call, name);
        script_event_bytes(&state->tape->events, key, base_bytes_of(name));
    }
}

void script_failed_assertion_record(lua_State *lua)
{
    struct script_state *state = script_state_of(lua);
    if (!state->tape || state->tape->content != SCRIPT_TAPE_CALLS) {
        return;
    }

    struct call assertion = {0};
    struct call caller = {0};
    bool is_innermost = true;
    lua_Debug frame;
    for (int level = 0; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        const struct script_source *source = script_source_named(state->sources, frame.source);
        if (source && is_innermost) {
            assertion = call_in(source, &frame, true);
            is_innermost = false;
        } else if (source) {
            caller = call_in(source, &frame, false);
        }
    }

    script_event_begin(&state->tape->events, "failed_assertion");
    record_name(state, "assertion", assertion);
    if (assertion.node &&
        !script_is_fuzzer(state->run)) { /* A fuzzer may get there in another way on each seed. */
        record_name(state, "caller", caller);
    }
    script_event_end(&state->tape->events);
}

/* --- the regression test --- */

/* Returns NULL unless the file is a regression test. */
static struct declaration *declaration_of(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &declaration_key);
    struct declaration *declared = lua_touserdata(lua, -1);
    lua_pop(lua, 1);

    const struct script_sources *sources = script_state_of(lua)->sources;
    if (declared && declared->source_count != sources->count) {
        declared->source_count = sources->count;
        declared->assertion.call = call_named(sources, declared->assertion.name);
        declared->caller.call = call_named(sources, declared->caller.name);
    }
    return declared;
}

/* Returns false if the key is absent. */
static bool read_name(lua_State *lua, const char *key, char out[NAME_BYTES])
{
    int type = lua_getfield(lua, 1, key);
    if (type == LUA_TSTRING) {
        (void)snprintf(out, NAME_BYTES, "%s", lua_tostring(lua, -1));
    } else if (lua_toboolean(lua, -1)) {
        script_error(lua, "regression: %s: found a %s, expected the text of a call, or false", key,
                     lua_typename(lua, type));
    }
    lua_pop(lua, 1);
    return type != LUA_TNIL;
}

void script_failed_assertion_declare(lua_State *lua)
{
    if (declaration_of(lua)) {
        return; /* The file was shrunk twice, and the first declaration prevails. */
    }

    struct declaration *declared = lua_newuserdatauv(lua, sizeof *declared, 0);
    *declared = (struct declaration){0};
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &declaration_key);
    declared->is_stated = read_name(lua, "assertion", declared->assertion.name);
    (void)read_name(lua, "caller", declared->caller.name);
}

static bool is_running(lua_State *lua, struct call call)
{
    lua_Debug frame;
    for (int level = 0; call.node && lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        if ((uint32_t)frame.currentline == call.node->line &&
            script_source_named(script_state_of(lua)->sources, frame.source) == call.source) {
            return true;
        }
    }
    return false;
}

static struct call outermost_call(const struct declaration *declared)
{
    return declared->caller.name[0] != '\0' ? declared->caller.call : declared->assertion.call;
}

void script_failed_assertion_note(lua_State *lua)
{
    struct declaration *declared = declaration_of(lua);
    if (declared && !declared->was_reached) {
        declared->was_reached =
            is_running(lua, declared->assertion.call) && is_running(lua, outermost_call(declared));
    }
}

static bool must_not_run(const struct declaration *declared)
{
    return declared->assertion.call.node && script_is_sure_to_fail(declared->assertion.call.node);
}

void script_failed_assertion_count_handler(const struct script_run *run, struct script_place handler,
                                           uint32_t last_line, bool has_run)
{
    const struct declaration *declared = declaration_of(run->state->lua);
    if (!declared) {
        return;
    }

    struct call call = outermost_call(declared);
    bool has_call = call.node && call.source == handler.source && call.node->line >= handler.line &&
                    call.node->line <= last_line;
    if (!declared->is_stated) {
        script_input_count(run, CHECK_EVIDENCE_USED_FAILED_ASSERTION, "the assertion",
                           has_run || run->expects > 0);
    } else if (has_call && must_not_run(declared)) {
        script_input_count(run, CHECK_EVIDENCE_USED_FAILED_ASSERTION, declared->assertion.name, has_run);
    }
}

void script_failed_assertion_count(const struct script_run *run)
{
    const struct declaration *declared = declaration_of(run->state->lua);
    if (declared && declared->assertion.name[0] != '\0' && !must_not_run(declared)) {
        script_input_count(run, CHECK_EVIDENCE_USED_FAILED_ASSERTION, declared->assertion.name,
                           declared->was_reached);
    }
}
