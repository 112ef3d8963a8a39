/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/claims.h"

#include "sim/base/compare.h"
#include "sim/base/console.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/units.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/reasons.h"
#include "sim/script/claims.h"

#include <stdlib.h>
#include <string.h>

static const struct campaign_promise promises[] = {
#define CLAIM(id, promise, without, on_model, on_both) {id, promise, without, {on_model, on_both}},
#include "sim/campaign/claims.def"
};

static const struct campaign_correction corrections[] = {
#define CLAIM(...)
#define CORRECTED(...) {__VA_ARGS__},
#include "sim/campaign/claims.def"
};

enum { PROMISES = sizeof promises / sizeof promises[0] };

const struct campaign_promise *campaign_promise(size_t slot)
{
    return slot < PROMISES ? &promises[slot] : NULL;
}

/* Its place in the documentation; PROMISES when it is not there. */
static size_t place_of(const char *id)
{
    size_t place = 0;
    while (place < PROMISES && strcmp(promises[place].id, id) != 0) {
        place++;
    }
    return place;
}

/* Negative, zero or positive: the order of two claims. */
static int compare(const char *a, const char *b)
{
    size_t left = place_of(a);
    size_t right = place_of(b);
    if (left != right) {
        return left < right ? -1 : 1;
    }
    return strcmp(a, b);
}

bool campaign_claim_is_carried(const struct script_scenario *scenario, const char *claim)
{
    return sim_is_listed(claim, scenario->claims);
}

bool campaign_claim_is_measured(const struct script_scenario *scenario, const char *claim, const char *metric)
{
    size_t size = strlen(claim);
    if (!scenario->measures) {
        return true;
    }
    for (const char *const *at = scenario->measures; *at; at++) {
        /* "claim metric" */
        if (strncmp(*at, claim, size) == 0 && (*at)[size] == ' ' && strcmp(*at + size + 1, metric) == 0) {
            return true;
        }
    }
    return false;
}

struct campaign_metric campaign_claim_pool(const struct campaign *campaign, const char *claim, const char *metric)
{
    struct campaign_metric all = {0};
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct script_scenario *scenario = campaign->tallies[i].scenario;
        const struct campaign_metric *some = campaign_tally_metric(&campaign->tallies[i], metric);
        if (some && campaign_claim_is_carried(scenario, claim) &&
            campaign_claim_is_measured(scenario, claim, metric)) {
            all.name = some->name;
            all.declared = some->declared;
            all.values = sim_resize(all.values, (all.count + some->count) * sizeof all.values[0]);
            memcpy(all.values + all.count, some->values, some->count * sizeof all.values[0]);
            all.count += some->count;
        }
    }
    if (all.count > 0) {
        campaign_metric_sort(&all);
    }
    return all;
}

/* A metric that other claims report too says less about this one. */
static size_t other_uses(const struct campaign *campaign, const char *claim, const char *metric)
{
    size_t count = 0;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        for (const char *const *at = campaign->tallies[i].scenario->measures; at && *at; at++) {
            const char *space = strchr(*at, ' ');
            count += space && strcmp(space + 1, metric) == 0 && strncmp(*at, claim, strlen(claim)) != 0;
        }
    }
    return count;
}

static const char *most_specific_metric(const struct campaign *campaign, const char *claim)
{
    const char *best = NULL;
    size_t best_rank = SIZE_MAX;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        for (size_t j = 0; j < tally->metric_count && campaign_claim_is_carried(tally->scenario, claim); j++) {
            const char *name = tally->metrics[j].name;
            if (campaign_claim_is_measured(tally->scenario, claim, name)) {
                size_t rank = other_uses(campaign, claim, name) + (tally->scenario->measures ? 0 : SIZE_MAX / 4) +
                              (campaign_metric_has_unit(name) ? 0 : SIZE_MAX / 2);
                best = rank < best_rank ? name : best;
                best_rank = rank < best_rank ? rank : best_rank;
            }
        }
    }
    return best;
}

const char *campaign_claim_main_metric(const struct campaign *campaign, const char *claim)
{
    const struct campaign_promise *promise = campaign_promise(place_of(claim));
    for (size_t i = 0; promise && i < sizeof promise->figures / sizeof promise->figures[0]; i++) {
        struct campaign_metric pooled = campaign_claim_pool(campaign, claim, promise->figures[i]);
        free(pooled.values);
        if (pooled.count > 0) {
            return promise->figures[i];
        }
    }
    return most_specific_metric(campaign, claim);
}

const char *campaign_claim_sentence(const struct campaign_claim *claim)
{
    return claim->promise[0] != '\0' ? claim->promise : claim->id;
}

bool campaign_claim_is_upheld(const struct campaign_claim *claim)
{
    return claim->verdict == CAMPAIGN_VERDICT_HELD || claim->verdict == CAMPAIGN_VERDICT_MATCHES;
}

const char *campaign_corrections_headline(const struct campaign_claims *claims, char out[SCRIPT_TEXT_MAX])
{
    (void)snprintf(out, SCRIPT_TEXT_MAX, "%zu claim%s only in a corrected form", claims->corrected_count,
                   claims->corrected_count == 1 ? " holds" : "s hold");
    return out;
}

size_t campaign_claims_with_bugs(const struct campaign *campaign)
{
    struct campaign_claims claims;
    size_t count = 0;
    campaign_claims_init(&claims, campaign);
    for (size_t i = 0; i < claims.count; i++) {
        count += claims.rows[i].has_bugs;
    }
    campaign_claims_release(&claims);
    return count;
}

void campaign_claim_print_bugs(FILE *out, const struct campaign *campaign, const char *claim, int indent)
{
    size_t slot = 0;
    for (const struct script_listed_bug *bug; (bug = script_bugs_next(campaign->options->bugs, claim, &slot));) {
        fprintf(out, "%*sbroken by %s: %s (%s)\n", indent, "", bug->id, bug->title, bug->fix);
    }
}

void campaign_print_wrapped(FILE *out, const char *text, int indent)
{
    if (text && *text != '\0') {
        sim_console_fill(out, fprintf(out, "%*s", indent, ""), indent, text);
    }
}

void campaign_claim_print_details(FILE *out, const struct campaign_claim *claim, int indent)
{
    campaign_print_wrapped(out, claim->difference, indent);
    campaign_print_wrapped(out, claim->needs, indent);
}

const char *campaign_system(const struct campaign *campaign)
{
    const char *name = campaign->tally_count > 0 ? campaign->tallies[0].system : NULL;
    return name ? name : "";
}

bool campaign_claim_has_note(const struct campaign *campaign, size_t slot, const char *claim)
{
    const struct script_scenario *scenario = campaign->tallies[slot].scenario;
    if (!scenario->note || !campaign_claim_is_carried(scenario, claim)) {
        return false;
    }
    for (size_t i = 0; i < slot; i++) {
        const struct script_scenario *before = campaign->tallies[i].scenario;
        if (before->note && campaign_claim_is_carried(before, claim) &&
            strcmp(before->note, scenario->note) == 0) {
            return false;
        }
    }
    return true;
}

/* The row of a claim, which is put in its place when it is new. */
static struct campaign_claim *row_of(struct campaign_claims *claims, const char *id)
{
    size_t place = 0;
    while (place < claims->count && compare(claims->rows[place].id, id) < 0) {
        place++;
    }
    if (place < claims->count && strcmp(claims->rows[place].id, id) == 0) {
        return &claims->rows[place];
    }
    claims->rows = campaign_grow(claims->rows, claims->count, sizeof claims->rows[0]);
    memmove(claims->rows + place + 1, claims->rows + place, (claims->count - place) * sizeof claims->rows[0]);
    claims->count++;
    size_t known = place_of(id);
    claims->rows[place] = (struct campaign_claim){.id = id,
                                                  .promise = known < PROMISES ? promises[known].promise : "",
                                                  .verdict = CAMPAIGN_VERDICT_HELD};
    return &claims->rows[place];
}

/* The weightiest result that the scenario's runs have counted for the claim, or -1 if they have counted none. */
static int take_results(struct campaign_claim *row, const struct campaign_tally *tally)
{
    int weightiest = -1;
    for (int result = 0; result < SCRIPT_CLAIM_RESULT_COUNT; result++) {
        const struct check_evidence *one = NULL;
        while (campaign_evidence_next(tally, script_claim_evidence((enum script_claim_result)result), &one)) {
            const char *detail = one->detail;
            if (strcmp(one->subject, row->id) != 0) {
                continue;
            }
            weightiest = result;
            if (result == SCRIPT_CLAIM_DIFFERS && !row->difference) {
                row->difference = detail;
            } else if (result == SCRIPT_CLAIM_MISSING && !row->needs) {
                row->needs = detail;
            }
        }
    }
    return weightiest;
}

static enum campaign_verdict verdict_of_result(const struct campaign_tally *tally, int result)
{
    static const enum campaign_verdict verdicts[SCRIPT_CLAIM_RESULT_COUNT] = {
        [SCRIPT_CLAIM_MISSING] = CAMPAIGN_VERDICT_NOT_FIT, [SCRIPT_CLAIM_UNREACHED] = CAMPAIGN_VERDICT_NOT_JUDGED,
        [SCRIPT_CLAIM_MATCHES] = CAMPAIGN_VERDICT_MATCHES, [SCRIPT_CLAIM_HELD] = CAMPAIGN_VERDICT_HELD,
        [SCRIPT_CLAIM_DIFFERS] = CAMPAIGN_VERDICT_DIFFERS, [SCRIPT_CLAIM_VIOLATED] = CAMPAIGN_VERDICT_VIOLATED};
    enum campaign_verdict whole = campaign_verdict_of(tally);
    if (result < 0 || whole == CAMPAIGN_VERDICT_WRONG) {
        return whole;
    }
    if (result == SCRIPT_CLAIM_VIOLATED && tally->violated == 0 && tally->known > 0) {
        return CAMPAIGN_VERDICT_KNOWN;
    }
    if (result == SCRIPT_CLAIM_UNREACHED && !campaign_verdict_fails(whole)) {
        return CAMPAIGN_VERDICT_NOT_RUN; /* "Not judged" would fail the campaign. */
    }
    bool has_unmet_demand = whole == CAMPAIGN_VERDICT_VIOLATED && tally->violated == 0;
    if (result == SCRIPT_CLAIM_HELD && (whole == CAMPAIGN_VERDICT_NOT_JUDGED || has_unmet_demand)) {
        return whole;
    }
    return verdicts[result];
}

/* Of the verdicts of a claim's scenarios, the weightiest counts. */
static const int weights[] = {
    [CAMPAIGN_VERDICT_NOT_FIT] = 0,    [CAMPAIGN_VERDICT_MATCHES] = 1, [CAMPAIGN_VERDICT_HELD] = 1,
    [CAMPAIGN_VERDICT_NOT_RUN] = 2,    [CAMPAIGN_VERDICT_KNOWN] = 3,   [CAMPAIGN_VERDICT_NOT_JUDGED] = 4,
    [CAMPAIGN_VERDICT_DIFFERS] = 5,    [CAMPAIGN_VERDICT_WRONG] = 6,   [CAMPAIGN_VERDICT_VIOLATED] = 7};

/* On a driver, each claim of a scenario has a result of its own, and one scenario that applies is enough. */
static void use_driver_results(struct campaign_claim *row, const struct campaign *campaign)
{
    enum campaign_verdict verdict = CAMPAIGN_VERDICT_NOT_FIT;
    bool has_results = false;
    const char *needs = NULL;
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        if (!campaign_claim_is_carried(tally->scenario, row->id)) {
            continue;
        }
        int result = take_results(row, tally);
        enum campaign_verdict own = verdict_of_result(tally, result);
        has_results |= result >= 0;
        if (weights[own] > weights[verdict]) {
            verdict = own;
        }
        if (!needs) {
            needs = tally->needs;
        }
    }
    if (has_results) {
        row->verdict = verdict;
    }
    if (row->verdict == CAMPAIGN_VERDICT_NOT_FIT && !row->needs) {
        row->needs = needs;
    }
}

static const struct campaign_correction *find_correction(const struct campaign_claim *claim)
{
    for (size_t slot = 0; slot < sizeof corrections / sizeof corrections[0]; slot++) {
        if (campaign_claim_is_upheld(claim) && strcmp(corrections[slot].id, claim->id) == 0) {
            return &corrections[slot];
        }
    }
    return NULL;
}

void campaign_claims_init(struct campaign_claims *claims, const struct campaign *campaign)
{
    *claims = (struct campaign_claims){0};
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        for (const char *const *id = tally->scenario->claims; id && *id; id++) {
            struct campaign_claim *row = row_of(claims, *id);
            enum campaign_verdict own = campaign_label_of(tally);
            if (own == CAMPAIGN_VERDICT_HELD && campaign_is_untested(tally)) {
                own = CAMPAIGN_VERDICT_NOT_RUN;
            }
            bool is_weightier = row->verdict == CAMPAIGN_VERDICT_HELD || weights[own] > weights[row->verdict];
            if (own != CAMPAIGN_VERDICT_HELD && is_weightier) {
                row->verdict = own;
            }
            row->scenario_count++;
            row->runs += tally->runs;
            row->known_runs += tally->known;
            row->has_bugs = script_bugs_next(campaign->options->bugs, *id, &(size_t){0}) != NULL;
        }
    }
    for (size_t i = 0; i < claims->count; i++) {
        use_driver_results(&claims->rows[i], campaign);
        claims->rows[i].correction = find_correction(&claims->rows[i]);
        claims->corrected_count += claims->rows[i].correction != NULL;
    }
}

void campaign_claims_release(struct campaign_claims *claims)
{
    free(claims->rows);
    *claims = (struct campaign_claims){0};
}
