/* A bug that harms one lease, one watch or one reply leaves its checker enabled. Later findings about that lease or
 * watch belong to the bug. So does a failed expectation that relied only on them (reliance.c), unless the catalogue lists it
 * as independent. A wrong value of one key explains the later findings about that key, and leaves the others checked.
 * Only a finding about the order of etcd's revisions, or of a core's reference store, stops `history`.
 *
 * A bug of the catalogue with scopes ends the run only if it has damaged the cluster. Otherwise its damage is kept, and
 * explains the later findings about it (damage.h). A bug without scopes counts as a finding of every checker that its entry
 * names. If one of those would end the run, so does the bug. A finding that matches several bugs counts as all of them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/continuation.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/check/finding/harmless.h"
#include "sim/check/finding/others.h"
#include "sim/check/signature.h"
#include "sim/script/catalogue/damage.h"
#include "sim/script/diagnostics/expect_values.h"
#include "sim/script/run/inputs.h"
#include "sim/world/client/hold.h"
#include "sim/world/faults/record.h"

#include <stdlib.h>
#include <string.h>

#define EXPECTATIONS (CHECK_BIT(EXPECT) | CHECK_ASKS_AGAIN)

/* What the bugs of one accepted finding have damaged. */
struct harm {
    struct harm *next;
    const struct check_finding *origin;
    struct script_damages damages;
    uint32_t incarnations[SIM_MEMBERS_MAX + 1]; /* Of the members, at that finding. */
};

struct script_continuation {
    struct check_continuation calls;
    const struct script_run *run;
    struct sim_world *world;
    struct check *check;
    const struct script_evidence *evidence;
    const struct script_bugs *bugs;
    struct script_reliance *reliance;
    struct check_finding **accepted;
    size_t accepted_count;
    struct script_damages damages; /* Those of all harms. */
    struct harm *harms;
};

static bool share(const struct check_finding *a, const struct check_finding *b, const char *name)
{
    const struct check_operand *left = check_finding_operand(a, name);
    const struct check_operand *right = check_finding_operand(b, name);
    return left && right && left->number == right->number && base_bytes_equal(left->bytes, right->bytes);
}

/* The findings about etcd's lock service name the leases, and the world knows those of built-in clients. */
static bool lock_involves(const struct sim_world *world, const struct check_finding *finding, int64_t lease)
{
    const struct check_operand *holder = check_finding_operand(finding, "lease");
    const struct check_operand *winner = check_finding_operand(finding, "winner_lease");
    if (holder && winner) {
        return holder->number == lease || winner->number == lease;
    }
    return sim_hold_involves(world, lease);
}

static bool concerns_keys_of(const struct check_finding *finding, const struct check_finding *earlier)
{
    const struct check_operand *key = check_finding_operand(earlier, "key");
    const struct check_operand *range_end = check_finding_operand(earlier, "range_end");
    if (!key) {
        return false;
    }

    struct script_damage damage = {.scope = SCRIPT_SCOPE_KEY, .key = key->bytes};
    if (range_end) {
        damage.range_end = range_end->bytes;
    }
    return script_damage_explains(&damage, finding);
}

static bool follows_from(const struct sim_world *world, const struct check_finding *finding,
                         const struct check_finding *earlier)
{
    if (finding->checker == CHECK_LOCK && earlier->checker == CHECK_LEASE) {
        const struct check_operand *lease = check_finding_operand(earlier, "lease");
        return lease && lock_involves(world, finding, lease->number);
    }
    if (earlier->checker == CHECK_HISTORY && !check_finding_is_harmless(earlier)) {
        return (check_consequences(CHECK_HISTORY) >> finding->checker & 1) &&
               concerns_keys_of(finding, earlier);
    }
    if (finding->checker != earlier->checker) {
        return false;
    }
    if (finding->checker == CHECK_LEASE) {
        return share(finding, earlier, "lease");
    }
    if (finding->checker == CHECK_WATCH) {
        return share(finding, earlier, "client") && share(finding, earlier, "watch");
    }
    return check_finding_is_harmless(earlier) && finding->rule && strcmp(finding->rule, earlier->rule) == 0;
}

static uint64_t disabled_by(const struct check_finding *finding, enum check_judge checker)
{
    /* A waiter for a lock reads the queue again after each event, so no watch can make it a second holder. */
    bool harms_one = checker == CHECK_LEASE || checker == CHECK_LOCK || checker == CHECK_WATCH ||
                     checker == CHECK_PERMISSION || check_finding_is_harmless(finding);
    bool can_resume =
        finding->rule || finding->bug.id; /* The checkers of cores would repeat their finding. */
    if (harms_one && can_resume) {
        return EXPECTATIONS;
    }
    if (checker == CHECK_HISTORY && finding->is_of_one_key) {
        return EXPECTATIONS;
    }
    if (checker == CHECK_HISTORY && check_finding_operand(finding, "key")) {
        return CHECK_BIT(HISTORY) | EXPECTATIONS;
    }
    return check_consequences(checker) | EXPECTATIONS;
}

/* Checkers compare a member's replies with one model of the store, so wrong data on one member misleads them all. */
static uint64_t disabled_by_damage(const struct check_finding *finding, const struct script_damages *damages)
{
    const uint64_t data = CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(MONOTONE) | CHECK_BIT(STORE);
    uint64_t own = UINT64_C(1) << finding->checker;
    if (script_damages_include(damages, SCRIPT_SCOPE_CLUSTER)) {
        return UINT64_MAX;
    }
    bool is_harmless = !finding->is_of_one_key && disabled_by(finding, finding->checker) == EXPECTATIONS;
    if (finding->checker == CHECK_ASSERTION || is_harmless) {
        return EXPECTATIONS;
    }
    if ((own & data) && script_damages_include(damages, SCRIPT_SCOPE_MEMBER)) {
        return (check_consequences(CHECK_HISTORY) & ~CHECK_BIT(PROGRESS)) | EXPECTATIONS;
    }
    if (finding->is_of_one_key || (finding->rule && (own & data))) {
        return EXPECTATIONS; /* The damage explains each further finding about its keys. */
    }
    if (own & data) {
        return own | CHECK_BIT(STORE) | EXPECTATIONS; /* The hash of a core's store covers every key. */
    }
    return own | EXPECTATIONS; /* The checker would repeat its finding. */
}

/* `damages` may be empty. */
static uint64_t disabled_by_bug(const struct script_bugs *bugs, const struct check_finding *accepted,
                                const struct script_damages *damages)
{
    uint64_t disabled = disabled_by(accepted, accepted->checker);
    if (damages->count > 0) {
        disabled = disabled_by_damage(accepted, damages);
    }

    for (size_t slot = 0; accepted->bug.id && slot < bugs->count; slot++) {
        const struct script_listed_bug *bug = &bugs->items[slot];
        for (enum check_judge checker = 0; checker < CHECK_COUNT; checker++) {
            if ((bug->checkers >> checker & 1) && script_catalogue_has_match(accepted, bug->id)) {
                disabled |= disabled_by(accepted, checker);
            }
        }
    }
    return disabled;
}

static const struct check_finding *find_origin(const struct script_continuation *continuation,
                                               const struct check_finding *finding)
{
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        if (follows_from(continuation->world, finding, continuation->accepted[slot])) {
            return continuation->accepted[slot];
        }
    }
    return NULL;
}

static void keep(struct script_continuation *continuation, struct check_finding *take_finding)
{
    continuation->accepted = sim_resize(continuation->accepted,
                                        (continuation->accepted_count + 1) * sizeof(struct check_finding *));
    continuation->accepted[continuation->accepted_count++] = take_finding;
}

/* --- damage --- */

static void keep_harm(struct script_continuation *continuation, const struct check_finding *origin,
                      struct script_damages take_damages)
{
    struct harm *harm = sim_allocate(sizeof *harm);
    *harm = (struct harm){.next = continuation->harms, .origin = origin, .damages = take_damages};
    continuation->harms = harm;
    for (uint32_t member = 1; member <= sim_member_count(continuation->world); member++) {
        harm->incarnations[member] = sim_fault_incarnation(continuation->world, member);
    }

    for (size_t slot = 0; slot < harm->damages.count; slot++) {
        script_damages_add(&continuation->damages, harm->damages.items[slot]);
    }
}

static bool has_ended(const struct script_continuation *continuation, const struct harm *harm,
                      const struct script_damage *damage)
{
    if (damage->member > sim_member_count(continuation->world)) {
        return true; /* The cause has named a member that does not exist. */
    }
    return damage->ends_at_restart && damage->member != 0 &&
           sim_fault_incarnation(continuation->world, damage->member) != harm->incarnations[damage->member];
}

/* The other members can serve only if one of them leads, and if they are a majority. A member that is known only by its
 * id may be any of them. */
static bool is_needed_to_serve(struct sim_world *world, uint32_t damaged)
{
    uint32_t voter_count = 0;
    uint32_t sound_count = 0;
    bool does_lead = false;
    for (uint32_t member = 1; member <= sim_member_count(world); member++) {
        struct sim_member_view view;
        sim_member_view(world, member, false, &view);
        voter_count += !view.is_learner;
        sound_count += !view.is_learner && view.alive && member != damaged;
        does_lead |= member == damaged && view.alive && view.leader == member;
    }
    return damaged == 0 || does_lead || 2 * sound_count <= voter_count;
}

/* A wait or a request may involve any member, and a fuzzer's expectations assume that its own faults are the only ones. */
static bool may_expect_members(const struct script_continuation *continuation,
                               const struct check_finding *failure)
{
    bool is_wait = !failure->rule;
    return is_wait || check_finding_operand(failure, SCRIPT_FAILED_REQUEST_OPERAND) ||
           script_is_fuzzer(continuation->run) || script_reliance_may_need_members(continuation->reliance);
}

/* These findings are about a damaged member although they do not name it. */
static bool needs_member(const struct script_continuation *continuation, const struct script_damage *damage,
                         const struct check_finding *finding)
{
    if (damage->scope != SCRIPT_SCOPE_MEMBER || finding->time_ns < damage->since_ns) {
        return false;
    }
    if (finding->checker == CHECK_EXPECT && finding->machine == 0) {
        return may_expect_members(continuation, finding);
    }

    bool has_chosen_quorum =
        check_finding_operand(finding, "step") != NULL; /* A turn, or a step of the audit. */
    return finding->checker == CHECK_PROGRESS &&
           (has_chosen_quorum || is_needed_to_serve(continuation->world, damage->member));
}

/* A NULL finding stands for an error in the script that depends on the cluster. */
static const struct harm *find_harm(const struct script_continuation *continuation,
                                    const struct check_finding *finding)
{
    for (const struct harm *harm = continuation->harms; harm; harm = harm->next) {
        for (size_t slot = 0; slot < harm->damages.count; slot++) {
            const struct script_damage *damage = &harm->damages.items[slot];
            bool explains = damage->scope == SCRIPT_SCOPE_MEMBER;
            if (finding) {
                explains =
                    script_damage_explains(damage, finding) || needs_member(continuation, damage, finding);
            }
            if (explains && !has_ended(continuation, harm, damage)) {
                return harm;
            }
        }
    }
    return NULL;
}

static const struct script_damages *damages_of(const struct script_continuation *continuation,
                                               const struct check_finding *origin)
{
    static const struct script_damages none;
    for (const struct harm *harm = continuation->harms; harm; harm = harm->next) {
        if (harm->origin == origin) {
            return &harm->damages;
        }
    }
    return &none;
}

/* --- the catalogue --- */

static bool has_scopes(const struct script_bugs *bugs)
{
    for (size_t slot = 0; slot < bugs->count; slot++) {
        if (bugs->items[slot].checkers == 0) {
            return true;
        }
    }
    return false;
}

/* Returns an identified copy, or NULL if the run must end. It is then identified with the remaining events of its
 * instant. */
static const struct check_finding *find_in_catalogue(struct script_continuation *continuation,
                                                     const struct check_finding *finding)
{
    if (!continuation->evidence) {
        return NULL;
    }
    if (disabled_by(finding, finding->checker) == UINT64_MAX && !has_scopes(continuation->bugs)) {
        return NULL;
    }

    struct check_finding *copy = check_finding_copy(finding);
    struct script_damages damages = {0};
    script_catalogue_identify(continuation->evidence, copy, &damages);
    if (!copy->bug.id || disabled_by_bug(continuation->bugs, copy, &damages) == UINT64_MAX) {
        script_damages_release(&damages);
        check_finding_free(copy);
        return NULL;
    }

    keep(continuation, copy);
    if (damages.count > 0) {
        keep_harm(continuation, copy, damages);
    }
    return copy;
}

/* `machine` is that of the program whose assertion has failed, or 0 for the script. */
static bool has_relied(const struct script_continuation *continuation, sim_machine_number machine)
{
    const struct script_known_findings findings = {continuation->accepted, continuation->accepted_count,
                                                   &continuation->damages};
    if (machine != 0) {
        return script_reliance_explains_program(continuation->reliance, machine, findings);
    }
    return script_reliance_explains(continuation->reliance, findings);
}

static bool is_excused(const struct script_continuation *continuation, struct check_finding *failure)
{
    if (failure->machine == 0 && find_harm(continuation, failure)) {
        return true;
    }
    return has_relied(continuation, failure->machine) &&
           (!continuation->evidence || !script_catalogue_is_independent(failure));
}

bool script_continuation_explains_error(const struct script_continuation *continuation, lua_State *thread)
{
    if (!continuation || script_state_of(thread)->is_doomed) {
        return false;
    }

    script_reliance_failed(thread, SCRIPT_FAILED_ERROR);
    bool needs_cluster =
        script_is_fuzzer(continuation->run) || script_reliance_has_any(continuation->reliance);
    bool is_explained = has_relied(continuation, 0) || (needs_cluster && find_harm(continuation, NULL));
    script_reliance_forget_failure(continuation->reliance);
    return is_explained;
}

static uint64_t accept_finding(void *context, const struct check_finding *finding)
{
    struct script_continuation *continuation = context;
    if (!find_origin(continuation, finding)) {
        keep(continuation, check_finding_copy(finding));
    }
    return disabled_by(finding, finding->checker);
}

static uint64_t identify(void *context, struct check_finding *finding, bool accepts_catalogue)
{
    struct script_continuation *continuation = context;
    if (finding->checker == CHECK_EXPECT) {
        return is_excused(continuation, finding) ? CHECK_ASKS_AGAIN : UINT64_MAX;
    }

    const struct harm *harm = find_harm(continuation, finding);
    const struct check_finding *origin = harm ? harm->origin : find_origin(continuation, finding);
    if (!origin && accepts_catalogue) {
        origin = find_in_catalogue(continuation, finding);
    }
    if (!origin) {
        return UINT64_MAX;
    }

    if (origin->bug.id) {
        script_catalogue_copy_matches(finding, origin);
    }

    const struct script_damages *damages = damages_of(continuation, origin);
    uint64_t disabled = disabled_by_bug(continuation->bugs, origin, damages);
    if (damages->count > 0) {
        return disabled | disabled_by_damage(finding, damages);
    }
    bool can_resume = finding->is_of_one_key || disabled_by(finding, finding->checker) != UINT64_MAX;
    return disabled | (can_resume ? 0 : UINT64_C(1) << finding->checker);
}

static void observe(void *context, uint32_t machine, const struct wire_request *request)
{
    struct script_continuation *continuation = context;
    script_reliance_observe(continuation->reliance, machine, request);
}

struct script_continuation *script_continuation_new(const struct script_run *run,
                                                    const struct script_evidence *evidence,
                                                    const struct script_bugs *bugs,
                                                    struct script_reliance *take_reliance)
{
    struct check *check = sim_world_check(run->world);
    struct script_continuation *continuation = sim_allocate(sizeof *continuation);
    *continuation = (struct script_continuation){.run = run,
                                                 .world = run->world,
                                                 .check = check,
                                                 .evidence = evidence,
                                                 .bugs = bugs,
                                                 .reliance = take_reliance};
    continuation->calls = (struct check_continuation){.context = continuation,
                                                      .accept = accept_finding,
                                                      .identify = identify,
                                                      .observe = observe};
    check_set_continuation(check, &continuation->calls);
    return continuation;
}

/* A finding that its signature has accepted is identified only now, which is once for each signature. */
static void add_accepted(const struct script_continuation *continuation, struct check_finding *finding)
{
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        struct check_finding *accepted = continuation->accepted[slot];
        bool is_repeat = false;
        for (size_t earlier = 0; !accepted->bug.id && earlier < slot; earlier++) {
            is_repeat |= check_findings_share_signature(continuation->accepted[earlier], accepted);
        }
        if (is_repeat) {
            continue;
        }

        if (continuation->evidence && !accepted->bug.resembles) {
            script_catalogue_identify(continuation->evidence, accepted, NULL);
        }
        check_finding_add_also(finding, accepted);
    }
}

void script_continuation_conclude(const struct script_continuation *continuation,
                                  struct script_outcome *outcome)
{
    if (!continuation || outcome->verdict != SCRIPT_VIOLATED || !outcome->finding) {
        return;
    }

    struct check_finding *finding = outcome->finding;
    add_accepted(continuation, finding);

    char ids[CHECK_SIGNATURE_MAX];
    struct sim_text text = sim_text_in(ids, sizeof ids);
    for (uint32_t slot = 0; slot < finding->also_count; slot++) {
        const char *id = finding->also[slot]->bug.id;
        if (id && !script_catalogue_has_match(finding, id)) {
            sim_text_add(&text, "%s%s", ids[0] != '\0' ? ", " : "", id);
        }
    }
    if (ids[0] != '\0') {
        check_finding_note(finding, "the run also met %s", ids);
        check_finding_render(finding, &outcome->violation);
    }
}

void script_continuation_free(struct script_continuation *continuation)
{
    if (!continuation) {
        return;
    }
    check_set_continuation(continuation->check, NULL);
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        check_finding_free(continuation->accepted[slot]);
    }
    free(continuation->accepted);
    script_damages_release(&continuation->damages);
    while (continuation->harms) {
        struct harm *first = continuation->harms;
        continuation->harms = first->next;
        script_damages_release(&first->damages);
        free(first);
    }
    script_reliance_free(continuation->reliance);
    free(continuation);
}
