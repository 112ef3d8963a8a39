/* An anchor stands for an assertion's line in its signature, as in "gate.lua@3fa2c1". It comes from the assertion's
 * text, so it stays when the line moves, and still tells two assertions with one message apart. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_ANCHOR_H
#define SIM_CHECK_FINDING_ANCHOR_H

#include "sim/check/signature.h"

struct check_anchor {
    const char *file; /* Borrowed from the finding, like `text`. */
    uint32_t line;
    const char *text;
};

/* Adds the anchor as operands, which results files store. */
void check_finding_anchor(struct check_finding *finding, const char *file, uint32_t line, uint64_t hash);
/* Returns false if the finding has none. */
bool check_finding_get_anchor(const struct check_finding *finding, struct check_anchor *out);
/* The signature with the line's number instead. */
void check_finding_line_signature(const struct check_finding *finding, char out[CHECK_SIGNATURE_MAX]);

#endif
