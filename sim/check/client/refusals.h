/* Checks that an error fits the request that it answers. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_REFUSALS_H
#define SIM_CHECK_CLIENT_REFUSALS_H

#include "sim/check/client/state.h"

/* For every reply, also one whose outcome is unknown. */
void check_refusal_has_reason(struct check_clients *clients, const struct seen_request *request,
                              enum base_status status);
/* In errors.c. `why` completes the sentence "the request failed with this error, but". */
void check_report_unfounded(struct check_clients *clients, const struct seen_request *request,
                            enum base_status status, const char *why);

#endif
