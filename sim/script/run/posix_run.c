/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/posix_run.h"

#include "sim/base/budget.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"
#include "sim/script/run/interim.h"
#include "sim/script/state.h"
#include "sim/world/target/target.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define POSIX_NOTE_START "a seed fails if a power loss undoes names that only POSIX lets it undo"

/* A run that shares its boot learns its seed only at the end of that. */
struct own_seed {
    const struct script_run_options *options;
    uint64_t seed;
};

static uint64_t remember_seed(void *context)
{
    struct own_seed *own = context;
    own->seed = own->options->at_boot_end(own->options->context);
    return own->seed;
}

/* Only a campaign's own runs are repeated. A replay shows one run, and its user can pass the parameter. */
static bool may_repeat(const struct script_file *file, const struct script_run_options *options)
{
    bool is_watched =
        options->sink || options->tape || options->observer || options->disks || options->step_log;
    bool is_steered = options->variation || options->trial || options->prompt || options->at_branch_point;
    return !is_watched && !is_steered && sim_target_can(script_file_target(file), SIM_CAN_PROCESSES);
}

static void add_warning(struct script_outcome *out, const struct check_finding *finding)
{
    char signature[CHECK_SIGNATURE_MAX];
    check_finding_signature(finding, signature);
    check_evidence_append(&out->limits, &out->limit_count,
                          (struct check_evidence){.kind = CHECK_EVIDENCE_POSIX_FINDING,
                                                  .subject = signature,
                                                  .count = 1});
    check_evidence_append(&out->limits, &out->limit_count,
                          (struct check_evidence){.kind = CHECK_EVIDENCE_SUMMARISED_NOTE,
                                                  .subject = POSIX_NOTE_START,
                                                  .count = 1});

    /* The note is for the reports, which have no line of their own for it. */
    struct check_limit note = {.kind = CHECK_LIMIT_NOTE, .checkers = CHECK_ALL, .count = 1};
    (void)snprintf(note.text, sizeof note.text,
                   POSIX_NOTE_START " (--param " SCRIPT_STRICT_NAMES "=true): %.200s", signature);
    size_t size = out->limit_count * sizeof note;
    out->limits = base_resize(&sim_memory, out->limits, size, size + sizeof note);
    out->limits[out->limit_count++] = note;
}

static void repeat(script_runner *run, const struct script_file *file, uint32_t number,
                   const struct script_run_options *options, uint64_t seed, struct script_worlds **worlds,
                   struct script_outcome *out)
{
    struct script_param *params = base_alloc(&sim_memory, (options->param_count + 1) * sizeof *params);
    for (uint32_t i = 0; i < options->param_count; i++) {
        params[i] = options->params[i];
    }
    params[options->param_count] = (struct script_param){SCRIPT_STRICT_NAMES, "true"};
    const struct script_run_options own = {.seed = seed,
                                           .point = options->point,
                                           .params = params,
                                           .param_count = options->param_count + 1,
                                           .steps = options->steps};

    struct script_outcome strict;
    script_interim_listener *listener = script_interim_listen(NULL);
    sim_budget_begin();
    run(file, number, &own, worlds, &strict);
    (void)script_interim_listen(listener);

    const struct sim_target *target = script_file_target(file);
    const struct script_scenario *scenario = script_get(file, number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    bool has_failed = strict.verdict == SCRIPT_VIOLATED && strict.finding;
    if (has_failed && !check_known_accepts(target->choices.checks.known, strict.finding, &subject)) {
        add_warning(out, strict.finding);
    }

    script_outcome_release(&strict);
    free(params);
}

void script_run_with_posix_names(script_runner *run, const struct script_file *file, uint32_t number,
                                 const struct script_run_options *options, struct script_worlds **worlds,
                                 struct script_outcome *out)
{
    if (!may_repeat(file, options)) {
        run(file, number, options, worlds, out);
        return;
    }

    struct own_seed own = {options, options->seed};
    struct script_run_options first = *options;
    if (options->at_boot_end) {
        first.at_boot_end = remember_seed;
        first.context = &own;
    }
    run(file, number, &first, worlds, out);

    bool was_limited =
        check_evidence_is_in(out->limits, out->limit_count, CHECK_EVIDENCE_LIMITED_NAMES, NULL);
    if (out->verdict == SCRIPT_HELD && was_limited) {
        repeat(run, file, number, options, own.seed, worlds, out);
    }
}
