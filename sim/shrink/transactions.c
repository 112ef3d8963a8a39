/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/shrink/transactions.h"

#include <stdlib.h>
#include <string.h>

static bool has_number_after(const char *text, const char *mark, unsigned long number)
{
    for (const char *at = text; (at = strstr(at, mark));) {
        at += strlen(mark);
        if (strtoul(at, NULL, 10) == number) {
            return true;
        }
    }
    return false;
}

static bool is_unrelated(const char *act, const char *sentence)
{
    for (const char *at = sentence; (at = strstr(at, "key "));) {
        at += strlen("key ");
        unsigned long key = strtoul(at, NULL, 10);
        if (has_number_after(act, "\"read\", ", key) || has_number_after(act, "\"append\", ", key)) {
            return false;
        }
    }
    return strstr(act, ":transact") != NULL;
}

bool campaign_transactions_focus(struct campaign_schedule *schedule, const char *sentence)
{
    size_t kept = 0;
    size_t count = schedule->act_count;
    for (size_t i = 0; i < count; i++) {
        if (!is_unrelated(schedule->acts[i].text, sentence)) {
            schedule->acts[kept++] = schedule->acts[i];
        }
    }
    schedule->act_count = kept;
    return kept < count;
}
