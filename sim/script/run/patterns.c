/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* memmem */
#include "sim/script/run/patterns.h"

#include "sim/base/environment.h"
#include "sim/base/text.h"
#include "sim/base/utf8.h"
#include "sim/script/regression/failed_assertion.h"
#include "sim/script/run/inputs.h"
#include "sim/script/run/run.h"
#include "sim/script/strict/handlers.h"
#include "sim/script/strict/idle_callbacks.h"
#include "sim/world/ending/evidence/intent.h"

#include <ctype.h>
#include <stdio.h>

/* Only so many lines are compared with a pattern that has not matched yet, and only so much of each. */
enum {
    COMPARED_LINES_MAX = 500,
    COMPARED_BYTES = 400,
    PATTERN_BYTES = 60,
    SHOWN_BYTES = 100,
    NAME_BYTES = 160
};

struct sample {
    char text[SHOWN_BYTES];
    size_t likeness;
};

struct script_pattern {
    struct script_pattern *next;
    char name[NAME_BYTES];
    char text[PATTERN_BYTES];
    struct script_place handler; /* Without a source if that is not a function of the scenario. */
    uint32_t handler_last_line;
    bool is_error; /* The handler is Lua's `error`. */
    bool has_matched;
    uint32_t line_count;
    uint32_t sample_count;
    struct sample samples[SCRIPT_UNMATCHED_MAX]; /* The most alike first. */
};

/* The registry key of the run's first pattern. */
static const char patterns_key;

/* Shards may find the file under different folders. */
static const char *file_of(struct script_place place)
{
    const char *slash = strrchr(place.source->path, '/');
    return slash ? slash + 1 : place.source->path;
}

static struct script_pattern *first_pattern(lua_State *lua)
{
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, &patterns_key);
    struct script_pattern *first = lua_touserdata(lua, -1);
    lua_pop(lua, 1);
    return first;
}

static void find_handler(lua_State *lua, struct script_pattern *pattern)
{
    lua_pushglobaltable(lua);
    (void)lua_pushliteral(lua, "error");
    (void)lua_rawget(lua, -2);
    pattern->is_error = lua_rawequal(lua, -1, 3);
    lua_pop(lua, 2);

    lua_Debug function;
    lua_pushvalue(lua, 3);
    (void)lua_getinfo(lua, ">S", &function);
    pattern->handler.source = script_source_named(script_state_of(lua)->sources, function.source);
    pattern->handler.line = (uint32_t)function.linedefined;
    pattern->handler_last_line = (uint32_t)function.lastlinedefined;
}

struct script_pattern *script_pattern_new(lua_State *lua, const struct script_place *place)
{
    struct script_pattern *pattern = base_arena_alloc(script_state_of(lua)->run->arena, sizeof *pattern);
    *pattern = (struct script_pattern){.next = first_pattern(lua)};
    lua_pushlightuserdata(lua, pattern);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, &patterns_key);
    find_handler(lua, pattern);
    script_callback_note(lua, 3, &pattern->has_matched);

    size_t size = 0;
    const char *text = lua_tolstring(lua, 2, &size);
    (void)check_utf8_print(pattern->text, sizeof pattern->text, (const unsigned char *)text, size);
    (void)snprintf(pattern->name, sizeof pattern->name, "%.80s:%u", file_of(*place), (unsigned)place->line);

    /* A computed pattern may differ in each run, so all those of one line count together. */
    if (memmem(place->source->text.data, place->source->text.size, text, size)) {
        sim_text_append(pattern->name, sizeof pattern->name, " \"%s\"", pattern->text);
    }
    return pattern;
}

/* --- the lines that did not match --- */

/* The length of the longest text that both have, in any case. */
static size_t likeness_of(const char *pattern, const char *line)
{
    size_t longest = 0;
    for (const char *left = pattern; *left != '\0'; left++) {
        for (const char *right = line; *right != '\0'; right++) {
            size_t size = 0;
            while (left[size] != '\0' &&
                   tolower((unsigned char)left[size]) == tolower((unsigned char)right[size])) {
                size++;
            }
            longest = size > longest ? size : longest;
        }
    }
    return longest;
}

static bool differ_only_in_numbers(const char *left, const char *right)
{
    for (;; left++, right++) {
        left += strspn(left, "0123456789");
        right += strspn(right, "0123456789");
        if (*left != *right || *left == '\0') {
            return *left == *right;
        }
    }
}

static void add_sample(struct script_pattern *pattern, const struct sample *sample)
{
    uint32_t place = 0;
    for (uint32_t slot = 0; slot < pattern->sample_count; slot++) {
        if (differ_only_in_numbers(pattern->samples[slot].text, sample->text)) {
            return;
        }
        place += pattern->samples[slot].likeness >= sample->likeness;
    }
    if (place == SCRIPT_UNMATCHED_MAX) {
        return;
    }

    pattern->sample_count += pattern->sample_count < SCRIPT_UNMATCHED_MAX;
    memmove(pattern->samples + place + 1, pattern->samples + place,
            (pattern->sample_count - place - 1) * sizeof *sample);
    pattern->samples[place] = *sample;
}

void script_pattern_see(struct script_pattern *pattern, struct base_bytes line, bool has_matched)
{
    pattern->has_matched |= has_matched;
    if (pattern->has_matched || line.size == 0 || pattern->line_count == COMPARED_LINES_MAX) {
        return;
    }
    pattern->line_count++;

    char text[COMPARED_BYTES];
    (void)check_utf8_print(text, sizeof text, line.data, line.size);
    sim_environment_hide_in(text, sizeof text, SIM_HIDE_LONG);
    struct sample sample = {.likeness = likeness_of(pattern->text, text)};
    (void)check_utf8_print(sample.text, sizeof sample.text, (const unsigned char *)text, strlen(text));
    add_sample(pattern, &sample);
}

/* --- counts --- */

static void count_handler(const struct script_run *run, const struct script_pattern *pattern)
{
    char name[NAME_BYTES];
    (void)snprintf(name, sizeof name, "%.80s:%u", file_of(pattern->handler), (unsigned)pattern->handler.line);
    script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_USED_HANDLER,
                                                     .place = name,
                                                     .count = pattern->has_matched});
}

static void count_pattern(const struct script_run *run, const struct script_pattern *pattern)
{
    script_input_count(run, CHECK_EVIDENCE_PATTERN, pattern->name, pattern->has_matched);

    for (uint32_t slot = 0; !pattern->has_matched && slot < pattern->sample_count; slot++) {
        script_evidence_add(run, (struct check_evidence){.kind = CHECK_EVIDENCE_UNMATCHED_LINE,
                                                         .subject = pattern->name,
                                                         .detail = pattern->samples[slot].text,
                                                         .count = 1});
    }
}

static enum script_handler_kind kind_of(const struct script_run *run, const struct script_pattern *pattern)
{
    return pattern->is_error
               ? SCRIPT_HANDLER_FORBIDS
               : script_handler_kind_of(run->state->sources, pattern->handler, pattern->handler_last_line);
}

void script_patterns_count(const struct script_run *run)
{
    if (script_is_fuzzer(run)) {
        return;
    }

    bool must_reach = !sim_intends(run->world, SIM_INTENT_IDLE_TRIGGER);
    for (const struct script_pattern *pattern = first_pattern(run->state->lua); pattern;
         pattern = pattern->next) {
        /* A match shows that the handler ran, whatever it does. */
        enum script_handler_kind kind = pattern->has_matched ? SCRIPT_HANDLER_ASSERTS : kind_of(run, pattern);
        if (kind == SCRIPT_HANDLER_ASSERTS && must_reach && pattern->handler.source) {
            count_handler(run, pattern);
        }
        if (kind == SCRIPT_HANDLER_ASSERTS) {
            script_failed_assertion_count_handler(run, pattern->handler, pattern->handler_last_line,
                                                  pattern->has_matched);
        }
        if (kind != SCRIPT_HANDLER_FORBIDS) {
            count_pattern(run, pattern);
        }
    }
}
