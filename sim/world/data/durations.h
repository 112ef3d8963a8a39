/* The time that a simulated core spends on its disk's transfers, and on the scenario's `data`.
 *
 * The built-in core does not store that data; only its size counts. The initial members have it from the start. A member
 * loads it at each restart, and receives it with each snapshot, or before its first entry if it has joined later. A member
 * that waits for any of this counts as disturbed, so no latency bound applies to it meanwhile. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_DATA_DURATIONS_H
#define SIM_WORLD_DATA_DURATIONS_H

#include "sim/world/inside.h"

/* The latency bounds allow for a backlog of transfers up to this long. */
enum { SIM_USUAL_BACKLOG_NS = 500000 };

/* 0 on a target that really stores the data. */
uint64_t sim_data_modelled_bytes(const struct sim_world *world);

/* What default deadlines add for moving the data, on any target. */
uint64_t sim_data_allowance_ns(const struct sim_world *world);

/* Call before a member starts. Returns how long it then needs to load the data. */
uint64_t sim_data_prepare_start(struct sim_machine *machine);
/* The member takes no step for so long. */
void sim_data_wait(struct sim_machine *machine, uint64_t duration_ns);
void sim_data_note_read(struct sim_machine *machine, disk_file file, uint64_t offset, uint64_t size_bytes);
void sim_data_note_write(struct sim_machine *machine);
/* The least duration of a step of the apply stage, which may be one of a defragmentation. */
uint64_t sim_data_apply_ns(const struct sim_machine *machine);

/* May begin a transfer. Returns false for entries that must wait for its end; the leader sends them again. */
bool sim_data_admit(const struct sim_machine *from, struct sim_machine *to,
                    const struct raft_message *message);
bool sim_data_is_arriving(const struct sim_machine *machine);
/* Whether a member of any target is loading, receiving or writing much data. */
bool sim_data_is_busy(const struct sim_machine *machine);

#endif
