/* A bug that harms one lease, one watch or one reply leaves its checker enabled. Later findings about that lease or
 * watch belong to the bug. So does a failed expectation that relied on
 * them (reliance.c), unless the catalogue lists it as independent. Other bugs disable what a --known
 * signature would, for every checker that their entry names.
 * If one of those findings would end the run, so does the bug. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/continuation.h"

#include "sim/base/memory.h"
#include "sim/check/signature.h"
#include "sim/world/client/hold.h"

#include <stdlib.h>
#include <string.h>

struct script_continuation {
    struct sim_world *world;
    struct check *check;
    const struct script_evidence *evidence;
    const struct script_bugs *bugs;
    struct script_reliance *reliance;
    struct check_finding **accepted;
    size_t accepted_count;
};

static bool share(const struct check_finding *a, const struct check_finding *b, const char *name)
{
    const struct check_operand *left = check_finding_operand(a, name);
    const struct check_operand *right = check_finding_operand(b, name);
    return left && right && left->number == right->number && base_bytes_equal(left->bytes, right->bytes);
}

static bool omits_lease(const struct check_finding *finding)
{
    return finding->rule && strcmp(finding->rule, CHECK_OMITTED_LEASE) == 0;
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

static bool follows_from(const struct sim_world *world, const struct check_finding *finding,
                         const struct check_finding *earlier)
{
    if (finding->checker == CHECK_LOCK && earlier->checker == CHECK_LEASE) {
        const struct check_operand *lease = check_finding_operand(earlier, "lease");
        return lease && lock_involves(world, finding, lease->number);
    }
    if (finding->checker != earlier->checker) {
        return false;
    }
    if (finding->checker == CHECK_LEASE) {
        return share(finding, earlier, "lease");
    }
    if (finding->checker == CHECK_WATCH) {
        return share(finding, earlier, "client") && share(finding, earlier, "watch_key");
    }
    return omits_lease(finding) && omits_lease(earlier);
}

static uint64_t disabled_by(const struct check_finding *finding, enum check_judge checker)
{
    if (checker == CHECK_LEASE || checker == CHECK_LOCK) {
        return CHECK_ASKS_AGAIN;
    }
    /* A waiter for a lock reads the queue again after each event, so no watch can make it a second holder. */
    if (checker == CHECK_WATCH || checker == CHECK_PERMISSION || omits_lease(finding)) {
        return CHECK_ASKS_AGAIN;
    }
    return check_consequences(checker);
}

static uint64_t disabled_by_bug(const struct script_bugs *bugs, const struct check_finding *identified)
{
    uint64_t disabled = disabled_by(identified, identified->checker);
    for (size_t slot = 0; slot < bugs->count; slot++) {
        const struct script_listed_bug *bug = &bugs->items[slot];
        for (enum check_judge checker = 0; checker < CHECK_COUNT; checker++) {
            if ((bug->checkers >> checker & 1) && strcmp(bug->id, identified->bug.id) == 0) {
                disabled |= disabled_by(identified, checker);
            }
        }
    }
    if (disabled == UINT64_MAX) {
        return disabled;
    }
    return disabled & CHECK_BIT(EXPECT) ? disabled & ~CHECK_ASKS_AGAIN : disabled | CHECK_BIT(EXPECT);
}

/* Returns an identified finding that is this one or its origin, or NULL. */
static const struct check_finding *find_origin(struct script_continuation *continuation,
                                               const struct check_finding *finding)
{
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        if (follows_from(continuation->world, finding, continuation->accepted[slot])) {
            return continuation->accepted[slot];
        }
    }
    /* On a copy: a finding that ends the run is identified then, with the remaining events of its instant. */
    struct check_finding *copy = check_finding_copy(finding);
    script_catalogue_identify(continuation->evidence, copy);
    if (!copy->bug.id || disabled_by_bug(continuation->bugs, copy) == UINT64_MAX) {
        check_finding_free(copy);
        return NULL;
    }
    continuation->accepted = sim_resize(continuation->accepted,
                                        (continuation->accepted_count + 1) * sizeof(struct check_finding *));
    continuation->accepted[continuation->accepted_count++] = copy;
    return copy;
}

static bool relied_on_accepted(const struct script_continuation *continuation,
                               const struct check_finding *failure)
{
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        /* The requests behind a program's own assertion are unknown. */
        if (failure->machine != 0 ||
            script_reliance_includes(continuation->reliance, continuation->accepted[slot])) {
            return true;
        }
    }
    return false;
}

static uint64_t identify(void *context, struct check_finding *finding)
{
    struct script_continuation *continuation = context;
    if (finding->checker == CHECK_EXPECT && relied_on_accepted(continuation, finding) &&
        !script_catalogue_is_independent(finding)) {
        return CHECK_ASKS_AGAIN;
    }
    if (disabled_by(finding, finding->checker) == UINT64_MAX) {
        return UINT64_MAX;
    }
    const struct check_finding *origin = find_origin(continuation, finding);
    if (!origin) {
        return UINT64_MAX;
    }
    finding->bug.id = check_finding_text(finding, "%s", origin->bug.id);
    finding->bug.title = check_finding_text(finding, "%s", origin->bug.title);
    finding->bug.fix = check_finding_text(finding, "%s", origin->bug.fix);
    return disabled_by_bug(continuation->bugs, origin);
}

struct script_continuation *script_continuation_new(struct sim_world *world,
                                                    const struct script_evidence *evidence,
                                                    const struct script_bugs *bugs,
                                                    struct script_reliance *take_reliance)
{
    struct check *check = sim_world_check(world);
    struct script_continuation *continuation = sim_allocate(sizeof *continuation);
    *continuation = (struct script_continuation){
        .world = world, .check = check, .evidence = evidence, .bugs = bugs, .reliance = take_reliance};
    check_set_identifier(check, identify, continuation);
    return continuation;
}

void script_continuation_free(struct script_continuation *continuation)
{
    if (!continuation) {
        return;
    }
    check_set_identifier(continuation->check, NULL, NULL);
    for (size_t slot = 0; slot < continuation->accepted_count; slot++) {
        check_finding_free(continuation->accepted[slot]);
    }
    script_reliance_free(continuation->reliance);
    free(continuation->accepted);
    free(continuation);
}
