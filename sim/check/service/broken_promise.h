/* Reports a finding of the checkers that see inside a core, if it needs a record, as for a witness. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_BROKEN_PROMISE_H
#define SIM_CHECK_SERVICE_BROKEN_PROMISE_H

#include "sim/check/finding/finding.h"

struct check_cluster;

/* Like check_found. The finding's detail is its whole sentence. */
void check_report_broken_promise(struct check *check, struct check_cluster *cluster,
                                 struct check_finding *take_finding);

#endif
