/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/findings.h"

#include "sim/base/affixes.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/text.h"
#include "sim/check/finding/others.h"
#include "sim/script/unconfirmed.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Per scenario. Messages that differ in every run must not exhaust memory. */
enum { SIGNATURES_MAX = 256 };

enum group { GROUP_NEW, GROUP_BUG, GROUP_ACCEPTED };

static void write_bug(const struct check_bug *bug, char out[CHECK_SIGNATURE_MAX])
{
    if (bug->id && bug->title && bug->fix) {
        (void)snprintf(out, CHECK_SIGNATURE_MAX, "%.40s: %.100s (%.100s)", bug->id, bug->title, bug->fix);
    } else {
        (void)snprintf(out, CHECK_SIGNATURE_MAX, "%s", bug->id ? bug->id : "");
    }
}

static enum group group_of(const struct campaign_finding *finding)
{
    return finding->is_known ? GROUP_ACCEPTED : finding->bug[0] != '\0' ? GROUP_BUG : GROUP_NEW;
}

static size_t slot_of(const struct campaign_finding *all, size_t count, const struct campaign_finding *one)
{
    size_t slot = 0;
    while (slot < count &&
           (all[slot].is_known != one->is_known || strcmp(all[slot].signature, one->signature) != 0 ||
            strcmp(all[slot].bug, one->bug) != 0)) {
        slot++;
    }
    return slot;
}

static struct campaign_finding *merge(struct campaign_finding **all, size_t *count,
                                      const struct campaign_finding *one)
{
    size_t slot = slot_of(*all, *count, one);
    if (slot == *count) {
        *all = campaign_grow(*all, (*count)++, sizeof *one);
        (*all)[slot] = (struct campaign_finding){.count = 0};
    }
    struct campaign_finding *group = &(*all)[slot];
    uint64_t before = group->count;
    uint64_t first_seed = before == 0 ? one->first_seed : group->first_seed;
    if (before == 0 || one->violation.time_ns < group->violation.time_ns) {
        *group = *one;
    }
    group->count = before + one->count;
    group->first_seed = first_seed;
    return group;
}

static struct check_subject subject_of(const struct campaign_tally *tally)
{
    return (struct check_subject){tally->scenario->name, tally->scenario->file, tally->system};
}

/* Returns the rest of the scenario's tag with that prefix, or NULL. */
static const char *tag_value(const struct script_scenario *scenario, const char *prefix)
{
    for (const char *const *tag = scenario->tags; tag && *tag; tag++) {
        if (sim_starts_with(*tag, prefix)) {
            return *tag + strlen(prefix);
        }
    }
    return NULL;
}

/* A sample of trials is in the scope of its own name, and in that of the scenario which it samples. Likewise, a
 * point is in that of its experiment. */
static struct check_subject origin_of(const struct campaign_tally *tally)
{
    struct check_subject subject = subject_of(tally);
    const char *former_scenario = tag_value(tally->scenario, CAMPAIGN_FORMER_SCENARIO_TAG);
    const char *former_file = tag_value(tally->scenario, CAMPAIGN_FORMER_FILE_TAG);
    if (tally->scenario->exhaust && tally->scenario->exhaust->sampled_scenario) {
        subject.scenario = tally->scenario->exhaust->sampled_scenario;
    } else if (tally->experiment) {
        subject.scenario = tally->experiment;
    } else if (former_scenario && former_file) {
        subject.file = former_file;
        subject.scenario = former_scenario;
    }
    return subject;
}

/* Returns the slot of its group. */
static size_t add_record(struct campaign_tally *tally, uint64_t seed, const struct check_violation *violation,
                         struct check_finding *take_record)
{
    struct campaign_finding one = {.count = 1,
                                   .first_seed = seed,
                                   .scenario = tally->scenario,
                                   .seed = seed,
                                   .violation = *violation,
                                   .record = take_record};
    check_finding_signature(one.record, one.signature);
    write_bug(&one.record->bug, one.bug);
    const struct check_subject subject = subject_of(tally);
    enum check_match match = check_known_accepts(tally->accepted, one.record, &subject);
    if (match == CHECK_MATCH_NONE) {
        const struct check_subject origin = origin_of(tally);
        match = check_known_accepts(tally->accepted, one.record, &origin);
    }
    one.is_known = match != CHECK_MATCH_NONE;
    one.is_known_loosely = match == CHECK_MATCH_RELEASED;
    if (slot_of(tally->findings, tally->finding_count, &one) >= SIGNATURES_MAX) {
        (void)snprintf(one.signature, sizeof one.signature, "%s: *", check_info(violation->judge)->name);
    }
    size_t slot = slot_of(tally->findings, tally->finding_count, &one);
    struct check_finding *earlier = slot < tally->finding_count ? tally->findings[slot].record : NULL;
    const struct campaign_finding *group = merge(&tally->findings, &tally->finding_count, &one);
    check_finding_free(group->record == one.record ? earlier : one.record);
    return slot;
}

const struct campaign_finding *campaign_finding_add(struct campaign_tally *tally, uint64_t seed,
                                                    const struct script_outcome *outcome)
{
    size_t slot = add_record(tally, seed, &outcome->violation, script_outcome_finding(outcome));

    size_t at = 0;
    for (struct check_finding *other = NULL; (other = check_finding_next_other(outcome->finding, &at));) {
        struct check_violation violation = {0};
        check_finding_render(other, &violation);
        (void)add_record(tally, seed, &violation, other);
    }

    for (uint32_t i = 0; outcome->finding && i < outcome->finding->also_count; i++) {
        struct check_violation violation = {0};
        check_finding_render(outcome->finding->also[i], &violation);
        (void)add_record(tally, seed, &violation, check_finding_copy(outcome->finding->also[i]));
    }
    return &tally->findings[slot];
}

static int compare(const void *a, const void *b)
{
    const struct campaign_finding *left = a;
    const struct campaign_finding *right = b;
    if (group_of(left) != group_of(right)) {
        return group_of(left) > group_of(right) ? 1 : -1;
    }
    if (left->count != right->count) {
        return left->count < right->count ? 1 : -1;
    }
    int order = strcmp(left->signature, right->signature);
    return order != 0 ? order : strcmp(left->bug, right->bug);
}

struct campaign_finding *campaign_findings(const struct campaign *campaign, size_t *count)
{
    struct campaign_finding *all = NULL;
    *count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        for (size_t j = 0; j < campaign->tallies[i].finding_count; j++) {
            (void)merge(&all, count, &campaign->tallies[i].findings[j]);
        }
    }
    if (all) {
        qsort(all, *count, sizeof *all, compare);
    }
    return all;
}

const char *campaign_finding_kind(const struct campaign_finding *finding)
{
    static const char *const kinds[] = {"new finding", "known bug", "known finding"};
    return kinds[group_of(finding)];
}

const char *campaign_finding_text(const struct campaign_finding *finding, char out[SCRIPT_TEXT_MAX])
{
    const char *resembled = finding->record->bug.resembles;
    const char *bug = finding->bug;
    (void)snprintf(out, SCRIPT_TEXT_MAX, "%s: %.240s%s%s (%" PRIu64 " run%s; shortest: %s)%s%.240s",
                   campaign_finding_kind(finding), bug, bug[0] != '\0' ? ", as " : "", finding->signature,
                   finding->count, finding->count == 1 ? "" : "s",
                   exhaust_run_name(finding->scenario, finding->seed).text, resembled ? "; resembles " : "",
                   resembled ? resembled : "");
    return out;
}

static bool is_used(const struct campaign_tally *tally, size_t slot)
{
    const struct check_subject subject = subject_of(tally);
    /* The catalogue is not the user's to keep up to date. */
    if (strcmp(tally->accepted->patterns[slot], CHECK_KNOWN_SHIPPED) == 0) {
        return true;
    }
    bool has_match = false;
    for (size_t i = 0; i < tally->finding_count; i++) {
        has_match |= check_finding_matches(tally->findings[i].record, tally->accepted->patterns[slot]) !=
                     CHECK_MATCH_NONE;
    }
    /* A run keeps one finding of each bug, and results of earlier releases only the first of all. */
    for (size_t i = 0; i < tally->limit_count; i++) {
        const struct check_limit *limit = &tally->limits[i].limit;
        has_match |= limit->kind == CHECK_LIMIT_KNOWN &&
                     check_signature_matches(tally->accepted->patterns[slot], limit->text);
    }
    const struct check_subject origin = origin_of(tally);
    return has_match && (check_known_covers(tally->accepted, slot, &subject) ||
                         check_known_covers(tally->accepted, slot, &origin));
}

const char *campaign_unused_entry(const struct campaign *campaign, size_t *slot, unsigned *line)
{
    const struct check_known *known = campaign->tally_count > 0 ? campaign->tallies[0].accepted : NULL;
    for (; known && *slot < known->count; ++*slot) {
        size_t i = 0;
        while (i < campaign->tally_count && !is_used(&campaign->tallies[i], *slot)) {
            i++;
        }
        if (i == campaign->tally_count) {
            *line = known->scopes ? known->scopes[*slot].line : 0;
            return known->patterns[(*slot)++];
        }
    }
    return NULL;
}

uint64_t campaign_known_runs(const struct campaign *campaign)
{
    uint64_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        count += campaign->tallies[i].known;
    }
    return count;
}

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

static bool has_finding(const struct campaign_tally *tally, const struct campaign_finding *finding)
{
    return slot_of(tally->findings, tally->finding_count, finding) < tally->finding_count;
}

/* Prints an entry of --known for each scenario with this finding. Without a scope, it would accept a new failure of any
 * other scenario that has the same symptom, or calls the same function. */
static void print_entries(FILE *out, const struct campaign *campaign, const struct campaign_finding *finding)
{
    const struct campaign_tally *end = campaign->tallies + campaign->tally_count;
    for (const struct campaign_tally *tally = campaign->tallies; tally < end; tally++) {
        const struct check_subject own = origin_of(tally);
        bool needs_entry = has_finding(tally, finding);
        bool has_namesake = false;
        for (const struct campaign_tally *other = campaign->tallies; needs_entry && other < end; other++) {
            if (strcmp(origin_of(other).scenario, own.scenario) != 0) {
                continue;
            }
            bool is_one_fuzzer = tag_value(tally->scenario, CAMPAIGN_FORMER_FILE_TAG) ||
                                 tag_value(other->scenario, CAMPAIGN_FORMER_FILE_TAG);
            if (!is_one_fuzzer && strcmp(other->scenario->file, own.file) != 0) {
                has_namesake = true;
            } else if (other < tally && has_finding(other, finding)) {
                needs_entry = false;
            }
        }

        if (needs_entry) {
            fputs("  ", out);
            print_scope(out, "scenario", own.scenario);
            if (has_namesake) {
                print_scope(out, "file", own.file);
            }
            fprintf(out, "%s\n", finding->signature);
        }
    }
}

void campaign_findings_print(FILE *out, const struct campaign *campaign)
{
    static const char *const headings[] = {
        "new findings (to accept one in a scenario, add its line to a --known file)\n",
        "known bugs (to accept them, add --known shipped)\n", "known findings\n"};
    size_t count = 0;
    struct campaign_finding *all = campaign_findings(campaign, &count);
    for (size_t i = 0; i < count; i++) {
        const struct campaign_finding *finding = &all[i];
        char when[32];
        const char *resembled = finding->record->bug.resembles;
        if (i == 0 || group_of(finding) != group_of(&all[i - 1])) {
            fputs(headings[group_of(finding)], out);
        }
        if (finding->bug[0] != '\0') {
            fprintf(out, "  %s\n  ", finding->bug);
        }
        if (group_of(finding) == GROUP_NEW) {
            print_entries(out, campaign, finding);
        } else {
            fprintf(out, "  %s\n", finding->signature);
        }
        campaign_text_time(finding->violation.time_ns, when);
        fprintf(out, "    %" PRIu64 " run%s; shortest: %s of \"%s\", at %s\n", finding->count,
                finding->count == 1 ? "" : "s", exhaust_run_name(finding->scenario, finding->seed).text,
                finding->scenario->name, when);
        if (finding->is_known_loosely) {
            fputs("    accepted by an earlier release's signature, which other failures may share; use the "
                  "one above\n",
                  out);
        }
        if (resembled) {
            fprintf(out, "    resembles %s\n", resembled);
        }
    }
    const char *heading = "entries of the --known file that matched no finding\n";
    size_t slot = 0;
    unsigned line = 0;
    for (const char *entry; (entry = campaign_unused_entry(campaign, &slot, &line)); heading = "") {
        fprintf(out, "%s  line %u: %s\n", heading, line, entry);
    }
    free(all);
}
