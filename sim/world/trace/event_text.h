/* Words for what events are made of, as people and scenarios write them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_EVENT_TEXT_H
#define SIM_WORLD_TRACE_EVENT_TEXT_H

#include "core/raft/types.h"
#include "sim/world/trace/call_text.h"
#include "sim/world/trace/record.h"

/* In events, the type of an external core's message whose label names none. */
enum { SIM_UNKNOWN_MESSAGE = RAFT_MSG_COUNT };

/* "leader" … ; "MsgApp" … . */
const char *sim_role_text(enum raft_role role);
const char *sim_message_text(enum raft_message_type type);

/* How an event of this kind is said, as events.def describes it. */
const char *sim_event_sentence(enum sim_event_kind kind);
/* The {text} of a sentence: while the recorder tells its sinks of the event what it knows
 * beyond it, else the event's own. `room` may hold it. */
struct base_bytes sim_event_text(const struct sim_recorder *recorder, const struct sim_event *event,
                                 char room[SIM_CALL_TEXT]);

/* sim_event_print by another table than this program's. */
size_t sim_event_print_as(const struct sim_recorder *recorder, const struct sim_event_info *info,
                          const struct sim_event *event, char *out, size_t size);

#endif
