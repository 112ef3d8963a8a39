/* Tells requests that change data from those that only read it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_WORKLOADS_WRITES_H
#define SIM_CHECK_WORKLOADS_WRITES_H

#include "core/wire/wire.h"

/* For WIRE_KV and WIRE_OPERATION. Returns false for a function that no workload has. */
bool check_request_writes(const struct wire_request *request);

#endif
