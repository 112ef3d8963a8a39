/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/verdict.h"

#include "sim/check/evidence.h"
#include "sim/check/state.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

enum { REASON_MAX = 512 };

struct check_facts {
    enum check_fact_state states[CHECK_FACT_COUNT];
    char reasons[CHECK_FACT_COUNT][REASON_MAX]; /* The first reason why each is missing. */
};

const struct check_fact_info *check_fact_info(enum check_fact fact)
{
    static const struct check_fact_info infos[CHECK_FACT_COUNT] = {
        [CHECK_FACT_SERVED] = {"served", "one cluster served each client"},
        [CHECK_FACT_PROCESSES] = {"processes", "every process reached its final state"},
        [CHECK_FACT_OPERATIONS] = {"operations", "every operation was checked"},
        [CHECK_FACT_INPUTS] = {"inputs", "every input was used"},
    };
    assert(fact < CHECK_FACT_COUNT);
    return &infos[fact];
}

void check_facts_reset(struct check *check)
{
    check->facts = check_resize(check->facts, 1, sizeof *check->facts);
    memset(check->facts->states, 0, sizeof check->facts->states);
}

/* Returns whether the state has changed. */
static bool maybe_worsen(struct check *check, enum check_fact fact, enum check_fact_state state)
{
    assert(fact < CHECK_FACT_COUNT);
    if (state <= check->facts->states[fact]) {
        return false;
    }
    check->facts->states[fact] = state;
    return true;
}

void check_fact_shown(struct check *check, enum check_fact fact)
{
    (void)maybe_worsen(check, fact, CHECK_FACT_SHOWN);
}

void check_fact_waived(struct check *check, enum check_fact fact, const char *format, ...)
{
    char how[CHECK_LIMIT_TEXT_MAX];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(how, sizeof how, format, arguments);
    va_end(arguments);
    (void)maybe_worsen(check, fact, CHECK_FACT_WAIVED);
    check_skipped(check, CHECK_EVIDENCE_SKIPPED_FACT, how, check_fact_info(fact)->statement);
}

void check_facts_waived(struct check *check, const char *why)
{
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        (void)maybe_worsen(check, fact, CHECK_FACT_WAIVED);
    }
    check_skipped(check, CHECK_EVIDENCE_SKIPPED_ENDING, why, "");
}

void check_fact_missing(struct check *check, enum check_fact fact, const char *format, ...)
{
    if (!maybe_worsen(check, fact, CHECK_FACT_MISSING)) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(check->facts->reasons[fact], REASON_MAX, format, arguments);
    va_end(arguments);
}

static const char *first_reason(const struct check_facts *facts)
{
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        if (facts->states[fact] == CHECK_FACT_MISSING) {
            return facts->reasons[fact];
        }
    }
    return NULL;
}

struct check_decision check_verdict_give(struct check *check)
{
    const struct check_facts *facts = check->facts;
    bool has_finding = check_first(check) || check_first_known(check);
    if (check->options.known && has_finding && facts->states[CHECK_FACT_OPERATIONS] == CHECK_FACT_UNKNOWN) {
        check_skipped(check, CHECK_EVIDENCE_SKIPPED_REST, "", "");
    }
    if (check_first(check)) {
        return (struct check_decision){.violation = check_first(check)};
    }
    if (check_first_known(check)) {
        return (struct check_decision){.violation = check_first_known(check)};
    }
    if (check_inconclusive(check)) {
        check_fact_missing(check, CHECK_FACT_OPERATIONS, "%s", check_inconclusive(check));
    }
    const char *reported = first_reason(facts); /* It says more than the text for an unknown fact. */
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        const struct check_fact_info *info = check_fact_info(fact);
        if (facts->states[fact] == CHECK_FACT_UNKNOWN) {
            check_fact_missing(check, fact, "the run ended without showing that %s", info->statement);
        }
        if (facts->states[fact] == CHECK_FACT_MISSING) {
            check_evidence_count(check, CHECK_EVIDENCE_FACT_MISSING, info->name, 1);
        } else if (facts->states[fact] == CHECK_FACT_WAIVED) {
            check_evidence_count(check, CHECK_EVIDENCE_FACT_WAIVED, info->name, 1);
        }
    }
    return (struct check_decision){.why_not_judged = reported ? reported : first_reason(facts)};
}

enum check_fact_state check_fact_state_in(const struct check_limit *limits, uint32_t count,
                                          enum check_fact fact)
{
    const struct check_fact_info *info = check_fact_info(fact);
    if (check_evidence_is_in(limits, count, CHECK_EVIDENCE_FACT_MISSING, info->name)) {
        return CHECK_FACT_MISSING;
    }
    if (check_evidence_is_in(limits, count, CHECK_EVIDENCE_FACT_WAIVED, info->name)) {
        return CHECK_FACT_WAIVED;
    }
    return CHECK_FACT_SHOWN;
}
