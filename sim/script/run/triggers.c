/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/triggers.h"

#include "sim/base/text.h"
#include "sim/base/utf8.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/run/inputs.h"
#include "sim/world/ending/evidence/intent.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { CALLS_MAX = 8 };

struct script_trigger_identity {
    struct script_trigger_identity *next;
    struct script_trigger_key key;
    char place[SCRIPT_CALL_PATH_BYTES];
    struct sim_random random; /* The script's stream when it set the trigger. */
    bool differs_by_subject;  /* From another trigger at this place. */
    bool differs_by_options;  /* From one with the same subject and machines. */
    bool is_of_check;         /* A lock check or client check has set it, and not the user's `setup`. */
};

/* The registry key of the run's newest identity. */
static const char identities_key;

static bool is_among(struct script_place place, const struct script_place *places, size_t count)
{
    for (size_t slot = 0; slot < count; slot++) {
        if (places[slot].source == place.source && places[slot].line == place.line) {
            return true;
        }
    }
    return false;
}

/* Shards may find the file under different folders. */
static const char *file_of(struct script_place place)
{
    const char *slash = strrchr(place.source->path, '/');
    return slash ? slash + 1 : place.source->path;
}

void script_call_path(lua_State *lua, char out[SCRIPT_CALL_PATH_BYTES])
{
    const struct script_state *state = script_state_of(lua);
    struct script_place calls[CALLS_MAX] = {state->run->start};
    size_t count = 0;
    lua_Debug frame;
    for (int level = 0; count < CALLS_MAX && lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &frame);
        struct script_place place = {script_source_named(state->sources, frame.source),
                                     (uint32_t)frame.currentline};
        if (place.source && !is_among(place, calls, count)) { /* A recursion counts as a loop. */
            calls[count++] = place;
        }
    }

    struct sim_text text = sim_text_in(out, SCRIPT_CALL_PATH_BYTES);
    sim_text_add(&text, "%.100s:%u", file_of(calls[0]), (unsigned)calls[0].line);
    for (size_t slot = 1; slot < count; slot++) {
        if (calls[slot].source == calls[slot - 1].source) {
            sim_text_add(&text, " from line %u", (unsigned)calls[slot].line);
        } else {
            sim_text_add(&text, " from %s:%u", file_of(calls[slot]), (unsigned)calls[slot].line);
        }
    }
}

void script_trigger_key_add_function(struct script_trigger_key *key, lua_State *lua, int index)
{
    lua_Debug function;
    lua_pushvalue(lua, index);
    (void)lua_getinfo(lua, ">S", &function);
    sim_text_append(key->options, sizeof key->options, "the function in line %d", function.linedefined);

    const char *name = NULL;
    for (int slot = 1; (name = lua_getupvalue(lua, index, slot)); slot++) {
        if (lua_type(lua, -1) == LUA_TSTRING || lua_isinteger(lua, -1)) {
            sim_text_append(key->options, sizeof key->options, ", %s = %.30s", name, lua_tostring(lua, -1));
        }
        lua_pop(lua, 1);
    }
}

static bool is_called_by_user(lua_State *lua)
{
    lua_Debug frame;
    for (int level = 0; lua_getstack(lua, level, &frame) == 1; level++) {
        (void)lua_getinfo(lua, "S", &frame);
        if (script_source_named(script_state_of(lua)->sources, frame.source)) {
            return true;
        }
    }
    return false;
}

const struct script_trigger_identity *script_trigger_identify(lua_State *lua,
                                                              const struct script_trigger_key *key)
{
    struct script_run *run = script_state_of(lua)->run;
    if (script_is_fuzzer(run)) {
        return NULL;
    }

    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &identities_key);
    struct script_trigger_identity own = {.next = lua_touserdata(lua, -1),
                                          .key = *key,
                                          .random = run->state->random};
    lua_pop(lua, 1);
    script_call_path(lua, own.place);
    own.is_of_check = script_scenario_is_lock_row(run->scenario) && !is_called_by_user(lua);

    for (struct script_trigger_identity *other = own.next; other; other = other->next) {
        if (strcmp(other->place, own.place) != 0 || other->key.drawn_kind != key->drawn_kind) {
            continue;
        }
        if (memcmp(&other->random, &own.random, sizeof own.random) != 0) {
            own.key.variant_kind = other->key.variant_kind = key->drawn_kind;
        }
        if (strcmp(other->key.subject, key->subject) != 0) {
            own.differs_by_subject = other->differs_by_subject = true;
        } else if (other->key.members == key->members && other->key.applications == key->applications &&
                   other->key.peers == key->peers) {
            if (strcmp(other->key.options, key->options) == 0) {
                return other;
            }
            own.differs_by_options = other->differs_by_options = true;
        }
    }

    struct script_trigger_identity *kept = base_arena_alloc(run->arena, sizeof *kept);
    *kept = own;
    lua_pushlightuserdata(lua, kept);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &identities_key);
    return kept;
}

static void count_variant(const struct script_run *run, const struct script_trigger_identity *identity,
                          const char *name, bool has_fired)
{
    char printable[SCRIPT_TRIGGER_TEXT_BYTES];
    (void)check_utf8_print(printable, sizeof printable, (const unsigned char *)name, strlen(name));
    script_evidence_add(run, (struct check_evidence){.kind = identity->key.variant_kind,
                                                     .subject = printable,
                                                     .place = identity->place,
                                                     .count = has_fired});
}

void script_trigger_count(const struct script_run *run, const struct script_trigger_identity *identity,
                          bool has_fired, bool may_be_idle)
{
    assert(identity);
    const struct script_trigger_key *key = &identity->key;
    may_be_idle |= sim_intends(run->world, SIM_INTENT_IDLE_TRIGGER);
    if (!has_fired && identity->is_of_check) { /* The program may print nothing. */
        return;
    }
    if (may_be_idle && !has_fired) {
        script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_IDLE_POINT,
                                                         .place = identity->place});
        return;
    }

    script_evidence_add(run,
                        (struct check_evidence){.kind = check_evidence_row(key->variant_kind)->variant_of,
                                                .place = identity->place,
                                                .count = has_fired});
    if (identity->differs_by_subject) {
        count_variant(run, identity, key->subject, has_fired);
    }
    if (identity->differs_by_options) {
        char name[sizeof key->subject + sizeof ", " + sizeof key->options];
        (void)snprintf(name, sizeof name, "%s, %s", key->subject, key->options);
        count_variant(run, identity, name, has_fired);
    }
}
