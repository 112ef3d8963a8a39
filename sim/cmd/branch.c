/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/base/memory.h"
#include "sim/campaign/text.h"

#include <stdlib.h>

/* Ends `text` at the separator. Returns the rest, or NULL if there is no separator. */
static char *split(char *text, char separator)
{
    char *rest = strchr(text, separator);
    if (rest) {
        *rest++ = '\0';
    }
    return rest;
}

bool cmd_branch_parse(const char *text, struct script_variation *out)
{
    char *time = sim_copy_text(text);
    const char *seed = split(time, ':');
    bool is_good =
        seed && campaign_text_duration(time, &out->branch_ns) && campaign_text_u64(seed, &out->branch_seed);
    free(time);
    return is_good;
}

bool cmd_branch_omit(const char *list, struct script_faults *faults)
{
    char *copy = sim_copy_text(list);
    bool is_good = true;
    for (char *word = strcmp(list, "none") == 0 ? NULL : copy; word && is_good;) {
        char *rest = split(word, ',');
        uint64_t number = 0;
        is_good = campaign_text_u64(word, &number) && number >= 1 && number <= faults->count;
        if (is_good) {
            faults->items[number - 1].is_omitted = true;
        }
        word = rest;
    }
    free(copy);
    return is_good;
}
