/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/run.h"

#include "sim/base/budget.h"
#include "sim/check/finding/finding.h"
#include "sim/check/signature.h"
#include "sim/script/lock_check/lock_check.h"
#include "sim/script/run/interim.h"
#include "sim/script/state.h"
#include "sim/world/target/target.h"

static bool wants_note(const struct script_file *file, uint32_t number,
                       const struct script_run_options *options, const struct script_outcome *out)
{
    if (out->verdict != SCRIPT_VIOLATED || !out->finding ||
        !check_finding_operand(out->finding, SCRIPT_COMPACTION_OPERAND)) {
        return false;
    }

    const struct sim_target *target = script_file_target(file);
    const struct script_scenario *scenario = script_get(file, number);
    const struct check_subject subject = {scenario->name, scenario->file, target->name};
    bool is_varied = options->tape || options->variation || options->trial || options->prompt;
    bool is_rerun = options->sink && !target->is_single_run; /* The campaign has the note already. */
    return !is_varied && !is_rerun &&
           !check_known_accepts(target->choices.checks.known, out->finding, &subject);
}

void script_run_uncompacted(script_runner *run, const struct script_file *file, uint32_t number,
                            const struct script_run_options *options, struct script_outcome *out)
{
    if (!wants_note(file, number, options, out)) {
        return;
    }

    const struct script_run_options own = {.seed = options->seed,
                                           .params = options->params,
                                           .param_count = options->param_count,
                                           .steps = options->steps,
                                           .omits_compaction = true};
    struct script_worlds *worlds = NULL; /* The caller may still examine its own world. */
    struct script_outcome control;
    script_interim_tell(out);
    script_interim_listener *listener = script_interim_listen(NULL);
    sim_budget_begin();
    run(file, number, &own, &worlds, &control);
    (void)script_interim_listen(listener);

    if (control.verdict == SCRIPT_HELD) {
        check_finding_note(out->finding, "the row holds without the check's compaction");
    } else if (control.verdict == SCRIPT_VIOLATED) {
        check_finding_note(out->finding, "the row also fails without the check's compaction");
    }
    check_finding_render(out->finding, &out->violation);

    script_outcome_release(&control);
    script_worlds_free(worlds);
}
