/* The chain of nested checkpoints that a debugger goes back to. Each is a process that waits for the next:
 *
 *   the command --copy--> step 1 --copy--> step 4,000 --copy--> step 9,000 --copy--> the copy that gdb sees
 *
 * To go back, the last copy exits, and so do the checkpoints that are too late. The next one makes a new copy.
 * What must outlast a copy is in shared memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_CHECKPOINTS_H
#define SIM_SERVERS_DEBUG_CHECKPOINTS_H

#include <stdbool.h>
#include <stdint.h>

/* Makes the first checkpoint, at step 0, and returns in each copy of it. Call it while no machine exists. */
void debug_checkpoints_begin(void);
/* Makes one before this step, whose time is given. Returns in each copy, or at once if none is possible. */
void debug_checkpoint_make(uint64_t step, uint64_t time_ns);
/* Would it take long enough to come here again that a checkpoint pays? `is_near` says that it is likely to be
 * needed. Reads the host's clock. */
bool debug_checkpoint_is_due(bool is_near);
/* Checkpoints get rarer as a copy goes on, to bound their number. This makes them frequent again. */
void debug_checkpoints_tighten(void);

/* Ends this copy. The next starts at the last checkpoint that is before both the step and the time. */
_Noreturn void debug_checkpoints_rewind(uint64_t step, uint64_t time_ns);
/* Ends all copies, and the command with this status. */
_Noreturn void debug_checkpoints_exit(int status);

#endif
