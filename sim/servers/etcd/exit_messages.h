/* The lists of struct sim_exit_messages for etcd. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_EXIT_MESSAGES_H
#define SIM_SERVERS_ETCD_EXIT_MESSAGES_H

extern const char *const etcd_bad_data_messages[];
extern const char *const etcd_lost_data_messages[];

#endif
