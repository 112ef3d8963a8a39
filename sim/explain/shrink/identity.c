/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/explain/shrink/identity.h"

#include "sim/check/finding/broken_rule.h"
#include "sim/script/diagnostics/expect_values.h"
#include "sim/script/unconfirmed.h"

#include <string.h>

/* A candidate is another file, so an assertion is known without its line. The result points into `room`. */
static const char *unplaced_signature(const struct check_finding *finding, char room[CHECK_SIGNATURE_MAX])
{
    struct check_finding unplaced = *finding;
    if (finding->checker == CHECK_EXPECT) {
        unplaced.location = NULL;
    }
    check_finding_signature(&unplaced, room);

    /* A wait that has timed out has no rule, and its signature is "expect: FILE:LINE: CALL". */
    bool is_wait = finding->checker == CHECK_EXPECT && !finding->rule;
    const char *call = is_wait ? strstr(room + strlen("expect:"), ": ") : NULL;
    return call ? call : room;
}

/* A read that times out and one that returns a wrong value fail the same assertion for different reasons. */
static bool has_failed_request(const struct check_finding *finding)
{
    return check_finding_operand(finding, SCRIPT_FAILED_REQUEST_OPERAND) != NULL;
}

const char *campaign_certain_cause(const struct check_finding *finding)
{
    struct check_broken_rule rule;
    if (!check_finding_broken_rule(finding, &rule) || rule.cause[0] == '\0' || rule.is_doubtful) {
        return NULL;
    }
    return rule.name;
}

static bool has_same_cause(const struct check_finding *original, const struct check_finding *finding)
{
    const char *first = campaign_certain_cause(original);
    const char *second = campaign_certain_cause(finding);
    return first && second && strcmp(first, second) == 0;
}

static bool is_same(const struct check_finding *original, const struct check_finding *finding)
{
    if (original->bug.id) {
        return finding->bug.id && strcmp(original->bug.id, finding->bug.id) == 0;
    }

    if (!finding->bug.id && has_same_cause(original, finding)) {
        return true;
    }

    char first[CHECK_SIGNATURE_MAX];
    char second[CHECK_SIGNATURE_MAX];
    return !finding->bug.id && has_failed_request(original) == has_failed_request(finding) &&
           strcmp(unplaced_signature(original, first), unplaced_signature(finding, second)) == 0;
}

bool campaign_is_same_failure(const struct check_finding *original, const struct script_outcome *outcome)
{
    if (outcome->verdict != SCRIPT_VIOLATED) {
        return false;
    }

    struct check_finding *finding = script_outcome_finding(outcome);
    bool is_same_failure = is_same(original, finding);
    check_finding_free(finding);
    return is_same_failure;
}
