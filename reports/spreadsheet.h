/* What a spreadsheet makes of a cell of a CSV file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_SPREADSHEET_H
#define REPORTS_SPREADSHEET_H

#include <stdbool.h>

/* A writer puts an apostrophe before such a text. A number is no formula. */
bool report_text_is_formula(const char *text);

#endif
