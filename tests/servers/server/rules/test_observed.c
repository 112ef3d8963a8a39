/* Each case continues a correct history: m1 leads term 2 of three voters, and all have committed entry 4. m4 is empty. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/deferred.h"
#include "sim/check/raft/observed/rules.h"

#include <criterion/criterion.h>

enum { CLUSTER = 7, HEARTBEAT_NS = 100, ELECTION_NS = 1000 };

static struct check *check;
static struct check_rules *rules;
static uint64_t clock_ns;

/* A change is its kind and the member's id. Members 1 and 5 have the same URL. */
static bool decode(const struct raft_entry *entry, struct check_proposed_change *out)
{
    *out = (struct check_proposed_change){entry->data[0], entry->data[1], {1, {entry->data[1] % 4}}};
    return true;
}

static struct raft_entry plain(raft_index index, raft_term term)
{
    return (struct raft_entry){.index = index, .term = term};
}

static struct raft_entry change(raft_index index, raft_term term, enum check_change_kind kind, uint8_t id)
{
    static uint8_t data[16][2];
    data[index][0] = (uint8_t)kind;
    data[index][1] = id;
    return (struct raft_entry){term, index, data[index], 2, RAFT_ENTRY_CONF_CHANGE};
}

static void sync_log(uint32_t member)
{
    check_rules_sync_begun(rules, member);
    check_rules_synced(rules, member);
}

static void write_entry(uint32_t member, struct raft_entry entry)
{
    check_rules_entry(rules, member, &entry);
}

static void write_state(uint32_t member, raft_term term, raft_id vote, raft_index commit)
{
    check_rules_hard_state(rules, member, (struct raft_hard_state){term, vote, commit});
}

static void save_entry(uint32_t member, struct raft_entry entry)
{
    write_entry(member, entry);
    sync_log(member);
}

static void save_state(uint32_t member, raft_term term, raft_id vote, raft_index commit)
{
    write_state(member, term, vote, commit);
    sync_log(member);
}

static void pass(struct raft_message message)
{
    check_rules_sent(rules, (uint32_t)message.from, &message);
    check_rules_delivered(rules, (uint32_t)message.to, (uint32_t)message.from, CLUSTER, &message);
}

#define SEND(kind, sender, receiver, ...)                                                                    \
    pass((struct raft_message){.type = RAFT_MSG_##kind, .from = (sender), .to = (receiver), __VA_ARGS__})

static void acknowledge(uint32_t member, raft_index index)
{
    SEND(APP_RESP, member, 1, .term = 2, .index = index);
}

static void announce(raft_index commit)
{
    SEND(APP, 1, 2, .term = 2, .index = 4, .log_term = 2, .commit = commit);
}

/* m1 appends the entry, and the members up to `last` acknowledge it. */
static void replicate(struct raft_entry entry, uint32_t last)
{
    save_entry(1, entry);
    for (uint32_t member = 2; member <= last; member++) {
        save_entry(member, entry);
        acknowledge(member, entry.index);
    }
}

static void commit(struct raft_entry entry)
{
    replicate(entry, 3);
    announce(entry.index);
}

static void campaign(uint32_t member, raft_term term, struct raft_entry last)
{
    save_state(member, term, member, term == 2 ? 3 : 4);
    SEND(VOTE, member, member % 3 + 1, .term = term, .index = last.index, .log_term = last.term);
}

static void vote(uint32_t member, uint32_t candidate, raft_term term)
{
    save_state(member, term, candidate, term == 2 ? 3 : 4);
    SEND(VOTE_RESP, member, candidate, .term = term);
}

static void write_founding_entries(uint32_t member)
{
    for (uint8_t id = 1; id <= 3; id++) {
        write_entry(member, change(id, 1, CHECK_CHANGE_ADD_VOTER, id));
    }
}

/* The member finds the entries up to `last`. */
static void restart(uint32_t member, raft_index last)
{
    check_rules_opened(rules, member, CLUSTER, member);
    write_founding_entries(member);
    for (raft_index index = 4; index <= last; index++) {
        write_entry(member, plain(index, 2));
    }
    write_state(member, 2, 1, 3);
    check_rules_recovered(rules, member, false);
}

static void begin(void)
{
    check = check_new();
    check_reset(check, &(struct check_options){.election_ns = ELECTION_NS,
                                               .observations = CHECK_SEES_SERVER | CHECK_SEES_PEER_TRAFFIC |
                                                               CHECK_SEES_SYNCS});
    rules = check_rules_at(check, 1, decode);
    for (uint32_t member = 1; member <= 4; member++) {
        check_start(check, 1, member, 1);
        check_rules_opened(rules, member, CLUSTER, member);
        check_rules_recovered(rules, member, false);
    }
    for (uint32_t member = 1; member <= 3; member++) {
        write_founding_entries(member);
        save_state(member, 1, RAFT_NONE, 3);
    }
    campaign(1, 2, plain(3, 1));
    vote(2, 1, 2);
    vote(3, 1, 2);
    commit(plain(4, 2));
    for (uint32_t member = 1; member <= 3; member++) {
        save_state(member, 2, 1, 4);
    }
}

static void end(void)
{
    check_free(check);
}

static void holds(void)
{
    check_deferred_conclude(check);
    const struct check_violation *violation = check_first(check);
    cr_assert_null(violation, "%s", violation ? violation->sentence : "");
}

static void breaks(enum check_judge checker, const char *rule)
{
    cr_assert_null(check_first(check), "a broken rule does not end the run");
    check_deferred_conclude(check);
    cr_assert_not_null(check_first(check));
    const struct check_finding *finding = check_finding_of(check, check_first(check));
    cr_assert_str_eq(finding->rule, rule);
    cr_assert_eq(finding->checker, checker);
    cr_assert_not_null(check_finding_operand(finding, "member"));
}

static void is_exempt(enum check_judge checker)
{
    uint32_t count = 0;
    uint64_t exempted = 0;
    const struct check_limit *limits = check_limits(check, &count);
    for (uint32_t slot = 0; slot < count; slot++) {
        exempted |= limits[slot].checkers;
    }
    cr_assert(exempted >> checker & 1);
    holds();
}

/* Entry 5 adds m4, which catches up. */
static void add_fourth(enum check_change_kind kind)
{
    commit(change(5, 2, kind, 4));
    restart(4, 5);
    sync_log(4);
    acknowledge(4, 5);
}

/* m1 reports that it has applied entry 5, which then binds it from entry 8 on. */
static void apply_change(void)
{
    check_rules_applied(rules, 1, 5);
    commit(plain(6, 2));
    commit(plain(7, 2));
}

/* m2 wins term 3 with m3's vote, and appends the entry after `last`. */
static void elect_second(raft_index last)
{
    campaign(2, 3, plain(last, 2));
    vote(3, 2, 3);
    save_entry(2, plain(last + 1, 3));
}

static void send_heartbeats(uint32_t count, uint64_t interval_ns, uint32_t responder)
{
    const struct raft_message heartbeat = {.type = RAFT_MSG_HEARTBEAT, .from = 1, .to = 2, .term = 2};
    for (uint32_t i = 0; i < count; i++) {
        clock_ns += interval_ns;
        check_rules_heartbeat(rules, 1, &heartbeat,
                              (struct check_timers){clock_ns, HEARTBEAT_NS, ELECTION_NS});
        if (responder != 0) {
            SEND(HEARTBEAT_RESP, responder, 1, .term = 2);
        }
    }
}

/* m3 forwards a read, and the leader answers it once `witness` has answered a heartbeat. */
static void read_index(uint32_t leader, raft_term term, uint32_t witness, raft_index index)
{
    const struct base_bytes context = base_bytes_of("r");
    const struct raft_entry read = {.data = context.data, .size = 1};
    SEND(READ_INDEX, 3, leader, .entry_count = 1, .entries = &read);
    SEND(HEARTBEAT, leader, witness, .term = term, .context = context);
    SEND(HEARTBEAT_RESP, witness, leader, .term = term, .context = context);
    SEND(READ_INDEX_RESP, leader, 3, .term = term, .index = index, .entry_count = 1, .entries = &read);
}

static const struct raft_snapshot of_three = {.index = 5, .term = 2, .configuration.voters = {3, {1, 2, 3}}};

TestSuite(check_rules, .init = begin, .fini = end);

Test(check_rules, the_common_history_holds)
{
    holds();
}

Test(check_rules, vote_before_its_sync)
{
    campaign(2, 3, plain(4, 2));
    write_state(3, 3, 2, 4);
    SEND(VOTE_RESP, 3, 2, .term = 3);
    breaks(CHECK_PERSISTED, "vote not synced");
}

Test(check_rules, campaign_before_its_sync)
{
    SEND(VOTE, 2, 3, .term = 3, .index = 4, .log_term = 2);
    breaks(CHECK_PERSISTED, "vote not synced");
}

Test(check_rules, a_later_synced_term_covers_a_vote)
{
    campaign(2, 3, plain(4, 2));
    save_state(3, 4, RAFT_NONE, 4);
    SEND(VOTE_RESP, 3, 2, .term = 3);
    holds();
}

Test(check_rules, response_before_the_term_is_synced)
{
    elect_second(4);
    SEND(HEARTBEAT_RESP, 1, 2, .term = 3);
    breaks(CHECK_PERSISTED, "term not synced");
}

Test(check_rules, a_sync_does_not_cover_later_writes)
{
    replicate(plain(5, 2), 1);
    check_rules_sync_begun(rules, 2);
    write_entry(2, plain(5, 2));
    check_rules_synced(rules, 2);
    acknowledge(2, 5);
    breaks(CHECK_PERSISTED, "entry not synced");
}

Test(check_rules, a_leader_may_send_before_its_sync)
{
    struct raft_entry entry = plain(5, 2);
    SEND(APP, 1, 2, .term = 2, .index = 4, .log_term = 2, .entry_count = 1, .entries = &entry);
    save_entry(2, entry);
    acknowledge(2, 5);
    holds();
}

Test(check_rules, an_acknowledgement_may_leave_after_a_truncation)
{
    replicate(plain(5, 2), 1);
    elect_second(4);
    save_entry(3, plain(5, 3));
    acknowledge(3, 5);
    holds();
}

Test(check_rules, snapshot_acknowledged_before_its_hard_state)
{
    replicate(plain(5, 2), 2);
    check_rules_snapshot(rules, 3, &of_three, true);
    sync_log(3);
    write_state(3, 2, 1, 5);
    acknowledge(3, 5);
    breaks(CHECK_PERSISTED, "entry not synced");
}

Test(check_rules, entries_may_be_saved_before_their_snapshot)
{
    replicate(plain(5, 2), 2);
    SEND(SNAP, 1, 3, .term = 2, .snapshot = &of_three);
    commit(plain(6, 2));
    holds();
}

Test(check_rules, a_deposed_leader_has_not_got_the_snapshot_of_another_member)
{
    struct raft_snapshot snapshot = of_three;
    snapshot.term = 3;
    save_entry(1, plain(5, 2));
    elect_second(4);
    save_entry(3, plain(5, 3));
    SEND(APP_RESP, 3, 2, .term = 3, .index = 5);
    SEND(SNAP, 2, 3, .term = 3, .snapshot = &snapshot);
    save_entry(1, plain(6, 2));
    holds();
}

Test(check_rules, recovered_records_are_not_synced)
{
    replicate(plain(5, 2), 1);
    write_entry(2, plain(5, 2));
    restart(2, 5);
    acknowledge(2, 5);
    breaks(CHECK_PERSISTED, "recovered record not synced");
}

Test(check_rules, leader_without_votes)
{
    campaign(2, 3, plain(4, 2));
    SEND(HEARTBEAT, 2, 3, .term = 3);
    breaks(CHECK_ELECTION, "elected without a quorum");
}

Test(check_rules, a_learners_vote_does_not_count)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    campaign(2, 3, plain(5, 2));
    vote(4, 2, 3);
    write_entry(2, plain(6, 3));
    breaks(CHECK_ELECTION, "elected without a quorum");
}

Test(check_rules, a_candidate_has_applied_what_it_has_committed)
{
    add_fourth(CHECK_CHANGE_ADD_VOTER);
    save_state(2, 3, 2, 5);
    SEND(VOTE, 2, 3, .term = 3, .index = 5, .log_term = 2);
    vote(3, 2, 3);
    write_entry(2, plain(6, 3));
    breaks(CHECK_ELECTION, "elected without a quorum");
}

Test(check_rules, a_candidate_may_not_know_that_a_change_is_committed)
{
    add_fourth(CHECK_CHANGE_ADD_VOTER);
    elect_second(5);
    holds();
}

Test(check_rules, learner_campaigns)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    SEND(PRE_VOTE, 4, 1, .term = 3);
    breaks(CHECK_ELECTION, "campaign of a learner");
}

Test(check_rules, leader_stays_with_only_a_learner)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    send_heartbeats(33, HEARTBEAT_NS, 4);
    breaks(CHECK_ELECTION, "leader did not step down");
}

Test(check_rules, a_leaders_time_is_counted_in_heartbeats)
{
    send_heartbeats(50, HEARTBEAT_NS, 2);
    send_heartbeats(50, 1, 0);
    send_heartbeats(32, ELECTION_NS, 0);
    check_rules_timer_restarted(rules, 1);
    send_heartbeats(32, HEARTBEAT_NS, 0);
    holds();
}

Test(check_rules, vote_for_a_shorter_log)
{
    replicate(plain(5, 2), 2);
    campaign(3, 3, plain(4, 2));
    vote(2, 3, 3);
    breaks(CHECK_VOTE, "vote for a stale log");
}

Test(check_rules, a_vote_may_leave_after_the_winners_entries)
{
    elect_second(4);
    save_entry(3, plain(5, 3));
    vote(3, 2, 3);
    holds();
}

Test(check_rules, candidate_claims_a_later_term)
{
    campaign(2, 3, plain(4, 3));
    breaks(CHECK_VOTE, "candidate overstates its log");
}

Test(check_rules, restart_forgets_the_vote)
{
    restart(2, 4);
    write_state(2, 2, RAFT_NONE, 4);
    breaks(CHECK_VOTE, "vote forgotten");
}

Test(check_rules, term_goes_back)
{
    write_state(2, 1, RAFT_NONE, 4);
    breaks(CHECK_VOTE, "term decreased");
}

Test(check_rules, follower_accepts_an_old_term)
{
    elect_second(4);
    SEND(HEARTBEAT_RESP, 3, 1, .term = 3);
    breaks(CHECK_VOTE, "deposed leader followed");
}

Test(check_rules, leader_replaces_its_entry)
{
    replicate(plain(5, 2), 1);
    save_entry(1, plain(5, 2));
    breaks(CHECK_APPEND_ONLY, "leader overwrote an entry");
}

Test(check_rules, a_deposed_leader_may_truncate)
{
    replicate(plain(5, 2), 1);
    elect_second(4);
    write_entry(1, plain(5, 3));
    save_state(1, 3, RAFT_NONE, 4);
    holds();
}

Test(check_rules, leader_relabels_an_entry)
{
    SEND(APP, 1, 2, .term = 2, .index = 3, .log_term = 2);
    breaks(CHECK_APPEND_ONLY, "leader's log changed");
}

Test(check_rules, follower_appends_after_a_conflict)
{
    replicate(plain(5, 2), 1);
    elect_second(4);
    write_entry(1, plain(6, 3));
    breaks(CHECK_LOG_MATCHING, "entry without its predecessor");
}

Test(check_rules, follower_keeps_a_conflicting_entry)
{
    replicate(plain(5, 2), 1);
    elect_second(4);
    save_state(1, 3, RAFT_NONE, 4);
    SEND(APP_RESP, 1, 2, .term = 3, .index = 5);
    breaks(CHECK_LOG_MATCHING, "conflicting entry acknowledged");
}

Test(check_rules, a_learners_copy_does_not_count)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    replicate(plain(6, 2), 1);
    save_entry(4, plain(6, 2));
    acknowledge(4, 6);
    announce(6);
    breaks(CHECK_COMMIT, "commit without a quorum");
}

Test(check_rules, the_leaders_unsynced_copy_does_not_count)
{
    write_entry(1, plain(5, 2));
    save_entry(2, plain(5, 2));
    acknowledge(2, 5);
    announce(5);
    breaks(CHECK_COMMIT, "commit without a quorum");
}

Test(check_rules, two_of_four_are_no_quorum)
{
    add_fourth(CHECK_CHANGE_ADD_VOTER);
    apply_change();
    replicate(plain(8, 2), 2);
    announce(8);
    breaks(CHECK_COMMIT, "commit without a quorum");
}

Test(check_rules, a_change_binds_only_once_it_is_applied)
{
    add_fourth(CHECK_CHANGE_ADD_VOTER);
    replicate(plain(6, 2), 2);
    announce(6);
    holds();
}

Test(check_rules, figure_8)
{
    replicate(plain(5, 2), 1);
    save_entry(2, plain(5, 2));
    elect_second(5);
    save_entry(3, plain(5, 2));
    SEND(APP_RESP, 3, 2, .term = 3, .index = 5);
    write_state(2, 3, 2, 5);
    breaks(CHECK_COMMIT, "commit of an older term's entry");
}

Test(check_rules, heartbeat_beyond_the_match)
{
    replicate(plain(5, 2), 2);
    SEND(HEARTBEAT, 1, 3, .term = 2, .commit = 5);
    breaks(CHECK_COMMIT, "heartbeat commits unmatched entries");
}

Test(check_rules, follower_commits_a_stale_tail)
{
    replicate(plain(5, 2), 1);
    elect_second(4);
    save_entry(3, plain(5, 3));
    SEND(APP_RESP, 3, 2, .term = 3, .index = 5);
    write_state(2, 3, 2, 5);
    write_state(1, 3, RAFT_NONE, 5);
    breaks(CHECK_COMMIT, "conflicting commits");
}

Test(check_rules, follower_overwrites_what_it_has_committed)
{
    write_entry(2, plain(4, 1));
    breaks(CHECK_COMMIT, "committed entry overwritten");
}

Test(check_rules, commit_index_goes_back)
{
    write_state(2, 2, 1, 3);
    breaks(CHECK_COMMIT, "commit index decreased");
}

Test(check_rules, hard_state_before_its_entries)
{
    replicate(plain(5, 2), 2);
    write_state(3, 2, 1, 5);
    breaks(CHECK_COMMIT, "commit index beyond the log");
}

Test(check_rules, snapshot_ahead_of_the_commit_index)
{
    replicate(plain(5, 2), 1);
    SEND(SNAP, 1, 3, .term = 2, .snapshot = &of_three);
    breaks(CHECK_COMMIT, "snapshot of an uncommitted entry");
}

Test(check_rules, a_confirmed_read_holds)
{
    read_index(1, 2, 2, 4);
    holds();
}

Test(check_rules, read_confirmed_by_a_learner)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    read_index(1, 2, 4, 5);
    breaks(CHECK_COMMIT, "read index without a quorum");
}

/* m3 forwards a read to m1, which asks m3 to confirm it. */
static void queue_read(const char *name)
{
    const struct raft_entry read = {.data = (const uint8_t *)name, .size = 1};
    SEND(READ_INDEX, 3, 1, .entry_count = 1, .entries = &read);
    SEND(HEARTBEAT, 1, 3, .term = 2, .context = base_bytes_of(name));
}

/* m1 queues a read for each letter, and then answers "b" without a quorum. */
static bool blames_repeated_read(const char *order)
{
    for (; *order != '\0'; order++) {
        queue_read((const char[]){*order, '\0'});
    }
    const struct raft_entry read = {.data = (const uint8_t *)"b", .size = 1};
    SEND(READ_INDEX_RESP, 1, 3, .term = 2, .index = 4, .entry_count = 1, .entries = &read);

    breaks(CHECK_COMMIT, "read index without a quorum");
    return check_finding_operand(check_finding_of(check, check_first(check)), "has_repeated_read") != NULL;
}

Test(check_rules, an_older_read_is_repeated_behind_the_unconfirmed_one)
{
    cr_assert(blames_repeated_read("aba"));
}

Test(check_rules, an_earlier_repeat_explains_no_unconfirmed_read)
{
    cr_assert_not(blames_repeated_read("acab"));
}

Test(check_rules, its_own_repeat_explains_no_unconfirmed_read)
{
    cr_assert_not(blames_repeated_read("abb"));
}

Test(check_rules, read_behind_the_commit_index)
{
    commit(plain(5, 2));
    read_index(1, 2, 2, 4);
    breaks(CHECK_COMMIT, "stale read index");
}

Test(check_rules, read_in_a_term_without_a_commit)
{
    elect_second(4);
    read_index(2, 3, 3, 4);
    breaks(CHECK_COMMIT, "read index before the first commit");
}

Test(check_rules, second_change_is_saved_early)
{
    replicate(change(5, 2, CHECK_CHANGE_ADD_VOTER, 4), 1);
    replicate(change(6, 2, CHECK_CHANGE_REMOVE, 3), 1);
    breaks(CHECK_CONFIGURATION, "two pending changes");
}

Test(check_rules, second_change_is_sent_early)
{
    replicate(change(5, 2, CHECK_CHANGE_ADD_VOTER, 4), 3);
    struct raft_entry entry = change(6, 2, CHECK_CHANGE_REMOVE, 3);
    SEND(APP, 1, 2, .term = 2, .index = 5, .log_term = 2, .commit = 4, .entry_count = 1, .entries = &entry);
    breaks(CHECK_CONFIGURATION, "two pending changes");
}

Test(check_rules, promotion_of_an_empty_learner)
{
    commit(change(5, 2, CHECK_CHANGE_ADD_LEARNER, 4));
    commit(change(6, 2, CHECK_CHANGE_PROMOTE, 4));
    breaks(CHECK_CONFIGURATION, "lagging learner promoted");
}

Test(check_rules, promotion_of_a_removed_id_changes_nothing)
{
    commit(change(5, 2, CHECK_CHANGE_ADD_LEARNER, 4));
    commit(change(6, 2, CHECK_CHANGE_REMOVE, 4));
    commit(change(7, 2, CHECK_CHANGE_ADD_LEARNER, 4));
    commit(change(8, 2, CHECK_CHANGE_PROMOTE, 4));
    holds();
}

Test(check_rules, snapshot_omits_a_learner)
{
    add_fourth(CHECK_CHANGE_ADD_LEARNER);
    check_rules_snapshot(rules, 2, &of_three, true);
    breaks(CHECK_CONFIGURATION, "wrong configuration in a snapshot");
}

Test(check_rules, a_url_in_use_may_be_rejected)
{
    commit(change(5, 2, CHECK_CHANGE_ADD_VOTER, 5));
    apply_change();
    replicate(plain(8, 2), 2);
    announce(8);
    SEND(SNAP, 1, 3, .term = 2, .snapshot = &of_three);
    holds();
}

Test(check_rules, members_disagree_about_a_rejection)
{
    commit(change(5, 2, CHECK_CHANGE_ADD_VOTER, 5));
    SEND(SNAP, 1, 3, .term = 2, .snapshot = &of_three);
    check_rules_switched(rules, 2, &(struct raft_conf_state){.voters = {4, {1, 2, 3, 5}}});
    check_rules_applied(rules, 2, 5);
    breaks(CHECK_CONFIGURATION, "wrong configuration in use");
}

Test(check_rules, a_sole_voter_may_lose_an_unsynced_commit)
{
    commit(change(5, 2, CHECK_CHANGE_REMOVE, 2));
    commit(change(6, 2, CHECK_CHANGE_REMOVE, 3));
    write_entry(1, plain(7, 2));
    write_state(1, 2, 1, 7);
    restart(1, 6);
    write_entry(1, plain(7, 3));
    save_state(1, 3, 1, 7);
    holds();
}

Test(check_rules, a_forced_member_leads_alone)
{
    replicate(plain(5, 2), 2);
    announce(5);
    check_forced(check, 1, 3);
    restart(3, 4);
    write_entry(3, plain(5, 3));
    save_state(3, 3, 3, 5);
    holds();
}

Test(check_rules, lost_data_excuses_a_commit)
{
    restart(2, 3);
    replicate(plain(5, 2), 1);
    announce(5);
    is_exempt(CHECK_COMMIT);
}

Test(check_rules, an_intact_restart_excuses_nothing)
{
    restart(2, 4);
    replicate(plain(5, 2), 1);
    announce(5);
    breaks(CHECK_COMMIT, "commit without a quorum");
}

Test(check_rules, recovered_records_may_be_acknowledged_once_they_are_durable)
{
    replicate(plain(5, 2), 1);
    restart(2, 5);
    acknowledge(2, 4);
    check_rules_written_back(rules, 2);
    acknowledge(2, 5);

    write_entry(3, plain(5, 2));
    check_rules_sync_begun(rules, 3);
    restart(3, 5);
    acknowledge(3, 5);
    holds();
}

Test(check_rules, the_founders_quorum_does_not_outlast_two_additions)
{
    add_fourth(CHECK_CHANGE_ADD_VOTER);
    commit(change(6, 2, CHECK_CHANGE_ADD_VOTER, 5));
    check_rules_switched(rules, 2, &(struct raft_conf_state){.voters = {5, {1, 2, 3, 4, 5}}});
    check_rules_applied(rules, 2, 6);
    replicate(plain(7, 2), 2);
    announce(7);
    breaks(CHECK_COMMIT, "commit two changes behind");
}

Test(check_rules, lost_data_excuses_no_missing_sync)
{
    restart(2, 3);
    acknowledge(2, 4);
    breaks(CHECK_PERSISTED, "entry not synced");
}

Test(check_rules, unreadable_traffic_excuses_an_election)
{
    check_rules_blind(rules, "encrypted");
    write_entry(2, plain(5, 3));
    is_exempt(CHECK_ELECTION);
}

Test(check_rules, a_consequence_takes_precedence)
{
    acknowledge(2, 5);
    check_violate(check, CHECK_DURABILITY, 2, 1, "lost");
    check_deferred_conclude(check);
    cr_assert_eq(check_finding_of(check, check_first(check))->checker, CHECK_DURABILITY);
}
