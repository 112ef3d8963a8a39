/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/text.h"

#include "reports/commands.h"
#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"
#include "sim/check/markup.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

char *report_text_clean(const char *text)
{
    char *clean = sim_allocate(strlen(text) * (sizeof CHECK_UTF8_REPLACEMENT - 1) + 1);
    char *to = clean;
    for (size_t left = strlen(text); left > 0;) {
        const char *written = NULL;
        size_t size = check_markup_character(text, left, &written);
        size_t clean_size = written ? strlen(written) : size;
        memcpy(to, written ? written : text, clean_size);
        to += clean_size;
        text += size;
        left -= size;
    }
    return clean;
}

void report_text_escape(FILE *out, const char *text)
{
    check_markup_put(out, text, strlen(text));
}

void report_text_lines(FILE *out, const char *text)
{
    while (*text != '\0') {
        size_t size = strcspn(text, "\n");
        if (size > 0) {
            check_markup_put(out, text, size);
            fputc('\n', out);
        }
        text += size + (text[size] == '\n');
    }
}

/* What means something to Markdown has a backslash before it. */
void report_text_markdown(FILE *out, const char *text)
{
    char *clean = report_text_clean(text);
    for (const char *at = clean; *at != '\0'; at++) {
        if (strchr("\\`*_[]<>#|~&$@", *at)) {
            fputc('\\', out);
        }
        fputc(*at == '\n' ? ' ' : *at, out);
    }
    free(clean);
}

char *report_text_story(const struct campaign *campaign, const struct campaign_tally *tally,
                        const struct campaign_failure *failure)
{
    struct campaign_text_stream stream;
    struct campaign_printer printer = {.out = campaign_text_open(&stream), .volume = CAMPAIGN_LOUD};
    campaign_print_failure(&printer, &campaign->options->plan, tally, failure);
    char *text = campaign_text_close(&stream);
    char *clean = report_text_clean(text);
    free(text);
    return clean;
}

size_t report_text_unfinished_count(const struct campaign *campaign)
{
    return campaign->undone_count + campaign->gap_count;
}

char *report_text_unfinished(const struct campaign *campaign, size_t slot)
{
    if (slot >= campaign->undone_count) {
        return report_text_clean(campaign->gaps[slot - campaign->undone_count]);
    }
    char line[SCRIPT_TEXT_MAX];
    (void)snprintf(line, sizeof line, "%s of \"%s\"",
                   exhaust_run_name(campaign->undone[slot].scenario, campaign->undone[slot].seed).text,
                   campaign->undone[slot].scenario->name);
    return report_text_clean(line);
}

static const struct campaign_failure *failure_of(const struct campaign *campaign,
                                                 const struct script_scenario *scenario, uint64_t seed)
{
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        const struct campaign_tally *tally = &campaign->tallies[slot];
        for (size_t i = 0; tally->scenario == scenario && i < tally->failure_count; i++) {
            if (tally->failures[i].seed == seed) {
                return &tally->failures[i];
            }
        }
    }
    return NULL;
}

char *report_text_replay(const struct campaign *campaign, const struct script_scenario *scenario,
                         uint64_t seed)
{
    const struct campaign_failure *failure = failure_of(campaign, scenario, seed);
    return report_command_take(campaign_command_replay(&campaign->options->plan, scenario, seed, failure));
}

const char *report_text_kind(enum campaign_failure_kind kind)
{
    switch (kind) {
    case CAMPAIGN_VIOLATED:
        return "violated";
    case CAMPAIGN_SHOWN:
        return "shown";
    case CAMPAIGN_WRONG:
        return "wrong";
    case CAMPAIGN_UNJUDGED:
        return "not judged";
    case CAMPAIGN_PARTED:
        break;
    }
    return "not deterministic";
}

char *report_text_sentence(const struct campaign_failure *failure)
{
    char *line = campaign_failure_line(failure);
    char *clean = report_text_clean(line);
    free(line);
    return clean;
}

char *report_text_failure(const struct campaign_failure *failure)
{
    bool has_judge = failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN;
    const char *lead = has_judge ? check_info(failure->judge)->name : report_text_kind(failure->kind);
    char *line = report_text_sentence(failure);
    size_t size = strlen(lead) + strlen(line) + 3;
    char *text = sim_allocate(size);
    (void)snprintf(text, size, "%s: %s", lead, line);
    free(line);
    char *clean = report_text_clean(text);
    free(text);
    return clean;
}
