/* SIGINT, SIGTERM and SIGHUP end the campaign rather than the process, so that finished runs are saved.
 * A process that is still busy or blocked after a grace period dies of the signal. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_STOP_H
#define SIM_CAMPAIGN_WORKERS_STOP_H

#include <stdint.h>

enum { CAMPAIGN_STOP_GRACE_MS = 30000 };

/* Installs the handlers. An ignored SIGHUP stays ignored, for nohup. SIGPIPE is ignored, so a closed pipe
 * shows as a write error. */
void campaign_stop_catch(void);
/* Replaces the grace period that campaign_stop_catch has set. */
void campaign_stop_set_grace(uint32_t grace_ms);
/* `go test` ends a program that exceeds its timeout with SIGQUIT. */
void campaign_stop_catch_quit(void);
/* The signal received, or 0; and a signal's name, such as "SIGTERM". */
int campaign_stop_signal(void);
const char *campaign_stop_name(int number);

/* Call after fork, to make the child die with its parent. */
void campaign_stop_with_parent(int parent);

#endif
