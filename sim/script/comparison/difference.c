/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/difference.h"

#include "sim/base/compare.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <assert.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CONTEXT_BYTES = 24, EXCERPT_BYTES = 120 };

json_int_t script_observation_number(const json_t *observation, const char *name)
{
    return json_integer_value(json_object_get(observation, name));
}

const char *script_observation_text(const json_t *observation, const char *name)
{
    const char *text = json_string_value(json_object_get(observation, name));
    return text ? text : "";
}

static bool are_equal(const json_t *left, const json_t *right)
{
    return left == right || json_equal(left, right);
}

static bool share(const json_t *left, const json_t *right, const char *name)
{
    return are_equal(json_object_get(left, name), json_object_get(right, name));
}

static bool is_same_request(const json_t *left, const json_t *right)
{
    return left && right && share(left, right, "step") && share(left, right, "call") &&
           share(left, right, "input");
}

/* --- one pair of observations --- */

static void add(struct script_differences *out, struct script_difference difference)
{
    out->items = sim_grow(out->items, &out->capacity, out->count + 1, sizeof *out->items);
    out->items[out->count++] = difference;
}

/* The names in either object, sorted, and followed by NULL. For free(). */
static const char **names_of(const json_t *left, const json_t *right)
{
    const char **names = sim_allocate((json_object_size(left) + json_object_size(right) + 1) * sizeof *names);
    size_t count = 0;
    for (int side = 0; side < 2; side++) {
        json_t *object = (json_t *)(uintptr_t)(side == 0 ? left : right);
        for (void *at = json_object_iter(object); at; at = json_object_iter_next(object, at)) {
            if (side == 0 || !json_object_get(left, json_object_iter_key(at))) {
                names[count++] = json_object_iter_key(at);
            }
        }
    }
    qsort(names, count, sizeof *names, sim_compare_texts);
    return names;
}

/* How far the new build's value of a top-level field exceeds the base's; 0 unless both are numbers. */
static double growth_of(const json_t *base_observation, const json_t *new_observation, const char *field)
{
    const json_t *base = json_object_get(json_object_get(base_observation, "outcome"), field);
    const json_t *changed = json_object_get(json_object_get(new_observation, "outcome"), field);
    return json_is_number(base) && json_is_number(changed)
               ? json_number_value(changed) - json_number_value(base)
               : 0;
}

static bool is_tolerated(const json_t *base_observation, const struct script_difference *place)
{
    const json_t *base = place->values[SCRIPT_BASE];
    const json_t *changed = place->values[SCRIPT_NEW];
    const json_t *tolerance = json_object_get(json_object_get(place->observation, "tolerance"), place->field);
    if (!tolerance || !json_is_number(base) || !json_is_number(changed)) {
        return false;
    }

    double growth = json_number_value(changed) - json_number_value(base);
    if (!json_is_object(tolerance)) {
        return fabs(growth) <= json_number_value(tolerance);
    }

    /* { 8, descriptors = 2 }: another field explains a difference only in its own direction. */
    double distance = json_number_value(json_object_get(tolerance, "1"));
    json_t *parts = (json_t *)(uintptr_t)tolerance;
    for (void *at = json_object_iter(parts); at; at = json_object_iter_next(parts, at)) {
        double other = growth_of(base_observation, place->observation, json_object_iter_key(at));
        if (other * growth > 0) {
            distance += fabs(other) * json_number_value(json_object_iter_value(at));
        }
    }
    return fabs(growth) <= distance;
}

static void compare_values(const json_t *base_observation, const struct script_difference *place,
                           struct script_differences *out)
{
    const json_t *base = place->values[SCRIPT_BASE];
    const json_t *changed = place->values[SCRIPT_NEW];
    if (are_equal(base, changed) || is_tolerated(base_observation, place)) {
        return;
    }

    struct script_difference inner = *place;
    if (json_is_object(base) && json_is_object(changed)) {
        const char **names = names_of(base, changed);
        for (const char **name = names; *name; name++) {
            (void)snprintf(inner.field, sizeof inner.field, "%.130s%s%.60s", place->field,
                           place->field[0] ? "." : "", *name);
            inner.values[SCRIPT_BASE] = json_object_get(base, *name);
            inner.values[SCRIPT_NEW] = json_object_get(changed, *name);
            compare_values(base_observation, &inner, out);
        }
        free(names);
    } else if (json_is_array(base) && json_is_array(changed) &&
               json_array_size(base) == json_array_size(changed)) {
        for (size_t slot = 0; slot < json_array_size(base); slot++) {
            inner.values[SCRIPT_BASE] = json_array_get(base, slot);
            inner.values[SCRIPT_NEW] = json_array_get(changed, slot);
            compare_values(base_observation, &inner, out);
        }
    } else {
        add(out, inner);
    }
}

static struct script_difference part_of(const json_t *base, const json_t *changed, const char *name,
                                        enum script_difference_kind kind, const json_t *observation)
{
    return (struct script_difference){
        .kind = kind,
        .observation = observation,
        .values = {
            [SCRIPT_BASE] = json_object_get(base, name), [SCRIPT_NEW] = json_object_get(changed, name)}};
}

static void compare_outcomes(const json_t *base, const json_t *changed, struct script_differences *out)
{
    assert(is_same_request(base, changed));
    const json_t *base_outcome = json_object_get(base, "outcome");
    const json_t *new_outcome = json_object_get(changed, "outcome");
    if (!share(base_outcome, new_outcome, "status")) {
        add(out, part_of(base_outcome, new_outcome, "status", SCRIPT_DIFFERS_IN_STATUS, changed));
        return;
    }

    uint32_t count_before = out->count;
    const struct script_difference whole =
        part_of(base, changed, "outcome", SCRIPT_DIFFERS_IN_FIELD, changed);
    compare_values(base, &whole, out);
    if (out->count == count_before && !share(base, changed, "effect")) {
        add(out, part_of(base, changed, "effect", SCRIPT_DIFFERS_IN_EFFECT, changed));
    }
}

/* --- two runs --- */

static bool is_cut_short(const json_t *answers)
{
    return !json_is_true(json_object_get(answers, "is_complete"));
}

static json_int_t step_of(const json_t *observation)
{
    return observation ? script_observation_number(observation, "step") : INT64_MAX;
}

/* Another difference in the same step explains why the scenario went another way. */
static void add_course(const json_t *base, const json_t *changed, struct script_differences *out)
{
    out->divergence = step_of(base) < step_of(changed) ? base : changed;
    json_int_t step = step_of(out->divergence);
    if (out->count == 0 || step_of(out->items[out->count - 1].observation) != step) {
        add(out,
            (struct script_difference){.kind = SCRIPT_DIFFERS_IN_COURSE,
                                       .observation = out->divergence,
                                       .values = {[SCRIPT_BASE] = step_of(base) == step ? base : NULL,
                                                  [SCRIPT_NEW] = step_of(changed) == step ? changed : NULL}});
    }
}

struct script_differences script_differences_find(const json_t *base_answers, const json_t *new_answers)
{
    struct script_differences out = {0};
    for (size_t slot = 0; !out.divergence; slot++) {
        const json_t *base = json_array_get(json_object_get(base_answers, "observations"), slot);
        const json_t *changed = json_array_get(json_object_get(new_answers, "observations"), slot);
        if ((!base && !changed) || (!base && is_cut_short(base_answers)) ||
            (!changed && is_cut_short(new_answers))) {
            break;
        }

        out.compared_count++;
        if (is_same_request(base, changed)) {
            compare_outcomes(base, changed, &out);
            out.divergence = share(base, changed, "effect") ? NULL : changed;
        } else {
            add_course(base, changed, &out);
        }
    }
    return out;
}

static const json_t *find_counterpart(const json_t *answers, const json_t *observation)
{
    const json_t *all = json_object_get(answers, "observations");
    for (size_t slot = 0; slot < json_array_size(all); slot++) {
        const json_t *other = json_array_get(all, slot);
        if (share(other, observation, "step") && share(other, observation, "ordinal")) {
            return other;
        }
    }
    return NULL;
}

enum script_agreement script_difference_recheck(const struct script_difference *difference,
                                                const json_t *left_answers, const json_t *right_answers)
{
    const json_t *left = find_counterpart(left_answers, difference->observation);
    const json_t *right = find_counterpart(right_answers, difference->observation);
    if ((!left && is_cut_short(left_answers)) || (!right && is_cut_short(right_answers))) {
        return SCRIPT_NOT_REACHED;
    }
    if (difference->kind == SCRIPT_DIFFERS_IN_COURSE) {
        return left == right || is_same_request(left, right) ? SCRIPT_AGREE : SCRIPT_DISAGREE;
    }
    if (!is_same_request(left, right)) {
        return SCRIPT_NOT_COMPARABLE;
    }
    if (difference->kind == SCRIPT_DIFFERS_IN_EFFECT) {
        return share(left, right, "effect") ? SCRIPT_AGREE : SCRIPT_DISAGREE;
    }

    struct script_differences found = {0};
    compare_outcomes(left, right, &found);
    enum script_agreement agreement = SCRIPT_AGREE;
    for (const struct script_difference *other = found.items; other && other < found.items + found.count;
         other++) {
        if (other->kind == difference->kind && strcmp(other->field, difference->field) == 0) {
            agreement = SCRIPT_DISAGREE;
        } else if (other->kind == SCRIPT_DIFFERS_IN_STATUS) {
            agreement = SCRIPT_NOT_COMPARABLE;
        }
    }
    free(found.items);
    return agreement;
}

bool script_difference_follows_crash(const struct script_difference *difference, const json_t *answers)
{
    const json_t *observation = find_counterpart(answers, difference->observation);
    return json_object_get(answers, "crash_ns") &&
           (!observation || script_observation_number(observation, "time_ns") >=
                                script_observation_number(answers, "crash_ns"));
}

/* --- the finding --- */

static const char *value_text(struct check_finding *finding, const struct script_difference *difference,
                              enum script_build build)
{
    const json_t *value = difference->values[build];
    if (!value || json_is_null(value)) {
        return "nothing";
    }
    if (difference->kind == SCRIPT_DIFFERS_IN_COURSE) {
        return check_finding_text(finding, "%s %s", script_observation_text(value, "call"),
                                  script_observation_text(value, "input"));
    }
    if (difference->kind == SCRIPT_DIFFERS_IN_STATUS && json_is_string(value)) {
        return json_string_value(value);
    }

    char *dump = json_dumps(value, JSON_COMPACT | JSON_SORT_KEYS | JSON_ENCODE_ANY | JSON_REAL_PRECISION(12));
    const char *text = check_finding_text(finding, "%s", dump);
    free(dump);
    return text;
}

/* The part of a long text around the place where it departs from the other. */
static const char *excerpt(struct check_finding *finding, const char *text, const char *other)
{
    if (strlen(text) <= EXCERPT_BYTES && strlen(other) <= EXCERPT_BYTES) {
        return text;
    }

    size_t common = 0;
    while (text[common] != '\0' && text[common] == other[common]) {
        common++;
    }
    const char *start =
        text + sim_encoding_character_start(text, common > CONTEXT_BYTES ? common - CONTEXT_BYTES : 0);
    size_t size =
        strlen(start) > EXCERPT_BYTES ? sim_encoding_character_start(start, EXCERPT_BYTES) : strlen(start);
    return check_finding_text(finding, "%s%.*s%s", start > text ? "…" : "", (int)size, start,
                              start[size] ? "…" : "");
}

/* An excerpt does not show that a list has grown or shrunk. */
static const char *describe_lengths(struct check_finding *finding, const struct script_difference *difference)
{
    const json_t *base = difference->values[SCRIPT_BASE];
    const json_t *changed = difference->values[SCRIPT_NEW];
    if (!json_is_array(base) || !json_is_array(changed) ||
        json_array_size(base) == json_array_size(changed)) {
        return "";
    }
    return check_finding_text(finding, " (its length was %zu, and is now %zu)", json_array_size(base),
                              json_array_size(changed));
}

static void add_text(struct check_finding *finding, const char *name, const char *text)
{
    check_finding_bytes(finding, name, CHECK_OPERAND_TEXT, base_bytes_of(text));
}

struct check_finding *script_difference_finding(const struct script_difference *difference)
{
    static const char *const whole_names[] = {[SCRIPT_DIFFERS_IN_FIELD] = "outcome",
                                              [SCRIPT_DIFFERS_IN_STATUS] = "status",
                                              [SCRIPT_DIFFERS_IN_EFFECT] = "effect",
                                              [SCRIPT_DIFFERS_IN_COURSE] = "input"};
    const json_t *observation = difference->observation;
    struct check_finding *finding =
        check_finding_new(CHECK_EXPECT, (uint64_t)script_observation_number(observation, "time_ns"), 0,
                          SCRIPT_DIFFERENCE_RULE);
    const char *call = script_observation_text(observation, "call");
    const char *input = script_observation_text(observation, "input");
    const char *field = difference->field[0] ? difference->field : whole_names[difference->kind];
    const char *base = value_text(finding, difference, SCRIPT_BASE);
    const char *changed = value_text(finding, difference, SCRIPT_NEW);

    /* Both statuses are part of the signature. Otherwise accepting one new refusal would accept all of that call. */
    if (difference->kind == SCRIPT_DIFFERS_IN_STATUS) {
        finding->message = check_finding_text(finding, "%s: status: %s → %s", call, base, changed);
        finding->detail = "";
    } else {
        finding->message = check_finding_text(finding, "%s: %s", call, field);
        finding->detail =
            check_finding_text(finding, " was %s, and is now %s%s", excerpt(finding, base, changed),
                               excerpt(finding, changed, base), describe_lengths(finding, difference));
    }
    bool shows_input = input[0] != '\0' && difference->kind != SCRIPT_DIFFERS_IN_COURSE;
    finding->detail = check_finding_text(finding, "%s%s%s", finding->detail, shows_input ? ", for " : "",
                                         shows_input ? input : "");

    add_text(finding, "call", call);
    add_text(finding, "input", input);
    add_text(finding, "field", field);
    add_text(finding, "base", base);
    add_text(finding, "new", changed);
    check_finding_number(finding, "step", CHECK_OPERAND_NUMBER, step_of(observation));
    check_finding_hide_environment(finding);
    return finding;
}
