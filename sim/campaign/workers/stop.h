/* Being told to stop: SIGINT, SIGTERM and SIGHUP end a campaign, not the process, so that
 * what is finished is still written down. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_WORKERS_STOP_H
#define SIM_CAMPAIGN_WORKERS_STOP_H

/* Take them from here on. SIGHUP stays ignored where it is: nohup. A reader who has gone
 * (SIGPIPE) ends nothing: that shows when something is written. */
void campaign_stop_catch(void);
/* The signal that came, 0: none has. And its name, "SIGTERM". */
int campaign_stop_signal(void);
const char *campaign_stop_name(int number);

/* In a process just forked: end with the parent, however that ends. */
void campaign_stop_with_parent(int parent);

#endif
