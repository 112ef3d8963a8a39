/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/finding_list.h"

#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct list {
    FILE *out;
    const struct campaign *campaign;
    struct campaign_finding *all;
    size_t count;
};

/* A wildcard stands for what a scope cannot contain: its closing bracket, a line break, and spaces at its ends. */
static void print_scope(FILE *out, const char *kind, const char *name)
{
    fprintf(out, "[%s: %s", kind, name[0] == '\0' ? "*" : "");
    for (const char *at = name; *at != '\0'; at++) {
        bool is_trimmed = *at == ' ' && (at == name || at[1] == '\0');
        bool is_unwritable = *at == ']' || (unsigned char)*at < ' ' || is_trimmed;
        fputc(is_unwritable ? '*' : *at, out);
    }
    fputs("] ", out);
}

/* Prints an entry of --known for each scenario with this finding. Without a scope, it would accept a new failure of any
 * other scenario that has the same symptom, or calls the same function. */
static void print_symptom_entries(FILE *out, const struct campaign *campaign,
                                  const struct campaign_finding *finding)
{
    const struct campaign_tally *end = campaign->tallies + campaign->tally_count;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end; tally++) {
        const struct check_subject own = campaign_origin_of(tally);
        bool needs_entry = campaign_has_finding(tally, finding);
        bool has_namesake = false;
        for (const struct campaign_tally *other = campaign->tallies; needs_entry && other < end; other++) {
            if (strcmp(campaign_origin_of(other).scenario, own.scenario) != 0) {
                continue;
            }
            bool is_one_fuzzer = campaign_tag_value(tally->scenario, CAMPAIGN_FORMER_FILE_TAG) ||
                                 campaign_tag_value(other->scenario, CAMPAIGN_FORMER_FILE_TAG);
            if (!is_one_fuzzer && strcmp(other->scenario->file, own.file) != 0) {
                has_namesake = true;
            } else if (other < tally && campaign_has_finding(other, finding)) {
                needs_entry = false;
            }
        }

        if (needs_entry) {
            fputs("  ", out);
            print_scope(out, "scenario", own.scenario);
            if (has_namesake) {
                print_scope(out, "file", own.file);
            }
            if (finding->cause[0] != '\0') {
                print_scope(out, "cause", finding->cause);
            }
            fprintf(out, "%s\n", finding->signature);
        }
    }
}

/* A cause is the same bug in every scenario, and with every symptom. */
static void print_cause_entry(FILE *out, const struct campaign_finding *finding)
{
    fprintf(out, "  [scenario: *] [cause: %s] *\n", finding->cause);
}

void campaign_finding_print_entries(FILE *out, const struct campaign *campaign,
                                    const struct campaign_finding *finding)
{
    if (finding->bug[0] != '\0') {
        fputs("  " CHECK_KNOWN_SHIPPED "\n", out);
    } else if (campaign_names_cause(finding)) {
        print_cause_entry(out, finding);
    } else {
        print_symptom_entries(out, campaign, finding);
    }
}

static bool share_cause(const struct campaign_finding *a, const struct campaign_finding *b)
{
    return campaign_names_cause(a) && strcmp(a->cause, b->cause) == 0 && strcmp(a->bug, b->bug) == 0 &&
           a->is_known == b->is_known;
}

static void print_damage(FILE *out, const struct check_finding *record)
{
    const struct check_operand *damaged = check_finding_operand(record, "damaged");
    const struct check_operand *since = check_finding_operand(record, "damaged_at");
    if (damaged && since) {
        char when[32];
        campaign_text_time((uint64_t)since->number, when);
        fprintf(out, "    in that run, the bug damaged %.*s at %s; its later failures count as this bug\n",
                (int)damaged->bytes.size, (const char *)damaged->bytes.data, when);
    }
}

static void print_runs(FILE *out, const struct campaign_finding *finding)
{
    char when[32];
    campaign_text_time(finding->violation.time_ns, when);
    fprintf(out, "    %" PRIu64 " run%s; shortest: %s of \"%s\", at %s\n", finding->count,
            finding->count == 1 ? "" : "s", exhaust_run_name(finding->scenario, finding->seed).text,
            finding->scenario->name, when);

    if (campaign_doubts_cause(finding) && finding->bug[0] == '\0') {
        fprintf(out, "    possibly caused by: %s\n", finding->cause);
    }
    print_damage(out, finding->record);
    if (finding->record->bug.resembles) {
        fprintf(out, "    resembles %s\n", finding->record->bug.resembles);
    }
}

/* Prints all symptoms of a cause, unless an earlier finding has done so. */
static void print_cause(const struct list *list, const struct campaign_finding *finding)
{
    for (const struct campaign_finding *earlier = list->all; earlier < finding; earlier++) {
        if (share_cause(earlier, finding)) {
            return;
        }
    }

    if (finding->is_known) {
        fprintf(list->out, "  cause: %s\n", finding->cause);
    } else {
        print_cause_entry(list->out, finding);
    }
    for (const struct campaign_finding *same = finding; same < list->all + list->count; same++) {
        if (share_cause(same, finding)) {
            fprintf(list->out, "    %s\n", same->signature);
            print_runs(list->out, same);
        }
    }
}

static bool share_bug(const struct campaign_finding *a, const struct campaign_finding *b)
{
    return strcmp(a->bug, b->bug) == 0 && campaign_finding_group(a) == campaign_finding_group(b);
}

/* A run can show the causes of several bugs for one failure, which is then listed under each. */
static void print_earlier_bug(const struct list *list, const struct campaign_finding *finding)
{
    for (const struct campaign_finding *other = list->all; other < finding; other++) {
        bool is_same_run = other->scenario == finding->scenario && other->seed == finding->seed;
        bool is_same_failure = is_same_run && other->violation.time_ns == finding->violation.time_ns &&
                               strcmp(other->signature, finding->signature) == 0;
        if (is_same_failure && other->record->bug.id && !share_bug(other, finding)) {
            fprintf(list->out, "    that failure is also listed under %s, since the run shows both causes\n",
                    other->record->bug.id);
            return;
        }
    }
}

/* Prints all symptoms of a catalogued bug, unless an earlier finding has done so. */
static void print_bug(const struct list *list, const struct campaign_finding *finding)
{
    for (const struct campaign_finding *earlier = list->all; earlier < finding; earlier++) {
        if (share_bug(earlier, finding)) {
            return;
        }
    }

    fprintf(list->out, "  %s\n", finding->bug);
    for (const struct campaign_finding *same = finding; same < list->all + list->count; same++) {
        if (share_bug(same, finding)) {
            fprintf(list->out, "    %s\n", same->signature);
            print_runs(list->out, same);
            print_earlier_bug(list, same);
        }
    }
}

static void print_finding(const struct list *list, const struct campaign_finding *finding)
{
    if (finding->bug[0] != '\0') {
        print_bug(list, finding);
        return;
    }
    if (campaign_names_cause(finding)) {
        print_cause(list, finding);
        return;
    }

    if (finding->is_known) {
        fprintf(list->out, "  %s\n", finding->signature);
    } else {
        print_symptom_entries(list->out, list->campaign, finding);
    }
    print_runs(list->out, finding);
}

/* --- entries that accept too much, or nothing --- */

static bool is_accepted_by(const struct list *list, size_t slot, const struct campaign_finding *finding)
{
    for (size_t i = 0; finding->is_known && i < list->campaign->tally_count; i++) {
        const struct campaign_tally *tally = &list->campaign->tallies[i];
        if (campaign_has_finding(tally, finding) && campaign_entry_accepts(tally, slot, finding)) {
            return true;
        }
    }
    return false;
}

/* Whether the entry accepts the finding, and no earlier one with its cause. */
static bool is_first_of_cause(const struct list *list, size_t slot, const struct campaign_finding *finding)
{
    for (const struct campaign_finding *earlier = list->all; earlier < finding; earlier++) {
        if (strcmp(earlier->cause, finding->cause) == 0 && is_accepted_by(list, slot, earlier)) {
            return false;
        }
    }
    return campaign_names_cause(finding) && is_accepted_by(list, slot, finding);
}

static void warn_if_wide(const struct list *list, size_t slot)
{
    const struct campaign_finding *end = list->all + list->count;
    struct campaign_entry entry;
    campaign_entry_get(campaign_known_of(list->campaign), slot, &entry);
    size_t cause_count = 0;
    for (const struct campaign_finding *finding = list->all; finding < end; finding++) {
        cause_count += is_first_of_cause(list, slot, finding);
    }
    if (cause_count < 2 || strcmp(entry.pattern, CHECK_KNOWN_SHIPPED) == 0) {
        return;
    }

    fprintf(list->out,
            "warning: --known: %s accepts findings of %zu causes. Replace it with the lines of the bugs "
            "that you know:\n",
            entry.place, cause_count);
    for (const struct campaign_finding *finding = list->all; finding < end; finding++) {
        if (is_first_of_cause(list, slot, finding)) {
            print_cause_entry(list->out, finding);
        } else if (!campaign_names_cause(finding) && is_accepted_by(list, slot, finding)) {
            print_symptom_entries(list->out, list->campaign, finding);
        }
    }
}

static void print_unused_entries(const struct list *list)
{
    const char *heading = "entries of the --known file that matched no finding\n";
    struct campaign_entry entry;
    for (size_t slot = 0; campaign_unused_entry(list->campaign, &slot, &entry); heading = "") {
        fprintf(list->out, "%s  %s: %s\n", heading, entry.place, entry.text);
    }
}

void campaign_findings_print(FILE *out, const struct campaign *campaign)
{
    static const char *const headings[] = {
        [CAMPAIGN_GROUP_NEW] = "new findings (to accept one in a scenario, add its line to a --known file)\n",
        [CAMPAIGN_GROUP_BUG] = "known bugs (to accept them, add --known shipped)\n",
        [CAMPAIGN_GROUP_ACCEPTED] = "known findings\n"};
    struct list list = {.out = out, .campaign = campaign};
    list.all = campaign_findings(campaign, &list.count);
    for (size_t i = 0; i < list.count; i++) {
        enum campaign_finding_group group = campaign_finding_group(&list.all[i]);
        if (i == 0 || group != campaign_finding_group(&list.all[i - 1])) {
            fputs(headings[group], out);
        }
        print_finding(&list, &list.all[i]);
    }

    const struct check_known *known = campaign_known_of(campaign);
    for (size_t slot = 0; known && list.count > 0 && slot < known->count; slot++) {
        warn_if_wide(&list, slot);
    }
    print_unused_entries(&list);
    free(list.all);
}
