/* Violations grouped by signature, and by the known bug or the broken rule that caused them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_FINDINGS_H
#define SIM_CAMPAIGN_FINDINGS_H

#include "sim/campaign/campaign.h"
#include "sim/check/signature.h"

struct campaign_finding {
    char signature[CHECK_SIGNATURE_MAX];
    char bug[CHECK_SIGNATURE_MAX]; /* "ID: TITLE (FIX)" if a catalogue has identified it; otherwise "". */
    char cause[48];                /* See check_finding_cause_name; "" for NULL. */
    bool is_known;
    uint64_t count;
    uint64_t first_seed;
    /* The run that reached the violation in the least simulated time. */
    const struct script_scenario *scenario;
    uint64_t seed;
    struct check_violation violation;
    struct check_finding *record; /* Owned by the scenario's tally. */
};

enum campaign_finding_group { CAMPAIGN_GROUP_NEW, CAMPAIGN_GROUP_BUG, CAMPAIGN_GROUP_ACCEPTED };

/* An entry of --known, as reports show it. The pointers are borrowed from the list. */
struct campaign_entry {
    const char *path;
    unsigned line;
    const char *cause; /* May be NULL. */
    const char *pattern;
    char place[300];            /* "line 3", with the file if there are several. */
    char text[SCRIPT_TEXT_MAX]; /* The cause and the pattern. */
};

/* Counts a violation, and the other tests that failed with it. The result is valid until the next call. */
const struct campaign_finding *campaign_finding_add(struct campaign_tally *tally, uint64_t seed,
                                                    const struct script_outcome *outcome);
/* The findings of all scenarios, for free(): new ones, known bugs and accepted ones, each by decreasing count. */
struct campaign_finding *campaign_findings(const struct campaign *campaign, size_t *count);
enum campaign_finding_group campaign_finding_group(const struct campaign_finding *finding);
/* Whether a rule of Raft has certainly caused it, or only possibly. */
bool campaign_names_cause(const struct campaign_finding *finding);
bool campaign_doubts_cause(const struct campaign_finding *finding);
bool campaign_has_finding(const struct campaign_tally *tally, const struct campaign_finding *finding);
/* "new finding", "known bug" if the catalogue has identified it, or "known finding" if it is accepted. */
const char *campaign_finding_kind(const struct campaign_finding *finding);
/* "known finding: SIGNATURE (3 runs; shortest: seed 7)", and what the catalogue says. Returns `out`. */
const char *campaign_finding_text(const struct campaign_finding *finding, char out[SCRIPT_TEXT_MAX]);

/* Returns the rest of the scenario's tag with that prefix, or NULL. */
const char *campaign_tag_value(const struct script_scenario *scenario, const char *prefix);
/* A sample of trials is in the scope of its own name, and in that of the scenario which it samples. Likewise, a point is
 * in that of its experiment. Returns that second scope. */
struct check_subject campaign_origin_of(const struct campaign_tally *tally);
/* May return NULL. */
const struct check_known *campaign_known_of(const struct campaign *campaign);
void campaign_entry_get(const struct check_known *known, size_t slot, struct campaign_entry *out);
bool campaign_entry_accepts(const struct campaign_tally *tally, size_t slot,
                            const struct campaign_finding *finding);
/* Iterates over the entries of --known that matched nothing; `*slot` starts at 0. */
bool campaign_unused_entry(const struct campaign *campaign, size_t *slot, struct campaign_entry *out);
/* Returns seeds that failed without a known finding, for free(). Those of each finding's shortest run come first, since a
 * tally keeps only the first of its other ones. */
uint64_t *campaign_failed_seeds(const struct campaign *campaign, size_t *count);
/* How many runs had a known finding and no other. */
uint64_t campaign_known_runs(const struct campaign *campaign);

#endif
