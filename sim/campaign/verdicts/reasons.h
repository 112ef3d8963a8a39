/* The reasons why a scenario has not simply held.
 *
 *     runs, demand.h, inputs.h, shortfalls.h ─▶ the list ─▶ verdict ─▶ exit status
 *                                                   └─────▶ the console and every report
 *
 * A scenario's list is filled when its last run is in the tally. Whatever decides or prints reads only the list, so a new
 * kind needs a row in reasons.def, the code that finds it, and a case in tests/campaign/reasons.py. The command line has
 * a list of the same type, for what belongs to no single scenario. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_REASONS_H
#define SIM_CAMPAIGN_VERDICTS_REASONS_H

#include "sim/campaign/verdicts/remedies.h"
#include "sim/campaign/verdicts/verdict.h"

enum campaign_reason_kind {
#define REASON(kind, ...) CAMPAIGN_REASON_##kind,
#include "sim/campaign/verdicts/reasons.def"
    CAMPAIGN_REASON_KIND_COUNT
};

/* Where a format puts the sentence. */
enum campaign_reason_form {
    CAMPAIGN_FORM_PLAIN,  /* Beside the scenario's verdict. */
    CAMPAIGN_FORM_RUNS,   /* Each format shows failed and missing runs in its own way. */
    CAMPAIGN_FORM_DEMAND, /* Among the scenario's demands. */
    CAMPAIGN_FORM_WARNING /* Beside the verdict if it decides, and otherwise at the end of the campaign. */
};

struct campaign_reason_row {
    const char *name;
    enum campaign_verdict verdict; /* The effect, unless a reason is lowered to a warning. */
    bool is_usage_error;           /* The exit status is 2, although the scenario is not at fault. */
    bool needs_all_seeds; /* A part of the campaign's seeds may have it, although the whole does not. */
    enum campaign_reason_form form;
    const char *label;     /* Precedes the sentence if the verdict is "held". */
    const char *qualifier; /* Replaces the word "held" in the scenario's row; may be NULL. */
    bool has_advice;       /* The sentence already says what to do. */
    struct campaign_remedy remedy;
};

struct campaign_verdict_reason {
    enum campaign_reason_kind kind;
    enum campaign_verdict verdict; /* Held: only a warning or a remark. */
    bool needs_all_seeds;
    const struct campaign_remedy *remedy;
    const char *sentence; /* May quote a user's text. */
    bool is_restated;     /* Another reason says the same. */

    const struct campaign_failure *failure; /* The first failed run, borrowed from the tally. */
    size_t demand_slot, plain_at;           /* A demand has these; see demand.h. */
    const char *check;                      /* A shortfall names its check; otherwise NULL. */
    uint64_t covered, demanded;
};

/* The gravest first, and otherwise in the order of their addition. A list owns the texts of its reasons. */
struct campaign_reasons {
    struct campaign_verdict_reason *items;
    size_t count;
    bool has_part_of_seeds; /* As a shard has. */
};

const struct campaign_reason_row *campaign_reason_row(enum campaign_reason_kind kind);
/* A reason with the values of its row. It borrows the sentence. */
struct campaign_verdict_reason campaign_reason_of(enum campaign_reason_kind kind, const char *sentence);
/* The word before its sentence, such as "not judged" or "warning". */
const char *campaign_reason_label(const struct campaign_verdict_reason *reason);
/* Whether it makes the exit status nonzero. */
bool campaign_reason_fails(const struct campaign_verdict_reason *reason);
/* Whether it belongs among the warnings at the end of a campaign. */
bool campaign_reason_is_warning(const struct campaign_verdict_reason *reason);

/* --- lists; NULL is an empty one --- */

struct campaign_reasons *campaign_reasons_new(bool has_part_of_seeds);
/* Copies the texts. A list for a part of the seeds leaves a reason that needs all of them to `faultline merge`. A demand
 * allows for missing seeds by itself: it stays open unless the part has the scenario's own number of them. */
void campaign_reasons_add(struct campaign_reasons *list, struct campaign_verdict_reason reason);
/* Moves `*at`, which starts as NULL, to the next reason. Returns false at the end. */
bool campaign_reasons_next(const struct campaign_reasons *list, const struct campaign_verdict_reason **at);
/* Returns the first one of that kind, or NULL. */
const struct campaign_verdict_reason *campaign_reasons_find(const struct campaign_reasons *list,
                                                            enum campaign_reason_kind kind);
/* The gravest effect of any reason; "held" if none has one. */
enum campaign_verdict campaign_reasons_verdict(const struct campaign_reasons *list);
void campaign_reasons_free(struct campaign_reasons *list);

/* --- what a scenario's list says --- */

/* The verdict that labels a scenario for people: "known" if any of its runs was accepted. Programs read the summary line and
 * JSON, where a scenario has held if one of its runs has. */
enum campaign_verdict campaign_label_of(const struct campaign_tally *tally);
/* The reason whose qualifier replaces the word "held", or NULL. */
const struct campaign_verdict_reason *campaign_qualifying_reason(const struct campaign_tally *tally);
/* The word in the scenario's row, in every format: that qualifier, or else the word of its label. */
const char *campaign_label_word(const struct campaign_tally *tally);
/* Whether the scenario has held without testing its subject. That fails no campaign, and no report counts it as held. */
bool campaign_is_untested(const struct campaign_tally *tally);
/* Iterates over the demands that are met, from `*slot` = 0. There are none if a shortfall decides, since a bound that has
 * covered only a part has not held. */
bool campaign_next_met_demand(const struct campaign_tally *tally, size_t *slot, struct campaign_demand *out);

#endif
