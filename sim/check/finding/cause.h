/* The likely cause of a finding: a place in the user's own files, and what may be wrong there.
 *
 * It is the operand "likely_cause", so it is stored with the finding, and changes neither sentence nor signature. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_CAUSE_H
#define SIM_CHECK_FINDING_CAUSE_H

#include "sim/check/finding/finding.h"

/* The first cause counts. `place` may be NULL if the text starts with one. */
void check_finding_suggest(struct check_finding *finding, const char *place, const char *text);
/* The same for the run's violation, if it has one. */
void check_suggest_cause(struct check *check, const char *place, const char *text);
/* The same, but an earlier cause becomes an alternative to this one. */
void check_prefer_cause(struct check *check, const char *place, const char *text);
/* Adds to the run's violation a note with something that was observed, which need not be its cause. */
void check_add_observation(struct check *check, const char *text);
/* "PLACE: TEXT", borrowed; or NULL. */
const char *check_finding_cause(const struct check_finding *finding);

#endif
