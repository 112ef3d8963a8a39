/* Presents the commands of a core that is not Raft as the log that the server expects.
 *
 * The server needs consecutive indexes, so commands are numbered as they are applied. It also needs terms,
 * to keep a deposed leader from expiring leases. Each new leader therefore gets an epoch, which travels as
 * a suffix of its commands, and an entry's term is the highest epoch applied so far. Both numbers follow
 * from the command sequence alone, so members that agree on it agree on them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_NEUTRAL_LOG_H
#define SIM_WORLD_GUEST_NEUTRAL_LOG_H

#include "sim/world/guest/state.h"

/* Adds the epoch. The result is valid until the next call. */
struct fl_bytes guest_neutral_command(struct guest *guest, struct fl_bytes command);
/* Adds the position in the log to `guest->taken`. */
void guest_neutral_take(struct guest *guest);
/* These convert the arguments of `apply` and `restore`. They return false after a contract violation. */
bool guest_neutral_entry(struct guest *guest, struct fl_entry *entry);
bool guest_neutral_snapshot(struct guest *guest, struct fl_snapshot *snapshot);
/* Keeps the role and leader, and derives the term. */
struct fl_state guest_neutral_state(struct guest *guest, const struct fl_state *state);

#endif
