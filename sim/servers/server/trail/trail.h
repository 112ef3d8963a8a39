/* Shows the transfers between members as details, and follows the writes of a finding. See sim/world/trace/trail.h.
 *
 * Each function returns at once unless a sink has asked for details, and none changes the run. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_TRAIL_H
#define SIM_SERVERS_SERVER_TRAIL_TRAIL_H

#include "sim/servers/server/state.h"

/* transfers.c */
void server_transfers_see_stream(struct server_node *node, const struct linux_tap *tap);
void server_transfers_see_datagram(void *context, const struct linux_tap *tap);

/* A message of Maelstrom's protocol. */
struct server_line {
    uint32_t from;
    uint32_t to;
    uint32_t serial;
    const char *type;
    struct base_bytes text;
};

/* Emits SEND_LINE or RECEIVE_LINE, in any run. */
void server_transfers_emit_line(struct sim_world *world, enum sim_event_kind kind,
                                const struct server_line *line);
/* Notes the stalled connections in the trail. */
void server_transfers_conclude(struct sim_world *world);
void server_transfers_end_run(struct sim_world *world);

/* log_lines.c, which also records the first boot's lines */
void server_log_lines_see(const struct server_node *node, const char *text);
/* A client sends this key or value, which a line may echo. */
void server_log_lines_see_operand(struct sim_world *world, struct base_bytes operand);
void server_log_lines_conclude(struct sim_world *world);
void server_log_lines_end_run(struct sim_world *world);

/* exchanges.c */
void server_exchanges_conclude(struct sim_world *world);

/* writes.c */
void server_trail_see_request(const struct server_node *client, uint32_t member,
                              const struct wire_request *request);
void server_trail_see_reply(const struct server_node *client, uint32_t member,
                            const struct wire_response *response);
/* A driver is about to send a write of `value` in another form. */
void server_trail_see_encoding(struct sim_world *world, struct base_bytes value, struct base_bytes sent_key,
                               struct base_bytes sent_value);
/* Whether the timeline will quote log lines or last messages. */
bool server_trail_has_quotes(const struct sim_world *world);
void server_trail_end_run(struct sim_world *world);

#endif
