/* Signatures identify a finding across seeds; a list of known ones says which are accepted. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SIGNATURE_H
#define SIM_CHECK_SIGNATURE_H

#include "sim/check/check.h"

enum { CHECK_SIGNATURE_MAX = 256 };

/* "lease: lease ended early": the checker and symptom, without what varies by seed. One line of UTF-8. */
void check_signature(enum check_judge checker, const char *sentence, char out[CHECK_SIGNATURE_MAX]);

struct check_known {
    char **patterns; /* Signatures, in which * matches any text. */
    size_t count;
};

bool check_signature_matches(const char *pattern, const char *signature);
/* `known` may be NULL. */
bool check_known_has(const struct check_known *known, const char *signature);
/* The checkers that may fail merely because `checker` did. UINT64_MAX if any may. */
uint64_t check_consequences(enum check_judge checker);

#endif
