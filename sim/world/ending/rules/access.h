/* What a request does to the service's data. Administration, such as asking for a status, is no workload. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_RULES_ACCESS_H
#define SIM_WORLD_ENDING_RULES_ACCESS_H

#include "core/wire/wire.h"

enum sim_access { SIM_ACCESS_NONE, SIM_ACCESS_READ, SIM_ACCESS_WRITE };
enum { SIM_ACCESS_COUNT = SIM_ACCESS_WRITE + 1 };

enum sim_access sim_access_of(const struct wire_request *request);

#endif
