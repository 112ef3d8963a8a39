/* A CPU time limit for the top level of a scenario file, which runs in the main process. Lua's
 * instruction limit is not enough: one call of string.find can take years. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_LOAD_WATCHDOG_H
#define SIM_CAMPAIGN_WORKERS_LOAD_WATCHDOG_H

#include <stdint.h>

/* Lower the limit from ten seconds to the time limit of one run (0: none), but not below a second. */
void campaign_load_watch_limit(uint64_t run_ns);
/* Until the matching end, exit with status 2 at the limit, or with 3 if the campaign was told to stop. */
void campaign_load_watch_begin(const char *path);
void campaign_load_watch_end(void);

#endif
