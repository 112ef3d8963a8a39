/* The `permission` checker. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CLIENT_PERMISSIONS_H
#define SIM_CHECK_CLIENT_PERMISSIONS_H

#include "sim/check/client/state.h"

void check_permissions_sent(struct check_clients *clients, const struct seen_request *request);
/* Only for a reply that leaves no doubt about the outcome. */
void check_permissions_replied(struct check_clients *clients, const struct seen_request *request,
                               enum base_status status);
void check_permissions_free(struct check_permissions *permissions);

#endif
