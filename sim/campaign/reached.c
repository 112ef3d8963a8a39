/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/reached.h"

#include "sim/campaign/counts.h"
#include "sim/campaign/memory.h"
#include "sim/check/evidence.h"
#include "sim/world/programs/services.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct campaign_reached *)a)->name, ((const struct campaign_reached *)b)->name);
}

static bool is_assertion_or_command(const struct check_evidence *evidence)
{
    return evidence->kind == CHECK_EVIDENCE_REACHED || evidence->kind == CHECK_EVIDENCE_REACHED_COMMAND;
}

struct campaign_reached *campaign_reached(const struct campaign_tally *tallies, size_t tally_count,
                                          size_t *count)
{
    struct campaign_reached *all = NULL;
    size_t found = 0;
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct check_evidence *one = &tally->evidence[i].sum;
            if (is_assertion_or_command(one) || one->kind == CHECK_EVIDENCE_REACHED_HEALTH) {
                all = campaign_grow(all, found, sizeof *all);
                (void)check_evidence_sentence(one, all[found].name, sizeof all[found].name);
                all[found++].runs = one->count;
            }
        }
    }
    if (all) {
        qsort(all, found, sizeof *all, compare_names);
    }
    *count = 0;
    for (size_t i = 0; i < found; i++) {
        if (*count > 0 && strcmp(all[*count - 1].name, all[i].name) == 0) {
            all[*count - 1].runs += all[i].runs;
        } else {
            all[(*count)++] = all[i];
        }
    }
    return all;
}

const char *campaign_reached_warning(const struct campaign_tally *tallies, size_t tally_count)
{
    bool has_health = false;
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        if (tally->armed[CHECK_EXPECT] > 0) { /* A scenario has checks of its own. */
            return NULL;
        }
        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct check_evidence *one = &tally->evidence[i].sum;
            if (is_assertion_or_command(one) && one->count > 0) {
                return NULL;
            }
            has_health |= one->kind == CHECK_EVIDENCE_REACHED_HEALTH;
        }
    }
    if (campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_SERVICES_STARTED, "", NULL) == 0 ||
        campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_SERVICES_AS_MEMBERS, "", NULL) > 0) {
        return NULL;
    }
    return has_health
               ? "the services reached no assertion or test command: only exits and health checks were "
                 "checked"
               : "the services reached no assertion, test command or health check: only crashes were checked";
}

void campaign_reached_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    size_t count = 0;
    struct campaign_reached *all = campaign_reached(tallies, tally_count, &count);
    fputs(count > 0 ? CAMPAIGN_REACHED_TITLE "\n" : "", out);
    for (size_t i = 0; i < count; i++) {
        fprintf(out, "%8" PRIu64 "  %s\n", all[i].runs, all[i].name);
    }
    free(all);
}
