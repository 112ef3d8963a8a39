/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/comparison/answers.h"

#include "core/base/sha256.h"
#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/script/comparison/recording.h"
#include "sim/script/file.h"
#include "sim/script/run/variation.h"
#include "sim/script/unconfirmed.h"
#include "sim/target/target.h"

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

/* Returns whether the run held. Any other depends on --known, or on the time that it had. */
static bool run_on(struct script_session *session, enum script_build build,
                   const struct script_run_options *options)
{
    struct script_sources *sources = script_file_sources(session->file);
    const struct sim_target *own = sources->target;
    struct script_outcome outcome;
    sources->target = session->comparison->targets[build];
    sim_budget_begin();
    session->run(session->file, session->number, options, &session->worlds, &outcome);
    sources->target = own;

    char failure[SCRIPT_TEXT_MAX];
    (void)snprintf(failure, sizeof failure, "%s", outcome.error);
    if (outcome.verdict == SCRIPT_VIOLATED) {
        script_outcome_signature(&outcome, failure);
    }
    if (outcome.verdict == SCRIPT_UNJUDGED && script_interruption()) {
        (void)snprintf(session->interruption, sizeof session->interruption, "%s", script_interruption());
    }

    json_t *answers = options->recording->answers;
    if (!json_is_true(json_object_get(answers, "is_complete"))) {
        (void)json_object_set_new(answers, "failure", json_string_nocheck(failure));
        (void)json_object_set_new(answers, "is_violated", json_boolean(outcome.verdict == SCRIPT_VIOLATED));
    }
    bool has_held = outcome.verdict == SCRIPT_HELD;
    script_outcome_release(&outcome);
    return has_held;
}

static void obtain(struct script_session *session, enum script_build build,
                   const struct script_run_options *options)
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

    if (run_on(session, build, options) && is_cached) {
        comparison->store(name, recording->answers);
    }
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
    obtain(session, build, &options);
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
}
