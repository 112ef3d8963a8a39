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

static bool is_unrelated(const char *act, const struct check_finding *finding)
{
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        if (strcmp(finding->operands[slot].name, "keys") != 0) {
            continue;
        }
        unsigned long key = strtoul((const char *)finding->operands[slot].bytes.data, NULL, 10);
        if (has_number_after(act, "\"read\", ", key) || has_number_after(act, "\"append\", ", key)) {
            return false;
        }
    }
    return strstr(act, ":transact") != NULL;
}

bool campaign_transactions_focus(struct campaign_schedule *schedule, const struct check_finding *finding)
{
    size_t kept = 0;
    size_t count = schedule->act_count;
    for (size_t i = 0; i < count; i++) {
        if (!is_unrelated(schedule->acts[i].text, finding)) {
            schedule->acts[kept++] = schedule->acts[i];
        }
    }
    schedule->act_count = kept;
    return kept < count;
}
