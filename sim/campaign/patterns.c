/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/patterns.h"

#include "sim/base/text.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/script/run/patterns.h"

#include <assert.h>
#include <string.h>

enum { WARNINGS_MAX = 3 };

bool campaign_has_enough_unmatched(const struct campaign_tally *tally, const struct check_evidence *line)
{
    if (line->kind != CHECK_EVIDENCE_UNMATCHED_LINE) {
        return false;
    }

    size_t kept_count = 0;
    const struct check_evidence *kept = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_UNMATCHED_LINE, &kept)) {
        kept_count += strcmp(kept->subject, line->subject) == 0;
    }
    return kept_count >= SCRIPT_UNMATCHED_MAX;
}

static void describe(const struct campaign_tally *tally, const char *name, char out[SCRIPT_TEXT_MAX])
{
    (void)snprintf(out, SCRIPT_TEXT_MAX, "warning: the pattern at %s matched no line in any run", name);

    size_t count = 0;
    const struct check_evidence *line = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_UNMATCHED_LINE, &line)) {
        if (strcmp(line->subject, name) == 0) {
            sim_text_append(out, SCRIPT_TEXT_MAX, "%s \"%s\"", count++ == 0 ? "; the program printed" : ",",
                            line->detail);
        }
    }
    if (count == 0) {
        sim_text_append(out, SCRIPT_TEXT_MAX, "; the program printed none after that call");
    }
    if (strchr(name, '\\')) {
        sim_text_append(out, SCRIPT_TEXT_MAX, ". Lua's patterns have %%d where regular expressions have \\d");
    }
}

void campaign_patterns_add(const struct campaign_tally *tallies, size_t tally_count,
                           struct campaign_count_lines *lines)
{
    /* A failure ends a run early, possibly before the line. */
    uint64_t finished = 0;
    for (size_t slot = 0; slot < tally_count; slot++) {
        finished += tallies[slot].held + tallies[slot].known + tallies[slot].shown;
    }
    if (finished == 0) {
        return;
    }

    size_t idle_count = 0;
    for (size_t slot = 0; slot < tally_count; slot++) {
        const struct check_evidence *pattern = NULL;
        while (campaign_evidence_next(&tallies[slot], CHECK_EVIDENCE_PATTERN, &pattern)) {
            if (campaign_is_first_unused(tallies, tally_count, &tallies[slot], pattern) &&
                ++idle_count <= WARNINGS_MAX) {
                assert(lines->count < CAMPAIGN_COUNT_LINES_MAX);
                describe(&tallies[slot], pattern->subject, lines->items[lines->count++]);
            }
        }
    }

    if (idle_count > WARNINGS_MAX) {
        sim_text_append(lines->items[lines->count - 1], SCRIPT_TEXT_MAX, ". Further such patterns: %zu",
                        idle_count - WARNINGS_MAX);
    }
}

void campaign_patterns_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    struct campaign_count_lines lines = {0};
    campaign_patterns_add(tallies, tally_count, &lines);
    for (size_t i = 0; i < lines.count; i++) {
        fprintf(out, "%s\n", lines.items[i]);
    }
}
