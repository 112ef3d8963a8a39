/* How Faultline's own checks and fuzzers prepare a machine, and end an application. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PROGRAMS_SUPERVISION_H
#define SIM_WORLD_PROGRAMS_SUPERVISION_H

#include "sim/world/world.h"

struct sim_connection_log;
struct sim_machine;

/* Makes all writes to the machine's disk durable, as a minute of background write-back would. */
void sim_machine_write_back(struct sim_world *world, sim_machine_number number);

/* Has the machine written to a file, or has it one with data? */
bool sim_machine_has_data(const struct sim_world *world, sim_machine_number number);

/* A lock check or a client check restarts this application whenever it exits. */
void sim_app_note_checked(struct sim_world *world, sim_machine_number app);

/* Only an application of a check has this log. It is valid until the simulation goes on. */
const struct sim_connection_log *sim_app_connection_log(const struct sim_world *world,
                                                        sim_machine_number app);

/* Until this time, only data on one of those connections can wake it. 0 if it is down, listens, or uses UDP. */
uint64_t sim_app_dormant_until(const struct sim_world *world, sim_machine_number app);

/* Kills a live application to prepare a trial, which does not count as a fault. Not for injection points. */
void sim_app_kill_without_fault(struct sim_world *world, sim_machine_number app);

/* A fuzzer has sent SIGTERM to this incarnation, so its scenario had no reason to declare how it then exits. */
void sim_app_note_random_stop(struct sim_world *world, sim_machine_number app);
bool sim_app_has_random_stop(const struct sim_machine *machine);

#endif
