/* The notes about a stalled cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/stall_notes.h"
#include "tests/world/ending/law.h"

#include <criterion/criterion.h>

static struct sim_stall_record record;

static void send_times(uint64_t count, uint32_t from, uint32_t to, enum raft_message_type type,
                       raft_index index)
{
    for (; count > 0; count--) {
        sim_stall_see(&record, from, to, &(struct raft_message){.type = type, .index = index});
    }
}

Test(ending_stall_notes, a_message_repeats_if_its_link_carries_it_three_times_in_a_row)
{
    while (law_next()) {
        record = (struct sim_stall_record){0};
        send_times(law_below(5), 2, 3, RAFT_MSG_VOTE, 12);
        send_times(law_below(5), 1, 2, RAFT_MSG_HEARTBEAT, 0);
        send_times(law_below(5), 1, 3, RAFT_MSG_HEARTBEAT_RESP, 0);
        send_times(law_below(5), 1, 2, RAFT_MSG_VOTE, 11);

        bool repeats = law_coin();
        for (uint64_t round = law_reaching(3, repeats); round > 0; round--) {
            send_times(1, 1, 2, RAFT_MSG_VOTE, 12);
            send_times(1, 1, 3, RAFT_MSG_VOTE, 12);
            send_times(1, 1, 4, RAFT_MSG_VOTE, 13);
            send_times(1, 1, 4, RAFT_MSG_VOTE_RESP, 13);
            for (uint32_t to = 1; to <= SIM_STALL_KINDS_MAX; to++) { /* These fill the record. */
                send_times(1, 5, to, RAFT_MSG_VOTE, 1);
            }
        }

        char text[SIM_STALL_ROW_BYTES];
        sim_stall_print_repeats(&record, 1, text);
        LAW_READS(repeats
                      ? "m1 repeats MsgVote at 12 to m2 and m3, MsgVote at 13 to m4, MsgVoteResp at 13 to m4"
                      : "",
                  text);
        LAW_IS(SIM_STALL_KINDS_MAX, record.traffic_count);
    }
}

Test(ending_stall_notes, a_state_has_only_what_the_target_shows)
{
    enum target { CORE, STATUS, LEADER_ONLY, NO_ROLES };
    static const struct {
        enum target target;
        bool is_ready;
        uint32_t leader, term, commit;
        const char *text;
    } rows[] = {
        {CORE, true, 1, 3, 9, "follower of m1, term 3, last entry 9 of term 3, commit 9, snapshot 9"},
        {CORE, false, 0, 0, 0, "follower, last entry 0, commit 0"},
        {STATUS, true, 2, 3, 9, "leader, term 3, commit 9"},
        {STATUS, true, 0, 3, 0, "without a leader, term 3"},
        {LEADER_ONLY, true, 1, 3, 0, "follower of m1"},
        {NO_ROLES, true, 1, 1, 0, "ready"},
        {NO_ROLES, false, 1, 1, 0, "not ready"},
    };
    for (size_t row = 0; row < COUNT_OF(rows); row++) {
        struct sim_stall_member member = {
            .view = {.number = 2,
                     .alive = true,
                     .ready = rows[row].is_ready,
                     .role = rows[row].leader == 2 ? "leader" : "follower",
                     .leader = rows[row].leader,
                     .term = rows[row].term,
                     .last_term = rows[row].term,
                     .commit = rows[row].commit,
                     .last_index = rows[row].commit},
            .first_index = rows[row].commit + 1,
            .has_driver = rows[row].target != CORE,
            .shows_status = rows[row].target == STATUS,
            .has_unknown_role = rows[row].target == NO_ROLES,
        };

        char text[SIM_STALL_STATE_BYTES];
        sim_stall_print_state(&member, text);
        LAW_READS(rows[row].text, text);
    }
}
