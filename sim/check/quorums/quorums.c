/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/quorums/rules.h"

#include "sim/base/text.h"
#include "sim/check/state.h"

#include <assert.h>

const struct check_quorums *check_quorums_of(const struct check *check)
{
    return check->quorums;
}

uint32_t check_quorums_last_named(const struct check_quorums *quorums)
{
    if (!quorums || quorums->named == 0) {
        return 0;
    }
    return 64 - (uint32_t)__builtin_clzll(quorums->named);
}

bool check_quorums_sizes(const struct check_quorums *quorums, struct raft_quorum_sizes *out)
{
    *out = (struct raft_quorum_sizes){0};
    if (!quorums) {
        return true;
    }
    if (quorums->named != 0 || quorums->elect.count > 1 || quorums->commit.count > 1) {
        return false;
    }

    *out =
        (struct raft_quorum_sizes){quorums->elect.alternatives[0].size, quorums->commit.alternatives[0].size};
    return true;
}

/* --- polls --- */

static uint32_t count_bits(uint64_t set)
{
    return (uint32_t)__builtin_popcountll(set);
}

struct check_poll check_poll_of(uint64_t voters, uint64_t counted)
{
    return (struct check_poll){count_bits(voters), count_bits(voters & counted), voters, voters & counted};
}

struct check_poll check_poll_of_first(uint32_t voter_count, uint64_t counted)
{
    assert(voter_count <= 64);
    if (voter_count == 64) {
        return check_poll_of(UINT64_MAX, counted);
    }
    return check_poll_of((UINT64_C(1) << voter_count) - 1, counted);
}

struct check_poll check_poll_without(struct check_poll poll, raft_id id)
{
    assert(poll.count > 0);
    poll.count--;
    poll.counted &= ~check_poll_bit(id);
    return poll;
}

static struct check_poll poll_of_others(struct check_poll poll)
{
    return (struct check_poll){poll.voter_count, poll.voter_count - poll.count, poll.voters,
                               poll.voters & ~poll.counted};
}

/* --- one set --- */

static bool is_majority_of_voters(struct check_poll poll)
{
    return poll.count > poll.voter_count / 2;
}

/* A size beyond the voters demands all of them, and no quorum is empty. */
static bool has_size(struct raft_quorum_size size, struct check_poll poll)
{
    if (size.is_from_all) {
        return poll.count > 0 && poll.count + size.count >= poll.voter_count;
    }
    if (size.count == 0) {
        return is_majority_of_voters(poll);
    }
    return poll.count >= size.count || (poll.count > 0 && poll.count == poll.voter_count);
}

static bool meets_alternative(const struct quorum_alternative *alternative, struct check_poll poll)
{
    if (alternative->named == 0) {
        return has_size(alternative->size, poll);
    }

    uint32_t weight = 0;
    for (uint64_t rest = poll.counted & alternative->named; rest != 0; rest &= rest - 1) {
        weight += alternative->weights[__builtin_ctzll(rest)];
    }
    return weight >= alternative->threshold;
}

static bool meets_rule(const struct quorum_rule *rule, struct check_poll poll)
{
    assert(rule->count > 0);
    for (uint32_t slot = 0; slot < rule->count; slot++) {
        if (meets_alternative(&rule->alternatives[slot], poll)) {
            return true;
        }
    }
    return false;
}

bool check_is_quorum(const struct check_quorums *quorums, enum check_purpose purpose, struct check_poll poll)
{
    if (!quorums) {
        return is_majority_of_voters(poll);
    }

    switch (purpose) {
    case CHECK_TO_ELECT:
        return meets_rule(&quorums->elect, poll);
    case CHECK_TO_COMMIT:
        return meets_rule(&quorums->commit, poll);
    case CHECK_TO_SERVE:
        return meets_rule(&quorums->elect, poll) && meets_rule(&quorums->commit, poll);
    case CHECK_TO_FENCE:
        return !meets_rule(&quorums->elect, poll_of_others(poll));
    }
    return false;
}

/* --- all subsets --- */

/* Steps through those subsets of the voters that the rules can tell apart, starting from the empty one: each subset of
 * the named voters, with each number of the others. Returns false after the last. */
static bool next_subset(const struct check_quorums *quorums, struct check_poll *poll)
{
    uint64_t named = 0;
    if (quorums) {
        named = quorums->named & poll->voters;
    }

    uint32_t unnamed_count = poll->count - count_bits(poll->counted);
    if (unnamed_count < poll->voter_count - count_bits(named)) {
        poll->count++;
        return true;
    }

    poll->counted = (poll->counted - named) & named;
    poll->count = count_bits(poll->counted);
    return poll->counted != 0;
}

static struct check_poll empty_subset(struct check_poll poll)
{
    return (struct check_poll){.voter_count = poll.voter_count, .voters = poll.voters};
}

uint32_t check_quorums_spare(const struct check_quorums *quorums, struct check_poll poll)
{
    uint32_t largest_count = 0; /* Of a set that cannot serve. */
    struct check_poll subset = empty_subset(poll);
    do {
        if (subset.count > largest_count && !check_is_quorum(quorums, CHECK_TO_SERVE, subset)) {
            largest_count = subset.count;
        }
    } while (next_subset(quorums, &subset));

    if (largest_count == poll.voter_count) {
        return 0;
    }
    return poll.voter_count - largest_count - 1;
}

static struct check_poll joined(struct check_poll a, struct check_poll b)
{
    return (struct check_poll){a.voter_count + b.voter_count, a.count + b.count, a.voters | b.voters,
                               a.counted | b.counted};
}

/* Two groups of voters. In the worst case, each quorum has all the voters that only its own group has. */
struct quorum_groups {
    struct check_poll only_first, shared, only_second;
};

/* Looks for a set that elects in the first group, and a disjoint one that elects or commits in the second. */
static bool find_disjoint(const struct check_quorums *quorums, struct quorum_groups groups,
                          struct check_poll out[2])
{
    struct check_poll subset = empty_subset(groups.shared);
    do {
        out[0] = joined(groups.only_first, subset);
        out[1] = joined(groups.only_second, poll_of_others(subset));
        if (check_is_quorum(quorums, CHECK_TO_ELECT, out[0]) &&
            (check_is_quorum(quorums, CHECK_TO_ELECT, out[1]) ||
             check_is_quorum(quorums, CHECK_TO_COMMIT, out[1]))) {
            return true;
        }
    } while (next_subset(quorums, &subset));
    return false;
}

static bool do_groups_meet(const struct check_quorums *quorums, struct quorum_groups groups)
{
    struct check_poll example[2];
    struct quorum_groups reversed = {groups.only_second, groups.shared, groups.only_first};
    return !find_disjoint(quorums, groups, example) && !find_disjoint(quorums, reversed, example);
}

bool check_quorums_meet(const struct check_quorums *quorums, const struct raft_id_set *a,
                        const struct raft_id_set *b)
{
    if (a->count == 0 || b->count == 0) {
        return false;
    }

    struct quorum_groups groups = {0};
    for (uint32_t slot = 0; slot < a->count; slot++) {
        if (check_is_listed(b, a->ids[slot])) {
            check_poll_add(&groups.shared, a->ids[slot], false);
        } else {
            check_poll_add(&groups.only_first, a->ids[slot], true);
        }
    }
    for (uint32_t slot = 0; slot < b->count; slot++) {
        if (!check_is_listed(a, b->ids[slot])) {
            check_poll_add(&groups.only_second, b->ids[slot], true);
        }
    }
    return do_groups_meet(quorums, groups);
}

bool check_quorums_overlap(const struct check_quorums *quorums, const struct raft_conf_state *a,
                           const struct raft_conf_state *b)
{
    return check_quorums_meet(quorums, &a->voters, &b->voters) ||
           check_quorums_meet(quorums, &a->voters, &b->voters_outgoing) ||
           check_quorums_meet(quorums, &a->voters_outgoing, &b->voters) ||
           check_quorums_meet(quorums, &a->voters_outgoing, &b->voters_outgoing);
}

bool check_quorums_allow_changes(const struct check_quorums *quorums)
{
    if (check_quorums_last_named(quorums) != 0) { /* The rule does not say what a new member weighs. */
        return false;
    }

    for (uint32_t count = 1; quorums && count < RAFT_MEMBERS_MAX; count++) {
        struct quorum_groups groups = {.shared.voter_count = count,
                                       .only_second = {.voter_count = 1, .count = 1}};
        if (!do_groups_meet(quorums, groups)) {
            return false;
        }
    }
    return true;
}

/* --- for findings --- */

static void add_counted(struct sim_text *text, const struct check_quorums *quorums, struct check_poll poll)
{
    uint64_t named = poll.counted & quorums->named;
    uint32_t unnamed_count = poll.count - count_bits(named);
    for (uint64_t rest = named; rest != 0; rest &= rest - 1) {
        sim_text_add(text, "%sm%d", rest == named ? "" : " ", __builtin_ctzll(rest) + 1);
    }

    if (named != 0 && unnamed_count > 0) {
        sim_text_add(text, " and %u more", (unsigned)unnamed_count);
    } else if (named == 0) {
        sim_text_add(text, "%u of %u voters", (unsigned)poll.count, (unsigned)poll.voter_count);
    }
}

bool check_quorums_find_flaw(const struct check_quorums *quorums, struct check_poll poll,
                             char out[CHECK_QUORUMS_MESSAGE_MAX])
{
    struct check_poll sets[2];
    if (!quorums || !find_disjoint(quorums, (struct quorum_groups){.shared = poll}, sets)) {
        return false;
    }

    struct sim_text text = sim_text_in(out, CHECK_QUORUMS_MESSAGE_MAX);
    add_counted(&text, quorums, sets[0]);
    sim_text_add(&text, " can elect a leader, and ");
    add_counted(&text, quorums, sets[1]);
    if (check_is_quorum(quorums, CHECK_TO_ELECT, sets[1])) {
        sim_text_add(&text, " can elect another without them");
    } else {
        sim_text_add(&text, " can commit an entry without them");
    }
    return true;
}

const char *check_quorums_note(const struct check_quorums *quorums, struct check_poll poll,
                               char out[CHECK_QUORUMS_MESSAGE_MAX])
{
    if (!quorums) {
        return "";
    }

    struct sim_text text = sim_text_in(out, CHECK_QUORUMS_MESSAGE_MAX);
    sim_text_add(&text, "; note: ");
    if ((poll.counted & quorums->named) != 0) {
        sim_text_add(&text, "those are ");
        add_counted(&text, quorums, poll);
        sim_text_add(&text, ", and ");
    }
    sim_text_add(&text, "the declared quorums are \"%.160s\"", quorums->text);
    return out;
}
