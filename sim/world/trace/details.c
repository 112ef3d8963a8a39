/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/details.h"

#include "sim/world/trace/listener.h"

#include <assert.h>

void sim_details_ask(struct sim_sink *sink, struct sim_trail *trail)
{
    if (sink->recorder) {
        sink->recorder->detail_sink = sink;
        sink->recorder->trail = trail;
    }
}

void sim_details_record(const struct sim_recorder *recorder, struct sim_event event)
{
    assert(sim_details_are_wanted(recorder));
    assert(sim_event_is_detail(event.kind) || (event.kind == SIM_EVENT_ROLE && recorder->has_detailed_roles));

    event.number = recorder->count;
    if (recorder->listener) {
        recorder->listener->detail(recorder->listener->context, &event);
    }
    recorder->detail_sink->event(recorder->detail_sink->context, &event);
}

bool sim_event_is_detail(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_SEND_DATA || kind == SIM_EVENT_RECEIVE_DATA || kind == SIM_EVENT_NAME_LOST ||
           kind == SIM_EVENT_LEASE_GIVEN_UP || kind == SIM_EVENT_SHOWN_LOG || kind == SIM_EVENT_COMPACTED ||
           kind == SIM_EVENT_ALARM;
}

bool sim_event_begins_transfer(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_SEND_DATA || kind == SIM_EVENT_SEND_LINE;
}

bool sim_event_ends_transfer(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_RECEIVE_DATA || kind == SIM_EVENT_RECEIVE_LINE;
}

struct sim_transfer_end sim_transfer_end_of(const struct sim_recorder *recorder)
{
    if (!recorder || !recorder->detail) {
        return (struct sim_transfer_end){0};
    }
    return *(const struct sim_transfer_end *)recorder->detail;
}
