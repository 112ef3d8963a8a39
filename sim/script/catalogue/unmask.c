/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/unmask.h"

#include "sim/check/deferred.h"
#include "sim/check/signature.h"
#include "sim/script/catalogue/catalogue.h"
#include "sim/world/target/target.h"

void script_unmask(const struct script_run *run, const struct script_evidence *evidence,
                   struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED || !outcome->finding) {
        return;
    }
    const struct sim_target *target = run->state->sources->target;
    const struct check_subject subject = {run->scenario->name, run->scenario->file, target->name};
    const struct check_known *known = target->choices.checks.known;
    if (!check_known_accepts(known, outcome->finding, &subject)) {
        return;
    }
    const struct check_finding *broken;
    for (uint32_t slot = 0; (broken = check_deferred_unreported(sim_world_check(run->world), slot)); slot++) {
        struct check_finding *copy = check_finding_copy(broken);
        check_finding_hide_environment(copy);
        if (evidence) {
            script_catalogue_identify(evidence, copy, NULL);
        }
        if (!check_known_accepts(known, copy, &subject)) {
            check_finding_note(copy, "the run also had a known finding of the %s checker",
                               check_info(outcome->finding->checker)->name);
            check_finding_free(outcome->finding);
            outcome->finding = copy;
            check_finding_render(copy, &outcome->violation);
            return;
        }
        check_finding_free(copy);
    }
}
