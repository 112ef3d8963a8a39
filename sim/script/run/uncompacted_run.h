/* A client check compacts the store in each fault, which etcd does not do by default. If a finding may depend on that,
 * the same seed runs again without compactions, and the finding gets a note with the result. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_UNCOMPACTED_RUN_H
#define SIM_SCRIPT_RUN_UNCOMPACTED_RUN_H

#include "sim/script/run/planted_run.h"

/* `out` is the result of `options`. Does nothing unless that has such a finding. */
void script_run_uncompacted(script_runner *run, const struct script_file *file, uint32_t number,
                            const struct script_run_options *options, struct script_outcome *out);

#endif
