/* Chooses between the console's two layouts (sim/campaign/short_layout.h). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_LAYOUT_H
#define SIM_CMD_LAYOUT_H

#include <stdbool.h>

/* FAULTLINE_OUTPUT decides. Otherwise CI gets the full layout, because its log is read on another machine, where
 * `last` means nothing and -v needs another run. */
bool cmd_layout_is_short(void);
/* Whether only CI asks for the full layout. A person reads that log, while a program that asks for the layout by name
 * keeps the lines of earlier releases. */
bool cmd_layout_is_ci_log(void);

#endif
