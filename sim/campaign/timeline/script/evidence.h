/* The events that a finding adds to the script's view: those on its keys, leases and entries, and what its checker has
 * seen inside the cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCRIPT_EVIDENCE_H
#define SIM_CAMPAIGN_TIMELINE_SCRIPT_EVIDENCE_H

#include "sim/campaign/timeline/timeline.h"

enum { CAMPAIGN_VIEW_EVIDENCE_ROWS = 48 };

/* Writes the rows, oldest first, and returns their number. */
size_t campaign_view_evidence(const struct campaign_story *timeline,
                              struct campaign_event rows[CAMPAIGN_VIEW_EVIDENCE_ROWS]);

#endif
