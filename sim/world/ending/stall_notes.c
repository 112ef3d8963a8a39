/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/ending/stall_notes.h"

#include "sim/base/text.h"
#include "sim/world/network/message_type.h"

#include <assert.h>
#include <inttypes.h>

enum { REPEATS_MIN = 3 };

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

void sim_stall_print_repeats(const struct sim_stall_record *record, uint32_t member,
                             char out[SIM_STALL_ROW_BYTES])
{
    struct sim_text text = sim_text_in(out, SIM_STALL_ROW_BYTES);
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

void sim_stall_print_state(const struct sim_stall_member *member, char out[SIM_STALL_STATE_BYTES])
{
    struct sim_text text = sim_text_in(out, SIM_STALL_STATE_BYTES);
    const struct sim_member_view *view = &member->view;
    bool has_driver = member->has_driver;
    assert(view->alive);

    if (has_driver && !view->ready) {
        sim_text_add(&text, "not ready");
    } else if (member->has_unknown_role) {
        sim_text_add(&text, "ready");
    } else if (has_driver && view->leader == 0) {
        sim_text_add(&text, "without a leader");
    } else if (view->leader != 0 && view->leader != view->number) {
        sim_text_add(&text, "%s of m%" PRIu32, view->role, view->leader);
    } else {
        sim_text_add(&text, "%s", view->role);
    }

    bool has_status = !has_driver || member->shows_status;
    if (has_status && view->term > 0) {
        sim_text_add(&text, ", term %" PRIu64, view->term);
    }
    if (!has_driver) {
        sim_text_add(&text, ", last entry %" PRIu64, view->last_index);
    }
    if (!has_driver && view->last_term > 0) {
        sim_text_add(&text, " of term %" PRIu64, view->last_term);
    }
    if (!has_driver || view->commit > 0) {
        sim_text_add(&text, ", commit %" PRIu64, view->commit);
    }
    if (!has_driver && member->first_index > 1) {
        sim_text_add(&text, ", snapshot %" PRIu64, member->first_index - 1);
    }
}
