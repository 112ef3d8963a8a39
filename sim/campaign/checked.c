/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/checked.h"

#include "sim/base/console.h"
#include "sim/base/text.h"

#include <assert.h>

#define RAFT_SAFETY                                                                                          \
    (CHECK_BIT(APPEND_ONLY) | CHECK_BIT(LOG_MATCHING) | CHECK_BIT(COMPLETENESS) | CHECK_BIT(STATE_MACHINE) | \
     CHECK_BIT(COMMIT))
#define ELECTIONS (CHECK_BIT(ELECTION) | CHECK_BIT(VOTE))
#define MEMBERSHIP (CHECK_BIT(BOOTSTRAP) | CHECK_BIT(CONFIGURATION) | CHECK_BIT(REMOVED))
#define TIMING                                                                                               \
    (CHECK_BIT(STEADY) | CHECK_BIT(PROMPT) | CHECK_BIT(STICKY) | CHECK_BIT(RESTRAINT) | CHECK_BIT(THRIFT))

static const struct {
    uint64_t checkers;
    const char *words;
    uint64_t
        implied_by; /* A list omits this subject beside one of these checkers, whose own subject covers it. */
    bool is_minor;  /* The line "checked:" omits it, to stay one line. */
} subjects[] = {
    {RAFT_SAFETY, "Raft's safety", 0, false},
    {ELECTIONS, "elections", RAFT_SAFETY, false},
    {CHECK_BIT(PERSISTED), "syncs before replies", RAFT_SAFETY, true},
    {CHECK_BIT(MONOTONE), "rising indexes", RAFT_SAFETY | CHECK_BIT(HISTORY), true},
    {CHECK_BIT(HISTORY), "linearizability", 0, false},
    {CHECK_BIT(ISOLATION), "transactions", 0, false},
    {CHECK_BIT(LOG), "logs and queues", 0, false},
    {CHECK_BIT(DURABILITY), "durability", 0, false},
    {CHECK_BIT(STORE), "equal replicas", 0, true},
    {CHECK_BIT(LEASE), "leases", 0, false},
    {CHECK_BIT(LOCK), "locks", 0, false},
    {CHECK_BIT(WATCH), "watches", 0, false},
    {CHECK_BIT(PERMISSION), "permissions", 0, false},
    {MEMBERSHIP, "membership", 0, true},
    {CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL), "the exits of processes", 0, true},
    {CHECK_BIT(PROGRESS) | CHECK_BIT(CATCH_UP), "recovery", 0, false},
    {CHECK_BIT(REFUSAL) | CHECK_BIT(REPLY), "error replies", 0, true},
    {TIMING, "timing", 0, true},
    {CHECK_BIT(ADAPTER), "the adapter's contract", 0, true},
    {CHECK_BIT(EXPECT), "the scenario's own assertions", 0, true},
};

enum { SUBJECT_COUNT = sizeof subjects / sizeof subjects[0] };

const char *campaign_checked_subjects(uint64_t checkers, char out[CAMPAIGN_CHECKERS_TEXT_MAX])
{
    const char *listed[SUBJECT_COUNT];
    size_t count = 0;
    uint64_t covered = 0;
    for (size_t slot = 0; slot < SUBJECT_COUNT; slot++) {
        covered |= subjects[slot].checkers;
        if ((checkers & subjects[slot].checkers) != 0 && (checkers & subjects[slot].implied_by) == 0) {
            listed[count++] = subjects[slot].words;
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
    for (size_t slot = 0; slot < SUBJECT_COUNT; slot++) {
        if (subjects[slot].is_minor) {
            checkers &= ~subjects[slot].checkers;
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
