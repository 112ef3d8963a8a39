/* Keeps a run's breaches, and turns them into findings or warnings. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

#include "sim/base/text.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/check/signature.h"
#include "sim/check/state.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

/* A run keeps the first and the latest breaches of each rule. */
enum { FIRST_KEPT = 128, ALL_KEPT = 1024 };

enum { READ = SHOWN_WRONG_READ, DIVERGENCE = SHOWN_DIVERGENCE, STANDSTILL = SHOWN_STANDSTILL };

static const struct {
    const char *name;
    uint32_t harms;
    enum check_judge checker;
    const char *text;
} table[CHECK_RULE_COUNT] = {
#define SAFETY(id, name, harms, checker, text) {name, harms, CHECK_##checker, text},
#define EXPLAINS(id, name, harms, text) {name, harms, CHECK_COUNT, text},
#include "sim/check/raft/observed/shown/rules.def"
};

const char *shown_rule_name(enum check_shown_rule rule)
{
    return table[rule].name;
}

const char *shown_rule_text(enum check_shown_rule rule)
{
    return table[rule].text;
}

enum check_judge shown_rule_checker(enum check_shown_rule rule)
{
    return table[rule].checker;
}

void shown_remove_breach(struct shown_run *run, uint32_t slot)
{
    assert(slot < run->breach_count);
    free(run->breaches[slot]);
    run->breach_count--;
    memmove(&run->breaches[slot], &run->breaches[slot + 1],
            (run->breach_count - slot) * sizeof(struct check_breach *));
}

static void make_room(struct shown_run *run, enum check_shown_rule rule)
{
    uint32_t passed_count = 0;
    for (uint32_t slot = 0; run->rule_counts[rule] == ALL_KEPT; slot++) {
        if (slot == run->breach_count) { /* Some were withdrawn, or have got another rule. */
            run->rule_counts[rule] = passed_count;
        } else if (run->breaches[slot]->rule == rule && passed_count++ == FIRST_KEPT) {
            shown_remove_breach(run, slot);
            run->rule_counts[rule]--;
        }
    }

    run->rule_counts[rule]++;
    run->breaches = check_reserve(run->breaches, &run->breach_capacity, run->breach_count + 1,
                                  sizeof(struct check_breach *));
}

struct check_breach *shown_breach(struct check_rules *rules, const struct rules_member *member,
                                  enum check_shown_rule rule, raft_term term)
{
    struct shown_run *run = rules->shown;
    struct check_breach *breach = &run->discarded;
    if (!member->cluster->excuse && !run->has_stopped) {
        make_room(run, rule);
        breach = run->breaches[run->breach_count++] = check_resize(NULL, 1, sizeof *breach);
    }

    *breach = (struct check_breach){.rule = rule,
                                    .member = member->number,
                                    .term = term,
                                    .is_certain = table[rule].checker != CHECK_COUNT};
    if (run->message) {
        breach->at = run->message->own.sent;
        shown_cite(breach, &run->message->own);
    } else if (run->call) {
        breach->at = run->call->answered;
        breach->call = run->call->id;
    } else {
        breach->at = check_shown_stamp(rules, member->number, 0);
    }
    if (run->write) {
        breach->write = run->write->id;
    }
    return breach;
}

void shown_say(struct check_breach *breach, const char *format, ...)
{
    size_t length = strlen(breach->cause);
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(breach->cause + length, sizeof breach->cause - length, format, arguments);
    va_end(arguments);
}

void shown_cite(struct check_breach *breach, const struct check_sighting *message)
{
    if (!message || !shown_is_set(message) || message->kind < CHECK_SHOWN_SNAPSHOT) {
        return;
    }
    for (uint32_t slot = 0; slot < breach->proof_count; slot++) {
        if (breach->proof[slot].sent.moment == message->sent.moment) {
            return;
        }
    }
    if (breach->proof_count < CHECK_PROOF_MAX) {
        breach->proof[breach->proof_count++] = *message;
    }
}

void shown_cite_exchange(struct check_breach *breach, const struct shown_exchange *exchange)
{
    shown_cite(breach, &exchange->reply);
    shown_cite(breach, &exchange->request);
}

bool shown_cite_restart(struct check_breach *breach, const struct check_sighting *earlier)
{
    if (earlier->sent.incarnation == breach->at.incarnation) {
        return false;
    }
    breach->restart_after_ns = earlier->sent.time_ns;
    breach->restart_before_ns = breach->at.time_ns;
    return true;
}

/* --- breaches that fit several rules --- */

static_assert(CHECK_RULE_COUNT <= 64, "each rule has a bit in `alternatives`");

static uint64_t rule_bit(enum check_shown_rule rule)
{
    return UINT64_C(1) << rule;
}

static uint64_t fitting_rules(const struct check_breach *breach)
{
    return breach->alternatives | rule_bit(breach->rule);
}

bool shown_can_cause(const struct check_breach *breach, uint32_t harms)
{
    return (table[breach->rule].harms & harms) != 0 || breach->concerns_disk;
}

void shown_add_alternative(struct check_breach *breach, enum check_shown_rule rule)
{
    if (rule != breach->rule) {
        breach->alternatives |= rule_bit(rule);
    }
}

/* The member's other breaches count if they fit any of the same rules. If just one rule fits them all, it comes first. */
static void settle(const struct shown_run *run, struct check_breach *breach)
{
    const uint64_t own_rules = fitting_rules(breach);
    uint64_t common_rules = own_rules;
    const struct check_breach *deciding = NULL;
    for (uint32_t slot = 0; slot < run->breach_count; slot++) {
        const struct check_breach *other = run->breaches[slot];
        bool counts =
            other->is_certain && other->member == breach->member && (fitting_rules(other) & own_rules) != 0;
        if (counts && (common_rules & ~fitting_rules(other)) != 0) {
            common_rules &= fitting_rules(other);
            deciding = other;
        }
    }
    if (!deciding || __builtin_popcountll(common_rules) != 1 || common_rules == rule_bit(breach->rule)) {
        return;
    }

    breach->rule = (enum check_shown_rule)__builtin_ctzll(common_rules);
    breach->alternatives = own_rules & ~common_rules;
    shown_say(breach, " What m%" PRIu32 " did at %s also points to \"%s\".", breach->member,
              shown_time(deciding->at.time_ns).text, table[breach->rule].name);
    for (uint32_t slot = 0; slot < deciding->proof_count; slot++) {
        shown_cite(breach, &deciding->proof[slot]);
    }
}

void shown_settle_alternatives(struct shown_run *run)
{
    for (uint32_t slot = 0; slot < run->breach_count; slot++) {
        if (run->breaches[slot]->alternatives != 0) {
            settle(run, run->breaches[slot]);
        }
    }
}

void shown_list_rules(const struct check_breach *breach, const char *(*describe)(enum check_shown_rule),
                      const char *separator, char *out, size_t capacity)
{
    sim_text_append(out, capacity, "%s", describe(breach->rule));
    for (enum check_shown_rule rule = 0; rule < CHECK_RULE_COUNT; rule++) {
        if (breach->alternatives & rule_bit(rule)) {
            sim_text_append(out, capacity, "%s%s", separator, describe(rule));
        }
    }
}

/* --- the end of the run --- */

static void defer(struct check_rules *rules, const struct check_breach *breach)
{
    struct check_finding *finding = check_finding_new(table[breach->rule].checker, breach->at.time_ns,
                                                      breach->member, table[breach->rule].name);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, breach->member);
    check_finding_number(finding, "term", CHECK_OPERAND_TERM, (int64_t)breach->term);
    check_finding_describe(finding, "m%" PRIu32 " broke this rule at %s", breach->member,
                           shown_time(breach->at.time_ns).text);

    char demands[CHECK_CAUSE_BYTES] = "";
    shown_list_rules(breach, shown_rule_text, "; or ", demands, sizeof demands);
    check_finding_set_broken_rule(finding, &(struct check_broken_rule){.name = table[breach->rule].name,
                                                                       .member = breach->member,
                                                                       .cause = breach->cause,
                                                                       .text = demands,
                                                                       .others = ""});
    check_defer(rules->check, finding);
}

/* Visits the first certain breach of each rule. */
static void report_each_rule(struct check_rules *rules,
                             void (*report)(struct check_rules *, const struct check_breach *))
{
    const struct shown_run *run = rules->shown;
    bool is_reported[CHECK_RULE_COUNT] = {false};
    for (uint32_t slot = 0; slot < run->breach_count; slot++) {
        const struct check_breach *breach = run->breaches[slot];
        if (breach->is_certain && !is_reported[breach->rule]) {
            is_reported[breach->rule] = true;
            report(rules, breach);
        }
    }
}

/* The text names no member or time, so that a campaign counts equal warnings together. */
static void warn(struct check_rules *rules, const struct check_breach *breach)
{
    char rule[CHECK_LIMIT_TEXT_MAX] = "";
    shown_list_rules(breach, shown_rule_name, " or ", rule, sizeof rule);
    if (breach->alternatives == 0) { /* A warning has no room for several rules' texts. */
        sim_text_append(rule, sizeof rule, ". The rule is: %s", table[breach->rule].text);
    }

    check_limit(rules->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                "a member broke a rule of Raft: %s. To fail on it, and see its messages, add "
                "protocol = \"raft\" to the driver",
                rule);
}

void check_shown_warn(struct check_rules *rules)
{
    if (!rules->shown->options.reports_findings) {
        report_each_rule(rules, warn);
    }
}

/* The rule's checker may not run for this driver, so it starts now, unless the user has turned it off. */
static void defer_if_enforced(struct check_rules *rules, const struct check_breach *breach)
{
    struct check *check = rules->check;
    if (((UINT64_C(1) << breach->rule | breach->alternatives) & check->enforced_rules) == 0) {
        return;
    }

    uint64_t checker = UINT64_C(1) << table[breach->rule].checker & ~check->options.off;
    check->plan.running |= checker;
    check->plan.unsupported &= ~checker;
    defer(rules, breach);
}

void check_shown_report(struct check_rules *rules)
{
    struct shown_run *run = rules->shown;
    shown_settle_alternatives(run);
    if (run->options.reports_findings) {
        report_each_rule(rules, defer);
    } else {
        report_each_rule(rules, defer_if_enforced);
    }
    if (run->options.reports_findings && run->excuse) {
        check_limit(rules->check, CHECK_LIMIT_EVIDENCE, CHECK_SHOWN_CHECKERS, "%s", run->excuse);
    }
}

/* Harm that follows soon is the better finding, and later messages may tell two rules apart. The wait is counted in messages,
 * since they cost the time, and a broken server often floods its peers. A scenario or a --known file may name the harm, and then
 * waits for it to the end. */
void check_shown_report_if_due(struct check_rules *rules, uint64_t moment)
{
    enum { GRACE_MOMENTS = 4000 }; /* A message has two: its departure and its arrival. */
    const struct shown_run *run = rules->shown;
    struct check *check = rules->check;
    bool may_name_harm =
        check->options.shown != 0 || (check->options.known && check->options.known->count > 0);
    if (!run->options.reports_findings || may_name_harm || check_first(check)) {
        return;
    }

    for (uint32_t slot = 0; slot < run->breach_count; slot++) {
        const struct check_breach *breach = run->breaches[slot];
        enum check_judge checker = table[breach->rule].checker;
        bool is_finding = breach->is_certain && (check->plan.running >> checker & 1) != 0 &&
                          !(check->options.is_lossy && checker == CHECK_PERSISTED);
        if (is_finding && moment >= breach->at.moment + GRACE_MOMENTS) {
            check_shown_report(rules);
            check_deferred_conclude(check);
            return;
        }
    }
}
