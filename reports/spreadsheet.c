/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/spreadsheet.h"

#include <stdlib.h>
#include <string.h>

bool report_text_is_formula(const char *text)
{
    text += strspn(text, " \t\r\n"); /* Some spreadsheets trim a cell first. */
    if (text[0] == '\0' || !strchr("=+-@", text[0])) {
        return false;
    }

    char *end = NULL;
    (void)strtod(text, &end);
    return *end != '\0';
}
