/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_JSON_MODES_H
#define REPORTS_JSON_MODES_H

#include "sim/campaign/campaign.h"

#include <jansson.h>

/* The JSON report's list `failure_modes`, which scenarios/manual/reference/formats.md describes. */
json_t *report_modes_json(const struct campaign *campaign);

#endif
