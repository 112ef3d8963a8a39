/* A row explains the one above it. Only where a reason has several causes are they indented, and their own causes
 * further, so a plain chain has no indentation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/why.h"

#include "sim/base/console.h"
#include "sim/base/memory.h"
#include "sim/campaign/timeline/client_names.h"
#include "sim/campaign/timeline/timeline.h"
#include "sim/script/run/account.h"
#include "sim/world/diagnosis/text.h"

#include <stdlib.h>
#include <string.h>

enum { LEVEL_COLUMNS = 2, DEPTH_MAX = SCRIPT_CALLERS_MAX - 1, JOINED_BYTES_MAX = 100 };

static const char lead[] = "why: ";

static uint32_t count_children(const struct diagnosis_chain *chain, uint32_t parent)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < chain->count; slot++) {
        count += chain->reasons[slot].parent == parent;
    }
    return count;
}

static uint8_t depth_of(const struct diagnosis_chain *chain, uint32_t slot, const struct campaign_event *rows)
{
    uint32_t parent = chain->reasons[slot].parent;
    if (parent == 0) {
        return 0;
    }

    uint8_t depth = rows[parent - 1].depth;
    bool has_siblings = count_children(chain, parent) > 1;
    bool begins_branch = count_children(chain, chain->reasons[parent - 1].parent) > 1;
    return (has_siblings || begins_branch) && depth < DEPTH_MAX ? depth + 1 : depth;
}

static void name_machine(const void *names, uint32_t machine, char out[DIAGNOSIS_NAME_BYTES])
{
    campaign_client_phrase(names, machine, out);
}

size_t campaign_why_rows(const struct campaign_story *timeline, uint64_t number, struct campaign_event *out)
{
    const struct script_account *account = timeline->account;
    if (!account || timeline->has_held || account->diagnosis.time_ns != timeline->until_ns) {
        return 0;
    }

    struct diagnosis_chain chain = account->diagnosis;
    for (uint32_t slot = 0; slot < chain.count; slot++) {
        struct diagnosis_reason *reason = &chain.reasons[slot];
        if (reason->kind == DIAGNOSIS_FAULT) {
            char *label = campaign_client_names_rewrite(&account->client_names, sim_copy_text(reason->quote));
            (void)snprintf(reason->quote, sizeof reason->quote, "%s", label);
            free(label);
        }

        char text[DIAGNOSIS_TEXT_BYTES];
        diagnosis_text(&chain, slot, (struct diagnosis_namer){&account->client_names, name_machine}, text);
        out[slot] = (struct campaign_event){.time_ns = timeline->until_ns,
                                            .number = number,
                                            .text = sim_copy_text(text),
                                            .kind = CAMPAIGN_ROW_REASON,
                                            .line = reason->line,
                                            .depth = depth_of(&chain, slot, out)};
        campaign_names_machine(0, out[slot].member);
    }
    return chain.count;
}

size_t campaign_why_start(const struct campaign_event *rows, size_t count)
{
    size_t start = 0;
    while (start < count && rows[start].kind != CAMPAIGN_ROW_REASON) {
        start++;
    }
    return start;
}

void campaign_why_print(const struct campaign_event *rows, size_t count, FILE *out)
{
    const int lead_columns = (int)strlen(lead);
    size_t start = campaign_why_start(rows, count);
    bool is_short =
        count - start == 2 && strlen(rows[start].text) + strlen(rows[start + 1].text) <= JOINED_BYTES_MAX;
    if (is_short) {
        (void)sim_console_print(out, lead_columns, "%s%s; %s", lead, rows[start].text, rows[start + 1].text);
        return;
    }

    for (size_t slot = start; slot < count; slot++) {
        int indent = lead_columns + LEVEL_COLUMNS * rows[slot].depth;
        (void)sim_console_print(out, indent + LEVEL_COLUMNS, "%-*s%s", indent, slot == start ? lead : "",
                                rows[slot].text);
    }
}
