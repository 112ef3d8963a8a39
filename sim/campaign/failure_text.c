/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/failure_text.h"

#include "sim/base/affixes.h"
#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/verdicts/remedies.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/check/finding/cause.h"
#include "sim/check/finding/prose.h"
#include "sim/check/verdict.h"
#include "sim/script/unconfirmed.h"

#include <stdlib.h>
#include <string.h>

static void append(char *line, size_t capacity, const char *before, const char *text)
{
    if (text[0] != '\0') {
        sim_text_append_item(line, capacity, before, "%s", text);
    }
}

/* Moves what follows the rule and its message to the details, except for a note that the cause repeats. */
static void split(const struct check_finding *finding, struct check_violation *head,
                  struct campaign_failure_text *out)
{
    struct check_finding part = *finding;
    part.note_count = 0;
    if (finding->rule && finding->detail && !strstr(finding->detail, CHECK_LAST_OUTPUT)) {
        part.detail = NULL;
        append(out->details, sizeof out->details, "", finding->detail + strspn(finding->detail, ":;, "));
    }
    check_finding_render(&part, head);
    for (uint32_t slot = 0; slot < finding->note_count; slot++) {
        if (!sim_ends_with(out->cause, finding->notes[slot])) {
            append(out->details, sizeof out->details, "; ", finding->notes[slot]);
        }
    }
}

static void fill_breach(const struct check_finding *finding, struct campaign_failure_text *out)
{
    struct check_broken_rule rule;
    out->breach[0] = out->breached_rule[0] = out->other_breaches[0] = '\0';
    if (check_finding_broken_rule(finding, &rule)) {
        append(out->breach, sizeof out->breach, "", rule.cause);
        append(out->breached_rule, sizeof out->breached_rule, "", rule.text);
        append(out->other_breaches, sizeof out->other_breaches, "", rule.others);
    }
}

static void fill(const char *sentence, const struct check_finding *finding, bool is_unjudged,
                 struct campaign_failure_text *out)
{
    const char *cause = finding ? check_finding_cause(finding) : NULL;
    out->rule[0] = out->cause[0] = out->details[0] = out->doubt[0] = '\0';
    fill_breach(finding, out);
    if (!finding || (!cause && !is_unjudged)) {
        append(out->rule, sizeof out->rule, "", sentence);
        return;
    }
    struct check_violation head;
    check_finding_render(finding, &head);
    if (cause) {
        append(out->cause, sizeof out->cause, "", cause);
        split(finding, &head, out);
    }
    if (is_unjudged) {
        append(out->rule, sizeof out->rule, "", check_info(finding->checker)->name);
        (void)snprintf(out->doubt, sizeof out->doubt, "%.*s",
                       (int)script_unconfirmed_reason_size(sentence, finding), sentence);
    }
    append(out->rule, sizeof out->rule, ": ", head.sentence);
}

static void name_clients(const struct campaign_failure *failure, char *part, size_t capacity)
{
    char *named = campaign_client_names_in_finding(failure, part);
    (void)snprintf(part, capacity, "%s", named);
    free(named);
}

void campaign_failure_text(const struct campaign_failure *failure, struct campaign_failure_text *out)
{
    bool has_finding = failure->kind != CAMPAIGN_WRONG && failure->kind != CAMPAIGN_PARTED;
    fill(failure->sentence, has_finding ? failure->finding : NULL, failure->kind == CAMPAIGN_UNJUDGED, out);
    name_clients(failure, out->rule, sizeof out->rule);
    name_clients(failure, out->cause, sizeof out->cause);
    name_clients(failure, out->details, sizeof out->details);
}

void campaign_outcome_text(const struct script_outcome *outcome, struct campaign_failure_text *out)
{
    fill(outcome->verdict == SCRIPT_VIOLATED ? outcome->violation.sentence : outcome->error, outcome->finding,
         outcome->verdict == SCRIPT_UNJUDGED, out);
}

void campaign_failure_text_print_cause(FILE *out, const char *indent,
                                       const struct campaign_failure_text *text)
{
    if (text->cause[0] != '\0') {
        fprintf(out, "%slikely cause: %s\n", indent, text->cause);
    }
    if (text->details[0] != '\0') {
        fprintf(out, "%sdetails: %s\n", indent, text->details);
    }
    if (text->breach[0] != '\0') {
        fprintf(out, "%scause: %s\n%srule:  %s\n", indent, text->breach, indent, text->breached_rule);
    }
}

char *campaign_failure_line(const struct campaign_failure *failure)
{
    struct campaign_failure_text text;
    const size_t capacity = sizeof text + 80;
    char *line = sim_allocate(capacity);
    campaign_failure_text(failure, &text);
    (void)snprintf(line, capacity, "%s%s", text.doubt[0] != '\0' ? CHECK_UNCONFIRMED : "", text.rule);
    append(line, capacity, "; likely cause: ", text.cause);
    append(line, capacity, "; details: ", text.details);
    append(line, capacity, "; cause: ", text.breach);
    append(line, capacity, " Rule: ", text.breached_rule);
    append(line, capacity, "; unconfirmed because ", text.doubt);
    return line;
}

static void print_breach(FILE *out, const struct campaign_failure_text *text)
{
    const int indent = (int)strlen("cause: ");
    if (text->other_breaches[0] != '\0') {
        sim_console_print(out, indent, "also broken: %s", text->other_breaches);
    }
    if (text->breach[0] != '\0') {
        sim_console_print(out, indent, "cause: %s", text->breach);
        sim_console_print(out, indent, "rule:  %s", text->breached_rule);
    }
}

void campaign_failure_text_print(FILE *out, const struct campaign_failure *failure,
                                 const struct campaign_failure_text *text)
{
    const char *checker = "";
    const char *lead = ": ";
    switch (failure->kind) {
    case CAMPAIGN_VIOLATED:
    case CAMPAIGN_SHOWN:
        checker = check_info(failure->judge)->name;
        break;
    case CAMPAIGN_WRONG:
        lead = sim_starts_with(text->rule, CHECK_INPUT_ERROR) ? "" : "script error: ";
        break;
    case CAMPAIGN_UNJUDGED:
        lead = failure->finding ? CHECK_UNCONFIRMED : "not judged: ";
        break;
    case CAMPAIGN_PARTED:
        lead = "not deterministic: ";
        break;
    }

    int indent = strchr(text->rule, '\n') ? 0 : 2; /* A text of several lines has its own layout. */
    sim_console_print(out, indent, "%s%s%s", checker, lead, text->rule);
    if (text->cause[0] != '\0') {
        sim_console_print(out, indent, "likely cause: %s", text->cause);
    }
    if (text->details[0] != '\0') {
        sim_console_print(out, indent, "details: %s", text->details);
    }
    print_breach(out, text);
}

void campaign_failure_print_stacks(FILE *out, const struct campaign_failure *failure)
{
    if (failure->stacks) {
        fprintf(out, "stacks at the end, in brief; replay --stacks prints them whole\n%s", failure->stacks);
    }
}

void campaign_failure_print_remarks(FILE *out, const struct campaign_failure *failure,
                                    const struct campaign_failure_text *text)
{
    if (text->doubt[0] != '\0') {
        (void)sim_console_print(out, 0, "not judged: %s", text->doubt);
    }
    campaign_remedy_print(out, 0, failure->remedy);
}
