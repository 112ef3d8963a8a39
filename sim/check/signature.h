/* Signatures identify a finding across seeds; a list of known ones says which are accepted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SIGNATURE_H
#define SIM_CHECK_SIGNATURE_H

#include "sim/check/check.h"

enum { CHECK_SIGNATURE_MAX = 256 };

/* Starts a violation of `history` that misleads no checker afterwards. */
#define CHECK_OMITTED_LEASE "keys-only read omits the lease"

/* Part of why a run is not judged: it ran to its end, with too few operations. */
#define CHECK_NOTHING_TO_CHECK " checker had nothing to check: "

/* The parts of a crash's sentence: "m1 exited unexpectedly: MESSAGE [at FRAME]; note: it ended with EXIT".
 * The frame and the note are optional. */
#define CHECK_CRASH_MESSAGE " exited unexpectedly: "
#define CHECK_CRASH_FRAME " [at "
#define CHECK_CRASH_EXIT "; note: it ended with "
/* Within MESSAGE, between a status or signal and a line of the log. */
#define CHECK_CRASH_AFTER " after: "
/* Before the other note: the frame of a handler that raised the panic again. */
#define CHECK_CRASH_HANDLER "; note: raised again at "

/* "lease: lease ended early": the checker and symptom, without what varies by seed. One line of UTF-8. */
void check_signature(enum check_judge checker, const char *sentence, char out[CHECK_SIGNATURE_MAX]);

/* Where an entry applies. Each is a pattern, or NULL for anywhere. */
struct check_scope {
    char *scenario;
    char *file;
    char *server;
    unsigned line; /* Of the entry, in its file. */
};

struct check_known {
    char **patterns; /* Signatures, in which * matches any text. */
    size_t count;
    struct check_scope *scopes; /* One for each pattern, or NULL. */
    const char *scenario;       /* These two replace those of each run, unless they are NULL. */
    const char *file;
};

bool check_signature_matches(const char *pattern, const char *signature);
bool check_known_covers(const struct check_known *known, size_t slot, const struct check_subject *subject);
/* Whether its pattern matches the violation's signature, or the one that an earlier release gave it. */
bool check_known_matches(const struct check_known *known, size_t slot,
                         const struct check_violation *violation);
/* Whether any entry does both. `known` may be NULL. */
bool check_known_accepts(const struct check_known *known, const struct check_violation *violation,
                         const struct check_subject *subject);
/* The checkers that may fail merely because `checker` did. UINT64_MAX if any may. */
uint64_t check_consequences(enum check_judge checker);

#endif
