/* Values that several JSON documents share. Each returns a new reference. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_JSON_VALUES_H
#define REPORTS_JSON_VALUES_H

#include "sim/campaign/statistics/tally.h"

#include <jansson.h>

/* Any bytes, as a valid string. */
json_t *report_json_text(const char *text);
/* The same for a text that is clean already, which this function frees. */
json_t *report_json_take(char *clean);
/* The failure's sentence, with its clients named as in its timeline. */
json_t *report_json_sentence(const struct campaign_failure *failure);
/* [{time_ns member what}] */
json_t *report_json_events(const struct campaign_event *events, size_t count);
/* The rows that report_json_events leaves out. */
json_t *report_json_statements(const struct campaign_event *events, size_t count);
/* The diagnosis that ends these rows, which may be empty. */
json_t *report_json_reasons(const struct campaign_event *events, size_t count);

#endif
