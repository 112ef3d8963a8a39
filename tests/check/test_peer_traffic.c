/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

TestSuite(check_peer_traffic, .init = box_open, .fini = box_close);

static void send(enum raft_message_type type, uint32_t from, uint32_t to, raft_term term)
{
    check_peer_message(box.check, ++box.now, from, box.cluster_id,
                       &(struct raft_message){.type = type, .from = from, .to = to, .term = term});
}

/* Member n, as leader of term n + 2, sends entry 5 of term 3. */
static void replicate(uint32_t from, raft_term previous, const char *data)
{
    const struct raft_entry entry = {.term = 3, .index = 5, .data = (const uint8_t *)data, .size = 1};
    const struct raft_message message = {.type = RAFT_MSG_APP,
                                         .from = from,
                                         .term = from + 2,
                                         .log_term = previous,
                                         .index = 4,
                                         .entry_count = 1,
                                         .entries = &entry};
    check_peer_message(box.check, ++box.now, from, box.cluster_id, &message);
}

Test(check_peer_traffic, late_messages_and_pre_votes_are_legal)
{
    replicate(2, 2, "x");
    replicate(1, 2, "x");
    send(RAFT_MSG_VOTE, 1, 2, 3);
    send(RAFT_MSG_PRE_VOTE_RESP, 2, 3, 3);
    send(RAFT_MSG_VOTE_RESP, 2, 1, 3);
    box_expect_silence();
}

Test(check_peer_traffic, two_leaders_of_one_cluster)
{
    send(RAFT_MSG_HEARTBEAT, 3, 1, 2);
    box.cluster_id++;
    send(RAFT_MSG_HEARTBEAT, 1, 3, 2);
    box_expect_silence();
    send(RAFT_MSG_HEARTBEAT, 2, 3, 2);
    box_expect(CHECK_ELECTION, "m1 and m2");
}

Test(check_peer_traffic, vote_survives_a_restart_but_not_a_wipe)
{
    send(RAFT_MSG_VOTE_RESP, 3, 1, 2);
    check_wipe(box.check, box.now, 3);
    box_restart(3);
    send(RAFT_MSG_VOTE_RESP, 3, 2, 2);
    box_expect_silence();
    box_restart(3);
    send(RAFT_MSG_VOTE, 3, 1, 2);
    box_expect(CHECK_VOTE, "double vote");
}

Test(check_peer_traffic, entries_differ)
{
    replicate(1, 2, "x");
    replicate(2, 2, "y");
    box_expect(CHECK_LOG_MATCHING, "digest");
}

Test(check_peer_traffic, predecessors_differ)
{
    replicate(1, 2, "x");
    replicate(2, 1, "x");
    box_expect(CHECK_LOG_MATCHING, "follows term 1 on m2, but term 2 on m1");
}

Test(check_peer_traffic, forced_cluster_may_rewrite_its_log)
{
    replicate(1, 2, "x");
    box_restart(2);
    check_forced(box.check, box.now, 2);
    replicate(2, 2, "y");
    box_expect_silence();
}

/* The leader of `term` sends one entry of that term, and its commit index. */
static void append(uint32_t from, raft_term term, raft_index index, raft_term previous, raft_index commit)
{
    const struct raft_entry entry = {.term = term, .index = index};
    const struct raft_message message = {.type = RAFT_MSG_APP,
                                         .from = from,
                                         .term = term,
                                         .log_term = previous,
                                         .index = index - 1,
                                         .commit = commit,
                                         .entry_count = 1,
                                         .entries = &entry};
    check_peer_message(box.check, ++box.now, from, box.cluster_id, &message);
}

/* m1 commits entry 5 in term 3, and leaves entry 6 uncommitted. */
static void commit_fifth_entry(void)
{
    append(1, 3, 5, 2, 4);
    append(1, 3, 6, 3, 5);
}

Test(check_peer_traffic, leader_with_a_short_log)
{
    commit_fifth_entry();
    append(2, 4, 5, 2, 4);
    box_expect(CHECK_COMPLETENESS,
               "m1 committed entry 5 in term 3, but m2 leads term 4 with entry 5 of term 4");
}

Test(check_peer_traffic, leader_with_a_long_log_of_an_old_term)
{
    commit_fifth_entry();
    append(2, 4, 10, 2, 4);
    box_expect(CHECK_COMPLETENESS, "with entry 9 of term 2");
}

Test(check_peer_traffic, uncommitted_entries_may_be_lost_and_old_leaders_may_lag)
{
    commit_fifth_entry();
    append(3, 2, 9, 2, 4);
    append(2, 4, 6, 3, 4);
    append(2, 4, 7, 4, 6);
    append(1, 3, 7, 3, 5);
    box_expect_silence();
}

Test(check_peer_traffic, commit_of_an_inherited_entry_does_not_give_its_term)
{
    append(1, 3, 5, 2, 4);
    append(2, 4, 5, 2, 4);
    box_expect_silence();
}

Test(check_peer_traffic, commit_may_rest_on_a_wiped_disk)
{
    append(1, 3, 5, 2, 4);
    check_wipe(box.check, box.now, 3);
    box_restart(3);
    commit_fifth_entry();
    append(2, 4, 5, 2, 4);
    box_expect_silence();
    append(2, 4, 6, 4, 5);
    append(3, 5, 5, 2, 4);
    box_expect(CHECK_COMPLETENESS, "m2 committed entry 5 in term 4");
}

Test(check_peer_traffic, commits_count_when_a_new_generation_reuses_a_term)
{
    commit_fifth_entry();
    box_restart(1);
    check_forced(box.check, box.now, 1);
    commit_fifth_entry();
    append(1, 4, 5, 2, 4);
    box_expect(CHECK_COMPLETENESS, "m1 committed entry 5 in term 3");
}
