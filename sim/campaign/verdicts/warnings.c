/* A campaign may have a warning for each of thousands of points, so only the first few of its scenarios and of its command
 * line become lines. JSON, JUnit and TAP have them all. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/verdicts/warnings.h"

#include "sim/campaign/verdicts/command_reasons.h"

#include <assert.h>
#include <stdio.h>

enum { SCENARIO_LINES_MAX = 4, COMMAND_LINES_MAX = 8 };

static char *next_line(struct campaign_count_lines *out)
{
    assert(out->count < CAMPAIGN_COUNT_LINES_MAX);
    return out->items[out->count++];
}

/* Returns the number of warnings that have got no line. */
static size_t add_command_warnings(const struct campaign *campaign, bool is_terse,
                                   struct campaign_count_lines *out)
{
    bool has_violation = false;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        has_violation |= campaign_verdict_of(&campaign->tallies[slot]) == CAMPAIGN_VERDICT_VIOLATED;
    }

    size_t count = 0;
    struct campaign_reasons *list = campaign_command_reasons(campaign);
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        /* A violation ends a run early, so it is no news that an input was not used. But the user may believe that a
         * parameter has cured the flaw, and that the cure has failed. */
        bool is_explained = has_violation && reason->kind == CAMPAIGN_REASON_EXCUSED_INPUT;
        bool is_omitted = is_terse && (is_explained || reason->is_restated);
        if (campaign_reason_is_warning(reason) && !is_omitted && count++ < COMMAND_LINES_MAX) {
            (void)snprintf(next_line(out), SCRIPT_TEXT_MAX, "%s: %s", campaign_reason_label(reason),
                           reason->sentence);
        }
    }
    campaign_reasons_free(list);
    return count > COMMAND_LINES_MAX ? count - COMMAND_LINES_MAX : 0;
}

/* Likewise. */
static size_t add_scenario_warnings(const struct campaign *campaign, bool is_terse,
                                    struct campaign_count_lines *out)
{
    size_t count = 0;
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        if (is_terse && campaign_verdict_of(tally) == CAMPAIGN_VERDICT_VIOLATED) {
            continue;
        }

        for (const struct campaign_verdict_reason *reason = NULL;
             campaign_reasons_next(tally->reasons, &reason);) {
            if (campaign_reason_is_warning(reason) && count++ < SCENARIO_LINES_MAX) {
                (void)snprintf(next_line(out), SCRIPT_TEXT_MAX, "%s: \"%.200s\": %s",
                               campaign_reason_label(reason), tally->scenario->name, reason->sentence);
            }
        }
    }
    return count > SCENARIO_LINES_MAX ? count - SCENARIO_LINES_MAX : 0;
}

void campaign_warning_lines(const struct campaign *campaign, bool is_terse, struct campaign_count_lines *out)
{
    out->count = 0;
    size_t omitted_count = add_command_warnings(campaign, is_terse, out);
    omitted_count += add_scenario_warnings(campaign, is_terse, out);
    if (omitted_count > 0) {
        (void)snprintf(next_line(out), SCRIPT_TEXT_MAX, "warning: and %zu more; --json lists them",
                       omitted_count);
    }
}

void campaign_warnings_print(FILE *out, const struct campaign *campaign, bool is_terse)
{
    struct campaign_count_lines lines;
    campaign_warning_lines(campaign, is_terse, &lines);
    for (size_t slot = 0; slot < lines.count; slot++) {
        fprintf(out, "%s\n", lines.items[slot]);
    }
}

void campaign_regression_warnings_print(FILE *out, const struct campaign_changes *changes)
{
    campaign_warnings_print(out, &(struct campaign){.changes = changes}, true);
}
