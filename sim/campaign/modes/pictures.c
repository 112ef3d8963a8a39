/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/modes/pictures.h"
#include "sim/base/memory.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct campaign_pictures {
    struct campaign_picture first[CAMPAIGN_PICTURES_MAX]; /* Best first; equal ones by seed. */
    size_t count;
    struct campaign_picture later; /* The worst of all, if that came later; otherwise its activity is NULL. */
};

static double metric_or(const struct script_outcome *outcome, const char *name, double absent)
{
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        if (strcmp(outcome->metrics[i].name, name) == 0) {
            return outcome->metrics[i].value;
        }
    }
    return absent;
}

static bool is_worse(const struct campaign_picture *a, const struct campaign_picture *b)
{
    for (size_t i = 0; i < CAMPAIGN_RANK_KEYS; i++) {
        if (a->rank[i] != b->rank[i]) {
            return a->rank[i] > b->rank[i];
        }
    }
    return false;
}

void campaign_pictures_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    bool has_verdict = outcome->verdict == SCRIPT_HELD || outcome->verdict == SCRIPT_VIOLATED;
    if (!tally->scenario->failure_mode || !has_verdict || !outcome->activity) {
        return;
    }
    if (!tally->pictures) {
        tally->pictures = sim_allocate(sizeof *tally->pictures);
    }
    struct campaign_pictures *pictures = tally->pictures;
    struct campaign_picture picture = {.seed = seed,
                                       .rank = {metric_or(outcome, "write_gap", (double)INFINITY),
                                                metric_or(outcome, "pinned_failed_share", 0),
                                                metric_or(outcome, "recovery_time", (double)INFINITY)}};
    if (pictures->count < CAMPAIGN_PICTURES_MAX) {
        size_t slot = pictures->count++;
        for (; slot > 0 && is_worse(&pictures->first[slot - 1], &picture); slot--) {
            pictures->first[slot] = pictures->first[slot - 1];
        }
        picture.activity = sim_copy_text(outcome->activity);
        pictures->first[slot] = picture;
    } else if (is_worse(&picture, campaign_picture_worst(tally))) {
        free(pictures->later.activity);
        picture.activity = sim_copy_text(outcome->activity);
        pictures->later = picture;
    }
}

void campaign_pictures_free(struct campaign_pictures *pictures)
{
    if (!pictures) {
        return;
    }
    for (size_t i = 0; i < pictures->count; i++) {
        free(pictures->first[i].activity);
    }
    free(pictures->later.activity);
    free(pictures);
}

bool campaign_pictures_has(const struct campaign_tally *tally, uint64_t seed)
{
    const struct campaign_pictures *pictures = tally->pictures;
    for (size_t i = 0; pictures && i < pictures->count; i++) {
        if (pictures->first[i].seed == seed) {
            return true;
        }
    }
    return pictures && pictures->later.activity && pictures->later.seed == seed;
}

const struct campaign_picture *campaign_picture_median(const struct campaign_tally *tally)
{
    const struct campaign_pictures *pictures = tally->pictures;
    if (!pictures) {
        return NULL;
    }
    size_t last = pictures->count - 1;
    while (last > 0 && isinf(pictures->first[last].rank[0])) {
        last--;
    }
    return &pictures
                ->first[last / 2]; /* By nearest rank among the measured runs, like the median of a metric. */
}

const struct campaign_picture *campaign_picture_worst(const struct campaign_tally *tally)
{
    const struct campaign_pictures *pictures = tally->pictures;
    if (!pictures) {
        return NULL;
    }
    return pictures->later.activity ? &pictures->later : &pictures->first[pictures->count - 1];
}
