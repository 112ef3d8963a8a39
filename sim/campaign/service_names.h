/* The names of a run's Compose services, which replace a1, a2 and so on in what people read. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_SERVICE_NAMES_H
#define SIM_CAMPAIGN_SERVICE_NAMES_H

#include "sim/campaign/names.h"

struct campaign_service_names;

/* `*names` is NULL until an event names a service. Release it with free. */
void campaign_service_names_learn(struct campaign_service_names **names, const struct sim_event *event);
/* Renames the machines of a column such as "a1 a2". A long name keeps its end, after a tilde. */
void campaign_service_names_label(const struct campaign_service_names *names, char column[CAMPAIGN_NAME_MAX]);
/* Renames the machines in the text of an event of the world, unless it is a scenario's note. */
char *campaign_service_names_rewrite(const struct campaign_service_names *names, char *take_text);

#endif
