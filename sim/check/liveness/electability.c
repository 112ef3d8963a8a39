/* A member can win if it is a voter in the last configuration that it applied, and the running members whose logs are
 * not ahead of its own are a quorum of that configuration. They must vote even if they take themselves for learners,
 * or do not know the candidate.
 *
 * An external core may use a change before it is applied. If it reports its configuration, a voter with the newest
 * log can also win by that configuration. Only the logs of Raft cores and of etcd are visible. On other targets, a
 * leader is due only if every voter has a running quorum in its own configuration. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/electability.h"

#include "sim/check/raft/observed/rules.h"
#include "sim/check/state.h"

#include <assert.h>

struct election {
    const struct check_quorums *quorums;
    const struct check_elector *electors;
    uint32_t count;
    const struct raft_conf_state *newest;
};

void check_elector_read_wal(const struct check *check, uint32_t member, struct check_elector *elector)
{
    elector->is_log_known = check->rules && check_rules_last_entry(check->rules, member, &elector->last_term,
                                                                   &elector->last_index);
}

/* A set is in ascending order. */
static struct raft_id_set ids_of(const struct check_electorate *electorate)
{
    struct raft_id_set ids = {0};
    for (uint32_t i = 0; i < electorate->count; i++) {
        raft_id id = electorate->voters[i]->id;
        if (check_is_listed(&ids, id)) {
            continue;
        }

        uint32_t slot = ids.count++;
        for (; slot > 0 && ids.ids[slot - 1] > id; slot--) {
            ids.ids[slot] = ids.ids[slot - 1];
        }
        ids.ids[slot] = id;
    }
    return ids;
}

struct raft_conf_state check_voters_in_use(struct check *check, uint32_t member)
{
    const struct check_electorate *halves = check_member(check, member)->halves;
    return (struct raft_conf_state){.voters = ids_of(&halves[0]), .voters_outgoing = ids_of(&halves[1])};
}

static bool is_voter(const struct raft_conf_state *configuration, raft_id id)
{
    return check_is_listed(&configuration->voters, id) ||
           check_is_listed(&configuration->voters_outgoing, id);
}

static bool is_member(const struct raft_conf_state *configuration, raft_id id)
{
    return is_voter(configuration, id) || check_is_listed(&configuration->learners, id);
}

static bool has_configuration(const struct check_elector *elector)
{
    return elector->configuration && elector->configuration->voters.count > 0;
}

static bool can_serve(const struct check_quorums *quorums, const struct raft_id_set *supporters,
                      const struct raft_id_set *voters)
{
    struct check_poll poll = {0};
    for (uint32_t i = 0; i < voters->count; i++) {
        check_poll_add(&poll, voters->ids[i], check_is_listed(supporters, voters->ids[i]));
    }
    return voters->count == 0 || check_is_quorum(quorums, CHECK_TO_SERVE, poll);
}

static bool is_quorum(const struct check_quorums *quorums, const struct raft_id_set *supporters,
                      const struct raft_conf_state *configuration)
{
    assert(configuration->voters.count > 0);
    return can_serve(quorums, supporters, &configuration->voters) &&
           can_serve(quorums, supporters, &configuration->voters_outgoing);
}

/* Raft §5.4.1 */
static bool is_up_to_date(const struct check_elector *candidate, const struct check_elector *voter)
{
    if (voter->last_term != candidate->last_term) {
        return voter->last_term < candidate->last_term;
    }
    return voter->last_index <= candidate->last_index;
}

static bool must_grant(const struct election *election, const struct check_elector *voter,
                       const struct check_elector *candidate)
{
    bool knows_its_removal = has_configuration(voter) && !is_member(voter->configuration, voter->id) &&
                             !is_member(election->newest, voter->id);
    return !knows_its_removal && is_up_to_date(candidate, voter);
}

static bool can_win(const struct election *election, const struct check_elector *candidate)
{
    bool campaigns = has_configuration(candidate) && is_voter(candidate->configuration, candidate->id);
    bool is_removed = !is_member(election->newest, candidate->id); /* Its peers may refuse its messages. */
    if (!campaigns || is_removed) {
        return false;
    }

    struct raft_id_set supporters = {0};
    for (uint32_t i = 0; i < election->count; i++) {
        if (must_grant(election, &election->electors[i], candidate)) {
            supporters.ids[supporters.count++] = election->electors[i].id;
        }
    }
    return is_quorum(election->quorums, &supporters, candidate->configuration);
}

/* Whether a voter's old configuration needs a member that does not run. */
static bool has_stranded_voter(const struct election *election)
{
    struct raft_id_set running = {0};
    for (uint32_t i = 0; i < election->count; i++) {
        running.ids[running.count++] = election->electors[i].id;
    }

    for (uint32_t i = 0; i < election->count; i++) {
        const struct check_elector *elector = &election->electors[i];
        if (is_voter(election->newest, elector->id) && has_configuration(elector) &&
            !is_quorum(election->quorums, &running, elector->configuration)) {
            return true;
        }
    }
    return false;
}

bool check_wins_with_newest_log(const struct check_quorums *quorums, const struct check_elector *electors,
                                uint32_t count, const struct check_elector *candidate,
                                const struct raft_conf_state *in_use)
{
    assert(count <= RAFT_MEMBERS_MAX);
    struct raft_id_set supporters = {0};
    for (uint32_t i = 0; i < count; i++) {
        if (!electors[i].is_log_known || !is_up_to_date(candidate, &electors[i])) {
            return false;
        }
        supporters.ids[supporters.count++] = electors[i].id;
    }
    return check_is_listed(&in_use->voters, candidate->id) && is_quorum(quorums, &supporters, in_use);
}

bool check_must_elect(const struct check_quorums *quorums, const struct check_elector *electors,
                      uint32_t count, const struct raft_conf_state *newest)
{
    assert(count <= RAFT_MEMBERS_MAX);
    assert(newest->voters.count > 0);
    const struct election election = {.quorums = quorums,
                                      .electors = electors,
                                      .count = count,
                                      .newest = newest};

    /* Without the logs, any voter may be the only one that the others would vote for. */
    for (uint32_t i = 0; i < count; i++) {
        if (!electors[i].is_log_known) {
            return !has_stranded_voter(&election);
        }
    }

    for (uint32_t i = 0; i < count; i++) {
        if (can_win(&election, &electors[i])) {
            return true;
        }
    }
    return false;
}
