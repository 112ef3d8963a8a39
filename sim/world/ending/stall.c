/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/stall.h"

#include "sim/base/text.h"
#include "sim/target/hooks.h"
#include "sim/world/ending/each_member.h"
#include "sim/world/ending/evidence/configurations.h"
#include "sim/world/inside.h"
#include "sim/world/network/message_type.h"

#include <assert.h>
#include <inttypes.h>

enum { REPEATS_MIN = 3, STATE_BYTES = 160, ROW_BYTES = 400 };

void sim_stall_see(struct sim_stall_record *record, uint32_t from, uint32_t to,
                   const struct raft_message *message)
{
    uint64_t type = sim_event_message_type(message);
    struct sim_stall_traffic *traffic = record->traffic;
    const struct sim_stall_traffic *end = traffic + record->traffic_count;
    while (traffic < end && (traffic->from != from || traffic->to != to || traffic->type != type)) {
        traffic++;
    }
    if (traffic == end && record->traffic_count == SIM_STALL_KINDS_MAX) {
        return;
    }

    if (traffic == end) {
        *traffic = (struct sim_stall_traffic){.from = from, .to = to, .type = type};
        record->traffic_count++;
    }
    traffic->count = traffic->index == message->index ? traffic->count + 1 : 1;
    traffic->index = message->index;
}

/* "follower of m1, term 3, last entry 12 of term 2, commit 12, snapshot 8", without what the target does not show. */
static void print_state(struct sim_world *world, uint32_t member, char out[STATE_BYTES])
{
    struct sim_text text = sim_text_in(out, STATE_BYTES);
    struct sim_member_view view;
    struct member_status status;
    sim_member_view(world, member, false, &view);
    world->target->status(world->machines[member], &status);
    assert(view.alive);

    bool has_driver = world->target->hooks != NULL;
    if (has_driver && !view.ready) {
        sim_text_add(&text, "not ready");
    } else if (sim_has_unknown_roles(world)) {
        sim_text_add(&text, "ready");
    } else if (has_driver && view.leader == 0) {
        sim_text_add(&text, "without a leader");
    } else if (view.leader != 0 && view.leader != member) {
        sim_text_add(&text, "%s of m%" PRIu32, view.role, view.leader);
    } else {
        sim_text_add(&text, "%s", view.role);
    }

    bool has_status = !has_driver || sim_world_can(world, SIM_CAN_STATUS);
    if (has_status && view.term > 0) {
        sim_text_add(&text, ", term %" PRIu64, view.term);
    }
    if (!has_driver) {
        sim_text_add(&text, ", last entry %" PRIu64, view.last_index);
    }
    if (!has_driver && view.last_term > 0) {
        sim_text_add(&text, " of term %" PRIu64, view.last_term);
    }
    if (!has_driver || view.commit > 0) {
        sim_text_add(&text, ", commit %" PRIu64, view.commit);
    }
    if (!has_driver && status.raft.first_index > 1) {
        sim_text_add(&text, ", snapshot %" PRIu64, status.raft.first_index - 1);
    }
}

/* "m1 repeats MsgVote at 12 to m2 and m3, MsgVoteResp at 0 to m2"; "" if it repeats nothing. */
static void print_repeats(const struct sim_stall_record *record, uint32_t member, char out[ROW_BYTES])
{
    struct sim_text text = sim_text_in(out, ROW_BYTES);
    const struct sim_stall_traffic *previous = NULL;
    for (uint32_t slot = 0; slot < record->traffic_count; slot++) {
        const struct sim_stall_traffic *traffic = &record->traffic[slot];
        bool is_heartbeat = traffic->type == RAFT_MSG_HEARTBEAT || traffic->type == RAFT_MSG_HEARTBEAT_RESP;
        if (traffic->from != member || traffic->count < REPEATS_MIN || is_heartbeat) {
            continue;
        }
        if (previous && previous->type == traffic->type && previous->index == traffic->index) {
            sim_text_add(&text, " and m%" PRIu32, traffic->to);
            continue;
        }

        if (!previous) {
            sim_text_add(&text, "m%" PRIu32 " repeats", member);
        }
        sim_text_add(&text, "%s %s at %" PRIu64 " to m%" PRIu32, previous ? "," : "",
                     sim_message_text((enum raft_message_type)traffic->type), traffic->index, traffic->to);
        previous = traffic;
    }
}

void sim_stall_describe(struct sim_world *world, const struct sim_cluster_view *view,
                        const struct sim_stall_record *record, struct check_finding *finding)
{
    uint32_t writer = sim_choose_first_writer(world, view);
    if (writer != 0 && view->has_leader) {
        check_finding_number(finding, "writer", CHECK_OPERAND_MACHINE, writer);
        check_finding_note(finding, "the writes went to m%" PRIu32, writer);
    }

    for (uint32_t slot = 0; slot < view->live; slot++) {
        char state[STATE_BYTES];
        print_state(world, view->members[slot], state);
        check_finding_note(finding, "m%" PRIu32 " is %s", view->members[slot], state);
        if (sim_configuration_newest(world->machines[view->members[slot]]).is_forgotten) {
            check_finding_number(finding, "forgot_change", CHECK_OPERAND_MACHINE, view->members[slot]);
            check_finding_note(finding, "a restart of m%" PRIu32 " undid a change of membership",
                               view->members[slot]);
        }
    }

    char row[ROW_BYTES];
    struct sim_text text = sim_text_in(row, sizeof row);
    for (uint32_t slot = 0; slot < view->live; slot++) {
        char repeats[ROW_BYTES];
        print_repeats(record, view->members[slot], repeats);
        if (repeats[0] != '\0') {
            sim_text_add(&text, "%s%s", row[0] != '\0' ? "; " : "", repeats);
        }
    }
    if (row[0] != '\0') {
        sim_world_note(world, row);
    }
}
