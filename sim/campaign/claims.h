/* The promises of the documentation, and what the scenarios that carry them came to:
 * one row a claim, over all its scenarios and seeds. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_CLAIMS_H
#define SIM_CAMPAIGN_CLAIMS_H

#include "sim/campaign/campaign.h"
#include "sim/campaign/verdicts/verdict.h"
#include "sim/script/catalogue/bugs.h"

#include <stdio.h>

/* Where etcd's documentation is not true as written. Each text is a clause without a full stop. */
struct campaign_correction {
    const char *id;
    const char *documented; /* In our words. */
    const char *truth;
    const char *counterexample;
};

struct campaign_claim {
    const char *id;
    const char *promise; /* "" when it is none of the documentation's. */
    enum campaign_verdict verdict; /* Over all that carry it. */
    size_t scenario_count;
    uint64_t runs;
    uint64_t known_runs;
    bool has_bugs; /* A catalogued bug of this version breaks it, whatever the runs showed. */
    const struct campaign_correction *correction; /* NULL unless it is upheld, and only in a corrected form. */
    const char *difference; /* From etcd; NULL if none was seen. */
    const char *needs;      /* Why it does not apply, with the missing hook; or NULL. */
};

struct campaign_claims {
    struct campaign_claim *rows; /* The documentation's in its order, then others by name. */
    size_t count;
    size_t corrected_count;
};

/* Look at all scenarios of a campaign that is over; the texts remain the scenarios'. */
void campaign_claims_init(struct campaign_claims *claims, const struct campaign *campaign);
void campaign_claims_release(struct campaign_claims *claims);

/* Does the scenario carry this claim? */
bool campaign_claim_is_carried(const struct script_scenario *scenario, const char *claim);
/* Is a metric one of the figures that matter for a claim of the scenario's? Those
 * that `measures` names for it; all, when the scenario has no `measures`. */
bool campaign_claim_is_measured(const struct script_scenario *scenario, const char *claim,
                                const char *metric);
/* The metric's values in all scenarios that report it for the claim; free() its `values`. */
struct campaign_metric campaign_claim_pool(const struct campaign *campaign, const char *claim, const char *metric);
bool campaign_claim_is_upheld(const struct campaign_claim *claim);
/* "2 claims hold only in a corrected form" */
const char *campaign_corrections_headline(const struct campaign_claims *claims, char out[SCRIPT_TEXT_MAX]);
/* The claim's sentence, or its id if it has none. */
const char *campaign_claim_sentence(const struct campaign_claim *claim);
/* How many of the campaign's claims a catalogued bug breaks. */
size_t campaign_claims_with_bugs(const struct campaign *campaign);
/* A line for each bug that breaks the claim. */
void campaign_claim_print_bugs(FILE *out, const struct campaign *campaign, const char *claim, int indent);
/* Prints the text, which may be NULL, in indented lines of at most 100 columns. */
void campaign_print_wrapped(FILE *out, const char *text, int indent);
/* A line each for the difference and the missing hook. */
void campaign_claim_print_details(FILE *out, const struct campaign_claim *claim, int indent);
/* The figure that claims.def names, if a scenario recorded it. Otherwise the metric that says most about the
 * claim, preferably one with a unit; or NULL. */
const char *campaign_claim_main_metric(const struct campaign *campaign, const char *claim);
/* The system under test with its version, as reports name it. */
const char *campaign_system(const struct campaign *campaign);
/* Is the note of the scenario in this slot new among those that carry the claim? */
bool campaign_claim_has_note(const struct campaign *campaign, size_t slot, const char *claim);

/* A promise of the documentation; NULL past the last. */
struct campaign_promise {
    const char *id;
    const char *promise;
    const char *without; /* Mechanisms without which it falls, separated by ", ". */
    const char *figures[2]; /* Its main figure in each shipped set of scenarios. */
};
const struct campaign_promise *campaign_promise(size_t slot);

#endif
