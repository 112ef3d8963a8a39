/* Plants one failure in a run. A control run counts the places at which each kind of failure would be a real
 * violation. A second run of the same seed is identical up to the chosen place, so whatever it reports beyond
 * the control run is due to the plant. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_PLANT_PLANT_H
#define SIM_WORLD_PLANT_PLANT_H

#include "core/wire/wire.h"
#include "sim/world/plant/kinds.h"

struct plant;
struct sim_machine;
struct sim_world;

/* What the second run has planted. */
struct plant_record {
    enum plant_kind kind;
    uint64_t time_ns;
    uint32_t machine;
    char text[320];
};

/* `kinds` has a bit for each enum plant_kind. */
struct plant *plant_new(uint32_t kinds, const struct base_allocator *allocator);
void plant_free(struct plant *plant);
/* Sees each message between the built-in clients and the members, before any change. */
typedef void plant_listener(uint64_t now_ns, uint32_t client, uint32_t member, uint64_t connection,
                            const struct wire_message *message);
void plant_listen(struct plant *plant, plant_listener *listener);
/* Call before each attempt at either run. */
void plant_begin(struct plant *plant, struct sim_world *world);
/* After the control run: chooses a kind and a place by `entropy`. Returns false if there is no place. */
bool plant_choose(struct plant *plant, uint64_t entropy);
/* NULL until the chosen place has come. */
const struct plant_record *plant_record_of(const struct plant *plant);

/* A client sends a message to a member. */
void plant_sent(struct plant *plant, uint32_t client, uint32_t member, uint64_t connection,
                const struct wire_message *message);
/* Returns what the client gets instead of `message`, valid until the next call; NULL for nothing. */
const struct wire_message *plant_received(struct plant *plant, uint32_t client, uint32_t member,
                                          uint64_t connection, const struct wire_message *message);
/* A restore or a forced restart may discard what was acknowledged so far. */
void plant_forget(struct plant *plant);
/* The machine's process is about to run, and nothing has asked it to end. Returns the line with which it is
 * to exit now, or NULL. */
const char *plant_exit_line(struct plant *plant, const struct sim_machine *machine);
/* The script has widened its tolerance, which could excuse a failure at any place. The run then offers none. */
void plant_waive(struct plant *plant);

#endif
