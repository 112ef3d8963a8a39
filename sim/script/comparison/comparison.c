/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/comparison.h"

#include "sim/base/memory.h"
#include "sim/check/signature.h"
#include "sim/check/tallies.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/comparison/shorten.h"
#include "sim/target/target.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    TIMING_COUNT = 4, /* An answer that is a coin toss passes the three other timings once in 64 times. */
    ROUNDS_MAX = 4,
    OCCURRENCES_MAX =
        3, /* Of one signature in a round. The first may be an effect of timing, and a later one real. */
    WITNESS_MAX = 12
};

enum standing { SUSPECTED, REFUTED, CONFIRMED, ACCEPTED };

struct candidate {
    struct script_difference difference;
    char signature[CHECK_SIGNATURE_MAX];
    enum standing standing;
    uint32_t round;
};

struct inquiry {
    struct script_session session;
    const json_t *answers[ROUNDS_MAX][SCRIPT_BUILD_COUNT];
    struct candidate *candidates; /* By round, and then in the order of the run. */
    uint32_t count;
    uint32_t capacity;
    uint64_t compared_count;
    uint64_t first_divergence_ns;
    struct script_outcome *out;
};

static bool is_accepted(const struct script_session *session, const struct check_finding *finding)
{
    const struct sim_target *target = script_file_target(session->file);
    const struct script_scenario *scenario = script_get(session->file, session->number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    return check_known_accepts(target->checks.known, finding, &subject) != CHECK_MATCH_NONE;
}

/* The run's checkers have finished, so this adds to its outcome. */
__attribute__((format(printf, 4, 5))) static void
add_limit(struct script_outcome *out, enum check_limit_kind kind, uint64_t count, const char *format, ...)
{
    struct check_limit limit = {.kind = kind,
                                .checkers = kind == CHECK_LIMIT_EVIDENCE ? CHECK_BIT(EXPECT) : 0};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(limit.text, sizeof limit.text, format, arguments);
    va_end(arguments);

    uint32_t slot = 0;
    while (slot < out->limit_count &&
           (out->limits[slot].kind != kind || strcmp(out->limits[slot].text, limit.text) != 0)) {
        slot++;
    }
    if (slot == out->limit_count) {
        out->limits = sim_resize(out->limits, ++out->limit_count * sizeof *out->limits);
        out->limits[slot] = limit;
    }
    out->limits[slot].count += count;
}

static json_int_t step_of(const struct candidate *candidate)
{
    return script_observation_number(candidate->difference.observation, "step");
}

/* The steps of a round up to `last`, without `omitted`. NULL if none ran, as in a scenario that has no steps. */
static json_t *select_steps(const struct inquiry *inquiry, uint32_t round, json_int_t last,
                            json_int_t omitted)
{
    const json_t *all = json_object_get(inquiry->answers[round][SCRIPT_NEW], "steps");
    if (json_array_size(all) == 0 && round == 0) {
        return NULL;
    }

    json_t *selected = json_array();
    for (size_t slot = 0; slot < json_array_size(all); slot++) {
        json_int_t step = json_integer_value(json_array_get(all, slot));
        if (step <= last && step != omitted) {
            (void)json_array_append_new(selected, json_integer(step));
        }
    }
    return selected;
}

/* --- finding and confirming differences --- */

static void add_candidate(struct inquiry *inquiry, uint32_t round, const struct script_difference *difference)
{
    struct candidate candidate = {.difference = *difference, .round = round};
    struct check_finding *finding = script_difference_finding(difference);
    check_finding_signature(finding, candidate.signature);
    candidate.standing = is_accepted(&inquiry->session, finding) ? ACCEPTED : SUSPECTED;
    check_finding_free(finding);

    uint32_t occurrences = 0;
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        const struct candidate *earlier = &inquiry->candidates[slot];
        if (strcmp(earlier->signature, candidate.signature) != 0) {
            continue;
        }
        bool is_settled = earlier->standing == CONFIRMED || earlier->standing == ACCEPTED;
        if (is_settled || earlier->difference.observation == difference->observation) {
            return;
        }
        occurrences += earlier->round == round;
    }

    if (occurrences < OCCURRENCES_MAX) {
        inquiry->candidates =
            sim_grow(inquiry->candidates, &inquiry->capacity, inquiry->count + 1, sizeof candidate);
        inquiry->candidates[inquiry->count++] = candidate;
    }
}

/* Returns -1 if nothing is suspected. */
static json_int_t last_suspected_step(const struct inquiry *inquiry)
{
    json_int_t last = -1;
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        if (inquiry->candidates[slot].standing == SUSPECTED) {
            last = step_of(&inquiry->candidates[slot]);
        }
    }
    return last;
}

/* The base must repeat its answer, or it says nothing about what is right. The new build need only never give it. */
static void challenge(struct inquiry *inquiry, uint32_t round, enum script_build build, uint32_t timing)
{
    json_int_t last = last_suspected_step(inquiry);
    if (last < 0) {
        return;
    }

    json_t *steps = select_steps(inquiry, round, last, 0);
    const json_t *again = script_session_answers(&inquiry->session, build, steps, timing);
    json_decref(steps);

    enum script_agreement needed = build == SCRIPT_BASE ? SCRIPT_AGREE : SCRIPT_DISAGREE;
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        struct candidate *candidate = &inquiry->candidates[slot];
        if (candidate->standing == SUSPECTED &&
            script_difference_recheck(&candidate->difference, inquiry->answers[round][SCRIPT_BASE], again) !=
                needed) {
            candidate->standing = REFUTED;
        }
    }
}

static void confirm(struct inquiry *inquiry, uint32_t round)
{
    for (uint32_t timing = 1; timing < TIMING_COUNT; timing++) {
        challenge(inquiry, round, SCRIPT_BASE, timing);
        challenge(inquiry, round, SCRIPT_NEW, timing);
    }
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        if (inquiry->candidates[slot].standing == SUSPECTED) {
            inquiry->candidates[slot].standing = CONFIRMED;
        }
    }
}

/* Runs both builds again without the step in which they diverged. Returns false if that is not possible. */
static bool prepare_next_round(struct inquiry *inquiry, uint32_t round, const json_t *divergence)
{
    json_t *steps = select_steps(inquiry, round, INT64_MAX, script_observation_number(divergence, "step"));
    size_t count_before = json_array_size(json_object_get(inquiry->answers[round][SCRIPT_NEW], "steps"));
    bool can_continue = round + 1 < ROUNDS_MAX && json_array_size(steps) < count_before;
    for (enum script_build build = 0; can_continue && build < SCRIPT_BUILD_COUNT; build++) {
        inquiry->answers[round + 1][build] = script_session_answers(&inquiry->session, build, steps, 0);
    }
    json_decref(steps);

    add_limit(inquiry->out, CHECK_LIMIT_EVIDENCE, 1, "the builds diverged at %.60s, so %s",
              script_observation_text(divergence, "call"),
              can_continue ? "the comparison continued without that step" : "nothing later was compared");
    return can_continue;
}

static void note_early_ends(const struct inquiry *inquiry, uint32_t round)
{
    for (enum script_build build = 0; build < SCRIPT_BUILD_COUNT; build++) {
        const char *failure = script_observation_text(inquiry->answers[round][build], "failure");
        if (failure[0] != '\0') {
            add_limit(inquiry->out, CHECK_LIMIT_EVIDENCE, 1,
                      "the comparison ended where the %s build failed: %s",
                      build == SCRIPT_BASE ? "base" : "new", failure);
        }
    }
}

static void compare_rounds(struct inquiry *inquiry)
{
    for (uint32_t round = 0;; round++) {
        struct script_differences found = script_differences_find(inquiry->answers[round][SCRIPT_BASE],
                                                                  inquiry->answers[round][SCRIPT_NEW]);
        for (uint32_t slot = 0; slot < found.count; slot++) {
            add_candidate(inquiry, round, &found.items[slot]);
        }
        free(found.items);
        confirm(inquiry, round);

        if (found.compared_count > inquiry->compared_count) {
            inquiry->compared_count = found.compared_count;
        }
        if (!found.divergence) {
            note_early_ends(inquiry, round);
            return;
        }
        if (round == 0) {
            inquiry->first_divergence_ns = (uint64_t)script_observation_number(found.divergence, "time_ns");
        }
        if (!prepare_next_round(inquiry, round, found.divergence)) {
            return;
        }
    }
}

/* --- the outcome --- */

/* The first with this standing and, unless that is NULL, this signature. */
static const struct candidate *first_of(const struct inquiry *inquiry, enum standing standing,
                                        const char *signature)
{
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        const struct candidate *candidate = &inquiry->candidates[slot];
        if (candidate->standing == standing && (!signature || strcmp(candidate->signature, signature) == 0)) {
            return candidate;
        }
    }
    return NULL;
}

static bool has_step(const json_t *steps, json_int_t step)
{
    size_t slot = 0;
    while (slot < json_array_size(steps) && json_integer_value(json_array_get(steps, slot)) != step) {
        slot++;
    }
    return slot < json_array_size(steps);
}

/* What the seed's own run observed in these steps, latest first, so that the timeline shows them. */
static void add_witness(const struct inquiry *inquiry, const json_t *steps, struct check_finding *finding)
{
    const json_t *all = json_object_get(inquiry->answers[0][SCRIPT_NEW], "observations");
    for (size_t slot = json_array_size(all); slot-- > 0 && finding->witness_count < WITNESS_MAX;) {
        const json_t *observation = json_array_get(all, slot);
        json_int_t step = script_observation_number(observation, "step");
        uint64_t time_ns = (uint64_t)script_observation_number(observation, "time_ns");
        if (time_ns > finding->time_ns || !has_step(steps, step)) {
            continue;
        }

        const char *text = check_finding_text(finding, "step %lld: %s %s", step,
                                              script_observation_text(observation, "call"),
                                              script_observation_text(observation, "input"));
        check_finding_witness(finding, (struct check_witness){.returned_ns = time_ns,
                                                              .outcome = CHECK_TXN_OK,
                                                              .text = text});
    }
}

static void add_shortest_sequence(struct inquiry *inquiry, const struct candidate *candidate,
                                  struct check_finding *finding)
{
    json_t *steps = select_steps(inquiry, candidate->round, step_of(candidate), 0);
    if (json_array_size(steps) > 0) {
        json_t *shortest = script_shorten(&inquiry->session, &candidate->difference, steps);
        char *text = script_steps_text(shortest);
        check_finding_bytes(finding, SCRIPT_STEPS_PARAM, CHECK_OPERAND_TEXT, base_bytes_of(text));
        check_finding_note(finding,
                           "the shortest sequence found has %zu step%s: --param " SCRIPT_STEPS_PARAM "=%s",
                           json_array_size(shortest), json_array_size(shortest) == 1 ? "" : "s", text);
        add_witness(inquiry, shortest, finding);
        free(text);
        json_decref(shortest);
    }
    json_decref(steps);
}

/* An outcome has one finding. The run's other differences are named beside it, so that it hides none. */
static void list_others(const struct inquiry *inquiry, const struct candidate *reported,
                        struct check_finding *finding)
{
    uint32_t further_count = 0;
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        const struct candidate *candidate = &inquiry->candidates[slot];
        const struct candidate *confirmed = first_of(inquiry, CONFIRMED, candidate->signature);
        if (candidate->standing == ACCEPTED) {
            add_limit(inquiry->out, CHECK_LIMIT_KNOWN, 1, "%s", candidate->signature);
        } else if (!confirmed) {
            add_limit(inquiry->out, CHECK_LIMIT_EVIDENCE, 1, "other timings did not confirm: %s",
                      candidate->signature);
        } else if (candidate == confirmed && candidate != reported) {
            const char *note = check_finding_text(finding, "a further new finding: %s", candidate->signature);
            add_limit(inquiry->out, CHECK_LIMIT_NOTE, 1, "%s", note);
            add_limit(inquiry->out, CHECK_LIMIT_TALLY, 1, "%s",
                      check_tally_name(CHECK_TALLY_FINDING_NOTE, note).text);

            struct check_finding *other = script_difference_finding(&candidate->difference);
            const char *text = check_finding_text(other, "step %lld: %s%s", step_of(candidate),
                                                  other->message, other->detail);
            check_finding_bytes(finding, check_finding_text(finding, "further_%u", (unsigned)++further_count),
                                CHECK_OPERAND_TEXT, base_bytes_of(text));
            check_finding_free(other);
        }
    }
}

static void set_finding(struct script_outcome *out, struct check_finding *take_finding)
{
    check_finding_hide_environment(take_finding);
    check_finding_free(out->finding);
    out->finding = take_finding;
    out->verdict = SCRIPT_VIOLATED;
    check_finding_render(take_finding, &out->violation);
}

/* Why the lack of a difference proves nothing; or NULL. A finding on the base is an answer: the change may fix it. */
static const char *find_doubt(const struct inquiry *inquiry)
{
    const json_t *base = inquiry->answers[0][SCRIPT_BASE];
    if (inquiry->session.interruption[0] != '\0') {
        return inquiry->session.interruption;
    }

    bool is_answer = json_is_true(json_object_get(base, "is_violated")) && inquiry->compared_count > 0;
    return json_object_get(base, "failure") && !is_answer ? script_observation_text(base, "failure") : NULL;
}

static void conclude(struct inquiry *inquiry)
{
    struct script_outcome *out = inquiry->out;
    const char *doubt = find_doubt(inquiry);
    const struct candidate *reported = first_of(inquiry, CONFIRMED, NULL);
    if (!reported && !doubt && out->verdict == SCRIPT_HELD) {
        reported = first_of(inquiry, ACCEPTED, NULL);
    }

    struct check_finding *finding = reported ? script_difference_finding(&reported->difference) : NULL;
    if (reported && reported->round > 0) { /* Its own time is that of another run. */
        finding->time_ns = inquiry->first_divergence_ns;
    }
    if (reported && reported->standing == CONFIRMED) {
        add_shortest_sequence(inquiry, reported, finding);
    } else if (reported && json_is_true(json_object_get(inquiry->answers[0][SCRIPT_NEW], "is_complete"))) {
        add_limit(out, CHECK_LIMIT_TALLY, 1, "%s",
                  check_tally_name(CHECK_TALLY_FINISHED_AFTER_KNOWN, "").text);
    }
    list_others(inquiry, reported, finding);

    if (finding) {
        set_finding(out, finding);
    } else if (doubt) {
        check_finding_free(out->finding); /* A known one. */
        out->finding = NULL;
        out->verdict = SCRIPT_UNJUDGED;
        (void)snprintf(out->error, sizeof out->error, "the builds could not be compared: %.900s", doubt);
    }
}

/* A run that shares its boot learns its seed only at the end of that. */
struct boot_end {
    const struct script_run_options *given;
    uint64_t seed;
};

static uint64_t keep_seed(void *context)
{
    struct boot_end *end = context;
    end->seed = end->given->at_boot_end(end->given->context);
    return end->seed;
}

void script_run_compared(script_runner *run, const struct script_file *file, uint32_t number,
                         const struct script_run_options *options, struct script_worlds **worlds,
                         struct script_outcome *out)
{
    const struct sim_target *target = script_file_target(file);
    struct script_recording recording = {0};
    struct boot_end boot_end = {options, options->seed};
    struct script_run_options own = *options;
    own.recording = &recording;
    if (options->at_boot_end) {
        assert(!options->at_branch_point); /* It would get the wrong context. */
        own.at_boot_end = keep_seed;
        own.context = &boot_end;
    }
    run(file, number, &own, worlds, out);
    own.seed = boot_end.seed;

    struct inquiry inquiry = {.session = {target->comparison, run, file, number, &own, .kept = json_array()},
                              .out = out};
    bool has_observed = json_array_size(json_object_get(recording.answers, "observations")) > 0;
    bool has_passed = out->verdict == SCRIPT_HELD || (out->verdict == SCRIPT_VIOLATED && out->finding &&
                                                      is_accepted(&inquiry.session, out->finding));
    if (has_observed && has_passed) {
        char *inputs = target->inputs(target, script_digest(file)); /* Further runs replace them. */
        inquiry.answers[0][SCRIPT_NEW] = recording.answers;
        inquiry.answers[0][SCRIPT_BASE] = script_session_answers(&inquiry.session, SCRIPT_BASE, NULL, 0);
        compare_rounds(&inquiry);
        conclude(&inquiry);

        bool is_replayable = out->verdict == SCRIPT_VIOLATED && !options->variation && options->until_ns == 0;
        if (is_replayable && !out->inputs) {
            out->inputs = inputs;
        } else {
            free(inputs);
        }
    }

    if (out->digest[0] != '\0') {
        add_limit(out, CHECK_LIMIT_TALLY, has_observed, "%s",
                  check_tally_name(CHECK_TALLY_USED_BASE, "").text);
        add_limit(out, CHECK_LIMIT_TALLY, inquiry.compared_count, "%s",
                  check_tally_name(CHECK_TALLY_OBSERVATIONS_COMPARED, "").text);
    }
    free(inquiry.candidates);
    script_session_release(&inquiry.session);
    json_decref(recording.answers);
}
