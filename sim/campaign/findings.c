/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/findings.h"

#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/tags.h"
#include "sim/campaign/text.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/check/finding/others.h"
#include "sim/script/unconfirmed.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Per scenario. Messages that differ in every run must not exhaust memory. */
enum { SIGNATURES_MAX = 256 };

static void write_bug(const struct check_bug *bug, char out[CHECK_SIGNATURE_MAX])
{
    if (bug->id && bug->title && bug->fix) {
        (void)snprintf(out, CHECK_SIGNATURE_MAX, "%.40s: %.100s (%.100s)", bug->id, bug->title, bug->fix);
    } else {
        (void)snprintf(out, CHECK_SIGNATURE_MAX, "%s", bug->id ? bug->id : "");
    }
}

enum campaign_finding_group campaign_finding_group(const struct campaign_finding *finding)
{
    if (finding->is_known) {
        return CAMPAIGN_GROUP_ACCEPTED;
    }
    if (finding->bug[0] != '\0') {
        return CAMPAIGN_GROUP_BUG;
    }
    return CAMPAIGN_GROUP_NEW;
}

static bool is_same_group(const struct campaign_finding *a, const struct campaign_finding *b)
{
    return a->is_known == b->is_known && strcmp(a->signature, b->signature) == 0 &&
           strcmp(a->bug, b->bug) == 0 && strcmp(a->cause, b->cause) == 0 &&
           campaign_doubts_cause(a) == campaign_doubts_cause(b);
}

static size_t slot_of(const struct campaign_finding *all, size_t count, const struct campaign_finding *one)
{
    size_t slot = 0;
    while (slot < count && !is_same_group(&all[slot], one)) {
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

bool campaign_has_finding(const struct campaign_tally *tally, const struct campaign_finding *finding)
{
    return slot_of(tally->findings, tally->finding_count, finding) < tally->finding_count;
}

const char *campaign_tag_value(const struct script_scenario *scenario, const char *prefix)
{
    for (const char *const *tag = scenario->tags; tag && *tag; tag++) {
        if (sim_starts_with(*tag, prefix)) {
            return *tag + strlen(prefix);
        }
    }
    return NULL;
}

struct check_subject campaign_origin_of(const struct campaign_tally *tally)
{
    struct check_subject subject = subject_of(tally);
    const char *former_scenario = campaign_tag_value(tally->scenario, CAMPAIGN_FORMER_SCENARIO_TAG);
    const char *former_file = campaign_tag_value(tally->scenario, CAMPAIGN_FORMER_FILE_TAG);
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
    const char *cause = check_finding_cause_name(one.record);
    (void)snprintf(one.cause, sizeof one.cause, "%s", cause ? cause : "");

    const struct check_subject subject = subject_of(tally);
    const struct check_subject origin = campaign_origin_of(tally);
    one.is_known = check_known_accepts(tally->accepted, one.record, &subject) ||
                   check_known_accepts(tally->accepted, one.record, &origin);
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
    if (campaign_finding_group(left) != campaign_finding_group(right)) {
        return campaign_finding_group(left) > campaign_finding_group(right) ? 1 : -1;
    }
    if (left->count != right->count) {
        return left->count < right->count ? 1 : -1;
    }
    int order = strcmp(left->signature, right->signature);
    if (order == 0) {
        order = strcmp(left->bug, right->bug);
    }
    if (order == 0) {
        order = strcmp(left->cause, right->cause);
    }
    if (order == 0) {
        order = campaign_doubts_cause(left) - campaign_doubts_cause(right);
    }
    return order;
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

bool campaign_names_cause(const struct campaign_finding *finding)
{
    return finding->cause[0] != '\0' && strcmp(finding->cause, CHECK_NO_CAUSE) != 0 &&
           !campaign_doubts_cause(finding);
}

bool campaign_doubts_cause(const struct campaign_finding *finding)
{
    return check_finding_cause_is_doubtful(finding->record);
}

const char *campaign_finding_kind(const struct campaign_finding *finding)
{
    static const char *const kinds[] = {"new finding", "known bug", "known finding"};
    return kinds[campaign_finding_group(finding)];
}

const char *campaign_finding_text(const struct campaign_finding *finding, char out[SCRIPT_TEXT_MAX])
{
    const char *resembled = finding->record->bug.resembles;
    char name[CHECK_SIGNATURE_MAX] = "";
    if (finding->bug[0] != '\0') {
        (void)snprintf(name, sizeof name, "%.240s, as ", finding->bug);
    } else if (campaign_names_cause(finding)) {
        (void)snprintf(name, sizeof name, "%s, as ", finding->cause);
    } else if (campaign_doubts_cause(finding)) {
        (void)snprintf(name, sizeof name, "possibly %s, as ", finding->cause);
    }

    (void)snprintf(out, SCRIPT_TEXT_MAX, "%s: %s%s (%" PRIu64 " run%s; shortest: %s)%s%.240s",
                   campaign_finding_kind(finding), name, finding->signature, finding->count,
                   finding->count == 1 ? "" : "s", exhaust_run_name(finding->scenario, finding->seed).text,
                   resembled ? "; resembles " : "", resembled ? resembled : "");
    return out;
}

static bool is_in_scope(const struct campaign_tally *tally, size_t slot)
{
    const struct check_subject subject = subject_of(tally);
    const struct check_subject origin = campaign_origin_of(tally);
    return check_known_covers(tally->accepted, slot, &subject) ||
           check_known_covers(tally->accepted, slot, &origin);
}

bool campaign_entry_accepts(const struct campaign_tally *tally, size_t slot,
                            const struct campaign_finding *finding)
{
    return is_in_scope(tally, slot) && check_known_matches(tally->accepted, slot, finding->record);
}

static bool is_used(const struct campaign_tally *tally, size_t slot)
{
    /* The catalogue is not the user's to keep up to date. */
    const char *pattern = tally->accepted->patterns[slot];
    if (strcmp(pattern, CHECK_KNOWN_SHIPPED) == 0) {
        return true;
    }
    for (size_t i = 0; i < tally->finding_count; i++) {
        if (campaign_entry_accepts(tally, slot, &tally->findings[i])) {
            return true;
        }
    }

    /* A run keeps one finding of each bug, and results of earlier releases only the first of all. */
    bool has_cause = tally->accepted->scopes && tally->accepted->scopes[slot].cause;
    for (size_t i = 0; !has_cause && i < tally->limit_count; i++) {
        const struct check_limit *limit = &tally->limits[i].limit;
        if (limit->kind == CHECK_LIMIT_KNOWN && check_signature_matches(pattern, limit->text)) {
            return is_in_scope(tally, slot);
        }
    }
    return false;
}

const struct check_known *campaign_known_of(const struct campaign *campaign)
{
    return campaign->tally_count > 0 ? campaign->tallies[0].accepted : NULL;
}

void campaign_entry_get(const struct check_known *known, size_t slot, struct campaign_entry *out)
{
    *out = (struct campaign_entry){.path = "", .pattern = known->patterns[slot]};
    bool has_several_files = false;
    if (known->scopes) {
        out->path = known->scopes[slot].path;
        out->line = known->scopes[slot].line;
        out->cause = known->scopes[slot].cause;
        has_several_files = strcmp(known->scopes[0].path, known->scopes[known->count - 1].path) != 0;
    }

    sim_text_append(out->place, sizeof out->place, "line %u", out->line);
    if (has_several_files) {
        sim_text_append(out->place, sizeof out->place, " of %s", out->path);
    }
    if (out->cause) {
        sim_text_append(out->text, sizeof out->text, "[cause: %s] ", out->cause);
    }
    sim_text_append(out->text, sizeof out->text, "%s", out->pattern);
}

bool campaign_unused_entry(const struct campaign *campaign, size_t *slot, struct campaign_entry *out)
{
    const struct check_known *known = campaign_known_of(campaign);
    for (; known && *slot < known->count; ++*slot) {
        size_t i = 0;
        while (i < campaign->tally_count && !is_used(&campaign->tallies[i], *slot)) {
            i++;
        }
        if (i == campaign->tally_count) {
            campaign_entry_get(known, (*slot)++, out);
            return true;
        }
    }
    return false;
}

uint64_t campaign_known_runs(const struct campaign *campaign)
{
    uint64_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        count += campaign->tallies[i].known;
    }
    return count;
}

static void add_seed(uint64_t **seeds, size_t *count, uint64_t seed)
{
    for (size_t slot = 0; slot < *count; slot++) {
        if ((*seeds)[slot] == seed) {
            return;
        }
    }
    *seeds = campaign_grow(*seeds, *count, sizeof seed);
    (*seeds)[(*count)++] = seed;
}

uint64_t *campaign_failed_seeds(const struct campaign *campaign, size_t *count)
{
    uint64_t *seeds = NULL;
    *count = 0;
    size_t finding_count = 0;
    struct campaign_finding *findings = campaign_findings(campaign, &finding_count);
    for (size_t i = 0; i < finding_count && !findings[i].is_known; i++) {
        add_seed(&seeds, count, exhaust_seed_of(findings[i].scenario, findings[i].seed));
    }
    free(findings);

    for (const struct campaign_tally *tally = campaign->tallies;
         tally < campaign->tallies + campaign->tally_count; tally++) {
        for (size_t i = 0; i < tally->unsettled_count && i < CAMPAIGN_SEEDS_MAX; i++) {
            add_seed(&seeds, count, exhaust_seed_of(tally->scenario, tally->unsettled_runs[i]));
        }
    }
    return seeds;
}
