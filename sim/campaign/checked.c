/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/checked.h"

#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/check/selection.h"

#include <assert.h>

const char *campaign_checked_subjects(uint64_t checkers, char out[CAMPAIGN_CHECKERS_TEXT_MAX])
{
    const char *listed[CHECK_TOPIC_COUNT];
    size_t count = 0;
    uint64_t covered = 0;
    for (size_t slot = 0; slot < CHECK_TOPIC_COUNT; slot++) {
        covered |= check_topics[slot].checkers;
        if ((checkers & check_topics[slot].checkers) != 0 &&
            (checkers & check_topics[slot].implied_by) == 0) {
            listed[count++] = check_topics[slot].words;
        }
    }
    assert(covered == CHECK_ALL); /* A new checker needs a subject. */

    out[0] = '\0';
    for (size_t slot = 0; slot < count; slot++) {
        const char *separator = slot + 1 == count ? " and " : ", ";
        sim_text_append_item(out, CAMPAIGN_CHECKERS_TEXT_MAX, separator, "%s", listed[slot]);
    }
    return out;
}

uint64_t campaign_checkers_exercised(const struct campaign_tally *tally)
{
    uint64_t exercised = 0;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        exercised |= (uint64_t)(tally->armed[checker] > 0) << checker;
    }
    return exercised & tally->checkers.running; /* A disabled checker may still count what it sees. */
}

static uint64_t without_minor_subjects(uint64_t checkers)
{
    for (size_t slot = 0; slot < CHECK_TOPIC_COUNT; slot++) {
        if (check_topics[slot].is_minor) {
            checkers &= ~check_topics[slot].checkers;
        }
    }
    return checkers;
}

void campaign_checked_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    uint64_t exercised = 0;
    for (size_t slot = 0; slot < tally_count; slot++) {
        exercised |= campaign_checkers_exercised(&tallies[slot]);
    }

    /* A run without a major subject, such as one of an application alone, still says what it checked. */
    if (without_minor_subjects(exercised) != 0) {
        exercised = without_minor_subjects(exercised);
    }
    char words[CAMPAIGN_CHECKERS_TEXT_MAX];
    if (exercised != 0) {
        (void)sim_console_print(out, 2, "checked: %s", campaign_checked_subjects(exercised, words));
    }
}
