/* Loads an external core and tracks its member ids. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_LOAD_H
#define SIM_WORLD_GUEST_LOAD_H

#include "sim/world/guest/core.h"

#include <stdbool.h>
#include <stdint.h>

struct guest_core;

/* Opens a shared object that exports `faultline_core`, or "exec:COMMAND" (lockstep.h). On failure,
 * returns NULL and fills `why`. The strings must outlive the core. */
struct guest_core *guest_open(const char *path, const char *options, char *why, uint32_t why_size);
void guest_close(struct guest_core *core);

/* True for a shared object, false for a process. */
bool guest_is_object(const struct guest_core *core);
const struct fl_core *guest_table(const struct guest_core *core);
bool guest_reports_state(const struct guest_core *core);
const char *guest_options(const struct guest_core *core);

/* Resets the member ids and sets the fill pattern of fresh memory. */
void guest_run_begin(struct guest_core *core, uint8_t pattern);
/* Releases an incarnation's resources. */
void guest_life_end(const struct guest_core *core, uint32_t number);
/* Says whether the next run is the first or second of a determinism check. */
void guest_repeat(const struct guest_core *core, bool is_again);
/* Query and extend the set of valid message destinations. */
bool guest_is_known(const struct guest_core *core, uint64_t id);
void guest_meet(struct guest_core *core, uint64_t id);

/* An initial member's id is its machine number. A later member on that machine gets a new id, because it
 * does not remember the earlier member's votes. */
enum { GUEST_MACHINES = 64 };
uint64_t guest_id_after(uint64_t first, uint32_t earlier);
uint32_t guest_machine_of(uint64_t id);
/* Announces a new member, which takes this id when it starts on an empty disk. */
void guest_expect(struct guest_core *core, uint64_t id);
/* The id of the member that starts on a machine. */
uint64_t guest_id_at(struct guest_core *core, uint32_t machine, bool is_blank);

#endif
