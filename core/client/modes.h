/* Behaviours that only the testbed's own probes need. Both may be chosen after the client has started. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CLIENT_MODES_H
#define CORE_CLIENT_MODES_H

struct client;

/* Leases are renewed and given up on the ticks of clientv3's two polling loops, not at the exact instants. */
void client_poll_leases(struct client *client);
/* Every error reaches the caller. */
void client_disable_retries(struct client *client);
/* After the first few retries of a call, each waits twice as long as the last. */
void client_back_off_retries(struct client *client);

#endif
