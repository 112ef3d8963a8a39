/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/reference_run.h"

#include "sim/base/budget.h"
#include "sim/script/run/interim.h"
#include "sim/script/run/relay.h"
#include "sim/script/run/run.h"
#include "sim/script/tape/tape.h"
#include "sim/world/target/target.h"

#include <assert.h>

enum { REFERENCES_MAX = 8, NUMBERS_MAX = 8 };

static const char reference_call[] = "client_check";

struct reference {
    double from, window;
    double numbers[NUMBERS_MAX];
    uint32_t number_count;
};

struct script_references {
    struct reference items[REFERENCES_MAX]; /* In the order in which the run asks for them. */
    uint32_t count;
    uint32_t used_count; /* By this attempt. */
    bool needs_next;     /* The attempt has asked for items[count]. */
    bool is_measuring;   /* The present run is that reference. */
};

static void measure(script_runner *run, const struct script_file *file, uint32_t number,
                    const struct script_run_options *options)
{
    const struct script_run_options own = {.seed = options->seed,
                                           .params = options->params,
                                           .param_count = options->param_count,
                                           .steps = options->steps,
                                           .references = options->references};
    struct script_worlds *worlds = NULL;
    struct script_outcome outcome;
    script_interim_listener *listener = script_interim_listen(NULL);
    options->references->is_measuring = true;
    sim_budget_begin();
    run(file, number, &own, &worlds, &outcome);

    options->references->is_measuring = false;
    options->references->count++;
    (void)script_interim_listen(listener);
    script_outcome_release(&outcome);
    script_worlds_free(worlds);
}

void script_run_with_references(script_runner *run, const struct script_file *file, uint32_t number,
                                const struct script_run_options *options, struct script_worlds **worlds,
                                struct script_outcome *out)
{
    struct script_references references = {0};
    struct script_relay relay;
    struct script_run_options own = *options;
    own.references = &references;
    bool has_programs = script_file_target(file)->apps != NULL;
    if (options->sink && has_programs) {
        script_relay_init(&relay, options->sink, &references.needs_next);
        own.sink = &relay.sink;
    }

    for (;;) {
        references.needs_next = false;
        references.used_count = 0;
        relay.seen_count = 0;
        run(file, number, &own, worlds, out);
        if (!references.needs_next) {
            return;
        }

        script_outcome_release(out);
        measure(run, file, number, &own);
        if (options->tape) {
            enum script_tape_content content = options->tape->content;
            script_tape_release(options->tape);
            options->tape->content = content;
        }
        sim_budget_begin();
    }
}

static struct script_references *references_of(lua_State *lua)
{
    struct script_references *references = script_run_check(lua, reference_call)->options->references;
    assert(references);
    return references;
}

int script_reference_get(lua_State *lua)
{
    struct script_references *references = references_of(lua);
    assert(!references->is_measuring);
    if (references->used_count == REFERENCES_MAX) {
        script_doom(lua, SCRIPT_UNJUDGED, "%s: the row needs more than %d runs without its fault",
                    reference_call, REFERENCES_MAX);
    }

    struct reference *reference = &references->items[references->used_count];
    if (references->used_count++ == references->count) {
        *reference = (struct reference){.from = lua_tonumber(lua, 1), .window = lua_tonumber(lua, 2)};
        references->needs_next = true;
        script_doom(lua, SCRIPT_INAPPLICABLE, "the run waits for its reference");
    }

    lua_newtable(lua);
    for (uint32_t slot = 0; slot < reference->number_count; slot++) {
        lua_pushnumber(lua, reference->numbers[slot]);
        lua_rawseti(lua, -2, slot + 1);
    }
    return 1;
}

int script_reference_wanted(lua_State *lua)
{
    const struct script_references *references = references_of(lua);
    if (!references->is_measuring) {
        return 0;
    }
    lua_pushnumber(lua, references->items[references->count].from);
    lua_pushnumber(lua, references->items[references->count].window);
    return 2;
}

int script_reference_end(lua_State *lua)
{
    struct script_references *references = references_of(lua);
    struct reference *reference = &references->items[references->count];
    reference->number_count = (uint32_t)lua_rawlen(lua, 1);
    assert(references->is_measuring);
    assert(reference->number_count <= NUMBERS_MAX);

    for (uint32_t slot = 0; slot < reference->number_count; slot++) {
        (void)lua_rawgeti(lua, 1, slot + 1);
        reference->numbers[slot] = lua_tonumber(lua, -1);
        lua_pop(lua, 1);
    }
    script_doom(lua, SCRIPT_INAPPLICABLE, "the reference is over");
}
