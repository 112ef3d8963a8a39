/* Whether a campaign passed. The exit status and every report show this one result, and decide nothing themselves.
 *
 * It is the worst of the scenarios' verdicts and of the objections. An objection is a failure of the campaign as a
 * whole: each point of a sweep can hold, for example, although none of them meets the objectives. A report lists
 * objections beside the scenarios, so a new kind needs only a row in conclusion.c. The reasons of the command line
 * (command_reasons.h) become objections if they fail. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_VERDICTS_CONCLUSION_H
#define SIM_CAMPAIGN_VERDICTS_CONCLUSION_H

#include "sim/campaign/verdicts/reasons.h"

#include <stdio.h>

enum campaign_objection_kind {
    CAMPAIGN_OBJECTION_OBJECTIVES,
    CAMPAIGN_OBJECTION_REGRESSION, /* reports/regressions.h has its details. */
    CAMPAIGN_OBJECTION_UNFINISHED, /* The campaign's gaps are its details. */
    CAMPAIGN_OBJECTION_NO_RUN,
    CAMPAIGN_OBJECTION_NO_PLANT,
    CAMPAIGN_OBJECTION_OBSERVED, /* An operator's files contradict the result. */
    CAMPAIGN_OBJECTION_BROKEN,   /* An operator's files show a cluster that does not work. */
    CAMPAIGN_OBJECTION_UNPROVEN, /* An operator's logs do not show that it works. */
    CAMPAIGN_OBJECTION_IDLE_CHECKER,
    CAMPAIGN_OBJECTION_KIND_COUNT
};

/* An objection's texts are valid until the next conclusion. The sentence may quote a user's file. */
struct campaign_objection {
    enum campaign_objection_kind kind;
    enum campaign_verdict verdict; /* Violated or not judged. */
    const char *requirement;       /* The name of the test that has failed. */
    const char *headline;
    const char *sentence;
    struct campaign_remedy remedy; /* If it is not judged. */
};

struct campaign_conclusion {
    enum campaign_verdict verdict;      /* Held, violated, wrong or not judged. */
    enum campaign_verdict of_scenarios; /* The same without the objections. */
    size_t held_count,
        failed_count; /* Both count scenarios. The others are known, undecided, not tested, not run or do not apply. */
    struct campaign_objection objections[CAMPAIGN_OBJECTION_KIND_COUNT]; /* The worst first. */
    size_t objection_count;
};

struct campaign_conclusion campaign_conclude(const struct campaign *campaign);
/* Whether runs are missing against the user's wish. Those that --time or --fail-fast leave out are no objection. */
bool campaign_is_unfinished(const struct campaign *campaign);
/* Whether a scenario with this verdict fails its campaign. */
bool campaign_verdict_fails(enum campaign_verdict verdict);
/* The objection that makes the verdict worse than that of the scenarios, or NULL. */
const struct campaign_objection *campaign_deciding_objection(const struct campaign_conclusion *conclusion);
/* Whether its sentence is the diagnosis of an operator's files, which a report gives only once. */
bool campaign_objection_is_diagnosis(const struct campaign_objection *objection);
/* The console's last line, if the summary of the scenarios does not show the verdict. */
void campaign_print_conclusion(FILE *out, const struct campaign *campaign);

#endif
