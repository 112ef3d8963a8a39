/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/deferred.h"

#include "sim/check/finding/broken_rule.h"
#include "sim/check/state.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct check_deferred {
    struct check_deferred *next;
    struct check_finding *finding;
    bool is_reported;
};

static bool is_same_rule(const struct check_finding *a, const struct check_finding *b)
{
    return a->checker == b->checker && strcmp(a->rule, b->rule) == 0;
}

/* Returns the finding, which the caller then owns. */
static struct check_finding *unlink_entry(struct check_deferred **link)
{
    struct check_deferred *entry = *link;
    struct check_finding *finding = entry->finding;
    *link = entry->next;
    free(entry);
    return finding;
}

static void keep_earliest(struct check *check, struct check_finding *take_finding)
{
    struct check_deferred **link = &check->deferred;
    while (*link && !is_same_rule((*link)->finding, take_finding)) {
        link = &(*link)->next;
    }
    if (*link && (*link)->finding->time_ns <= take_finding->time_ns) {
        check_finding_free(take_finding);
        return;
    }
    if (*link) {
        check_finding_free(unlink_entry(link));
    }
    link = &check->deferred;
    while (*link && (*link)->finding->time_ns <= take_finding->time_ns) {
        link = &(*link)->next;
    }
    struct check_deferred *entry = check_resize(NULL, 1, sizeof *entry);
    *entry = (struct check_deferred){.next = *link, .finding = take_finding};
    *link = entry;
}

void check_deferred_annotate(const struct check *check, struct check_finding *finding)
{
    const struct check_finding *earliest = check_deferred_unreported(check, 0);
    if (earliest && earliest->time_ns < finding->time_ns && !check_finding_cause_name(finding)) {
        check_finding_bytes(finding, "broken_rule", CHECK_OPERAND_TEXT, base_bytes_of(earliest->rule));
        check_finding_number(finding, "broken_by", CHECK_OPERAND_MACHINE, earliest->machine);
    }
}

void check_defer(struct check *check, struct check_finding *take_finding)
{
    assert(take_finding->rule);
    bool is_running = (check->plan.running >> take_finding->checker & 1) != 0;
    if (check->options.is_lossy && take_finding->checker == CHECK_PERSISTED) {
        check_limit(check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PERSISTED), "the scenario permits data loss: %s",
                    take_finding->rule);
        check_finding_free(take_finding);
    } else if (is_running) {
        check_deferred_annotate(check, take_finding);
        keep_earliest(check, take_finding);
    } else {
        check_finding_free(take_finding);
    }
}

void check_deferred_conclude(struct check *check)
{
    const struct check_finding *finding = check_deferred_unreported(check, 0);
    if (finding && check_first(check)) {
        check_limit(check, CHECK_LIMIT_NOTE, CHECK_ALL, "the failed run also broke a rule: %s: %s",
                    check_info(finding->checker)->name, finding->rule);
    }
    for (struct check_deferred *entry = check->deferred; entry && !check_first(check); entry = entry->next) {
        if (!entry->is_reported) {
            entry->is_reported = true;
            check_report(check, check_finding_copy(entry->finding));
        }
    }
}

const struct check_finding *check_deferred_unreported(const struct check *check, uint32_t slot)
{
    for (const struct check_deferred *entry = check->deferred; entry; entry = entry->next) {
        if (!entry->is_reported && slot-- == 0) {
            return entry->finding;
        }
    }
    return NULL;
}

const struct check_finding *check_deferred_at(const struct check *check, uint32_t slot)
{
    const struct check_deferred *entry = check->deferred;
    for (; entry && slot > 0; slot--) {
        entry = entry->next;
    }
    return entry ? entry->finding : NULL;
}

void check_deferred_reset(struct check *check)
{
    while (check->deferred) {
        check_finding_free(unlink_entry(&check->deferred));
    }
}

void check_examined(struct check *check, enum check_judge checker)
{
    check_arm(check, checker);
}
