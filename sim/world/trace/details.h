/* Details are events that a run produces only for a sink that asks: transfers between members, lost names of files,
 * leases that their holders give up, and the logs that a server's messages show. If those messages also show its roles,
 * the recorder `has_detailed_roles`, and that sink gets them in place of the run's own ROLE events.
 *
 * A detail is not hashed or counted, so asking changes no digest. Its number is that of the last ordinary event. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_DETAILS_H
#define SIM_WORLD_TRACE_DETAILS_H

#include "sim/world/trace/record.h"

struct sim_trail;

/* Accompanies the events at both ends of a transfer. */
struct sim_transfer_end {
    uint64_t id;      /* Equal at both ends. Greater than any event's number, and exact in JavaScript. */
    bool is_on_trail; /* The trail has noted this event. */
};

/* A sink calls this for each event, since a run may start again with a new recorder. `trail` may be NULL. */
void sim_details_ask(struct sim_sink *sink, struct sim_trail *trail);

static inline bool sim_details_are_wanted(const struct sim_recorder *recorder)
{
    return recorder->sinks && recorder->detail_sink;
}

void sim_details_record(const struct sim_recorder *recorder, struct sim_event event);
bool sim_event_is_detail(enum sim_event_kind kind);

bool sim_event_begins_transfer(enum sim_event_kind kind);
bool sim_event_ends_transfer(enum sim_event_kind kind);
/* For the event that sinks are taking. The id is 0 if that is no end of a transfer, or if `recorder` is NULL. */
struct sim_transfer_end sim_transfer_end_of(const struct sim_recorder *recorder);

#endif
