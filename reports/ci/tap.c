/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/ci/reason.h"
#include "reports/commands.h"
#include "reports/regressions.h"
#include "reports/report.h"
#include "reports/text.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/verdicts/command_reasons.h"
#include "sim/campaign/not_run.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/verdict.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A description ends at '#', and a backslash quotes it. */
static void print_description(FILE *out, const char *text)
{
    char *clean = report_text_clean(text);
    for (const char *at = clean; *at != '\0'; at++) {
        if (*at == '#' || *at == '\\') {
            fputc('\\', out);
        }
        fputc(*at == '\n' ? ' ' : *at, out);
    }
    free(clean);
}

/* A string in YAML's double quotes. */
static void print_string(FILE *out, const char *key, const char *text)
{
    fprintf(out, "  %s: \"", key);
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '"' || *at == '\\') {
            fputc('\\', out);
        }
        if (*at == '\n') {
            fputs("\\n", out);
        } else {
            fputc(*at, out);
        }
    }
    fputs("\"\n", out);
}

/* The first reason that is no demand becomes the message, unless a run has failed. */
static void print_failing_reasons(FILE *out, const struct campaign_tally *tally, const struct campaign_failure *shown)
{
    size_t count = shown != NULL;
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(tally->reasons, &reason);) {
        if (!campaign_reason_fails(reason) || (shown && reason->failure == shown)) {
            continue;
        }

        char key[40] = "message";
        if (campaign_reason_row(reason->kind)->form == CAMPAIGN_FORM_DEMAND) {
            (void)snprintf(key, sizeof key, "unmet_%zu", reason->demand_slot + 1);
        } else if (++count > 1) {
            (void)snprintf(key, sizeof key, "message_%zu", count);
        }
        char *what = report_reason_text(reason);
        print_string(out, key, what);
        free(what);
    }
}

static void print_failure(FILE *out, const struct campaign *campaign, const struct campaign_tally *tally)
{
    const struct campaign_failure *failure = report_main_failure(tally);
    fprintf(out, "  ---\n");
    if (failure) {
        char *what = report_text_failure(failure);
        char *replay = report_text_replay(campaign, tally->scenario, failure->seed);
        print_string(out, "message", what);
        fprintf(out, "  seed: %" PRIu64 "\n", exhaust_seed_of(tally->scenario, failure->seed));
        print_string(out, "replay", replay);
        free(what);
        free(replay);
    }
    print_failing_reasons(out, tally, failure);
    char *unmet_replay = failure ? NULL : report_next_step(&campaign->options->plan, tally, NULL, CAMPAIGN_STEP_REPLAY);
    if (unmet_replay) {
        print_string(out, "replay", unmet_replay);
    }
    free(unmet_replay);
    const struct campaign_verdict_reason *missing = campaign_reasons_find(tally->reasons, CAMPAIGN_REASON_MISSING_SEEDS);
    if (missing) {
        print_string(out, "incomplete", missing->sentence);
    }
    fprintf(out, "  ...\n");
}

/* A reason that fails no test is a comment. */
static void print_remarks(FILE *out, const struct campaign_reasons *list)
{
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (!campaign_reason_fails(reason) && !reason->is_restated && reason->kind != CAMPAIGN_REASON_MISSING_SEEDS) {
            char *what = report_reason_text(reason);
            for (char *end = strchr(what, '\n'); end; end = strchr(end, '\n')) {
                *end = ' ';
            }
            fprintf(out, "# %s: %s\n", campaign_reason_label(reason), what);
            free(what);
        }
    }
}

/* Regressions have a test of their own, and an unfinished campaign bails out. */
static bool is_own_test(const struct campaign_objection *objection)
{
    return objection->kind != CAMPAIGN_OBJECTION_REGRESSION && objection->kind != CAMPAIGN_OBJECTION_UNFINISHED;
}

static void print_objections(FILE *out, const struct campaign_conclusion *conclusion, size_t number)
{
    for (size_t i = 0; i < conclusion->objection_count; i++) {
        const struct campaign_objection *objection = &conclusion->objections[i];
        if (is_own_test(objection)) {
            fprintf(out, "not ok %zu - %s\n  ---\n", ++number, objection->requirement);
            print_string(out, "message", objection->sentence);
            fputs("  ...\n", out);
        }
    }
}

void report_tap(const struct campaign *campaign, FILE *out)
{
    bool has_failure = false;
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    size_t fixed_count = campaign->tally_count + (campaign->changes != NULL);
    size_t test_count = fixed_count;
    for (size_t i = 0; i < conclusion.objection_count; i++) {
        test_count += is_own_test(&conclusion.objections[i]);
    }
    fprintf(out, "TAP version 13\n1..%zu\n", test_count);
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        enum campaign_verdict verdict = campaign_verdict_of(tally);
        bool is_foreign = verdict == CAMPAIGN_VERDICT_NOT_FIT;
        bool is_skipped = (verdict == CAMPAIGN_VERDICT_NOT_RUN && !tally->is_incomplete) || is_foreign;
        bool is_accepted = verdict == CAMPAIGN_VERDICT_HELD || verdict == CAMPAIGN_VERDICT_KNOWN;
        bool is_good = is_skipped || (is_accepted && !tally->is_incomplete);
        has_failure = has_failure || !is_good;
        fprintf(out, "%s %zu - ", is_good ? "ok" : "not ok", i + 1);
        print_description(out, tally->scenario->file);
        fprintf(out, ": ");
        print_description(out, tally->scenario->name);
        if (tally->known > 0) {
            fprintf(out, " # %" PRIu64 " of %" PRIu64 " runs had known findings", tally->known, tally->runs);
        }
        if (is_good && tally->known == 0 && campaign_is_untested(tally)) {
            fputs(" # SKIP not tested", out);
        }
        if (is_skipped) {
            fputs(" # SKIP not run: ", out);
            print_description(out, campaign_why_not_run(tally));
        }
        fputc('\n', out);
        if (!is_good) {
            print_failure(out, campaign, tally);
        }
        print_remarks(out, tally->reasons);
        for (size_t j = 0; j < tally->limit_count; j++) {
            char limit[SCRIPT_TEXT_MAX];
            fprintf(out, "# %s\n", campaign_limit_text(&tally->limits[j], limit));
        }
    }
    if (campaign->changes) {
        report_regressions_tap(campaign->changes, campaign->tally_count + 1, out);
    }
    print_objections(out, &conclusion, fixed_count);
    struct campaign_reasons *of_command = campaign_command_reasons(campaign);
    print_remarks(out, of_command);
    campaign_reasons_free(of_command);
    if (!has_failure && campaign->gap_count > 0) {
        fputs("Bail out! ", out);
        print_description(out, campaign->gaps[0]);
        fputc('\n', out);
    }
}
