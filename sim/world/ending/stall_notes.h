/* The notes about a stalled cluster: what each member has, and which messages its links carry again and again. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_ENDING_STALL_NOTES_H
#define SIM_WORLD_ENDING_STALL_NOTES_H

#include "core/raft/types.h"
#include "sim/world/world.h"

enum { SIM_STALL_KINDS_MAX = 64, SIM_STALL_STATE_BYTES = 160, SIM_STALL_ROW_BYTES = 400 };

/* The messages of one type on one link. */
struct sim_stall_traffic {
    uint32_t from, to;
    uint64_t type;
    raft_index index; /* The latest message's index. */
    uint32_t count;   /* How many messages in a row have had that index. */
};

/* Zeros are a valid start. Kinds beyond the limit are not counted. */
struct sim_stall_record {
    struct sim_stall_traffic traffic[SIM_STALL_KINDS_MAX];
    uint32_t traffic_count;
};

void sim_stall_see(struct sim_stall_record *record, uint32_t from, uint32_t to,
                   const struct raft_message *message);
/* "m1 repeats MsgVote at 12 to m2 and m3, MsgVoteResp at 0 to m2"; "" if it repeats nothing. */
void sim_stall_print_repeats(const struct sim_stall_record *record, uint32_t member,
                             char out[SIM_STALL_ROW_BYTES]);

struct sim_stall_member {
    struct sim_member_view view;
    raft_index first_index;
    bool has_driver, shows_status, has_unknown_role;
};

/* "follower of m1, term 3, last entry 12 of term 2, commit 12, snapshot 8", without what the target does not show. */
void sim_stall_print_state(const struct sim_stall_member *member, char out[SIM_STALL_STATE_BYTES]);

#endif
