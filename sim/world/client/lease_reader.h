/* The client that sends the lease checker's own reads; see sim/check/client/lease_host.h. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_CLIENT_LEASE_READER_H
#define SIM_WORLD_CLIENT_LEASE_READER_H

#include "sim/world/world.h"

struct sim_lease_reader;

/* Also attaches it to the world's checkers, which must have been reset. */
struct sim_lease_reader *sim_lease_reader_new(struct sim_world *world);
void sim_lease_reader_free(struct sim_lease_reader *reader);

/* Such a client counts in no metric. */
bool sim_is_lease_reader(const struct sim_world *world, uint32_t machine);
bool sim_has_lease_reader(const struct sim_world *world);
/* A driver has granted a lease without asking its server, so that the server knows at most a TTL for each key. */
void sim_note_emulated_lease(struct sim_world *world);
bool sim_are_leases_emulated(const struct sim_world *world);
/* A member has raised an alarm, or cleared the alarms. etcd revokes no lease during a corruption alarm. */
void sim_lease_reader_see_alarm(struct sim_world *world, bool is_corrupt);
/* When the first of the reads that have failed since the last success was sent; UINT64_MAX if there is none. */
uint64_t sim_lease_reader_failing_since_ns(const struct sim_world *world);

#endif
