/* A comparison has these steps:
 *
 * 1. The seed runs on the new build as usual. If that run has a failure that --known does not accept, nothing is
 *    compared.
 * 2. answers.c obtains the base's observations, from the cache or from a run.
 * 3. difference.c compares them in order, until the requests or their effects diverge.
 * 4. This file confirms each difference that is not accepted. Under three more timings, the base must repeat its
 *    answer, and the new build must never give it. A timing changes the simulation's seed, but not the script's. A
 *    run that fails before it answers does not count.
 * 5. After a divergence, both builds run again without that step, and the next round begins at 3.
 * 6. run/outcome.c ranks the differences, any failure of the new build in those runs, and any doubt. If a confirmed
 *    difference wins, shorten.c removes steps from it, and the other differences are noted. The same ranking gives
 *    the interim result before each further run. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/comparison.h"

#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/signature.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/comparison/shorten.h"
#include "sim/script/run/outcome.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    VOTES_NEEDED = 3, /* Of each build. An answer that is a coin toss gets them all once in 64 times. */
    TIMINGS_MAX =
        6, /* A run that fails before the observation has no vote, and another timing replaces it. */
    ROUNDS_MAX = 4,
    OCCURRENCES_MAX =
        3, /* Of one signature in a round. The first may be an effect of timing, and a later one real. */
    WITNESS_MAX = 12
};

/* add_candidate ─▶ ACCEPTED, if --known has its signature
 *      └─────────▶ SUSPECTED ─ vote ─▶ REFUTED or CONFIRMED
 *                      └──── confirm ─▶ UNDECIDED, once the timings are used up */
enum standing { SUSPECTED, REFUTED, CONFIRMED, UNDECIDED, ACCEPTED };

struct candidate {
    struct script_difference difference;
    char signature[CHECK_SIGNATURE_MAX];
    enum standing standing;
    uint32_t round;
    uint32_t votes[SCRIPT_BUILD_COUNT];
    const char *obstacle; /* Why the last run without a vote had none; NULL if all had one. */
};

struct inquiry {
    struct script_session session;
    const json_t *answers[ROUNDS_MAX][SCRIPT_BUILD_COUNT];
    struct candidate *candidates; /* By round, and then in the order of the run. */
    uint32_t count;
    uint32_t capacity;
    uint64_t compared_count;
    uint64_t first_divergence_ns;
    uint32_t round; /* The latest that has been compared. */
    struct script_outcome *out;
};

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

static void add_evidence(struct script_outcome *out, enum check_evidence_kind kind, const char *subject,
                         uint64_t count)
{
    check_evidence_append(&out->limits, &out->limit_count,
                          (struct check_evidence){.kind = kind, .subject = subject, .count = count});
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

/* --- what outcome.c ranks --- */

/* One for each candidate that is not refuted, in their order; then the new build's failure, and the doubt. */
struct results {
    struct script_further *items;
    const struct candidate **candidates; /* For each item; NULL for the last two. */
    uint32_t count;
    char reasons[2][SCRIPT_TEXT_MAX];
};

/* Why the lack of a difference proves nothing; or NULL. A finding on the base is an answer: the change may fix it. */
static const char *find_doubt(const struct inquiry *inquiry)
{
    if (inquiry->session.interruption[0] != '\0') {
        return inquiry->session.interruption;
    }

    const json_t *base = inquiry->answers[0][SCRIPT_BASE];
    bool is_answer = json_is_true(json_object_get(base, "is_violated")) && inquiry->compared_count > 0;
    if (json_object_get(base, "failure") && !is_answer) {
        return script_observation_text(base, "failure");
    }

    /* A later round can end for lack of the omitted step, but then it does so on both builds. */
    const json_t *const *last = inquiry->answers[inquiry->round];
    const char *failure = script_observation_text(last[SCRIPT_NEW], "failure");
    bool is_own = strcmp(failure, script_observation_text(last[SCRIPT_BASE], "failure")) != 0;
    bool is_finding = json_is_true(json_object_get(last[SCRIPT_NEW], "is_violated"));
    return failure[0] != '\0' && is_own && !is_finding ? failure : NULL;
}

static struct script_further result_of(const struct inquiry *inquiry, const struct candidate *candidate,
                                       char reason[SCRIPT_TEXT_MAX])
{
    struct script_further result = {SCRIPT_UNCONFIRMED, script_difference_finding(&candidate->difference),
                                    reason};
    if (candidate->round > 0) { /* Its own time is that of another run. */
        result.finding->time_ns = inquiry->first_divergence_ns;
    }

    if (candidate->standing == CONFIRMED || candidate->standing == ACCEPTED) {
        result.standing = candidate->standing == CONFIRMED ? SCRIPT_CONFIRMED : SCRIPT_ACCEPTED;
    } else if (candidate->standing == SUSPECTED) {
        result.reason = "the seed was cut short before other timings could confirm a difference; replay it";
    } else if (reason[0] == '\0') {
        (void)snprintf(reason, SCRIPT_TEXT_MAX,
                       "too few runs under other timings came far enough to confirm a "
                       "difference: %.700s",
                       candidate->obstacle);
    }
    return result;
}

static void results_init(struct results *results, const struct inquiry *inquiry)
{
    *results =
        (struct results){.items = sim_allocate((inquiry->count + 2) * sizeof *results->items),
                         .candidates = sim_allocate((inquiry->count + 2) * sizeof(struct candidate *))};
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        const struct candidate *candidate = &inquiry->candidates[slot];
        if (candidate->standing != REFUTED) {
            results->candidates[results->count] = candidate;
            results->items[results->count++] = result_of(inquiry, candidate, results->reasons[0]);
        }
    }

    if (inquiry->session.failure) {
        results->items[results->count++] =
            (struct script_further){SCRIPT_CONFIRMED, check_finding_copy(inquiry->session.failure), NULL};
    }
    const char *doubt = find_doubt(inquiry);
    if (doubt) {
        (void)snprintf(results->reasons[1], SCRIPT_TEXT_MAX, "the builds could not be compared: %.900s",
                       doubt);
        results->items[results->count++] =
            (struct script_further){SCRIPT_IN_DOUBT, NULL, results->reasons[1]};
    }
}

static void results_release(struct results *results)
{
    for (uint32_t slot = 0; slot < results->count; slot++) {
        check_finding_free(results->items[slot].finding);
    }
    free(results->items);
    free((void *)results->candidates);
}

/* Precedes each further run, which the seed may not outlive. */
static void tell_results(const struct inquiry *inquiry)
{
    struct results results;
    results_init(&results, inquiry);
    script_outcome_tell(inquiry->out, results.items, results.count);
    results_release(&results);
}

/* --- finding and confirming differences --- */

static void add_candidate(struct inquiry *inquiry, uint32_t round, const struct script_difference *difference)
{
    struct candidate candidate = {.difference = *difference, .round = round};
    struct check_finding *finding = script_difference_finding(difference);
    check_finding_signature(finding, candidate.signature);
    candidate.standing = script_session_accepts(&inquiry->session, finding) ? ACCEPTED : SUSPECTED;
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

static bool awaits_vote(const struct candidate *candidate, enum script_build build)
{
    return candidate->standing == SUSPECTED && candidate->votes[build] < VOTES_NEEDED;
}

/* Returns -1 if no candidate awaits one. */
static json_int_t last_step_to_vote_on(const struct inquiry *inquiry, enum script_build build)
{
    json_int_t last = -1;
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        if (awaits_vote(&inquiry->candidates[slot], build)) {
            last = step_of(&inquiry->candidates[slot]);
        }
    }
    return last;
}

/* The base must repeat its answer, or it says nothing about what is right. The new build need only never give it. A run
 * that ended before the observation refutes nothing, and neither does an answer that a crash may have spoilt. */
static void vote(const struct inquiry *inquiry, struct candidate *candidate, enum script_build build,
                 const json_t *again)
{
    const json_t *base = inquiry->answers[candidate->round][SCRIPT_BASE];
    enum script_agreement agreement = script_difference_recheck(&candidate->difference, base, again);
    bool is_spoilt =
        agreement != SCRIPT_AGREE && script_difference_follows_crash(&candidate->difference, again);

    if (agreement == (build == SCRIPT_BASE ? SCRIPT_AGREE : SCRIPT_DISAGREE)) {
        candidate->votes[build]++;
    } else if (agreement != SCRIPT_NOT_REACHED && !is_spoilt) {
        candidate->standing = REFUTED;
    } else if (inquiry->session.interruption[0] != '\0') {
        candidate->obstacle = inquiry->session.interruption;
    } else {
        const char *failure = script_observation_text(again, "failure");
        candidate->obstacle = failure[0] != '\0' ? failure : "a process had crashed";
    }

    if (candidate->votes[SCRIPT_BASE] == VOTES_NEEDED && candidate->votes[SCRIPT_NEW] == VOTES_NEEDED) {
        candidate->standing = CONFIRMED;
    }
}

static void challenge(struct inquiry *inquiry, uint32_t round, enum script_build build, uint32_t timing)
{
    json_int_t last = last_step_to_vote_on(inquiry, build);
    if (last < 0) {
        return;
    }

    tell_results(inquiry);
    json_t *steps = select_steps(inquiry, round, last, 0);
    const json_t *again = script_session_answers(&inquiry->session, build, steps, timing);
    json_decref(steps);

    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        if (awaits_vote(&inquiry->candidates[slot], build)) {
            vote(inquiry, &inquiry->candidates[slot], build, again);
        }
    }
}

static void confirm(struct inquiry *inquiry, uint32_t round)
{
    for (uint32_t timing = 1; timing <= TIMINGS_MAX; timing++) {
        challenge(inquiry, round, SCRIPT_BASE, timing);
        challenge(inquiry, round, SCRIPT_NEW, timing);
    }
    for (uint32_t slot = 0; slot < inquiry->count; slot++) {
        if (inquiry->candidates[slot].standing == SUSPECTED) {
            assert(inquiry->candidates[slot].obstacle);
            inquiry->candidates[slot].standing = UNDECIDED;
        }
    }
    tell_results(inquiry);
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
        inquiry->round = round;
        if (found.compared_count > inquiry->compared_count) {
            inquiry->compared_count = found.compared_count;
        }

        confirm(inquiry, round);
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

static void note_further_finding(struct script_outcome *out, const char *signature)
{
    char note[CHECK_LIMIT_TEXT_MAX];
    (void)snprintf(note, sizeof note, "a further new finding: %.290s", signature);
    add_limit(out, CHECK_LIMIT_NOTE, 1, "%s", note);
    add_evidence(out, CHECK_EVIDENCE_FINDING_NOTE, note, 1);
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
            add_limit(inquiry->out, CHECK_LIMIT_EVIDENCE, 1, "other timings did not %s: %s",
                      candidate->standing == REFUTED ? "confirm" : "decide", candidate->signature);
        } else if (candidate == confirmed && candidate != reported) {
            assert(finding); /* An earlier confirmed difference is the run's. */
            note_further_finding(inquiry->out, candidate->signature);

            struct check_finding *other = script_difference_finding(&candidate->difference);
            const char *text = check_finding_text(other, "step %lld: %s%s", step_of(candidate),
                                                  other->message, other->detail);
            check_finding_bytes(finding, check_finding_text(finding, "further_%u", (unsigned)++further_count),
                                CHECK_OPERAND_TEXT, base_bytes_of(text));
            check_finding_free(other);
        }
    }
}

/* The new build's failure in a further run is the run's finding, or is named beside a difference. */
static void show_failure(struct inquiry *inquiry, bool is_reported)
{
    struct script_session *session = &inquiry->session;
    if (is_reported) {
        free((void *)(uintptr_t)inquiry->out->log);
        inquiry->out->log = session->failure_log;
        session->failure_log = NULL;
        return;
    }

    char signature[CHECK_SIGNATURE_MAX];
    check_finding_signature(session->failure, signature);
    note_further_finding(inquiry->out, signature);
}

static void conclude(struct inquiry *inquiry)
{
    struct script_outcome *out = inquiry->out;
    struct results results;
    results_init(&results, inquiry);
    const struct script_further *chosen = script_outcome_choose(out, results.items, results.count);
    const struct candidate *reported = chosen ? results.candidates[chosen - results.items] : NULL;

    if (reported && reported->standing == CONFIRMED) {
        add_shortest_sequence(inquiry, reported, chosen->finding);
    } else if (reported && reported->standing == ACCEPTED &&
               json_is_true(json_object_get(inquiry->answers[0][SCRIPT_NEW], "is_complete"))) {
        add_evidence(out, CHECK_EVIDENCE_FINISHED_AFTER_KNOWN, "", 1);
    }
    list_others(inquiry, reported, chosen ? chosen->finding : NULL);
    if (inquiry->session.failure) {
        show_failure(inquiry, !reported);
    }

    if (chosen) {
        script_outcome_adopt(out, chosen);
    }
    results_release(&results);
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

    struct inquiry inquiry = {.session = {target->choices.comparison, run, file, number, &own,
                                          .kept = json_array()},
                              .out = out};
    bool has_observed = json_array_size(json_object_get(recording.answers, "observations")) > 0;
    bool has_passed = out->verdict == SCRIPT_HELD || (out->verdict == SCRIPT_VIOLATED && out->finding &&
                                                      script_session_accepts(&inquiry.session, out->finding));
    if (out->digest[0] != '\0') {
        add_evidence(out, CHECK_EVIDENCE_USED_BASE, "", has_observed);
    }
    if (has_observed && has_passed) {
        char *inputs = target->inputs(target, script_digest(file)); /* Further runs replace them. */
        script_outcome_tell(out, NULL,
                            0); /* A known finding must not stand for a seed that was not compared. */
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
        add_evidence(out, CHECK_EVIDENCE_OBSERVATIONS_COMPARED, "", inquiry.compared_count);
    }
    free(inquiry.candidates);
    script_session_release(&inquiry.session);
    json_decref(recording.answers);
}
