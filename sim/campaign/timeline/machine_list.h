/* Names the machines that share a row of a timeline. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_MACHINE_LIST_H
#define SIM_CAMPAIGN_TIMELINE_MACHINE_LIST_H

#include "sim/campaign/names.h"

/* "m1 m2 m5", or "m1 m2 +3" if that is too long. `machines` has the first `known` of `count`, and gets sorted. */
void campaign_list_machines(uint32_t *machines, uint32_t known, uint32_t count, char out[CAMPAIGN_NAME_MAX]);

#endif
