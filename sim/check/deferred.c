/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/deferred.h"

#include "sim/check/state.h"

#include <assert.h>

void check_defer(struct check *check, struct check_finding *take_finding)
{
    assert(take_finding->rule);
    bool is_running = (check->plan.running >> take_finding->checker & 1) != 0;
    bool is_earliest = !check->deferred || take_finding->time_ns < check->deferred->time_ns;
    if (check->options.is_lossy && take_finding->checker == CHECK_PERSISTED) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PERSISTED), "the scenario permits data loss: %s",
                    take_finding->rule);
        check_finding_free(take_finding);
    } else if (is_running && is_earliest) {
        check_finding_free(check->deferred);
        check->deferred = take_finding;
    } else {
        check_finding_free(take_finding);
    }
}

void check_deferred_conclude(struct check *check)
{
    struct check_finding *finding = check->deferred;
    check->deferred = NULL;
    if (!finding) {
        return;
    }
    if (check_first(check)) {
        check_limit(check, CHECK_LIMIT_NOTE, CHECK_ALL, "the failed run also broke a rule: %s: %s",
                    check_info(finding->checker)->name, finding->rule);
    }
    check_report(check, finding);
}

void check_examined(struct check *check, enum check_judge checker)
{
    check_arm(check, checker);
}
