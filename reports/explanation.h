/* An explanation as text, Markdown and JSON. `run->explanation` must be set. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_EXPLANATION_H
#define REPORTS_EXPLANATION_H

#include "reports/run.h"
#include "sim/explain/explain.h"

#include <stdio.h>

struct json_t;

void report_explanation_print(const struct report_run *run, bool is_markdown, FILE *out);
/* One sentence on when the violation became inevitable. */
void report_explanation_moment(const struct explanation *explanation, char out[SCRIPT_TEXT_MAX]);
const char *report_explanation_verdict(const struct explain_test *test);
/* A new reference. The fields are listed in scenarios/manual/reference/formats.md. */
struct json_t *report_explanation_object(const struct report_run *run);
void report_explanation_json(const struct report_run *run, FILE *out);

#endif
