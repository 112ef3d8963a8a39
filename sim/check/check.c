/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/check.h"

#include "sim/check/client/state.h"
#include "sim/check/clocks.h"
#include "sim/check/deferred.h"
#include "sim/check/finding/finding.h"
#include "sim/check/finding/harmless.h"
#include "sim/check/finding/others.h"
#include "sim/check/ledger.h"
#include "sim/check/limits.h"
#include "sim/check/plan.h"
#include "sim/check/quorums.h"
#include "sim/check/raft/observed/rules.h"
#include "sim/check/raft/peer_traffic.h"
#include "sim/check/service/broken_promise.h"
#include "sim/check/signature.h"
#include "sim/check/state.h"
#include "sim/check/verdict.h"
#include "sim/check/workloads/operations.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define BIT(name) (UINT64_C(1) << CHECK_##name)

struct check *check_new(void)
{
    struct check *check = check_resize(NULL, 1, sizeof *check);
    *check = (struct check){0};
    return check;
}

/* Replaces the state of the black-box checkers with empty state for those in `checkers`. */
static void reset_black_box(struct check *check, uint64_t checkers)
{
    check_clients_free(check->clients);
    check_peers_free(check->peers);
    check_rules_free(check->rules);
    check->rules = NULL;
    check_deferred_reset(check);
    free(check->generations);
    check->clients = checkers & check_with_fallback(CHECK_SEES_CLIENTS) ? check_clients_new(check) : NULL;
    check->peers = checkers & check_with_fallback(CHECK_SEES_PEER_TRAFFIC) ? check_peers_new() : NULL;
    check->generations = checkers ? base_zalloc(&sim_memory, sizeof *check->generations) : NULL;
}

void check_free(struct check *check)
{
    if (!check) {
        return;
    }
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        free(check->members[number]);
    }
    free(check->members);
    for (uint32_t slot = 0; slot < check->cluster_capacity && check->clusters[slot]; slot++) {
        check_cluster_free(check->clusters[slot]);
    }
    free(check->clusters);
    check_calls_release(&check->calls);
    check_restraint_release(&check->restraint);
    check_calm_release(&check->calm);
    check_questions_release(&check->open);
    check_lock_release(&check->lock);
    check_watch_release(&check->watch);
    reset_black_box(check, 0);
    check_operations_free(check);
    free(check->ledger);
    free(check->limits);
    check_finding_free(check->finding);
    check_finding_free(check->known_finding);
    free(check->facts);
    check_clocks_free(check->clocks);
    free(check->quorums);
    free(check);
}

static void reset_quorums(struct check *check, const char *declaration)
{
    char error[CHECK_QUORUMS_MESSAGE_MAX];
    free(check->quorums);
    check->quorums = NULL;
    if (declaration) {
        bool is_valid = check_quorums_parse(declaration, &check->quorums, error);
        assert(is_valid);
    }
}

void check_widen_tolerance(struct check *check, bool is_exceeded, bool is_lossy)
{
    check->options.is_exceeded |= is_exceeded;
    check->options.is_lossy |= is_lossy;
}

void check_reset(struct check *check, const struct check_options *options)
{
    check->options = *options;
    reset_quorums(check, options->quorums);
    check->extremes = check_extremes_of(options);
    check->plan = check_plan_for(options);
    check->options.observations = check_observations_used(options);
    check->inconclusive = NULL;
    reset_black_box(check, check->plan.black_box);
    check->is_violated = false;
    check->muted = 0;
    check->find_cause = NULL;
    check->enforced_rules = 0;
    check->answered = NULL;
    check_ledger_reset(check);
    check->limit_count = 0;
    check_facts_reset(check);
    check->blinded = 0;
    check_operations_free(check);
    check->damage[0] = '\0';
    check->subject = (struct check_subject){0};
    check_clocks_reset(check);
    check->has_disk = false;
    check->has_votes = false;
    memset(check->armed, 0, sizeof check->armed);
    for (uint32_t number = 0; number < check->member_capacity; number++) {
        if (check->members[number]) {
            *check->members[number] = (struct check_member){.number = number};
        }
    }
    check->cluster_count = 0;
    check_calls_reset(&check->calls);
    check_restraint_reset(&check->restraint);
    check_calm_reset(&check->calm);
    check_questions_reset(&check->open);
    check_lock_reset(&check->lock);
    check_watch_reset(&check->watch);
}

const struct check_violation *check_first(const struct check *check)
{
    return check->is_violated ? &check->violation : NULL;
}

const struct check_violation *check_first_known(const struct check *check)
{
    return check->muted != 0 ? &check->known : NULL;
}

const struct check_finding *check_finding_of(const struct check *check,
                                             const struct check_violation *violation)
{
    assert(violation == check_first(check) || violation == check_first_known(check));
    return violation == &check->known ? check->known_finding : check->finding;
}

const char *check_inconclusive(const struct check *check)
{
    return check->inconclusive;
}

struct check_plan check_plan_of(const struct check *check)
{
    struct check_plan plan = check->plan;
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        uint64_t bit =
            check->armed[checker] == 0 ? check->blinded & plan.running & UINT64_C(1) << checker : 0;
        plan.running &= ~bit;
        plan.black_box &= ~bit;
        plan.unsupported |= bit;
    }
    uint64_t unused = CHECK_WORKLOAD_CHECKERS & ~check_operations_checkers(check);
    plan.running &= ~unused;
    plan.unsupported &= ~unused;
    return plan;
}

void check_set_subject(struct check *check, struct check_subject subject)
{
    check->subject = subject;
}

bool check_observes(const struct check *check, uint32_t observations)
{
    return (check->options.observations & observations) == observations;
}

uint64_t check_armed(const struct check *check, enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return check->plan.unsupported >> judge & 1 ? 0 : check->armed[judge];
}

/* Where one is told nothing, others lack what it knows: nobody can be believed. */
static bool is_heard(const struct check *check, enum check_judge judge)
{
    assert(judge < CHECK_COUNT);
    return !check->is_violated && ((check->plan.running & ~check->muted) >> judge & 1) != 0 &&
           check->options.untold == 0;
}

uint64_t check_room(enum check_judge judge)
{
    static const uint64_t rooms[] = {
        BIT(APPEND_ONLY) | BIT(LOG_MATCHING) | BIT(COMPLETENESS) | BIT(STATE_MACHINE) | BIT(MONOTONE) |
            BIT(COMMIT),
        BIT(STORE) | BIT(REFUSAL),
        BIT(HISTORY) | BIT(DURABILITY),
        BIT(STEADY) | BIT(PROMPT) | BIT(REPLY),
        BIT(PERSISTED),
        BIT(LEASE),
        BIT(LOCK),
        BIT(WATCH),
        BIT(CATCH_UP),
        BIT(STICKY),
    };
    for (size_t i = 0; i < sizeof rooms / sizeof rooms[0]; i++) {
        if (rooms[i] >> judge & 1) {
            return rooms[i];
        }
    }
    return 0;
}

void check_program_requests(struct check *check, uint32_t machine, const struct wire_request *request)
{
    if (check->continuation) {
        check->continuation->observe(check->continuation->context, machine, request);
    }
}

void check_set_continuation(struct check *check, const struct check_continuation *continuation)
{
    check->continuation = continuation;
}

static bool accepts_catalogue(const struct check *check)
{
    const struct check_known *known = check->options.known;
    for (size_t slot = 0; known && slot < known->count; slot++) {
        if (strcmp(known->patterns[slot], CHECK_KNOWN_SHIPPED) == 0 &&
            check_known_covers(known, slot, &check->subject)) {
            return true;
        }
    }
    return false;
}

/* The findings about a core have no operands, but what they excuse depends on their key. */
static void add_answered_key(const struct check *check, struct check_finding *finding)
{
    const struct wire_request *request = check->answered;
    if (request && request->kind == WIRE_KV && request->op.key.size > 0) {
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, request->op.key);
        check_finding_bytes(finding, "range_end", CHECK_OPERAND_TEXT, request->op.range_end);
    }
}

/* The checkers without which the run continues past its finding; UINT64_MAX if it ends. */
static uint64_t consequences_if_known(struct check *check)
{
    struct check_finding *finding = check->finding;
    if (check->options.shown >> finding->checker & 1) {
        return UINT64_MAX;
    }
    if (check_known_accepts(check->options.known, finding, &check->subject)) {
        /* A script's wait that timed out would recur as a lack of progress. A program's failed assertion ends the
         * run, since its exit often follows. */
        if (finding->checker == CHECK_EXPECT && finding->machine == 0) {
            return CHECK_BIT(EXPECT) | CHECK_BIT(PROGRESS);
        }
        if (check_finding_has_others(finding)) { /* Those are reported next. */
            return CHECK_BIT(EXPECT);
        }
        if (check->continuation) {
            add_answered_key(check, finding);
            return check->continuation->accept(check->continuation->context, finding);
        }
        return check_finding_is_harmless(finding) ? CHECK_BIT(EXPECT) : check_consequences(finding->checker);
    }
    if (check->continuation) {
        return check->continuation->identify(check->continuation->context, finding, accepts_catalogue(check));
    }
    return UINT64_MAX;
}

/* Sets a known violation aside, so that it cannot hide an unrelated one later in the run. */
static void continue_if_known(struct check *check)
{
    struct check_violation *violation = &check->violation;
    char signature[CHECK_SIGNATURE_MAX];
    uint64_t consequences = consequences_if_known(check);
    check_finding_signature(check->finding, signature);
    if (consequences != UINT64_MAX) {
        check_limit(check, CHECK_LIMIT_KNOWN, consequences, "%s", signature);
        if (check->muted == 0) {
            check->known = *violation;
            check_finding_free(check->known_finding);
            check->known_finding = check_finding_copy(check->finding);
        }
        check->muted |= consequences & CHECK_ASKS_AGAIN ? consequences & ~CHECK_BIT(EXPECT) : consequences;
        check->is_violated = false;
    } else if (check->muted != 0) {
        check_finding_note(check->finding, "this follows a known finding of the %s checker",
                           check_info(check->known.judge)->name);
        check_finding_render(check->finding, violation);
    }
}

bool check_would_accept(const struct check *check, const struct check_finding *finding)
{
    return check_known_accepts(check->options.known, finding, &check->subject);
}

bool check_has_only_known(const struct check *check)
{
    if (check->is_violated) {
        return check_would_accept(check, check->finding);
    }
    return check_first_known(check) != NULL;
}

void check_report(struct check *check, struct check_finding *take_finding)
{
    if (!is_heard(check, take_finding->checker)) {
        check_finding_free(take_finding);
        return;
    }
    check_finding_free(check->finding);
    check_deferred_annotate(check, take_finding);
    check_finding_hide_environment(take_finding);
    check->finding = take_finding;
    check->is_violated = true;
    check_finding_render(check->finding, &check->violation);
    if (check->options.known && check->find_cause) {
        check->find_cause(check->cause_context);
    }
    continue_if_known(check);
}

static void report_prose(struct check *check, const struct check_violation *violation)
{
    struct check_finding *finding =
        check_finding_new(violation->judge, violation->time_ns, violation->machine, NULL);
    finding->detail = check_finding_text(finding, "%s", violation->sentence);
    check_report(check, finding);
}

void check_violate(struct check *check, enum check_judge judge, uint64_t time_ns, uint32_t machine,
                   const char *format, ...)
{
    if (!is_heard(check, judge)) {
        return;
    }
    struct check_violation violation = {.judge = judge, .time_ns = time_ns, .machine = machine};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(violation.sentence, sizeof violation.sentence, format, arguments);
    va_end(arguments);
    report_prose(check, &violation);
}

/* In a lossy world what was synced may be gone. Judges whose findings can follow
 * from that say nothing once it happened; who leads and who votes does not. */
static bool may_be_loss(const struct check *check, const struct check_cluster *cluster,
                        enum check_judge judge)
{
    if (!check->options.is_lossy || judge == CHECK_ELECTION || judge == CHECK_LOCK ||
        judge == CHECK_BOOTSTRAP) {
        return false;
    }
    return judge == CHECK_DURABILITY || judge == CHECK_PERSISTED || judge == CHECK_VOTE || !cluster ||
           cluster->is_damaged;
}

/* Returns false if the run does not report this checker's finding. */
static bool admit_finding(const struct check *check, struct check_cluster *cluster, enum check_judge judge)
{
    if (may_be_loss(check, cluster, judge)) {
        if (cluster) {
            cluster->is_damaged = true;
        }
        return false;
    }
    return is_heard(check, judge);
}

void check_report_broken_promise(struct check *check, struct check_cluster *cluster,
                                 struct check_finding *take_finding)
{
    if (!admit_finding(check, cluster, take_finding->checker)) {
        check_finding_free(take_finding);
        return;
    }

    char loss[sizeof check->violation.sentence] = "";
    check_loss_tell(check, cluster, take_finding->checker, loss, sizeof loss);
    take_finding->detail = check_finding_text(take_finding, "%s%s", take_finding->detail, loss);
    check_report(check, take_finding);
}

void check_found(struct check *check, struct check_cluster *cluster, enum check_judge judge, uint64_t now,
                 uint32_t machine, const char *format, ...)
{
    if (!admit_finding(check, cluster, judge)) {
        return;
    }
    struct check_violation violation = {.judge = judge, .time_ns = now, .machine = machine};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(violation.sentence, sizeof violation.sentence, format, arguments);
    va_end(arguments);
    size_t used = strlen(violation.sentence);
    check_loss_tell(check, cluster, judge, violation.sentence + used, sizeof violation.sentence - used);
    report_prose(check, &violation);
}
