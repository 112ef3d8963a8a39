/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/world/date.h"

#include <string.h>
#include <time.h>

bool sim_date_parse(const char *text, int64_t *out)
{
    text = text[0] != '\0' ? text : "2024-01-01";
    const char *format = strchr(text, 'T') ? "%Y-%m-%dT%H:%M:%SZ" : "%Y-%m-%d";
    struct tm date = {0};
    char written[32] = "";
    if (!strptime(text, format, &date) || date.tm_year < 1971 - 1900 || date.tm_year > 2200 - 1900) {
        return false;
    }
    *out = (int64_t)timegm(&date) * 1000000000;
    /* timegm turns 30 February into March, which writing it back reveals. */
    (void)strftime(written, sizeof written, "%Y-%m-%dT%H:%M:%SZ", &date);
    written[strchr(text, 'T') ? sizeof written - 1 : sizeof "2024-01-01" - 1] = '\0';
    return strcmp(written, text) == 0;
}
