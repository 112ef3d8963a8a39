/* Keeps in a timeline the restart on which a cause rests, however much has happened since. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_CITED_RESTART_H
#define SIM_CAMPAIGN_TIMELINE_CITED_RESTART_H

#include "sim/campaign/timeline/timeline.h"

/* Makes landmarks of the member's end and start. Call it after the run. */
void campaign_mark_cited_restart(struct campaign_story *timeline);

#endif
