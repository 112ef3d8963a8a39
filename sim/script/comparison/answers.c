/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/answers.h"

#include "core/base/sha256.h"
#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/check/signature.h"
#include "sim/script/comparison/difference.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/file.h"
#include "sim/script/run/interim.h"
#include "sim/script/run/variation.h"
#include "sim/script/unconfirmed.h"
#include "sim/world/target/target.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { NAME_BYTES = 2 * BASE_SHA256_SIZE + 1 };

static void hash_text(struct base_sha256 *sha, const char *text)
{
    base_sha256_put(sha, (struct base_bytes){(const uint8_t *)text, strlen(text) + 1});
}

/* The other build counts only with its name, which a scenario can read. So a base's answers outlast a new commit. */
static void name_run(const struct script_session *session, enum script_build build,
                     const struct script_run_options *options, char out[NAME_BYTES])
{
    const struct script_comparison *comparison = session->comparison;
    char numbers[128];
    (void)snprintf(numbers, sizeof numbers, "%" PRIx64 " %" PRIu32 " %" PRIu32 " %" PRIu64 " %" PRIu32,
                   script_digest(session->file), session->number, options->point, options->seed,
                   options->recording->timing);

    struct base_sha256 sha;
    base_sha256_init(&sha);
    hash_text(&sha, comparison->settings);
    hash_text(&sha, comparison->targets[build]->identity);
    hash_text(&sha, comparison->targets[SCRIPT_BASE]->name);
    hash_text(&sha, comparison->targets[SCRIPT_NEW]->name);
    hash_text(&sha, numbers);
    for (uint32_t slot = 0; slot < options->param_count; slot++) {
        hash_text(&sha, options->params[slot].name);
        hash_text(&sha, options->params[slot].value);
    }

    uint8_t digest[BASE_SHA256_SIZE];
    base_sha256_end(&sha, digest);
    for (size_t slot = 0; slot < sizeof digest; slot++) {
        (void)snprintf(out + 2 * slot, 3, "%02x", digest[slot]);
    }
}

/* Only complete runs are stored, so anything else is damage. */
static json_t *load(const struct script_comparison *comparison, const char *name)
{
    json_t *answers = comparison->load(name);
    bool is_whole = json_is_array(json_object_get(answers, "observations")) &&
                    json_is_array(json_object_get(answers, "steps")) &&
                    json_is_true(json_object_get(answers, "is_complete"));
    if (!is_whole) {
        json_decref(answers);
        return NULL;
    }
    return answers;
}

bool script_session_accepts(const struct script_session *session, const struct check_finding *finding)
{
    const struct sim_target *target = script_file_target(session->file);
    const struct script_scenario *scenario = script_get(session->file, session->number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    return check_known_accepts(target->choices.checks.known, finding, &subject);
}

static bool has_crashed(const struct script_outcome *outcome)
{
    bool has_crash = outcome->violation.judge == CHECK_ASSERTION;
    for (uint32_t slot = 0; slot < outcome->limit_count; slot++) {
        const struct check_limit *limit = &outcome->limits[slot];
        has_crash |= limit->kind == CHECK_LIMIT_KNOWN && (limit->checkers & CHECK_BIT(ASSERTION)) != 0;
    }
    return outcome->verdict == SCRIPT_VIOLATED && has_crash;
}

static void run_on(struct script_session *session, enum script_build build,
                   const struct script_run_options *options, struct script_outcome *outcome)
{
    struct script_sources *sources = script_file_sources(session->file);
    const struct sim_target *own = sources->target;
    script_interim_listener *listener = script_interim_listen(NULL);
    sources->target = session->comparison->targets[build];
    sim_budget_begin();
    session->run(session->file, session->number, options, &session->worlds, outcome);
    sources->target = own;
    (void)script_interim_listen(listener);

    char failure[SCRIPT_TEXT_MAX];
    (void)snprintf(failure, sizeof failure, "%s", outcome->error);
    if (outcome->verdict == SCRIPT_VIOLATED) {
        script_outcome_signature(outcome, failure);
    }
    if (outcome->verdict == SCRIPT_UNJUDGED && script_interruption()) {
        (void)snprintf(session->interruption, sizeof session->interruption, "%s", script_interruption());
    }

    json_t *answers = options->recording->answers;
    if (!json_is_true(json_object_get(answers, "is_complete"))) {
        (void)json_object_set_new(answers, "failure", json_string_nocheck(failure));
        (void)json_object_set_new(answers, "is_violated", json_boolean(outcome->verdict == SCRIPT_VIOLATED));
    }
    if (has_crashed(outcome)) {
        (void)json_object_set_new(answers, "crash_ns", json_integer((json_int_t)outcome->violation.time_ns));
    }
}

/* `outcome` stays as it is unless the build has to run. */
static void obtain(struct script_session *session, enum script_build build,
                   const struct script_run_options *options, struct script_outcome *outcome)
{
    const struct script_comparison *comparison = session->comparison;
    struct script_recording *recording = options->recording;
    bool is_cached = comparison->settings && !options->variation;
    char name[NAME_BYTES];
    if (is_cached) {
        name_run(session, build, options, name);
        recording->answers = load(comparison, name);
    }
    if (recording->answers || session->interruption[0] != '\0') {
        return;
    }

    /* A run that has not held depends on --known, or on the time that it had. */
    run_on(session, build, options, outcome);
    if (outcome->verdict == SCRIPT_HELD && is_cached) {
        comparison->store(name, recording->answers);
    }
}

/* A scenario's own assertion may need the steps that were left out. It then fails on the base too. */
static bool needs_omitted_steps(struct script_session *session, const struct script_outcome *outcome,
                                const json_t *steps, uint32_t timing)
{
    if (!steps || outcome->violation.judge != CHECK_EXPECT) {
        return false;
    }

    char signature[CHECK_SIGNATURE_MAX];
    script_outcome_signature(outcome, signature);
    const json_t *base = script_session_answers(session, SCRIPT_BASE, steps, timing);
    return strcmp(script_observation_text(base, "failure"), signature) == 0;
}

/* A report shows the seed's own run, so the finding gives up its time and its witness, and says where it was made. */
static void keep_failure(struct script_session *session, struct script_outcome *outcome, const json_t *steps,
                         uint32_t timing)
{
    struct check_finding *finding = script_outcome_finding(outcome);
    if (script_session_accepts(session, finding) || needs_omitted_steps(session, outcome, steps, timing)) {
        check_finding_free(finding);
        return;
    }

    char *selection = steps ? script_steps_text(steps) : NULL;
    check_finding_note(finding, "the new build failed at %.3fs of a further run%s%s%s",
                       (double)finding->time_ns / 1e9, timing > 0 ? ", under another timing" : "",
                       steps ? ", with --param " SCRIPT_STEPS_PARAM "=" : "", steps ? selection : "");
    free(selection);
    finding->time_ns = 0;
    finding->witness_count = 0;

    session->failure = finding;
    session->failure_log = (char *)(uintptr_t)outcome->log;
    outcome->log = NULL;
}

const json_t *script_session_answers(struct script_session *session, enum script_build build,
                                     const json_t *steps, uint32_t timing)
{
    const struct script_run_options *own = session->options;
    struct script_param *params = sim_allocate((own->param_count + 1) * sizeof *params);
    for (uint32_t slot = 0; slot < own->param_count; slot++) {
        params[slot] = own->params[slot];
    }
    char *selection = steps ? script_steps_text(steps) : NULL;
    params[own->param_count] =
        (struct script_param){SCRIPT_STEPS_PARAM, selection}; /* The last one counts. */

    struct script_variation variation = own->variation ? *own->variation : (struct script_variation){0};
    variation.record = NULL;
    variation.at_branch = NULL;

    struct script_recording recording = {.timing = timing};
    const struct script_run_options options = {.seed = own->seed,
                                               .point = own->point,
                                               .params = params,
                                               .param_count = own->param_count + (steps != NULL),
                                               .steps = own->steps,
                                               .variation = own->variation ? &variation : NULL,
                                               .recording = &recording};
    struct script_outcome outcome = {.verdict = SCRIPT_HELD};
    obtain(session, build, &options, &outcome);
    if (build == SCRIPT_NEW && outcome.verdict == SCRIPT_VIOLATED && !session->failure) {
        keep_failure(session, &outcome, steps, timing);
    }
    script_outcome_release(&outcome);
    free(selection);
    free(params);

    json_t *answers = recording.answers ? recording.answers : json_object();
    (void)json_array_append_new(session->kept, answers);
    return answers;
}

void script_session_release(struct script_session *session)
{
    script_worlds_free(session->worlds);
    json_decref(session->kept);
    check_finding_free(session->failure);
    free(session->failure_log);
}
