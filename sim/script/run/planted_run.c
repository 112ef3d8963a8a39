/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/planted_run.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"
#include "sim/script/state.h"
#include "sim/world/plant/plant.h"
#include "sim/world/target/target.h"

#include <stdio.h>

static void add_count(struct script_outcome *out, enum check_evidence_kind kind, enum plant_kind plant,
                      uint64_t count)
{
    check_evidence_append(&out->limits, &out->limit_count,
                          (struct check_evidence){.kind = kind,
                                                  .subject = plant_kind_names[plant],
                                                  .count = count});
}

/* A detected plant ends its run early, so `sometimes`, `arms` and the metrics come from the control run. */
static void take_figures(struct script_outcome *out, struct script_outcome *control)
{
    const struct script_outcome own = *out;
    out->metrics = control->metrics;
    out->metric_count = control->metric_count;
    out->sometimes = control->sometimes;
    out->sometimes_count = control->sometimes_count;
    out->coverage = control->coverage;
    out->limits = control->limits;
    out->limit_count = control->limit_count;
    memcpy(out->armed, control->armed, sizeof out->armed);
    control->metrics = own.metrics;
    control->metric_count = own.metric_count;
    control->sometimes = own.sometimes;
    control->sometimes_count = own.sometimes_count;
    control->coverage = own.coverage;
    control->limits = own.limits;
}

/* A finding that --known accepts fails no test. A script error does. */
static bool is_noticed(const struct script_file *file, uint32_t number, const struct script_outcome *outcome)
{
    const struct sim_target *target = script_file_target(file);
    const struct script_scenario *scenario = script_get(file, number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    return outcome->verdict == SCRIPT_WRONG ||
           (outcome->verdict == SCRIPT_VIOLATED &&
            !check_known_accepts(target->choices.checks.known, outcome->finding, &subject));
}

static void turn_verdict(const struct plant_record *record, bool is_detected, bool tells,
                         struct script_outcome *out)
{
    check_finding_free(out->finding);
    out->finding = NULL;
    if (is_detected) {
        char text[sizeof out->error];
        bool is_error = out->verdict == SCRIPT_WRONG;
        (void)snprintf(text, sizeof text, "%s\ndetected by %s: %.600s", record->text,
                       is_error ? "a script error" : check_info(out->violation.judge)->name,
                       is_error ? out->error : out->violation.sentence);
        (void)snprintf(out->error, sizeof out->error, "%s", tells ? text : "");
        out->verdict = SCRIPT_HELD;
        out->violation = (struct check_violation){0};
        return;
    }
    out->violation = (struct check_violation){CHECK_EXPECT, record->time_ns, record->machine, ""};
    (void)snprintf(out->violation.sentence, sizeof out->violation.sentence,
                   "the test did not notice a %s%s%.120s", record->text,
                   out->error[0] != '\0' ? "; note: the run was not judged: " : "", out->error);
    out->verdict = SCRIPT_VIOLATED;
    out->error[0] = '\0';
}

void script_run_planted(script_runner *run, const struct script_file *file, uint32_t number,
                        const struct script_run_options *options, struct script_worlds **worlds,
                        struct script_outcome *out)
{
    uint32_t kinds = script_file_target(file)->plants;
    struct script_run_options planted = *options;
    planted.plant = plant_new(kinds, &sim_memory);
    struct script_run_options unobserved = planted;
    unobserved.sink = NULL;
    unobserved.tape = NULL;
    unobserved.disks = NULL;
    unobserved.until_ns = 0;
    struct script_outcome control;
    run(file, number, &unobserved, worlds, &control);
    /* Seeds that share a boot learn their own number only during the run, but the digest reflects it. */
    bool has_place = control.verdict == SCRIPT_HELD &&
                     plant_choose(planted.plant, base_hash_bytes(0, base_bytes_of(control.digest)));
    const struct plant_record *record = NULL;
    bool is_detected = false;
    if (has_place || options->sink || options->tape || options->disks || options->until_ns > 0) {
        run(file, number, &planted, worlds, out);
        record = plant_record_of(planted.plant);
        if (record) {
            is_detected = is_noticed(file, number, out);
            take_figures(out, &control);
            turn_verdict(record, is_detected, options->sink != NULL, out);
        }
        script_outcome_release(&control);
    } else {
        *out = control;
    }
    for (enum plant_kind kind = 0; kind < PLANT_KIND_COUNT; kind++) {
        if (kinds >> kind & 1) {
            add_count(out, CHECK_EVIDENCE_PLANTED, kind, record && record->kind == kind);
        }
    }
    if (is_detected) {
        add_count(out, CHECK_EVIDENCE_DETECTED, record->kind, 1);
    }
    plant_free(planted.plant);
}
