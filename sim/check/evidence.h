/* Evidence is what a run tells its campaign besides its verdict: what it injected, checked and used.
 *
 * Each kind has a row in evidence.def. Writers and readers use the fields of struct check_evidence. In between,
 * evidence travels and is stored as a named count (check_tally), and only evidence_names.c knows those names. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_EVIDENCE_H
#define SIM_CHECK_EVIDENCE_H

#include "sim/check/check.h"

enum check_evidence_kind {
    CHECK_EVIDENCE_OTHER, /* A count without a row, such as a user's own. The subject is its whole name. */
#define EVIDENCE(id, ...) CHECK_EVIDENCE_##id,
#include "sim/check/evidence.def"
    CHECK_EVIDENCE_KIND_COUNT
};

enum { CHECK_EVIDENCE_FIELD_MAX = 290 }; /* Longer texts are cut, unless their row has another width. */

/* The texts are borrowed. Writers may leave out those that their kind lacks, and readers get "" for them. */
struct check_evidence {
    enum check_evidence_kind kind;
    const char *subject;
    const char *place; /* Where the script gave the input: "FILE:LINE", or the name of its scenario. */
    const char *detail;
    uint64_t count;
};

/* Whose runs can use an input; sim/campaign/verdicts/inputs.c has the table. */
enum check_evidence_scope { CHECK_OF_SCENARIO, CHECK_OF_READERS, CHECK_OF_COMMAND };

/* What follows if the count is 0 in all runs of the scope. Later values are graver. */
enum check_if_unused {
    CHECK_UNUSED_NOTHING,
    CHECK_UNUSED_LISTED,     /* Reports list the sentence after the row's heading. */
    CHECK_UNUSED_NOT_JUDGED, /* Exit status 3. */
    CHECK_UNUSED_MISTAKE,    /* Exit status 2: more seeds would not help. */
};

struct check_evidence_row {
    const char *stored_name;
    const char *sentence;
    const char *heading;
    enum check_evidence_scope scope;
    enum check_if_unused if_unused;
    enum check_evidence_kind
        unless;              /* Evidence of this kind with the same fields takes over, whatever its count. */
    uint32_t runs_min;       /* With fewer runs, an unused input is named, but changes no verdict. */
    bool needs_whole_script; /* A run whose script was cut short does not count the input as unused. */
    /* A variant counts only if every run that has this kind at its place has it too. Otherwise the seed has drawn it. */
    enum check_evidence_kind variant_of;
};

const struct check_evidence_row *check_evidence_row(enum check_evidence_kind kind);
/* Fills in the row's sentence. Returns `out`. */
const char *check_evidence_sentence(const struct check_evidence *evidence, char *out, size_t capacity);

/* --- stored names --- */

/* Returns false if a field had to be cut. */
bool check_evidence_encode(struct check_evidence evidence, struct check_limit *out);
/* The texts of the result point into `texts`. */
struct check_evidence check_evidence_decode(const struct check_limit *stored,
                                            char texts[CHECK_LIMIT_TEXT_MAX]);
/* A quick test before decoding: returns false only if the count is of another kind. */
bool check_evidence_may_be(const struct check_limit *stored, enum check_evidence_kind kind);

/* --- the evidence of one run --- */

void check_evidence_add(struct check *check, struct check_evidence evidence);
/* The same for a kind with at most a subject. */
void check_evidence_count(struct check *check, enum check_evidence_kind kind, const char *subject,
                          uint64_t count);
/* The same for the `limits` of an outcome, whose checkers have finished. */
void check_evidence_append(struct check_limit **limits, uint32_t *limit_count,
                           struct check_evidence evidence);

/* Counts something that the run did not check, and adds the row's sentence as a note. */
void check_skipped(struct check *check, enum check_evidence_kind kind, const char *subject,
                   const char *detail);

/* Walks through the limits of a run. Set the first two fields. */
struct check_evidence_reader {
    const struct check_limit *limits;
    uint32_t limit_count;
    uint32_t slot;
    struct check_evidence evidence; /* Valid until the next call. */
    char texts[CHECK_LIMIT_TEXT_MAX];
};
/* Moves to the next evidence of that kind. Returns false at the end. */
bool check_evidence_next(struct check_evidence_reader *reader, enum check_evidence_kind kind);

/* Whether the run has such evidence. A NULL subject matches any. */
bool check_evidence_is_in(const struct check_limit *limits, uint32_t limit_count,
                          enum check_evidence_kind kind, const char *subject);
bool check_has_evidence(const struct check *check, enum check_evidence_kind kind, const char *subject);

#endif
