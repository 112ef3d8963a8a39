/* Access to the checkers of a finished run, for exporting what they have recorded. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_RUN_LAST_CHECK_H
#define SIM_SCRIPT_RUN_LAST_CHECK_H

#include "sim/script/script.h"

/* Borrowed until the next run in `worlds`. NULL if there was none. */
const struct check *script_last_check(const struct script_worlds *worlds);

#endif
