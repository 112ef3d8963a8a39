/* Election safety, single votes, log matching and leader completeness, from the Raft messages that members
 * write to sockets. Each message states facts that hold forever ("m1 leads term 3"), so delay and reordering
 * cause no false alarm. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_RAFT_PEER_TRAFFIC_H
#define SIM_CHECK_RAFT_PEER_TRAFFIC_H

struct check_peers;

struct check_peers *check_peers_new(void);
void check_peers_free(struct check_peers *peers);

#endif
