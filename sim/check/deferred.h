/* Findings that wait for the end of the run.
 *
 * A server that breaks a rule, as by an acknowledgement before its sync, has not harmed a client yet. The run goes on,
 * because a lost write says more than the rule does, and because scenarios and --known files name such consequences.
 * The earliest broken rule fails the run if nothing else has, and is a note otherwise. A known finding is no such
 * failure, so the first finding of every rule is kept: one that --known accepts cannot stand in for the others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_DEFERRED_H
#define SIM_CHECK_DEFERRED_H

#include "sim/check/finding/finding.h"

void check_defer(struct check *check, struct check_finding *take_finding);
/* Gives a finding the operands `broken_rule` and `broken_by`, if the run broke a rule before it. */
void check_deferred_annotate(const struct check *check, struct check_finding *finding);
void check_deferred_conclude(struct check *check);
/* Afterwards, the findings that another one has reduced to notes, from slot 0 until NULL. They are borrowed. */
const struct check_finding *check_deferred_unreported(const struct check *check, uint32_t slot);
/* The first finding of every rule, reported or not, by time; from slot 0 until NULL. They are borrowed. */
const struct check_finding *check_deferred_at(const struct check *check, uint32_t slot);
void check_deferred_reset(struct check *check);
/* For checks outside this folder: adds one to check_armed. */
void check_examined(struct check *check, enum check_judge checker);

#endif
