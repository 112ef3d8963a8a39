/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/print.h"

#include <inttypes.h>
#include <stdlib.h>

static void print_measurements(FILE *out, const struct campaign *campaign, const struct campaign_mode *mode)
{
    size_t slot = 0;
    const char *lead = ":";
    fprintf(out, "\n%s", mode->title);
    for (const struct campaign_tally *tally; (tally = campaign_mode_next(campaign, mode, &slot));
         lead = " ") {
        uint64_t runs = tally->runs - tally->inapplicable;
        char *sentence = campaign_mode_sentence(tally);
        fprintf(out, "%s %s", lead, tally->scenario->name);
        if (runs > 1) {
            fprintf(out, " (medians of %" PRIu64 " runs)", runs);
        }
        fputc('\n', out);
        campaign_print_wrapped(out, sentence, 2);
        campaign_print_wrapped(out, tally->scenario->note, 4);
        free(sentence);
    }
    if (lead[0] == ':') {
        fputc('\n', out);
    }
}

void campaign_modes_print(FILE *out, const struct campaign *campaign, const struct campaign_claims *claims,
                          void (*print_claim)(const void *context, size_t slot), const void *context)
{
    bool has_groups = false;
    for (const struct campaign_mode *mode = campaign_modes; mode < campaign_modes + CAMPAIGN_MODE_COUNT;
         mode++) {
        if (!campaign_mode_is_covered(campaign, mode)) {
            continue;
        }
        has_groups = true;
        print_measurements(out, campaign, mode);
        for (size_t i = 0; i < claims->count; i++) {
            if (campaign_mode_of_claim(claims->rows[i].id) == mode) {
                print_claim(context, i);
            }
        }
    }
    const char *title = has_groups ? "\nOther claims\n" : "";
    for (size_t i = 0; i < claims->count; i++) {
        if (!campaign_mode_of_claim(claims->rows[i].id)) {
            fputs(title, out);
            title = "";
            print_claim(context, i);
        }
    }
    fputs(has_groups ? "\n" : "", out);
}
