/* The record of what weakened the checkers in a run, and the names of what they examine. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/limits.h"

#include "sim/base/environment.h"
#include "sim/base/utf8.h"
#include "sim/check/evidence.h"
#include "sim/check/signature.h"
#include "sim/check/state.h"
#include "sim/check/verdict.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>

enum { LIMITS_MAX = 48 }; /* Further ones are counted under one text. */

static struct check_limit *find(const struct check *check, const struct check_limit *limit)
{
    for (uint32_t slot = 0; slot < check->limit_count; slot++) {
        if (check->limits[slot].kind == limit->kind && strcmp(check->limits[slot].text, limit->text) == 0) {
            return &check->limits[slot];
        }
    }
    return NULL;
}

static struct check_limit *find_or_add(struct check *check, const struct check_limit *limit)
{
    struct check_limit *entry = find(check, limit);
    if (!entry) {
        check->limits = check_resize(check->limits, check->limit_count + 1, sizeof *limit);
        entry = &check->limits[check->limit_count++];
        *entry = *limit;
    }
    return entry;
}

void check_state(struct check *check, const char *name, bool is_reached)
{
    char printable[CHECK_LIMIT_TEXT_MAX];
    (void)check_utf8_print(printable, sizeof printable, (const unsigned char *)name, strlen(name));

    struct check_limit stored;
    (void)check_evidence_encode((struct check_evidence){.kind = CHECK_EVIDENCE_STATE, .subject = printable},
                                &stored);
    find_or_add(check, &stored)->count |= is_reached;
}

static uint32_t count_causes(const struct check *check)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < check->limit_count; i++) {
        count += check->limits[i].kind != CHECK_LIMIT_TALLY;
    }
    return count;
}

__attribute__((format(printf, 5, 0))) static void add_limit(struct check *check, const char *machine,
                                                            enum check_limit_kind kind, uint64_t checkers,
                                                            const char *format, va_list arguments)
{
    struct check_limit limit = {.kind = kind, .checkers = checkers & check->plan.running};
    char text[sizeof limit.text];
    if (limit.checkers == 0) {
        return;
    }
    limit.checkers |= kind == CHECK_LIMIT_KNOWN ? checkers & CHECK_ASKS_AGAIN : 0;

    (void)snprintf(limit.first_machine, sizeof limit.first_machine, "%s", machine);
    (void)vsnprintf(text, sizeof text, format, arguments);
    sim_environment_hide_in(text, sizeof text, SIM_HIDE_LONG);
    (void)check_utf8_print(limit.text, sizeof limit.text, (const unsigned char *)text, strlen(text));
    if (!find(check, &limit) && count_causes(check) >= LIMITS_MAX) {
        (void)snprintf(limit.text, sizeof limit.text, "other causes");
    }
    struct check_limit *entry = find_or_add(check, &limit);
    entry->checkers = kind == CHECK_LIMIT_NOTE ? 0 : entry->checkers | limit.checkers;
    entry->count++;
}

void check_limit(struct check *check, enum check_limit_kind kind, uint64_t checkers, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add_limit(check, "", kind, checkers, format, arguments);
    va_end(arguments);
}

void check_limit_on(struct check *check, const char *machine, enum check_limit_kind kind, uint64_t checkers,
                    const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    add_limit(check, machine, kind, checkers, format, arguments);
    va_end(arguments);
}

void check_exercised(struct check *check, enum check_judge checker)
{
    check->armed[checker] += check->plan.running >> checker & 1;
}

void check_blind(struct check *check, uint64_t checkers, const char *why)
{
    check->blinded |= checkers;
    check_limit(check, CHECK_LIMIT_EVIDENCE, checkers, "%s", why);
}

const struct check_limit *check_limits(const struct check *check, uint32_t *count)
{
    *count = check->limit_count;
    return check->limits;
}

void check_damaged(struct check *check, const char *text)
{
    (void)snprintf(check->damage, sizeof check->damage, "%s", text);
}

const char *check_evidence_name(enum check_judge checker)
{
    static const char *const names[CHECK_COUNT] = {
        [CHECK_ELECTION] = "leaderships",
        [CHECK_VOTE] = "votes",
        [CHECK_LOG_MATCHING] = "entries",
        [CHECK_MONOTONE] = "indexes or revisions",
        [CHECK_STORE] = "comparisons between members",
        [CHECK_HISTORY] = "replies",
        [CHECK_DURABILITY] = "observations of acknowledged writes",
        [CHECK_LEASE] = "lease lifetimes",
        [CHECK_LOCK] = "lock acquisitions",
        [CHECK_WATCH] = "watch deliveries",
        [CHECK_ASSERTION] = "process starts",
        [CHECK_PROGRESS] = "recoveries",
        [CHECK_EXPECT] = "expectations",
        [CHECK_CONFIGURATION] = "member lists or changes",
        [CHECK_SURVIVAL] = "exits",
        [CHECK_PERMISSION] = "decisions on access",
        [CHECK_ISOLATION] = "committed transactions",
        [CHECK_LOG] = "acknowledged operations",
    };
    assert(checker < CHECK_COUNT);
    return names[checker] ? names[checker] : "events";
}
