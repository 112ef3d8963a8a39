/* With `linux_names`, a power loss undoes only what ext4, XFS or btrfs could undo, so that every finding is real. If POSIX
 * would have allowed more, and the run has held, the same seed runs again with `strict_names`. A finding of that second run
 * needs a loss that no common file system has, so it is only a warning, and never changes the first run's verdict. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_POSIX_RUN_H
#define SIM_SCRIPT_RUN_POSIX_RUN_H

#include "sim/script/run/planted_run.h"

#define SCRIPT_STRICT_NAMES "strict_names" /* The parameter that makes the second run. */

/* Calls `run` once, or twice. */
void script_run_with_posix_names(script_runner *run, const struct script_file *file, uint32_t number,
                                 const struct script_run_options *options, struct script_worlds **worlds,
                                 struct script_outcome *out);

#endif
