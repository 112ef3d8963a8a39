/* What the members printed, sent and stored in a driver's first boot. A failure's report compares its run with that. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TRAIL_BASELINE_H
#define SIM_SERVERS_SERVER_TRAIL_BASELINE_H

#include "sim/servers/server/state.h"
#include "sim/servers/server/trail/line_forms.h"

struct server_baseline {
    bool is_recording;
    uint64_t calm_ns;    /* No fault had begun up to this time, */
    uint64_t healthy_ns; /* and up to this one, the cluster did as it should. */
    struct server_line_forms lines;
    struct server_word_set written;
    struct base_buffer records; /* A sample of messages and files. */
};

/* Replaces any earlier one. */
void server_baseline_begin(struct server *server);
void server_baseline_free(struct server *server);
/* Returns NULL unless this run is being recorded. */
struct server_baseline *server_baseline_recording(const struct sim_world *world);

/* The bytes are for the same build. Reading replaces the server's baseline; the server may have none. */
void server_baseline_put(const struct server *server, struct base_buffer *out);
void server_baseline_get(struct server *server, struct base_reader *reader);

/* These do nothing in another run. */
void server_baseline_see_message(const struct sim_world *world, struct base_bytes bytes);
void server_baseline_end(const struct sim_world *world);

#endif
