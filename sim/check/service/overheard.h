/* What clients ask of members and are told, overheard where it reaches and leaves a member: that
 * way renewals of leases and watches are known, which clients ask for without being told to. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_SERVICE_OVERHEARD_H
#define SIM_CHECK_SERVICE_OVERHEARD_H

#include "core/wire/wire.h"

struct check;
struct check_member;

void check_overheard_request(struct check *check, uint64_t now, struct check_member *member, uint32_t client,
                             const struct wire_request *request);
void check_overheard_response(struct check *check, uint64_t now, struct check_member *member, uint32_t client,
                              const struct wire_response *response);

#endif
