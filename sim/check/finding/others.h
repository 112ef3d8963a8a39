/* A run's verdict rests on one finding. But several tests can fail in it, it may continue past known findings, and a finding
 * may match several bugs. The finding carries the others, so that they travel and are stored with it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_OTHERS_H
#define SIM_CHECK_FINDING_OTHERS_H

#include "sim/check/finding/finding.h"

#include <stddef.h>

/* The finding's message says that this test has failed. The name has no control character. */
void check_finding_name_test(struct check_finding *finding, struct base_bytes name);
/* Each of `tests` has a name. The finding's own test is left out. */
void check_finding_set_others(struct check_finding *finding, struct check_finding *const *tests,
                              uint32_t count);
bool check_finding_has_others(const struct check_finding *finding);
/* Returns the next one's finding, for check_finding_free, or NULL. `*at` starts at 0. */
struct check_finding *check_finding_next_other(const struct check_finding *finding, size_t *at);
/* The name of its test, or NULL. */
const char *check_finding_test(const struct check_finding *finding);
/* The end of its message, from that name on; or NULL. */
const char *check_finding_test_in_message(const struct check_finding *finding);
bool check_findings_share_signature(const struct check_finding *a, const struct check_finding *b);
/* Adds copies of `other` and of those in its `also`, unless the finding has that bug, or without one that signature. */
void check_finding_add_also(struct check_finding *finding, const struct check_finding *other);
/* Has the run had findings, and only known ones? */
bool check_has_only_known(const struct check *check);
/* Whether --known would accept that finding in this run. */
bool check_would_accept(const struct check *check, const struct check_finding *finding);

#endif
