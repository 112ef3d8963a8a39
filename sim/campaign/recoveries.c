/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/recoveries.h"

#include "sim/campaign/evidence.h"
#include "sim/campaign/untried.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int compare_names(const void *a, const void *b)
{
    return strcmp(((const struct campaign_recovery *)a)->name, ((const struct campaign_recovery *)b)->name);
}

size_t campaign_recoveries_of(const struct campaign_tally *tally,
                              struct campaign_recovery out[CAMPAIGN_RECOVERIES_MAX])
{
    size_t recovery_count = 0;
    for (size_t i = 0; i < tally->evidence_count; i++) {
        const struct check_evidence *one = &tally->evidence[i].sum;
        if (one->kind != CHECK_EVIDENCE_RECOVERY && one->kind != CHECK_EVIDENCE_RECOVERY_STEP) {
            continue;
        }

        struct campaign_recovery named = {0};
        (void)snprintf(named.name, sizeof named.name, "%s", one->subject);
        size_t slot = 0;
        while (slot < recovery_count && compare_names(&out[slot], &named) != 0) {
            slot++;
        }
        if (slot == CAMPAIGN_RECOVERIES_MAX) {
            continue;
        }
        if (slot == recovery_count) {
            out[recovery_count++] = named;
        }

        if (one->kind == CHECK_EVIDENCE_RECOVERY_STEP) {
            out[slot].step_count++;
            out[slot].struck_count += one->count > 0;
        }
    }
    qsort(out, recovery_count, sizeof *out, compare_names);
    return recovery_count;
}

static void print_steps(FILE *out, const char *indent, const struct campaign_tally *tally,
                        const struct campaign_recovery *recovery)
{
    const struct check_evidence *step = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_RECOVERY_STEP, &step)) {
        if (strcmp(step->subject, recovery->name) == 0) {
            fprintf(out, "%s  %" PRIu64 " fault%s in a %s: %s\n", indent, step->count,
                    step->count == 1 ? "" : "s", recovery->name, step->detail);
        }
    }
}

void campaign_recoveries_print(FILE *out, const char *indent, const struct campaign_tally *tally,
                               bool is_verbose)
{
    struct campaign_recovery all[CAMPAIGN_RECOVERIES_MAX];
    size_t count = campaign_recoveries_of(tally, all);

    const char *heading = is_verbose ? "steps interrupted: " : "points interrupted: ";
    size_t listed = 0;
    for (const struct campaign_recovery *one = all; one < all + count; one++) {
        if (one->step_count > 0) {
            fprintf(out, "%s%s%s %" PRIu64 " of %" PRIu64, listed == 0 ? indent : "",
                    listed == 0 ? heading : ", ", one->name, one->struck_count, one->step_count);
            listed++;
        }
    }
    fputs(listed > 0 ? "\n" : "", out);

    /* A fuzz campaign names these in its line of what it has not tried. */
    bool is_summarised = !is_verbose && campaign_has_inventory(tally, 1);
    listed = 0;
    for (const struct campaign_recovery *one = all; one < all + count && !is_summarised; one++) {
        if (one->step_count == 0) {
            fprintf(out, "%s%s%s", listed == 0 ? indent : "",
                    listed == 0 ? "recoveries never reached: " : ", ", one->name);
            listed++;
        }
    }
    fputs(listed > 0 ? "\n" : "", out);

    for (size_t slot = 0; is_verbose && slot < count; slot++) {
        print_steps(out, indent, tally, &all[slot]);
    }
}
