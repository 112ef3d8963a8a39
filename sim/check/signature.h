/* Signatures identify a finding across seeds; a list of known ones says which are accepted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SIGNATURE_H
#define SIM_CHECK_SIGNATURE_H

#include "sim/check/finding/finding.h"

enum { CHECK_SIGNATURE_MAX = 256 };

/* The entry of a list of known findings that accepts every bug that a catalogue identifies. No signature equals it. */
#define CHECK_KNOWN_SHIPPED "shipped"

/* The rule of a violation of `history` that misleads no checker afterwards. */
#define CHECK_OMITTED_LEASE "keys-only read omits the lease"

/* The parts of a crash's sentence: "m1 exited unexpectedly: MESSAGE [at FRAME]; note: it ended with EXIT".
 * The frame and the note are optional. */
#define CHECK_CRASH_MESSAGE " exited unexpectedly: "
#define CHECK_CRASH_FRAME " [at "
#define CHECK_CRASH_EXIT "; note: it ended with "
/* Within MESSAGE, between a status or signal and a line of the log. */
#define CHECK_CRASH_AFTER " after: "
/* Before the other note: the frame of a handler that raised the panic again. */
#define CHECK_CRASH_HANDLER "; note: raised again at "

/* "lease: lease ended early": the checker and rule, without what varies by seed. One line of UTF-8. If it is too long,
 * a digest of the whole replaces its middle. */
void check_finding_signature(const struct check_finding *finding, char out[CHECK_SIGNATURE_MAX]);
/* Replaces each number with N, and optionally each quoted string with S. */
void check_generalize(char *text, bool hides_strings);
/* The signature of a finding that has only a sentence; see finding/prose.h. */
void check_signature(enum check_judge checker, const char *sentence, char out[CHECK_SIGNATURE_MAX]);

/* Where an entry applies. Each is a pattern, or NULL for anywhere. */
struct check_scope {
    char *scenario;
    char *file;
    char *server;
    char *cause; /* A rule of Raft, or CHECK_NO_CAUSE. */
    char *path;  /* Of the entry's file. */
    unsigned line;
};

struct check_known {
    char **patterns; /* Signatures, in which * matches any text. */
    size_t count;
    struct check_scope *scopes; /* One for each pattern, or NULL. */
    const char *scenario;       /* These two replace those of each run, unless they are NULL. */
    const char *file;
};

bool check_signature_matches(const char *pattern, const char *signature);
/* Does it have more than wildcards and punctuation? */
bool check_pattern_has_text(const char *pattern);
bool check_known_covers(const struct check_known *known, size_t slot, const struct check_subject *subject);

/* The pattern may name an assertion by its anchor or by its line. */
bool check_finding_matches(const struct check_finding *finding, const char *pattern);
/* Whether one entry accepts the finding, wherever that has happened. */
bool check_known_matches(const struct check_known *known, size_t slot, const struct check_finding *finding);
/* Whether an entry that covers the subject accepts the finding. `known` may be NULL. */
bool check_known_accepts(const struct check_known *known, const struct check_finding *finding,
                         const struct check_subject *subject);
/* The checkers that may fail merely because `checker` did. UINT64_MAX if any may. */
uint64_t check_consequences(enum check_judge checker);
/* A bit beside the checkers that a continuation returns: it still sees failed expectations, and decides about each. */
#define CHECK_ASKS_AGAIN (UINT64_C(1) << 62) /* Results files store it. */

/* Decides how a run continues after a known finding. The first two return the checkers to continue without, or
 * UINT64_MAX to end the run. */
struct check_continuation {
    void *context;
    /* A signature accepts the finding. */
    uint64_t (*accept)(void *context, const struct check_finding *finding);
    /* None does, but it may follow from an accepted one, or be a bug of the catalogue, which this then sets. */
    uint64_t (*identify)(void *context, struct check_finding *finding, bool accepts_catalogue);
    /* See check_program_requests. */
    void (*observe)(void *context, uint32_t machine, const struct wire_request *request);
};

/* An application or a tool on this machine sends a request. */
void check_program_requests(struct check *check, uint32_t machine, const struct wire_request *request);
/* It must outlive its use. NULL removes it. */
void check_set_continuation(struct check *check, const struct check_continuation *continuation);

#endif
