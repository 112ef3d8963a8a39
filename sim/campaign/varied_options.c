/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/varied_options.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct point {
    const char *value; /* "" for the default. */
    uint64_t digest;
};

bool campaign_is_passed_option(const struct check_evidence *evidence)
{
    return evidence->kind == CHECK_EVIDENCE_USED_PASSED_OPTION;
}

static bool is_same_grid(const struct campaign_tally *one, const struct campaign_tally *other)
{
    return one->experiment && other->experiment && strcmp(one->experiment, other->experiment) == 0 &&
           strcmp(one->scenario->file, other->scenario->file) == 0;
}

static const char *value_at(const struct campaign_tally *tally, const struct check_evidence *option)
{
    for (const struct check_evidence *own = NULL; campaign_evidence_next(tally, option->kind, &own);) {
        if (strcmp(own->subject, option->subject) == 0) {
            return own->detail;
        }
    }
    return "";
}

static bool has_point(const struct point *points, size_t count, struct point wanted)
{
    for (size_t slot = 0; slot < count; slot++) {
        if (points[slot].digest == wanted.digest && strcmp(points[slot].value, wanted.value) == 0) {
            return true;
        }
    }
    return false;
}

/* True if there are several values, and each occurs with every digest. */
static bool is_flat(const struct point *points, size_t count)
{
    size_t value_count = 0;
    for (size_t slot = 0; slot < count; slot++) {
        const char *value = points[slot].value;
        size_t first = 0;
        while (strcmp(points[first].value, value) != 0) {
            first++;
        }
        if (first < slot) {
            continue;
        }

        value_count++;
        for (size_t other = 0; other < count; other++) {
            if (!has_point(points, count, (struct point){value, points[other].digest})) {
                return false;
            }
        }
    }
    return value_count > 1;
}

bool campaign_option_changes_no_run(const struct campaign_tally *tallies, size_t tally_count,
                                    const struct campaign_tally *tally, const struct check_evidence *option)
{
    assert(campaign_is_passed_option(option));
    struct point *points = sim_allocate(tally_count * sizeof *points);
    size_t count = 0;
    for (const struct campaign_tally *other = tallies; other < tallies + tally_count; other++) {
        if (is_same_grid(tally, other) && other->runs > other->inapplicable) {
            points[count++] = (struct point){value_at(other, option), other->digest};
        }
    }

    bool changes_no_run = is_flat(points, count);
    free(points);
    return changes_no_run;
}

bool campaign_is_first_with_option(const struct campaign_tally *tallies, const struct campaign_tally *tally,
                                   const struct check_evidence *option)
{
    for (const struct campaign_tally *earlier = tallies; earlier < tally; earlier++) {
        if (is_same_grid(tally, earlier) && value_at(earlier, option)[0] != '\0') {
            return false;
        }
    }
    return true;
}
